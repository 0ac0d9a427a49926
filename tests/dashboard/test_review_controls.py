"""The review and merge pages lead from a finding to its line, and have a control in place of each command."""

import re
from copy import replace

import pytest

from bot.basics.vocabulary import Language, Permission
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.findings.kinds import FindingKind
from bot.lab.sandbox import acts
from bot.record.proof import ReviewObjection
from tests.dashboard.mornings_harness import FEATURE, MANUAL, PageText, play_morning, play_objection
from tests.dashboard.night_harness import WEAKENED
from tests.dashboard.visitor import Visitor, parse_form_fields
from tests.features.agents.runs.joint_harness import API, WEB, JointHarness
from tests.features.pulls.merging.desk import MergeHarness, build_store
from tests.features.pulls.merging.merging_harness import start_waiting
from tests.findings.cases import start_night
from tests.findings.surfaces import read_html, read_markdown, tell
from tests.replica.harness import parse_issue_name


def find_link(page, name):
    return re.search(rf'<a href="([^"]*)"><code><bdi>{re.escape(name)}</bdi>', page)[1]


def read_row(page, address):
    return read_html(re.search(rf'<tr [^>]*id="{address.removeprefix("#")}".*?</tr>', page, re.DOTALL)[0])


def test_objection_links_to_its_line_in_the_diff():
    night = play_objection()

    page = Visitor(night, "anna").html(night.path)

    assert "slug.slice(0, maxLength)" in read_row(page, find_link(page, "src/slug.ts:4"))
    assert page.count("data-finding") == 1


def test_objection_to_a_line_outside_the_diff_links_to_github():
    night = play_morning([replace(FEATURE, findings=(ReviewObjection("Unused.", "src/slug.ts:90"),))])

    page = Visitor(night, "anna").html(night.path)

    assert find_link(page, "src/slug.ts:90").endswith("/src/slug.ts#L90")


@pytest.mark.parametrize(("places", "code"), [((), "import"), (("src/slug.test.ts:4",), "expect(")])
def test_changed_test_is_marked_and_the_main_button_leads_to_its_line(places, code):
    check = replace(WEAKENED, changed_files=("src/slug.test.ts",), changed_places=places)
    night = play_morning([replace(FEATURE, check=check)])

    page = Visitor(night, "anna").html(night.path)

    address = find_link(page, "src/slug.test.ts")
    assert code in read_row(page, address)
    assert re.search('class="button primary[^"]*" href="([^"]*)"', page)[1] == address
    assert "src/slug.test.ts has a finding" in PageText(page).unfolded


@pytest.mark.slow
@pytest.mark.parametrize(
    ("kind", "ending"),
    [
        (FindingKind.QUESTION, "#question"),
        (FindingKind.ANSWERED_UNCHANGED, "#remarks"),
        (FindingKind.FEWER_TESTS, "#remarks"),
    ],
)
def test_warning_has_a_control_and_no_command_only_for_a_viewer_with_access(kind, ending):
    night = start_night(kind, Language.ENGLISH)
    night.act(acts.SetRole("anna", parse_issue_name(night.plan).repo, "rita", Permission.READ))

    for path in (night.path, night.merge_path):
        page = Visitor(night, "anna").html(path)
        assert f'{ending}"' in page
        assert not re.search("ecos (answer|repair) '", PageText(page).whole)
        assert Visitor(night, "rita").json(path)["warning_controls"] == []
    (control,) = Visitor(night, "anna").json(night.merge_path)["warning_controls"]
    assert control["path"].endswith(ending)


def test_blocked_pull_request_has_no_merge_button_and_its_merge_page_leads_back_to_the_plan():
    night = play_morning([FEATURE, MANUAL])
    blocked = parse_issue_name(night.pulls[WEB])
    night.comment("anna", night.pulls[WEB], f"/ecos depends on gerivdb/{night.pulls[API]}")
    night.settle()
    anna = Visitor(night, "anna")
    path = f"/merge/{blocked.repo}/{blocked.number}"

    page = anna.html(path)

    assert path not in anna.html(night.path)
    assert night.pulls[API] in PageText(page).whole
    assert f'href="{night.path}"' in page


