"""Runs a profile's commands on a default branch, and describes the result for a preflight."""

from dataclasses import replace

from bot.cli.agents.repository_commands.lines import format_whole_command
from bot.errors import UserMistake
from bot.features.preflight.report import BaseTest, CommandOutcome, CommandResult
from bot.runner.agents.launch import CannotStart
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner.parts import RunnerParts
from bot.runner.testing.baselines import run_suite_on_base
from bot.vocabulary import RepoName


async def fetch_default_branch(parts: RunnerParts, repository: str) -> BaseCommit:
    """Fetch the newest commit of the default branch into the runner's clone. Raises UserMistake and Outage."""
    remote = await parts.pulls.fetch_repository(RepoName(*repository.split("/")))
    commit = await parts.workspaces.get_clone(remote).fetch_tip(remote, remote.default_branch)
    if not commit:
        raise UserMistake(f"{repository} is empty, so it has nothing to test yet")
    return BaseCommit(repository, remote, remote.default_branch, commit)


def has_base_commands(parts: RunnerParts, repository: str) -> bool:
    """Return whether anything would run on the default branch of ``repository``."""
    profile = parts.profile
    has_tests = bool(profile.test_commands_for(repository)) and not profile.tests_first
    return has_tests or bool(profile.setup_commands_for(repository))


async def run_base_test(parts: RunnerParts, base: BaseCommit) -> BaseTest:
    """Test ``base`` as the runner does. Raises Outage, OSError and CannotStart."""
    log = parts.folder.get_base_branch_files(base.repository).log
    quiet_parts = replace(parts, report=lambda _: None)
    run = await run_suite_on_base(quiet_parts, base, log, with_tests=not parts.profile.tests_first)
    test = BaseTest(parts.profile.name, base.repository, base.branch, log=str(log))
    if run.has_passed:
        return replace(test, outcome="no-test" if run.report.had_no_test else "passed")
    failure = run.set_up_failure or run.failed_commands[0]
    command = failure.label
    outcome = CommandOutcome.SET_UP_FAILS if run.set_up_failure else CommandOutcome.CHECKS_NOTHING
    result = CommandResult(command, bool(run.set_up_failure), outcome, output=failure.output)
    return replace(test, outcome="failed", detail=command, commands=(result,))


async def list_current_results(parts: RunnerParts, base: BaseCommit) -> tuple[CommandResult, ...]:
    """Run the commands that ``base`` has now, for the agent that looks for better ones. Raises Outage and OSError."""
    if not has_base_commands(parts, base.repository):
        return list_unrun_commands(parts, base.repository)
    try:
        return (await run_base_test(parts, base)).commands
    except CannotStart as error:
        *others, last = list_unrun_commands(parts, base.repository)
        return *others, replace(last, output=str(error))


def list_unrun_commands(parts: RunnerParts, repository: str) -> tuple[CommandResult, ...]:
    secrets = parts.gather_secrets()
    setup = parts.profile.setup_commands_for(repository)
    commands = (*setup, *parts.profile.test_commands_for(repository))
    return tuple(
        CommandResult(format_whole_command(command, secrets), position < len(setup), CommandOutcome.NOT_RUN)
        for position, command in enumerate(commands)
    )
