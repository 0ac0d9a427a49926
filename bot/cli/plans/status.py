"""``ecos status``: what ecos knows, now or at an earlier time. It only reads."""

from collections.abc import Iterator, Mapping
from typing import Any

import click

from bot.cli.checkup.hidden_links import list_privacy_warnings
from bot.cli.checkup.policy import mistaken_files
from bot.cli.client.ledger import Opened, opened
from bot.cli.client.service import as_whom, bot_report, find_staleness, how_far, served, unserved
from bot.cli.output.formatting import plain, read_time, show, show_result, wants_json, warn_if_stale
from bot.cli.output.markdown import on_terminal, show_markdown
from bot.cli.scan.report import Report
from bot.cli.scan.screen import show_plans, show_roll_up
from bot.cli.terminal import json_option, pass_environment
from bot.features.claims.runs.joining import map_issues_waiting_for_next_round
from bot.orchestrator.inputs.incoming_text import get_ordering_item
from bot.orchestrator.runtime.recovery import load_inbound
from bot.orchestrator.say import replies
from bot.orchestrator.say.log_text import format_timestamp
from bot.orchestrator.why.sentences import LogDescriber
from bot.orchestrator.why.waits import STOPPED_BOT_REPORT, list_pending_work
from bot.record.message import StatusShown
from bot.state.imports import is_filled_by_scan
from bot.state.reach import find_unreachable_repos
from bot.state.repo_settings import find_master_issues
from bot.state.views import (
    ItemStatus,
    Overview,
    build_item_status,
    build_overview,
    get_issue_ref,
    list_parked_causes,
)
from bot.system.terminal import get_program_name
from bot.vocabulary import IssueId, RepoId
from bot.work.plan import compute_progress
from bot.work.texts import serialize_status

Line = tuple[str, bool]
"""A line of the overview, and whether a terminal shows it without ``--all``."""


@click.command("status")
@click.argument("item", required=False)
@click.option("--at", metavar="TIME", help="What ecos knew then, e.g. 2026-11-05T20:00:00Z.")
@click.option(
    "--all",
    "everything",
    is_flag=True,
    help="All work and links; without ITEM, all open plans and the bot's figures.",
)
@json_option()
@pass_environment
def status_command(
    environment: Mapping[str, str], item: str | None, at: str | None, everything: bool
) -> None:
    """Show the plans by recent progress, or one ITEM: api#12, acme/api#12, or its URL.

    Of a plan it shows as much of the open work as fits on the screen. A pipe always gets all. It works whether the
    bot runs or not.
    """
    whole = everything or not on_terminal()
    with opened(environment, read_time(at) if at else None) as found:
        report = None if at else bot_report(environment)
        staleness = find_staleness(report, found.state)
        if item is not None:
            if wants_json():
                show_result(_item_document(found, found.meant(item)) | {"stale": staleness})
            else:
                _show_item(found, found.meant(item), whole)
                for wait in _describe_next_round(found, found.meant(item)):
                    show(wait)
                warn_if_stale(staleness)
            return
        if wants_json():
            show_result(_document(found, report) | {"plans": plain(_report(found).plans())})
            return
        first, *rows = _overview(build_overview(found.state), found, report)
        shown = (line for line, notable in rows if whole or notable)
        show("\n".join((first[0], *shown)))
        show_plans(_report(found).plans(), unfold=everything)
        warn_if_stale(staleness)


def _report(found: Opened) -> Report:
    return Report(found.audience(), found.state.repositories)


def _document(found: Opened, report: Mapping[str, Any] | None) -> Any:
    more = {
        "served": served(found.state),
        "unserved": unserved(found.state, report or {}),
        "waits": (
            *list_pending_work(found.state, found.history, report),
            *_describe_next_round(found),
        ),
        "polling": (report or {}).get("polling"),
        "stale": find_staleness(report, found.state),
        "privacy": list_privacy_warnings(found.state, found.history.text),
        "mistakes": dict(mistaken_files(found.state)),
    }
    return _with_words(plain(build_overview(found.state)) | plain(more), found)


def _overview(now: Overview, found: Opened, report: Mapping[str, Any] | None) -> Iterator[Line]:
    yield (
        f"ecos knows {_count(now.items, 'item')} in {_count(now.repositories, 'repository')}",
        True,
    )
    if is_filled_by_scan(found.state):
        yield from _of_scan(now, found)
        return
    nobody = unserved(found.state, report or {})
    serves = f"nobody: {nobody}" if nobody else ", ".join(served(found.state))
    yield f"  serves      {serves}", bool(nobody)
    if polling := (report or {}).get("polling"):
        yield f"  writes      {as_whom(polling)}", False
        yield f"  polling     {how_far(polling)}", bool(polling["unreachable"])
        for name, why in polling["failing"].items():
            yield f"              {name} fails: {why}", True
    if report and "group" in report:
        yield f"  group       {report['group_summary']}", True
    yield f"  links       {now.links}, {now.confirmed} of them confirmed", False
    installed = f"{_count(now.installed, 'repository')} that ecos is installed in"
    yield f"  imported    {now.imported} of {installed}", now.imported < now.installed
    for repo in sorted(find_unreachable_repos(found.state)):
        name = found.state.repositories[repo].snapshot.name
        yield f"  hidden      {name} is out of the token's reach: see `ecos doctor`", True
    yield f"  undecided   {now.waiting}, and {now.parked} parked", bool(now.parked)
    for row in list_parked_causes(found.state):
        yield f"              {row.cause}: {row.parked}", True
    for wait in (
        *list_pending_work(found.state, found.history, report),
        *_describe_next_round(found),
    ):
        yield f"  waits       {wait}", True
    for cycle in now.circles:
        path = " → ".join(map(LogDescriber(found.audience()).format_item, cycle.path))
        label = "cycle " if on_terminal() else "circle"  # Scripts may look for the word "circle".
        yield f"  {label}      {path} ({cycle.relation.value})", True
    outbox = ", ".join(f"{number} {kind}" for kind, number in now.outbox)
    yield f"  to be done  {outbox or 'nothing'}", False
    yield f"  batched     {now.saved} roll-up edits so far were merged into later ones", False
    if now.missed:
        yield f"  missing     {_count(len(now.missed), 'webhook')}; requested again", True
    for cause in now.missed:
        yield f"              {cause}", False
    for login in now.suspended:
        yield f"  suspended   {login}: its events wait until its owner unsuspends ecos", True
    mistakes = [*mistaken_files(found.state)]
    yield f"  policy      {now.policy_hash[:12] or 'none: the first owner counts'}", bool(mistakes)
    for what, problem in mistakes:
        yield f"              {what}: {problem}", True
    for warning in list_privacy_warnings(found.state, found.history.text):
        yield f"  privacy     {warning}", True
    stopped = report is None or report is STOPPED_BOT_REPORT
    yield (
        f"  as of       entry {now.applied}, {format_timestamp(now.recorded_at)}, term {now.term}",
        stopped,
    )


