"""``ecos status``: shows what ecos knows, now or at an earlier time. It changes nothing."""

from collections.abc import Iterable, Iterator, Mapping
from typing import Any, Literal, TypedDict

import click

from bot.basics.vocabulary import IssueId, RepoId
from bot.cli.checkup.hidden_links import list_privacy_warnings
from bot.cli.checkup.policy import list_invalid_config_files
from bot.cli.checkup.roll_ups import describe_refused_roll_ups
from bot.cli.client.ledger import LedgerView
from bot.cli.client.loopback import send_operator_request
from bot.cli.client.new_items import open_ledger_view_for
from bot.cli.client.service import (
    describe_polling_progress,
    describe_writer,
    explain_why_nobody_is_served,
    fetch_bot_report,
    find_staleness,
    list_served_accounts,
    read_live_facts,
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
from bot.cli.output.summary import print_wrapped, quote_command
from bot.cli.output.times import localize_times
from bot.cli.plans.next_step import build_step_finder, describe_next_step, describe_step_of
from bot.cli.plans.running_programs import print_running_programs
from bot.cli.plans.stage import describe_plans_awaiting_person, find_stage, format_headline
from bot.cli.plans.status_since import show_status_since
from bot.cli.plans.suggestions import SuggestedItem, describe_suggestions, list_suggested_items
from bot.cli.plans.turns import list_turn_rows, print_turns
from bot.cli.scan.report import PlanReport
from bot.cli.scan.screen import show_plans, show_roll_up
from bot.cli.terminal import json_option, pass_environment
from bot.features.agents.runs.turn import Mover, TurnCause
from bot.features.agents.runs.turns.finder import TurnFinder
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
from bot.orchestrator.why.log_describer import LogDescriber
from bot.orchestrator.why.waits import IN_PROGRESS_REASON, STOPPED_BOT_REPORT, PendingWork, list_pending_work
from bot.record.log_text import format_timestamp
from bot.record.message import StatusShown
from bot.state.imports import is_filled_by_scan
from bot.state.reachability import find_unreachable_repos
from bot.state.repo_settings import find_master_issues
from bot.state.views import (
    ItemStatus,
    StateOverview,
    build_item_status,
    build_overview,
    get_issue_ref,
    list_parked_causes,
)
from bot.system.clock import wall_clock
from bot.system.terminal import get_program_name
from bot.work.count import count_plan, list_open_entries_by_plan
from bot.work.plan import compute_progress
from bot.work.texts import list_reason_texts

OverviewLine = tuple[str, bool]
"""A line of the overview, and whether a terminal shows it without ``--all``."""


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
    could save. "policy" is a checksum of the settings in force. "entry" is the number of the last entry in its log,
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
                _build_overview_json(ledger, report) | {"plans": to_json_value(_build_plan_report(ledger).list_plans())}
            )
            return
        _show_overview(ledger, report, everything)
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
        for line in describe_next_step(step, finder.audience, with_reason=not step.is_harm):
            print_safe_text(line)
        # The step and its other turns say all that needs a person. These lines say what else moves meanwhile.
        rows = list_turn_rows(ledger, report, item)
        print_turns([row for row in rows if row["who"] is not Mover.PERSON and row["cause"] is not step.cause])
        print_running_programs(ledger, report, item)
    warn_if_stale(staleness)


def _show_overview(ledger: LedgerView, report: BotReport | None, everything: bool) -> None:
    """Print the plans and the overview. A terminal gets the bot's figures only with ``everything``, and last."""
    is_summary = is_stdout_terminal() and not everything
    rows = _render_overview(build_overview(ledger.state), ledger, report, is_summary=is_summary)
    overview = localize_times("\n".join(line for line, is_notable in rows if is_notable or not is_summary))
    plans = _build_plan_report(ledger).list_plans()
    are_detected = is_filled_by_scan(ledger.state)
    if is_stdout_terminal() and everything:
        show_plans(plans, unfold=True, are_detected=are_detected)
        print_safe_text(f"\n{overview}")
    else:
        print_safe_text(overview)
        show_plans(plans, unfold=everything, are_detected=are_detected)
    if is_stdout_terminal() and report is not None:
        notes = [*describe_plans_awaiting_person(ledger, report), *_describe_unlisted_plans(ledger, ledger.state.items)]
        if notes:
            print_wrapped(["", *notes])


