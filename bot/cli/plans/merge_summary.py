"""Ends ``ecos merge``: prints what is merged and what is still open, and offers to close the plan."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress

import click

from bot.basics.errors import Outage, UserMistake
from bot.cli.client.remote import call_as_operator, with_long_deadline
from bot.cli.output.formatting import collapse_whitespace, print_safe_text
from bot.features.pulls.merging.operations import CLOSE_OPERATION
from bot.features.pulls.merging.request.arguments import ClosePlan, MergeList, MergeStepName, PinSideEffect
from bot.text.equal_diffs import group_equal, group_repeated

MAX_OPEN_TASKS_SHOWN = 10


def format_item_names(names: Sequence[str]) -> str:
    """Return the subject of a sentence about each of ``names``."""
    return f"{', '.join(names)}: each" if names[1:] else names[0]


def format_pin_side_effect(side_effect: PinSideEffect) -> str:
    return f"Warning: {side_effect.words}" if side_effect.is_warning else side_effect.words


def describe_shared_lines(lines_by_name: Mapping[str, Sequence[str]]) -> Iterator[str]:
    """Yield each line about several pull requests once, below the names of those that have it. Rare ones are first."""
    names_by_line: dict[str, list[str]] = {}
    for name, lines in lines_by_name.items():
        for line in dict.fromkeys(lines):
            names_by_line.setdefault(line, []).append(name)
    rarest_first = sorted(names_by_line, key=lambda line: len(names_by_line[line]))
    for lines in group_equal(rarest_first, lambda line: tuple(names_by_line[line])):
        names = names_by_line[lines[0]]
        others = [name for name in lines_by_name if name not in names]
        if len(others) >= len(names):
            yield f"  {', '.join(names)}:"
        else:
            yield f"  Each except {', '.join(others)}:" if others else "  Each:"
        yield from (f"    {line}" for line in lines)


def describe_summary(merge_list: MergeList) -> Iterator[str]:
    """Yield a line for each pull request that the request has merged, and for what is still open."""
    summary = merge_list.summary
    if summary is None:
        return
    steps_by_pull = {row.item: row.steps for row in merge_list.request}
    results = {}
    for pull in summary.merged:
        if pull.commit and pull.item in steps_by_pull:
            steps = (step for step in steps_by_pull[pull.item] if step.name != MergeStepName.MERGE)
            results[pull] = " ".join(f"{step.label}: {step.words}." for step in steps)
    for pulls in group_repeated(results, results.get):
        pull = pulls[0]
        if len(pulls) == 1:
            yield f"  {pull.item} is {pull.commit[:7]} on {pull.branch}. {results[pull]}"
        else:
            yield f"  {', '.join(other.item for other in pulls)} are merged. {results[pull]}"
    yield from (pull.old_pins for pull in summary.merged if pull.old_pins)
    if summary.still_open:
        yield f"Still open in {merge_list.item}:"
    for entry in summary.still_open[:MAX_OPEN_TASKS_SHOWN]:
        yield f"  {entry.item or '[ ]'} {collapse_whitespace(entry.title)}"
    if more := len(summary.still_open[MAX_OPEN_TASKS_SHOWN:]):
        yield f"  {more} more: `ecos status '{merge_list.item}' --all`"


def offer_to_close_plan(environment: Mapping[str, str], merge_list: MergeList, *, may_ask: bool) -> None:
    """Ask whether to close the plan, if it can be. Whatever happens here leaves the merge's exit code alone."""
    summary = merge_list.summary
    plan = merge_list.item
    if summary is None or not summary.can_close:
        return
    if not may_ask:
        if not summary.still_open:
            print_safe_text(
                f"{plan} can be closed, on the dashboard or on GitHub.\n  Or on a terminal: `ecos merge '{plan}'`",
                err=True,
            )
        return
    is_confirmed = False
    with suppress(click.Abort):
        question = f"Close the plan {plan}{' anyway' if summary.still_open else ''}?"
        is_confirmed = click.confirm(question, err=True)
    if not is_confirmed:
        return
    try:
        arguments = ClosePlan(plan, len(summary.still_open))
        call_as_operator(with_long_deadline(environment), CLOSE_OPERATION, arguments)
    except (UserMistake, Outage) as error:
        print_safe_text(f"Warning: {error}", err=True)
    else:
        print_safe_text(f"{plan} is closed.")