def _describe_next_round(found: Opened, item: IssueId | None = None) -> Iterator[str]:
    """Say which issues of joint runs wait for the next round. With ``item``, only of that issue or plan."""
    for issue, plan in map_issues_waiting_for_next_round(found.audience().work).items():
        if item in (None, issue, plan):
            yield (
                f"{get_issue_ref(found.state, issue)} begins in the next round, since two pull requests would wait "
                f"for each other: merge those of {get_issue_ref(found.state, plan)}"
            )


def _of_scan(now: Overview, found: Opened) -> Iterator[Line]:
    repositories = f"{_count(now.installed, 'repository')}, of {', '.join(served(found.state))}"
    yield f"  scanned     {now.imported} of {repositories}", now.imported < now.installed
    yield f"  links       {now.links}, {now.confirmed} of them count", False
    yield f"  plans       {len(find_master_issues(found.state))}", False
    for row in list_parked_causes(found.state):
        yield f"  parked      {row.cause}: {row.parked}", True
    yield (
        f"  as of       {format_timestamp(now.recorded_at)}: `ecos scan` reads what changed since",
        True,
    )


def _row(found: Opened, item: IssueId) -> ItemStatus:
    concerns = {
        cause: lane
        for cause in found.state.waiting
        if (lane := get_ordering_item(load_inbound(found.history, cause))) is not None
    }
    return build_item_status(found.state, item, concerns)


def _item_document(found: Opened, item: IssueId) -> Any:
    row = _row(found, item)
    audience = found.audience()
    done = compute_progress(item, audience.work)
    work = (
        serialize_status(
            audience.work.explain_status(item), audience.render_short_name, words=audience.words
        )
        if row.seen
        else {}
    )
    counts = {"progress": {"done": done.done, "total": done.total, "dropped": done.dropped}}
    return _with_words(plain(row), found) | {"status": None, "reasons": []} | work | counts


def _show_item(found: Opened, item: IssueId, whole: bool) -> None:
    """Print the roll-up of a plan, then the status and links. Their proofs are left to ``ecos why``."""
    row = _row(found, item)
    audience = found.audience()
    is_plan = bool(row.seen) and (
        item in find_master_issues(found.state)
        or bool(compute_progress(item, audience.work).pieces)
    )
    if is_plan:
        show_roll_up(_report(found).roll_up(item), whole=whole)
        if not whole:
            return
        show("")
    show_markdown(replies.render_reply((StatusShown(item),), audience))
    if whole:
        show("\n".join(("", *_rest(row, found))))


def _rest(row: ItemStatus, found: Opened) -> Iterator[str]:
    for pending in row.pending:
        due = f", due {format_timestamp(pending.due)}" if pending.due else ""
        yield f"to be done: {pending.kind} ({pending.action}), tried {pending.attempts} times{due}"
    for cause in row.waiting:
        reason = f"parked: {cause.parked}" if cause.parked else "not decided yet"
        yield f"waiting: {cause.cause}, received as entry {cause.received}; {reason}"
    name = get_issue_ref(found.state, row.item) or row.item
    if row.links:
        yield f"who linked what, and where: {get_program_name()} why '{name}'"
    changed = f"last changed by entry {row.changed}" if row.changed else "not yet in the log"
    yield f"{name}, {changed}; as of entry {found.state.applied}"


def _with_words(document: Any, found: Opened) -> Any:
    """Add people's words where the log only refers to them: ``quote`` for a span, and ``title_words``.

    An item gets its current name, too, as ``ref``.
    """
    match document:
        case {"repo": int(repo), "number": int(number), **rest} if not rest:
            item = IssueId(RepoId(repo), number)
            seen = found.state.items.get(item)
            ref = get_issue_ref(found.state, item)
            title = None if seen is None else found.history.text(seen.title)
            return {**document, "ref": plain(ref), "title_words": title}
        case {"text": str(text), "start": int(start), "end": int(end)}:
            words = found.history.text(text)  # type: ignore[arg-type]
            return {**document, "quote": None if words is None else words[start:end]}
        case dict():
            worded = {name: _with_words(value, found) for name, value in document.items()}
            if isinstance(title := document.get("title"), str):
                worded["title_words"] = found.history.text(title)  # type: ignore[arg-type]
            return worded
        case list():
            return [_with_words(value, found) for value in document]
        case _:
            return document


def _count(number: int, noun: str) -> str:
    if number == 1:
        return f"1 {noun}"
    return f"{number} {noun[:-1]}ies" if noun.endswith("y") else f"{number} {noun}s"
