"""``ecos wazaa``: checks the design of a set-up. It only reads."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from itertools import chain
from pathlib import Path
from textwrap import fill
from typing import Any

import click

from bot.cli.checkup.architecture import Described, describe
from bot.cli.checkup.design import plans, replicas, work
from bot.cli.checkup.design.model import SOURCES, Finding, Level, Setup
from bot.cli.output.formatting import counted, show_result
from bot.cli.terminal import json_option, pass_settings
from bot.state.feature_tables.agents import list_all_agents
from bot.state.feature_tables.sessions import SESSIONS
from bot.state.repo_settings import find_master_issues

# Runs all checks.

_CHECKS = (
    ("trust", replicas.trust, "One party or one machine runs ecos."),
    ("deadlines", work.deadlines, "The deadlines leave time for the retries."),
    (
        "single-points",
        work.single_points,
        "Agents, issues and crews do not all depend on one person or token.",
    ),
    ("circles", plans.master_cycles, "No master issue waits for itself."),
    ("queues", work.queues, "Each queue has a worker, and no reader of events is far behind."),
    ("sessions", plans.sessions, "No open session contradicts its strategy."),
)
THEORY = {
    "tolerance": "Raft decides by majority: 2f + 1 members survive f crashes (Ongaro and Ousterhout, 2014).",
    "trust": "With PBFT, 3f + 1 replicas survive f that lie (Castro and Liskov, 1999). Raft survives no lie.",
    "deadlines": "A caller that gives up before the last retry gets an error for something that may still be done.",
    "circles": "Work can be finished in some order only if the graph of what waits for what has no cycle.",
    "sessions": "While replicas are cut off, a session can accept all notes or keep one order, not both (CAP).",
}


def scope(setup: Setup) -> dict[str, int]:
    """How many of each thing the checks looked at."""
    state = setup.state
    counts = {
        "master_issues": len(find_master_issues(state)),
        "links": len(state.links),
        "agents": len([*list_all_agents(state)]),
        "tokens": len(setup.tokens),
        "open_sessions": sum(one.closed is None for one in SESSIONS.of(state).values()),
    }
    replicas = len(setup.group.machines) if setup.group else 1
    return {"replicas": replicas or 1} | {noun: count for noun, count in counts.items() if count}


def validate(setup: Setup) -> Iterator[Finding]:
    """A check is ok only if it found nothing and left nothing unchecked."""
    yield from replicas.replicas(setup)
    for name, check, fine in _CHECKS:
        yield from [*check(setup)] or [Finding(name, fine, level=Level.OK)]


_ORDER = (*Level, "accepted")
_MARGIN = " " * 11
_NOTHING = (
    "Nothing was checked: there is no ledger, no ecosystem.yml, no group and no deadline or queue setting here.\n"
    "Run this where your bot runs, or name your ecosystem.yml in ECOS_ECOSYSTEM. To try it, start `ecos demo` first."
)


@click.command("wazaa")
@click.option("--validate-architecture", is_flag=True, help="Run the checks.")
@click.option("--theory-mode", is_flag=True, help="Also print the theory behind the checks.")
@click.option(
    "--group",
    type=click.Path(exists=True, file_okay=False, path_type=Path),
    metavar="FOLDER",
    help="With the members' .yml files, if it is not ecos-group.",
)
@click.option(
    "--parties",
    type=click.IntRange(min=1),
    metavar="N",
    help="How many parties that do not trust each other run the members.",
)
@click.option(
    "--accept",
    multiple=True,
    metavar="ID",
    help="A known finding, or all of a rule. Repeat it for more.",
)
@click.option("--strict", is_flag=True, help="Also fail for a warning, and for what is unchecked.")
@json_option()
@pass_settings
def wazaa_command(environment: Mapping[str, str], /, **options: Any) -> int:
    """Check the design of this set-up: replicas, trust, deadlines, cycles, queues and sessions.

    Exits with 1 if a finding is wrong and not accepted, or if there is nothing to check, and with 2 if a setting or a
    file cannot be used. See docs/machines.md#check-the-design.
    """
    if not options["validate_architecture"]:
        raise click.UsageError("Add --validate-architecture.")
    for name in options["accept"]:
        if name.partition(":")[0].casefold() not in SOURCES:
            raise click.UsageError(
                f"--accept {name} names no rule. Use one of {', '.join(SOURCES)}."
            )
    described = describe(environment, options["group"], options["parties"])
    report = _report(described, options["accept"], strict=options["strict"])
    theory = options["theory_mode"]
    background = _background(report, theory=theory) if report["checked"] else ()
    show_result(report, chain(_lines(report, sources=theory), background))
    return 0 if report["passed"] else 1


def _report(described: Described, accept: Sequence[str], *, strict: bool) -> dict[str, Any]:
    found = [*described.doubts, *validate(described.setup)]
    if described.empty:  # ecos's own defaults say nothing about anybody's set-up
        found = [one for one in found if one.level is not Level.OK]
    failing = {*Level} - {Level.OK} if strict else {Level.WRONG}
    rows = [
        {"id": one.id, "level": one.level, "accepted": any(map(one.is_named, accept))}
        | {"reason": one.reason, "source": SOURCES.get(one.rule, ""), "mend": one.mend}
        for one in found
    ]
    return {
        "passed": not described.empty and failing.isdisjoint(map(_label, rows)),
        "checked": {} if described.empty else scope(described.setup),
        "read": described.read,
        "findings": sorted(rows, key=_place),
        "unused_accepts": [name for name in accept if not any(one.is_named(name) for one in found)],
    }


def _label(row: Mapping[str, Any]) -> str:
    return "accepted" if row["accepted"] else str(row["level"])


def _place(row: Mapping[str, Any]) -> tuple[int, str]:
    return _ORDER.index(_label(row)), row["mend"]


def _lines(report: Mapping[str, Any], *, sources: bool) -> Iterator[str]:
    yield f"Read: {', '.join(report['read'])}.\n"
    rows = report["findings"]
    for row, following in zip(rows, (*rows[1:], None), strict=True):
        label = _label(row)
        yield _wrapped(f"{row['id'].removeprefix(f'{label}:')}  {row['reason']}", label)
        same_mend = label == Level.UNCHECKED and following and _place(following) == _place(row)
        if row["mend"] and not row["accepted"] and not same_mend:
            yield _wrapped(f"Fix: {row['mend']}")
        if sources and label in (Level.WRONG, Level.WARN):
            yield _wrapped(f"Source: {row['source']}")
    yield ""
    for name in report["unused_accepts"]:
        yield f"--accept {name} matches no finding."
    counts = Counter(map(_label, report["findings"]))
    tally = ", ".join(f"{count} {label}" for label, count in counts.items())
    if not report["checked"]:
        yield _NOTHING
    elif report["passed"]:
        yield f"Passed: {tally}."
    else:
        yield f"Failed: {tally}. To accept a finding, add its name: --accept '{report['findings'][0]['id']}'"


def _background(report: Mapping[str, Any], *, theory: bool) -> Iterator[str]:
    things = (
        counted(count, key[:-1].replace("_", " ")) for key, count in report["checked"].items()
    )
    yield fill(f"Checked: {', '.join(things)}.", 120)
    if theory:
        yield "\nThe theory behind the checks:"
        yield from (_wrapped(text, name) for name, text in THEORY.items())


def _wrapped(text: str, label: str = "") -> str:
    line = label.ljust(len(_MARGIN)) + text
    return fill(
        line, 120, subsequent_indent=_MARGIN, break_long_words=False, break_on_hyphens=False
    )
