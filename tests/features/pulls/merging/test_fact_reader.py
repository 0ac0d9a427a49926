"""What the state and GitHub show reaches the judge, up to the last look before the write."""

import asyncio
from copy import replace

import pytest

from bot.basics.vocabulary import FOREVER, IssueId, ItemState, Language, Permission, PinKind, PinStage, Relation
from bot.features.oversight.review.plan_command import PlanShown
from bot.features.pulls.checks.facts import DependenciesWaived
from bot.features.pulls.merging.guards.stored_facts import collect_stored_facts
from bot.features.pulls.merging.predicting.listing import fetch_merge_listing
from bot.features.pulls.merging.predicting.prediction import fetch_prediction, predict_from_state
from bot.features.pulls.merging.request.candidate import (
    WAIT,
    AnnouncedCommit,
    MarkReady,
    Merged,
    ReadyToMerge,
    UpdateBranch,
)
from bot.features.pulls.merging.texts import explain_halt
from bot.features.pulls.merging.tools.service import fetch_judged_listing
from bot.github.shared_reads import SharedReads, run_in_turn
from bot.orchestrator.say.replies import render_reply
from bot.record.link import Provenance
from bot.record.observed import PLACEHOLDER_USER_ID
from bot.record.policy import Policy
from bot.record.snapshots import Actor, Branches
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.landings import LANDINGS, BranchHealth, BranchObservation, Landing
from bot.state.feature_tables.merges import AnnouncedMergeTest, LibraryPin, MergeCause, MergeStage
from bot.state.feature_tables.pull_tests import PULL_TESTS, CommitResult, PinObstacle, PullTests, UsedUnmergedLibrary
from bot.state.feature_tables.removed_work import REMOVED_WORK, RemovedWork
from bot.state.feature_tables.repairs import REPAIRS, RepairState, Request
from tests.features.pulls.merging.canned_harness import (
    HEAD,
    LONG_AGO,
    NEW,
    TIP,
    USER_IDS,
    CannedDesk,
    format_time,
    pin,
    show_branch,
    show_item,
    show_pull,
    show_user,
)
from tests.features.pulls.merging.judge_harness import (
    APP,
    ASKED_AT,
    ISSUE,
    LIB,
    NOW,
    OTHER,
    SITE,
    list_rows,
    stop,
    wait,
)

MERGE = ReadyToMerge(TIP)
PULL = "lib/pulls/9"
MAIN = "lib/branches/main"
FAILED_STATUS = {"statuses": [{"id": 1, "context": "ci", "state": "failure", "updated_at": format_time(NOW)}]}
REVIEW = {"id": 1, "user": show_user("tom"), "state": "CHANGES_REQUESTED", "submitted_at": format_time(NOW)}
CHANGES = {
    "gone": (404, stop("closed")),
    "closed": (show_pull(state="closed"), stop("closed")),
    "merged": (show_pull(state="closed", merged_at=format_time(NOW), merge_commit_sha="m"), Merged("m")),
    "trial merge": (show_pull(merge_commit_sha="m"), MERGE),
    "pushed to": (show_pull(head=NEW), stop("new-commit")),
    "retargeted": (show_pull(base="side"), stop("retargeted")),
    "conflict": (show_pull(mergeable=False), stop("conflict")),
    "draft": (show_pull(draft=True), stop("draft")),
    "blocked": (show_pull(mergeable_state="blocked"), stop("protected")),
    "just changed, without checks": (show_pull(updated_at=format_time(NOW)), WAIT),
}


@pytest.mark.parametrize("is_late", [False, True], ids=["first look", "last look"])
@pytest.mark.parametrize(("shown", "next_move"), **list_rows(CHANGES))
def test_change_of_a_pull_request_counts_up_to_the_last_look(shown, next_move, is_late):
    assert CannedDesk(answers={PULL: (show_pull(), shown) if is_late else shown}).judge() == next_move


ANSWERS = {
    "base moves before the last look": ({MAIN: (show_branch(), show_branch(NEW))}, WAIT),
    "failed check": (
        {f"lib/commits/{HEAD}/status": FAILED_STATUS},
        stop("checks-failed", "checks-failed", names=["ci"]),
    ),
    "later review": ({f"{PULL}/reviews": [REVIEW]}, stop("changes-requested")),
    "description that ecos has not read": ({PULL: show_pull(body="Depends on #5")}, WAIT),
    "description that is older than ecos's": (
        {PULL: show_pull(body="Old", updated_at=format_time(LONG_AGO - 1_000))},
        MERGE,
    ),
    "only some may push": ({"lib/rules/branches/main": [{"type": "update"}]}, stop("protected")),
}


