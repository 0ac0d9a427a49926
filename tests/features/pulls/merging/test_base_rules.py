"""What GitHub says beforehand changes the method, or stops a plan before its first merge."""

from copy import replace

import pytest

from bot.basics.vocabulary import PinKind
from bot.features.pulls.merging.guards.judge import find_next_move
from bot.features.pulls.merging.remote.base_demands import BaseDemands
from bot.features.pulls.merging.remote.merge_method import MethodOptions
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.features.pulls.merging.request.candidate import WAIT_FOR_GITHUB, ReadyToMerge
from bot.lab.sandbox import acts
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.record.observed import PLACEHOLDER_USER_ID
from bot.record.policy import MergeMethod
from bot.state.feature_tables.merges import LibraryPin, MergeStage
from tests.features.pulls.merging.canned_harness import CannedDesk, pin, show_branch, show_pull, show_user
from tests.features.pulls.merging.desk import PULLS, SECOND, MergeHarness, build_store
from tests.features.pulls.merging.judge_harness import APP, LIB, list_rows, make_merge, make_pull, stop, wait
from tests.replica.harness import build_test_policy, parse_issue_name

MERGE, SQUASH, REBASE = MergeMethod.MERGE, MergeMethod.SQUASH, MergeMethod.REBASE
ONLY_REBASE = BaseDemands(MethodOptions((REBASE,)))
UNSIGNED = BaseDemands(unsigned_commits=("abcdef0123",))
PINS = (LibraryPin(LIB.repo, "npm", "lib", PinKind.COMMIT),)
BEHIND = {"state": "behind", "requested": {"may_update": True}}
TURN = wait("turn", LIB)


@pytest.mark.parametrize(
    ("options", "rebaseable", "announced"),
    [
        (MethodOptions(chosen=REBASE), True, None),
        (MethodOptions(chosen=REBASE), False, ("merge", "commits")),
        (MethodOptions(chosen=REBASE), None, ("merge", "possible")),
        (MethodOptions((SQUASH, REBASE), REBASE), False, ("squash", "commits")),
        (MethodOptions((SQUASH,), REBASE, needs_signatures=True), True, ("squash", "signatures")),
        (MethodOptions((SQUASH,), REBASE), False, ("squash", None)),
        (MethodOptions((REBASE,), REBASE), False, None),
        (MethodOptions((REBASE,), REBASE), None, None),
        (MethodOptions(chosen=SQUASH), False, None),
    ],
)
def test_list_says_which_method_replaces_a_rebase_and_why(options, rebaseable, announced):
    substitute = options.find_substitute(rebaseable)
    assert (substitute and (substitute.used, substitute.obstacle)) == announced


DEPENDENTS = {
    "rebaseable": ({"demands": ONLY_REBASE}, TURN),
    "not rebaseable": ({"demands": ONLY_REBASE, "shown": {"rebaseable": False}}, stop("protected", "not-rebaseable")),
    "not rebaseable, with another method": ({"shown": {"rebaseable": False}}, TURN),
    "rebaseable is unknown": ({"demands": ONLY_REBASE, "shown": {"rebaseable": None}}, WAIT_FOR_GITHUB),
    "rebaseable is unknown, and of no use": ({"shown": {"rebaseable": None}}, TURN),
    "no method": ({"demands": BaseDemands(MethodOptions(()))}, stop("protected", "no-method")),
    "archived": ({"demands": BaseDemands(is_archived=True)}, stop("protected", "archived")),
    "unsigned": ({"demands": UNSIGNED, **BEHIND}, stop("protected", "unsigned-commits", names=["abcdef0"])),
    "unsigned, which GitHub accepts": ({"demands": UNSIGNED}, TURN),
    "behind": (BEHIND, TURN),
    "behind and unapproved": ({"demands": BaseDemands(lacks_approvals=True), **BEHIND}, stop("protected")),
    "behind and locked": ({"demands": BaseDemands(is_locked=True), **BEHIND}, stop("protected")),
    "unapproved, which GitHub accepts": ({"demands": BaseDemands(lacks_approvals=True)}, TURN),
    "no right for its workflow": ({"lacks_workflow_right": True}, stop("forbidden", "no-workflow-right")),
    "approved until a push": ({"demands": BaseDemands(push_voids_approvals=True)}, TURN),
    "approved until its pin moves": (
        {"demands": BaseDemands(push_voids_approvals=True), "requested": {"pins": PINS}},
        stop("protected", "pin-voids-approval"),
    ),
}


@pytest.mark.parametrize(("facts", "move"), **list_rows(DEPENDENTS))
def test_library_merges_only_if_the_rules_let_its_dependent_follow(facts, move):
    merge = make_merge(make_pull(dependents=frozenset({APP})), make_pull(APP, awaited=(LIB,), needs=(LIB,), **facts))
    assert find_next_move(APP, merge) == move
    assert find_next_move(LIB, merge) == (ReadyToMerge("tip") if move == TURN else wait("dependent-pending", APP))


def test_pull_request_waits_until_github_has_said_whether_it_can_rebase():
    facts = make_pull(demands=BaseDemands(MethodOptions(chosen=REBASE)), shown={"rebaseable": None})
    assert find_next_move(LIB, make_merge(facts)) == WAIT_FOR_GITHUB


def ask_for_review(**parameters):
    return {"type": "pull_request", "parameters": {"required_approving_review_count": 1, **parameters}}


