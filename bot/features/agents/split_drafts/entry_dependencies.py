"""Says which issues of a needed entry an issue waits for, and how many issues entries may give. Pure."""

from collections.abc import Sequence

from bot.basics.vocabulary import RepoId
from bot.crews.split_draft import MAX_PROPOSED_ISSUES
from bot.record.draft import MAX_CHOSEN_REPOSITORIES

MAX_FILED_ISSUES = MAX_CHOSEN_REPOSITORIES + MAX_PROPOSED_ISSUES
"""The most issues that one approval files. They must fit into one entry of the log."""


def select_awaited_repos(repo: RepoId, own: Sequence[RepoId], needed: Sequence[RepoId]) -> Sequence[RepoId]:
    """Return those repositories of a needed entry whose issues the one in ``repo`` waits for.

    ``own`` are the repositories of its own entry. Two steps that go everywhere follow each other in each repository.
    """
    return (repo,) if len(own) > 1 and repo in needed else needed
