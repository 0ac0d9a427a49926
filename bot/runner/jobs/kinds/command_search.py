"""Lets a profile's agent try commands in a scratch checkout, and reports the list that it answers with."""

import platform
from collections.abc import Sequence
from copy import replace

from bot.basics.errors import EcosError, UserMistake
from bot.record.draft import CrewFault
from bot.record.readings import ReadingInput
from bot.runner.agents.command_lines import format_command_lines
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.log import add_to_log
from bot.runner.attempt.reviewing.asking import MAX_ANSWERS
from bot.runner.attempt.reviewing.prompt import render_correction_prompt
from bot.runner.git.fresh_checkout import BaseCommit, CheckoutTarget
from bot.runner.jobs.command_finder.answer import AnswerRules, FoundCommands, InvalidCommands, read_found_commands
from bot.runner.jobs.command_finder.prompt import FinderSituation, render_finder_prompt
from bot.runner.jobs.session import JobSession
from bot.runner.local_files.supply import supply_local_files
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.runner.reading.agent import ReadingAgent
from bot.runner.testing.base_results import fetch_base_tip, has_base_commands, list_unrun_commands, run_base_test
from bot.runner.testing.baselines import prepare_base
from bot.runner.testing.commit_tests import CommitTester
from bot.runner_api.preflight.jobs import CommandSearchInput, SearchResult
from bot.runner_api.preflight.report import CommandResult

_CORRECTABLE_FAULTS = (None, CrewFault.NO_ANSWER_FILE, CrewFault.HUGE_ANSWER)


async def run_job(session: JobSession) -> None:
    """Report what the agent has found, or why it has found nothing. No command is saved. Raises Outage."""
    secrets = session.parts.gather_secrets()
    try:
        repository = session.read_input(CommandSearchInput).repository
        found = await _find_commands(session, repository)
        session.parts.profile.unproven.remember_offered(
            repository, (*(found.steps.setup or ()), *(found.steps.test or ()))
        )
        result = SearchResult(format_command_lines(found.steps, secrets), found.note)
    except (EcosError, OSError) as error:
        result = SearchResult(fault=secrets.mask(str(error)))
    await session.report(result)


async def _find_commands(session: JobSession, repository: str) -> FoundCommands:
    parts = session.parts
    replace(parts, profile=parts.profile.without_steps()).check_programs()
    files = parts.folder.get_command_finder_files(repository)
    async with session.use_files(files):
        base = await fetch_base_tip(parts, repository)
        base = await supply_local_files(parts, base)
        current = await _try_current_commands(parts, base)
        agent = ReadingAgent(parts.workspaces.git, session.job.seconds, session.job.dollars)
        session.count_agent(agent)
        return await _ask_in_checkout(CommitTester(parts, files, files.log), base, current, agent)


async def _try_current_commands(parts: RunnerParts, base: BaseCommit) -> Sequence[CommandResult]:
    """Return how the current commands do, so that the agent learns how they fail. A recent result will do."""
    results: Sequence[CommandResult] = ()
    if has_base_commands(parts.profile, base.repository):
        detail = f"Trying the current commands of {base.repository} on {base.branch} first."
        parts.report(RunnerEvent(event="notice", detail=detail))
        results = (await run_base_test(parts, base, reuses="any")).commands
    return results or list_unrun_commands(parts, base.repository)


async def _ask_in_checkout(
    tester: CommitTester, base: BaseCommit, current: Sequence[CommandResult], agent: ReadingAgent
) -> FoundCommands:
    """Give the agent the checkout, siblings and dependencies that its commands will get. It has no token."""
    parts = tester.parts
    profile = parts.profile
    detail = f"{profile.name} looks for the commands of {base.repository}. Its output is in {tester.log}"
    parts.report(RunnerEvent(event="notice", detail=detail))
    surroundings = (await prepare_base(parts, base, tester.log)).surroundings
    listing = await parts.workspaces.get_clone(base.remote).git("ls-tree", "-dr", "-z", "--name-only", base.commit)
    situation = FinderSituation(
        repository=base.repository,
        system=platform.system(),
        has_wrapper=profile.has_wrapper,
        minutes=agent.seconds_left / 60,
        timeout_minutes=profile.timeout / 60,
        current_commands=current,
    )
    async with tester.check_out(CheckoutTarget("find", base.branch, base.commit, base), surroundings) as (
        _,
        launch_spec,
    ):
        rules = AnswerRules(set(listing.split("\0")), str(launch_spec.workspace), launch_spec.secrets)
        # A missing program of the current commands must not keep the agent from starting.
        agent_spec = replace(launch_spec, profile=profile.without_steps())
        return await _ask_until_valid(agent, agent_spec, render_finder_prompt(situation), rules)


async def _ask_until_valid(
    agent: ReadingAgent, launch_spec: LaunchSpec, task: str, rules: AnswerRules
) -> FoundCommands:
    """Ask for the commands, and once more if the answer has a mistake."""
    prompt = task
    for number in range(MAX_ANSWERS):
        result = await agent.ask(launch_spec, ReadingInput(number, launch_spec.secrets.mask(prompt)))
        mistake = result.detail or "its time or money is used up"
        if result.fault is None:
            try:
                return read_found_commands(result.answer, rules)
            except InvalidCommands as error:
                mistake = str(error)
        if result.fault not in _CORRECTABLE_FAULTS:
            break
        add_to_log(launch_spec.log, f"--- its answer is not valid: {mistake}")
        prompt = render_correction_prompt(task, result.answer, mistake)
    raise UserMistake(
        f"{launch_spec.profile.name} gave no commands for {launch_spec.repository}: {mistake}. "
        f"Its output is in {launch_spec.log}"
    )
