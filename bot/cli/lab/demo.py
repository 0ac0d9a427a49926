"""``ecos demo``: shows ecos on a simulated GitHub, or plays a story there and checks the result.

This module only connects the parts and prints; the audit decides what is correct.
"""

import asyncio
import logging
import time
from collections.abc import Callable, Coroutine, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, TypeVar

import apsw
import click
import structlog

from bot.cli.client.running_demo import Demo, announced
from bot.cli.lab.stories import (
    AUDITED,
    NIGHT,
    RUN,
    SHOWCASE,
    TEAM,
    TOGETHER,
    read_story,
    story_path,
    wrong_story,
)
from bot.cli.output.formatting import wants_json
from bot.cli.terminal import json_option
from bot.config.crews import read_crew_settings
from bot.config.variables import read_variables_with_defaults
from bot.crews.settings import EXTRACTIVE, CrewSettings
from bot.errors import BrokenInvariant, Misconfigured, Outage, UserMistake
from bot.lab.audit.projection import Projection
from bot.lab.demo import showcase
from bot.lab.demo.cast import Cast
from bot.lab.demo.chaos import Chaos
from bot.lab.demo.dashboard import dashboard_line
from bot.lab.demo.demo_report import projection_of, reckon
from bot.lab.demo.invitation import page_of
from bot.lab.demo.polling import PollAs
from bot.lab.demo.run import DemoRun, Variant, demo_run, journal_of, ledger_of
from bot.lab.demo.sabotage import NAMES, Sabotage
from bot.lab.demo.scenes import Scene, as_written, in_haste
from bot.lab.demo.team import Team
from bot.lab.runs import night, together
from bot.lab.runs.lab import MACHINE, Lab, run_lab
from bot.lab.runs.plan import PLAN, SCRIPTED, Plan
from bot.lab.sandbox.stories.story import Story
from bot.system.event_loop import new_event_loop
from bot.system.signals import create_stop_event
from bot.system.terminal import WINDOWS, format_command_line, shell_quote

Result = TypeVar("Result")

PORT = 8029
INTERRUPTED = 130
"""Exit code if Ctrl-C ends the demo before the audit."""


@dataclass(frozen=True, slots=True)
class DemoOptions:
    """The options. ``keep``: the folder for ledger and journal; without it they are deleted at the end."""

    story: Path
    once: bool
    sabotage: str | None
    chaos: int | None
    port: int
    keep: str | None
    replicas: int
    pbft: bool
    poll: PollAs | None
    crews: CrewSettings | None

    @property
    def compares(self) -> bool:
        """Whether the story is first played on one bot without faults."""
        return self.chaos is not None or (self.pbft and not self.has_team)

    @property
    def has_team(self) -> bool:
        return self.story.resolve() == story_path(TEAM).resolve()

    @property
    def has_runner(self) -> bool:
        return self.has_laptop or self.story.resolve() == story_path(RUN).resolve()

    @property
    def has_laptop(self) -> bool:
        """Whether ecos polls with a personal token, unless --poll says otherwise."""
        return self.is_night or self.is_together

    @property
    def is_together(self) -> bool:
        return self.story.resolve() == story_path(TOGETHER).resolve()

    @property
    def is_night(self) -> bool:
        return self.story.resolve() == story_path(NIGHT).resolve()