def _describe_unlisted_plans(ledger: LedgerView, items: Iterable[IssueId]) -> Iterator[str]:
    """Yield one note on those open ``items`` that have parts, but are neither master issues nor parts themselves."""
    audience = ledger.build_audience()
    work = audience.work
    open_items = (item for item in items if audience.is_open(item) and item not in work.masters)
    unlisted = [item for item in open_items if (linked := work.get_neighbours(item)).parts and not linked.parents]
    if unlisted and not is_filled_by_scan(ledger.state):
        newest = max(unlisted, key=lambda item: (ledger.state.items[item].updated_at, item))
        name = str(get_issue_ref(ledger.state, newest))
        more = f" The same holds for {_format_plural(len(unlisted) - 1, 'other issue')}." if unlisted[1:] else ""
        yield (
            f"{name} has parts, but is not listed as a plan, since it is not tracked: "
            f"{quote_command('track', name)} makes it one.{more}"
        )


def _build_plan_report(ledger: LedgerView) -> PlanReport:
    return PlanReport(ledger.build_audience(), ledger.state.repositories)


def _build_overview_json(ledger: LedgerView, report: BotReport | None) -> dict[str, object]:
    extra_fields = {
        "served": list_served_accounts(ledger.state),
        "unserved": explain_why_nobody_is_served(ledger.state, report or {}),
        "waits": (*list_pending_work(ledger.state, ledger.history, report), *_describe_next_branch(ledger, report)),
        "polling": report.get("polling") if report else None,
        "stale": find_staleness(report, ledger.state),
        "privacy": list_privacy_warnings(ledger.state, ledger.history.get_text),
        "mistakes": dict(list_invalid_config_files(ledger.state)),
    }
    return dict(
        _add_referenced_texts(to_json_value(build_overview(ledger.state)) | to_json_value(extra_fields), ledger)
    )


def _render_overview(
    totals: StateOverview, ledger: LedgerView, report: BotReport | None, *, is_summary: bool = False
) -> Iterator[OverviewLine]:
    """Yield the lines of the overview, each with whether a terminal shows it without ``--all``.

    ``report`` is the bot's own report, if there is one. A summary has no hash and no number of the log.
    """
    yield (
        f"ecos knows {_format_plural(totals.items, 'item')} in {_format_plural(totals.repositories, 'repository')}",
        True,
    )
    if is_filled_by_scan(ledger.state):
        yield from _render_scan_overview(totals, ledger)
        return
    unserved_reason = explain_why_nobody_is_served(ledger.state, report or {})
    serves = f"nobody: {unserved_reason}" if unserved_reason else ", ".join(list_served_accounts(ledger.state))
    yield f"  serves      {serves}", bool(unserved_reason)
    if polling := report.get("polling") if report else None:
        yield f"  writes      {describe_writer(polling)}", False
        yield f"  polling     {describe_polling_progress(polling)}", bool(polling["unreachable"])
        for repository, reason in polling["failing"].items():
            yield f"              {repository} fails: {reason}", True
    if report and "group" in report:
        yield f"  group       {report['group_summary']}", True
    yield f"  links       {totals.links}, {totals.confirmed} of them confirmed", False
    installed = f"{_format_plural(totals.installed, 'repository')} that ecos is installed in"
    yield f"  imported    {totals.imported} of {installed}", totals.imported < totals.installed
    for repo in sorted(find_unreachable_repos(ledger.state)):
        name = ledger.state.repositories[repo].snapshot.name
        yield f"  hidden      {name} is out of the token's reach: see `ecos doctor`", True
    for warning in describe_refused_roll_ups(ledger.state):
        yield f"  refused     {warning}", True
    parked = f"  parked      {totals.parked} that ecos could not handle: see `ecos parked`"
    undecided = f"  undecided   {totals.waiting}, and {totals.parked} parked"
    yield parked if is_summary else undecided, bool(totals.parked)
    for row in list_parked_causes(ledger.state):
        yield f"              {row.cause}: {row.parked}", True
    for wait in list_pending_work(ledger.state, ledger.history, report):
        yield _render_wait(wait, report)
    for sentence in _describe_next_branch(ledger, report):
        yield f"  waits       {sentence}", True
    for cycle in totals.circles:
        path = " → ".join(map(LogDescriber(ledger.build_audience()).format_item, cycle.path))
        yield f"  cycle       {path} ({cycle.relation.value})", True
    outbox = ", ".join(f"{number} {kind}" for kind, number in totals.outbox)
    yield f"  to be done  {outbox or 'nothing'}", False
    yield f"  batched     {totals.saved} roll-up edits so far were merged into later ones", False
    if totals.missed:
        yield (f"  missing     {_format_plural(len(totals.missed), 'webhook')}; requested again", True)
    for cause in totals.missed:
        yield f"              {cause}", False
    for login in totals.suspended:
        yield f"  suspended   {login}: its events wait until its owner unsuspends or installs the App", True
    mistakes = [*list_invalid_config_files(ledger.state)]
    policy = totals.policy_hash[:12] or "none: the first owner counts"
    yield f"  policy      {'has mistakes' if is_summary else policy}", bool(mistakes)
    for source, problem in mistakes:
        yield f"              {source}: {problem}", True
    for warning in list_privacy_warnings(ledger.state, ledger.history.get_text):
        yield f"  privacy     {warning}", True
    stopped = report is None or report is STOPPED_BOT_REPORT
    time = format_timestamp(totals.recorded_at)
    position = f"entry {totals.applied}, {time}, term {totals.term}"
    yield f"  as of       {time if is_summary else position}", stopped
    yield f"  help        `{get_program_name()} status --help` explains these figures, which are for operators", False


