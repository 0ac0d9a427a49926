"""The acts of ecos that can be undone. Each feature lists its own; the command is in ``bot/features/undo/``."""

from collections.abc import Callable, Iterable

from bot.frozen import dataclass
from bot.orchestrator.inputs.command_answer import Answer, Speaker
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import other_end
from bot.record.link import Link
from bot.registry import Registry
from bot.state.model import State
from bot.vocabulary import Instant, IssueId, Permission


@dataclass(frozen=True, slots=True)
class Act:
    """``what``: its name, as people type it. ``link``: what was linked, or the link that led to it."""

    item: IssueId
    what: str
    at: Instant
    link: Link | None = None


@dataclass(frozen=True, slots=True)
class Reversal:
    """``acts``: ecos's acts at an item that are not undone yet. ``take_back`` undoes one; ecos does not repeat it until
    somebody asks. ``needed``: the right to do the same by hand on GitHub. ``offered``: whether a reply lists these acts
    as undoable. ``enables``: ecos's later acts for older links count as results of this act.
    """

    acts: Callable[[IssueId, State], Iterable[Act]]
    take_back: Callable[[Act, Speaker, Situation], Answer]
    needed: Permission = Permission.TRIAGE
    offered: bool = True
    enables: bool = False


REVERSALS = Registry[Reversal]()


def stated_at(item: IssueId, link: Link, known: State) -> Instant | None:
    """Since when the thread of ``item``, one of the ends of ``link``, states it.

    A command on the terminal, or in the thread of neither end, counts at both.
    """
    record = known.links[link]
    command = record.declaration
    place = command.origin.item if command is not None and command.origin else None
    if command is not None and place != other_end(link, item):
        return command.at
    return min((one.at for one in record.active_proofs if one.origin.item == item), default=None)