@click.command("demo")
@click.option("--once", is_flag=True, help="Play, check the result, and end.")
@json_option("Print the audit as one JSON object.")
@click.option(
    "--story",
    metavar="FILE",
    help="Play `ecosystem`, `agents`, `run`, `together`, `night`, `first` or a file.",
)
@click.option("--sabotage", type=click.Choice(NAMES), help="Break ecos on purpose.")
@click.option("--chaos", type=int, metavar="SEED", help="Inject faults, and compare the results.")
@click.option(
    "--replicas", type=click.Choice((1, 3, 5)), default=1, help="Run a group, and kill its leader."
)
@click.option("--pbft", is_flag=True, help="Run four replicas and an executor, and let one lie.")
@click.option(
    "--poll",
    type=click.Choice([way.value for way in PollAs]),
    is_flag=False,
    flag_value=PollAs.TOKEN.value,
    help="Send no webhooks: ecos polls with a maintainer's token, or as the App.",
)
@click.option("--port", type=click.IntRange(0, 65_535), default=PORT, help="First port to try.")
@click.option("--keep", metavar="FOLDER", help="Keep ledger and journal there.")
def demo_command(**chosen: Any) -> int:
    """Try ecos on a simulated GitHub with 22 repositories.

    With other options than --port and --keep, it plays a story act by act, by default `ecosystem`, and checks the
    result. It then exits with 0 only if everything is as the story expects.

    If ECOS_LLM is set in the environment, that model makes the drafts.
    """
    calm = chosen["chaos"] is None and chosen["replicas"] == 1 and not chosen["pbft"]
    level = logging.WARNING if calm else logging.CRITICAL
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(level))
    logging.disable(level - 1)  # libraries too: a bot without power has errors everywhere
    plain = calm and not (chosen["once"] or wants_json() or chosen["sabotage"] or chosen["poll"])
    story = story_path(chosen["story"] or (SHOWCASE if plain else AUDITED))
    poll = chosen["poll"] and PollAs(chosen["poll"])
    programme = DemoOptions(**(chosen | {"story": story, "poll": poll, "crews": _crews()}))
    if programme.has_team and programme.chaos is not None:
        raise click.UsageError(
            f"--chaos compares two plays, and those of `{TEAM}` differ in who does what: choose another story"
        )
    if programme.has_runner and (programme.sabotage or not calm):
        raise click.UsageError(
            f"`{programme.story.stem}` plays in real time on one replica: "
            "leave out --chaos, --sabotage, --replicas and --pbft."
        )
    if WINDOWS and (programme.pbft or programme.replicas > 1):
        raise Misconfigured("--replicas and --pbft need Linux or macOS: leave them out, or use WSL")
    if programme.pbft and programme.replicas > 1:
        raise click.UsageError("--pbft always runs four replicas: leave out --replicas.")
    if (programme.replicas > 1 or programme.pbft) and programme.poll:
        raise click.UsageError("--poll works with one replica: leave out --replicas and --pbft.")
    if (programme.replicas > 1 or programme.pbft) and (
        programme.sabotage or programme.chaos is not None
    ):
        raise click.UsageError(
            "--chaos and --sabotage work with one replica; `ecos simulate` injects faults into a group."
        )
    try:
        with asyncio.Runner(loop_factory=new_event_loop) as runner:
            if plain and story.resolve() == story_path(SHOWCASE).resolve():
                return runner.run(_show(programme))
            if programme.has_runner:
                return runner.run(_run_agents(programme))
            return runner.run(_give(programme))
    except UserMistake as mistake:
        raise wrong_story(programme.story, mistake) from mistake


def _crews() -> CrewSettings | None:
    """The user's model, if the environment names one. The demo reads no settings file. Raises Misconfigured."""
    environment = click.get_current_context().obj.environment
    given = read_variables_with_defaults(environment)
    if given["ECOS_LLM"] == EXTRACTIVE:
        return None
    crews = read_crew_settings(given, environment)
    _tell(f"Model    {crews.model.name}, from ECOS_LLM. Its budgets start at zero here.")
    return replace(crews, background=False)


async def _show(programme: DemoOptions) -> int:
    """Print the addresses, load the showcase, and serve it until Ctrl-C."""
    stop = create_stop_event()
    story = read_story(programme.story)
    with _folder(programme.keep) as folder:
        variant = Variant(dashboard=True, crews=programme.crews)
        async with demo_run(story, folder, programme.port, variant) as audience:

            async def serve() -> None:
                with _announced(programme, folder, audience) as ready:
                    _tell(f"{showcase.invitation(audience)}\nLoading…")
                    await showcase.load(audience, story.acts)
                    ready()
                    _tell("Ready. Ctrl-C ends it.")
                    await audience.bot.broken()

            await _unless(stop, serve())
    return 0


