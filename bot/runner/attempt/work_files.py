"""Checks the files that the commit of an attempt changes, and whether those that were broken earlier are fixed."""

from bot.basics.record import replace
from bot.record.proof import MAX_PROOF_ROWS, FileCheck
from bot.runner.git.fresh_checkout import CheckoutTarget
from bot.runner.git.program import Git
from bot.runner.parts import RunnerParts
from bot.runner.testing.changed_files import check_changed_files
from bot.runner.testing.earlier_tests.starts import StartFinder
from bot.runner_api.runs import AttemptSpec


async def check_work_files(parts: RunnerParts, spec: AttemptSpec, target: CheckoutTarget) -> FileCheck:
    """Return the check of the commit ``target``, with the faults that remain of its issue. Raises Outage, OSError."""
    git = parts.workspaces.get_clone(target.base.remote).git
    if spec.is_persons_pull:  # Its repair is to fix what the person has broken too.
        return await _check_whole_branch(git, target)
    starts = await StartFinder(parts.workspaces, target).find_starts(target.commit)
    # A merge with conflicts has two starts, and what either had broken is not the agent's doing.
    checks = [await check_changed_files(git, start, target.commit, parts.limited_processes) for start in starts]
    own = min(checks, key=lambda check: check.broken_count)
    earlier = get_earlier_check(spec)
    if not (earlier and earlier.broken):
        return own
    return add_remaining_faults(own, earlier, await _check_whole_branch(git, target), is_shared=bool(spec.joint))


async def _check_whole_branch(git: Git, target: CheckoutTarget) -> FileCheck:
    fork = (await git("merge-base", target.base.commit, target.commit)).strip()
    return await check_changed_files(git, fork, target.commit)


def get_earlier_check(spec: AttemptSpec) -> FileCheck | None:
    """Return the newest check among the commits that were published for the issue of ``spec``."""
    checks = (row.files for row in reversed(spec.judged_commits) if row.issue == spec.number)
    return next(filter(None, checks), None)


def add_remaining_faults(own: FileCheck, earlier: FileCheck, of_branch: FileCheck, *, is_shared: bool) -> FileCheck:
    """Return ``own`` with those faults of the whole branch that belong to the issue whose last check is ``earlier``."""
    paths = {file.path for file in earlier.broken}
    remaining = [file for file in of_branch.broken if file.path in paths or not is_shared]
    broken = [*dict.fromkeys((*own.broken, *remaining))]
    return replace(
        own,
        broken=tuple(broken[:MAX_PROOF_ROWS]),
        broken_count=max(len(broken), own.broken_count, 0 if is_shared else of_branch.broken_count),
        agent_reason=earlier.agent_reason if remaining else "",
    )


def has_new_faults(check: FileCheck, earlier: FileCheck | None) -> bool:
    """Return whether ``check`` has a kind of fault in a file, for which the agent has not had its chance yet."""
    known = {(file.path, file.fault) for file in earlier.broken} if earlier else set()
    return any((file.path, file.fault) not in known for file in check.broken)