@pytest.mark.parametrize(("answers", "next_move"), **list_rows(ANSWERS))
def test_answer_of_github_holds_a_merge(answers, next_move):
    assert CannedDesk(answers=answers).judge() == next_move


def test_requester_who_has_lost_the_right_to_write_merges_nothing():
    assert CannedDesk(by=Actor(USER_IDS["tom"], "tom")).judge() == stop("no-right")


@pytest.mark.parametrize(("user", "next_move"), [(99, stop("pushers-unknown")), (PLACEHOLDER_USER_ID, MERGE)])
def test_hidden_list_of_who_may_push_is_left_to_github_only_with_the_requesters_own_token(user, next_move):
    desk = CannedDesk(answers={MAIN: show_branch(protected=True), "/user": show_user("anna")})
    desk.state.app = replace(desk.state.app, user=user)
    assert desk.judge() == next_move


def test_stored_facts_hold_a_merge():
    desk = CannedDesk()
    desk.put(REPAIRS, LIB, RepairState(requests=(Request("asked:1", NOW, written=NOW),)))
    assert desk.judge() == stop("changes-requested")
    desk.state.policy = Policy(merge=False)
    assert desk.judge() == stop("turned-off")


def test_draft_is_marked_ready_and_a_branch_that_is_behind_is_updated():
    assert CannedDesk(pin(ready_at=0), answers={PULL: show_pull(draft=True)}).judge() == MarkReady()
    assert (
        CannedDesk(pin(may_update=True), answers={PULL: show_pull(mergeable_state="behind")}).judge() == UpdateBranch()
    )


@pytest.mark.parametrize(
    ("known", "shown", "next_move"),
    [
        (ItemState.OPEN, "open", stop("dependency")),
        (ItemState.OPEN, "closed", WAIT),
        (ItemState.CLOSED, "open", WAIT),
        (ItemState.CLOSED, "closed", MERGE),
    ],
)
def test_dependency_must_be_closed_both_in_the_state_and_on_github(known, shown, next_move):
    desk = CannedDesk(answers={"lib/issues/5": show_item(ISSUE, state=shown)})
    desk.observe(ISSUE, known, ASKED_AT)
    desk.link(LIB, ISSUE)
    assert desk.judge() == next_move


NOT_PLANNED = {"state": "closed", "state_reason": "not_planned"}
OTHER_ISSUES = [show_item(ISSUE, number=number, state="closed") for number in range(100, 200)]


@pytest.mark.parametrize(
    ("closed_lately", "shown", "is_dropped"),
    [
        ([show_item(ISSUE, state="closed", state_reason="completed")], NOT_PLANNED, False),
        ([], NOT_PLANNED, False),
        (404, NOT_PLANNED, True),
        (OTHER_ISSUES, NOT_PLANNED, True),
        (OTHER_ISSUES, {**NOT_PLANNED, "state": "open"}, False),
    ],
    ids=["completed", "not closed lately", "list hidden", "list too long", "reopened"],
)
def test_issue_is_read_singly_only_if_the_list_of_closed_ones_may_lack_it(closed_lately, shown, is_dropped):
    desk = CannedDesk(answers={"lib/issues": closed_lately, "lib/issues/5": show_item(ISSUE, **shown)})
    desk.link(LIB, ISSUE, Relation.CLOSES)
    assert desk.judge() == (stop("cancelled", "dropped-work", ISSUE) if is_dropped else MERGE)


@pytest.mark.parametrize(("other", "next_move"), [(ItemState.OPEN, stop("dependency")), (ItemState.CLOSED, MERGE)])
def test_issue_is_not_finished_while_another_of_its_pull_requests_is_open(other, next_move):
    desk = CannedDesk(pin(stage=MergeStage.MERGED), pin(APP), answers={"lib/issues/5": show_item(ISSUE)})
    desk.observe(OTHER, other, ASKED_AT)
    for pull in (LIB, OTHER):
        desk.link(pull, ISSUE, Relation.CLOSES)
    desk.link(APP, ISSUE)
    assert desk.judge(APP) == next_move


def test_dependency_that_was_closed_without_a_merge_stops_the_merge():
    desk = CannedDesk(answers={"other/issues/9": show_item(OTHER, state="closed")})
    desk.observe(OTHER, ItemState.CLOSED, ASKED_AT)
    desk.link(LIB, OTHER)
    assert desk.judge() == stop("dependency")


