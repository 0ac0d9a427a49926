"""``ecos crewai --monitor-performance``: reads the ledger, and prints how the work went."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

import click

from bot.cli.client.ledger import Opened, opened_ledger
from bot.cli.output.formatting import UNITS, read_since, show, show_json
from bot.cli.output.markdown import on_terminal
from bot.errors import UserMistake
from bot.features.claims.performance.report import (
    CREW_METRICS,
    MIN_TIME_TO_COMPARE,
    RUNNER_METRICS,
    TARGET_SHARE,
    WORK_METRICS,
    Metric,
    MetricValues,
    build_performance_report,
    parse_metric_names,
)
from bot.features.claims.performance.samples import SampleCollector
from bot.orchestrator.say.log_text import format_timestamp
from bot.system.garbage_collector import pause_garbage_collector
from bot.vocabulary import Instant, IssueId

OPTIONS = (
    click.Option(
        ["--metrics"],
        default="coordination-efficiency",
        metavar="NAME,…",
        help="coordination-efficiency (all), work, runner, crews, or single columns.",
    ),
    click.Option(["--since"], metavar="TIME", help="Only since then, such as 2026-11-05 or 7d."),
)
EXAMPLE = (
    "For an example, run `ecos demo --story agents --once --keep DIR` and set ECOS_DATA_DIR=DIR."
)


def monitor(
    environment: Mapping[str, str],
    issue: str | None,
    as_json: bool,
    metrics: str,
    since: str | None,
) -> None:
    figures = parse_metric_names(metrics)
    start = Instant(0) if since is None else read_since(since)
    with opened_ledger(environment) as history, pause_garbage_collector():
        samples = SampleCollector(history.read(limit=history.head().index), start)
        plan = None if issue is None else _plan(issue, Opened(history, samples.state))
    state = samples.state
    found = build_performance_report(samples, figures, plan)
    result = {
        "since": samples.since,
        "until": state.recorded_at,
        "metrics": {one.name: {"unit": one.unit, "definition": one.definition} for one in figures},
        "workers": found.workers,
        "teams": {
            f"{state.repositories[one.repo].snapshot.name}#{one.number}": {
                "members": found.members[one],
                **values,
            }
            for one, values in found.teams.items()
        },
        "all": found.total,
    }
    if as_json:
        show_json(result)
    elif not state.applied:
        show("No data: the log is empty.")
    elif start > state.recorded_at:
        show(f"No data since then: the log ends at {format_timestamp(state.recorded_at)}.")
    else:
        show("\n".join(_lines(result, figures, found.worked, bool(samples.claimed_issue_numbers))))


def _plan(words: str, known: Opened) -> IssueId:
    item = known.meant(words)
    if item not in known.state.items:
        raise UserMistake(f"ecos does not know {words}: check the number, or leave out --issue")
    return item


def _lines(
    result: Mapping[str, Any], figures: Sequence[Metric], worked: int, claimed: bool
) -> Iterator[str]:
    yield f"From {format_timestamp(result['since'])} to the log's last entry at {format_timestamp(result['until'])}. A dash means no data."
    if any(one not in RUNNER_METRICS for one in figures) and not _has_data(
        result["all"], [one for one in figures if one in RUNNER_METRICS]
    ):
        figures = [one for one in figures if one not in RUNNER_METRICS]
    rows = result["workers"] | {f"team {name}": one for name, one in result["teams"].items()}
    for title, group in (
        ("Work", WORK_METRICS),
        ("Runner", RUNNER_METRICS),
        ("Crews", CREW_METRICS),
    ):
        if shown := [one for one in figures if one in group]:
            active = {name: row for name, row in rows.items() if _has_data(row, shown)}
            yield ""
            yield from _table(title, [*active.items(), ("in all", result["all"])], shown)
    teams = (
        f"team {name}: {', '.join(team['members'])}"
        for name, team in result["teams"].items()
        if team["members"]
    )
    if members := ("\n" if on_terminal() else "\n\n").join(teams):
        yield f"\n{members}"
    share = result["all"].get("unblocked")
    if not claimed and any(one in WORK_METRICS for one in figures):
        yield f"\nThe log has no claims. {EXAMPLE}"
    elif share is not None and worked < MIN_TIME_TO_COMPARE:
        yield "\nLess than an hour was worked: too little to judge the aim for unblocked work."
    elif share is not None:
        yield f"\nThe aim for unblocked work is {'met' if share > TARGET_SHARE else 'not met'}."
    yield ""
    width = max(10, *(len(one.name) for one in figures))
    yield from (f"{one.name:<{width}} {one.definition}" for one in figures)


def _has_data(row: MetricValues, figures: Sequence[Metric]) -> bool:
    """The first figure of a table is a number for everybody."""
    firsts = WORK_METRICS[0], CREW_METRICS[0]
    return any(row[one.name] if one in firsts else row[one.name] is not None for one in figures)


def _table(
    title: str, rows: Sequence[tuple[str, MetricValues]], figures: Sequence[Metric]
) -> Iterator[str]:
    lines = [[title, *(one.name for one in figures)]]
    lines += [[name, *(_cell(row[one.name], one) for one in figures)] for name, row in rows]
    first, *widths = (max(map(len, column)) for column in zip(*lines, strict=True))
    for name, *cells in lines:
        yield "  ".join((name.ljust(first), *map(str.rjust, cells, widths)))


def _cell(value: float | None, figure: Metric) -> str:
    if value is None:
        return "-"
    if figure.unit == "ms":
        unit = next((name for name, size in UNITS.items() if value >= size), "s")
        return f"{value / UNITS[unit]:,.1f}{unit}"
    forms = {"share": "{:.1%}", "dollars": "${:,.2f}", "ratio": "{:,.2f}", "count": "{:,}"}
    return forms[figure.unit].format(value)
