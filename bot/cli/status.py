"""``ecos status``: what ecos knows, now or at an earlier time. It only reads."""

from collections.abc import Iterator, Mapping
from typing import Any

import click

from bot.cli.checkup.policy import mistaken_files
from bot.cli.formatting import plain, read_time, show, show_json
from bot.cli.opened import Opened, opened
from bot.cli.service import served, told_by_the_bot, unserved
from bot.cli.terminal import pass_environment
from bot.orchestrator import replies
from bot.orchestrator.incoming_text import lane_of
from bot.orchestrator.log_text import when
from bot.orchestrator.recovery import received
from bot.orchestrator.why.sentences import Sentences
from bot.orchestrator.why.waits import waits
from bot.record.message import StatusShown, WhyShown
from bot.state.imports import scanned
from bot.state.repo_settings import masters
from bot.state.views import ItemStatus, Overview, item_status, overview, parked, ref_of
from bot.vocabulary import IssueId, RepoId
from bot.work.plan import progress
from bot.work.texts import as_data


@click.command("status")
@click.argument("item", required=False)
@click.option("--at", metavar="TIME", help="What ecos knew then, e.g. 2026-11-05T20:00:00Z.")
@click.option("--json", "as_json", is_flag=True, help="One JSON object.")
@pass_environment
def status_command(
    environment: Mapping[str, str], item: str | None, at: str | None, as_json: bool
) -> None:
    """Show what is known of everything, or of one ITEM: WAZAA#29, owner/repo#29, or its URL.

    Works whether the bot runs or not.
    """
    with opened(environment, read_time(at) if at else None) as found:
        if item is not None:
            _show_item(found, found.meant(item), as_json)
            return
        told = None if at else told_by_the_bot(environment)
        if as_json:
            show_json(_document(found, told))
        else:
            show("\n".join(_overview(overview(found.state), found, told)))


def _document(found: Opened, told: Mapping[str, Any] | None) -> Any:
    more = {
        "served": served(found.state),
        "unserved": unserved(found.state, told or {}),
        "waits": tuple(waits(found.state, found.history, told)),
        "mistakes": dict(mistaken_files(found.state)),
    }
    return _with_words(plain(overview(found.state)) | plain(more), found)


def _overview(now: Overview, found: Opened, told: Mapping[str, Any] | None) -> Iterator[str]:
    yield f"ecos knows {_count(now.items, 'item')} in {_count(now.repositories, 'repository')}"
    if scanned(found.state):
        yield from _of_scan(now, found)
        return
    nobody = unserved(found.state, told or {})
    yield f"  serves      {'nobody: ' + nobody if nobody else ', '.join(served(found.state))}"
    if told and "group" in told:
        yield f"  group       {told['group_summary']}"
    yield f"  links       {now.links}, {now.confirmed} of them confirmed"
    yield f"  imported    {now.imported} of {_count(now.installed, 'repository')} that ecos is installed in"
    yield f"  undecided   {now.waiting}, and {now.parked} parked"
    for row in parked(found.state):
        yield f"              {row.cause}: {row.parked}"
    for wait in waits(found.state, found.history, told):
        yield f"  waits       {wait}"
    for circle in now.circles:
        say = Sentences(found.audience())
        path = " → ".join(map(say.item, circle.path))
        yield f"  circle      {path} ({circle.relation.value})"
    outbox = ", ".join(f"{number} {kind}" for kind, number in now.outbox)
    yield f"  to be done  {outbox or 'nothing'}"
    yield f"  batched     {now.saved} roll-up edits so far were merged into later ones"
    if now.missed:
        yield f"  missing     {_count(len(now.missed), 'webhook')}; requested again"
    for cause in now.missed:
        yield f"              {cause}"
    for login in now.suspended:
        yield f"  suspended   {login}: its events wait until its owner unsuspends ecos"
    yield f"  policy      {now.policy_hash[:12] or 'none: the first owner counts'}"
    for what, problem in mistaken_files(found.state):
        yield f"              {what}: {problem}"
    yield f"  as of       entry {now.applied}, {when(now.recorded_at)}, term {now.term}"


def _of_scan(now: Overview, found: Opened) -> Iterator[str]:
    yield f"  scanned     {now.imported} of {_count(now.installed, 'repository')}, of {', '.join(served(found.state))}"
    yield f"  links       {now.links}, {now.confirmed} of them count"
    yield f"  plans       {len(masters(found.state))}"
    for row in parked(found.state):
        yield f"  parked      {row.cause}: {row.parked}"
    yield f"  as of       {when(now.recorded_at)}: `ecos scan` reads what changed since"


def _show_item(found: Opened, item: IssueId, as_json: bool) -> None:
    concerns = {
        cause: lane
        for cause in found.state.waiting
        if (lane := lane_of(received(found.history, cause))) is not None
    }
    row = item_status(found.state, item, concerns)
    if as_json:
        audience = found.audience()
        done = progress(item, audience.work)
        work = as_data(audience.work.standing(item), audience.short) if row.seen else {}
        counts = {"progress": {"done": done.done, "total": done.total, "dropped": done.dropped}}
        show_json(_with_words(plain(row), found) | {"status": None, "reasons": []} | work | counts)
        return
    messages = (StatusShown(item), WhyShown(item)) if row.links else (StatusShown(item),)
    show(replies.reply(messages, found.audience()))
    show("\n".join(("", *_rest(row, found))))


def _rest(row: ItemStatus, found: Opened) -> Iterator[str]:
    for pending in row.pending:
        due = f", due {when(pending.due)}" if pending.due else ""
        yield f"to be done: {pending.kind} ({pending.action}), tried {pending.attempts} times{due}"
    for cause in row.waiting:
        reason = f"parked: {cause.parked}" if cause.parked else "not decided yet"
        yield f"waiting: {cause.cause}, received as entry {cause.received}; {reason}"
    if row.comment:
        yield f"my comment here is {row.comment}"
    name = ref_of(found.state, row.item) or row.item
    changed = f"last changed by entry {row.changed}" if row.changed else "not yet in the log"
    yield f"{name}, {changed}; as of entry {found.state.applied}"


def _with_words(document: Any, found: Opened) -> Any:
    """Add people's words where the log only refers to them: ``quote`` for a span, and ``title_words``.

    An item gets its current name, too, as ``ref``.
    """
    match document:
        case {"repo": int(repo), "number": int(number), **rest} if not rest:
            item = IssueId(RepoId(repo), number)
            seen, ref = found.state.items.get(item), ref_of(found.state, item)
            title = None if seen is None else found.history.text(seen.title)
            return {**document, "ref": plain(ref), "title_words": title}
        case {"text": str(text), "start": int(start), "end": int(end)}:
            words = found.history.text(text)  # type: ignore[arg-type]
            return {**document, "quote": None if words is None else words[start:end]}
        case dict():
            told = {name: _with_words(value, found) for name, value in document.items()}
            if isinstance(title := document.get("title"), str):
                told["title_words"] = found.history.text(title)  # type: ignore[arg-type]
            return told
        case list():
            return [_with_words(value, found) for value in document]
        case _:
            return document


def _count(number: int, noun: str) -> str:
    if number == 1:
        return f"1 {noun}"
    return f"{number} {noun[:-1]}ies" if noun.endswith("y") else f"{number} {noun}s"