def test_reply_to_plan_gives_a_verdict_in_its_section_and_not_again_as_a_warning():
    reply = read_markdown(tell(play_objection(), "/ecos plan"))

    assert ("Worth a look" in reply, "Warnings" in reply) == (True, False)


@pytest.mark.slow
def test_pending_repair_has_buttons_in_place_of_its_commands():
    harness = JointHarness(store=build_store())
    harness.add(WEB, harness.issue)
    harness.settle()
    library, dependent = (harness.join(harness.job()) for _ in range(2))
    harness.comment_and_settle("anna", dependent, "/ecos repair round half to even")
    path = f"/review/gerivdb/{harness.plan.replace('#', '/')}"
    anna = Visitor(harness, "anna")

    page = anna.html(path)

    assert not re.search("ecos (stop|merge)|Merge anyway", PageText(page).unfolded)
    alone = re.search('href="([^"]*)">Merge it alone', page)[1]
    assert [pull["item"] for pull in anna.json(alone)["pulls"]] == [f"gerivdb/{library}"]
    assert not re.search("/actions/stop|>Merge it alone", Visitor(harness, "rita").html(path))

    assert anna.post("/actions/stop", **parse_form_fields(page, "/actions/stop")).status_code == 303
    harness.settle()
    assert anna.json(path)["overview"]["merge"]["obstacles"] == []


def read_obstacles(desk, login, item):
    page = Visitor(desk, login).html(f"/review/gerivdb/{item.replace('#', '/')}")
    return page.partition('id="obstacles"')[2].partition("</dd>")[0]


@pytest.mark.slow
def test_dropped_work_has_a_control_in_place_of_its_command():
    desk = MergeHarness()
    desk.do(acts.CloseIssue, desk.issues[2], completed=False)
    desk.settle()
    control = f"/drop/gerivdb/{desk.issues[2].replace('#', '/')}"

    for page in ("review", "merge"):
        path = f"/{page}/gerivdb/{desk.plan.replace('#', '/')}"
        html = Visitor(desk, "anna").html(path)
        assert (control in html, "ecos drop" in html) == (True, False)
        assert control not in Visitor(desk, "rita").html(path)


@pytest.mark.slow
@pytest.mark.guard
def test_cycle_is_broken_by_a_button_that_needs_write_access():
    desk = MergeHarness()
    repo = parse_issue_name("WAZAA#1").repo
    first = f"WAZAA#{desk.act(acts.OpenPull('anna', repo, 'First', '')).number}"
    second = desk.act(acts.OpenPull("anna", repo, "Second", f"Depends on gerivdb/{first}"))
    desk.settle()
    desk.edit_body("anna", first, f"Depends on #{second.number}")
    desk.settle()
    obstacles = read_obstacles(desk, "anna", first)
    form = parse_form_fields(obstacles, "/actions/waive")
    assert "ecos waive" not in obstacles
    assert "/actions/waive" not in read_obstacles(desk, "tom", first)

    assert Visitor(desk, "tom").post("/actions/waive", **form).status_code == 403
    assert Visitor(desk, "anna").post("/actions/waive", **form).status_code == 303

    desk.settle()
    assert [row.item for row in desk.ask(ListMerge(first)).pulls] == [f"gerivdb/{first}"]


@pytest.mark.slow
def test_stopped_merge_does_not_send_a_reader_of_pages_to_a_comment_for_its_details():
    desk = start_waiting()
    desk.do(acts.CloseIssue, desk.issues[0], completed=False)
    desk.settle()

    for page in ("/", f"/review/gerivdb/{desk.plan.replace('#', '/')}"):
        html = Visitor(desk, "anna").html(page)
        assert "something that is not done" in html
        assert "/ecos plan" not in html
