"""Runs a profile's commands on a base branch, and describes the result for a preflight."""

import asyncio
import time
from collections.abc import Sequence
from copy import replace
from hashlib import sha256
from typing import Literal

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import RepoName
from bot.runner.agents.cannot_start import CannotStart
from bot.runner.agents.command_lines import format_whole_command
from bot.runner.agents.installed_programs import digest_installed_programs, explain_hidden_programs
from bot.runner.agents.local_sources import read_local_files
from bot.runner.agents.log import TAIL_CHARACTERS, strip_control_characters
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profiles import locate_user_profiles
from bot.runner.agents.variables.gathering import list_command_conditions
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner.git.tree_entries import inspect_files
from bot.runner.local_files.supply import supply_local_files
from bot.runner.parts import RunnerParts
from bot.runner.testing.baselines import prepare_base
from bot.runner.testing.comparison import makes_work_wait
from bot.runner.testing.env_examples import list_unlisted_env_files
from bot.runner.testing.memory import RESULT_LIFETIME_SECONDS
from bot.runner.testing.other_clones import list_tests_of_other_clone
from bot.runner.testing.results import CommandRun, SuiteRun
from bot.runner_api.preflight.report import BaseTest, CommandOutcome, CommandResult
from bot.text.secrets import SecretScanner
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.uncovered_projects import list_uncovered_folders

SHOWN_FAILURES = 3
SHOWN_ENV_FILES = 3
MAX_NAME_CHARACTERS = 200
_FAILING_OUTCOMES = (CommandOutcome.OLD_FAILURES, CommandOutcome.CHECKS_NOTHING, CommandOutcome.SET_UP_FAILS)


async def fetch_base_tip(parts: RunnerParts, repository: str) -> BaseCommit:
    """Fetch the newest commit of the base branch into the runner's clone. Raises UserMistake and Outage."""
    remote = await parts.pulls.fetch_repository(RepoName(*repository.split("/")))
    commit = await parts.workspaces.get_clone(remote).fetch_tip(remote, remote.base_branch)
    if not commit:
        raise UserMistake(f"{repository} is empty, so it has nothing to test yet")
    return BaseCommit(repository, remote, remote.base_branch, commit)


def has_base_commands(profile: AgentLaunchProfile, repository: str) -> bool:
    """Return whether anything would run on the base branch of ``repository``."""
    has_tests = bool(profile.test_commands_for(repository)) and not profile.tests_first
    return has_tests or bool(profile.setup_commands_for(repository) or profile.local_files_for(repository))


async def digest_conditions(parts: RunnerParts, repository: str, commit: str) -> str:
    """Return a digest of ``commit``, the profile with its local files and variables, and the installed programs.

    The commands of other repositories are left out.
    """
    profile = parts.profile
    accepted = profile.accepted.get(repository.casefold())
    programs = await asyncio.to_thread(digest_installed_programs, parts.environment, profile)
    local_files = await asyncio.to_thread(read_local_files, profile, repository, parts.environment)
    machine = programs, local_files.digest, list_command_conditions(profile, parts.environment, repository)
    conditions = commit, accepted, replace(profile, accepted={}, reviewer_profile=None), machine
    return sha256(ascii(conditions).encode()).hexdigest()


async def run_base_test(
    parts: RunnerParts, base: BaseCommit, reuses: Literal["none", "settled", "any"] = "none"
) -> BaseTest:
    """Test ``base`` as the runner does, which then knows the result too. Raises Outage and OSError.

    ``reuses`` says which recent result will do. One is settled if all that fails in it lacks a program.
    """
    now = time.time()
    profile = parts.profile
    log = parts.folder.get_base_branch_files(base.repository).log
    test = BaseTest(profile.name, base.repository, base.branch, log=str(log))
    try:
        base = await supply_local_files(parts, base)
        quiet_parts = replace(parts, report=lambda _: None)
        baseline = await prepare_base(
            quiet_parts, base, log, with_tests=not profile.tests_first, is_asked=reuses == "none"
        )
        known = await baseline.tester.recall(baseline.target, baseline.surroundings)
        is_reused = known and (reuses == "any" or known.run.is_settled)
        run = await baseline.run(not_before=now - RESULT_LIFETIME_SECONDS if is_reused else now)
    except CannotStart as error:
        return replace(test, outcome="not-run", detail=parts.gather_secrets().mask(str(error)))
    secrets = parts.gather_secrets(repository=base.repository)
    git = parts.workspaces.get_clone(base.remote).git
    tests_of_other_clone = await list_tests_of_other_clone(git, base.commit, base.repository)
    test = replace(
        test,
        uncovered_folders=await _read_uncovered_folders(parts, base),
        tests_of_other_clone=tuple(secrets.mask(strip_control_characters(path)) for path in tests_of_other_clone),
    )
    test = describe_suite_run(test, run, profile, secrets)
    if test.outcome != "failed" or test.local_file:
        return test
    causes = [secrets.mask(cause) for cause in explain_hidden_programs(profile, parts.environment, [base.repository])]
    test = replace(test, commands=tuple(_add_hidden_cause(result, causes) for result in test.commands))
    return await _add_unlisted_env_files(test, parts, base)


def _add_hidden_cause(result: CommandResult, causes: Sequence[str]) -> CommandResult:
    """Move the cause out of the output of a command that has not started, so that views can say it once for all."""
    cause = next((cause for cause in causes if result.output.startswith(cause)), None)
    return replace(result, hidden_cause=cause, output="") if cause else result


