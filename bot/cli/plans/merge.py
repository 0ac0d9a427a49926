"""``ecos merge``: lists the pull requests to merge, asks for confirmation, and prints the merge's progress."""

import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import AbstractContextManager, closing, nullcontext
from copy import replace
from functools import partial

import click
from msgspec import to_builtins

from bot.basics.errors import Outage, UserMistake
from bot.cli.agents.local_jobs import do_own_jobs
from bot.cli.agents.local_registrations import list_local_registrations
from bot.cli.client.awake import SleepGuard
from bot.cli.client.checkout import complete_item
from bot.cli.client.remote import call_as_operator
from bot.cli.output.formatting import (
    collapse_whitespace,
    format_count,
    print_safe_text,
    show_result,
    strip_punctuation,
    wants_json,
)
from bot.cli.output.markdown import show_sentences
from bot.cli.plans.feedback import format_feedback
from bot.cli.plans.merge_summary import (
    describe_shared_lines,
    describe_summary,
    format_item_names,
    format_pin_side_effect,
    offer_to_close_plan,
)
from bot.cli.plans.next_step import read_next_step
from bot.cli.terminal import json_option, pass_settings
from bot.config.installation import is_in_agent_run
from bot.config.settings import read_settings
from bot.features.oversight.awareness.next_step.step import StepKind
from bot.features.oversight.awareness.next_step.wording import StepDescription
from bot.features.pulls.merging.operations import LIST_OPERATION, REQUEST_OPERATION
from bot.features.pulls.merging.policy_key import turn_on_merging
from bot.features.pulls.merging.request.arguments import (
    MAX_DETAILED_PULLS,
    MERGING_OFF_MESSAGE,
    UNREADABLE_STAGE,
    ListMerge,
    MergeList,
    MergeListRow,
    MergeStepState,
    NamedRelease,
    RequestMerge,
    ShownPull,
)
from bot.record.merge_tests import MergeTestRegistration, are_all_agents_wrapped
from bot.runner_api.operations import LIST
from bot.runner_api.run_listing import List
from bot.state.feature_tables.merges import MergeStage
from bot.system.terminal import has_terminal
from bot.text.equal_diffs import MIN_REPEATS, group_repeated

COMPARING_NOTICE = (
    "ecos now compares this list with GitHub, which can take minutes. Keep this command running: "
    "the merge has not begun."
)
LONG_MERGE_SECONDS = 60.0
"""Only a merge that takes longer says that the machine may fall asleep."""
POLL_INTERVAL_SECONDS = 1.0
"""The time between two requests to the bot."""
MAX_POLICY_POLLS = 15
"""How many times the bot is asked whether it has read the changed policy."""
MERGING_OFF_NOTICE = "Merging is off. If you turn it on, ecos merges with your token when you ask for it."
NO_ISOLATION_WARNING = "An agent that runs without isolation can act as you, and so could ask for it too."


