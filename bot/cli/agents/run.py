"""``ecos run``: starts the runner, or shows what it would start. ``run_control.py`` has its subcommands."""

import asyncio
import sys
from collections.abc import AsyncIterator, Iterator, Mapping
from contextlib import ExitStack, aclosing, asynccontextmanager, suppress
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from textwrap import indent
from typing import Any

import click

from bot.cli.agents.run_control import SUBCOMMANDS, folder_of, folder_option
from bot.cli.agents.run_request import describe_questions, request_work
from bot.cli.agents.run_screen import print_event, screen
from bot.cli.client import remote
from bot.cli.client.checkout import complete_item
from bot.cli.client.supervised import end_with_parent
from bot.cli.output.formatting import one_line, show, show_result
from bot.cli.terminal import Terminal, json_option, pass_settings
from bot.config.messaging import read_remote_settings
from bot.config.settings import read_settings
from bot.config.user_token import build_user_auth, refuse_token_redirect
from bot.config.variables import read_variables_with_defaults
from bot.errors import Misconfigured
from bot.features.claims.runs import arguments as runs
from bot.features.claims.runs.operations import ENROLL, IS_PLAN, LIST, PREVIEW, TOGETHER
from bot.record.plain import from_plain
from bot.runner.agents.profiles import Profile, load_profile, load_profiles
from bot.runner.connection import BotConnection
from bot.runner.git.workspaces import Workspaces
from bot.runner.github import RunnerGitHub
from bot.runner.parts import RunnerParts
from bot.runner.profile_changes import watch_profile
from bot.runner.prompt import ContextEntry
from bot.runner.pulls import PullRequestClient
from bot.runner.siblings import SiblingFetcher
from bot.runner.slots import AgentRunner
from bot.system.signals import add_stop_signal_handler
from bot.system.terminal import shell_join

NO_SANDBOX = (
    "Warning: a workspace is no sandbox. The agent {name} and the tests run as you: they can read all your files and "
    "credentials. To prevent that, wrap the profile in a container or bubblewrap:\n"
    "see docs/profiles.md#wrap-the-agent"
)
STOPPING = "Stopping the agents. Their work is kept. Press Ctrl-C again to exit without giving the issues back."
FINE = 0
FAILED = 1
INTERRUPTED = 130


@dataclass(frozen=True, slots=True, kw_only=True)
class Options:
    plan: str | None
    agent: str | None
    profiles: Path | None
    slots: int | None
    once: bool
    together: bool | None
    dry_run: bool
    folder: Path | None
    child: bool


class Plan(click.Argument):
    def get_usage_pieces(self, ctx: click.Context) -> list[str]:
        """None, or click would put it before each subcommand."""
        return []


class RunGroup(click.Group):
    """The first word is a subcommand if it names one, and else the plan."""

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        if args and args[0] in self.commands:
            return super().parse_args(ctx, ["", *args])
        ctx.allow_interspersed_args = True
        ctx.allow_extra_args = False
        return super().parse_args(ctx, args)


