"""Says which failures of a base a run of another commit would only repeat, so that their commands need not run."""

import asyncio
from collections.abc import Sequence
from copy import replace
from dataclasses import dataclass
from pathlib import PurePosixPath

from bot.runner.git.diff import read_diff
from bot.runner.git.program import Git, GitFailed, split_nul_separated
from bot.runner.git.project_files import read_project_files
from bot.runner.testing.changed_files import are_only_documents
from bot.runner.testing.results import CommandRun, SuiteRun
from bot.toolchains.file_checks.file_kinds import is_document
from bot.toolchains.new_projects import may_need_work


@dataclass(frozen=True, slots=True)
class Change:
    """The commit of a repository that the base's run had, and the one that it has now."""

    git: Git
    before: str
    """It is empty for a sibling that was not there."""
    after: str


async def select_settled_failures(
    base_run: SuiteRun, own: Change, siblings: Sequence[Change], *, may_skip_proposals: bool, may_skip_missing: bool
) -> list[CommandRun]:
    """Return those failures of ``base_run`` that hold after the ``own`` change and the ``siblings``'. Raises Outage.

    With ``may_skip_proposals``, that includes each proposal that has never worked, if only documents differ from
    the base. With ``may_skip_missing``, it includes each command that lacks a program and has checked nothing, unless
    the changes may bring that program or end its use.
    """
    try:
        changes = await read_diff(own.git, own.before, own.after)
    except GitFailed:  # A forced push may have removed the base.
        return []
    skips_proposals = may_skip_proposals and await asyncio.to_thread(are_only_documents, changes.values())

    async def still_lacks_program(failure: CommandRun) -> bool:
        if not (may_skip_missing and failure.missing_program) or failure.can_be_compared:
            return False
        if changes:
            before, after = await read_project_files(own.git, own.before), await read_project_files(own.git, own.after)
            if may_need_work(failure.command, before, after, changes):
                return False
        return not any([await _concerns_program(change, failure.missing_program) for change in (own, *siblings)])

    settled = []
    for failure in base_run.failed_commands:
        if skips_proposals and failure.is_unproven and not failure.checks_something:
            settled.append(replace(failure, is_skipped=True))
        elif await still_lacks_program(failure):
            settled.append(failure)
        elif failure.is_set_up:  # If it works this time, so may all that follows it.
            break
    return settled


async def _concerns_program(change: Change, program: str) -> bool:
    """Return whether ``change`` is to code that names ``program``, or that has its name."""
    git = change.git
    commits = filter(None, (change.before, change.after))
    try:
        if change.before:
            paths = [*await read_diff(git, change.before, change.after)]
        else:
            paths = [*split_nul_separated(await git("ls-tree", "-r", "-z", "--name-only", change.after))]
        if not (code := [path for path in paths if not is_document(path)]):
            return False
        output = await git("grep", "-lzIiFw", "--no-color", "-e", program, *commits, "--", ok=(0, 1))
    except GitFailed:  # A forced push may have removed the sibling's commit.
        return True
    callers = {row.partition(":")[2] for row in split_nul_separated(output)}
    return any(path in callers or PurePosixPath(path).stem == program for path in code)
