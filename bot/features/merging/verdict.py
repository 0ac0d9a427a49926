"""Decides what is next for one pull request of a request, from what GitHub shows now. Its coroutines raise Outage."""

from collections import defaultdict
from collections.abc import Iterable
from enum import Enum, auto

from bot.features.merging.ci_results import CiResults, do_recent_pulls_have_checks, fetch_ci_results
from bot.features.merging.dependencies import (
    evaluate_gate_after,
    list_items_finished_by,
    list_merge_obstacles,
)
from bot.features.merging.facts import REQUEST_LIFETIME
from bot.features.merging.pin_commit import moves_only_pins
from bot.features.merging.remote_repository import (
    MergeablePull,
    RemoteRepository,
    find_remote_repository,
    is_any_obstacle_unmet,
)
from bot.frozen import dataclass
from bot.github.objects import to_instant
from bot.github.pulls import Send
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.dependency_findings import collect_dependency_findings
from bot.state.feature_tables.joint_runs import find_last_dependency_merge_time, has_state
from bot.state.feature_tables.merges import MergeRequest, MergeStage, PinnedPull
from bot.state.feature_tables.pull_tests import find_commit_result, find_pin_stage, list_stand_ins
from bot.vocabulary import Duration, Instant, IssueId, ItemState, PinStage

CHECKS_GRACE_PERIOD = Duration(15_000)
"""The time that checks get to appear, after a change of a pull request or the end of its draft."""
_MERGEABLE_STATES = ("clean", "has_hooks", "unstable")


class MergeStep(Enum):
    """What to do with a pull request that nothing has stopped."""

    WAIT = auto()
    MARK_READY = auto()
    MERGE = auto()


@dataclass(frozen=True, slots=True)
class PinCommit:
    """The step that lets a request cover a new head, which only moves the announced pins."""

    commit: str


@dataclass(frozen=True, slots=True)
class MergeCandidate:
    """One pull request of a request to merge, with all that is needed to judge it."""

    request: MergeRequest
    pinned: PinnedPull
    audience: Audience
    """An audience that may see everything."""
    now: Instant

    def list_merged_pulls(self) -> list[IssueId]:
        """List the pull requests of the request that are merged into a default branch."""
        return _select_for_default_branch(self.request.pulls, MergeStage.MERGED)

    def list_waiting_ahead(self) -> list[IssueId]:
        """List the pull requests before this one in the request that still wait to merge into a default branch."""
        ahead = self.request.pulls[: self.request.pulls.index(self.pinned)]
        return _select_for_default_branch(ahead, MergeStage.WAITING)


def _select_for_default_branch(pulls: Iterable[PinnedPull], stage: MergeStage) -> list[IssueId]:
    return [
        pinned.pull for pinned in pulls if pinned.stage is stage and not pinned.is_for_side_branch
    ]


async def judge_candidate(
    candidate: MergeCandidate, send: Send
) -> MergeStage | MergeStep | PinCommit:
    """Return the stage in which the pull request ends, or else the next step."""
    pinned = candidate.pinned
    state = candidate.audience.state
    remote = find_remote_repository(pinned.pull.repo, state, send)
    remote_pull = await remote.fetch_pull(pinned.pull.number) if remote else None
    if remote is None or remote_pull is None or pinned.pull not in state.items:
        return MergeStage.CLOSED
    change = _find_change_since_request(pinned, remote_pull)
    new_head = remote_pull.head_commit
    if change is MergeStage.NEW_COMMIT and await _is_announced(new_head, candidate, remote):
        return PinCommit(new_head)
    if ending := change or await _find_reason_to_stop(candidate, send):
        return ending
    if not await remote.may_write(candidate.request.by):
        return MergeStage.NO_RIGHT
    as_user = state.app is not None and state.app.as_user
    refusal = await remote.find_push_refusal(candidate.request.by, pinned.base, as_user=as_user)
    if refusal:
        return refusal
    if remote_pull.draft:
        # Whoever made it a draft again does not want it merged.
        return MergeStage.DRAFT if pinned.ready_at else MergeStep.MARK_READY
    if candidate.now < pinned.ready_at + CHECKS_GRACE_PERIOD:
        return MergeStep.WAIT
    if _has_unread_description(candidate, remote_pull) or await _has_open_dependency(
        candidate, send
    ):
        return MergeStep.WAIT
    if verdict := await _judge_pins(candidate, send):
        return verdict
    results = await fetch_ci_results(pinned.head, remote)
    if verdict := await _judge_checks(candidate, remote_pull, results, remote):
        return verdict
    # This is the last read before a merge, since GitHub's call pins the head but not the base.
    remote_pull = await remote.fetch_pull(pinned.pull.number)
    if remote_pull is None:
        return MergeStage.CLOSED
    return _find_change_since_request(pinned, remote_pull) or _judge_merge_state(
        candidate, remote_pull, results
    )


def _find_change_since_request(pinned: PinnedPull, remote_pull: MergeablePull) -> MergeStage | None:
    """Return the final stage if the pull request was retargeted, merged, closed or pushed to, or has a conflict."""
    if remote_pull.base_name != pinned.base:  # Also a merge into that branch finishes nothing.
        return MergeStage.RETARGETED
    if remote_pull.merged_at:
        return MergeStage.MERGED
    if remote_pull.state != "open":
        return MergeStage.CLOSED
    if remote_pull.head_commit != pinned.head:
        return MergeStage.NEW_COMMIT
    return MergeStage.CONFLICT if remote_pull.mergeable is False else None


