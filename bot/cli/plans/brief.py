"""``ecos brief``: at most seven lines on what needs a person. It only reads."""

from collections.abc import Mapping

import click

from bot.cli.client.ledger import opened
from bot.cli.client.service import bot_report, find_staleness
from bot.cli.output.formatting import read_since, show, show_result, wants_json, warn_if_stale
from bot.cli.output.markdown import show_table
from bot.cli.terminal import json_option, pass_environment
from bot.features.awareness.needs import (
    Entry,
    collect_needs,
    describe_entry,
    list_advice,
    select_brief_entries,
)
from bot.features.awareness.ranking import format_silence_command, list_signals, list_silences
from bot.features.awareness.signal import FIGURE_NAMES
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import format_day, format_minute
from bot.state.views import get_issue_ref
from bot.system.clock import wall_clock
from bot.vocabulary import DAY, Instant


@click.command("brief")
@click.option(
    "--since",
    metavar="[TIME]",
    is_flag=False,
    flag_value="1d",
    help="Only what began since then, such as 2026-11-05 or 7d. Alone: 1d.",
)
@click.option("--all", "everything", is_flag=True, help="A line for each signal.")
@json_option("Print JSON, with all evidence.")
@pass_environment
def brief_command(environment: Mapping[str, str], since: str | None, everything: bool) -> None:
    """Say in at most seven lines what needs a person, the most urgent first.

    Each line begins with its rule. `ecos silence RULE ITEM for 14d` hides it. docs/plans.md explains the rules.
    """
    with opened(environment) as known:
        audience = known.audience()
        now = known.state.recorded_at
        start = Instant(0) if since is None else read_since(since, now)
        if now and wall_clock() - now > DAY:
            show(f"As of {format_minute(now)}, when the log ends.", err=True)
        staleness = find_staleness(bot_report(environment), known.state)
        warn_if_stale(staleness)
        found = list_signals(audience)
        entries = collect_needs(found, audience) + list_advice(found)
        entries = [entry for entry in entries if entry.since is None or entry.since >= start]
        lines = [(entry, 0) for entry in entries] if everything else select_brief_entries(entries)
        quiet = len(list_silences(audience))
        if wants_json():
            data = [_build_data(entry, more, audience) for entry, more in lines]
            show_result(
                {
                    "as_of": now,
                    "signals": len(entries),
                    "silences": quiet,
                    "lines": data,
                    "stale": staleness,
                }
            )
        elif lines:
            rows = [_build_row(entry, more, audience) for entry, more in lines]
            piped = "\n".join(f"{rule:13}  since {since}  {text}" for rule, since, text in rows)
            show_table(("rule", "since", "what"), rows, piped)
        else:
            show("Nothing new needs a person." if since else "Nothing needs a person.")
        if quiet and not wants_json():
            show(f"Silences in force: {quiet}. `ecos silenced` lists them.", err=True)


def _build_row(entry: Entry, more: int, audience: Audience) -> tuple[str, str, str]:
    since = format_day(entry.since) if entry.since else "unknown   "
    return entry.rule, since, describe_entry(entry, audience, more)


def _build_data(entry: Entry, more: int, audience: Audience) -> dict[str, object]:
    state = audience.state
    signal = entry.signal
    return {
        "rule": entry.rule,
        "item": get_issue_ref(state, entry.item) if entry.item else None,
        "since": entry.since,
        "evidence": [get_issue_ref(state, item) for item in signal.evidence] if signal else [],
        "figures": dict(zip(FIGURE_NAMES[signal.rule], signal.figures, strict=True))
        if signal
        else {},
        "text": describe_entry(entry, audience),
        "more": more,
        "silence": format_silence_command(signal, audience) if signal else None,
    }
