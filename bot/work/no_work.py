"""Recognizes open issues that are not work that anybody could start: discussions, lists, and finished epics."""

from collections.abc import Callable
from itertools import product

from bot.basics.vocabulary import IssueId, ItemKind, Permission
from bot.record.link import Origin
from bot.state.feature_tables.agents import is_unregistered_bot
from bot.state.feature_tables.claims import get_stored_marks
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.state.model import State
from bot.text.skills import hash_skill
from bot.work.graph import Graph


def _compute_label_digests(*names: str) -> frozenset[str]:
    """Return the digests of the labels ``names``, and of variants such as ``type: epic``, ``kind/epic`` and
    ``C-epic``.
    """
    prefixes = ("", "c-", *map("".join, product(("type", "kind"), (":", ":-", "/"))))
    return frozenset(hash_skill(prefix + name) for prefix, name in product(prefixes, names))


_EPIC_LABEL_DIGESTS = _compute_label_digests(
    "epic", "tracking", "tracking-issue", "meta-issue", "master-issue", "umbrella", "roadmap"
)
_DISCUSSION_LABEL_DIGESTS = _compute_label_digests(
    "discussion", "discuss", "needs-discussion", "brainstorming", "rfc", "débat", "à-discuter"
)


def has_epic_label(item: IssueId, state: State) -> bool:
    return not _EPIC_LABEL_DIGESTS.isdisjoint(get_stored_marks(item, state).marks.labels)


def is_discussion(item: IssueId, state: State) -> bool:
    """Return whether the title or a label of ``item`` marks it as a discussion."""
    marks = get_stored_marks(item, state).marks
    return marks.discussion_title or not _DISCUSSION_LABEL_DIGESTS.isdisjoint(marks.labels)


def is_bot_maintained_list(issue: IssueId, graph: Graph) -> bool:
    """Return whether ``issue`` is a bot's checklist, dashboard or periodic report that nobody made a part of a plan."""
    state = graph.state
    if get_stored_marks(issue, state).marks.list_title:
        author = state.items[issue].author
        is_ecos = state.app is not None and author.id == state.app.user
        return is_unregistered_bot(author, issue.repo, state) and not is_ecos and not graph.find_containing_items(issue)
    stored_entries = PLAN_ENTRIES.of(state).get(issue)
    if (
        stored_entries is None
        or not stored_entries.by_bot
        or stored_entries.criteria
        or graph.find_containing_items(issue)
    ):
        return False
    return any(entry.ticked is not None for entry in stored_entries.entries)


def is_list_of_unconfirmed_or_missing_items(issue: IssueId, graph: Graph) -> bool:
    """Return whether ``issue`` only lists other items, none of which counts as a part, being unconfirmed or
    not found.
    """
    stored_entries = PLAN_ENTRIES.of(graph.state).get(issue)
    entries = [entry for entry in stored_entries.entries if not entry.loose] if stored_entries else []
    if not entries or graph.find_parts(issue):
        return False
    if any(entry.in_passing or not (entry.items or entry.unresolved) for entry in entries):
        return False
    statement = graph.state.statements.get(Origin(issue))
    if statement is None or not statement.provenance.right.is_at_least(Permission.TRIAGE):
        return True
    return any(entry.unresolved for entry in graph.get_plan_entry_listing(issue).entries)


def is_finished_epic(issue: IssueId, graph: Graph, is_done: Callable[[IssueId], bool]) -> bool:
    """Return whether ``issue`` consists only of its parts, some of which are done, and has no checkbox or goal left.

    The caller must know that the issue has no open part. An issue from which parts were merely split off
    still has work of its own. So an issue counts as an epic only if it lists its parts, has a label such as
    ``epic``, or has several parts that people filed.
    """
    state = graph.state
    listing = graph.get_plan_entry_listing(issue)
    if listing.goals or any(
        entry.ticked is False and not entry.items and not entry.unresolved for entry in listing.entries
    ):
        return False
    parts = [
        part for part in graph.find_parts(issue) if part in state.items and state.items[part].kind is ItemKind.ISSUE
    ]
    if not any(map(is_done, parts)):
        return False
    if has_epic_label(issue, state) or not listing.stated.isdisjoint(parts):
        return True
    return sum(not state.items[part].author.bot for part in parts) > 1