@pytest.mark.parametrize(
    ("rule", "review", "move"),
    [
        (ask_for_review(), "APPROVED", TURN),
        (ask_for_review(), "DISMISSED", stop("protected")),
        (ask_for_review(required_approving_review_count=2), "APPROVED", stop("protected")),
        (ask_for_review(dismiss_stale_reviews_on_push=True), "APPROVED", stop("protected", "pin-voids-approval")),
        (ask_for_review(dismiss_stale_reviews=True), "APPROVED", stop("protected", "pin-voids-approval")),
        (ask_for_review(require_last_push_approval=True), "APPROVED", stop("protected", "pin-voids-approval")),
        (ask_for_review(required_approving_review_count=0, dismiss_stale_reviews_on_push=True), "COMMENTED", TURN),
        ({"type": "lock_branch"}, "APPROVED", stop("protected")),
        ({"type": "update"}, "APPROVED", stop("protected")),
    ],
)
def test_rules_are_read_although_github_says_only_that_the_dependent_is_behind(rule, review, move):
    answers = {
        "app/pulls/9": show_pull(APP, mergeable_state="behind"),
        "app/pulls/9/reviews": [{"id": number, "user": show_user("ada"), "state": review} for number in (1, 2)],
        "app/branches/main": show_branch(protected=True),
        "app/branches/main/protection": {},
        "app/rules/branches/main": [rule],
    }
    dependent = pin(APP, may_update=True, pins=PINS)
    desk = CannedDesk(pin(dependents=(APP,)), dependent, answers=answers, by=DASHBOARD_OPERATOR)
    desk.link(APP, LIB)
    assert desk.judge(APP) == move


@pytest.mark.parametrize(("user", "is_forbidden"), [(PLACEHOLDER_USER_ID, True), (99, False)], ids=["token", "App"])
def test_token_whose_owner_may_not_push_stops_the_merge_beforehand(user, is_forbidden):
    desk = CannedDesk(answers={"lib": {"permissions": {"push": False}}})
    desk.state.app = replace(desk.state.app, user=user)
    assert (desk.judge() == stop(MergeStage.FORBIDDEN)) is is_forbidden


def start_plan_to_rebase(**settings_of_second):
    store = build_store()
    repo = replace(store.repository_named(parse_issue_name(SECOND).repo), **settings_of_second)
    store = replace(store, repositories=store.repositories.set(repo.id, repo))
    return MergeHarness(store=store, policy=build_test_policy(merge=True, merge_method="rebase"))


def make_second_unrebaseable(desk):
    """Give it a commit that conflicts with the base, and another that ends the conflict."""
    desk.do(acts.Push, SECOND, files={"b.py": "mine"})
    desk.act(acts.WriteFile("anna", parse_issue_name(SECOND).repo, "b.py", "theirs"))
    desk.do(acts.Push, SECOND, files={"b.py": "theirs"})
    desk.settle()


def sign_all_commits(desk):
    store = desk.world.store
    signed = {sha: replace(made, is_signed=True) for sha, made in store.commits.items()}
    desk.world.store = replace(store, commits=store.commits.update(signed))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("settings", "prepare", "reason"),
    [
        ({}, make_second_unrebaseable, "GitHub cannot rebase its commits"),
        ({"needs_signatures": True}, sign_all_commits, "its base branch requires signed commits"),
    ],
)
def test_plan_merges_with_the_announced_method_where_github_would_refuse_a_rebase(settings, prepare, reason):
    desk = start_plan_to_rebase(**settings)
    prepare(desk)

    first, second, _ = desk.ask(ListMerge(desk.plan)).pulls
    desk.merge()

    assert first.method == ""
    assert f"It is merged with the method `merge`, since {reason}" in second.method
    assert desk.list_merged() == list(PULLS)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("settings", "prepare", "reason"),
    [
        ({"merge_methods": ("rebase",)}, make_second_unrebaseable, "cannot be rebased by GitHub"),
        ({"merge_methods": ("rebase",), "needs_signatures": True}, sign_all_commits, "has no merge method"),
        ({"needs_signatures": True}, MergeHarness.settle, "has commits without the verified signature"),
        ({"updaters": ()}, MergeHarness.settle, "does not meet a rule"),
    ],
)
def test_nothing_merges_if_github_would_refuse_a_dependent_with_each_method(settings, prepare, reason):
    desk = start_plan_to_rebase(**settings)
    prepare(desk)

    assert reason in str(desk.ask(ListMerge(desk.plan)))
    desk.merge()

    assert desk.list_merged() == []
    assert reason in desk.ask(ListMerge(desk.plan)).request[1].note


@pytest.mark.slow
def test_list_names_the_other_method_where_an_update_may_end_the_chance_to_rebase():
    desk = start_plan_to_rebase(is_strict=True)
    _, second, _ = desk.ask(ListMerge(desk.plan)).pulls
    assert second.method == "It is rebased, or merged with the method `merge` if GitHub cannot rebase it by then."


@pytest.mark.slow
def test_plan_merges_although_a_dependent_stops_being_rebaseable_after_the_list():
    desk = start_plan_to_rebase()
    desk.do(acts.Push, SECOND, files={"b.py": "first try"})
    desk.do(acts.Push, SECOND, files={"b.py": "theirs"})
    desk.start_checks(SECOND)
    desk.settle()
    desk.merge()

    desk.act(acts.WriteFile("anna", parse_issue_name(SECOND).repo, "b.py", "theirs"))
    desk.end_status(SECOND)
    desk.settle()
    desk.settle()

    assert desk.list_merged() == list(PULLS)
