"""Undoes a link that was stated in a thread, and shows how to link again after ``/ecos unlink``."""

from collections.abc import Iterator, Sequence

from bot.basics.record import Record
from bot.basics.vocabulary import Index, Instant, IssueId
from bot.features.plans.links.confirmations import (
    LAST_CONFIRMATIONS,
    Confirmation,
    build_withdrawal_facts,
    list_last_confirmations,
)
from bot.features.plans.links.texts import LinkAgain, LinkStatedElsewhere, UnlinkConfirmed
from bot.orchestrator.inputs.command_answer import CommandAnswer, Speaker
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import get_other_end
from bot.orchestrator.say.undoable_acts import UndoableAct, UndoHandler, find_link_stated_time
from bot.record.kind import Fact, kind
from bot.record.link import Link, Provenance
from bot.record.link_facts import LinkDeclinedByCommand
from bot.record.log_text import LogFormatter, format_provenance
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.state.visibility import may_readers_know
from bot.work.status import build_work_for_readers


class LastUnlink(Record):
    """The links that the last ``/ecos unlink`` in a thread removed, and its time."""

    links: tuple[Link, ...]
    at: Instant


LAST_UNLINKS = FeatureTable("unlinked", IssueId, LastUnlink)


@kind("links-removed")
class LinksRemoved(Fact):
    """Somebody wrote ``/ecos unlink`` in the thread of ``item``, or about it on the terminal."""

    item: IssueId
    links: tuple[Link, ...]
    provenance: Provenance
    at: Instant

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        last = LAST_UNLINKS.of(branch).get(self.item)
        earlier_links = last.links if last and last.at == self.at else ()  # Each item of a list has its own fact.
        links = tuple(dict.fromkeys((*earlier_links, *self.links)))
        LAST_UNLINKS.put(branch, self.item, LastUnlink(links, self.at), index)

    def describe(self, log: LogFormatter) -> str:
        return f"{format_provenance(self.provenance)} wrote /ecos unlink in {log.format_item(self.item)}"


def build_decline_facts(links: tuple[Link, ...], speaker: Speaker) -> tuple[LinkDeclinedByCommand, ...]:
    """Return the facts that remove ``links`` on behalf of ``speaker``."""
    return tuple(LinkDeclinedByCommand(link, speaker.provenance, native_stays=True) for link in links)


def _list_undoable_links(item: IssueId, state: State) -> Iterator[UndoableAct]:
    """Yield an act for each link that ecos made because a text or a command in the thread of ``item`` states it."""
    for link in state.list_links_in_effect(item):
        record = state.links[link]
        since = find_link_stated_time(item, link, state)
        if record.is_confirmed and since is not None:
            yield UndoableAct(item, "link", since, link)
    # In a plan's thread, a pull request is confirmed for one of the plan's issues.
    for confirmation in list_last_confirmations(item, state):
        if item not in (confirmation.link.source, confirmation.link.target):
            yield UndoableAct(item, "link", LAST_CONFIRMATIONS.of(state)[item].at, confirmation.link)


def _list_items_of_last_confirmations(item: IssueId, state: State) -> Iterator[IssueId]:
    for confirmation in list_last_confirmations(item, state):
        yield from (confirmation.plan, confirmation.link.source, confirmation.link.target)


def _take_back_confirmations(confirmations: Sequence[Confirmation], speaker: Speaker, state: State) -> CommandAnswer:
    sees = build_work_for_readers(state, speaker.repository.id if speaker.repository else None).sees
    visible = [row for row in confirmations if sees(row.link.source.repo) and sees(row.link.target.repo)]
    withdrawn = [row for row in visible if _may_take_back(row.link, speaker, state)]
    links = tuple(dict.fromkeys(row.link for row in withdrawn))
    kept = tuple(dict.fromkeys(row.link for row in visible if row not in withdrawn))
    facts = tuple(build_withdrawal_facts(withdrawn, speaker.provenance))
    return CommandAnswer(UnlinkConfirmed(links, stated_elsewhere=kept), facts, failed=not withdrawn)


