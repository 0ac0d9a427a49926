"""Defines the acts of ecos that can be undone.

Each feature lists its own; the command is in ``bot/features/upkeep/undo/``.
"""

from collections.abc import Callable, Iterable

from bot.basics.record import Record
from bot.basics.registry import Registry
from bot.basics.vocabulary import Instant, IssueId, Permission
from bot.orchestrator.inputs.command_answer import CommandAnswer, Speaker
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import get_other_end
from bot.record.link import Link
from bot.state.model import State


class UndoableAct(Record):
    """Something that ecos did at an item, and that a command can undo."""

    item: IssueId
    what: str
    """The name of the act, as people type it."""
    at: Instant
    link: Link | None = None
    """The link that the act made, or the link that led to the act."""


class UndoHandler(Record):
    """Says how a feature lists and undoes one kind of its acts."""

    acts: Callable[[IssueId, State], Iterable[UndoableAct]]
    """Returns ecos's acts at an item that are not undone yet."""
    take_back: Callable[[UndoableAct, Speaker, Situation], CommandAnswer]
    """Undoes one act. ecos does not repeat that act until somebody asks."""
    needed: Permission = Permission.TRIAGE
    """The right that undoing needs, which is the right to do the same by hand on GitHub."""
    offered: bool = True
    """Whether a reply lists these acts as undoable."""
    enables: bool = False
    """Whether ecos's later acts for older links count as results of this act."""
    take_back_command: Callable[[UndoableAct, Speaker, Situation], CommandAnswer] | None = None
    """Undoes one act and the others that its command did. It is used if ``/ecos undo`` names no other item."""
    further_links: Callable[[IssueId, State], Iterable[Link]] = lambda *_: ()
    """Returns the links that undoing an act at an item removes, besides the act's own link."""
    reads: Callable[[IssueId, State], Iterable[IssueId]] = lambda *_: ()
    """Returns the other items that listing or undoing the acts at an item reads."""


UNDO_HANDLERS = Registry[UndoHandler]()


def find_link_stated_time(item: IssueId, link: Link, state: State) -> Instant | None:
    """Return since when the thread of ``item``, which is one end of ``link``, states that link; None if it does not.

    A command on the terminal, or in the thread of neither end, counts at both ends.
    """
    record = state.links[link]
    command = record.declaration
    command_thread = command.origin.item if command is not None and command.origin else None
    if command is not None and command_thread != get_other_end(link, item):
        return command.at
    return min((proof.at for proof in record.active_proofs if proof.origin.item == item), default=None)
