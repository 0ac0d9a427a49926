"""Plays the story of ``ecos demo``, and checks the result."""

import asyncio
import math
import time
from collections.abc import Callable, Coroutine, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager
from copy import replace
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import apsw
import click

from bot.basics.errors import BrokenInvariant, Misconfigured, Outage, UserMistake
from bot.cli.client.running_demo import Demo, announce_demo
from bot.cli.lab.stories import (
    GITHUB_STORIES,
    NIGHT_STORY,
    RUNNER_STORY,
    TEAM_STORY,
    TOGETHER_STORY,
    read_story,
    resolve_story_path,
)
from bot.cli.output.formatting import wants_json
from bot.config.variables import BUBBLEWRAP_VARIABLE, DEMO_CONFIG_VARIABLE
from bot.crews.settings import CrewSettings
from bot.lab.audit.projection import Projection
from bot.lab.demo.cast import Cast
from bot.lab.demo.chaos import Chaos
from bot.lab.demo.dashboard import dashboard_line
from bot.lab.demo.demo_report import projection_of, reckon
from bot.lab.demo.invitation import page_of
from bot.lab.demo.polling import PollAs
from bot.lab.demo.run import DemoRun, Variant, demo_run, journal_of, ledger_of
from bot.lab.demo.sabotage import Sabotage
from bot.lab.demo.scenes import Scene, as_written, in_haste
from bot.lab.demo.team import Team
from bot.lab.examples import showcase
from bot.lab.from_github import story as from_github
from bot.lab.from_github.servers import GROUP
from bot.lab.runs import night, together
from bot.lab.runs.lab import TOKEN, Lab, run_lab
from bot.lab.runs.plan import PLAN, SCRIPTED, Plan
from bot.lab.sandbox.stories.story import Story
from bot.system.signals import create_stop_event
from bot.system.terminal import WINDOWS, format_command_line, shell_quote

Script = Plan | night.Night | together.Together | from_github.FromGitHub
EXIT_INTERRUPTED = 130
"""The exit code if Ctrl-C ends the demo before the audit."""
PROGRESS_LINES = 5
"""The most lines that say how much of a story has been played."""
LONG_SCENE_ACTS = 100
"""A scene with this many acts is announced, since nothing else is printed until it ends."""


@dataclass(frozen=True, slots=True)
class DemoOptions:
    """The command-line options of ``ecos demo``."""

    story: Path
    once: bool
    sabotage: str | None
    chaos: int | None
    port: int
    keep: str | None
    """The folder in which to keep the ledger and the journal. Without one, they are deleted at the end."""
    replicas: int
    pbft: bool
    poll: PollAs | None
    crews: CrewSettings | None

    @property
    def needs_baseline(self) -> bool:
        """Whether the story is first played on one bot without faults, to get a result to compare with."""
        return self.chaos is not None or (self.pbft and not self.has_team)

    @property
    def has_team(self) -> bool:
        """Whether the story is the one in which a team of agents works through a plan."""
        return self._plays(TEAM_STORY)

    @property
    def has_runner(self) -> bool:
        """Whether the story is one in which ``ecos run`` starts agents."""
        return self.polls_by_default or self.is_github_story or self._plays(RUNNER_STORY)

    @property
    def polls_by_default(self) -> bool:
        """Whether ecos polls with a personal token in this story, unless ``--poll`` says otherwise."""
        return self.is_night_story or self.is_together_story

    @property
    def is_together_story(self) -> bool:
        return self._plays(TOGETHER_STORY)

    @property
    def is_night_story(self) -> bool:
        return self._plays(NIGHT_STORY)

    @property
    def is_github_story(self) -> bool:
        return any(map(self._plays, GITHUB_STORIES))

    def _plays(self, built_in_story: str) -> bool:
        return self.story.resolve() == resolve_story_path(built_in_story).resolve()


async def serve_showcase(options: DemoOptions) -> int:
    """Print the addresses, load the showcase, and serve it until Ctrl-C."""
    stop = create_stop_event()
    story = read_story(options.story)
    with _open_demo_folder(options.keep) as folder:
        variant = Variant(dashboard=True, crews=options.crews, git=showcase.has_git())
        async with demo_run(story, folder, options.port, variant) as demo:

            async def load_and_serve() -> None:
                with _announce_demo(options, folder, demo) as mark_ready:
                    print_to_stderr(f"{showcase.invitation(demo)}\nLoading…")
                    guided_plan = await showcase.load(demo, story.acts)
                    mark_ready()
                    print_to_stderr("Ready. Ctrl-C ends it.")
                    await (guided_plan.serve() if guided_plan else demo.bot.broken())

            await _run_until_stopped(stop, load_and_serve())
    return 0


