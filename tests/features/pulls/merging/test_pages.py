"""The dashboard's review and merge pages."""

import re
from copy import replace
from html import unescape

import pytest

from bot.basics.vocabulary import Permission
from bot.dashboard.pages import merging
from bot.dashboard.web import Dashboard
from bot.lab.sandbox import acts
from bot.record.merge_tests import RepositoryPattern
from bot.runner_api.jobs import OfferedProfile, TakeJob
from bot.runner_api.runs import Enroll
from tests.dashboard.visitor import SETTINGS, Visitor, build_dashboard_parts
from tests.dashboard.web_harness import open_event_stream
from tests.features.pulls.merging.desk import FIRST, MERGE_ENABLED_POLICY, SECOND, MergeHarness
from tests.features.pulls.merging.pages_harness import locate
from tests.replica.harness import parse_issue_name
from tests.runner_calls import EVERYBODY


def test_commit_pushed_during_review_makes_the_merge_page_link_back_to_the_review():
    desk = MergeHarness()
    anna = Visitor(desk, "anna")

    def read_review():
        return re.findall('href="(/merge/.*?)"', anna.html(locate("review", desk)))[0]

    link = read_review()
    assert 'name="shown"' in anna.html(link)
    desk.do(acts.Push, SECOND)
    desk.settle()
    assert [row["item"] for row in anna.json(link)["unreviewed"]] == [f"gerivdb/{SECOND}"]
    assert 'name="shown"' not in anna.html(link)
    assert f'href="{locate("review", desk)}"' in anna.html(link)
    assert 'name="shown"' in anna.html(read_review())


def test_review_that_comes_after_the_merge_page_was_loaded_stops_the_merge():
    desk = MergeHarness()
    desk.act(acts.SetRole("anna", parse_issue_name(FIRST).repo, "tom", Permission.TRIAGE))
    anna, page = Visitor(desk, "anna"), locate("merge", desk)
    fields = re.findall('name="(shown|listed_at)" value="(.*?)"', anna.html(page))
    desk.do(acts.Review, FIRST, "No.", verdict="changes_requested", by="tom")
    desk.settle()

    anna.post(page, **{name: unescape(value) for name, value in fields})
    desk.settle()

    assert desk.list_stages()[0] == "changes-requested"


def test_only_the_operator_can_enable_merging_on_the_dashboard(tmp_path, monkeypatch):
    monkeypatch.setattr(merging, "POLICY_POLL_ATTEMPTS", 0)
    desk, file = (
        MergeHarness(polls=True, policy=replace(MERGE_ENABLED_POLICY, merge=False)),
        tmp_path / "ecosystem.yml",
    )
    file.write_text("owners: [gerivdb]\n")
    page, parts = locate("merge", desk), replace(build_dashboard_parts(desk), policy_file=file)

    def visit(operator):
        settings = replace(SETTINGS, operators=(operator,))
        return Visitor(desk, "anna", Dashboard(settings, parts, b"key"))

    assert "Turn merging on" not in visit("tom").html(page)
    assert visit("tom").post(page, do="turn-on").status_code == 403
    assert "merge" not in file.read_text()
    assert "can act as you" in visit("anna").html(page)
    desk.ask(Enroll("kilo"))
    wrapped = OfferedProfile(
        name="kilo",
        works_for=EVERYBODY,
        kinds=("merge_test",),
        patterns=(RepositoryPattern("*", False),),
        has_wrapper=True,
    )
    desk.ask(TakeJob(runner="up", profiles=(wrapped,)))
    assert "can act as you" not in visit("anna").html(page)
    assert visit("anna").post(page, do="turn-on").status_code == 303
    assert file.read_text() == "owners: [gerivdb]\nmerge: true\n"


@pytest.mark.slow
def test_home_page_shows_a_merge_that_waits_and_why_one_has_stopped():
    desk = MergeHarness()
    desk.do(acts.CloseIssue, "WAZAA#30")  # It would wait for a review.
    desk.do(acts.Comment, desk.plan, "/ecos track")
    desk.start_checks()
    desk.settle()
    anna = Visitor(desk, "anna")
    assert "merge requested" not in anna.html("/")

    desk.merge()
    home = anna.html("/")
    assert home.count("merge requested") == 3  # once for each pull request, and not again for their plan
    assert "Needs you" not in home
    assert 'data-needs="0"' in home
    assert f'href="{locate("merge", desk)}">Show the merge' in home
    for link in re.findall('href="(/merge/.*?)"', home):
        assert "waits for its checks" in anna.html(link)

    desk.end_status(FIRST, state="failure")
    desk.settle()
    rows = {row["item"]["name"]: row["merge"] for row in anna.json("/")["reviews"]["rows"]}
    assert "not merged" in anna.html("/")
    assert "Needs you" in anna.html("/")
    assert f"{FIRST} {rows[FIRST]['words'][:15]}" in anna.html("/")


@pytest.mark.slow
def test_merge_page_refreshes_itself_only_while_a_merge_is_going_on():
    desk = MergeHarness()
    desk.start_checks()
    desk.settle()
    anna, page = Visitor(desk, "anna"), locate("merge", desk)

    def refresh():
        return anna.send("GET", page, headers={"hx-request": "true"})

    assert "live.js" not in anna.html(page), "the commits must not change while they are read"

    desk.merge()
    assert "live.js" in anna.html(page)
    assert "hx-refresh" not in refresh().headers
    versions, stream = open_event_stream(anna, page)
    stream.cancel()
    assert f'data-version="{versions[0].decode()}"' in anna.html(page)

    desk.end_status(FIRST, state="failure")
    desk.settle()
    assert refresh().headers["hx-refresh"] == "true"
    assert "live.js" not in anna.html(page)


def test_merge_page_names_no_option_for_which_it_has_a_control():
    desk = MergeHarness()
    desk.end_checks(conclusion="failure")
    anna, page = Visitor(desk, "anna"), locate("merge", desk)

    assert any("--without-ci" in row["note"] for row in anna.json(page)["pulls"])
    assert "without_ci=yes" in anna.html(page)
    assert "--without-ci" not in anna.html(page)
