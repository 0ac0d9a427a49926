"""Decides which commit each clone is to have, and fetches it into the runner's own clone."""

from collections.abc import Sequence
from dataclasses import dataclass

from bot.basics.vocabulary import IssueRef, RepoName
from bot.runner.git.branches import check_branch_name
from bot.runner.git.clone import ORIGIN_REF_PREFIX, BareClone
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner.git.scratch_merge import try_merge
from bot.runner.github.remote import RemoteRepository
from bot.runner.parts import RunnerParts

COMBINED_BRANCH = "ecos-combined"
"""The local branch in which several pull requests of one repository are merged."""


@dataclass(frozen=True, slots=True)
class CloneTarget:
    """The branch and the commit that the clone of one repository is to have."""

    repository: str
    remote: RemoteRepository
    source: BareClone
    """The runner's clone, which has ``commit``."""
    commit: str
    heads: dict[int, str]
    """The branch of each open pull request that ``commit`` has, by its number."""
    left_out: dict[int, str]
    """Why it lacks each of the other pull requests, by their numbers."""

    @property
    def is_combined(self) -> bool:
        return len(self.heads) > 1

    @property
    def branch(self) -> str:
        if self.is_combined:
            return COMBINED_BRANCH
        return next(iter(self.heads.values()), self.remote.base_branch)


async def fetch_target(parts: RunnerParts, repository: str, numbers: Sequence[int]) -> CloneTarget:
    """Fetch the open ones of the pull requests ``numbers``, or else the base branch. Raises Outage and OSError."""
    name = RepoName(*repository.split("/"))
    remote = await parts.pulls.fetch_repository(name)
    source = parts.workspaces.get_clone(remote)
    source.make_folder()
    commit = (await source.fetch(remote, base=remote.base_branch))[ORIGIN_REF_PREFIX + remote.base_branch]
    heads: dict[int, str] = {}
    left_out = {}
    for number in numbers:
        pull = IssueRef(name, number)
        branches = await parts.pulls.find_open_branches(pull, remote)
        if branches is None:
            left_out[number] = "it comes from a fork, or has just ended"
            continue
        check_branch_name(branches.head, pull)
        head = await source.fetch_tip(remote, branches.head)
        base = BaseCommit(repository, remote, remote.base_branch, commit)
        combined = await try_merge(parts.workspaces, base, [head]) if heads else head
        if combined is None:
            left_out[number] = f"it conflicts with the others. `ecos checkout '{pull}'` gives it a folder of its own"
            continue
        commit = combined
        heads[number] = branches.head
    return CloneTarget(
        repository=repository, remote=remote, source=source, commit=commit, heads=heads, left_out=left_out
    )
