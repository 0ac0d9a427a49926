"""``ecos merge``: lists the pull requests, asks, and follows the merge."""

import time
from collections.abc import Iterator, Mapping
from dataclasses import asdict

import click

from bot.cli.client.remote import as_operator
from bot.cli.output.formatting import bare, counted, one_line, show, show_result, wants_json
from bot.cli.terminal import json_option, pass_settings
from bot.config.installation import is_in_agent_run
from bot.config.settings import read_settings
from bot.errors import Outage, UserMistake
from bot.features.merging.arguments import (
    MERGING_OFF_MESSAGE,
    ListMerge,
    MergeList,
    RequestMerge,
    Row,
    Shown,
)
from bot.features.merging.operations import LIST_OPERATION, REQUEST_OPERATION
from bot.features.merging.policy_key import turn_on_merging
from bot.state.feature_tables.merges import MergeStage
from bot.system.terminal import has_terminal

PAUSE = 1.0
"""Seconds between two questions to the bot."""
POLICY_LOOKS = 15
"""So often it is asked whether it has read the changed policy."""
OFFER = (
    "Merging is off. If you turn it on, ecos merges with your token when you ask for it.\n"
    "An agent that runs without a wrapper can act as you, and so could ask for it too."
)


@click.command("merge")
@click.argument("item")
@click.option("--yes", is_flag=True, help="Do not ask.")
@click.option("--despite-checks", is_flag=True, help="Merge also if checks fail, or none appear.")
@click.option("--cancel", is_flag=True, help="Stop what still waits to be merged.")
@json_option()
@pass_settings
def merge_command(
    environment: Mapping[str, str], item: str, *, yes: bool, despite_checks: bool, cancel: bool
) -> int:
    """Merge the pull request ITEM, or those of the plan ITEM in order, once their checks pass.

    The request holds for the listed commits, for one day. The bot must be running, and goes on after Ctrl+C.
    The exit code is 1 unless all of them were merged.
    """
    if is_in_agent_run(environment):
        raise UserMistake("only a person can ask for a merge: leave your changes, and exit")
    item = bare(item)
    if cancel:
        return _cancel(environment, item)
    listed = as_operator(environment, LIST_OPERATION, ListMerge(item))
    for line in _describe(listed):
        show(line, err=wants_json())
    if listed.is_merged:
        message = f"Nothing to do: everything of {listed.item} is merged already."
        return _show_outcome(listed, (), message)
    if not listed.pulls:
        raise UserMistake(f"no open pull request of {listed.item} can be merged")
    if not listed.is_on:
        _offer_to_turn_on(environment, listed, may_ask=has_terminal() and not yes)
    if not (yes or _confirm(listed, despite_checks=despite_checks)):
        raise UserMistake("nothing was merged")
    shown = tuple(Shown(row.item, row.head, row.base) for row in listed.pulls)
    as_operator(environment, REQUEST_OPERATION, RequestMerge(item, shown, despite_checks))
    show(f'ecos goes on after Ctrl+C. `ecos merge "{listed.item}" --cancel` stops it.', err=True)
    return _report(listed, _follow(environment, item))


def _cancel(environment: Mapping[str, str], item: str) -> int:
    was_waiting = as_operator(environment, REQUEST_OPERATION, RequestMerge(item, cancel=True))
    message = "Nothing to do: nothing waits to be merged."
    if was_waiting:
        message = "Cancelled. What is merged already stays merged."
    show_result({"cancelled": was_waiting, "message": message}, [message])
    return 0


def _describe(listed: MergeList) -> Iterator[str]:
    for place, row in enumerate(listed.pulls, 1):
        yield f"{place}. {row.item} at {row.head[:7]} into {row.base}: {one_line(row.title)}"
    for row in listed.left_out:
        yield f"Left out: {row.item} {row.note}"
    for row in listed.warnings:
        yield f"Warning: {row.item} {row.note}"


def _offer_to_turn_on(environment: Mapping[str, str], listed: MergeList, *, may_ask: bool) -> None:
    """Return once merging is on. Raises UserMistake if it stays off."""
    if not (may_ask and listed.is_laptop):
        raise UserMistake(MERGING_OFF_MESSAGE)
    file = read_settings(environment, complete=False).policy_file
    show(OFFER, err=True)
    if file is None:
        raise UserMistake(MERGING_OFF_MESSAGE)
    file = file.resolve()
    if not click.confirm(f"Set `merge: true` in {file}?", err=True):
        raise UserMistake(MERGING_OFF_MESSAGE)
    turn_on_merging(file)
    for _ in range(POLICY_LOOKS):
        if as_operator(
            environment, LIST_OPERATION, ListMerge(listed.item, only_request=True)
        ).is_on:
            return
        time.sleep(PAUSE)
    raise Outage(f"the bot has not read {file} yet: restart it, and ask again")


def _confirm(listed: MergeList, *, despite_checks: bool) -> bool:
    if not has_terminal():
        raise UserMistake("nothing was merged: run this on a terminal, or add --yes")
    condition = "even if checks fail" if despite_checks else "once the checks pass"
    question = f"Merge {counted(len(listed.pulls), 'pull request')}, {condition}?"
    return click.confirm(question, err=True)


def _follow(environment: Mapping[str, str], item: str) -> MergeList:
    """Print each change, until nothing waits."""
    printed = set[str]()
    while True:
        progress = as_operator(environment, LIST_OPERATION, ListMerge(item, only_request=True))
        for row in progress.request:
            line = f"{row.item} {row.note}"
            if line not in printed:
                printed.add(line)
                show(line, err=wants_json())
        if not progress.is_running:
            return progress
        time.sleep(PAUSE)


def _report(listed: MergeList, ended: MergeList) -> int:
    merged = [row for row in ended.request if row.stage == MergeStage.MERGED]
    message = f"Merged {len(merged)} of {counted(len(ended.request), 'pull request')}."
    if len(merged) < len(ended.request):
        message += " To go on, run this command again."
    return _show_outcome(listed, ended.request, message)


def _show_outcome(listed: MergeList, requested: tuple[Row, ...], message: str) -> int:
    """Print the result, and return the exit code."""
    is_complete = all(row.stage == MergeStage.MERGED for row in requested)
    result = {
        "ok": is_complete,
        "item": listed.item,
        "pull_requests": [asdict(row) for row in requested],
        "left_out": [asdict(row) for row in listed.left_out],
        "warnings": [asdict(row) for row in listed.warnings],
        "message": message,
    }
    show_result(result, [message])
    return 0 if is_complete else 1
