"""The subcommands of ``ecos run``, which show and control the agent runs from any terminal."""

import json
import re
import time
from collections.abc import Container, Iterator, Mapping
from math import isnan
from pathlib import Path
from typing import Any, get_args

import click

from bot.basics.errors import Misconfigured, UserMistake
from bot.basics.vocabulary import Language
from bot.cli.agents.run_check import check_command
from bot.cli.agents.runner_folder import locate_runner_folder
from bot.cli.client import remote
from bot.cli.client.loopback import send_operator_request
from bot.cli.operations import build_operation_arguments, show_and_get_exit_code
from bot.cli.output.activities import describe_activity, name_job_purpose
from bot.cli.output.formatting import (
    format_count,
    print_safe_text,
    show_json,
    show_result,
    strip_punctuation,
    wants_json,
)
from bot.cli.output.markdown import show_markdown, show_table
from bot.cli.output.times import localize_times
from bot.cli.terminal import json_option, pass_settings
from bot.config.variables import SANDBOX_COMMAND, is_in_sandbox
from bot.features.agents.runs.comment.feature import TEXTS
from bot.record.plain import to_plain
from bot.runner.agents.log import LogReader
from bot.runner.agents.profiles import load_profiles
from bot.runner.folder import Folder
from bot.runner_api import runs
from bot.runner_api.operations import LIST, SET
from bot.runner_api.run_listing import List, ProfileRow, RunningJob, RunRow, Set
from bot.text.advice import indent_commands

_HELP_BY_LIMIT = {
    "slots": "The most agents that each runner runs at a time.",
    "attempts": "The most attempts that agents may use on one issue.",
    "minutes": "The most minutes that agents may use on one issue.",
    "dollars": "The most dollars that agents may use on one issue.",
    "daily_attempts": "The most attempts that agents may use in one day (UTC).",
    "daily_minutes": "The most minutes that agents may use in one day (UTC).",
    "daily_dollars": "The most dollars that agents may use in one day (UTC).",
    "slots_per_repository": "The most agents that work in one repository at a time.",
    "open_pull_requests": "Start no new issue while this many pull requests wait for review.",
}
_EXHAUSTIBLE_LIMITS = ("attempts", "turns", "minutes", "dollars")
"""The values of a run's ``needs`` which mean that it has used up a limit. ``ecos run retry`` releases these runs."""
_LIMIT_OPTION_NAMES = [name.replace("_", "-") for name in get_args(runs.LimitName)]

folder_option = click.option(
    "--folder",
    type=click.Path(file_okay=False, path_type=Path),
    help="The folder for clones, workspaces and logs, in place of your state folder.",
)


@click.command("status", short_help="List profiles with their limits, and runs.")
@json_option()
@pass_settings
def status_command(environment: Mapping[str, str]) -> None:
    """List the profiles with their limits and today's use, and the runs of open issues."""
    listing = remote.call_operation(environment, LIST, List())
    if wants_json():
        show_json({"profiles": to_plain(listing.profiles), "runs": to_plain(listing.runs)})
        return
    scripts = _find_scripts(environment)
    lines = (
        line
        for row in listing.profiles
        for line in _render_profile(row, scripts, is_sandbox=is_in_sandbox(environment))
    )
    start = SANDBOX_COMMAND if is_in_sandbox(environment) else "ecos run"
    print_safe_text("\n".join(lines) or f"No runner has started yet.\n  Start one: `{start} --agent PROFILE`")
    if listing.runs:
        print_safe_text("")
        with_reviews = any(row.review_seconds for row in listing.runs)
        reviews = ["of which reviews"] if with_reviews else []
        header = ("item", "agent", "attempts", "minutes", "cost", *reviews, "pull request", "state")
        show_table(header, [_format_run_row(row, with_reviews=with_reviews) for row in listing.runs])


