"""Tracks the texts to erase because their place is gone, until an ``Erased`` entry confirms the erasure.

The fold never reads texts. It stores their places, so that the next leader can finish what the last one left undone.
"""

from collections.abc import Iterator

from bot.record.fact import (
    GONE,
    EvidenceStated,
    Fact,
    InstallationRemoved,
    ItemRemoved,
    RepositoryRemoved,
)
from bot.record.inbound import CommentWritten, CrewInbound, Inbound
from bot.record.link import Origin
from bot.record.listed import PageListed
from bot.record.payload import Erased
from bot.record.text import CREW, Place
from bot.state.model import State
from bot.state.pending import DueErasure, Waiting
from bot.vocabulary import Index, IssueId, Visibility

_REMOVING = frozenset((ItemRemoved, RepositoryRemoved, InstallationRemoved))
"""The facts that remove texts. ``EvidenceStated`` for a deleted comment does so too."""


def schedule(branch: State, fact: Fact, cause: str, index: Index) -> None:
    """Note which texts must be erased because of ``fact``. Call it before the fact is folded.

    A repository may return, so texts that arrived after the webhook about its removal are kept.
    """
    deleted = type(fact) is EvidenceStated and fact.at == GONE
    if not deleted and type(fact) not in _REMOVING:
        return
    for place, why in _gone(branch, fact):
        waiting = branch.waiting.get(cause)
        upto = index if place.number or waiting is None else waiting.received
        branch.erasing = branch.erasing.set(place, DueErasure(upto, cause, why))
        for copy in dependent_places(branch, place):
            branch.erasing = branch.erasing.set(copy, DueErasure(index, cause, why))
            branch.briefed = branch.briefed.delete(IssueId(copy.repo, copy.number))


def schedule_ignored(branch: State, waiting: Waiting, cause: str) -> None:
    """Schedule erasure for a late webhook of a removed repository, unless ecos still follows it as a public one."""
    assert waiting.repo is not None
    place = Place(waiting.repo)
    known = branch.repositories.get(waiting.repo)
    if known is None or known.snapshot.visibility is not Visibility.PUBLIC:
        noted = branch.erasing.get(place)
        upto = max(waiting.received, noted.upto) if noted else waiting.received
        branch.erasing = branch.erasing.set(
            place, DueErasure(upto, cause, "the repository is gone")
        )


def dependent_places(state: State, gone: Place) -> list[Place]:
    """The places of crews' inputs and outputs that are based on texts at ``gone``. Comments are not tracked."""
    return [
        Place(target.repo, target.number, CREW)
        for target, others in state.briefed.items()
        if any(gone.holds(Place(one.repo, one.number)) for one in others)
    ]


def schedule_late(branch: State, inbound: Inbound, cause: str, index: Index) -> None:
    """Schedule erasure for a text that arrives after its place is gone: a webhook for a deleted comment, or a crew's
    report on items that were removed meanwhile.
    """
    match inbound:
        case CommentWritten():
            schedule_words(branch, Origin(inbound.item.id, inbound.comment.id), cause, index)
        case PageListed():
            for one in inbound.texts:
                schedule_words(branch, one.origin, cause, index)
        case CrewInbound():
            _schedule_report(branch, inbound, cause, index)
        case _:
            pass


def schedule_words(branch: State, origin: Origin, cause: str, index: Index) -> None:
    """If a comment was deleted before the webhook with its text arrived, note that the text must be erased."""
    known = branch.statements.get(origin)
    if known is not None and known.at == GONE:
        erasure = DueErasure(index, cause, "the comment was deleted")
        branch.erasing = branch.erasing.set(place_at(origin), erasure)


def _schedule_report(branch: State, inbound: CrewInbound, cause: str, index: Index) -> None:
    """Store whose texts the crew was given. If one of these items is gone, the crew's texts must be erased at once."""
    target = inbound.item
    briefed = branch.briefed.get(inbound.item)
    if inbound.described_items is not None:
        briefed = tuple(sorted({*(briefed or ()), *inbound.described_items} - {target}))
        branch.briefed = branch.briefed.set(target, briefed)
    if briefed is None or any(one not in branch.items for one in briefed):
        place = Place(target.repo, target.number, CREW)
        branch.erasing = branch.erasing.set(
            place, DueErasure(index, cause, "what it tells of is gone")
        )
        if briefed is not None:
            branch.briefed = branch.briefed.delete(target)


def settle(branch: State, erased: Erased, key: str) -> None:
    """Stop tracking the place of ``erased``, unless texts are left there or another cause scheduled it again."""
    place = erased.place
    if place is None or erased.rest:
        return
    known = branch.erasing.get(place)
    if known is not None and known.cause == key:
        branch.erasing = branch.erasing.delete(place)


def place_at(origin: Origin) -> Place:
    return Place(origin.item.repo, origin.item.number, origin.comment)


def _gone(state: State, fact: Fact) -> Iterator[tuple[Place, str]]:
    match fact:
        case EvidenceStated(origin):
            if origin.comment:
                yield place_at(origin), "the comment was deleted"
        case ItemRemoved(item, None):
            yield Place(item.repo, item.number), "the item was deleted"
        case ItemRemoved(item):
            yield Place(item.repo, item.number), "the item moved away"
        case RepositoryRemoved(repo):
            yield Place(repo), "the repository is gone"
        case InstallationRemoved(installation):
            for repo, known in state.repositories.items():
                if known.installation == installation:
                    yield Place(repo), "ecos was uninstalled"
        case _:
            pass