@click.command("merge")
@click.argument("item")
@click.option("--yes", is_flag=True, help="Merge without asking for confirmation.")
@click.option(
    "--without-ci",
    is_flag=True,
    help="Do without the checks on GitHub, unless a rule requires them. ecos's own tests still run.",
)
@click.option(
    "--despite-checks",
    is_flag=True,
    help="Merge also if checks fail, still run, or never come, and skip ecos's own test.",
)
@click.option(
    "--despite-checks-of",
    metavar="PULL_REQUEST",
    multiple=True,
    help="Like --despite-checks, but only for this pull request of the plan. Can be repeated.",
)
@click.option(
    "--release",
    "releases",
    metavar="LIBRARY=VERSION",
    multiple=True,
    help="Require this version of the library, in place of one that a tag names.",
)
@click.option(
    "--wait-for-pins",
    is_flag=True,
    help="Wait until you release a library or update its pin, even if the tests pass with the old one.",
)
@click.option("--cancel", is_flag=True, help="Cancel the request for the pull requests that are not merged yet.")
@json_option()
@pass_settings
def merge_command(
    environment: Mapping[str, str],
    item: str,
    *,
    yes: bool,
    without_ci: bool,
    despite_checks: bool,
    despite_checks_of: tuple[str, ...],
    releases: tuple[str, ...],
    wait_for_pins: bool,
    cancel: bool,
) -> int:
    """Merge the pull request ITEM once its checks pass. If ITEM is a plan, merge its pull requests in order.

    The command lists the commits and asks first. Your request holds for one day, and only for those commits. The
    bot must be running, and it goes on merging if you end this command with Ctrl-C. The exit code is 1 unless all
    the pull requests were merged.

    If a branch, its base or a library has moved since the last test, the result of the merge is tested first. That
    needs `ecos up` or `ecos run`. Without one, the command says why and returns, and your request stands.
    If a pull request was tested with the new code of a library, the command updates that dependency. If you must
    first release the library or update the version by hand, and the tests pass with the old version, it asks whether
    to wait. With --yes, the old version stays.
    """
    if is_in_agent_run(environment):
        raise UserMistake("only a person can ask for a merge: leave your changes, and exit")
    if despite_checks and despite_checks_of:
        raise click.UsageError("give --despite-checks for all pull requests or --despite-checks-of for some, not both")
    item = strip_punctuation(item)
    if cancel:
        return _cancel_merge(environment, item)
    sleep_guard = SleepGuard(environment, refusal_delay_seconds=LONG_MERGE_SECONDS)
    asked = ListMerge(
        item,
        releases=tuple(map(_parse_release, releases)),
        despite_checks_of=tuple(complete_item(strip_punctuation(pull), environment) for pull in despite_checks_of),
        offers=list_local_registrations(environment, partial(print_safe_text, err=True)),
        despite_checks=despite_checks,
        wait_for_pins=wait_for_pins,
        without_ci=without_ci,
    )
    return _confirm_and_merge(environment, asked, sleep_guard, yes=yes)


def _confirm_and_merge(environment: Mapping[str, str], asked: ListMerge, sleep_guard: SleepGuard, *, yes: bool) -> int:
    """Show the list of a merge. Once the person agrees, request it and wait for its end. Return the exit code."""
    merge_list = _show_merge_list(environment, replace(asked, may_be_stored=True))
    is_confirmed = False
    if merge_list.is_stored:
        if not (yes or _confirm_merge(merge_list, asked)):
            raise UserMistake("nothing was merged")
        merge_list, is_confirmed = _compare_with_github(environment, asked, merge_list)
    may_ask_to_close = has_terminal() and not (yes or wants_json())
    if merge_list.is_merged:
        ending = "was merged, and then reverted" if merge_list.is_reverted else "is merged already"
        message = " ".join((f"Nothing to do: everything of {merge_list.item} {ending}.", *merge_list.reverts))
        exit_code = _show_outcome(merge_list, replace(merge_list, request=()), message)
        offer_to_close_plan(environment, merge_list, may_ask=may_ask_to_close)
        return exit_code
    if not merge_list.pulls:
        step = read_next_step(environment, merge_list.item)
        hint = (step and step.words) or f"Progress: `ecos plan '{merge_list.item}'`"
        raise UserMistake(f"nothing of {merge_list.item} can be merged now.\n{hint}")
    if not merge_list.is_on:
        _offer_to_enable_merging(environment, merge_list, asked.offers, may_ask=has_terminal() and not yes)
    if not yes and _choose_to_wait(merge_list):
        asked = replace(asked, wait_for_pins=True)
        merge_list = _show_merge_list(environment, asked)
    if not (yes or is_confirmed or _confirm_merge(merge_list, asked)):
        raise UserMistake("nothing was merged")
    call_as_operator(environment, REQUEST_OPERATION, _build_request(asked, merge_list))
    print_safe_text(
        f"Merging. ecos goes on after Ctrl-C.\n  Cancel: `ecos merge '{merge_list.item}' --cancel`", err=True
    )
    with closing(sleep_guard), _prepare_jobs(environment, merge_list) as do_due_jobs:
        final_state = _follow_merge(environment, asked.item, sleep_guard, do_due_jobs)
    exit_code = _report_merge_result(merge_list, final_state, _find_next_step(environment, final_state))
    offer_to_close_plan(environment, final_state, may_ask=may_ask_to_close)
    return exit_code


