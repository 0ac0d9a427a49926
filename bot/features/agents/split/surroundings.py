"""Defines what a planning agent is told of the repositories and items around a plan."""

from collections import defaultdict
from collections.abc import Container, Iterable, Mapping, Sequence

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, RepoId
from bot.features.agents.split.discussion import PlanComment

MAX_LISTED_REPOSITORIES = 200


class PlanSurroundings(Record):
    """What an agent gets in place of the crew's tools."""

    destinations: Mapping[RepoId, tuple[str, str]]
    """The name and the description of each repository in which issues can be filed, the likeliest first."""
    skills: Sequence[str]
    items: Mapping[IssueId, object]
    """The items that may be the same work."""
    named_items: Mapping[IssueId, object]
    comments: Sequence[PlanComment]
    uses: Mapping[tuple[RepoId, RepoId], tuple[str, str]]
    """The names of each library and of a repository that uses it directly."""

    def describe(self, covered_repos: Container[RepoId]) -> dict[str, object]:
        """Return the data for the prompt of an agent that may know only of ``covered_repos``."""
        destinations = [row for repo, row in self.destinations.items() if repo in covered_repos]
        return {
            **list_destinations(destinations),
            **group_dependents(
                names for repos, names in self.uses.items() if all(repo in covered_repos for repo in repos)
            ),
            "skills": self.skills,
            "existing_items": [row for item, row in self.items.items() if item.repo in covered_repos],
            "named_items": [row for item, row in self.named_items.items() if item.repo in covered_repos],
            "maintainers_comments": self.comments,
        }


def list_destinations(rows: Sequence[tuple[str, str]]) -> dict[str, object]:
    listed = dict(rows[:MAX_LISTED_REPOSITORIES])
    return {"repositories": listed, **({"not_listed": len(rows) - len(listed)} if len(rows) > len(listed) else {})}


def group_dependents(uses: Iterable[tuple[str, str]]) -> dict[str, object]:
    dependents_by_library = defaultdict[str, list[str]](list)
    for library, dependent in uses:
        dependents_by_library[library].append(dependent)
    rows = {library: ", ".join(dependents) for library, dependents in dependents_by_library.items()}
    return {"libraries_and_the_repositories_that_use_them": rows} if rows else {}
