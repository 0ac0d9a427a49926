"""The command ``ecos run``, which starts the runner or shows what it would start.

Its subcommands are in ``run_control.py`` and ``run_tests.py``.
"""

import asyncio
import sys
from collections.abc import AsyncIterator, Iterator, Mapping, Sequence
from contextlib import AbstractAsyncContextManager, ExitStack, asynccontextmanager, suppress
from copy import replace
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from textwrap import indent
from typing import Any, NotRequired, TypedDict, cast

import click

from bot.api.arguments import JsonObject
from bot.basics.errors import Misconfigured
from bot.cli.agents.run_control import CONTROL_COMMANDS, folder_option
from bot.cli.agents.run_request import describe_questions, request_work
from bot.cli.agents.run_screen import show_slot_table
from bot.cli.agents.run_tests import tests_command
from bot.cli.agents.runner_folder import locate_runner_folder
from bot.cli.agents.runner_parts import open_runner_parts
from bot.cli.client.awake import stay_awake_for_work
from bot.cli.client.checkout import complete_item
from bot.cli.client.supervised import end_with_parent
from bot.cli.output.formatting import collapse_whitespace, print_safe_text, show_result
from bot.cli.terminal import json_option, pass_settings
from bot.config.variables import is_in_sandbox, read_variables_with_defaults
from bot.features.agents.runs.operations import IS_PLAN, PREVIEW, TOGETHER
from bot.messaging.jsonrpc import Nothing
from bot.record.plain import from_plain, to_plain
from bot.runner.agents.launch import format_command
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profiles import ProfileLoader, build_profile_loader, load_profiles
from bot.runner.agents.variables.gathering import list_missing_variables
from bot.runner.attempt.dry_run import PreviewedAttempt, describe_previewed_attempt
from bot.runner.fallbacks import add_fallbacks
from bot.runner.named_people import add_named_people, describe_named_people
from bot.runner.parts import RunnerParts
from bot.runner.profiles.changes import watch_profile
from bot.runner.profiles.enrolment import warn_of_missing_wrapper
from bot.runner.profiles.isolation import isolate_if_possible
from bot.runner.slots import AgentRunner
from bot.runner_api import runs
from bot.runner_api.agent_tools import ContextReport
from bot.runner_api.inspection import IsPlan
from bot.runner_api.operations import BASE_BRANCHES, ENROLL
from bot.runner_api.preflight.texts import describe_obstacle
from bot.system.signals import add_stop_signal_handler
from bot.system.terminal import shell_join
from bot.toolchains.project_command import ProjectCommand

SUBCOMMANDS = (*CONTROL_COMMANDS, tests_command)
STOPPING_MESSAGE = "Stopping the agents. Their work is kept. Press Ctrl-C again to exit without releasing the issues."
_SANDBOX_STOPPING_MESSAGE = "Stopping the agents. Their work is deleted with the sandbox."
EXIT_OK = 0
EXIT_FAILED = 1
EXIT_INTERRUPTED = 130


@dataclass(frozen=True, slots=True, kw_only=True)
class Options:
    """The command-line arguments and options of ``ecos run``."""

    plan: str | None
    agent: str | None
    profiles: Path | None
    slots: int | None
    once: bool
    together: bool | None
    dry_run: bool
    folder: Path | None
    child: bool


class PlanArgument(click.Argument):
    """The optional argument PLAN of ``ecos run``, which is left out of the usage line."""

    def get_usage_pieces(self, ctx: click.Context) -> list[str]:
        """Return no usage text, since click would otherwise show PLAN before each subcommand."""
        return []


class RunGroup(click.Group):
    """The click group of ``ecos run``. It takes the first word as a subcommand if it names one, and otherwise
    as the plan.
    """

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        if args and args[0] in self.commands:
            return super().parse_args(ctx, ["", *args])
        ctx.allow_interspersed_args = True
        ctx.allow_extra_args = False
        return super().parse_args(ctx, args)