def test_issue_that_a_merge_of_the_request_has_finished_holds_nothing_while_github_still_shows_it_open():
    desk = CannedDesk(pin(stage=MergeStage.MERGED), pin(APP), answers={"lib/issues/5": show_item(ISSUE)})
    desk.link(LIB, ISSUE, Relation.CLOSES)
    desk.link(APP, ISSUE)
    assert desk.judge(APP) == MERGE


def test_issue_that_github_shows_as_not_planned_stops_the_pull_request_that_closes_it():
    closed = show_item(ISSUE, state="closed", state_reason="not_planned")
    desk = CannedDesk(answers={"lib/issues": [closed]})
    desk.link(LIB, ISSUE, Relation.CLOSES)
    assert desk.judge() == stop("cancelled", "dropped-work", ISSUE)


@pytest.mark.parametrize(
    ("library", "next_move"),
    [
        ({}, wait("turn", LIB)),
        ({"stage": MergeStage.MERGED}, MERGE),
        ({"stage": MergeStage.CONFLICT}, stop("dependency", "dependency-stopped", LIB)),
        ({"is_for_side_branch": True}, stop("dependency", "dependency-stopped", LIB)),
    ],
)
def test_dependent_follows_only_a_merge_into_a_default_branch(library, next_move):
    desk = CannedDesk(pin(**library), pin(APP))
    desk.link(APP, LIB)
    assert desk.judge(APP) == next_move


@pytest.mark.parametrize("is_listed", [True, False], ids=["when listed", "stated later"])
def test_library_waits_for_a_dependent_whenever_that_became_one(is_listed):
    desk = CannedDesk(
        pin(dependents=(APP,) * is_listed), pin(APP), answers={"app/pulls/9": show_pull(APP, mergeable=None)}
    )
    if not is_listed:
        desk.link(APP, LIB)
    assert desk.judge() == wait("dependent-pending", APP)


@pytest.mark.parametrize("is_waived", [True, False], ids=["waived", "done"])
def test_dependency_that_is_waived_or_done_holds_nothing_when_its_merge_stops(is_waived):
    desk = CannedDesk(
        pin(stage=MergeStage.CONFLICT), pin(APP), answers={"lib/issues/5": show_item(ISSUE, state="closed")}
    )
    desk.link(LIB, ISSUE, Relation.CLOSES)
    desk.link(APP, ISSUE)
    if is_waived:
        desk.tell(DependenciesWaived(APP, (ISSUE,), Provenance(1, "anna", Permission.ADMIN), NOW))
    else:
        desk.observe(ISSUE, ItemState.CLOSED, ASKED_AT)
    assert desk.judge(APP) == MERGE


@pytest.mark.parametrize(
    ("issue_state", "has_keyword", "next_move"),
    [
        (ItemState.OPEN, True, wait("work-removed", ISSUE)),
        (ItemState.OPEN, False, MERGE),
        (ItemState.CLOSED, True, MERGE),
    ],
)
def test_merge_waits_while_it_would_close_an_issue_whose_work_was_taken_out(
    issue_state, has_keyword, next_move, monkeypatch
):
    monkeypatch.setattr("bot.features.pulls.merging.guards.stored_facts.is_closed_by_github", lambda *_: has_keyword)
    desk = CannedDesk()
    desk.observe(ISSUE, issue_state, ASKED_AT)
    desk.put(REMOVED_WORK, ISSUE, RemovedWork(LIB))
    assert desk.judge() == next_move


def test_update_waits_behind_an_earlier_pull_request_of_its_base():
    earlier = IssueId(LIB.repo, 8)
    desk = CannedDesk(pin(earlier), pin(may_update=True), answers={PULL: show_pull(mergeable_state="behind")}, at=NOW)
    assert desk.judge() == wait("queued", earlier)


@pytest.mark.parametrize(("mergeable", "will_stop"), [(False, True), (None, True), (True, False)])
def test_conflict_that_ecos_has_read_is_foreseen_until_github_shows_none(mergeable, will_stop):
    desk = CannedDesk(answers={PULL: show_pull(mergeable=mergeable)})
    desk.put(REPAIRS, LIB, RepairState(requests=(Request("asked:1", LONG_AGO), Request("conflicts:1", LONG_AGO))))
    assert predict_from_state(LIB, desk.audience).will_stop(LIB)
    assert not predict_from_state(APP, desk.audience).will_stop(APP)
    _, prediction = asyncio.run(fetch_judged_listing(LIB, desk.audience, desk.send))
    assert prediction.will_stop(LIB) is will_stop


