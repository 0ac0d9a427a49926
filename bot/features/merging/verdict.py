"""Decides what is next for one pull request of a request, from what GitHub shows now. Its coroutines raise Outage."""

from collections import defaultdict

from bot.features.merging.base_merge import merges_only_base
from bot.features.merging.base_queue import judge_queue
from bot.features.merging.candidate import (
    WAIT,
    AnnouncedCommit,
    Hold,
    MarkReady,
    MergeCandidate,
    Merged,
    ReadyToMerge,
    UpdateBranch,
    Verdict,
)
from bot.features.merging.check_reports import PullChecks, fetch_pull_checks
from bot.features.merging.check_verdict import CHECKS_GRACE_PERIOD, find_check_hold, judge_merge_state
from bot.features.merging.dependencies import (
    evaluate_gate_after,
    list_issues_of_pull,
    list_items_finished_by,
    list_merge_obstacles,
    select_prerequisites,
)
from bot.features.merging.dropped_work import judge_dropped_work, list_dropped_issues
from bot.features.merging.facts import REQUEST_LIFETIME
from bot.features.merging.landing_guard import judge_landings
from bot.features.merging.later_words import judge_known_requests, judge_unread_words
from bot.features.merging.remote_repository import (
    MergeablePull,
    RemoteRepository,
    fetch_pull,
    find_remote_repository,
    is_any_obstacle_unmet,
)
from bot.features.merging.removed_work import judge_removed_work
from bot.features.merging.tested import judge_merge_test
from bot.features.merging.whole_plan import (
    ClearanceTest,
    do_checks_count_in_advance,
    judge_related_pulls,
    judge_stopped_dependents,
)
from bot.frozen import replace
from bot.github.objects import to_instant
from bot.github.pulls import Send
from bot.github.read_round import bypass_round
from bot.orchestrator.say.dependency_findings import collect_dependency_findings
from bot.state.feature_tables.joint_runs import has_state
from bot.state.feature_tables.merges import MergeCause, MergeNote, MergeStage, PinnedPull
from bot.state.feature_tables.pull_tests import find_commit_result, find_pin_stage, list_stand_ins
from bot.vocabulary import IssueId, ItemState, PinStage


async def judge_candidate(candidate: MergeCandidate, send: Send) -> Verdict:
    """Return why the pull request waits or has ended, or else its next step."""
    return await _judge_pull(candidate, send, _is_clear)


async def judge_candidate_again(candidate: MergeCandidate, send: Send) -> Verdict:
    """Repeat a recent verdict directly before its write. The related pull requests, which may be many, get one read."""
    return await _judge_pull(candidate, send, _is_unchanged)


async def _is_clear(candidate: MergeCandidate, send: Send) -> bool:
    """Return whether the pull request can be merged, or waits only for its turn."""
    verdict = await _judge_pull(candidate, send, None)
    if isinstance(verdict, Hold):
        return verdict.note is not None and verdict.note.cause is MergeCause.TURN
    return isinstance(verdict, ReadyToMerge)


async def _is_unchanged(candidate: MergeCandidate, send: Send) -> bool:
    """Return whether nothing has ended the merge of a pull request that was clear a moment ago."""
    remote_pull = await fetch_pull(candidate.pinned.pull, candidate.audience.state, send)
    if remote_pull is None or remote_pull.draft:
        return False
    change = _find_change_since_request(candidate.pinned, remote_pull)
    return not (change or await _find_reason_to_stop(candidate, send))


