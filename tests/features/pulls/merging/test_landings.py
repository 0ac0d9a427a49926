"""After a merge, ecos watches the default branch, holds the dependents, and tells the person of any harm."""

import pytest

from bot.basics.vocabulary import DAY, Language, RepoName
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.oversight.awareness.needs import NeedKind
from bot.features.oversight.awareness.news.events import list_events
from bot.features.pulls.merging.request.arguments import RequestMerge
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, LateWrite, Rule
from bot.state.feature_tables.landings import LANDINGS
from bot.work.landings import has_harmful_landing
from tests.dashboard.visitor import Visitor
from tests.features.oversight.awareness.needs_harness import read_needs, view
from tests.features.pulls.merging.desk import FIRST, PULLS, SECOND, MergeHarness
from tests.features.pulls.merging.merging_harness import list_notes, push_to_main, read_steps, wait_for_merge_call
from tests.features.pulls.merging.pages_harness import locate
from tests.replica.harness import parse_issue_name

MERGE_NEEDS = (NeedKind.BRANCH_RED, NeedKind.BRANCH_UNTESTED, NeedKind.HALF_MERGED)
LIBRARY = parse_issue_name(FIRST).repo


def set_main_status(desk, state, name="ci"):
    desk.act(acts.SetStatus("anna", LIBRARY, name, state))


def merge_library(desk):
    """Ask to merge the plan, and return soon after its first merge."""
    desk.ask(RequestMerge(desk.plan, desk.list_shown()))
    wait_for_merge_call(desk)
    desk.wait(10_000)


def start_with_green_main(**options):
    desk = MergeHarness(**options)
    set_main_status(desk, "success")
    merge_library(desk)
    return desk


def read_merge_needs(desk, language=Language.ENGLISH):
    return {
        entry.rule: describe_entry(entry, view(desk), language=language)
        for entry in read_needs(desk)
        if entry.rule in MERGE_NEEDS
    }


def test_dependent_waits_while_a_check_of_the_new_main_is_expected_or_runs():
    desk = start_with_green_main()
    assert "on the base branch" in list_notes(desk)[SECOND]
    set_main_status(desk, "pending")
    desk.settle()
    assert desk.list_merged() == [FIRST]
    assert read_merge_needs(desk) == {}
    set_main_status(desk, "success")
    desk.settle()
    assert desk.list_merged() == list(PULLS)
    assert read_steps(desk, FIRST).endswith("branch passed")


@pytest.mark.slow
def test_red_main_and_half_merged_plan_need_the_person_until_they_are_mended():
    desk = start_with_green_main()
    set_main_status(desk, "failure")
    desk.settle()
    commit = desk.world.store.issues[desk.get_item_id(FIRST)].branch.merged[:7]
    push_to_main(desk, FIRST)
    desk.now += 8 * DAY
    desk.crash_and_restart()
    desk.settle()
    desk.merge()
    assert desk.list_stages() == ["dependency", "dependency"]
    for language in Language:
        needs = read_merge_needs(desk, language)
        assert list(needs) == [NeedKind.BRANCH_RED, NeedKind.HALF_MERGED]
        assert all(commit in line for line in needs.values())
    assert desk.get_item_id(SECOND) not in [entry.item for entry in read_needs(desk)]
    events = list_events(read_needs(desk), view(desk))
    assert sorted(event.kind for event in events) == ["branch-red", "merge-stopped"]
    desk.comment_and_settle("anna", desk.plan, "/ecos track")
    for page in ("/", locate("masters", desk)):
        shown = Visitor(desk, "anna").html(page)
        assert "Red after a merge" in shown
        assert "Merge stopped" in shown
    review = Visitor(desk, "anna").html(locate("review", desk))
    assert "turned the base branch red" in review
    assert commit in review.partition("What Merge will do")[0]
    assert has_harmful_landing(desk.get_item_id(desk.plan), view(desk).work)

    set_main_status(desk, "success")
    desk.settle()
    assert list(read_merge_needs(desk)) == [NeedKind.HALF_MERGED]
    desk.merge()
    assert desk.list_merged() == list(PULLS)
    assert read_merge_needs(desk) == {}
    assert desk.get_item_id(FIRST) not in LANDINGS.of(desk.state)


@pytest.mark.parametrize("is_fixed", [False, True])
@pytest.mark.long
def test_request_goes_on_despite_checks_or_right_after_main_was_mended(is_fixed):
    desk = start_with_green_main(polls=is_fixed)
    set_main_status(desk, "failure")
    desk.settle()
    if is_fixed:
        set_main_status(desk, "success")
    desk.merge(despite_checks=not is_fixed)
    assert desk.list_merged() == list(PULLS)


