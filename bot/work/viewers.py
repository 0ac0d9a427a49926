"""Groups viewers by the references that they cannot resolve, so that each group gets its own events.

A link blocks an item only for viewers who see its repositories. A reference is the opposite: it blocks for
viewers who do not see them.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, RepoId
from bot.work.references import BlockerReference

MAX_VIEWER_GROUPS = 64
"""The maximum number of groups of viewers for one item. The groups that see the most repositories come first."""


class ViewerGroup(Record):
    """The viewers who see all repositories in ``seen``, and none of those in ``unseen``."""

    seen: frozenset[RepoId] = frozenset()
    unseen: frozenset[RepoId] = frozenset()

    @property
    def unseen_repos_as_single_groups(self) -> list[frozenset[RepoId]]:
        """Each repository of ``unseen`` as a group of its own, in the form that an event's ``unless_all`` takes."""
        return [frozenset({repo}) for repo in sorted(self.unseen)]

    def find_blocked_items(self, references: Iterable[BlockerReference]) -> set[tuple[IssueId, IssueId]]:
        """Return the items that ``references`` block for all these viewers, each paired with the item whose
        text says so.
        """
        return {
            (reference.of, reference.origin.item) for reference in references if reference.resolved_in <= self.unseen
        }


def group_viewers(
    *versions: Sequence[BlockerReference], find_further_repos: Callable[[ViewerGroup], set[RepoId]]
) -> list[ViewerGroup]:
    """Divide all viewers into groups whose members agree on what an item's references block.

    ``versions`` are the lists of the item's references at different times, and a group agrees on each of
    them. Its members also agree on whether they see the repositories that ``find_further_repos`` gives.
    """
    groups: list[ViewerGroup] = []
    to_divide = [ViewerGroup()]
    while to_divide and len(groups) < MAX_VIEWER_GROUPS:
        viewers = to_divide.pop()
        undecided = find_further_repos(viewers) - viewers.seen - viewers.unseen
        repo = min(undecided.union(_find_repos_that_split_viewer_group(viewers, versions)), default=None)
        if repo is None:
            groups.append(viewers)
        else:
            to_divide.append(ViewerGroup(viewers.seen, viewers.unseen | {repo}))
            to_divide.append(ViewerGroup(viewers.seen | {repo}, viewers.unseen))
    return groups


def _find_repos_that_split_viewer_group(
    viewers: ViewerGroup, versions: Iterable[Sequence[BlockerReference]]
) -> Iterator[RepoId]:
    """Yield the repositories whose visibility would make members of ``viewers`` disagree on what is blocked."""
    for references in versions:
        blocked = viewers.find_blocked_items(references)
        for reference in references:
            is_settled = (reference.of, reference.origin.item) in blocked
            if not is_settled and reference.resolved_in.isdisjoint(viewers.seen):
                yield from reference.resolved_in - viewers.unseen