def _build_request(asked: ListMerge, shown: MergeList) -> RequestMerge:
    return RequestMerge(
        asked.item,
        _list_shown_pulls(shown),
        asked.despite_checks,
        releases=asked.releases,
        offers=asked.offers,
        despite_checks_of=asked.despite_checks_of,
        listed_at=shown.listed_at,
        wait_for_pins=asked.wait_for_pins,
        without_ci=asked.without_ci,
    )


def _parse_release(word: str) -> NamedRelease:
    library, _, version = word.rpartition("=")
    if not (library.rstrip("=") and version):
        raise click.UsageError(f"{word!r} names no release: write one as in --release api=2.3.0")
    return NamedRelease(library.rstrip("="), version)


def _cancel_merge(environment: Mapping[str, str], item: str) -> int:
    was_waiting = call_as_operator(environment, REQUEST_OPERATION, RequestMerge(item, cancel=True))
    message = "Nothing to do: nothing waits to be merged."
    if was_waiting:
        message = "Cancelled. What is merged already stays merged."
    show_result({"cancelled": was_waiting, "message": message}, [message])
    return 0


def _show_merge_list(environment: Mapping[str, str], asked: ListMerge) -> MergeList:
    merge_list = call_as_operator(environment, LIST_OPERATION, asked)
    _print_merge_list(merge_list, asked)
    return merge_list


def _print_merge_list(merge_list: MergeList, asked: ListMerge) -> None:
    show_sentences(describe_merge_list(merge_list, despite_checks=asked.despite_checks))


def _compare_with_github(environment: Mapping[str, str], asked: ListMerge, stored: MergeList) -> tuple[MergeList, bool]:
    """Return the list as GitHub has it now, and whether it says the same as ``stored``. If not, print it."""
    print_safe_text(COMPARING_NOTICE, err=True)
    current = call_as_operator(environment, LIST_OPERATION, asked)
    if is_same_list(stored, current):
        return replace(current, listed_at=stored.listed_at), True
    print_safe_text("The list has changed. It is now:", err=True)
    _print_merge_list(current, asked)
    return current, False


def is_same_list(first: MergeList, second: MergeList) -> bool:
    """Return whether a person who has agreed to ``first`` would read nothing else in ``second``."""
    has_same_lines = [*describe_merge_list(first)] == [*describe_merge_list(second)]
    return has_same_lines and _list_shown_pulls(first) == _list_shown_pulls(second)


def _list_shown_pulls(merge_list: MergeList) -> tuple[ShownPull, ...]:
    return tuple(ShownPull(row.item, row.head, row.base, row.tester, row.gap, row.trial) for row in merge_list.pulls)


def describe_merge_list(merge_list: MergeList, *, despite_checks: bool = False) -> Iterator[str]:
    steps = {row.item: [*_describe_steps(row, despite_checks=despite_checks)] for row in merge_list.pulls}
    is_long = len(steps) > MAX_DETAILED_PULLS
    counts = Counter(line for lines in steps.values() for line in set(lines))
    shared = {line for line, count in counts.items() if is_long or count >= MIN_REPEATS}
    for position, row in enumerate(merge_list.pulls, 1):
        yield f"{position}. {row.item} at {row.head[:7]} into {row.base}: {collapse_whitespace(row.title)}"
        yield from (f"   {line}" for line in steps[row.item] if line not in shared)
    yield from describe_shared_lines(
        {item: [line for line in lines if line in shared] for item, lines in steps.items()}
    )
    yield from _describe_notes(merge_list.left_out, "Left out: ")
    yield from _describe_notes(merge_list.warnings, "Warning: ")


def _describe_notes(rows: Iterable[MergeListRow], label: str = "") -> Iterator[str]:
    for group in group_repeated(rows, lambda row: (row.note, row.details)):
        facts, *advice = group[0].note_lines or (group[0].note,)
        yield f"{label}{format_item_names([row.item for row in group])} {facts}"
        yield from format_feedback(group[0].details, indent=3)
        yield from (f"   {line}" for line in advice)


