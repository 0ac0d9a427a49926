"""The first screen of a review says whether one can merge, and a merge then does as it said."""

import pytest

from bot.features.merging.arguments import ListMerge
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultPlan, Rule, Status
from tests.dashboard.night_harness import STUB, WEAKENED, NightHarness, Work, list_works, play_night
from tests.dashboard.visitor import Visitor
from tests.features.merging.desk import FIRST, MergeHarness, build_store
from tests.features.runs.joint_harness import API, WEB
from tests.replica.harness import parse_issue_name


def get_path(harness):
    return f"/review/gerivdb/{harness.plan.replace('#', '/')}"


def read_outlook(harness, login="anna"):
    return Visitor(harness, login).json(get_path(harness))["overview"]["merge"]


def read_first_screen(harness, login="anna"):
    return Visitor(harness, login).html(get_path(harness)).partition('<section class="pull"')[0]


def test_first_screen_has_the_warnings_of_a_merge_the_doubts_first_and_cost_only_for_writers():
    night = play_night(list_works(3))
    night.says("anna", night.pulls[API], "Is this rounded?")

    warnings = [row["words"] for row in read_outlook(night)["warnings"]]
    assert warnings == [
        row.note.partition(" `ecos plan")[0] for row in night.ask(ListMerge(night.plan)).warnings
    ]
    screen = read_first_screen(night)
    assert "read the 2 warnings first" in screen
    assert "2 issues are worth a look" in screen
    assert max(screen.index("test_vat"), screen.index(STUB.text)) < screen.index("Step 1")
    assert f'ecos checkout "gerivdb/{night.plan}"' in screen
    assert "<bdi>ecos/" in screen
    assert "15 min, $1.20" in screen
    assert "3 min, $0.30" in screen
    for_triager = read_first_screen(night, "tom")
    assert "15 min" in for_triager
    assert "$" not in for_triager


@pytest.mark.long
def test_objection_of_a_model_leaves_the_answer_and_a_merged_plan_says_so():
    night = play_night([Work("Export", findings=(STUB,))])
    assert read_outlook(night)["answer"] == "yes"

    night.says("anna", night.plan, "/ecos merge")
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
    assert read_outlook(desk)["answer"] == "stopped"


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
    night.does(acts.CloseIssue, "anna", night.issues[-1], False)

    assert read_outlook(night)["answer"] == "no"
    night.says("anna", night.plan, "/ecos merge")
    night.settle()
    assert night.state.items[night.id(night.pulls[API])].is_open_pull


@pytest.mark.long
def test_conflict_is_an_obstacle():
    night = play_night([Work("Export", files={"a.py": "ours"})])
    night.act(acts.WriteFile("anna", parse_issue_name(night.plan).repo, "a.py", "theirs"))
    night.settle()
    assert read_outlook(night)["answer"] == "no"
    assert "has a conflict with its base." in read_first_screen(night)


@pytest.mark.long
@pytest.mark.parametrize("login", ["anna", "rita"])
def test_answer_names_missing_and_dropped_work(login):
    night = NightHarness([Work("Store"), Work("Draw", WEB)])
    assert read_outlook(night, login)["answer"] == "no-pull"
    night.do_next_issue()
    assert read_outlook(night, login)["answer"] == "with-warnings"
    night.do_next_issue()
    night.does(acts.CloseIssue, "anna", night.issues[1], False)

    outlook = read_outlook(night, login)
    assert outlook["answer"] == "in-part"
    assert [row["item"]["name"] for row in outlook["obstacles"]] == [night.pulls[WEB]]


@pytest.mark.long
def test_answer_without_github_keeps_the_known_warnings_and_says_that_there_may_be_more():
    night = play_night([Work("Tax", check=WEAKENED)])
    night.world.faults = FaultPlan((Rule(Status(502), "GET", ".*/pulls/", times=99),))
    screen = read_first_screen(night)
    assert "read the warning first" in screen
    assert "may have more warnings" in screen