def test_dependent_that_was_left_out_is_read_from_github():
    desk = CannedDesk(pin(dependents=(APP,)), answers={"app/pulls/9": show_pull(APP, mergeable=False)})
    assert desk.judge() == stop("dependency", "dependent-broken", APP)


LIBRARY_PIN = LibraryPin(LIB.repo, "uv", "lib", PinKind.COMMIT)


def use_stand_in(desk):
    result = CommitResult(HEAD, TIP, "kilo", unmerged_libraries=(UsedUnmergedLibrary(LIBRARY_PIN, (LIB,)),))
    desk.put(PULL_TESTS, APP, PullTests((result,)))
    desk.state.head_commits = desk.state.head_commits.set(APP, HEAD)


@pytest.mark.parametrize(
    ("library", "next_move"),
    [((), stop("dependency")), ((pin(),), wait("turn", LIB)), ((pin(stage=MergeStage.MERGED),), WAIT)],
)
def test_pull_request_that_passed_only_with_a_stand_in_never_merges(library, next_move):
    desk = CannedDesk(*library, pin(APP), despite_checks=True, answers={"lib/issues/9": show_item(LIB)})
    use_stand_in(desk)
    assert desk.judge(APP) == next_move


@pytest.mark.parametrize(
    ("stage", "words"),
    [
        (PinStage.FAILS, "A new request tries it again"),
        (PinStage.RELEASE, "needs a release of lib, which ecos did not find when it last checked"),
    ],
)
def test_pin_that_is_held_up_is_foreseen_as_a_wait(stage, words):
    desk = CannedDesk()
    use_stand_in(desk)
    desk.observe(LIB, ItemState.MERGED, ASKED_AT)
    desk.put(PULL_TESTS, APP, replace(PULL_TESTS.of(desk.state)[APP], obstacle=PinObstacle(HEAD, stage, NOW)))
    (halted,) = predict_from_state(APP, desk.audience).halted
    assert halted.stage is MergeStage.WAITING
    assert words in explain_halt(halted, APP, desk.audience, Language.ENGLISH)


def test_pin_that_fails_after_the_request_stops_the_merge():
    desk = CannedDesk(pin(stage=MergeStage.MERGED), pin(APP), answers={"lib/issues/9": show_item(LIB, state="closed")})
    use_stand_in(desk)
    desk.observe(LIB, ItemState.MERGED, ASKED_AT)
    obstacle = PinObstacle(HEAD, PinStage.FAILS, NOW, entry=desk.request.entry + 1)
    desk.put(PULL_TESTS, APP, replace(PULL_TESTS.of(desk.state)[APP], obstacle=obstacle))
    assert desk.judge(APP) == stop("dependency")


@pytest.mark.parametrize("had_test", [False, True])
def test_plan_names_the_pull_requests_whose_merge_may_still_fail_its_test(had_test):
    desk = CannedDesk(pin(OTHER))
    desk.put(BRANCHES, APP, Branches(base="", head="work"))
    if had_test:
        desk.put(PULL_TESTS, APP, PullTests((CommitResult(HEAD, TIP, "kilo"),)))
    reply = render_reply((PlanShown(APP),), desk.audience)
    assert ("still to run for app#9" in reply) is had_test


def predict(desk, item, **options):
    async def fetch():
        reads = SharedReads(desk.send, run_in_turn)
        listing = await fetch_merge_listing(item, desk.audience, reads)
        return await fetch_prediction(item, listing, desk.audience, reads, **options)

    return {halted.pull: halted.stage.value for halted in asyncio.run(fetch()).halted}


@pytest.mark.parametrize("is_thorough", [False, True])
def test_pull_request_that_waits_for_one_around_it_is_not_foreseen_to_stop(is_thorough):
    desk = CannedDesk(answers={"lib/issues/9": show_item(LIB)})
    desk.link(APP, LIB)
    assert predict(desk, APP, is_thorough=is_thorough) == {}


