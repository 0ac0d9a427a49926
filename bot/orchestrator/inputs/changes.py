"""What one decision changes, and who can see it. From this ecos finds what it must update on GitHub.

Pure. A ``LastRule`` says what to check, never what to write: that is determined when the action runs.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence

from bot.frozen import dataclass
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.inputs.visibility import Readers, ends, readers
from bot.record.action import Action
from bot.record.inbound import Inbound, InstallationChanged, RepositoryChanged, SweepDue, WorkFailed
from bot.record.link import Link
from bot.state import table
from bot.state.feature_tables import silence
from bot.state.feature_tables.branches import BRANCHES, is_on_side_branch
from bot.state.model import State
from bot.vocabulary import IssueId, Relation, RepoId

Needed = frozenset[RepoId]
"""The repositories that a reader must know of to see something."""


@dataclass(frozen=True, slots=True)
class Moved:
    """A change at ``item``, visible only to readers who know of all of ``needed``.

    ``face``: its title or state may have changed. ``waits``: its dependencies changed.
    ``reported``: readers must also know
    of one of the repositories that the event is about.
    """

    item: IssueId
    needed: Needed
    face: bool = False
    waits: bool = False
    reported: bool = False


@dataclass(frozen=True, slots=True)
class Changes:
    """What one decision changes, for the rules that keep something up to date on GitHub.

    ``faces``: the items whose title or state changed. ``moved``: the changes to items and links that readers may see.
    ``again``: items where everything that is kept there must be checked.
    """

    before: State
    after: State
    readers: Readers
    faces: frozenset[IssueId]
    moved: tuple[Moved, ...]
    again: tuple[IssueId, ...]

    def shows(self, moved: Moved, where: IssueId) -> bool:
        """Whether the readers of ``where`` can see the change. A hidden change must have no effect there."""
        heard = not moved.reported or self.readers.hear(where.repo)
        return heard and self.readers.know(moved.needed, where.repo)

    def waits_at(self, item: IssueId) -> Iterator[Link]:
        """The dependency links of ``item`` in both directions, before or after the decision."""
        for link in {*self.before.links_of.get(item, ()), *self.after.links_of.get(item, ())}:
            if link.relation is Relation.DEPENDS_ON:
                yield link


LastRule = Callable[[Inbound, Situation, Changes], Iterable[Action]]
"""Called after all else is decided, with the situation before. Returns what to do on GitHub about the changes."""


def changes(inbound: Inbound, before: State, after: State) -> Changes:
    """A new ``updated_at`` alone is no change."""
    items = {
        *table.find_changed_keys(before.items, after.items),
        *BRANCHES.find_changed_keys(before, after),
    }
    faces = frozenset([item for item in items if _face(before, item) != _face(after, item)])
    swept = inbound.items if isinstance(inbound, SweepDue) else ()
    if isinstance(inbound, WorkFailed) and inbound.item is not None:
        swept = (inbound.item,)
    return Changes(
        before=before,
        after=after,
        readers=readers(inbound, before, after),
        faces=faces,
        moved=tuple(_moved(inbound, before, after, faces)),
        again=(*swept, *_spoken_in_again(before, after)),
    )


def _moved(
    inbound: Inbound, before: State, after: State, faces: frozenset[IssueId]
) -> Iterator[Moved]:
    for item in faces:
        yield Moved(item, frozenset((item.repo,)), face=True)
    for link in table.find_changed_keys(before.links, after.links):
        if _look(before, link) != _look(after, link):
            yield Moved(link.source, ends(link), waits=link.relation is Relation.DEPENDS_ON)
            yield Moved(link.target, ends(link))
    if isinstance(inbound, (RepositoryChanged, InstallationChanged)):
        # Any linked item may show the repository's name, or have readers who may now know more or less.
        yield from {
            Moved(item, ends(link), face=True, reported=True)
            for link in before.links
            for item in (link.source, link.target)
        }


def _spoken_in_again(before: State, after: State) -> Sequence[IssueId]:
    """The muted items whose mute ended or changed: updates were held back there."""
    return sorted(
        item
        for item in silence.find_items_with_changed_silence(before, after)
        if silence.get_silence_end(item, before)
    )


def _face(state: State, item: IssueId) -> object:
    seen = state.items.get(item)
    return seen and (seen.title, seen.state, _reached(state, item))


def _reached(state: State, item: IssueId) -> object:
    return BRANCHES.of(state)[item] if is_on_side_branch(item, state) else None


def _look(state: State, link: Link) -> object:
    record = state.links.get(link)
    if record is None or not record.is_in_effect:
        return None
    return record.is_confirmed, record.is_alternative, record.is_inferred