async def _give(programme: DemoOptions) -> int:
    """Play and audit a story, and return the exit code. Raises UserMistake if the story is wrong."""
    stop = create_stop_event()
    story = read_story(programme.story)
    began = time.monotonic()
    with _folder(programme.keep) as folder:
        peace = await _unless(stop, _calm(programme, story, folder / "calm"))
        if peace is None:
            return INTERRUPTED
        calm, amiss = peace
        sabotage = Sabotage(programme.sabotage) if programme.sabotage else None
        scenes = tuple(as_written(story))
        chaos = None
        if programme.chaos is not None:
            scenes = tuple(in_haste(story))
            chaos = Chaos(programme.chaos, len(scenes))
        variant = Variant(
            sabotage=sabotage,
            chaos=chaos,
            replicas=programme.replicas,
            dashboard=not programme.once,
            pbft=programme.pbft,
            poll=programme.poll,
            crews=programme.crews,
        )
        async with demo_run(story, folder, programme.port, variant) as audience:
            doubted = sabotage is not None or chaos is not None
            team = Team(audience, _tell, not programme.once) if programme.has_team else None
            failures = await _unless(stop, _play(audience, scenes, team, doubted=doubted))
            if failures is None:
                return INTERRUPTED if programme.once else 0
            failures = (*amiss, *failures)
            if sabotage is not None and sabotage.victim is None:
                failures = (*failures, f"{sabotage.name} found nothing to break in this story")
            report = reckon(audience, story, folder, failures, calm)
            seconds = time.monotonic() - began
            show = report.as_json if wants_json() else report.as_table
            click.echo(show(seconds))
            if not programme.once:
                with _announced(programme, folder, audience) as ready:
                    ready()
                    _tell(dashboard_line(audience.run.dashboard, audience.world.store))
                    _tell(team.invitation() if team and team.tokens else audience.open())
                    await _unless(stop, audience.bot.broken())
    return 0 if report.holds else 1


async def _run_agents(programme: DemoOptions) -> int:
    """Play and audit a story of ``ecos run``, and return the exit code."""
    stop = create_stop_event()
    story = read_story(programme.story)
    began = time.monotonic()
    poll = programme.poll or (PollAs.TOKEN if programme.has_laptop else None)
    variant = Variant(dashboard=not programme.once, poll=poll, crews=programme.crews)
    with _folder(programme.keep) as folder, ExitStack() as stack:
        async with run_lab(folder, story, variant, programme.port) as lab:
            audience = lab.stage
            plan, introduction = _choose_script(programme, lab)
            _tell(introduction)
            if not programme.once:
                mark_ready = stack.enter_context(_announced(programme, folder, audience))
                mark_ready()
                if not programme.is_night:
                    page = page_of(audience.world.store, lab.issue(PLAN), audience.box.url)
                    _tell(f"Look at  {page}")
                _tell(dashboard_line(audience.run.dashboard, audience.world.store))
                logs = f"run logs {shell_quote('shop/db#2')} --folder {shell_quote(str(lab.folder / MACHINE))}"
                _tell(
                    f"Try      {format_command_line('run status')}\n         {format_command_line(logs)}"
                )
            failures = await _unless(stop, plan.play())
            if failures is None:
                return INTERRUPTED if programme.once else 0
            report = reckon(audience, story, folder, failures)
            report = replace(report, group=report.group | plan.figures())
            show = report.as_json if wants_json() else report.as_table
            click.echo(show(time.monotonic() - began))
            if not programme.once:
                _tell("The pages stay open. Ctrl-C ends it.")
                await _unless(stop, audience.bot.broken())
    return 0 if report.holds else 1