@pytest.mark.parametrize(
    ("shown", "stages"),
    [
        ({"mergeable": False}, {LIB: "conflict", APP: "dependency"}),
        ({"mergeable_state": "blocked"}, {LIB: "protected", APP: "dependency"}),
        ({"draft": True}, {}),
        ({"state": "closed", "merged_at": format_time(NOW), "mergeable": None}, {}),
    ],
)
def test_plan_of_a_pull_request_asks_github_about_those_around_it(shown, stages):
    desk = CannedDesk(answers={PULL: show_pull(**shown), "lib/issues/9": show_item(LIB)})
    desk.link(APP, LIB)
    assert predict(desk, APP, is_thorough=True) == stages


def test_rule_against_the_requesters_push_is_foreseen():
    desk = CannedDesk(answers={"lib/rules/branches/main": [{"type": "update"}]})
    assert predict(desk, LIB) == {}
    assert predict(desk, LIB, requester=desk.request.by) == {LIB: "protected"}


def test_pull_request_needs_the_library_that_stood_in_although_no_dependency_is_stated():
    desk = CannedDesk(pin(), pin(OTHER), pin(APP))
    use_stand_in(desk)
    assert collect_stored_facts(desk.request, desk.audience, NOW).pulls[APP].needs == (LIB,)


@pytest.mark.parametrize(
    ("requested", "parent", "is_only_pins", "is_covered"),
    [
        ({"pins": (LIBRARY_PIN,)}, HEAD, True, True),
        ({"pins": (LIBRARY_PIN,)}, HEAD, False, False),
        ({"pins": (LIBRARY_PIN,)}, "another", True, False),
        ({"pins": (LIBRARY_PIN,)}, None, True, False),
        ({}, HEAD, True, False),
    ],
)
def test_new_head_is_covered_only_if_a_runner_tested_it_and_it_moves_announced_pins(
    requested, parent, is_only_pins, is_covered, monkeypatch
):
    async def read_diff(remote, *commits_and_packages):
        assert commits_and_packages == (HEAD, NEW, [("uv", "lib")], "main")
        return set() if is_only_pins else None

    monkeypatch.setattr("bot.features.pulls.merging.predicting.fact_reader.fetch_package_changes", read_diff)
    desk = CannedDesk(pin(**requested), answers={PULL: show_pull(head=NEW)})
    if parent:
        desk.put(PULL_TESTS, LIB, PullTests((CommitResult(NEW, TIP, "kilo", moved_from=parent),)))
    assert desk.judge() == (AnnouncedCommit(NEW) if is_covered else stop("new-commit"))


@pytest.mark.parametrize(("may_update", "is_only_base"), [(True, True), (True, False), (False, True)])
def test_new_head_is_covered_only_if_it_is_the_announced_merge_of_the_base(may_update, is_only_base, monkeypatch):
    async def read_trees(remote, *commits_and_base):
        assert commits_and_base == (HEAD, NEW, "main")
        return is_only_base

    monkeypatch.setattr("bot.features.pulls.merging.predicting.fact_reader.merges_only_base", read_trees)
    next_move = CannedDesk(pin(may_update=may_update), answers={PULL: show_pull(head=NEW)}).judge()
    assert next_move == (AnnouncedCommit(NEW, merges_base=True) if may_update and is_only_base else stop("new-commit"))


@pytest.mark.parametrize(("tips", "is_due"), [(("s",), False), (("moved",), True), (("s", "moved"), True)])
def test_sibling_that_moves_up_to_the_last_look_makes_a_test_due(tips, is_due):
    desk = CannedDesk(
        pin(announced_test=AnnouncedMergeTest("kilo")), answers={"site/branches/main": tuple(map(show_branch, tips))}
    )
    desk.put(PULL_TESTS, LIB, PullTests((CommitResult(HEAD, TIP, "kilo", siblings=((SITE.repo, "s"),)),)))
    next_move = desk.judge()
    assert next_move.note.cause is MergeCause.TEST_DUE if is_due else next_move == MERGE


RED = BranchObservation(BranchHealth.RED, "main", HEAD, "before", ("ci",))


@pytest.mark.parametrize(
    ("findings", "answers", "cause"),
    [
        (RED, {f"lib/commits/{HEAD}/status": FAILED_STATUS}, MergeCause.BRANCH_RED),
        (RED, {}, None),
        (replace(RED, health=BranchHealth.PENDING), {}, MergeCause.BRANCH_PENDING),
        (replace(RED, health=BranchHealth.FINE, landed_on="push"), {}, MergeCause.BRANCH_UNTESTED),
    ],
    ids=["red", "just mended", "pending", "overtaken"],
)
def test_default_branch_of_a_library_holds_only_its_dependents(findings, answers, cause):
    desk = CannedDesk(pin(stage=MergeStage.MERGED), pin(APP), pin(OTHER), answers={MAIN: show_branch(HEAD), **answers})
    desk.link(APP, LIB)
    desk.put(LANDINGS, LIB, Landing(NOW, desk.request.entry + 1, findings, "before"))
    next_move = desk.judge(APP)
    assert next_move.note.cause is cause if cause else next_move == MERGE
    assert desk.judge(OTHER) == MERGE


