"""``ecos demo``: shows ecos on a simulated GitHub, or plays a story there and checks the result.

This module only connects the parts and prints; the audit decides what is correct.
"""

import asyncio
import logging
from copy import replace
from typing import Any

import click
import structlog

from bot.basics.errors import Misconfigured, UserMistake
from bot.cli.lab.demo_play import (
    DemoOptions,
    play_and_audit,
    play_and_audit_runner_story,
    print_to_stderr,
    serve_showcase,
)
from bot.cli.lab.stories import (
    AUDITED_STORY,
    SHOWCASE_STORY,
    TEAM_STORY,
    build_story_error,
    resolve_story_path,
)
from bot.cli.output.formatting import wants_json
from bot.cli.terminal import json_option
from bot.config.crews import read_crew_settings
from bot.config.variables import read_variables_with_defaults
from bot.crews.settings import EXTRACTIVE, CrewSettings
from bot.lab.demo.polling import PollAs
from bot.lab.demo.sabotage import NAMES
from bot.system.event_loop import new_event_loop
from bot.system.terminal import WINDOWS

DEFAULT_PORT = 8029


@click.command("demo")
@click.option("--once", is_flag=True, help="Play the story, check the result, and exit.")
@json_option("Print the result of the final check as one JSON object.")
@click.option(
    "--story",
    metavar="FILE",
    help="Play `ecosystem`, `agents`, `run`, `together`, `night`, `github`, `first` or a file.",
)
@click.option(
    "--sabotage", type=click.Choice(NAMES), help="Break ecos on purpose, to see that the final check notices it."
)
@click.option("--chaos", type=int, metavar="SEED", help="Inject faults, and compare the results.")
@click.option(
    "--replicas",
    type=click.Choice((1, 3, 5)),
    default=1,
    help="Run this many replicas of the bot, and kill their leader during the story.",
)
@click.option("--pbft", is_flag=True, help="Run four replicas and an executor, and let one lie.")
@click.option(
    "--poll",
    type=click.Choice([way.value for way in PollAs]),
    is_flag=False,
    flag_value=PollAs.TOKEN.value,
    help="Send no webhooks: ecos polls with a maintainer's token, or as the App.",
)
@click.option(
    "--port",
    type=click.IntRange(0, 65_535),
    default=DEFAULT_PORT,
    help="Listen on this port, or on a later one if it is taken.",
)
@click.option("--keep", metavar="FOLDER", help="Keep the demo's database and journal in this folder.")
def demo_command(**chosen: Any) -> int:
    """Try ecos on a simulated GitHub with 22 repositories, from a sentence to a merge.

    With other options than --port and --keep, it plays a story act by act, by default `ecosystem`, and checks the
    result. It then exits with 0 only if everything is as the story expects.

    If ECOS_LLM is set in the environment, that model makes the drafts.
    """
    is_fault_free = chosen["chaos"] is None and chosen["replicas"] == 1 and not chosen["pbft"]
    is_plain_demo = is_fault_free and not (chosen["once"] or wants_json() or chosen["sabotage"] or chosen["poll"])
    story = resolve_story_path(chosen["story"] or (SHOWCASE_STORY if is_plain_demo else AUDITED_STORY))
    poll = chosen["poll"] and PollAs(chosen["poll"])
    resolved: dict[str, Any] = {"story": story, "poll": poll, "crews": _read_demo_crew_settings()}
    options = DemoOptions(**(chosen | resolved))
    level = logging.WARNING if is_fault_free and not options.is_github_story else logging.CRITICAL
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(level))
    logging.disable(level - 1)  # libraries too: a bot without power has errors everywhere
    if options.is_github_story:
        _check_github_story_options(options, is_fault_free=is_fault_free)
    if options.has_team and options.chaos is not None:
        raise click.UsageError(
            f"--chaos compares two plays, and those of `{TEAM_STORY}` differ in who does what: choose another story"
        )
    if options.has_runner and (options.sabotage or not is_fault_free):
        raise click.UsageError(
            f"`{options.story.stem}` plays in real time on one replica: "
            "leave out --chaos, --sabotage, --replicas and --pbft."
        )
    if WINDOWS and (options.pbft or options.replicas > 1):
        raise Misconfigured("--replicas and --pbft need Linux or macOS: leave them out, or use WSL")
    if options.pbft and options.replicas > 1:
        raise click.UsageError("--pbft always runs four replicas: leave out --replicas.")
    if (options.replicas > 1 or options.pbft) and options.poll:
        raise click.UsageError("--poll works with one replica: leave out --replicas and --pbft.")
    if (options.replicas > 1 or options.pbft) and (options.sabotage or options.chaos is not None):
        raise click.UsageError(
            "--chaos and --sabotage work with one replica; `ecos simulate` injects faults into a group."
        )
    try:
        with asyncio.Runner(loop_factory=new_event_loop) as runner:
            if is_plain_demo and story.resolve() == resolve_story_path(SHOWCASE_STORY).resolve():
                return runner.run(serve_showcase(options))
            if options.has_runner:
                return runner.run(play_and_audit_runner_story(options))
            return runner.run(play_and_audit(options))
    except UserMistake as mistake:
        raise build_story_error(options.story, mistake) from mistake


def _check_github_story_options(options: DemoOptions, *, is_fault_free: bool) -> None:
    if options.sabotage or options.poll or not is_fault_free:
        raise click.UsageError(
            f"`{options.story.stem}` always plays with webhooks and three replicas: "
            "leave out --chaos, --sabotage, --replicas, --pbft and --poll."
        )
    if WINDOWS:
        raise Misconfigured(f"the replicas of `{options.story.stem}` need Linux or macOS: play `together`, or use WSL")


def _read_demo_crew_settings() -> CrewSettings | None:
    """Return the crew settings for the user's language model, or None if the environment names no model.

    The demo reads no settings file. Raises Misconfigured if the settings are invalid.
    """
    environment = click.get_current_context().obj.environment
    variables = read_variables_with_defaults(environment)
    if variables["ECOS_LLM"] == EXTRACTIVE:
        return None
    crews = read_crew_settings(variables, environment)
    print_to_stderr(f"Model    {crews.model.name}, from ECOS_LLM. Its budgets start at zero here.")
    return replace(crews, background=False)