async def _add_unlisted_env_files(test: BaseTest, parts: RunnerParts, base: BaseCommit) -> BaseTest:
    """Return ``test`` with the files for whose lack it may have failed, unless its failures have a known cause."""
    failures = (row for row in test.commands if row.outcome in _FAILING_OUTCOMES and not row.is_idle)
    if all(row.missing_program or row.hidden_cause for row in failures):
        return test
    profile = parts.profile
    unlisted = await list_unlisted_env_files(parts, base)
    file = locate_user_profiles(parts.environment) if profile.is_shipped else profile.file
    return replace(
        test, unlisted_env_files=tuple(unlisted[:SHOWN_ENV_FILES]), profiles_file=str(file or "profiles.yml")
    )


async def _read_uncovered_folders(parts: RunnerParts, base: BaseCommit) -> tuple[str, ...]:
    commands = parts.profile.test_commands_for(base.repository)
    if not commands:  # Another warning says that.
        return ()
    git = parts.workspaces.get_clone(base.remote).git
    return await inspect_files(git, base.commit, lambda files: list_uncovered_folders(commands, files, files.paths))


def list_unrun_commands(parts: RunnerParts, repository: str) -> tuple[CommandResult, ...]:
    secrets = parts.gather_secrets(repository=repository)
    return (
        *(_describe_unrun(row, secrets, is_set_up=True) for row in parts.profile.setup_commands_for(repository)),
        *(_describe_unrun(row, secrets, is_set_up=False) for row in parts.profile.test_commands_for(repository)),
    )


def describe_suite_run(test: BaseTest, run: SuiteRun, profile: AgentLaunchProfile, secrets: SecretScanner) -> BaseTest:
    """Return ``test`` with the outcome of ``run``, and with a result for each command of ``profile``."""
    idle = run.list_idle_commands()
    described = {(row.command, row.is_set_up): _describe_run(row, secrets, is_idle=row in idle) for row in run.commands}
    tests = (
        described.get((command, False)) or _describe_unrun(command, secrets, is_set_up=False)
        for command in profile.test_commands_for(test.repository)
    )
    set_up_commands = profile.setup_commands_for(test.repository)
    set_up = _describe_set_up(run, set_up_commands, secrets)
    for position, command in enumerate(set_up_commands):
        if (command, True) in described:
            set_up[position] = described[command, True]
        elif not run.has_passed and profile.is_unproven(test.repository, command):  # It has not passed, or not run.
            set_up[position] = _describe_unrun(command, secrets, is_set_up=True)
    test = replace(
        test,
        commands=(*set_up, *tests),
        can_be_compared=run.can_be_compared,
        missing_programs=run.missing_programs,
        fails_only_proposals=not (run.can_be_compared or makes_work_wait(run)),
    )
    if run.has_passed:
        return replace(test, outcome="no-test" if run.report.had_no_test else "passed")
    if (failure := run.set_up_failure) and failure.local_file:
        return replace(test, outcome="failed", detail=failure.detail, local_file=failure.local_file)
    return replace(test, outcome="failed", detail=(run.set_up_failure or run.failed_commands[0]).label)


def _describe_set_up(
    run: SuiteRun, commands: tuple[ProjectCommand, ...], secrets: SecretScanner
) -> list[CommandResult]:
    results = [_describe_unrun(command, secrets, is_set_up=True) for command in commands]
    failure = run.set_up_failure
    if failure is None:
        return [replace(result, outcome=CommandOutcome.PASSES) for result in results]
    failed = replace(
        _describe_unrun(failure.command, secrets, is_set_up=True),
        outcome=CommandOutcome.SET_UP_FAILS,
        output=_format_output(failure.output, failure.detail, secrets),
        missing_program=failure.missing_program,
    )
    if failure.command not in commands:  # A link has added or changed it, or it is about a local file.
        return [*results, failed]
    position = commands.index(failure.command)
    passed = (replace(result, outcome=CommandOutcome.PASSES) for result in results[:position])
    return [*passed, failed, *results[position + 1 :]]


def _describe_run(run: CommandRun, secrets: SecretScanner, *, is_idle: bool) -> CommandResult:
    result = replace(
        _describe_unrun(run.command, secrets, is_set_up=run.is_set_up),
        passed_count=run.report.passed_count,
        is_idle=is_idle,
        is_unproven=run.is_unproven,
        missing_program=run.missing_program,
    )
    if run.has_passed and run.checks_something:
        return replace(result, outcome=CommandOutcome.PASSES)
    result = replace(result, output=_format_output(run.output, run.detail, secrets), ending=run.detail)
    if run.names_its_failures:
        failing = run.report.failing
        names = (secrets.mask(strip_control_characters(name)) for name in failing[:SHOWN_FAILURES])
        return replace(
            result,
            outcome=CommandOutcome.OLD_FAILURES,
            failed_count=len(failing),
            first_failures=tuple(name[:MAX_NAME_CHARACTERS] for name in names),
        )
    return replace(result, outcome=CommandOutcome.NO_TEST if run.has_passed else CommandOutcome.CHECKS_NOTHING)


def _describe_unrun(command: ProjectCommand, secrets: SecretScanner, *, is_set_up: bool) -> CommandResult:
    return CommandResult(format_whole_command(command, secrets), is_set_up, CommandOutcome.NOT_RUN)


def _format_output(output: str, ending: str, secrets: SecretScanner) -> str:
    tail = secrets.mask(strip_control_characters(output))[-TAIL_CHARACTERS:].rstrip()
    return f"{tail}\n--- {ending}".lstrip("\n")
