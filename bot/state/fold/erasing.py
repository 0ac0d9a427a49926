"""Tracks the texts that must be erased because their place is gone, until a ``TextsErased`` entry confirms it.

The fold never reads texts. It stores their places, so that the next leader can finish what the last one left
undone.
"""

from collections.abc import Iterator

from bot.basics.vocabulary import Index, IssueId, Visibility
from bot.record.fact import (
    DELETED_TEXT_TIME,
    Fact,
    InstallationRemoved,
    ItemRemoved,
    LinkEvidenceStated,
    RepositoryRemoved,
)
from bot.record.import_pages import PageListed
from bot.record.inbound import CommentWritten, CrewOutputInbound, Inbound
from bot.record.link import Origin
from bot.record.payload import TextsErased
from bot.record.text import CREW_COMMENT_ID, Place
from bot.state.model import State
from bot.state.pending import DueErasure, WaitingCause

_TEXT_REMOVING_FACTS = frozenset((ItemRemoved, RepositoryRemoved, InstallationRemoved))
"""The types of fact that remove texts. ``LinkEvidenceStated`` for a deleted comment does so too."""


def schedule_erasure_for_fact(branch: State, fact: Fact, cause: str, index: Index) -> None:
    """Record which texts must be erased because of ``fact``. Call it before the fact is folded.

    A repository may return, so texts that arrived after the webhook about its removal are kept.
    """
    is_deleted_text = type(fact) is LinkEvidenceStated and fact.at == DELETED_TEXT_TIME
    if not is_deleted_text and type(fact) not in _TEXT_REMOVING_FACTS:
        return
    for place, reason in _find_removed_places(branch, fact):
        waiting = branch.waiting_causes.get(cause)
        upto = index if place.number or waiting is None else waiting.received
        branch.due_erasures = branch.due_erasures.set(place, DueErasure(upto, cause, reason))
        for crew_place in list_dependent_crew_places(branch, place):
            branch.due_erasures = branch.due_erasures.set(crew_place, DueErasure(index, cause, reason))
            branch.briefed_items = branch.briefed_items.delete(IssueId(crew_place.repo, crew_place.number))


def schedule_erasure_for_ignored_webhook(branch: State, waiting: WaitingCause, cause: str) -> None:
    """Schedule the erasure of the texts that a late webhook of a removed repository brought.

    Nothing is erased if ecos still follows the repository as a public one.
    """
    assert waiting.repo is not None
    place = Place(waiting.repo)
    repository = branch.repositories.get(waiting.repo)
    if repository is None or repository.snapshot.visibility is not Visibility.PUBLIC:
        scheduled = branch.due_erasures.get(place)
        upto = max(waiting.received, scheduled.upto) if scheduled else waiting.received
        branch.due_erasures = branch.due_erasures.set(place, DueErasure(upto, cause, "the repository is gone"))


def list_dependent_crew_places(state: State, removed_place: Place) -> list[Place]:
    """List the places of crews' inputs and outputs that are based on texts at ``removed_place``.

    Single comments are not tracked as sources.
    """
    return [
        Place(target.repo, target.number, CREW_COMMENT_ID)
        for target, source_items in state.briefed_items.items()
        if any(removed_place.contains(Place(source.repo, source.number)) for source in source_items)
    ]


def schedule_erasure_for_late_texts(branch: State, inbound: Inbound, cause: str, index: Index) -> None:
    """Schedule the erasure of the texts in ``inbound`` that arrive after their place is gone.

    Such a text comes with a webhook for a deleted comment, or with a crew's report on items that were removed
    meanwhile.
    """
    match inbound:
        case CommentWritten():
            schedule_erasure_if_comment_deleted(branch, Origin(inbound.item.id, inbound.comment.id), cause, index)
        case PageListed():
            for text in inbound.texts:
                schedule_erasure_if_comment_deleted(branch, text.origin, cause, index)
        case CrewOutputInbound():
            _track_crew_report_sources(branch, inbound, cause, index)
        case _:
            pass


def schedule_erasure_if_comment_deleted(branch: State, origin: Origin, cause: str, index: Index) -> None:
    """Schedule the erasure of the text at ``origin`` if its comment was deleted before the webhook with the
    text arrived.
    """
    statement = branch.statements.get(origin)
    if statement is not None and statement.written_at == DELETED_TEXT_TIME:
        erasure = DueErasure(index, cause, "the comment was deleted")
        branch.due_erasures = branch.due_erasures.set(convert_origin_to_place(origin), erasure)


def _track_crew_report_sources(branch: State, inbound: CrewOutputInbound, cause: str, index: Index) -> None:
    """Store the items whose texts a crew was given. If one of them is gone, schedule the erasure of the
    crew's texts.
    """
    target = inbound.item
    source_items = branch.briefed_items.get(inbound.item)
    if inbound.items_whose_texts_crew_gets is not None:
        source_items = tuple(sorted({*(source_items or ()), *inbound.items_whose_texts_crew_gets} - {target}))
        branch.briefed_items = branch.briefed_items.set(target, source_items)
    if source_items is None or any(source not in branch.items for source in source_items):
        place = Place(target.repo, target.number, CREW_COMMENT_ID)
        branch.due_erasures = branch.due_erasures.set(place, DueErasure(index, cause, "what it tells of is gone"))
        if source_items is not None:
            branch.briefed_items = branch.briefed_items.delete(target)


def complete_erasure(branch: State, erased: TextsErased, key: str) -> None:
    """Stop tracking the place that was ``erased``, unless texts are left there or another cause scheduled it again."""
    place = erased.place
    if place is None or erased.rest:
        return
    scheduled = branch.due_erasures.get(place)
    if scheduled is not None and scheduled.cause == key:
        branch.due_erasures = branch.due_erasures.delete(place)


def convert_origin_to_place(origin: Origin) -> Place:
    """Return the place in the side table of the text at ``origin``."""
    return Place(origin.item.repo, origin.item.number, origin.comment)


def _find_removed_places(state: State, fact: Fact) -> Iterator[tuple[Place, str]]:
    """Yield each place that ``fact`` removes, with the reason in words."""
    match fact:
        case LinkEvidenceStated(origin):
            if origin.comment:
                yield convert_origin_to_place(origin), "the comment was deleted"
        case ItemRemoved(item, None):
            yield Place(item.repo, item.number), "the item was deleted"
        case ItemRemoved(item):
            yield Place(item.repo, item.number), "the item moved away"
        case RepositoryRemoved(repo):
            yield Place(repo), "the repository is gone"
        case InstallationRemoved(installation):
            for repo, repository in state.repositories.items():
                if repository.installation == installation:
                    yield Place(repo), "ecos was uninstalled"
        case _:
            pass
