"""The first screen of a review says whether one can merge, and a merge then does as it said."""

import re
from copy import replace

import pytest

from bot.basics.vocabulary import PinKind
from bot.dashboard.cache_warming import CacheWarmer
from bot.dashboard.render import get_template_environment
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.runner_api import pins
from bot.state.feature_tables.merges import find_merge_request
from tests.dashboard.night_harness import STUB, WEAKENED, NightHarness, Work, list_works, play_night
from tests.dashboard.visitor import SETTINGS, Visitor
from tests.features.agents.runs.joint_harness import API, WEB
from tests.features.agents.runs.run_harness import PROFILE
from tests.features.pulls.merging.desk import FIRST, MergeHarness, build_store
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow


def get_path(harness):
    return f"/review/gerivdb/{harness.plan.replace('#', '/')}"


def read_outlook(harness, login="anna"):
    return Visitor(harness, login).json(get_path(harness))["overview"]["merge"]


def read_first_screen(harness, login="anna"):
    return Visitor(harness, login).html(get_path(harness)).partition('<section class="pull"')[0]


def test_first_screen_has_the_warnings_of_a_merge_the_doubts_first_and_cost_only_for_writers():
    night = play_night(list_works(3))
    night.comment_and_settle("anna", night.pulls[API], "Is this rounded?")

    warnings = [row["words"] for row in read_outlook(night)["warnings"]]
    assert warnings == [row.note_lines[0] for row in night.ask(ListMerge(night.plan)).warnings]
    screen = read_first_screen(night)
    assert "read the warning first" in screen
    assert 'Worth a look <span class="count">2<' in screen
    assert [fact in screen for fact in ("test_vat", STUB.text, "Step 1")] == [True, True, False]
    assert f"ecos checkout 'gerivdb/{night.plan}'" in screen
    assert "15 min, $1.20" in screen
    assert "3 min, $0.30" in screen
    for_triager = read_first_screen(night, "tom")
    assert "15 min" in for_triager
    assert "$" not in for_triager

    night.comment_and_settle("anna", night.pulls[API], "/ecos repair Round it.")
    page = Visitor(night, "anna").html(night.path)
    assert "is still to be fixed by an agent" in page
    assert "<bdi>ecos/" in page
    assert "no checks from CI" in page
    assert page.count("not of the earlier ones that fail") == 1


@pytest.mark.long
def test_objection_of_a_model_only_warns_and_a_merged_plan_says_so():
    night = play_night([Work("Export", findings=(STUB,))])
    assert read_outlook(night)["answer"] == "with-warnings"

    for _ in range(2):  # A warning that no comment has shown needs a second request.
        night.comment_and_settle("anna", night.plan, "/ecos merge")
        night.settle()

    for login in ("anna", "rita"):
        screen = read_first_screen(night, login)
        assert "This work is merged." in screen
        assert "Export" in screen


@pytest.mark.long
def test_answer_follows_the_checks_and_the_request():
    desk = MergeHarness()
    desk.end_status(FIRST, state="pending")
    assert read_outlook(desk)["answer"] == "after-checks"
    desk.merge()
    assert read_outlook(desk)["answer"] == "merging"
    desk.end_status(FIRST, state="failure")
    desk.settle()
    assert read_outlook(desk)["answer"] == "no"
    assert desk.list_stages()[0] == "checks-failed"
    desk.end_status(FIRST)
    desk.settle()
    assert read_outlook(desk)["answer"] == "yes", "the stop has gone with its cause"


@pytest.mark.long
def test_required_review_is_an_obstacle_as_in_a_merge():
    desk = MergeHarness(store=build_store(required_approvals=1))
    desk.end_checks()
    assert read_outlook(desk)["answer"] == "no"
    desk.merge()
    assert set(desk.list_stages()) == {"protected", "dependency"}


@pytest.mark.long
def test_dropped_work_in_a_dependent_holds_its_library_back_as_in_a_merge():
    night = NightHarness([Work("Store")])
    needs_store = f"Depends on gerivdb/{night.issue}"
    night.issues += [night.open_issue(Work(title, WEB, body=needs_store)) for title in "AB"]
    for _ in night.issues:
        night.do_next_issue()
    night.act_and_settle(acts.CloseIssue, "anna", night.issues[-1], False)

    assert read_outlook(night)["answer"] == "no"
    night.comment_and_settle("anna", night.plan, "/ecos merge")
    night.settle()
    assert night.state.items[night.get_item_id(night.pulls[API])].is_open_pull


@pytest.mark.long
def test_conflict_is_an_obstacle():
    night = play_night([Work("Export", files={"a.py": "ours"})])
    night.act(acts.WriteFile("anna", parse_issue_name(night.plan).repo, "a.py", "theirs"))
    night.settle()
    assert read_outlook(night)["answer"] == "no"
    screen = read_first_screen(night)
    assert ("has a conflict with its base branch." in screen, "ecos repair" in screen) == (True, False)


@pytest.mark.long
@pytest.mark.parametrize("login", ["anna", "rita"])
def test_answer_names_missing_and_dropped_work(login):
    night = NightHarness([Work("Store"), Work("Draw", WEB)])
    assert read_outlook(night, login)["answer"] == "no-pull"
    night.do_next_issue()
    assert read_outlook(night, login)["answer"] == "with-warnings"
    assert "not finished: a merge now would leave out 1 issue." in read_first_screen(night, login)
    night.do_next_issue()
    night.act_and_settle(acts.CloseIssue, "anna", night.issues[1], False)

    outlook = read_outlook(night, login)
    assert outlook["answer"] == "in-part"
    assert [row["item"]["name"] for row in outlook["obstacles"]] == [night.pulls[WEB]]