@click.group(
    "run", cls=RunGroup, commands=SUBCOMMANDS, invoke_without_command=True, subcommand_metavar="[PLAN | COMMAND]"
)
@click.argument("plan", cls=PlanArgument, required=False)
@click.option(
    "--agent", metavar="PROFILE", help="The profile of the agent to start, such as kilo or claude. It is required."
)
@click.option(
    "--slots",
    type=click.IntRange(1, runs.MAX_SLOTS),
    metavar="N",
    help="Run this many agents at a time. The default is the profile's number, or 1.",
)
@click.option(
    "--profiles",
    type=click.Path(exists=True, dir_okay=False, path_type=Path),
    help="Read profiles from this file, not from your configuration folder.",
)
@click.option("--once", is_flag=True, help="Exit when nothing can start without a person.")
@click.option(
    "--together/--no-together",
    default=None,
    help="Collect PLAN's work in one pull request for each repository. ecos remembers the choice.",
)
@click.option("--dry-run", is_flag=True, help="Show what would start, with command and prompt.")
@folder_option
@click.option("--child", is_flag=True, hidden=True)
@json_option("Print one JSON object for each event, or one for the whole --dry-run.")
@click.pass_context
def run_command(context: click.Context, /, **given: Any) -> int | None:
    """Start coding agents on ready issues, and open a draft pull request for each.

    With PLAN, which is an issue, agents work only on the issues of that plan. If these lack the label that lets
    agents take them, the command offers to add it. If PLAN has no parts, an agent works on PLAN itself, which needs
    no label. A profile says which agent to start, and with which limits.

    The command needs the running bot, git, and your GitHub token from `gh` or GH_TOKEN. On another machine than the
    bot's, set ECOS_URL and an agent's ECOS_TOKEN. Ctrl-C stops the agents and keeps their work.
    """
    return None if context.invoked_subcommand else _start(Options(**given))


@pass_settings
def _start(environment: Mapping[str, str], options: Options) -> int:
    if options.plan and options.plan.isalpha():
        commands = ", ".join(sorted(str(command.name) for command in SUBCOMMANDS))
        raise click.UsageError(f"{options.plan!r} is neither an issue nor a command: {commands}")
    if options.together is not None and not options.plan:
        raise click.UsageError("Name the plan: ecos run PLAN --together")
    if options.together is not None and _has_agent_token(environment):
        raise click.UsageError(
            "An agent's token cannot choose how a plan runs. Choose it once on the machine of ecos, "
            "or at the Run button; this runner then follows that."
        )
    if options.agent is None:
        names = ", ".join(sorted(load_profiles(options.profiles, environment)))
        raise click.UsageError(f"Name a profile with --agent: {names}")
    load = build_profile_loader(options.agent, options.profiles, environment)
    if options.child:
        end_with_parent()
    if options.dry_run:
        return asyncio.run(_show_dry_run(environment, options, load()))
    return asyncio.run(_run_agents(environment, options, load))


async def run_profile(environment: Mapping[str, str], load: ProfileLoader) -> None:
    """Run agents as ``ecos run --agent PROFILE`` does, but in the running event loop, until Ctrl-C."""
    await _run_agents(environment, _build_default_options(), load)


def open_side_runner(
    environment: Mapping[str, str], load: ProfileLoader, plan: str | None = None
) -> AbstractAsyncContextManager[AgentRunner]:
    """Open a runner that leaves the screen and Ctrl-C to another part of the process. ``plan`` limits its work."""
    return _open_runner(environment, replace(_build_default_options(), plan=plan), load)


def _build_default_options() -> Options:
    return Options(**run_command.make_context("run", []).params)


class _WorkRequestFields(TypedDict):
    """The fields of a request for work, before their values are checked."""

    profile: str
    runner: str
    skills: list[str]
    limits: dict[str, float]
    is_script: bool
    works_for: JsonObject
    together: NotRequired[bool | None]
    plan: NotRequired[str]
    issue: NotRequired[str]