def _may_take_back(link: Link, speaker: Speaker, state: State) -> bool:
    """Return whether the speaker's right is for one end of ``link``, or they have made the link themselves."""
    if speaker.repository is None or speaker.repository.id in (link.source.repo, link.target.repo):
        return True
    declaration = state.links[link].declaration
    return declaration is not None and declaration.provenance.by == speaker.provenance.by


def _undo_link(act: UndoableAct, speaker: Speaker, situation: Situation) -> CommandAnswer:
    assert act.link is not None, "each of these acts is a link"
    state = situation.known
    if confirmations := [row for row in list_last_confirmations(act.item, state) if row.link == act.link]:
        return _take_back_confirmations(confirmations, speaker, state)
    return _remove_links((act.link,), act.item, speaker, state)


def _undo_links_of_command(act: UndoableAct, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Remove the link of ``act``, and the other links of its item that the same comment or terminal line made."""
    assert act.link is not None, "each of these acts is a link"
    state = situation.known
    confirmations = list(list_last_confirmations(act.item, state))
    if any(row.link == act.link for row in confirmations):
        return _take_back_confirmations(confirmations, speaker, state)
    declaration = state.links[act.link].declaration
    if declaration is None or declaration.at != act.at:
        return _undo_link(act, speaker, situation)
    links = tuple(
        link
        for link in state.list_links_in_effect(act.item)
        if state.links[link].declaration == declaration
        if speaker.repository is None or may_readers_know(state, get_other_end(link, act.item).repo, act.item.repo)
    )
    return _remove_links(links, act.item, speaker, state)


def _remove_links(links: tuple[Link, ...], item: IssueId, speaker: Speaker, state: State) -> CommandAnswer:
    """Remove those ``links`` of ``item`` that no other thread states too."""
    removable = tuple(link for link in links if not _is_stated_elsewhere(link, item, state))
    if not removable and len(links) == 1:
        return CommandAnswer(LinkStatedElsewhere(links[0]))
    stays = tuple(link for link in removable if state.links[link].native.is_made_by_others)
    kept = tuple(link for link in links if link not in removable)
    confirmed = UnlinkConfirmed(removable, stays, stated_elsewhere=kept)
    return CommandAnswer(confirmed, build_decline_facts(removable, speaker), failed=not removable)


def _is_stated_elsewhere(link: Link, item: IssueId, state: State) -> bool:
    """Return whether another thread that the readers of ``item`` may know states ``link`` too."""
    record = state.links[link]
    stating_threads = {proof.origin.item for proof in record.active_proofs if proof.has_triage_rights} - {item}
    declaration = record.declaration
    other = get_other_end(link, item)
    if declaration is not None and declaration.origin is not None and declaration.origin.item == other:
        stating_threads.add(other)
    return any(may_readers_know(state, thread.repo, item.repo) for thread in stating_threads)


def _list_unlink_acts(item: IssueId, state: State) -> Iterator[UndoableAct]:
    """Yield an act for each link that the last ``/ecos unlink`` in the thread removed, and that nobody stated again."""
    last_unlink = LAST_UNLINKS.of(state).get(item)
    if last_unlink is None:
        return
    for link in last_unlink.links:
        record = state.links.get(link)
        are_repos_known = all(end.repo in state.repositories for end in (link.source, link.target))
        if are_repos_known and (record is None or not record.is_in_effect):
            yield UndoableAct(item, "unlink", last_unlink.at, link)


def _explain_how_to_relink(act: UndoableAct, speaker: Speaker, situation: Situation) -> CommandAnswer:
    acts = _list_unlink_acts(act.item, situation.known)
    return CommandAnswer(LinkAgain(tuple(unlink_act.link for unlink_act in acts if unlink_act.link is not None)))


REVERSALS = (
    UndoHandler(
        _list_undoable_links,
        _undo_link,
        take_back_command=_undo_links_of_command,
        reads=_list_items_of_last_confirmations,
    ),
    UndoHandler(_list_unlink_acts, _explain_how_to_relink, offered=False),
)