def show_statuses(**states):
    row = {"id": 1, "updated_at": format_time(LONG_AGO)}
    return {"statuses": [row | {"context": name, "state": state} for name, state in states.items()]}


def show_earlier(number=8, **fields):
    return show_pull(**{"number": number, "head": NEW, **fields})


OWN = f"lib/commits/{HEAD}/status"
HAD_CI = {f"lib/commits/{NEW}/status": show_statuses(ci="success"), OWN: show_statuses(lint="success")}
LACKS_CI = wait("checks-missing", names=["ci"])
RULE = {"type": "required_status_checks", "parameters": {"required_status_checks": [{"context": "ci"}]}}
REQUIRES_CI = {MAIN: show_branch(protected=True), f"{MAIN}/protection": {}, "lib/rules/branches/main": [RULE]}
SKIPPED = {"check_runs": [{"id": 1, "name": "ci", "conclusion": "skipped", "started_at": format_time(LONG_AGO)}]}
SKIPS_CI = {f"lib/commits/{HEAD}/check-runs": SKIPPED, OWN: show_statuses(lint="success")}


def end_draft(*times, event="ready_for_review"):
    return {"lib/issues/9/events": [{"id": 1, "event": event, "created_at": format_time(at)} for at in times]}


EXPECTATIONS = {
    "another pull request had it": ({**HAD_CI, "lib/pulls": [show_earlier()]}, LACKS_CI),
    "only a draft had it": ({**HAD_CI, "lib/pulls": [show_earlier(draft=True)]}, LACKS_CI),
    "a draft lacks it": ({**HAD_CI, "lib/pulls": [show_earlier(7, draft=True, head=TIP), show_earlier()]}, LACKS_CI),
    "this one lacks it": ({**HAD_CI, "lib/pulls": [show_pull(), show_earlier()]}, LACKS_CI),
    "only merged ones had it": (
        {**HAD_CI, "lib/pulls": ([show_earlier(head=TIP)], [show_earlier(merged_at=format_time(NOW))])},
        LACKS_CI,
    ),
    "only closed ones had it": ({**HAD_CI, "lib/pulls": ([show_earlier(head=TIP)], [show_earlier()])}, MERGE),
    "not all had it": ({**HAD_CI, "lib/pulls": [show_earlier(), show_earlier(7, head=TIP)]}, MERGE),
    "of another base": ({**HAD_CI, "lib/pulls": [show_earlier(base="side")]}, MERGE),
    "ran after the close": ({**HAD_CI, "lib/pulls": [show_earlier(closed_at=format_time(LONG_AGO - 1_000))]}, MERGE),
    "required": (
        {**REQUIRES_CI, PULL: show_pull(mergeable_state="blocked")},
        wait("required-checks-open", names=["ci"]),
    ),
    "required, and seen by GitHub": (REQUIRES_CI, MERGE),
    "required, and skipped": ({**REQUIRES_CI, **SKIPS_CI}, MERGE),
    "required, and skipped on the draft": (
        {**REQUIRES_CI, **SKIPS_CI, **end_draft(LONG_AGO)},
        wait("checks-skipped", names=["ci"]),
    ),
    "skipped on a draft that has just ended": (
        {**SKIPS_CI, **end_draft(0, NOW - 60_000)},
        wait("checks-running", names=["ci"]),
    ),
    "skipped, and labelled since": ({**SKIPS_CI, **end_draft(NOW, event="labeled")}, MERGE),
}


@pytest.mark.parametrize(("answers", "next_move"), **list_rows(EXPECTATIONS))
def test_merge_waits_for_a_check_that_is_usual_required_or_may_still_start(answers, next_move):
    assert CannedDesk(answers=answers).judge() == next_move


def test_stored_facts_say_that_the_library_which_stood_in_is_unmerged():
    desk = CannedDesk(pin(APP))
    use_stand_in(desk)
    facts = collect_stored_facts(desk.request, desk.audience, NOW).pulls[APP]
    assert (facts.has_unmet_obstacle, facts.dependency_merged_at) == (True, FOREVER)