async def play_and_audit(options: DemoOptions) -> int:
    """Play and audit a story, and return the exit code. Raises UserMistake if the story is wrong."""
    stop = create_stop_event()
    story = read_story(options.story)
    started_at = time.monotonic()
    with _open_demo_folder(options.keep) as folder:
        baseline = await _run_until_stopped(stop, _play_baseline(options, story, folder / "calm"))
        if baseline is None:
            return EXIT_INTERRUPTED
        baseline_projection, baseline_failures = baseline
        sabotage = Sabotage(options.sabotage) if options.sabotage else None
        scenes = tuple(as_written(story))
        chaos = None
        if options.chaos is not None:
            scenes = tuple(in_haste(story))
            chaos = Chaos(options.chaos, len(scenes))
        variant = Variant(
            sabotage=sabotage,
            chaos=chaos,
            replicas=options.replicas,
            dashboard=not options.once,
            pbft=options.pbft,
            poll=options.poll,
            crews=options.crews,
        )
        async with demo_run(story, folder, options.port, variant) as demo:
            has_faults = sabotage is not None or chaos is not None
            team = Team(demo, print_to_stderr, not options.once) if options.has_team else None
            failures = await _run_until_stopped(stop, _play_scenes(demo, scenes, team, has_faults=has_faults))
            if failures is None:
                return EXIT_INTERRUPTED if options.once else 0
            failures = (*baseline_failures, *failures)
            if sabotage is not None and sabotage.victim is None:
                failures = (*failures, f"{sabotage.name} found nothing to break in this story")
            print_to_stderr("Checking the result…")
            report = reckon(demo, story, folder, failures, baseline_projection)
            seconds = time.monotonic() - started_at
            render_report = report.as_json if wants_json() else report.as_table
            click.echo(render_report(seconds))
            if not options.once:
                with _announce_demo(options, folder, demo) as mark_ready:
                    mark_ready()
                    print_to_stderr(dashboard_line(demo.run.dashboard, demo.world.store))
                    print_to_stderr(team.invitation() if team and team.tokens else demo.open())
                    await _run_until_stopped(stop, demo.bot.broken())
    return 0 if report.has_passed else 1


async def play_and_audit_runner_story(options: DemoOptions) -> int:
    """Play and audit a story in which ``ecos run`` starts agents, and return the exit code."""
    stop = create_stop_event()
    story = read_story(options.story)
    started_at = time.monotonic()
    poll = options.poll or (PollAs.TOKEN if options.polls_by_default else None)
    variant = GROUP if options.is_github_story else Variant(dashboard=not options.once, poll=poll, crews=options.crews)
    with _open_demo_folder(options.keep) as folder, ExitStack() as stack:
        async with run_lab(folder, story, variant, options.port) as lab:
            demo = lab.stage
            script, introduction = _choose_script(options, lab)
            print_to_stderr(introduction)
            if not options.once:
                mark_ready = stack.enter_context(_announce_demo(options, folder, demo))
                mark_ready()
                _print_addresses(script, lab)
            failures = await _run_until_stopped(stop, script.play())
            if failures is None:
                return EXIT_INTERRUPTED if options.once else 0
            report = reckon(demo, story, folder, failures)
            report = replace(report, group=report.group | script.figures())
            render_report = report.as_json if wants_json() else report.as_table
            click.echo(render_report(time.monotonic() - started_at))
            if not options.once:
                print_to_stderr("The pages stay open. Ctrl-C ends it.")
                await _run_until_stopped(stop, demo.bot.broken())
    return 0 if report.has_passed else 1


def _print_addresses(script: Script, lab: Lab) -> None:
    demo = lab.stage
    if isinstance(script, from_github.FromGitHub):
        print_to_stderr(f"Look at  {page_of(demo.world.store, lab.issue(script.plan), demo.box.url)}")
        return
    if not isinstance(script, night.Night):
        print_to_stderr(f"Look at  {page_of(demo.world.store, lab.issue(PLAN), demo.box.url)}")
    print_to_stderr(dashboard_line(demo.run.dashboard, demo.world.store))
    logs_command = f"run logs {shell_quote('shop/db#2')}"
    print_to_stderr(f"Try      {format_command_line('run status')}\n         {format_command_line(logs_command)}")


def _choose_script(options: DemoOptions, lab: Lab) -> tuple[Script, str]:
    """Return the script that plays the chosen story, and an introduction that says which parts are scripted."""
    if options.is_github_story:
        return from_github.FromGitHub(lab, print_to_stderr), from_github.SCRIPTED
    if options.is_night_story:
        return night.Night(lab, print_to_stderr), night.SCRIPTED
    if options.is_together_story:
        return together.Together(lab, print_to_stderr, not options.once), together.SCRIPTED
    return Plan(lab, print_to_stderr, not options.once), SCRIPTED