def _render_wait(wait: PendingWork, report: BotReport | None) -> OverviewLine:
    """Return the line for pending work. A terminal is spared what the running bot is simply busy with."""
    line = f"  waits       {wait}"
    if wait.why != IN_PROGRESS_REASON or report is None or not is_stdout_terminal():
        return line, True
    if wait.is_stalled(wall_clock()):
        return f"{line}; if this stays, read the bot's log", True
    return f"{line}; you need not act", False


def _describe_next_branch(ledger: LedgerView, report: BotReport | None) -> Iterator[str]:
    """Yield a sentence for each issue that waits for the next round of a plan whose issues run together."""
    finder = TurnFinder(ledger.build_audience().work, read_live_facts(report))
    for issue in finder.joint_runs.list_startable_blocked_issues():
        plan = finder.joint_runs.find_plan(issue)
        if plan and finder.find_turn(issue).cause is TurnCause.NEXT_ROUND:
            yield (
                f"{get_issue_ref(ledger.state, issue)} begins in the next round, since two pull requests would wait "
                f"for each other: merge those of {get_issue_ref(ledger.state, plan)}"
            )


def _render_scan_overview(totals: StateOverview, ledger: LedgerView) -> Iterator[OverviewLine]:
    """Yield the overview's lines for a data folder that ``ecos scan`` filled."""
    repositories = (
        f"{_format_plural(totals.installed, 'repository')}, of {', '.join(list_served_accounts(ledger.state))}"
    )
    yield f"  scanned     {totals.imported} of {repositories}", totals.imported < totals.installed
    yield f"  links       {totals.links}, {totals.confirmed} of them count", False
    yield f"  plans       {len(find_master_issues(ledger.state))}", False
    for row in list_parked_causes(ledger.state):
        yield f"  parked      {row.cause}: {row.parked}", True
    advice = ": `ecos scan` reads what changed since" if ledger.is_only_scan else ""
    yield f"  as of       {format_timestamp(totals.recorded_at)}{advice}", True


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
    """A task, a gap or a goal that has no issue."""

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
    return {**_add_referenced_texts(to_json_value(row), ledger), **work}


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
        roll_up = _build_plan_report(ledger).build_roll_up(item)
        show_roll_up(roll_up, whole=show_all, headline=headline)
        for line in describe_suggestions(item, audience, whole=show_all or not is_stdout_terminal()):
            print_safe_text(line)
        if is_stdout_terminal():
            print_wrapped(f"\n{note}" for note in _describe_unlisted_plans(ledger, [item]))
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
    yield f"{name}, {changed}; as of entry {ledger.state.applied_index}"


def _add_referenced_texts(document: Any, ledger: LedgerView) -> Any:
    """Return JSON ``document`` with people's texts added wherever it holds only their ids.

    A span gets its text as ``quote``, and a title as ``title_words``. An item also gets its current name as
    ``ref``.
    """
    match document:
        case {"repo": int(repo), "number": int(number), **rest} if not rest:
            item = IssueId(RepoId(repo), number)
            snapshot = ledger.state.items.get(item)
            ref = get_issue_ref(ledger.state, item)
            title = None if snapshot is None else ledger.history.get_text(snapshot.title)
            return {**document, "ref": to_json_value(ref), "title_words": title}
        case {"text": str(text), "start": int(start), "end": int(end)}:
            words = ledger.history.get_text(text)  # type: ignore[arg-type]
            return {**document, "quote": None if words is None else words[start:end]}
        case dict():
            expanded = {name: _add_referenced_texts(value, ledger) for name, value in document.items()}
            if isinstance(title := document.get("title"), str):
                expanded["title_words"] = ledger.history.get_text(title)  # type: ignore[arg-type]
            return expanded
        case list():
            return [_add_referenced_texts(value, ledger) for value in document]
        case _:
            return document


def _format_plural(number: int, noun: str) -> str:
    if number == 1:
        return f"1 {noun}"
    return f"{number} {noun[:-1]}ies" if noun.endswith("y") else f"{number} {noun}s"