def _choose_script(
    programme: DemoOptions, lab: Lab
) -> tuple[Plan | night.Night | together.Together, str]:
    """Return what plays the story, and the words that say which parts are scripted."""
    if programme.is_night:
        return night.Night(lab, _tell), night.SCRIPTED
    if programme.is_together:
        return together.Together(lab, _tell, not programme.once), together.SCRIPTED
    return Plan(lab, _tell, not programme.once), SCRIPTED


def _announced(
    programme: DemoOptions, folder: Path, audience: DemoRun
) -> AbstractContextManager[Callable[[], object]]:
    demo = Demo(str(folder.absolute()), audience.box.url, str(programme.story.absolute()))
    return announced(click.get_current_context().obj.environment, demo)


async def _calm(
    programme: DemoOptions, story: Story, folder: Path
) -> tuple[Projection | None, tuple[str, ...]]:
    """The result of the story without faults, and its failures, if there is anything to compare."""
    if not programme.compares:
        return None, ()
    variant = Variant(poll=programme.poll, crews=programme.crews)
    async with demo_run(story, folder, programme.port, variant) as audience:
        failures = await _play(audience, tuple(as_written(story)))
        return projection_of(audience, folder), tuple(f"the calm play: {one}" for one in failures)


async def _play(
    audience: DemoRun, scenes: tuple[Scene, ...], team: Team | None = None, *, doubted: bool = False
) -> tuple[str, ...]:
    """Play all acts, and wait after each scene until nothing is left to do. Returns what failed.

    ``doubted``: if an act is impossible, the sabotage or the injected faults may be the cause, and not the story.
    """
    try:
        await audience.rest()
        if team is not None:
            await team.gather(act for scene in scenes for act in scene)
            await _arm(audience)
            failures = await team.play()
            await _finish(audience)
            return failures
        cast = Cast(audience, lambda line: _tell(f"    {line}"))
        for number, scene in enumerate(scenes, start=1):
            began = time.monotonic()
            if audience.chaos is not None:
                audience.chaos.enter(number)
            if number == (len(scenes) + 1) // 2:
                await _arm(audience)
            for act in scene:
                await cast.perform(act)
            await audience.rest()
            count = f"{number:>{len(str(len(scenes)))}}/{len(scenes)}"
            _tell(f"{count}  {_describe(scene):<36} {time.monotonic() - began:5.2f} s")
        await _finish(audience)
    except (Outage, BrokenInvariant, Misconfigured, apsw.Error) as stuck:
        return (str(stuck),)
    except UserMistake as refused:
        if not doubted:
            raise
        return (str(refused),)
    return ()


async def _arm(audience: DemoRun) -> None:
    if audience.group is not None:
        await audience.group.arm()


async def _finish(audience: DemoRun) -> None:
    if audience.group is not None:
        await audience.group.finish()
        await audience.rest()


def _describe(scene: Scene) -> str:
    first = scene[0]
    more = len(scene) - 1
    return f"{first.by}: {first.verb} {first.subject}" + (f" and {more} more" if more else "")


async def _unless(stop: asyncio.Event, work: Coroutine[Any, Any, Result]) -> Result | None:
    """The result of ``work``; ``None`` if ``stop`` was set first."""
    working = asyncio.create_task(work)
    stopping = asyncio.create_task(stop.wait())
    await asyncio.wait({working, stopping}, return_when=asyncio.FIRST_COMPLETED)
    stopping.cancel()
    if working.done():
        return working.result()
    working.cancel()
    await asyncio.gather(working, return_exceptions=True)
    return None


@contextmanager
def _folder(keep: str | None) -> Iterator[Path]:
    """The folder for ledger and journal. Raises Misconfigured if it has some already: they are never overwritten."""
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
        why = error.strerror
        raise Misconfigured(
            f"--keep: cannot make the folder {folder} ({why}), name another"
        ) from None
    yield folder
    _tell("Kept. Read it with: " + format_command_line("status", ECOS_DATA_DIR=keep))


def _tell(line: str) -> None:
    click.echo(line, err=True)