def _find_scripts(environment: Mapping[str, str]) -> set[str]:
    """Return the names of this machine's scripts. If the profiles have a mistake, `ecos up` starts none."""
    try:
        return {name for name, profile in load_profiles(None, environment).items() if profile.script}
    except Misconfigured:
        return set()


def _render_profile(row: ProfileRow, scripts: Container[str] = (), *, is_sandbox: bool = False) -> Iterator[str]:
    """Yield the lines that show a profile's state, its use today and its limits."""
    state = "paused" if row.paused else f"{row.running - row.reviewing_own} running"
    # The planning of a split is booked as a review.
    if (reviewing := row.reviewing - row.is_planning) > 0:
        state += f", {reviewing} reviewing"
    if row.jobs:
        state += f", {format_count(len(row.jobs), 'other job')}"
    limits = (
        f"{name.replace('_', '-')} {value:g}" for name, value in to_plain(row.limits).items() if value is not None
    )
    cost = f", {_format_cost(row)}" if row.dollars else ""
    yield f"{row.name}: {state}{', and planning a split' if row.is_planning else ''}"
    if row.obstacle:
        yield from (f"  {line}" for line in indent_commands(localize_times(row.obstacle)).split("\n"))
    yield f"  today: {format_count(row.attempts, 'attempt')}, {row.seconds / 60:.0f} min{cost}"
    if row.review_seconds:
        yield f"  of which reviews: {_format_reviews(row)}"
    yield f"  limits: {', '.join(limits) or 'none'}"
    if row.reached_daily_limit:
        option = row.reached_daily_limit.replace("_", "-")
        yield (
            f"  limit reached: {option}. No agent starts before midnight UTC.\n"
            f"    Raise it: `ecos run set {row.name} --{option} N`"
        )
    yield f"  runner: {_describe_runner_state(row, is_script=row.name in scripts, is_sandbox=is_sandbox)}"


def _describe_runner_state(row: ProfileRow, *, is_script: bool, is_sandbox: bool) -> str:
    if row.running or row.reviewing:
        return "busy"
    if row.jobs:
        return f"busy with {', '.join(map(_name_job, row.jobs))}"
    if row.refusal and not row.is_asking:
        return f"refused: {row.refusal}."
    if row.review_seconds and not (row.attempts or row.is_asking):
        return "not connected. Reviews need no runner of their own."
    if not row.is_asking and is_sandbox:
        return "idle" if is_script else f"not connected\n    Start it anew: `{SANDBOX_COMMAND} --agent {row.name}`"
    if not row.is_asking:
        command = f"`ecos run` with the token of {row.name}" if row.has_token else f"`ecos run --agent {row.name}`"
        if is_script:
            return f"idle. `ecos up` starts this script when it has work.\n    Start it without `ecos up`: {command}"
        return f"not connected\n    Start one: {command}"
    if row.obstacle or row.reached_daily_limit:
        return "connected, but blocked for the reason above"
    return "waits for work"


def _name_job(job: RunningJob) -> str:
    purpose = name_job_purpose(job.kind)
    return f"{job.item} ({purpose})" if job.item else purpose


def _format_cost(row: ProfileRow | RunRow) -> str:
    """Return the row's dollars, with the part that is only assumed because an agent reported no cost."""
    assumed = f" (${row.assumed_dollars:.2f} assumed)" if row.assumed_dollars else ""
    return f"${row.dollars:.2f}{assumed}"


def _format_reviews(row: ProfileRow | RunRow) -> str:
    cost = f", ${row.review_dollars:.2f}" if row.review_dollars else ""
    return f"{row.review_seconds / 60:.0f} min{cost}" if row.review_seconds else ""


def _describe_last_ending(row: RunRow) -> str:
    """Say how the last attempt ended, in the same words as the run's comment on GitHub and the dashboard."""
    if not row.ending:
        return ""
    return str(TEXTS[Language.ENGLISH].result(ending=row.ending, is_repair=bool(row.repairs)))