async def _judge_pull(candidate: MergeCandidate, send: Send, is_related_clear: ClearanceTest | None) -> Verdict:
    """Judge the pull request, and with ``is_related_clear`` also those that must be able to merge with it."""
    pinned = candidate.pinned
    state = candidate.audience.state
    remote = find_remote_repository(pinned.pull.repo, state, send)
    remote_pull = await remote.fetch_pull(pinned.pull.number) if remote else None
    if remote is None or remote_pull is None or pinned.pull not in state.items:
        return Hold(MergeStage.CLOSED)
    change = _find_change_since_request(pinned, remote_pull)
    if change == Hold(MergeStage.NEW_COMMIT) and (
        announced := await _find_announced_commit(remote_pull.head_commit, candidate, remote)
    ):
        return announced
    if ending := change or await _find_reason_to_stop(candidate, send):
        return ending
    if list_dropped_issues(pinned.pull, state) and (hold := await judge_dropped_work(candidate, send)):
        return hold
    if not await remote.may_write(candidate.request.by):
        return Hold(MergeStage.NO_RIGHT)
    as_user = state.app is not None and state.app.as_user
    refusal = await remote.find_push_refusal(candidate.request.by, pinned.base, as_user=as_user)
    if refusal:
        return Hold(refusal)
    if remote_pull.draft:
        # Whoever made it a draft again does not want it merged.
        return Hold(MergeStage.DRAFT) if pinned.ready_at else MarkReady()
    # A test with a library whose branch is red would start a repair of correct code.
    if hold := await judge_landings(candidate, send):
        return hold
    base_commit = await remote.fetch_branch_tip(pinned.base)
    # This comes before the other waits, since the pull requests that it depends on wait for this test too.
    if verdict := await judge_merge_test(candidate, send, base_commit):
        return await _take_turn(verdict, candidate, remote_pull, remote) if verdict.is_wait else verdict
    if candidate.now < pinned.ready_at + CHECKS_GRACE_PERIOD:
        return WAIT
    if ahead := select_prerequisites(pinned.pull, candidate.list_waiting_ahead(), candidate.audience):
        turn = Hold(MergeStage.WAITING, MergeNote(MergeCause.TURN, items=ahead))
        return await _judge_in_advance(candidate, remote_pull, remote) or turn
    if _has_unread_description(candidate, remote_pull) or await _has_open_dependency(candidate, send):
        return WAIT
    if hold := judge_removed_work(candidate):
        return hold
    if verdict := await _judge_pins(candidate, send):
        return verdict
    checks = await fetch_pull_checks(remote_pull, remote)
    check_hold = find_check_hold(candidate, remote_pull, checks)
    # An update would hide a failed check, if CI does not start on the new commit.
    if (update := _find_update(pinned, remote_pull)) and (not check_hold or check_hold.is_wait):
        return await _take_turn(update, candidate, remote_pull, remote)
    if check_hold:
        return check_hold
    if is_related_clear and (hold := await judge_related_pulls(candidate, is_related_clear, send)):
        return hold
    if hold := await judge_dropped_work(candidate, send):
        return hold
    if hold := await judge_unread_words(candidate, remote):
        return hold
    return await _take_last_look(candidate, remote, checks, base_commit)


async def _take_turn(
    step: Hold | UpdateBranch, candidate: MergeCandidate, remote_pull: MergeablePull, remote: RemoteRepository
) -> Verdict:
    """Return ``step``, which is a test or an update, or else the wait for a merge that would outdate it."""
    wait = judge_queue(candidate, step)
    if not (wait and wait.note and wait.note.cause is MergeCause.TURN):
        return wait or step
    # Related pull requests take this wait to mean that nothing else holds the candidate.
    if remote_pull.mergeable is None or candidate.now < candidate.pinned.ready_at + CHECKS_GRACE_PERIOD:
        return WAIT
    return step if await _judge_in_advance(candidate, remote_pull, remote) else wait


async def _judge_in_advance(
    candidate: MergeCandidate, remote_pull: MergeablePull, remote: RemoteRepository
) -> Hold | None:
    """Judge what can be known of a pull request while its dependencies are unmerged. They wait for this."""
    if remote_pull.mergeable is None:
        return WAIT
    if hold := judge_removed_work(candidate):
        return hold
    if hold := await judge_dropped_work(candidate, remote.send):
        return hold
    if do_checks_count_in_advance(candidate.pinned.pull, candidate.audience.state):
        checks = await fetch_pull_checks(remote_pull, remote)
        if hold := find_check_hold(candidate, remote_pull, checks):
            return hold
        # While ecos's own gate is open, GitHub's state says nothing about the other checks and rules.
        is_objected = remote_pull.mergeable_state in ("unstable", "blocked") and not checks.results.open_gates
        if is_objected:  # That may be from before a check passed.
            newer = await fetch_pull(candidate.pinned.pull, candidate.audience.state, bypass_round(remote.send))
            if hold := judge_merge_state(candidate, newer or remote_pull, checks):
                return hold
    return await judge_unread_words(candidate, remote)