async def _is_announced(commit: str, candidate: MergeCandidate, remote: RemoteRepository) -> bool:
    """Return whether a runner made and tested ``commit`` to move the pins that the requester was told of.

    The runner's word is not enough, since it may have an agent's token. So ecos reads the diff itself.
    """
    pinned = candidate.pinned
    result = find_commit_result(pinned.pull, commit, candidate.audience.state)
    if result is None or result.moved_from != pinned.head or not pinned.pins:
        return False
    packages = defaultdict[str, set[str]](set)
    for pin in pinned.pins:
        packages[pin.toolchain].add(pin.package)
    return await moves_only_pins(remote, pinned.head, commit, packages)


async def _find_reason_to_stop(candidate: MergeCandidate, send: Send) -> MergeStage | None:
    """Return the final stage if something other than the pull request's own state on GitHub ends its merge.

    For example, merging was turned off, the request has expired, or a dependency will not be met.
    """
    pinned = candidate.pinned
    audience = candidate.audience
    if pinned.stage is not MergeStage.WAITING:
        return pinned.stage
    if not audience.state.policy.merge:
        return MergeStage.TURNED_OFF
    if candidate.now >= candidate.request.at + REQUEST_LIFETIME:
        return MergeStage.EXPIRED
    expected_merges = [*candidate.list_merged_pulls(), *candidate.list_waiting_ahead()]
    if await is_any_obstacle_unmet(
        list_merge_obstacles(pinned.pull, expected_merges, audience), audience.state, send
    ):
        return MergeStage.DEPENDENCY
    stopped = [other.pull for other in candidate.request.pulls if other.pull not in expected_merges]
    return MergeStage.DEPENDENCY if _depends_on_any(candidate, stopped) else None


def _depends_on_any(candidate: MergeCandidate, pulls: list[IssueId]) -> bool:
    """Return whether the candidate depends on one of ``pulls``, which belong to the same request.

    The candidate's gate cannot tell that, since it does not see pull requests in hidden repositories.
    """
    pull = candidate.pinned.pull
    audience = candidate.audience
    unfinished = list_items_finished_by([other for other in pulls if other != pull], audience)
    return any(
        dependency.item in unfinished
        for dependency in collect_dependency_findings(pull, audience).open
    )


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
    if not gate.can_merge or _depends_on_any(candidate, candidate.list_waiting_ahead()):
        return True
    finished = list_items_finished_by(merged, audience)
    for item in (dependency.item for dependency in gate.done):
        remote = find_remote_repository(item.repo, audience.state, send)
        if remote is None or item in finished or audience.is_open(item):
            continue
        if await remote.is_item_open(item.number):
            return True
    return False


async def _judge_pins(candidate: MergeCandidate, send: Send) -> MergeStage | MergeStep | None:
    """Return whether to wait for the pull request's pins or to stop, or ``None`` if it passes without stand-ins.

    Not even ``--despite-checks`` merges a commit that may pin a version without the code that it uses.
    """
    pinned = candidate.pinned
    state = candidate.audience.state
    stage = find_pin_stage(pinned.pull, pinned.head, state)
    if stage is None:
        return None
    # A waived dependency holds no gate, but no pin can move to its unmerged work.
    needed = {
        pull for used in list_stand_ins(pinned.pull, pinned.head, state) for pull in used.pulls
    }
    needed -= {*candidate.list_merged_pulls(), *candidate.list_waiting_ahead()}
    still_open = sorted(pull for pull in needed if has_state(pull, ItemState.OPEN, state))
    if stage is PinStage.FAILS or await is_any_obstacle_unmet(still_open, state, send):
        return MergeStage.DEPENDENCY
    return MergeStep.WAIT


async def _judge_checks(
    candidate: MergeCandidate,
    remote_pull: MergeablePull,
    results: CiResults,
    remote: RemoteRepository,
) -> MergeStage | MergeStep | None:
    """Return whether to wait for the CI checks or to stop because they failed, or ``None`` if they allow the merge."""
    request = candidate.request
    pull = candidate.pinned.pull
    ended = [check for check in results.checks if not check.is_running]
    failed = [] if request.despite_checks else [check for check in ended if not check.has_passed]
    basis_merged_at = find_last_dependency_merge_time(pull, candidate.audience.state)
    if any(check.began > basis_merged_at for check in failed):
        return MergeStage.CHECKS_FAILED
    # The other failures began before what it was built on was merged. They are run again.
    if failed or len(ended) < len(results.checks):
        return MergeStep.WAIT
    if results.checks or request.despite_checks:
        return None
    may_be_too_early = candidate.now < to_instant(remote_pull.updated_at) + CHECKS_GRACE_PERIOD
    return (
        MergeStep.WAIT
        if may_be_too_early or await do_recent_pulls_have_checks(pull.number, remote)
        else None
    )


def _judge_merge_state(
    candidate: MergeCandidate, remote_pull: MergeablePull, results: CiResults
) -> MergeStage | MergeStep:
    """Decide from GitHub's ``mergeable_state`` whether to merge, to wait or to stop.

    ecos obeys the branch's rules itself, since GitHub would let an administrator's token bypass them.
    """
    merge_state = remote_pull.mergeable_state
    if merge_state == "behind":
        return MergeStage.BEHIND
    if merge_state == "blocked":
        # ecos's own check may be required, and passes only a moment after the last merge.
        return (
            MergeStage.PROTECTED
            if all(gate.has_passed for gate in results.gates)
            else MergeStep.WAIT
        )
    if merge_state == "unstable" and not (results.is_whole or candidate.request.despite_checks):
        return MergeStep.WAIT  # A check that ecos may not read has not passed.
    is_mergeable = (
        remote_pull.mergeable and merge_state in _MERGEABLE_STATES and not remote_pull.draft
    )
    return MergeStep.MERGE if is_mergeable else MergeStep.WAIT
