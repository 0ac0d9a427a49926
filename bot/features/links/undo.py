"""Undoes a link that was stated in a thread, and shows how to link again after ``/ecos unlink``."""

from collections.abc import Iterator

from bot.features.links.texts import LinkAgain, LinkStatedElsewhere, UnlinkConfirmed
from bot.frozen import dataclass
from bot.orchestrator.inputs.command_answer import CommandAnswer, Speaker
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import get_other_end
from bot.orchestrator.say.log_text import LogDescription, format_provenance
from bot.orchestrator.say.reversal import UndoableAct, UndoHandler, find_link_stated_time
from bot.record.kind import Fact, kind
from bot.record.link import Link, LinkDeclined, Provenance
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.state.visibility import may_readers_know
from bot.vocabulary import Index, Instant, IssueId


@dataclass(frozen=True, slots=True)
class Unlinking:
    """The last ``/ecos unlink`` in a thread."""

    links: tuple[Link, ...]
    at: Instant


UNLINKED = FeatureTable("unlinked", IssueId, Unlinking)


@kind("links-removed")
class LinksRemoved(Fact):
    """Somebody wrote ``/ecos unlink`` in the thread of ``item``, or about it on the terminal."""

    item: IssueId
    links: tuple[Link, ...]
    provenance: Provenance
    at: Instant


def declined(links: tuple[Link, ...], speaker: Speaker) -> tuple[LinkDeclined, ...]:
    return tuple(LinkDeclined(link, speaker.provenance, native_stays=True) for link in links)


def _made(item: IssueId, known: State) -> Iterator[UndoableAct]:
    """The links that ecos made because a text or a command in the thread of ``item`` states them."""
    for link in known.list_links_in_effect(item):
        record = known.links[link]
        since = find_link_stated_time(item, link, known)
        if record.is_confirmed and since is not None:
            yield UndoableAct(item, "link", since, link)


def _take_back(act: UndoableAct, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Remove the link, unless another thread that the readers may know states it too."""
    assert act.link is not None, "each of these acts is a link"
    known = situation.known
    record = situation.known.links[act.link]
    places = {proof.origin.item for proof in record.active_proofs if proof.has_triage_rights} - {
        act.item
    }
    command = record.declaration
    other = get_other_end(act.link, act.item)
    if command is not None and command.origin is not None and command.origin.item == other:
        places.add(other)
    if any(may_readers_know(known, place.repo, act.item.repo) for place in places):
        return CommandAnswer(LinkStatedElsewhere(act.link))
    stays = (act.link,) if record.native.is_made_by_others else ()
    return CommandAnswer(UnlinkConfirmed((act.link,), stays), declined((act.link,), speaker))


def _removed(item: IssueId, known: State) -> Iterator[UndoableAct]:
    """The links that the last ``/ecos unlink`` in the thread removed, and that nobody stated again."""
    last = UNLINKED.of(known).get(item)
    if last is None:
        return
    for link in last.links:
        record = known.links.get(link)
        named = all(end.repo in known.repositories for end in (link.source, link.target))
        if named and (record is None or not record.is_in_effect):
            yield UndoableAct(item, "unlink", last.at, link)


def _tell(act: UndoableAct, speaker: Speaker, situation: Situation) -> CommandAnswer:
    acts = _removed(act.item, situation.known)
    return CommandAnswer(LinkAgain(tuple(one.link for one in acts if one.link is not None)))


def _remember(branch: State, fact: LinksRemoved, index: Index, now: Instant) -> None:
    UNLINKED.put(branch, fact.item, Unlinking(fact.links, fact.at), index)


REVERSALS = (UndoHandler(_made, _take_back), UndoHandler(_removed, _tell, offered=False))
FOLDS = (Fold(LinksRemoved, _remember),)
SENTENCES = (
    LogDescription(
        LinksRemoved,
        lambda fact, log: (
            f"{format_provenance(fact.provenance)} wrote /ecos unlink in {log.format_item(fact.item)}"
        ),
    ),
)
