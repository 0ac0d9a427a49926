"""Finds out whether a draft is out of date, by the stamps of the items that it depends on and by its quotations.

A stamp is a digest of an item that is made from the state alone.
"""

from collections.abc import Callable, Iterable
from hashlib import sha256

from bot.basics.vocabulary import IssueId, TextId
from bot.crews import serialization
from bot.features.plans.drafts.details import Cited
from bot.features.plans.drafts.plan_reading import read_plan_passages
from bot.features.plans.drafts.table import Draft
from bot.orchestrator.inputs.name_lookup import get_thread_grammar
from bot.record.draft import DraftAuthorKind, DraftPurpose
from bot.state.model import State
from bot.state.own_texts import mask_description
from bot.state.visibility import may_readers_know
from bot.text.escape import escape_for_github
from bot.text.plain import sanitize_quotation
from bot.text.section import strip_sections
from bot.work.endings import get_end_reason
from bot.work.reasons import ReasonKind

MAX_WORK_ITEMS = 240
"""The maximum number of linked items that one draft considers."""


def list_linked_work(target: IssueId, state: State) -> tuple[IssueId, ...]:
    """List the items that have a confirmed link with ``target`` and may be named there, in the order of its links."""
    linked_items = (
        link.target if link.source == target else link.source
        for link in state.list_links_in_effect(target)
        if state.links[link].is_confirmed
    )
    return tuple(dict.fromkeys(item for item in linked_items if may_readers_know(state, item.repo, target.repo)))


def list_source_items(target: IssueId, state: State) -> tuple[IssueId, ...]:
    """List ``target`` and the linked work that fits into a brief, without the parts of that work."""
    return (target, *list_linked_work(target, state)[:MAX_WORK_ITEMS])


def list_changed_items(stamps: Iterable[Cited], target: IssueId, state: State) -> tuple[IssueId, ...]:
    """List the items whose ``stamps`` for a draft about ``target`` are different now."""
    return tuple(cited.item for cited in stamps if compute_item_stamp(cited.item, target, state) != cited.stamp)


def list_newly_linked_items(stamps: Iterable[Cited], target: IssueId, state: State) -> tuple[IssueId, ...]:
    """List the work that is linked with ``target`` and is not among ``stamps``."""
    return tuple(sorted({*list_source_items(target, state)} - {cited.item for cited in stamps}))


def stamp_items(items: Iterable[IssueId], target: IssueId, state: State) -> tuple[Cited, ...]:
    """Return ``items`` in sorted order, each with its current stamp for a draft about ``target``."""
    return tuple(sorted(Cited(item, compute_item_stamp(item, target, state)) for item in items))


def compute_item_stamp(item: IssueId, target: IssueId, state: State) -> str:
    """Return a digest of the state and title of ``item`` and of its links with ``target``.

    For ``target`` itself it is a digest of the title and body. It is empty if the item is unknown, or hidden
    from the readers of ``target``.
    """
    snapshot = state.items.get(item)
    if snapshot is None or not may_readers_know(state, item.repo, target.repo):
        return ""
    if item == target:
        return compute_text_stamp(snapshot.title, snapshot.body)
    link_summaries = (
        f"{link.relation} {link.source == item}"
        for link in state.list_links_in_effect(item)
        if target in (link.source, link.target) and state.links[link].is_confirmed
    )
    text = f"{snapshot.state} {snapshot.title} {sorted(link_summaries)}"
    is_given_up = get_end_reason(item, state) in (ReasonKind.NOT_PLANNED, ReasonKind.REVERTED)
    return _short_digest(f"{text} not planned" if is_given_up else text)


def compute_text_stamp(title: TextId | None, body: TextId | None) -> str:
    """Return the stamp of an issue with this title and body, for a draft about that issue."""
    return _short_digest(f"{title} {body}")


def _short_digest(text: str) -> str:
    return sha256(text.encode()).hexdigest()[:16]


def has_cited_item_changed(draft: Draft, state: State) -> bool:
    """Return whether any item that ``draft`` cites has a different stamp now."""
    return bool(list_changed_items(draft.cites, draft.item, state))


def has_other_cited_item_changed(draft: Draft, state: State) -> bool:
    """Return whether an item that ``draft`` cites, other than its own issue, has changed.

    :func:`has_outdated_quotation` checks the draft's own issue.
    """
    return any(item != draft.item for item in list_changed_items(draft.cites, draft.item, state))


def is_link_theory_stale(draft: Draft, state: State) -> bool:
    """Return whether an item that ``draft`` cites has changed, or work was linked that it should know."""
    return has_cited_item_changed(draft, state) or bool(list_unconsidered_work(draft, state))


def list_unconsidered_work(draft: Draft, state: State) -> tuple[IssueId, ...]:
    """List the work that was linked after ``draft`` had compared its plan with the work.

    That work matters because the draft also says what is missing. It does not matter once a person has edited
    the draft.
    """
    if draft.purpose is not DraftPurpose.LINK_THEORY or draft.engine is DraftAuthorKind.PERSON:
        return ()
    return list_newly_linked_items(draft.stands, draft.item, state)


def list_texts_for_quote_check(draft: Draft, state: State) -> tuple[TextId | None, ...]:
    """Return the ids of the brief, the draft and the issue's description, which the check of quotations compares.

    Return nothing unless ``draft`` is an update about master issues and an item that it cites has changed.
    """
    if draft.purpose is not DraftPurpose.UPDATES or not has_cited_item_changed(draft, state):
        return ()
    snapshot = state.items.get(draft.item)
    return draft.steps[0][1], draft.body, snapshot.body if snapshot else None


def has_outdated_quotation(draft: Draft, state: State, get_text: Callable[[TextId], str | None]) -> bool:
    """Return whether a statement that ``draft`` quotes from its issue was changed, ticked or removed.

    The result is also true if that cannot be found out.
    """
    if not (texts := list_texts_for_quote_check(draft, state)):
        return False
    brief, draft_text, description = (get_text(text_id) if text_id else None for text_id in texts)
    if brief is None or draft_text is None or state.app is None:
        return True
    try:
        old_statements = serialization.parse_brief(brief).theory
    except serialization.MalformedJson:
        return True
    grammar = get_thread_grammar(state, state.app, state.repositories[draft.item.repo].snapshot)
    description = mask_description(strip_sections(description), draft.item, state, get_text)
    passages = read_plan_passages(description, draft.purpose, grammar)
    changed_statements = {(statement.words, statement.ticked) for statement in old_statements} - {
        (passage.words, passage.entry.ticked if passage.entry else None) for passage in passages
    }
    return any(f"“{escape_for_github(sanitize_quotation(text))}”" in draft_text for text, _ in changed_statements)
