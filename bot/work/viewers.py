"""Groups viewers by the references that they cannot resolve, so that each group gets its own events.

A link blocks only those who see its repositories. A reference is the opposite: it blocks those who do not.
"""

from collections.abc import Iterable, Iterator, Sequence

from bot.frozen import dataclass
from bot.vocabulary import IssueId, RepoId
from bot.work.references import BlockerReference

MOST_GROUPS = 64
"""The most groups for one item. Those that see the most come first."""


@dataclass(frozen=True, slots=True)
class Viewers:
    """The viewers who see all of ``seen``, and none of ``unseen``."""

    seen: frozenset[RepoId] = frozenset()
    unseen: frozenset[RepoId] = frozenset()

    @property
    def exclusions(self) -> list[frozenset[RepoId]]:
        """``unseen`` as groups for ``unless_all``."""
        return [frozenset({repo}) for repo in sorted(self.unseen)]

    def find_blocked(self, references: Iterable[BlockerReference]) -> set[tuple[IssueId, IssueId]]:
        """Find the items that ``references`` block for all these viewers, each with the item whose text does so."""
        return {
            (reference.of, reference.origin.item)
            for reference in references
            if reference.resolved_in <= self.unseen
        }


def group_viewers(*versions: Sequence[BlockerReference]) -> list[Viewers]:
    """Divide all viewers into groups that agree on what each of the ``versions`` of an item's references blocks."""
    groups: list[Viewers] = []
    ahead = [Viewers()]
    while ahead and len(groups) < MOST_GROUPS:
        viewers = ahead.pop()
        repo = min(_find_dividing_repos(viewers, versions), default=None)
        if repo is None:
            groups.append(viewers)
        else:
            ahead.append(Viewers(viewers.seen, viewers.unseen | {repo}))
            ahead.append(Viewers(viewers.seen | {repo}, viewers.unseen))
    return groups


def _find_dividing_repos(
    viewers: Viewers, versions: Iterable[Sequence[BlockerReference]]
) -> Iterator[RepoId]:
    for references in versions:
        blocked = viewers.find_blocked(references)
        for reference in references:
            is_settled = (reference.of, reference.origin.item) in blocked
            if not is_settled and reference.resolved_in.isdisjoint(viewers.seen):
                yield from reference.resolved_in - viewers.unseen