def _describe_steps(row: MergeListRow, *, despite_checks: bool) -> Iterator[str]:
    facts, *advice = row.note_lines or (row.note,)
    if row.will_stop and not row.is_tested_again:
        yield f"It will not be merged: it {facts}"
        yield from _describe_pins(row)  # The request covers them, and the cause of the stop may pass.
        yield from advice
        return
    if facts:
        yield f"It {facts}"
    if row.is_tested_again:
        yield "It merges only if the failed test passes when ecos runs it again."
    if row.unawaited_checks:
        yield row.unawaited_checks
    if despite_checks or row.despite_checks:
        yield "It is merged even if its checks fail, and ecos does not test the result."
    elif row.test:
        yield row.test
    yield from _describe_pins(row)
    if row.branch_update:
        yield row.branch_update
    if row.method:
        yield row.method
    yield from advice


def _describe_pins(row: MergeListRow) -> Iterator[str]:
    if row.pins:
        yield row.pins
    yield from map(format_pin_side_effect, row.pin_findings)


def _choose_to_wait(merge_list: MergeList) -> bool:
    keeping = ", ".join(
        row.item for row in merge_list.pulls if row.may_keep_pins and (row.is_tested_again or not row.will_stop)
    )
    if not (keeping and has_terminal()):
        return False
    return click.confirm(f"Wait for your release or update, so that no old version stays in {keeping}?", err=True)


def _offer_to_enable_merging(
    environment: Mapping[str, str], merge_list: MergeList, offers: Iterable[MergeTestRegistration], *, may_ask: bool
) -> None:
    """Offer to turn merging on in the policy file, and wait until the bot has read the change.

    Raises UserMistake if merging stays off.
    """
    if not merge_list.is_laptop:
        raise UserMistake(MERGING_OFF_MESSAGE)
    file = read_settings(environment, complete=False).policy_file
    if may_ask:
        print_safe_text(MERGING_OFF_NOTICE, err=True)
        if not are_all_agents_wrapped(offers):
            print_safe_text(NO_ISOLATION_WARNING, err=True)
    if file is None:
        raise UserMistake(MERGING_OFF_MESSAGE)
    file = file.resolve()
    if not (may_ask and click.confirm(f"Set `merge: true` in {file}?", err=True)):
        raise UserMistake(f"{MERGING_OFF_MESSAGE} Yours is {file}")
    turn_on_merging(file)
    for _ in range(MAX_POLICY_POLLS):
        if call_as_operator(environment, LIST_OPERATION, ListMerge(merge_list.item, only_request=True)).is_on:
            return
        time.sleep(POLL_INTERVAL_SECONDS)
    raise Outage(f"the bot has not read {file} yet: restart it, and ask again")


def _confirm_merge(merge_list: MergeList, asked: ListMerge) -> bool:
    if not has_terminal():
        if all(row.will_stop for row in merge_list.pulls):
            raise UserMistake(f"nothing of {merge_list.item} can be merged now. The list above says why")
        raise UserMistake("nothing was merged: run this on a terminal, or add --yes")
    condition = "once the checks pass"
    if asked.despite_checks:
        condition = "even if checks fail"
    elif asked.without_ci:
        condition = "without CI"
    elif waived := [row.item for row in merge_list.pulls if row.despite_checks]:
        condition += f", except those of {', '.join(waived)}"
    amount = format_count(len(merge_list.pulls), "pull request")
    stopping = [row for row in merge_list.pulls if row.will_stop]
    if stopping and all(row.is_tested_again for row in stopping):
        question = f"Retest and merge {amount}?"
    elif stopping:
        question = f"{len(stopping)} of {amount} will not be merged. Ask for the merge anyway?"
    else:
        question = f"Merge {amount}, {condition}?"
    return click.confirm(question, err=True)