@click.group(
    "run",
    cls=RunGroup,
    commands=SUBCOMMANDS,
    invoke_without_command=True,
    subcommand_metavar="[PLAN | COMMAND]",
)
@click.argument("plan", cls=Plan, required=False)
@click.option("--agent", metavar="PROFILE", help="The profile of the agent to start.")
@click.option(
    "--slots",
    type=click.IntRange(1, runs.MAX_SLOTS),
    metavar="N",
    help="Agents at a time: 1, or the profile's.",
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
    help="Give PLAN one pull request in each repository. The choice is kept.",
)
@click.option("--dry-run", is_flag=True, help="Show what would start, with command and prompt.")
@folder_option
@click.option("--child", is_flag=True, hidden=True)
@json_option("One JSON object for each event, or for --dry-run.")
@click.pass_context
def run_command(context: click.Context, /, **given: Any) -> int | None:
    """Start coding agents on ready issues, and open a draft pull request for each.

    With PLAN, only on its work, which it offers to label. An issue without parts runs alone, and needs no label.
    It needs the running bot, git, and your GitHub token, from `gh` or GH_TOKEN.
    On another machine, set ECOS_URL and an agent's ECOS_TOKEN.
    Ctrl-C stops the agents and keeps their work.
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
    profile = load_profile(options.agent, options.profiles, environment)
    if options.child:
        end_with_parent()
    return asyncio.run((_preview if options.dry_run else _run)(environment, options, profile))


async def run_profile(environment: Mapping[str, str], profile: Profile) -> None:
    """Work as ``ecos run --agent PROFILE`` does, in the running event loop, until Ctrl-C."""
    await _run(environment, Options(**run_command.make_context("run", []).params), profile)


@asynccontextmanager
async def _parts(
    environment: Mapping[str, str], options: Options, profile: Profile
) -> AsyncIterator[RunnerParts]:
    """Raises Outage if no bot runs, and Misconfigured without a token for GitHub."""
    terminal: Terminal = click.get_current_context().obj
    deadline = read_remote_settings(read_variables_with_defaults(environment)).deadline
    bot = BotConnection(partial(remote.address, environment), deadline)
    settings = read_settings({**environment, "ECOS_ECOSYSTEM": ""}, complete=False)
    refuse_token_redirect(settings, terminal.environment)
    auth = build_user_auth(settings.github_host, environment, terminal.redaction.add, "`ecos run`")
    api = settings.github_api_url
    folder = folder_of(environment, options.folder)
    if not options.dry_run:
        with suppress(OSError):  # The error is reported when the runner reserves its name there.
            folder = folder.create()
    async with aclosing(bot), RunnerGitHub(api, auth) as github:
        pulls = PullRequestClient(github, api, lambda: auth.token.value)
        yield RunnerParts(
            profile=profile,
            bot=bot,
            folder=folder,
            pulls=pulls,
            workspaces=Workspaces(folder.work_folder, pulls, terminal.environment),
            environment=terminal.environment,
            report=partial(print_event, terminal.redaction),
        )


def _describe_runner(profile: Profile, options: Options, runner: str) -> dict[str, Any]:
    """Return the fields of a request for work that come from the profile."""
    slots = options.slots or profile.limits.get("slots", 1)
    return {
        "profile": profile.name,
        "runner": runner,
        "skills": [name for name, _ in profile.skills],
        "limits": {**profile.limits, "slots": slots},
    }


def _change_profile(runner: AgentRunner, options: Options, name: str, profile: Profile) -> None:
    """Raises Misconfigured if the bot would not take the profile's limits."""
    try:
        request = from_plain(runs.Next, _describe_runner(profile, options, name))
    except ValueError as error:
        raise Misconfigured(str(error)) from None
    runner.change_profile(profile, request)


async def _build_request(parts: RunnerParts, options: Options, runner: str) -> runs.Next:
    request = _describe_runner(parts.profile, options, runner)
    if options.dry_run:
        request["together"] = options.together
    try:
        if options.plan:
            item = complete_item(options.plan, parts.environment)
            is_plan = await parts.bot.call(IS_PLAN, from_plain(runs.IsPlan, {"item": item}))
            request["plan" if is_plan else "issue"] = item
            if options.together is not None and not is_plan:
                raise click.UsageError(
                    f"{item} has no parts: only the issues of a plan can run together"
                )
        return from_plain(runs.Next, request)
    except ValueError as error:
        raise click.UsageError(str(error)) from None


def _has_agent_token(environment: Mapping[str, str]) -> bool:
    return bool(read_variables_with_defaults(environment)["ECOS_TOKEN"])


