"""Decides what is next for one pull request of a request, from what GitHub shows now. Its coroutines raise Outage."""

from collections.abc import Iterable
from enum import Enum, auto

from bot.features.merging.dependencies import ask_gate, list_finished, list_obstacles
from bot.features.merging.facts import LASTS
from bot.features.merging.reading import MergeablePull, RemoteRepository, find_remote, is_any_unmet
from bot.features.merging.results import Results, are_checks_usual, fetch_results
from bot.frozen import dataclass
from bot.github.objects import instant
from bot.github.pulls import Send
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.findings import collect_dependency_findings
from bot.state.feature_tables.joint_runs import find_last_dependency_merge_time
from bot.state.feature_tables.merges import MergeRequest, MergeStage, PinnedPull
from bot.vocabulary import Duration, Instant, IssueId

CHECKS_START = Duration(15_000)
"""The time that checks get to appear, after a change of a pull request or the end of its draft."""
_MERGEABLE = ("clean", "has_hooks", "unstable")


class Step(Enum):
    """What to do with a pull request that nothing has stopped."""

    WAIT = auto()
    MARK_READY = auto()
    MERGE = auto()


@dataclass(frozen=True, slots=True)
class Candidate:
    """One pull request of ``request``. ``audience`` may see everything."""

    request: MergeRequest
    pinned: PinnedPull
    audience: Audience
    now: Instant

    def list_merged(self) -> list[IssueId]:
        return _select_for_default_branch(self.request.pulls, MergeStage.MERGED)

    def list_waiting_ahead(self) -> list[IssueId]:
        ahead = self.request.pulls[: self.request.pulls.index(self.pinned)]
        return _select_for_default_branch(ahead, MergeStage.WAITING)


def _select_for_default_branch(pulls: Iterable[PinnedPull], stage: MergeStage) -> list[IssueId]:
    return [
        pinned.pull for pinned in pulls if pinned.stage is stage and not pinned.is_for_side_branch
    ]


async def judge(candidate: Candidate, send: Send) -> MergeStage | Step:
    """Return how the pull request ends, or else what to do with it."""
    pinned = candidate.pinned
    state = candidate.audience.state
    remote = find_remote(pinned.pull.repo, state, send)
    shown = await remote.fetch_pull(pinned.pull.number) if remote else None
    if remote is None or shown is None or pinned.pull not in state.items:
        return MergeStage.CLOSED
    if ending := _find_change(pinned, shown) or await _find_ending(candidate, send):
        return ending
    if not await remote.may_write(candidate.request.by):
        return MergeStage.NO_RIGHT
    if not await remote.may_push(candidate.request.by, pinned.base):
        return MergeStage.PROTECTED
    if shown.draft:
        # Whoever made it a draft again does not want it merged.
        return MergeStage.DRAFT if pinned.ready_at else Step.MARK_READY
    if candidate.now < pinned.ready_at + CHECKS_START:
        return Step.WAIT
    if _has_unread_description(candidate, shown) or await _waits_for_others(candidate, send):
        return Step.WAIT
    results = await fetch_results(pinned.head, remote)
    if verdict := await _judge_checks(candidate, shown, results, remote):
        return verdict
    # This is the last read before a merge, since GitHub's call pins the head but not the base.
    shown = await remote.fetch_pull(pinned.pull.number)
    if shown is None:
        return MergeStage.CLOSED
    return _find_change(pinned, shown) or _judge_merge_state(candidate, shown, results)


def _find_change(pinned: PinnedPull, shown: MergeablePull) -> MergeStage | None:
    if shown.base_name != pinned.base:  # Also a merge into that branch finishes nothing.
        return MergeStage.RETARGETED
    if shown.merged_at:
        return MergeStage.MERGED
    if shown.state != "open":
        return MergeStage.CLOSED
    if shown.commit != pinned.head:
        return MergeStage.NEW_COMMIT
    return MergeStage.CONFLICT if shown.mergeable is False else None