def _describe_run_state(row: RunRow) -> str:
    """Return a phrase that says whether the agent is running, whether a person is needed, or how the last
    attempt ended.
    """
    if row.slot:
        slot = row.slot.rpartition("-")[2]
        return f"slot {slot}, {describe_activity(row.activity)}" if row.activity else f"running in slot {slot}"
    if row.needs == "stopped":
        return f"stopped until `ecos release '{row.item}'`"
    last_ending = _describe_last_ending(row)
    return f"needs a person: {runs.HOLD_REASON_TEXTS.get(row.needs, last_ending)}" if row.needs else last_ending


def _format_attempts(row: RunRow) -> str:
    """Count the attempts as the dashboard and the run's comment do, where a repair is an attempt too."""
    repairs = f" ({format_count(row.repairs, 'repair')})" if row.repairs else ""
    return f"{row.last_attempt}{repairs}"


def _format_run_row(row: RunRow, *, with_reviews: bool) -> tuple[str, ...]:
    return (
        *(row.item, row.profile, _format_attempts(row), f"{row.seconds / 60:.0f}"),
        _format_cost(row) if row.dollars else "",
        *([_format_reviews(row)] if with_reviews else []),
        row.pull_request or "",
        _describe_run_state(row),
    )


def _update_profile(environment: Mapping[str, str], **change: Any) -> None:
    """Have the bot change a profile's limits or its pause, and print the updated profile."""
    request = build_operation_arguments(Set, change)
    row = remote.call_operation(environment, SET, request)
    show_result(to_plain(row), _render_profile(row, _find_scripts(environment)))


class FloatRangeWithoutNan(click.FloatRange):
    """A range of floats that also rejects ``nan``, which click accepts as being in every range."""

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> float:
        amount = float(super().convert(value, param, ctx))
        if isnan(amount):
            self.fail(f"{value} is not a number.", param, ctx)
        return amount


def _build_limit_option(name: str) -> click.Option:
    is_fractional = name.endswith(("minutes", "dollars"))
    maximum = runs.MAX_SLOTS if name == "slots" else 1_000_000
    per_issue = name in ("attempts", "minutes", "dollars")
    minimum = 0.001 if per_issue else 0
    value_type = FloatRangeWithoutNan(minimum, maximum) if is_fractional else click.IntRange(int(per_issue), maximum)
    return click.Option([f"--{name.replace('_', '-')}"], type=value_type, metavar="N", help=_HELP_BY_LIMIT[name])


@click.command(
    "set",
    params=[*map(_build_limit_option, _HELP_BY_LIMIT)],
    short_help="Change a profile's number of agents and its limits.",
)
@click.argument("profile")
@click.option(
    "--unset",
    type=click.Choice(_LIMIT_OPTION_NAMES),
    metavar="LIMIT",
    multiple=True,
    help="Set this limit back to the value in the profile's file.",
)
@json_option()
@pass_settings
def set_command(
    environment: Mapping[str, str], /, profile: str, unset: tuple[str, ...], **limits: float | None
) -> None:
    """Change the slots and limits of PROFILE, also while it runs. They override the profile's file and --slots."""
    if not unset and all(value is None for value in limits.values()):
        raise click.UsageError("Name what to change, such as --slots 4")
    names = tuple(name.replace("-", "_") for name in unset)
    _update_profile(environment, profile=profile, limits=limits, unset=names)


@click.command("pause", short_help="Stop a profile's agents, and start no more.")
@click.argument("profile")
@json_option()
@pass_settings
def pause_command(environment: Mapping[str, str], profile: str) -> None:
    """Stop the agents of PROFILE, and start no more. Their work is kept."""
    _update_profile(environment, profile=profile, paused=True)