async def _take_last_look(
    candidate: MergeCandidate, remote: RemoteRepository, checks: PullChecks, base_commit: str
) -> Verdict:
    """Read the pull request, its siblings and its base once more, since GitHub's call pins only the head."""
    pinned = candidate.pinned
    remote = replace(remote, send=bypass_round(remote.send))
    remote_pull = await remote.fetch_pull(pinned.pull.number)
    if remote_pull is None:
        return Hold(MergeStage.CLOSED)
    if remote_pull.head_commit != pinned.head and pinned.may_update:
        return WAIT  # GitHub may have been slow with an update. The next look checks that commit.
    change = _find_change_since_request(pinned, remote_pull) or _find_update(pinned, remote_pull)
    if verdict := change or judge_merge_state(candidate, remote_pull, checks):
        return verdict
    if await judge_merge_test(candidate, remote.send, base_commit):
        return WAIT  # A sibling has moved. The next look orders the test.
    has_base_moved = await remote.fetch_branch_tip(pinned.base) != base_commit
    return WAIT if has_base_moved else ReadyToMerge(base_commit)


def _find_change_since_request(pinned: PinnedPull, remote_pull: MergeablePull) -> Hold | Merged | None:
    """Return the final stage if the pull request was retargeted, merged, closed or pushed to, or has a conflict."""
    if remote_pull.base_name != pinned.base:  # Also a merge into that branch finishes nothing.
        return Hold(MergeStage.RETARGETED)
    if remote_pull.merged_at:
        return Merged(remote_pull.merge_commit_sha or "")
    if remote_pull.state != "open":
        return Hold(MergeStage.CLOSED)
    if remote_pull.head_commit != pinned.head:
        return Hold(MergeStage.NEW_COMMIT)
    return Hold(MergeStage.CONFLICT) if remote_pull.mergeable is False else None


async def _find_announced_commit(
    commit: str, candidate: MergeCandidate, remote: RemoteRepository
) -> AnnouncedCommit | None:
    """Return the step that covers the new head ``commit``, if it has only what the requester was told of."""
    pinned = candidate.pinned
    if await _is_announced_pin(commit, candidate, remote):
        return AnnouncedCommit(commit)
    if pinned.may_update and await merges_only_base(remote, pinned.head, commit, pinned.base):
        return AnnouncedCommit(commit, merges_base=True)
    return None


def _find_update(pinned: PinnedPull, remote_pull: MergeablePull) -> UpdateBranch | None:
    return UpdateBranch() if pinned.may_update and remote_pull.mergeable_state == "behind" else None


async def _is_announced_pin(commit: str, candidate: MergeCandidate, remote: RemoteRepository) -> bool:
    """Return whether a runner made and tested ``commit`` to move the pins that the requester was told of.

    The runner's word is not enough, since it may have an agent's token. So ecos reads the diff itself.
    """
    pinned = candidate.pinned
    result = find_commit_result(pinned.pull, commit, candidate.audience.state)
    if result is None or result.moved_from != pinned.head or not pinned.pins:
        return False
    from bot.features.merging.pin_commit import moves_only_pins  # noqa: PLC0415 it loads all toolchains

    packages = defaultdict[str, set[str]](set)
    for pin in pinned.pins:
        packages[pin.toolchain].add(pin.package)
    return await moves_only_pins(remote, pinned.head, commit, packages)