def _follow_merge(
    environment: Mapping[str, str],
    item: str,
    sleep_guard: SleepGuard,
    do_due_jobs: Callable[[], None],
) -> MergeList:
    """Poll the bot and print each change of the merge until it ends or lacks a runner. Return the last state."""
    printed = set[tuple[str, str]]()
    while True:
        progress = call_as_operator(environment, LIST_OPERATION, ListMerge(item, only_request=True))
        news = [row for row in progress.request if (row.item, row.note) not in printed]
        # After a wait for the user, the next step is news even if its words were printed before that wait.
        held = {row.item for row in news if any(step.state == MergeStepState.HELD for step in row.steps)}
        printed = {(name, note) for name, note in printed if name not in held}
        printed.update((row.item, row.note) for row in news)
        for line in _describe_notes(map(_shorten_note, news)):
            print_safe_text(line, err=wants_json())
        if not progress.is_running or progress.waits_for_runner:
            return progress
        if sleep_guard.is_enabled:
            # A merge that waits for the user's release cannot go on.
            sleep_guard.set_needed(call_as_operator(environment, LIST, List()).can_go_on)
        do_due_jobs()
        time.sleep(POLL_INTERVAL_SECONDS)


def _shorten_note(row: MergeListRow) -> MergeListRow:
    return replace(row, note=row.short_note, note_lines=()) if row.short_note else row


def _prepare_jobs(environment: Mapping[str, str], merge_list: MergeList) -> AbstractContextManager[Callable[[], None]]:
    """Return what does the tests and pins of a request on this machine, if it may have any."""
    if not any(row.pins or row.tester or row.tests_users or row.checks_files for row in merge_list.pulls):
        return nullcontext(lambda: None)
    return do_own_jobs(environment, partial(print_safe_text, err=True), (row.item for row in merge_list.pulls))


def _find_next_step(environment: Mapping[str, str], final_state: MergeList) -> StepDescription | None:
    """Describe the next step after a merge that has left something unmerged."""
    if all(row.stage == MergeStage.MERGED for row in final_state.request):
        return None
    return read_next_step(environment, final_state.item)


def _report_merge_result(merge_list: MergeList, final_state: MergeList, next_step: StepDescription | None) -> int:
    """Print how many of the requested pull requests were merged, and return the exit code."""
    merged = [row for row in final_state.request if row.stage == MergeStage.MERGED]
    message = f"Merged {len(merged)} of {format_count(len(final_state.request), 'pull request')}."
    if final_state.waits_for_runner:
        message += " The rest waits for a runner. Your request stands for a day, and ecos goes on once one is there."
    elif next_step and not _repeats_repair_advice(next_step, final_state):
        message += f"\n{next_step.words}"
    return _show_outcome(merge_list, final_state, message.strip(), next_step)


def _repeats_repair_advice(next_step: StepDescription, final_state: MergeList) -> bool:
    advised = {row.item for row in final_state.request if row.has_repair_advice}
    return next_step.kind is StepKind.REPAIR and next_step.item in advised


def _show_outcome(
    merge_list: MergeList, final_state: MergeList, message: str, next_step: StepDescription | None = None
) -> int:
    """Print the result of the command, and return exit code 0 if all requested pull requests are merged, else 1."""
    requested = final_state.request
    has_unreadable = any(row.stage == UNREADABLE_STAGE for row in merge_list.left_out)
    is_complete = not has_unreadable and all(row.stage == MergeStage.MERGED for row in requested)
    result = {
        "ok": is_complete,
        "item": merge_list.item,
        "pull_requests": [to_builtins(row) for row in requested],
        "left_out": [to_builtins(row) for row in merge_list.left_out],
        "warnings": [to_builtins(row) for row in merge_list.warnings],
        "waits_for_runner": final_state.waits_for_runner,
        "message": message,
        "summary": to_builtins(final_state.summary) if final_state.summary else None,
        "next_step": to_builtins(next_step) if next_step else None,
    }
    lines = [message, *describe_summary(final_state)]
    if has_unreadable or len(requested) > MAX_DETAILED_PULLS:
        unmerged = [row for row in requested if row.stage != MergeStage.MERGED]
        lines += _describe_notes([*unmerged, *merge_list.left_out], "Not merged: ")
    show_result(result, lines)
    return 0 if is_complete else 1
