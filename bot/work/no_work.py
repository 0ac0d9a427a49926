"""Recognizes open issues that nobody could start: discussions, lists, and epics whose parts are done."""

from collections.abc import Callable
from itertools import product

from bot.record.link import Origin
from bot.state.feature_tables.agents import is_mute
from bot.state.feature_tables.claims import marked
from bot.state.feature_tables.plans import ENTRIES
from bot.state.model import State
from bot.text.skills import digest
from bot.vocabulary import IssueId, ItemKind, Permission
from bot.work.graph import Graph


def _digest_labels(*names: str) -> frozenset[str]:
    """Return the digests of ``names``, also as in ``type: epic``, ``kind/epic`` and ``C-epic``."""
    prefixes = ("", "c-", *map("".join, product(("type", "kind"), (":", ":-", "/"))))
    return frozenset(digest(prefix + name) for prefix, name in product(prefixes, names))


_EPIC = _digest_labels(
    "epic", "tracking", "tracking-issue", "meta-issue", "master-issue", "umbrella", "roadmap"
)
_DISCUSSION = _digest_labels(
    "discussion", "discuss", "needs-discussion", "brainstorming", "rfc", "débat", "à-discuter"
)


def has_epic_label(item: IssueId, state: State) -> bool:
    return not _EPIC.isdisjoint(marked(item, state).marks.labels)


def is_discussion(item: IssueId, state: State) -> bool:
    marks = marked(item, state).marks
    return marks.discussion_title or not _DISCUSSION.isdisjoint(marks.labels)


def is_standing_list(issue: IssueId, graph: Graph) -> bool:
    """Whether ``issue`` is a bot's checklist, dashboard or periodic report that nobody made a part of a plan."""
    state = graph.state
    if marked(issue, state).marks.list_title:
        author = state.items[issue].author
        is_ecos = state.app is not None and author.id == state.app.user
        return is_mute(author, issue.repo, state) and not is_ecos and not graph.wholes(issue)
    known = ENTRIES.of(state).get(issue)
    if known is None or not known.by_bot or known.criteria or graph.wholes(issue):
        return False
    return any(entry.ticked is not None for entry in known.entries)


def is_bare_list(issue: IssueId, graph: Graph) -> bool:
    """Whether all entries of ``issue`` are other items, and none counts because it is unconfirmed or not found."""
    known = ENTRIES.of(graph.state).get(issue)
    entries = [entry for entry in known.entries if not entry.loose] if known else []
    if not entries or graph.parts(issue):
        return False
    if any(entry.in_passing or not (entry.items or entry.unresolved) for entry in entries):
        return False
    statement = graph.state.statements.get(Origin(issue))
    if statement is None or not statement.provenance.right.covers(Permission.TRIAGE):
        return True
    return any(entry.unresolved for entry in graph.listing(issue).entries)


def is_finished_epic(issue: IssueId, graph: Graph, is_done: Callable[[IssueId], bool]) -> bool:
    """Whether ``issue``, which has no open part, consists of parts and has no box or goal of its own left.

    Parts that were split off an issue leave its own work to do. So it takes a list of the parts, a label such as
    ``epic``, or several parts that people filed.
    """
    state = graph.state
    listing = graph.listing(issue)
    if listing.goals or any(
        entry.ticked is False and not entry.items and not entry.unresolved
        for entry in listing.entries
    ):
        return False
    parts = [
        part
        for part in graph.parts(issue)
        if part in state.items and state.items[part].kind is ItemKind.ISSUE
    ]
    if not any(map(is_done, parts)):
        return False
    if has_epic_label(issue, state) or not listing.stated.isdisjoint(parts):
        return True
    return sum(not state.items[part].author.bot for part in parts) > 1
