"""``ecos status``: shows what ecos knows, now or at an earlier time. It changes nothing."""

from collections.abc import Iterator, Mapping
from typing import Literal, TypedDict

import click

from bot.basics.vocabulary import IssueId
from bot.cli.client.ledger import LedgerView
from bot.cli.client.loopback import send_operator_request
from bot.cli.client.new_items import open_ledger_view_for
from bot.cli.client.service import (
    fetch_bot_report,
    find_staleness,
)
from bot.cli.output.formatting import (
    parse_time_option,
    print_safe_text,
    show_result,
    to_json_value,
    wants_json,
    warn_if_stale,
)
from bot.cli.output.markdown import is_stdout_terminal, show_markdown
from bot.cli.output.summary import print_wrapped
from bot.cli.output.times import localize_times
from bot.cli.plans.next_step import build_step_finder, describe_next_step, describe_step_of
from bot.cli.plans.running_programs import print_running_programs
from bot.cli.plans.stage import find_stage, format_headline
from bot.cli.plans.status_overview import (
    add_referenced_texts,
    build_overview_json,
    build_plan_report,
    describe_unlisted_plans,
    show_overview,
)
from bot.cli.plans.status_since import show_status_since
from bot.cli.plans.suggestions import SuggestedItem, describe_suggestions, list_suggested_items
from bot.cli.plans.turns import list_turn_rows, print_turns
from bot.cli.scan.screen import show_roll_up
from bot.cli.terminal import json_option, pass_environment
from bot.features.agents.runs.turn import Mover
from bot.features.oversight.awareness.stage.description import StageDescription
from bot.features.oversight.awareness.stage.usage import sum_plan_usage
from bot.features.oversight.review.data import RevertRow
from bot.features.oversight.review.reverts import describe_reverts
from bot.features.pulls.merging.harms import describe_harmful_landings
from bot.orchestrator.inputs.incoming_text import get_ordering_item
from bot.orchestrator.runtime.recovery import load_inbound
from bot.orchestrator.say import replies
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.why.bot_report import BotReport
from bot.record.log_text import format_timestamp
from bot.record.message import StatusShown
from bot.state.repo_settings import find_master_issues
from bot.state.views import (
    ItemStatus,
    build_item_status,
    get_issue_ref,
)
from bot.system.terminal import get_program_name
from bot.work.count import count_plan, list_open_entries_by_plan
from bot.work.plan import compute_progress
from bot.work.texts import list_reason_texts


@click.command("status")
@click.argument("item", required=False)
@click.option(
    "--since",
    metavar="TIME",
    help="Say for each plan what was finished or added since TIME, such as 7d or 2026-11-05, what is blocked, and "
    "what comes next. With ITEM, say it for that plan and the plans in it.",
)
@click.option("--at", metavar="TIME", help="Show what ecos knew at this time, such as 2026-11-05T20:00:00Z.")
@click.option(
    "--all",
    "everything",
    is_flag=True,
    help="Show all work and links of ITEM. Without ITEM, show all open plans and the bot's figures.",
)
@click.option(
    "--dashboard", is_flag=True, help="Only print the address of the running bot's dashboard, with your key to it."
)
@json_option()
@pass_environment
def status_command(
    environment: Mapping[str, str],
    *,
    item: str | None,
    since: str | None,
    at: str | None,
    everything: bool,
    dashboard: bool,
) -> None:
    """Show all plans, those with recent progress first. With ITEM, show that plan, issue or pull request.

    On a terminal, a plan shows as much of its open work as fits on the screen; a pipe always gets all of it. The
    command works whether the bot runs or not.

    A pipe and --all also get the bot's figures, which you need only to look for a fault. "undecided" counts the events
    that ecos has yet to handle, and "parked" those at which it failed. "batched" counts the edits on GitHub that it
    could save. "config" is a checksum of the settings in force. "entry" is the number of the last entry in its log,
    and "term" rises when the bot starts or a group changes its leader.
    """
    if dashboard:
        if item or since or at or everything:
            raise click.UsageError("--dashboard only prints an address: leave out ITEM, --since, --at and --all.")
        answer = send_operator_request(environment, {"dashboard": True})
        show_result(answer, [answer["address"]])
        return
    past_time = parse_time_option(at) if at else None
    with open_ledger_view_for(environment, item, past_time) as ledger:
        report = None if at else fetch_bot_report(environment)
        if since is not None:
            show_status_since(ledger, report, since, item, at=past_time, everything=everything)
            return
        if item is not None:
            _report_item(ledger, report, ledger.resolve_item(item), everything)
            return
        if wants_json():
            show_result(
                build_overview_json(ledger, report) | {"plans": to_json_value(build_plan_report(ledger).list_plans())}
            )
            return
        show_overview(ledger, report, everything)
        print_running_programs(ledger, report)
        warn_if_stale(find_staleness(report, ledger.state))


def _report_item(ledger: LedgerView, report: BotReport | None, item: IssueId, everything: bool) -> None:
    """Print ``item`` and its next step. A view of the past has no ``report``, and so no next step."""
    staleness = find_staleness(report, ledger.state)
    stage = find_stage(ledger, report, item)
    if wants_json():
        added = {
            "stale": staleness,
            "turns": list_turn_rows(ledger, report, item),
            "stage": to_json_value(stage),
            "next_step": to_json_value(describe_step_of(item, ledger, report)),
        }
        show_result(_build_item_json(ledger, item) | added)
        return
    _show_item(ledger, item, stage, everything)
    if report is not None and item in ledger.state.items:
        finder = build_step_finder(ledger, report)
        step = finder.find_step(item)
        # The roll-up above names the harm.
        for line in describe_next_step(step, finder.audience, with_reason=not step.is_harm, names_review=True):
            print_safe_text(line)
        # The step and its other turns say all that needs a person. These lines say what else moves meanwhile.
        rows = list_turn_rows(ledger, report, item)
        print_turns([row for row in rows if row["who"] is not Mover.PERSON and row["cause"] is not step.cause])
        print_running_programs(ledger, report, item)
    warn_if_stale(staleness)


