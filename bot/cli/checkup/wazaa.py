"""The command ``ecos wazaa``, which checks the design of a set-up. It only reads."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from itertools import chain
from pathlib import Path
from textwrap import fill
from typing import Any

import click

from bot.cli.checkup.architecture import SetupDescription, describe_setup
from bot.cli.checkup.design import plans, replicas, work
from bot.cli.checkup.design.model import SOURCE_BY_RULE, DesignDiagnosis, DiagnosisLevel, InspectedSetup
from bot.cli.output.formatting import format_count, show_result
from bot.cli.terminal import json_option, pass_settings
from bot.state.feature_tables.agents import list_all_agents
from bot.state.feature_tables.sessions import SESSIONS
from bot.state.repo_settings import find_master_issues

# Runs all checks.

_CHECKS = (
    ("trust", replicas.check_trust, "One party or one machine runs ecos."),
    ("deadlines", work.check_deadlines, "The deadlines leave time for the retries."),
    (
        "single-points",
        work.check_single_points_of_failure,
        "Agents, issues and crews do not all depend on one person or token.",
    ),
    ("circles", plans.check_master_cycles, "No master issue waits for itself."),
    ("queues", work.check_queues, "Each queue has a worker, and no reader of events is far behind."),
    ("sessions", plans.check_sessions, "No open session contradicts its strategy."),
)
"""The design checks, each with its name, its function, and the message to show if it finds nothing."""
THEORY_BY_CHECK = {
    "tolerance": "Raft decides by majority: 2f + 1 members survive f crashes (Ongaro and Ousterhout, 2014).",
    "trust": "With PBFT, 3f + 1 replicas survive f that lie (Castro and Liskov, 1999). Raft survives no lie.",
    "deadlines": "A caller that gives up before the last retry gets an error for something that may still be done.",
    "circles": "Work can be finished in some order only if the graph of what waits for what has no cycle.",
    "sessions": "While replicas are cut off, a session can accept all notes or keep one order, not both (CAP).",
}


def count_checked_objects(setup: InspectedSetup) -> dict[str, int]:
    """Count the replicas, master issues, links, agents, tokens and open sessions that the checks looked at."""
    state = setup.state
    counts = {
        "master_issues": len(find_master_issues(state)),
        "links": len(state.links),
        "agents": len([*list_all_agents(state)]),
        "tokens": len(setup.tokens),
        "open_sessions": sum(session.closed is None for session in SESSIONS.of(state).values()),
    }
    replicas = len(setup.group.machines) if setup.group else 1
    return {"replicas": replicas or 1} | {noun: count for noun, count in counts.items() if count}


def run_design_checks(setup: InspectedSetup) -> Iterator[DesignDiagnosis]:
    """Run all design checks on ``setup``, and yield their diagnoses.

    A check passes only if it found nothing and left nothing unchecked.
    """
    yield from replicas.check_fault_tolerance(setup)
    for name, check, passed_message in _CHECKS:
        yield from [*check(setup)] or [DesignDiagnosis(name, passed_message, level=DiagnosisLevel.OK)]


_LABEL_SEQUENCE = (*DiagnosisLevel, "accepted")
_LABEL_INDENT = " " * 11
_NOTHING_CHECKED_MESSAGE = (
    "Nothing was checked: there is no database, no ecosystem.yml, no group and no deadline or queue setting here.\n"
    "Run this where your bot runs, or name your ecosystem.yml in ECOS_ECOSYSTEM. To try it, start `ecos demo` first."
)


@click.command("wazaa")
@click.option("--validate-architecture", is_flag=True, help="Run the checks.")
@click.option("--theory-mode", is_flag=True, help="Also print the theory behind the checks.")
@click.option(
    "--group",
    type=click.Path(exists=True, file_okay=False, path_type=Path),
    metavar="FOLDER",
    help="The folder with the members' .yml files. The default is ecos-group.",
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
    help="Do not fail for this finding, or for any finding of this rule. You can repeat it.",
)
@click.option("--strict", is_flag=True, help="Also fail for a warning, and for what is unchecked.")
@json_option()
@pass_settings
def wazaa_command(environment: Mapping[str, str], /, **options: Any) -> int:
    """Check the design of this set-up: replicas, trust, deadlines, cycles, queues and sessions.

    Exits with 1 if a finding is wrong and not accepted, or if there is nothing to check, and with 2 if a setting or a
    file cannot be used. See docs/reference/machines.md#check-the-design.
    """
    if not options["validate_architecture"]:
        raise click.UsageError("Add --validate-architecture.")
    for name in options["accept"]:
        if name.partition(":")[0].casefold() not in SOURCE_BY_RULE:
            raise click.UsageError(f"--accept {name} names no rule. Use one of {', '.join(SOURCE_BY_RULE)}.")
    description = describe_setup(environment, options["group"], options["parties"])
    report = _build_report(description, options["accept"], strict=options["strict"])
    theory = options["theory_mode"]
    background = _render_scope_and_theory(report, theory=theory) if report["checked"] else ()
    show_result(report, chain(_render_report(report, sources=theory), background))
    return 0 if report["passed"] else 1


def _build_report(description: SetupDescription, accept: Sequence[str], *, strict: bool) -> dict[str, Any]:
    """Run the checks, and build the JSON report, with the diagnoses that ``accept`` names marked as accepted."""
    diagnoses = [*description.doubts, *run_design_checks(description.setup)]
    if description.empty:  # ecos's own defaults say nothing about anybody's set-up
        diagnoses = [diagnosis for diagnosis in diagnoses if diagnosis.level is not DiagnosisLevel.OK]
    failing_levels = {*DiagnosisLevel} - {DiagnosisLevel.OK} if strict else {DiagnosisLevel.WRONG}
    rows = [
        {"id": diagnosis.id, "level": diagnosis.level, "accepted": any(map(diagnosis.is_accepted_by, accept))}
        | {"reason": diagnosis.reason, "source": SOURCE_BY_RULE.get(diagnosis.rule, ""), "mend": diagnosis.mend}
        for diagnosis in diagnoses
    ]
    return {
        "passed": not description.empty and failing_levels.isdisjoint(map(_choose_label, rows)),
        "checked": {} if description.empty else count_checked_objects(description.setup),
        "read": description.read,
        "findings": sorted(rows, key=_build_sort_key),
        "unused_accepts": [
            name for name in accept if not any(diagnosis.is_accepted_by(name) for diagnosis in diagnoses)
        ],
    }


def _choose_label(row: Mapping[str, Any]) -> str:
    """Return the label that is printed before a diagnosis: "accepted", or else its level."""
    return "accepted" if row["accepted"] else str(row["level"])


def _build_sort_key(row: Mapping[str, Any]) -> tuple[int, str]:
    """Return the key that sorts diagnoses by severity, and then by their remedy."""
    return _LABEL_SEQUENCE.index(_choose_label(row)), row["mend"]


def _render_report(report: Mapping[str, Any], *, sources: bool) -> Iterator[str]:
    yield f"Read: {', '.join(report['read'])}.\n"
    rows = report["findings"]
    for row, following in zip(rows, (*rows[1:], None), strict=True):
        label = _choose_label(row)
        yield _wrap_with_label(f"{row['id'].removeprefix(f'{label}:')}  {row['reason']}", label)
        next_has_same_fix = (
            label == DiagnosisLevel.UNCHECKED and following and _build_sort_key(following) == _build_sort_key(row)
        )
        if row["mend"] and not row["accepted"] and not next_has_same_fix:
            yield _wrap_with_label(f"Fix: {row['mend']}")
        if sources and label in (DiagnosisLevel.WRONG, DiagnosisLevel.WARN):
            yield _wrap_with_label(f"Source: {row['source']}")
    yield ""
    for name in report["unused_accepts"]:
        yield f"--accept {name} matches no finding."
    counts = Counter(map(_choose_label, report["findings"]))
    tally = ", ".join(f"{count} {label}" for label, count in counts.items())
    if not report["checked"]:
        yield _NOTHING_CHECKED_MESSAGE
    elif report["passed"]:
        yield f"Passed: {tally}."
    else:
        yield f'Failed: {tally}. To accept a finding, add its name: --accept "{report["findings"][0]["id"]}"'


def _render_scope_and_theory(report: Mapping[str, Any], *, theory: bool) -> Iterator[str]:
    """Yield the line that says how much was checked and, with ``theory``, the theory behind the checks."""
    counts = (format_count(count, key[:-1].replace("_", " ")) for key, count in report["checked"].items())
    yield fill(f"Checked: {', '.join(counts)}.", 120)
    if theory:
        yield "\nThe theory behind the checks:"
        yield from (_wrap_with_label(text, name) for name, text in THEORY_BY_CHECK.items())


def _wrap_with_label(text: str, label: str = "") -> str:
    """Wrap ``text`` at 120 columns, with ``label`` in the left margin."""
    line = label.ljust(len(_LABEL_INDENT)) + text
    return fill(line, 120, subsequent_indent=_LABEL_INDENT, break_long_words=False, break_on_hyphens=False)