def _describe_runner(profile: AgentLaunchProfile, options: Options, runner: str) -> _WorkRequestFields:
    """Return the fields of a request for work that come from the profile."""
    slots = options.slots or profile.limits.get("slots", 1)
    return {
        "profile": profile.name,
        "runner": runner,
        "skills": [name for name, _ in profile.skills],
        "limits": {**profile.limits, "slots": slots},
        "is_script": profile.script,
        "works_for": to_plain(describe_named_people(profile, None)),  # GitHub names the account before each request.
    }


def _change_profile(runner: AgentRunner, options: Options, name: str, profile: AgentLaunchProfile) -> None:
    """Switch a running runner to a changed profile. Raises Misconfigured if the bot would not accept its limits."""
    try:
        request = from_plain(runs.Next, _describe_runner(profile, options, name))
    except ValueError as error:
        raise Misconfigured(str(error)) from None
    runner.change_profile(profile, request)


async def _build_work_request(parts: RunnerParts, options: Options, runner: str) -> runs.Next:
    """Build the request with which the runner asks the bot for work, limited to the plan or issue that the
    user named.
    """
    request = _describe_runner(parts.profile, options, runner)
    if options.dry_run:
        request["together"] = options.together
    try:
        if options.plan:
            item = complete_item(options.plan, parts.environment)
            is_plan = await parts.bot.call(IS_PLAN, from_plain(IsPlan, {"item": item}))
            request["plan" if is_plan else "issue"] = item
            if options.together is not None and not is_plan:
                raise click.UsageError(f"{item} has no parts: only the issues of a plan can run together")
        return from_plain(runs.Next, request)
    except ValueError as error:
        raise click.UsageError(str(error)) from None


def _has_agent_token(environment: Mapping[str, str]) -> bool:
    return bool(read_variables_with_defaults(environment)["ECOS_TOKEN"])


async def _run_agents(environment: Mapping[str, str], options: Options, load: ProfileLoader) -> int:
    """Set up the runner, let it work until it ends or is stopped, and return the exit code."""
    async with (
        _open_runner(environment, options, load) as runner,
        show_slot_table(runner),
        stay_awake_for_work(environment, has_attempt=lambda: any(runner.attempts.values())),
    ):
        stopping_message = _SANDBOX_STOPPING_MESSAGE if is_in_sandbox(environment) else STOPPING_MESSAGE
        stopped = await _run_until_stopped(runner, stopping_message)
    if stopped:
        return EXIT_INTERRUPTED if options.once else EXIT_OK
    return EXIT_FAILED if runner.fault_count else EXIT_OK


@asynccontextmanager
async def _open_runner(
    environment: Mapping[str, str], options: Options, load: ProfileLoader
) -> AsyncIterator[AgentRunner]:
    """Yield a runner that the bot knows, and that follows the changes of its profile."""
    folder = locate_runner_folder(environment, options.folder)
    with suppress(OSError):  # The error is reported when the runner reserves its name there.
        folder = folder.create()
    tell = partial(print_safe_text, err=True)
    async with open_runner_parts(environment, await asyncio.to_thread(load), folder) as opened_parts:
        profile = await asyncio.to_thread(isolate_if_possible, load, environment, tell)
        parts = replace(opened_parts, profile=profile)
        parts.check_programs()
        for obstacle in list_missing_variables(profile, parts.environment):
            tell(f"Warning: {describe_obstacle(obstacle)}")
        if _has_agent_token(environment):
            # Call the bot once, so that a wrong address or version is an error now, before any work is claimed.
            await parts.bot.call(BASE_BRANCHES, Nothing())
        else:
            await parts.bot.call(ENROLL, runs.Enroll(profile.name))
        with ExitStack() as stack:
            try:
                name = stack.enter_context(parts.folder.reserve_runner_name(profile.name))
                parts.folder.record_profile_source(profile.name, options.profiles, has_wrapper=profile.has_wrapper)
                warn_of_missing_wrapper(profile, parts.folder, tell)
            except OSError as error:
                raise Misconfigured(
                    f"{parts.folder.root} cannot be used ({error.strerror or error}): name another with --folder"
                ) from None
            request = await _build_work_request(parts, options, name)
            if request.plan and options.together is not None:
                await parts.bot.call(TOGETHER, runs.Together(request.plan, options.together))
            is_operators_agent = not (_has_agent_token(environment) or profile.script)
            if is_operators_agent and await request_work(parts, request) and options.once:
                tell(f"The runner of {profile.name} that is already running goes on with it.")
                raise click.exceptions.Exit(EXIT_OK)
            runner = AgentRunner(parts, request, once=options.once)
            apply_profile = partial(_change_profile, runner, options, name)
            # The saved settings may name the reviewer.
            async with watch_profile(replace(parts, environment=environment), options.profiles, apply_profile):
                yield runner


