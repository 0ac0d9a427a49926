"""Reads the commits of a run that no base branch has, and the pushes that have brought them to GitHub."""

from collections.abc import Sequence
from dataclasses import dataclass

from bot.basics.vocabulary import RepoName
from bot.github.objects import to_instant
from bot.runner.git.clone import ORIGIN_REF_PREFIX, BareClone
from bot.runner.git.fixed_answers import ask_once
from bot.runner.git.foreign_commits import is_clean_merge_of_base
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner.git.program import split_nul_separated
from bot.runner.github.pushes import BranchActivity, fetch_branch_activity
from bot.runner.github.remote import RemoteRepository
from bot.runner.libraries.siblings import Sibling
from bot.runner.parts import RunnerParts
from bot.runner.pushes.ownership import Push, UnmergedCommit

LISTING_PAUSES_SECONDS = (2, 5, 13)
"""The pauses before the runner asks again for a push that GitHub does not list yet."""

RunHead = tuple[str, RemoteRepository, str]
"""A repository with its name, and a commit of it that a run has."""


def list_run_heads(base: BaseCommit, head: str, siblings: Sequence[Sibling]) -> list[RunHead]:
    # A pull request may be based on somebody's unmerged branch.
    heads = [(base.repository, base.remote, commit) for commit in dict.fromkeys((head, base.commit)) if commit]
    return heads + [(sibling.repository, sibling.remote, sibling.commit) for sibling in siblings]


@dataclass(frozen=True, slots=True)
class UnmergedWork:
    """The ``commits`` of a head that none of ``bases`` has, the newest first. The methods raise Outage and OSError."""

    parts: RunnerParts
    repo: RepoName
    clone: BareClone
    bases: Sequence[BaseCommit]
    commits: Sequence[UnmergedCommit]

    async def adds_content(self, commit: UnmergedCommit) -> bool:
        # "Update branch" adds nothing that anybody has written, and ecos's own App presses it too.
        workspaces = self.parts.workspaces
        return not any(
            [await is_clean_merge_of_base(workspaces, base, commit.sha, commit.parents) for base in self.bases]
        )

    async def list_branches(self, commits: Sequence[UnmergedCommit]) -> list[str]:
        """List the branches of GitHub that have any of ``commits``, as far as the clone has fetched them."""
        shas = {commit.sha for commit in commits}
        oldest = (f"--contains={commit.sha}" for commit in commits if shas.isdisjoint(commit.parents))
        refs = await self.clone.git("for-each-ref", "--format=%(refname)", *oldest, ORIGIN_REF_PREFIX)
        return [ref.removeprefix(ORIGIN_REF_PREFIX) for ref in refs.split("\n") if ref]

    async def fetch_pushes(self) -> list[Push]:
        """Fetch the latest pushes, and those to the branches that have any of the commits, the oldest first."""
        github = self.parts.pulls.github
        moves = []
        for branch in await self.list_branches(self.commits):
            moves += await fetch_branch_activity(github, self.repo, branch)
        # A branch may be gone, or the runner may have pushed it since its last fetch.
        moves += await fetch_branch_activity(github, self.repo, None)
        return sorted(map(convert_to_push, moves), key=lambda push: push.at)


def convert_to_push(move: BranchActivity) -> Push:
    account, login = (move.actor.id, move.actor.login or "") if move.actor else (None, "")
    return Push(move.before, move.after, account, login, to_instant(move.timestamp))


async def read_unmerged_work(parts: RunnerParts, run_head: RunHead) -> UnmergedWork:
    repository, remote, head = run_head
    clone = parts.workspaces.get_clone(remote)
    refs = await clone.read_refs()
    bases = [
        BaseCommit(repository, remote, branch, refs[ORIGIN_REF_PREFIX + branch])
        for branch in dict.fromkeys((remote.base_branch, remote.default_branch))
        if ORIGIN_REF_PREFIX + branch in refs
    ]
    options = ("--no-show-signature", "-z", "--format=%H %P%n%ae%n%ce%n%B")
    merged = [base.commit for base in bases]
    revisions = (head, *(f"^{commit}" for commit in merged))
    output = (
        "" if head in merged else await ask_once(clone.git, "log", *options, *revisions, "--", about=[head, *merged])
    )
    commits = []
    for entry in split_nul_separated(output):
        ids, author, committer, message = entry.split("\n", 3)
        sha, *parents = ids.split()
        commits.append(UnmergedCommit(sha, tuple(parents), author.casefold(), committer.casefold(), message))
    return UnmergedWork(parts, RepoName(*repository.split("/")), clone, bases, commits)