async def _find_reason_to_stop(candidate: MergeCandidate, send: Send) -> Hold | None:
    """Return the final stage if something other than the pull request's own state on GitHub ends its merge.

    For example, merging was turned off, the request has expired, or a dependency will not be met.
    """
    pinned = candidate.pinned
    audience = candidate.audience
    if pinned.stage is not MergeStage.WAITING:
        return Hold(pinned.stage, pinned.note)
    if not audience.state.policy.merge:
        return Hold(MergeStage.TURNED_OFF)
    if candidate.now >= candidate.request.at + REQUEST_LIFETIME:
        return Hold(MergeStage.EXPIRED, pinned.note)
    if stop := judge_known_requests(candidate) or judge_stopped_dependents(candidate):
        return stop
    expected_merges = [*candidate.list_merged_pulls(), *candidate.list_waiting_ahead()]
    stopped = [other.pull for other in candidate.request.pulls if other.pull not in expected_merges]
    if needed := _select_dependencies(candidate, stopped):
        return Hold(MergeStage.DEPENDENCY, MergeNote(MergeCause.DEPENDENCY_STOPPED, items=needed))
    if await is_any_obstacle_unmet(list_merge_obstacles(pinned.pull, expected_merges, audience), audience.state, send):
        return Hold(MergeStage.DEPENDENCY)
    return None


def _select_dependencies(candidate: MergeCandidate, pulls: list[IssueId]) -> tuple[IssueId, ...]:
    """Return those of ``pulls``, which belong to the same request, that the candidate depends on.

    The candidate's gate cannot tell that, since it does not see pull requests in hidden repositories.
    """
    pull = candidate.pinned.pull
    audience = candidate.audience
    others = [other for other in pulls if other != pull]
    needed = {dependency.item for dependency in collect_dependency_findings(pull, audience).open}
    needed &= list_items_finished_by(others, audience)
    return tuple(other for other in others if needed & {other, *list_issues_of_pull(other, audience.state)})


def _has_unread_description(candidate: MergeCandidate, remote_pull: MergeablePull) -> bool:
    """Tell whether the description may state a dependency that ecos has yet to read."""
    snapshot = candidate.audience.state.items[candidate.pinned.pull]
    if to_instant(remote_pull.updated_at) < snapshot.updated_at:
        return False
    description = candidate.audience.words(snapshot.body) if snapshot.body else ""
    return description is not None and description.split() != (remote_pull.body or "").split()


async def _has_open_dependency(candidate: MergeCandidate, send: Send) -> bool:
    """Return whether a dependency is open, even if it was reopened and ecos has yet to hear of that."""
    audience = candidate.audience
    merged = candidate.list_merged_pulls()
    gate = evaluate_gate_after(candidate.pinned.pull, merged, audience)
    if not gate.can_merge:
        return True
    finished = list_items_finished_by(merged, audience)
    for item in (dependency.item for dependency in gate.done):
        remote = find_remote_repository(item.repo, audience.state, send)
        if remote is None or item in finished or audience.is_open(item):
            continue
        if await remote.is_item_open(item.number):
            return True
    return False


async def _judge_pins(candidate: MergeCandidate, send: Send) -> Hold | None:
    """Return whether to wait for the pull request's pins or to stop, or ``None`` if it passes without stand-ins.

    Not even ``--despite-checks`` merges a commit that may pin a version without the code that it uses.
    """
    pinned = candidate.pinned
    state = candidate.audience.state
    stage = find_pin_stage(pinned.pull, pinned.head, state)
    if stage is None:
        return None
    # A waived dependency holds no gate, but no pin can move to its unmerged work.
    needed = {pull for used in list_stand_ins(pinned.pull, pinned.head, state) for pull in used.pulls}
    needed -= {*candidate.list_merged_pulls(), *candidate.list_waiting_ahead()}
    still_open = sorted(pull for pull in needed if has_state(pull, ItemState.OPEN, state))
    if stage is PinStage.FAILS or await is_any_obstacle_unmet(still_open, state, send):
        return Hold(MergeStage.DEPENDENCY)
    return WAIT