async def _run_until_stopped(runner: AgentRunner, stopping_message: str) -> bool:
    """Run ``runner`` to its end, and return whether a stop signal ended it.

    The first signal stops the runner in an orderly way. A second one aborts the command.
    """
    runner_task = asyncio.create_task(runner.run())
    stopped = False

    def handle_stop_signal() -> None:
        nonlocal stopped
        if stopped:
            runner_task.cancel()
            return
        stopped = True
        runner.stop()
        if any(runner.attempts.values()):
            print(stopping_message, file=sys.stderr, flush=True)  # rich keeps only this above the table

    add_stop_signal_handler(handle_stop_signal)
    await asyncio.wait([runner_task])
    if runner_task.cancelled():
        raise click.Abort
    runner_task.result()
    return stopped


async def _show_dry_run(environment: Mapping[str, str], options: Options, profile: AgentLaunchProfile) -> int:
    """Print the jobs that the runner would start, without starting any, and return the exit code."""
    folder = locate_runner_folder(environment, options.folder)
    async with open_runner_parts(environment, profile, folder) as parts:
        parts.workspaces.takes_leases = False
        # The bot knows by the runner's name which repositories wait after a fault on this machine.
        name = parts.folder.read_runner_name(profile.name) or "dry-run"
        request = await _build_work_request(parts, options, name)
        if not _has_agent_token(environment):
            request = add_fallbacks(request, profile.fallback_profiles)
        preview = await parts.bot.call(PREVIEW, await add_named_people(request, parts))
        if not preview.jobs:  # A missing program is then the only cause to name.
            parts.check_programs()
        message = preview.message
        if not _has_agent_token(environment):
            message = f"{message} {await describe_questions(parts, request)}".strip()
        specs = [
            await describe_previewed_attempt(parts, spec, cast("ContextReport", context))
            for spec, context in zip(preview.jobs, preview.contexts, strict=True)
        ]
        lines = [line for spec in specs for line in _render_previewed_attempt(spec)]
        show_result({"jobs": specs, "message": message}, filter(None, (*lines, message)))
        parts.check_programs()
    return EXIT_OK


def _format_commands(commands: Sequence[Sequence[str]], folders: Sequence[str]) -> Iterator[str]:
    for words, folder in zip(commands, folders, strict=True):
        yield format_command(ProjectCommand(tuple(words), folder))


def _render_previewed_attempt(job: PreviewedAttempt) -> Iterator[str]:
    yield f"Would start {job['item']}, attempt {job['attempt']}: {collapse_whitespace(job['title'])}"
    yield f"  folder   {job['workspace']}"
    yield f"  branch   {job['branch']}"
    yield from (f"  set-up   {line}" for line in _format_commands(job["setup"], job["setup_folders"]))
    if job["command"]:
        yield f"  command  {shell_join(job['command'])}"
    yield from (f"  test     {line}" for line in _format_commands(job["test"], job["test_folders"]))
    if job["command"]:
        yield f"  prompt\n{indent(job['prompt'], '    ')}"