@click.command("resume", short_help="Let a paused profile start agents again.")
@click.argument("profile")
@json_option()
@pass_settings
def resume_command(environment: Mapping[str, str], profile: str) -> None:
    """Let the agents of PROFILE start again now, after a pause or while ecos waits after a failure."""
    _update_profile(environment, profile=profile, paused=False)


@click.command("retry", short_help="Release all issues that failed attempts have put on hold.")
@click.argument("profile")
@json_option()
@pass_settings
def retry_command(environment: Mapping[str, str], profile: str) -> None:
    """Resume PROFILE, and let agents try again the issues on which its failures have used up a limit.

    Each of these issues gets its attempts, repairs, time and money anew. An issue still waits for you if an agent
    asked a question, if its pull request was rejected, or if a person stopped it.
    """
    remote.call_operation(environment, SET, build_operation_arguments(Set, {"profile": profile, "paused": False}))
    listing = remote.call_operation(environment, LIST, List())
    items_on_hold = [row.item for row in listing.runs if row.profile == profile and row.needs in _EXHAUSTIBLE_LIMITS]
    released = []
    for item in items_on_hold:
        answer = send_operator_request(environment, {"words": ["release", item]})
        if not answer.get("done"):
            raise UserMistake(f"{item} was not released: {answer.get('text', '')}")
        released.append(item)
    lines = [f"Released {item}" for item in released]
    show_result({"released": released}, lines or [f"No failure of {profile} holds an issue."])


@click.command("stop", short_help="Stop the agent on an issue.")
@click.argument("item")
@json_option()
@pass_settings
def stop_command(environment: Mapping[str, str], item: str) -> int:
    """Stop the agent that works on the issue ITEM.

    No agent starts on that issue again until you run `ecos release ITEM`.
    """
    answer = send_operator_request(environment, {"words": ["stop", item]})
    reply = {"ok": bool(answer.get("done")), "message": answer.get("text", "")}
    return show_and_get_exit_code(reply, lambda _: show_markdown(str(reply["message"])))


@click.command("logs", short_help="Print what the agent and the tests wrote for an issue.")
@click.argument("item")
@click.option("-f", "--follow", is_flag=True, help="Keep printing new output as it arrives.")
@folder_option
@json_option("Print each line as one JSON string.")
@pass_settings
def logs_command(environment: Mapping[str, str], item: str, follow: bool, folder: Path | None) -> None:
    """Print what the agent, the set-up and the tests wrote for ITEM on this machine."""
    runner_folder = locate_runner_folder(environment, folder)
    log = LogReader(runner_folder.get_issue_files(_find_logged_issue(runner_folder, item)).log)
    while True:
        if lines := log.read_new_lines():
            click.echo("\n".join(map(json.dumps, lines) if wants_json() else lines))
        if not follow:
            return
        time.sleep(0.2)


def _find_logged_issue(folder: Folder, item: str) -> str:
    """Return the full name of the one issue with logs in ``folder`` that ``item`` refers to. Raises UserMistake.

    The name is resolved without the bot, which need not be running.
    """
    name = re.sub(r"^https?://[^/]+/(.+)/issues/([0-9]+).*", r"\1#\2", strip_punctuation(item).lower())
    if name.isdigit():
        name = f"#{name}"
    logged = folder.list_issues_with_logs()
    suffix = name if name.startswith("#") else f"/{name}"
    matches = [issue for issue in logged if f"/{issue}".endswith(suffix)]
    if len(matches) > 1:
        raise UserMistake(f"{item} may be {' or '.join(matches)}: name one")
    if not matches:
        others = f"There are logs of {', '.join(logged[:10])}" if logged else "It has no logs"
        advice = "If the work was done elsewhere, run this on the runner's machine."
        raise UserMistake(f"No agent has run for {item} in {folder.root}. {others}. {advice}")
    return matches[0]


CONTROL_COMMANDS = (
    status_command,
    check_command,
    logs_command,
    set_command,
    pause_command,
    resume_command,
    retry_command,
    stop_command,
)