async def _run(environment: Mapping[str, str], options: Options, profile: Profile) -> int:
    async with _parts(environment, options, profile) as parts:
        parts.check_programs()
        if _has_agent_token(environment):
            # Call the bot once, so that a wrong address is an error now and not an outage later.
            await parts.bot.call(LIST, runs.List())
        else:
            await parts.bot.call(ENROLL, runs.Enroll(profile.name))
        with ExitStack() as stack:
            try:
                name = stack.enter_context(parts.folder.reserve_runner_name(profile.name))
                warn = not profile.has_wrapper and parts.folder.record_wrapper_warning(profile.name)
            except OSError as error:
                raise Misconfigured(
                    f"{parts.folder.root} cannot be used ({error.strerror or error}): name another with --folder"
                ) from None
            if warn:
                show(NO_SANDBOX.format(name=profile.name), err=True)
            request = await _build_request(parts, options, name)
            if request.plan and options.together is not None:
                await parts.bot.call(TOGETHER, runs.Together(request.plan, options.together))
            if not _has_agent_token(environment):
                await request_work(parts, request)
            runner = AgentRunner(parts, request, once=options.once)
            use = partial(_change_profile, runner, options, name)
            async with screen(runner), watch_profile(parts, options.profiles, use):
                stopped = await _until_stopped(runner)
    if stopped:
        return INTERRUPTED if options.once else FINE
    return FAILED if runner.fault_count else FINE


async def _until_stopped(runner: AgentRunner) -> bool:
    """Whether a signal ended it."""
    running = asyncio.create_task(runner.run())
    stopped = False

    def stop() -> None:
        nonlocal stopped
        if stopped:
            running.cancel()
            return
        stopped = True
        runner.stop()
        if any(runner.attempts.values()):
            print(STOPPING, file=sys.stderr, flush=True)  # rich keeps only this above the table

    add_stop_signal_handler(stop)
    await asyncio.wait([running])
    if running.cancelled():
        raise click.Abort
    running.result()
    return stopped


async def _preview(environment: Mapping[str, str], options: Options, profile: Profile) -> int:
    async with _parts(environment, options, profile) as parts:
        request = await _build_request(parts, options, "dry-run")
        found = await parts.bot.call(PREVIEW, request)
        message = found.message
        if not _has_agent_token(environment):
            message = f"{message} {await describe_questions(parts, request)}".strip()
        jobs = [
            await _planned(parts, job, context)
            for job, context in zip(found.jobs, found.contexts, strict=True)
        ]
        lines = [line for job in jobs for line in _lines(job)]
        show_result({"jobs": jobs, "message": message}, filter(None, (*lines, message)))
        parts.check_programs()
    return FINE


async def _planned(parts: RunnerParts, job: runs.Job, context: ContextEntry) -> dict[str, Any]:
    workspace = await parts.get_workspace(job)
    quiet = replace(parts, report=lambda _: None)  # With --json, the output is one object.
    siblings = await SiblingFetcher(quiet, job.repository).list_folder_names([job.number])
    folders = tuple(workspace.path.with_name(name) for name in siblings)
    launch = replace(parts.launch(job, workspace), siblings=folders)
    profile = parts.profile
    return {
        "item": job.item,
        "title": job.title,
        "attempt": job.attempt,
        "workspace": workspace.path,
        "branch": workspace.branch,
        "setup": [*map(launch.wrap_command, profile.setup_commands_for(job.repository))],
        "command": launch.build_agent_command(),
        "test": [*map(launch.wrap_command, profile.test_commands_for(job.repository))],
        "prompt": parts.build_prompt(job, context, siblings=siblings),
    }


def _lines(job: Mapping[str, Any]) -> Iterator[str]:
    yield f"Would start {job['item']}, attempt {job['attempt']}: {one_line(job['title'])}"
    yield f"  folder   {job['workspace']}"
    yield f"  branch   {job['branch']}"
    yield from (f"  set-up   {shell_join(command)}" for command in job["setup"])
    yield f"  command  {shell_join(job['command'])}"
    yield from (f"  test     {shell_join(command)}" for command in job["test"])
    yield f"  prompt\n{indent(job['prompt'], '    ')}"