def _build_item_status(ledger: LedgerView, item: IssueId) -> ItemStatus:
    lanes_by_cause = {
        cause: lane
        for cause in ledger.state.waiting_causes
        if (lane := get_ordering_item(load_inbound(ledger.history, cause))) is not None
    }
    return build_item_status(ledger.state, item, lanes_by_cause)


class ProgressCounts(TypedDict):
    done: int
    total: int
    dropped: int
    also_open: int


class OpenTask(TypedDict):
    """A task or a gap that is not filed yet."""

    plan: str
    """The plan that has it, which may be an inner one."""
    kind: Literal["task", "gap", "goal"]
    words: str


class ItemWork(TypedDict):
    """What ``--json`` adds to the stored facts of an item."""

    status: str | None
    reasons: list[str]
    progress: ProgressCounts
    uncounted: int
    uncounted_ticked: int
    open_tasks: list[OpenTask]
    suggested: list[SuggestedItem]
    reverts: list[RevertRow]


def _build_item_json(ledger: LedgerView, item: IssueId) -> dict[str, object]:
    row = _build_item_status(ledger, item)
    audience = ledger.build_audience()
    plan_progress = compute_progress(item, audience.work)
    count = count_plan(item, audience.work)
    explained = audience.work.explain_status(item) if row.seen else None
    work: ItemWork = {
        "status": explained.status.value if explained else None,
        "reasons": list_reason_texts(explained, audience.render_short_name, audience.words) if explained else [],
        "progress": {"done": count.done, "total": count.total, "dropped": count.dropped, "also_open": count.also_open},
        "uncounted": len(plan_progress.uncounted_tasks),
        "uncounted_ticked": len(plan_progress.ticked_uncounted_tasks),
        "open_tasks": [*_list_open_tasks(item, audience)],
        "suggested": list_suggested_items(item, audience),
        "reverts": describe_reverts(item, audience, audience.language),
    }
    return {**add_referenced_texts(to_json_value(row), ledger), **work}


def _list_open_tasks(item: IssueId, audience: Audience) -> Iterator[OpenTask]:
    for plan, entries in list_open_entries_by_plan(item, audience.work).items():
        for entry, words in zip(entries, audience.get_entry_texts(plan, entries), strict=True):
            is_goal = entry.ticked is None and not entry.unresolved
            yield {
                "plan": str(get_issue_ref(audience.state, plan)),
                "kind": "gap" if entry.gap_of else "goal" if is_goal else "task",
                "words": words,
            }


def _show_item(ledger: LedgerView, item: IssueId, stage: StageDescription | None, show_all: bool) -> None:
    """Print the roll-up of ``item`` if it is a plan, and then its status and links.

    Without ``show_all``, a plan gets only its roll-up. The proofs of the links are left to ``ecos why``.
    """
    row = _build_item_status(ledger, item)
    audience = ledger.build_audience()
    is_plan = bool(row.seen) and (
        item in find_master_issues(ledger.state) or bool(count_plan(item, audience.work).pieces)
    )
    if is_plan:
        headline = format_headline(stage, sum_plan_usage(item, audience.work)) if stage else ""
        roll_up = build_plan_report(ledger).build_roll_up(item)
        show_roll_up(roll_up, whole=show_all, headline=headline)
        for line in describe_suggestions(item, audience, whole=show_all or not is_stdout_terminal()):
            print_safe_text(line)
        if is_stdout_terminal():
            print_wrapped(f"\n{note}" for note in describe_unlisted_plans(ledger, [item]))
        for harm in describe_harmful_landings(item, audience, audience.language):
            print_safe_text(f"\n{harm}")
        if not show_all:
            for revert in describe_reverts(item, audience, audience.language):
                print_safe_text(f"\n{revert.words}")
            return
        print_safe_text("")
    show_markdown(replies.render_reply((StatusShown(item),), audience))
    if show_all:
        print_safe_text("\n".join(("", *_render_item_details(row, ledger))))


def _render_item_details(row: ItemStatus, ledger: LedgerView) -> Iterator[str]:
    """Yield the item's pending actions, its undecided causes, and the log entry that last changed it."""
    for pending in row.pending:
        due = f", due {localize_times(format_timestamp(pending.due))}" if pending.due else ""
        yield f"to be done: {pending.kind} ({pending.action}), tried {pending.attempts} times{due}"
    for cause in row.waiting:
        reason = f"parked: {cause.parked}" if cause.parked else "not decided yet"
        yield f"waiting: {cause.cause}, received as entry {cause.received}; {reason}"
    name = get_issue_ref(ledger.state, row.item) or row.item
    if row.links:
        yield f"who linked what, and where: {get_program_name()} why '{name}'"
    changed = f"last changed by entry {row.changed}" if row.changed else "not yet in the log"
    yield f"For debugging with {get_program_name()} log: {name}, {changed}; as of entry {ledger.state.applied_index}"
