"""Shows ``ecos status`` without an item: all plans, and the bot's figures."""

from collections.abc import Iterable, Iterator
from typing import Any

from bot.basics.vocabulary import IssueId, RepoId
from bot.cli.checkup.hidden_links import list_privacy_warnings
from bot.cli.checkup.policy import list_invalid_config_files
from bot.cli.checkup.roll_ups import describe_refused_roll_ups
from bot.cli.client.ledger import LedgerView
from bot.cli.client.service import (
    describe_polling_progress,
    describe_writer,
    explain_why_nobody_is_served,
    find_staleness,
    list_served_accounts,
    read_live_facts,
)
from bot.cli.output.formatting import (
    print_safe_text,
    to_json_value,
)
from bot.cli.output.markdown import is_stdout_terminal
from bot.cli.output.summary import print_wrapped, quote_command
from bot.cli.output.times import localize_times
from bot.cli.plans.stage import describe_plans_awaiting_person
from bot.cli.scan.report import PlanReport
from bot.cli.scan.screen import show_plans
from bot.features.agents.runs.turn import TurnCause
from bot.features.agents.runs.turns.finder import TurnFinder
from bot.orchestrator.why.bot_report import BotReport
from bot.orchestrator.why.log_describer import LogDescriber
from bot.orchestrator.why.waits import IN_PROGRESS_REASON, STOPPED_BOT_REPORT, PendingWork, list_pending_work
from bot.record.log_text import format_timestamp
from bot.state.imports import is_filled_by_scan
from bot.state.reachability import find_unreachable_repos
from bot.state.repo_settings import find_master_issues
from bot.state.views import (
    StateOverview,
    build_overview,
    get_issue_ref,
    list_parked_causes,
)
from bot.system.clock import wall_clock
from bot.system.terminal import get_program_name

OverviewLine = tuple[str, bool]
"""A line of the overview, and whether a terminal shows it without ``--all``."""


def show_overview(ledger: LedgerView, report: BotReport | None, everything: bool) -> None:
    """Print the plans and the overview. A terminal gets the bot's figures only with ``everything``, and last."""
    is_summary = is_stdout_terminal() and not everything
    rows = _render_overview(build_overview(ledger.state), ledger, report, is_summary=is_summary)
    overview = localize_times("\n".join(line for line, is_notable in rows if is_notable or not is_summary))
    plans = build_plan_report(ledger).list_plans()
    are_detected = is_filled_by_scan(ledger.state)
    if is_stdout_terminal() and everything:
        show_plans(plans, unfold=True, are_detected=are_detected)
        print_safe_text(f"\n{overview}")
    else:
        print_safe_text(overview)
        show_plans(plans, unfold=everything, are_detected=are_detected)
    if is_stdout_terminal() and report is not None:
        notes = [*describe_plans_awaiting_person(ledger, report), *describe_unlisted_plans(ledger, ledger.state.items)]
        if notes:
            print_wrapped(["", *notes])


def describe_unlisted_plans(ledger: LedgerView, items: Iterable[IssueId]) -> Iterator[str]:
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
            f"{name} has sub-issues or other work, but is not listed as a plan.{more}\n"
            f"  List it: {quote_command('track', name)}"
        )


def build_plan_report(ledger: LedgerView) -> PlanReport:
    return PlanReport(ledger.build_audience(), ledger.state.repositories)


def build_overview_json(ledger: LedgerView, report: BotReport | None) -> dict[str, object]:
    extra_fields = {
        "served": list_served_accounts(ledger.state),
        "unserved": explain_why_nobody_is_served(ledger.state, report or {}),
        "waits": (*list_pending_work(ledger.state, ledger.history, report), *_describe_next_branch(ledger, report)),
        "polling": report.get("polling") if report else None,
        "stale": find_staleness(report, ledger.state),
        "privacy": list_privacy_warnings(ledger.state, ledger.history.get_text),
        "mistakes": dict(list_invalid_config_files(ledger.state)),
    }
    return dict(add_referenced_texts(to_json_value(build_overview(ledger.state)) | to_json_value(extra_fields), ledger))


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
    yield f"  queued      {outbox or 'no writes to GitHub'}", False
    yield f"  batched     {totals.saved} updates of progress comments were combined, to save requests", False
    if totals.missed:
        yield (f"  missing     {_format_plural(len(totals.missed), 'webhook')}; requested again", True)
    for cause in totals.missed:
        yield f"              {cause}", False
    for login in totals.suspended:
        yield f"  suspended   {login}: its events wait until its owner unsuspends or installs the App", True
    mistakes = [*list_invalid_config_files(ledger.state)]
    policy = totals.policy_hash[:12] or "none: the first owner counts"
    yield f"  config      {'has mistakes' if is_summary else policy}", bool(mistakes)
    for source, problem in mistakes:
        yield f"              {source}: {problem}", True
    for warning in list_privacy_warnings(ledger.state, ledger.history.get_text):
        yield f"  privacy     {warning}", True
    stopped = report is None or report is STOPPED_BOT_REPORT
    time = format_timestamp(totals.recorded_at)
    position = f"entry {totals.applied}, {time}, term {totals.term}"
    yield f"  as of       {time if is_summary else position}", stopped
    yield f"  help        `{get_program_name()} status --help` explains these figures", False


def _render_wait(wait: PendingWork, report: BotReport | None) -> OverviewLine:
    """Return the line for pending work. A terminal is spared what the running bot is simply busy with."""
    line = f"  waits       {wait}"
    if wait.why != IN_PROGRESS_REASON or report is None or not is_stdout_terminal():
        return line, True
    if wait.is_stalled(wall_clock()):
        return f"{line}; if this stays, read the bot's log", True
    return f"{line}; you need not act", False


def _describe_next_branch(ledger: LedgerView, report: BotReport | None) -> Iterator[str]:
    """Yield a sentence for each issue that waits for the merge of a plan with shared pull requests."""
    finder = TurnFinder(ledger.build_audience().work, read_live_facts(report))
    for issue in finder.shared_runs.list_startable_blocked_issues():
        plan = finder.shared_runs.find_plan(issue)
        if plan and finder.find_turn(issue).cause is TurnCause.NEXT_OCCURRENCE:
            yield (
                f"{get_issue_ref(ledger.state, issue)} starts after you merge the pull requests of "
                f"{get_issue_ref(ledger.state, plan)}, since two would otherwise wait for each other"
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


def add_referenced_texts(document: Any, ledger: LedgerView) -> Any:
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
            expanded = {name: add_referenced_texts(value, ledger) for name, value in document.items()}
            if isinstance(title := document.get("title"), str):
                expanded["title_words"] = ledger.history.get_text(title)  # type: ignore[arg-type]
            return expanded
        case list():
            return [add_referenced_texts(value, ledger) for value in document]
        case _:
            return document


def _format_plural(number: int, noun: str) -> str:
    if number == 1:
        return f"1 {noun}"
    return f"{number} {noun[:-1]}ies" if noun.endswith("y") else f"{number} {noun}s"
