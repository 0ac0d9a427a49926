"""``ecos brief``: prints at most seven things that need a person. It changes nothing."""

from collections.abc import Mapping, Sequence
from copy import replace
from typing import TypedDict

import click

from bot.basics.vocabulary import DAY, Instant, IssueRef
from bot.cli.client.ledger import open_ledger_view
from bot.cli.client.service import fetch_bot_report, find_present_time, find_staleness, read_live_facts
from bot.cli.output.formatting import parse_since_option, print_safe_text, show_result, wants_json, warn_if_stale
from bot.cli.output.markdown import show_table
from bot.cli.output.times import format_duration, format_output_time, localize_times
from bot.cli.plans.github_wait import print_wait_for_github
from bot.cli.plans.running_programs import print_gateway_outages
from bot.cli.terminal import json_option, pass_environment
from bot.config.folder import get_sleeps_path
from bot.config.variables import get_data_dir
from bot.features.agents.runs.turn import TurnCause
from bot.features.oversight.awareness.need_texts import describe_entry, find_entry_step
from bot.features.oversight.awareness.needs import Entry, collect_needs, list_advice, select_brief_entries
from bot.features.oversight.awareness.next_step.wording import StepDescription, describe_step
from bot.features.oversight.awareness.ranking import format_silence_command, list_signals, list_silences
from bot.features.oversight.awareness.signal import FIGURE_NAMES
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import format_minute
from bot.orchestrator.why.waits import describe_wait_for_github
from bot.state.views import get_issue_ref
from bot.system.clock import wall_clock
from bot.system.sleeps import Sleep, load_sleeps
from bot.text.advice import fit_on_one_line


@click.command("brief")
@click.option(
    "--since",
    metavar="[TIME]",
    is_flag=False,
    flag_value="1d",
    help="Show only what began since TIME, such as 2026-11-05 or 7d. Without TIME, one day.",
)
@click.option("--all", "everything", is_flag=True, help="List every reminder, not only the most urgent ones.")
@json_option("Print JSON, with all evidence.")
@pass_environment
def brief_command(environment: Mapping[str, str], since: str | None, everything: bool) -> None:
    """List at most seven things that need a person, the most urgent first.

    Each begins with its kind, such as review or stale. `ecos silence stale ITEM for 14d` hides that reminder
    for two weeks. docs/reference/plans.md explains the kinds.
    """
    with open_ledger_view(environment) as ledger:
        now = ledger.state.recorded_at
        start = Instant(0) if since is None else parse_since_option(since, now)
        report = fetch_bot_report(environment)
        present = find_present_time(report, ledger.state)
        audience = replace(ledger.build_audience(), now=present)
        if now and wall_clock() - present > DAY:
            print_safe_text(f"As of {localize_times(format_minute(now))}, the time of the newest event.", err=True)
        staleness = find_staleness(report, ledger.state)
        warn_if_stale(staleness)
        all_signals = list_signals(audience)
        entries = collect_needs(all_signals, audience, read_live_facts(report))
        entries += list_advice(all_signals)
        entries = [entry for entry in entries if entry.since is None or entry.since >= start]
        lines = [(entry, 0) for entry in entries] if everything else select_brief_entries(entries)
        silence_count = len(list_silences(audience))
        sleeps = _list_sleeps(environment, Instant(wall_clock() - DAY) if since is None else start)
        if wants_json():
            data = [_build_json_entry(entry, similar_count, audience) for entry, similar_count in lines]
            show_result(
                {
                    "as_of": now,
                    "signals": len(entries),
                    "silences": silence_count,
                    "lines": data,
                    "stale": staleness,
                    "rate_limit": describe_wait_for_github(report),
                    "sleeps": [sleep._asdict() for sleep in sleeps],
                }
            )
        elif lines:
            _show_entries(lines, audience)
        else:
            print_safe_text("Nothing new needs a person." if since else "Nothing needs a person.")
        print_gateway_outages(ledger, report)
        print_wait_for_github(report)
        if sleeps and not wants_json():
            print_safe_text(_describe_sleeps(sleeps), err=True)
        if silence_count and not wants_json():
            print_safe_text(f"Silences in force: {silence_count}.\n  List them: `ecos silenced`", err=True)


def _list_sleeps(environment: Mapping[str, str], since: Instant) -> list[Sleep]:
    sleeps = load_sleeps(get_sleeps_path(get_data_dir(environment)))
    return [sleep for sleep in sleeps if sleep.ended >= since]


def _describe_sleeps(sleeps: Sequence[Sleep]) -> str:
    total = format_duration(sum(sleep.ended - sleep.began for sleep in sleeps) // 1000)
    amount = f"{len(sleeps)} times, for {total} in all" if len(sleeps) > 1 else f"for {total}"
    period = f"between {format_minute(sleeps[0].began)} and {format_minute(sleeps[-1].ended)}"
    return localize_times(f"This machine slept {amount}, {period}. Work waits while it sleeps.")


def _show_entries(entries: Sequence[tuple[Entry, int]], audience: Audience) -> None:
    """Print ``entries``, each with its number of omitted ones: as a table on a terminal, and one a line in a pipe."""
    rows: list[tuple[str, str, str]] = []
    piped_lines = []
    for entry, more in entries:
        since = format_output_time(entry.since, "%Y-%m-%d") if entry.since else ""
        first_line, *other_lines = describe_entry(entry, audience, more, in_lines=True).split("\n")
        rows.append((entry.rule, since, first_line))
        rows += (("", "", line) for line in other_lines if line)
        piped_lines.append(
            _format_piped_line(entry.rule, since, fit_on_one_line(str(describe_entry(entry, audience, more))))
        )
    show_table(("kind", "since", "what"), rows, "\n".join(piped_lines))


def _format_piped_line(rule: str, since: str, text: str) -> str:
    """Return a row as plain text. A row without a date has spaces in its place."""
    since_text = f"since {since}" if since else ""
    return f"{rule:13}  {since_text:16}  {text}"


class ReminderJson(TypedDict):
    """A line of the brief as ``--json`` prints it."""

    rule: str
    item: IssueRef | None
    since: Instant | None
    evidence: list[IssueRef | None]
    cause: TurnCause | None
    figures: dict[str, int]
    text: str
    more: int
    """The number of similar reminders that have no line."""
    silence: str | None
    """The command that hides it."""
    next_step: StepDescription | None
    """The next step of a plan or pull request that is to be reviewed or merged."""


def _build_json_entry(entry: Entry, more: int, audience: Audience) -> ReminderJson:
    state = audience.state
    signal = entry.signal
    evidence = signal.evidence if signal else entry.pulls or [turn.item for turn in entry.turns[1:]]
    step = find_entry_step(entry, audience)
    return {
        "rule": entry.rule,
        "item": get_issue_ref(state, entry.item) if entry.item else None,
        "since": entry.since,
        "evidence": [get_issue_ref(state, item) for item in evidence],
        "cause": entry.turns[0].cause if entry.turns else None,
        "figures": dict(zip(FIGURE_NAMES[signal.rule], signal.figures, strict=True)) if signal else {},
        "text": fit_on_one_line(str(describe_entry(entry, audience))),
        "more": more,
        "silence": format_silence_command(signal, audience) if signal else None,
        "next_step": describe_step(step, audience, audience.language) if step else None,
    }
