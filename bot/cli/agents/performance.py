"""Implements ``ecos crewai --monitor-performance``, which reads the ledger and prints metrics on the work."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

import click

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Instant, IssueId
from bot.cli.client.ledger import LedgerView, open_ledger_reader
from bot.cli.output.formatting import MILLISECONDS_PER_UNIT, parse_since_option, print_safe_text, show_json
from bot.cli.output.markdown import is_stdout_terminal
from bot.features.oversight.performance.report import (
    CREW_METRICS,
    MIN_TIME_TO_COMPARE,
    REVIEW_METRICS,
    RUNNER_METRICS,
    TARGET_SHARE,
    WORK_METRICS,
    MetricValues,
    PerformanceMetric,
    build_performance_report,
    parse_metric_names,
)
from bot.features.oversight.performance.samples import SampleCollector
from bot.record.log_text import format_timestamp
from bot.system.garbage_collector import pause_garbage_collector

OPTIONS = (
    click.Option(
        ["--metrics"],
        default="coordination-efficiency",
        metavar="NAME,…",
        help="What to report: coordination-efficiency (everything), work, runner, reviews, crews, or single columns.",
    ),
    click.Option(["--since"], metavar="TIME", help="Report only on the time since then, such as 2026-11-05 or 7d."),
)
EXAMPLE_HINT = "For an example, run `ecos demo --story agents --once --keep DIR` and set ECOS_DATA_DIR=DIR."


def report_performance(
    environment: Mapping[str, str], issue: str | None, as_json: bool, metrics: str, since: str | None
) -> None:
    """Compute the chosen metrics from the ledger, and print them for each worker, for each team and in total."""
    figures = parse_metric_names(metrics)
    start = Instant(0) if since is None else parse_since_option(since)
    with open_ledger_reader(environment) as history, pause_garbage_collector():
        samples = SampleCollector(history.read(limit=history.get_head().index), start)
        plan = None if issue is None else _resolve_plan(issue, LedgerView(history, samples.state))
    state = samples.state
    performance = build_performance_report(samples, figures, plan)
    result = {
        "since": samples.since,
        "until": state.recorded_at,
        "metrics": {figure.name: {"unit": figure.unit, "definition": figure.definition} for figure in figures},
        "workers": performance.workers,
        "teams": {
            f"{state.repositories[master.repo].snapshot.name}#{master.number}": {
                "members": performance.members[master],
                **values,
            }
            for master, values in performance.teams.items()
        },
        "all": performance.total,
    }
    if as_json:
        show_json(result)
    elif not state.applied_index:
        print_safe_text("No data: the log is empty.")
    elif start > state.recorded_at:
        print_safe_text(f"No data since then: the log ends at {format_timestamp(state.recorded_at)}.")
    else:
        print_safe_text(
            "\n".join(_render_report(result, figures, performance.worked, bool(samples.claimed_issue_numbers)))
        )


def _resolve_plan(reference: str, ledger_view: LedgerView) -> IssueId:
    """Return the issue that ``--issue`` names. Raises UserMistake if ecos does not know it."""
    item = ledger_view.resolve_item(reference)
    if item not in ledger_view.state.items:
        raise UserMistake(f"ecos does not know {reference}: check the number, or leave out --issue")
    return item


def _render_report(
    result: Mapping[str, Any], figures: Sequence[PerformanceMetric], worked: int, claimed: bool
) -> Iterator[str]:
    """Yield the lines of the report: a table for each group of metrics, the teams' members, and the metrics'
    definitions.

    ``worked`` is the total time that was worked, and ``claimed`` says whether the log has any claims.
    """
    yield (
        f"From {format_timestamp(result['since'])} to the log's last entry at {format_timestamp(result['until'])}. "
        "A dash means no data."
    )
    for optional in (REVIEW_METRICS, RUNNER_METRICS):
        others = [figure for figure in figures if figure not in optional]
        if others and not _has_data(result["all"], [figure for figure in figures if figure in optional]):
            figures = others
    rows = result["workers"] | {f"team {name}": values for name, values in result["teams"].items()}
    for title, group in (
        ("Work", WORK_METRICS),
        ("Runner", RUNNER_METRICS),
        ("Reviews", REVIEW_METRICS),
        ("Crews", CREW_METRICS),
    ):
        if shown := [figure for figure in figures if figure in group]:
            active = {name: row for name, row in rows.items() if _has_data(row, shown)}
            yield ""
            yield from _render_table(title, [*active.items(), ("in all", result["all"])], shown)
    teams = (f"team {name}: {', '.join(team['members'])}" for name, team in result["teams"].items() if team["members"])
    if members := ("\n" if is_stdout_terminal() else "\n\n").join(teams):
        yield f"\n{members}"
    unblocked_share = result["all"].get("unblocked")
    if not claimed and any(figure in WORK_METRICS for figure in figures):
        yield f"\nThe log has no claims. {EXAMPLE_HINT}"
    elif unblocked_share is not None and worked < MIN_TIME_TO_COMPARE:
        yield "\nLess than an hour was worked: too little to judge the aim for unblocked work."
    elif unblocked_share is not None:
        yield f"\nThe aim for unblocked work is {'met' if unblocked_share > TARGET_SHARE else 'not met'}."
    yield ""
    width = max(10, *(len(figure.name) for figure in figures))
    yield from (f"{figure.name:<{width}} {figure.definition}" for figure in figures)


def _has_data(row: MetricValues, figures: Sequence[PerformanceMetric]) -> bool:
    """Return whether ``row`` has a value for any of ``figures``.

    The first figure of the work table and of the crews table is a number for everybody, so there zero counts
    as no data.
    """
    leading_figures = WORK_METRICS[0], CREW_METRICS[0]
    return any(row[figure.name] if figure in leading_figures else row[figure.name] is not None for figure in figures)


def _render_table(
    title: str, rows: Sequence[tuple[str, MetricValues]], figures: Sequence[PerformanceMetric]
) -> Iterator[str]:
    lines = [[title, *(figure.name for figure in figures)]]
    lines += [[name, *(_format_metric_value(row[figure.name], figure) for figure in figures)] for name, row in rows]
    name_width, *widths = (max(map(len, column)) for column in zip(*lines, strict=True))
    for name, *cells in lines:
        yield "  ".join((name.ljust(name_width), *map(str.rjust, cells, widths, strict=False)))


def _format_metric_value(value: float | None, figure: PerformanceMetric) -> str:
    if value is None:
        return "-"
    if figure.unit == "ms":
        unit = next((name for name, size in MILLISECONDS_PER_UNIT.items() if value >= size), "s")
        return f"{value / MILLISECONDS_PER_UNIT[unit]:,.1f}{unit}"
    formats = {"share": "{:.1%}", "dollars": "${:,.2f}", "ratio": "{:,.2f}", "count": "{:,}"}
    return formats[figure.unit].format(value)
