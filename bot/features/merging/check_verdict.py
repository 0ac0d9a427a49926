"""Decides whether a pull request's checks and the rules of its base allow its merge."""

from bot.features.merging.candidate import (
    WAIT,
    Hold,
    MergeCandidate,
)
from bot.features.merging.ci_results import CiResults, do_recent_pulls_have_checks
from bot.features.merging.remote_repository import (
    MergeablePull,
    RemoteRepository,
)
from bot.github.objects import to_instant
from bot.state.feature_tables.joint_runs import find_last_dependency_merge_time
from bot.state.feature_tables.merges import MergeStage
from bot.vocabulary import Duration

CHECKS_GRACE_PERIOD = Duration(15_000)
"""The time that checks get to appear, after a change of a pull request or the end of its draft."""
_MERGEABLE_STATES = ("clean", "has_hooks", "unstable")


async def judge_checks(
    candidate: MergeCandidate,
    remote_pull: MergeablePull,
    results: CiResults,
    remote: RemoteRepository,
) -> Hold | None:
    """Return whether to wait for the CI checks or to stop because they failed, or ``None`` if they allow the merge."""
    pull = candidate.pinned.pull
    ended = [check for check in results.checks if not check.is_running]
    failed = [] if candidate.ignores_checks else [check for check in ended if not check.has_passed]
    basis_merged_at = find_last_dependency_merge_time(pull, candidate.audience.state)
    if any(check.began > basis_merged_at for check in failed):
        return Hold(MergeStage.CHECKS_FAILED)
    # The other failures began before what it was built on was merged. They are run again.
    if failed or len(ended) < len(results.checks):
        return WAIT
    if results.checks or candidate.ignores_checks:
        return None
    may_be_too_early = candidate.now < to_instant(remote_pull.updated_at) + CHECKS_GRACE_PERIOD
    return (
        WAIT if may_be_too_early or await do_recent_pulls_have_checks(pull.number, remote) else None
    )


def judge_merge_state(
    candidate: MergeCandidate, remote_pull: MergeablePull, results: CiResults
) -> Hold | None:
    """Decide from GitHub's ``mergeable_state`` whether to merge, to wait or to stop.

    ecos obeys the branch's rules itself, since GitHub would let an administrator's token bypass them.
    """
    merge_state = remote_pull.mergeable_state
    if merge_state == "behind":
        return Hold(MergeStage.BEHIND)
    if merge_state == "blocked":
        # ecos's own check may be required, and passes only a moment after the last merge.
        return (
            Hold(MergeStage.PROTECTED) if all(gate.has_passed for gate in results.gates) else WAIT
        )
    if merge_state == "unstable" and not (results.is_whole or candidate.ignores_checks):
        return WAIT  # A check that ecos may not read has not passed.
    is_mergeable = (
        remote_pull.mergeable and merge_state in _MERGEABLE_STATES and not remote_pull.draft
    )
    return None if is_mergeable else WAIT