def test_unexpected_failure_after_the_only_merge_needs_the_person():
    desk = MergeHarness()
    desk.merge(FIRST)
    set_main_status(desk, "failure")
    desk.settle()
    assert list(read_merge_needs(desk)) == [NeedKind.BRANCH_RED]


@pytest.mark.parametrize("way_on", ["push", pytest.param("check", marks=pytest.mark.long)])
def test_push_just_before_a_merge_without_an_answer_is_reported_and_holds_dependents(way_on):
    faults = FaultSchedule(rules=(Rule(LateWrite(12_000), "PUT", "/merge"),))
    desk = MergeHarness(plan=faults)
    desk.ask(RequestMerge(desk.plan, desk.list_shown()))
    wait_for_merge_call(desk)
    pushed = push_to_main(desk, FIRST)
    desk.settle()
    assert desk.list_stages() == ["merged", "dependency", "dependency"]
    assert pushed[:7] in desk.read_last_comment()
    assert pushed[:7] in list_notes(desk)[FIRST]

    desk.merge()
    assert desk.list_merged() == list(PULLS)
    assert list(read_merge_needs(desk)) == [NeedKind.BRANCH_UNTESTED]
    if way_on == "check":
        set_main_status(desk, "success")
    else:
        push_to_main(desk, FIRST, "fix.py")
    desk.settle()
    assert read_merge_needs(desk) == {}


@pytest.mark.long
def test_report_of_the_only_merge_says_that_a_push_came_first():
    desk = MergeHarness(plan=FaultSchedule(rules=(Rule(LateWrite(12_000), "PUT", "/merge"),)))
    desk.ask(RequestMerge(FIRST, desk.list_shown(FIRST)))
    wait_for_merge_call(desk)
    push_to_main(desk, FIRST)
    desk.settle()
    assert "not tested before the merge" in desk.read_last_comment(FIRST)


def test_push_before_a_merge_is_reported_although_the_request_was_repeated_meanwhile():
    desk = MergeHarness(plan=FaultSchedule(rules=(Rule(LateWrite(12_000), "PUT", "/merge"),)))
    request = RequestMerge(FIRST, desk.list_shown(FIRST))
    desk.ask(request)
    wait_for_merge_call(desk)
    desk.ask(request)
    push_to_main(desk, FIRST)
    desk.settle()
    assert list(read_merge_needs(desk)) == [NeedKind.BRANCH_UNTESTED]


def test_dependent_waits_while_github_does_not_show_the_new_main():
    desk = MergeHarness(plan=FaultSchedule(rules=(Rule(ErrorStatus(404), "GET", "/commits(/[^/]+)?$", 1_000),)))
    merge_library(desk)
    desk.wait(60_000)
    assert desk.list_merged() == [FIRST]


def test_red_check_of_a_private_library_is_not_named_in_a_public_thread():
    desk = MergeHarness()
    vault = RepoName("gerivdb", "Vault")
    desk.act(acts.OpenPull("anna", vault, "First", f"Blocks gerivdb/{FIRST}", 900, {"a": "1"}))
    desk.settle()
    desk.merge("Vault#900")
    desk.act(acts.SetStatus("anna", vault, "secret-product", "failure"))
    desk.settle()
    desk.merge(FIRST)
    assert desk.list_stages(FIRST) == ["dependency"]
    assert "is held back" in desk.read_last_comment(FIRST)
    assert "secret-product" not in desk.read_thread(FIRST)
    assert "Vault" not in desk.read_thread(FIRST)


def test_half_merged_plan_stops_asking_to_mend_a_branch_that_is_green_again():
    desk = start_with_green_main()
    set_main_status(desk, "failure")
    desk.settle()
    assert "Fix that branch" in read_merge_needs(desk)[NeedKind.HALF_MERGED]
    assert f"depends on {SECOND}, whose merge has stopped" in list_notes(desk)[PULLS[-1]]
    set_main_status(desk, "success")
    desk.settle()
    assert "can be merged now" in read_merge_needs(desk)[NeedKind.HALF_MERGED]


def test_plan_of_one_pull_request_says_that_its_library_is_red():
    desk = start_with_green_main()
    set_main_status(desk, "failure")
    desk.settle()
    desk.comment_and_settle("anna", SECOND, "/ecos plan")
    assert "Fix that branch." in desk.list_reply_texts(SECOND)[-1]