async def _find_ending(candidate: Candidate, send: Send) -> MergeStage | None:
    """Find what ends the request for this pull request, whatever GitHub shows of it."""
    pinned = candidate.pinned
    audience = candidate.audience
    if pinned.stage is not MergeStage.WAITING:
        return pinned.stage
    if not audience.state.policy.merge:
        return MergeStage.TURNED_OFF
    if candidate.now >= candidate.request.at + LASTS:
        return MergeStage.EXPIRED
    hoped_for = [*candidate.list_merged(), *candidate.list_waiting_ahead()]
    if await is_any_unmet(list_obstacles(pinned.pull, hoped_for, audience), audience.state, send):
        return MergeStage.DEPENDENCY
    stopped = [other.pull for other in candidate.request.pulls if other.pull not in hoped_for]
    return MergeStage.DEPENDENCY if _needs_any(candidate, stopped) else None


def _needs_any(candidate: Candidate, pulls: list[IssueId]) -> bool:
    """Tell whether it needs one of the request's ``pulls``. Its gate does not see those in hidden repositories."""
    pull = candidate.pinned.pull
    audience = candidate.audience
    unfinished = list_finished([other for other in pulls if other != pull], audience)
    return any(
        dependency.item in unfinished
        for dependency in collect_dependency_findings(pull, audience).open
    )


def _has_unread_description(candidate: Candidate, shown: MergeablePull) -> bool:
    """Tell whether the description may state a dependency that ecos has yet to read."""
    known = candidate.audience.state.items[candidate.pinned.pull]
    if instant(shown.updated_at) < known.updated_at:
        return False
    description = candidate.audience.words(known.body) if known.body else ""
    return description is not None and description.split() != (shown.body or "").split()


async def _waits_for_others(candidate: Candidate, send: Send) -> bool:
    """Tell whether a dependency is open, also if it was reopened and ecos has yet to hear of that."""
    audience = candidate.audience
    merged = candidate.list_merged()
    gate = ask_gate(candidate.pinned.pull, merged, audience)
    if not gate.can_merge or _needs_any(candidate, candidate.list_waiting_ahead()):
        return True
    finished = list_finished(merged, audience)
    for item in (dependency.item for dependency in gate.done):
        remote = find_remote(item.repo, audience.state, send)
        if remote is None or item in finished or audience.is_open(item):
            continue
        if await remote.is_open(item.number):
            return True
    return False


async def _judge_checks(
    candidate: Candidate, shown: MergeablePull, results: Results, remote: RemoteRepository
) -> MergeStage | Step | None:
    """Return ``None`` if the checks let it merge."""
    request = candidate.request
    pull = candidate.pinned.pull
    ended = [check for check in results.checks if not check.is_running]
    failed = [] if request.despite_checks else [check for check in ended if not check.has_passed]
    basis = find_last_dependency_merge_time(pull, candidate.audience.state)
    if any(check.began > basis for check in failed):
        return MergeStage.CHECKS_FAILED
    # The other failures began before what it was built on was merged. They are run again.
    if failed or len(ended) < len(results.checks):
        return Step.WAIT
    if results.checks or request.despite_checks:
        return None
    may_be_too_early = candidate.now < instant(shown.updated_at) + CHECKS_START
    return Step.WAIT if may_be_too_early or await are_checks_usual(pull.number, remote) else None


def _judge_merge_state(
    candidate: Candidate, shown: MergeablePull, results: Results
) -> MergeStage | Step:
    """Obey GitHub's rules. With an administrator's token, GitHub itself would let the merge pass them."""
    merge_state = shown.mergeable_state
    if merge_state == "behind":
        return MergeStage.BEHIND
    if merge_state == "blocked":
        # ecos's own check may be required, and passes only a moment after the last merge.
        return MergeStage.PROTECTED if all(gate.has_passed for gate in results.gates) else Step.WAIT
    if merge_state == "unstable" and not (results.is_whole or candidate.request.despite_checks):
        return Step.WAIT  # A check that ecos may not read has not passed.
    is_mergeable = shown.mergeable and merge_state in _MERGEABLE and not shown.draft
    return Step.MERGE if is_mergeable else Step.WAIT
