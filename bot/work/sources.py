"""The repositories in which a change can withdraw or block an issue."""

from bot.vocabulary import IssueId, RepoId
from bot.work.status import Work


def list_sources(item: IssueId, work: Work) -> list[RepoId]:
    """List the repositories of ``item``, of its plans and pull requests, and of what it or a plan depends on.

    A dependency that is done counts too, since it may have been reopened.
    """
    if item not in work.state.items or not work.is_linked(item):
        return [item.repo]
    near = work.near(item)
    related = [item, *work.ancestors(item), *work.wholes(item), *near.named_by, *near.closed_by]
    for dependency in work.paths_to_dependencies(item):
        related += [dependency.item, dependency.named]
    return [*dict.fromkeys(other.repo for other in related)]
