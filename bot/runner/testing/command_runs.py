"""Runs the test commands in a checkout that is set up, and adds what its files say about their failures."""

import asyncio
from collections.abc import Sequence
from copy import replace

from bot.runner.agents.cannot_start import CannotStart
from bot.runner.agents.installed_programs import explain_bubblewrap_fault, find_missing_program, name_missing_program
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.log import add_to_log
from bot.runner.agents.suite_command import run_test_command
from bot.runner.git.clone import ORIGIN_REF_PREFIX
from bot.runner.git.diff import read_diff
from bot.runner.git.fresh_checkout import CheckoutTarget
from bot.runner.git.program import Git
from bot.runner.git.project_files import read_project_files
from bot.runner.git.tree_entries import inspect_files
from bot.runner.testing.results import CommandRun
from bot.toolchains.later_steps import has_later_steps
from bot.toolchains.lint_commands import checks_imports_elsewhere, is_lint_command
from bot.toolchains.missing_programs import explain_missing_program
from bot.toolchains.new_projects import may_need_work
from bot.toolchains.numbered_tests import identify_numbered_tests
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.suites.change import CommitFiles
from bot.toolchains.suites.error_lines import list_error_lines


async def run_command(launch_spec: LaunchSpec, command: ProjectCommand) -> CommandRun:
    """Run one test command. Raises CannotStart and OSError."""
    is_unproven = launch_spec.is_unproven(command)
    run = CommandRun(command, launch_spec.format_for_people(command), has_passed=False, is_unproven=is_unproven)
    try:
        return await _start_command(launch_spec, run)
    except CannotStart as error:
        if not is_unproven:
            raise
        detail = "the test command cannot start" + explain_bubblewrap_fault(launch_spec, error)
        run = replace(run, detail=detail, output=launch_spec.secrets.mask(str(error)))
        return _add_missing_program(run, name_missing_program(launch_spec, error))


async def _start_command(launch_spec: LaunchSpec, run: CommandRun) -> CommandRun:
    """Run the command of ``run``, and return ``run`` with its result. Raises CannotStart and OSError."""
    ended = await run_test_command(launch_spec, run.command)
    run = replace(
        run,
        has_passed=ended.ending.kind == "exited",
        report=ended.report,
        detail=ended.ending.detail,
        output=ended.output,
        is_timed_out=ended.ending.kind == "limit",
    )
    if run.names_its_failures:
        return replace(run, error_lines=tuple(await asyncio.to_thread(list_error_lines, run.output)))
    if ended.ending.kind == "crashed" and not run.report.failing:
        return _add_missing_program(run, find_missing_program(launch_spec, run.output))
    return run


def _add_missing_program(run: CommandRun, program: str) -> CommandRun:
    return replace(run, missing_program=program, detail=run.detail + explain_missing_program(program))


async def record_proven_commands(
    launch_spec: LaunchSpec, git: Git, target: CheckoutTarget, proposals: Sequence[ProjectCommand]
) -> None:
    """Remember that ``proposals`` have worked on ``target``, unless they may need unmerged work. Raises Outage.

    Such a command may fail on the base branch, and all other issues would then wait.
    """
    if not proposals:
        return
    base = target.base
    is_merged = base.remote.is_base_or_default(base.branch)
    merged = base.commit if is_merged else ORIGIN_REF_PREFIX + base.remote.base_branch
    if merged != target.commit:
        changed = await read_diff(git, merged, target.commit)
        before, after = await read_project_files(git, merged), await read_project_files(git, target.commit)
        proposals = [command for command in proposals if not may_need_work(command, before, after, changed)]
    for command in proposals:
        _record_proven_command(launch_spec, command)


def _record_proven_command(launch_spec: LaunchSpec, command: ProjectCommand) -> None:
    """Remember that the proposal ``command`` has worked, or say in the log why that is impossible."""
    try:
        launch_spec.profile.unproven.discard(launch_spec.repository, (command,))
    except OSError as error:  # A runner in a container may only read its settings.
        add_to_log(
            launch_spec.log,
            f"`{launch_spec.format_for_people(command)}` has worked, but still counts as unproven, "
            f"for which no work waits. Delete {error.filename}, which ecos could not do: {error.strerror}",
        )


async def inspect_runs(
    launch_spec: LaunchSpec, git: Git, commit: str, runs: Sequence[CommandRun]
) -> tuple[CommandRun, ...]:
    """Return ``runs`` with what a comparison needs to know from the files of ``commit``. Raises Outage."""
    if all(run.has_passed for run in runs):
        return tuple(runs)
    return await inspect_files(git, commit, lambda files: tuple(_inspect_run(launch_spec, run, files) for run in runs))


def _inspect_run(launch_spec: LaunchSpec, run: CommandRun, files: CommitFiles) -> CommandRun:
    if run.is_set_up:
        return run
    is_lint = run.report.counts is None and is_lint_command(run.command, files)
    return replace(
        run,
        is_lint=is_lint,
        misses_stand_ins=is_lint and bool(launch_spec.link.commands) and checks_imports_elsewhere(run.command, files),
        hides_later_steps=run.names_its_failures and has_later_steps(run.command, run.report.suite_count, files),
        identities=identify_numbered_tests(run.report.failing, run.command.folder, files),
    )