@pytest.mark.long
def test_answer_without_github_keeps_the_known_warnings_and_says_that_there_may_be_more():
    night = play_night([Work("Tax", check=WEAKENED)])
    night.world.faults = FaultSchedule((Rule(ErrorStatus(502), "GET", ".*/pulls/", times=99),))
    screen = read_first_screen(night)
    assert "read the warning first" in screen
    assert "may have more warnings" in screen


@pytest.mark.long
def test_required_review_of_only_a_dependent_is_an_obstacle_as_in_a_merge():
    store = build_store()
    protected = {
        key: replace(repo, required_approvals=1) for key, repo in store.repositories.items() if repo.name == "WAZAA"
    }
    desk = MergeHarness(store=replace(store, repositories=store.repositories.update(protected)))
    desk.end_checks()
    answer = read_outlook(desk)["answer"]
    desk.merge()
    assert (answer, desk.list_stages()[-1]) == ("no", "protected")


@pytest.mark.long
def test_reload_shows_a_push_that_no_poll_has_found_yet():
    desk = MergeHarness(polls=True)
    read_outlook(desk)
    desk.do(acts.Push, FIRST, {"a.py": "pushed just now"})
    assert "pushed just now" in re.sub("<[^>]*>", "", Visitor(desk, "anna").html(get_path(desk)))


@pytest.mark.guard
def test_review_that_shows_an_older_head_than_a_merge_would_take_is_incomplete(monkeypatch):
    monkeypatch.setattr("bot.dashboard.review.branches.MAX_FETCHED_PULLS", 0)  # It shows stored heads.
    desk = MergeHarness(polls=True)
    assert read_outlook(desk)["answer"] == "yes"
    desk.do(acts.Push, FIRST, {"a.py": "2"})
    assert "This review is incomplete" in read_first_screen(desk)


def test_head_whose_diff_github_did_not_give_does_not_count_as_reviewed():
    night = play_night([Work("Tax")])
    night.world.faults = FaultSchedule((Rule(ErrorStatus(404), "GET", ".*/compare/", times=99),))
    screen = read_first_screen(night)
    assert "is shown without its diff" in screen
    assert '?reviewed="' in screen
    merge_page = night.path.replace("/review/", "/merge/")
    assert Visitor(night, "anna").json(f"{merge_page}?reviewed=")["unreviewed"]


@pytest.mark.long
def test_first_review_finds_its_templates_compiled():
    night = play_night([Work("Tax")])
    anna = Visitor(night, "anna")
    compiled = get_template_environment(night.state.policy.language).cache
    compiled.clear()
    night.run(CacheWarmer(SETTINGS, anna.dashboard.parts).prepare_review())
    prepared = set(compiled)
    anna.html(night.path)
    assert set(compiled) == prepared


@pytest.mark.long
def test_first_screen_names_the_pin_that_will_move_and_then_where_it_moved():
    night = play_night([Work("Store")])
    night.issues.append(night.open_issue(Work("Draw", WEB, body=f"Depends on gerivdb/{night.issue}")))
    library = night.get_item_id(night.pulls[API])
    package = pins.PinnedPackage("uv", "shop-api", PinKind.COMMIT)
    target = night.state.head_commits[library]
    night.do_next_issue((pins.SiblingCommit(library.repo, target, package, (library.number,)),))
    steps = read_first_screen(night).partition("What Merge will do")[2]
    assert "shop-api" in steps
    assert "Updated pins" not in steps

    night.finish(acts.MergePull, API)
    night.comment_and_settle("anna", night.plan, "/ecos merge")
    night.settle()
    app = parse_issue_name(night.pulls[WEB])
    head = night.state.head_commits[night.get_item_id(night.pulls[WEB])]
    night.act(acts.Push("anna", app.repo, app.number, {"uv.lock": target}))
    branch = night.world.store.issues[night.get_item_id(night.pulls[WEB])].branch
    passed = pins.PassedTests(commit=branch.head, base=branch.base)
    moved = (pins.PinTarget("shop-api", "1.1.0"),)
    assert night.report_result("pin", night.pulls[WEB], pins.ReportPins(PROFILE, night.pulls[WEB], head, passed, moved))
    night.wait(1_000)
    assert "<bdi>shop-api</bdi></code> → <code>1.1.0</code>" in read_first_screen(night)


@pytest.mark.long
@pytest.mark.parametrize(("is_built_on_it", "stage"), [(False, "checks-failed"), (True, "waiting")])
def test_failed_check_is_excused_only_by_a_library_that_the_work_was_built_on_as_in_a_merge(is_built_on_it, stage):
    night = NightHarness([Work("Store")])
    needs_store = f"Depends on gerivdb/{night.issue}"
    night.issues.append(night.open_issue(Work("Draw", WEB, body=needs_store if is_built_on_it else "")))
    for _ in night.issues:
        night.do_next_issue()
    app = night.pulls[WEB]
    night.comment_and_settle("anna", app, f"/ecos link gerivdb/{night.pulls[API]} as depends-on")
    night.act(acts.EndWorkflow("anna", parse_issue_name(app).repo, "build", "failure", night.get_item_id(app).number))
    night.settle()

    answer = read_outlook(night)["answer"]
    night.comment_and_settle("anna", night.plan, "/ecos merge")
    night.wait(120_000)

    assert find_merge_request(night.get_item_id(app), night.state)[1].stage == stage
    assert (answer == "no") == (stage == "checks-failed")