def _announce_demo(options: DemoOptions, folder: Path, demo: DemoRun) -> AbstractContextManager[Callable[[], object]]:
    """Return a context manager that lets commands in other terminals find this demo.

    It yields a function to call when the demo is ready; those commands wait until then.
    """
    variables = {"ECOS_GITHUB_API_URL": demo.box.api_url, "GH_TOKEN": TOKEN} if demo.git else {}
    variables[DEMO_CONFIG_VARIABLE] = str(folder.absolute() / "config")
    variables[BUBBLEWRAP_VARIABLE] = "no"  # as for the demo's own runners
    announcement = Demo(str(folder.absolute()), demo.box.url, str(options.story.absolute()), variables)
    return announce_demo(click.get_current_context().obj.environment, announcement)


async def _play_baseline(options: DemoOptions, story: Story, folder: Path) -> tuple[Projection | None, tuple[str, ...]]:
    """Play the story without faults, and return its result and its failures for a later comparison.

    If the options need no comparison, nothing is played and the result is None.
    """
    if not options.needs_baseline:
        return None, ()
    print_to_stderr("The story is played twice: first without faults, to have a result to compare with.")
    variant = Variant(poll=options.poll, crews=options.crews)
    async with demo_run(story, folder, options.port, variant) as demo:
        failures = await _play_scenes(demo, tuple(as_written(story)))
        return projection_of(demo, folder), tuple(f"the calm play: {failure}" for failure in failures)


async def _play_scenes(
    demo: DemoRun, scenes: tuple[Scene, ...], team: Team | None = None, *, has_faults: bool = False
) -> tuple[str, ...]:
    """Play all acts, wait after each scene until the bot is idle, and return the failures.

    With ``has_faults``, an impossible act is returned as a failure and not raised, since the sabotage or the
    injected faults may be its cause, and not the story.
    """
    started_at = time.monotonic()
    try:
        print_to_stderr("Importing the repositories…")
        await demo.rest()
        if team is not None:
            await team.gather(act for scene in scenes for act in scene)
            await _arm_group_fault(demo)
            failures = await team.play()
            await _finish_group_fault(demo)
            return failures
        print_to_stderr("Playing the story…")
        cast = Cast(demo, print_to_stderr)
        reported_scenes = {math.ceil(len(scenes) * line / PROGRESS_LINES) for line in range(1, PROGRESS_LINES + 1)}
        for number, scene in enumerate(scenes, start=1):
            if demo.chaos is not None:
                demo.chaos.enter(number)
            if number == (len(scenes) + 1) // 2:
                await _arm_group_fault(demo)
            if len(scene) >= LONG_SCENE_ACTS:
                print_to_stderr(f"{len(scene)} acts happen at once, which takes a while…")
            for act in scene:
                await cast.perform(act)
            await demo.rest()
            if number in reported_scenes:
                print_to_stderr(f"{number / len(scenes):5.0%} after {time.monotonic() - started_at:.0f} s")
        await _finish_group_fault(demo)
    except (Outage, BrokenInvariant, Misconfigured, apsw.Error) as error:
        return (str(error),)
    except UserMistake as mistake:
        if not has_faults:
            raise
        return (str(mistake),)
    return ()


async def _arm_group_fault(demo: DemoRun) -> None:
    """If the demo runs a group of replicas, set up its fault: a leader that is killed, or a replica that lies."""
    if demo.group is not None:
        await demo.group.arm()


async def _finish_group_fault(demo: DemoRun) -> None:
    """If the demo runs a group of replicas, let its fault play out, and wait until the bot is idle."""
    if demo.group is not None:
        await demo.group.finish()
        await demo.rest()


async def _run_until_stopped[Result](stop: asyncio.Event, work: Coroutine[Any, Any, Result]) -> Result | None:
    """Return the result of ``work``, or cancel it and return None if ``stop`` is set first."""
    work_task = asyncio.create_task(work)
    stop_task = asyncio.create_task(stop.wait())
    await asyncio.wait({work_task, stop_task}, return_when=asyncio.FIRST_COMPLETED)
    stop_task.cancel()
    if work_task.done():
        return work_task.result()
    work_task.cancel()
    await asyncio.gather(work_task, return_exceptions=True)
    return None


@contextmanager
def _open_demo_folder(keep: str | None) -> Iterator[Path]:
    """Yield the folder for the ledger and the journal: ``keep``, or else a temporary one.

    Raises Misconfigured if the folder already has a ledger or a journal, since they are never overwritten.
    """
    if keep is None:
        with TemporaryDirectory(prefix="ecos-demo-", ignore_cleanup_errors=WINDOWS) as name:
            yield Path(name)
        return
    folder = Path(keep)
    for file in (ledger_of(folder), journal_of(folder)):
        if file.exists():
            raise Misconfigured(f"--keep: {file} is there already, name another folder")
    try:
        folder.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        reason = error.strerror
        raise Misconfigured(f"--keep: cannot make the folder {folder} ({reason}), name another") from None
    yield folder
    print_to_stderr("Kept. Read it with: " + format_command_line("status", ECOS_DATA_DIR=keep))


def print_to_stderr(line: str) -> None:
    click.echo(line, err=True)
