"""Says which failures of a base a run of another commit would only repeat, so that their commands need not run."""

import asyncio
from dataclasses import replace
from pathlib import PurePosixPath

from bot.runner.git.diff import read_diff
from bot.runner.git.program import Git, GitFailed, split_nul_separated
from bot.runner.git.project_files import read_project_files
from bot.runner.testing.changed_files import are_only_documents
from bot.runner.testing.results import CommandRun, SuiteRun
from bot.toolchains.file_checks.file_kinds import is_document
from bot.toolchains.new_projects import may_need_work


async def select_settled_failures(
    git: Git, base_run: SuiteRun, base: str, commit: str, *, may_skip_proposals: bool, may_skip_missing: bool
) -> list[CommandRun]:
    """Return those failures of ``base_run`` that hold for ``commit`` too. Raises Outage.

    With ``may_skip_proposals``, that includes each proposal that has never worked, if only documents differ from
    ``base``. With ``may_skip_missing``, it includes each command that lacks a program and has checked nothing, unless
    the changes may bring that program or end its use.
    """
    try:
        changes = await read_diff(git, base, commit)
    except GitFailed:  # A forced push may have removed the base.
        return []
    skips_proposals = may_skip_proposals and await asyncio.to_thread(are_only_documents, changes.values())

    async def still_lacks_program(failure: CommandRun) -> bool:
        if not (may_skip_missing and failure.missing_program) or failure.can_be_compared:
            return False
        if not changes:
            return True
        before, after = await read_project_files(git, base), await read_project_files(git, commit)
        if may_need_work(failure.command, before, after, changes):
            return False
        callers = await _list_files_that_name(git, failure.missing_program, base, commit)
        code = (path for path in changes if not is_document(path))
        return not any(path in callers or PurePosixPath(path).stem == failure.missing_program for path in code)

    settled = []
    for failure in base_run.failed_commands:
        if skips_proposals and failure.is_unproven and not failure.checks_something:
            settled.append(replace(failure, is_skipped=True))
        elif await still_lacks_program(failure):
            settled.append(failure)
        elif failure.is_set_up:  # If it works this time, so may all that follows it.
            break
    return settled


async def _list_files_that_name(git: Git, program: str, *commits: str) -> set[str]:
    output = await git("grep", "-lzIiFw", "--no-color", "-e", program, *commits, "--", ok=(0, 1))
    return {row.partition(":")[2] for row in split_nul_separated(output)}
