"""Gives a run its local files and secret variables, unless it is a copy's, or may have another person's commits."""

import asyncio
from collections.abc import Sequence
from dataclasses import replace

from bot.basics.vocabulary import RepoName
from bot.runner.agents.local_sources import read_local_files
from bot.runner.agents.profiles import AgentLaunchProfile
from bot.runner.agents.variables.gathering import list_secret_variables
from bot.runner.git.author import DEFAULT_ADDRESS, UserCommitMaker
from bot.runner.git.clone import ORIGIN_REF_PREFIX
from bot.runner.git.foreign_commits import is_clean_merge_of_base
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner.git.local_files import LocalFiles
from bot.runner.git.program import Git, split_nul_separated
from bot.runner.github.pushes import CommitAccounts, fetch_branch_activity, fetch_commit_accounts, fetch_token_account
from bot.runner.github.remote import RemoteRepository
from bot.runner.libraries.siblings import Sibling
from bot.runner.local_files.ownership import (
    Operator,
    Push,
    UnmergedCommit,
    list_commits_of_others,
    list_commits_without_push,
)
from bot.runner.parts import RunnerEvent, RunnerParts

_LISTING_PAUSES_SECONDS = (2, 5, 13)
"""The pauses before the runner asks again for a push that GitHub does not list yet."""


async def supply_local_files(
    parts: RunnerParts, base: BaseCommit, head: str = "", siblings: Sequence[Sibling] = ()
) -> BaseCommit:
    """Return ``base`` with the local files for a run of ``head`` beside ``siblings``. Raises Outage and OSError.

    Each run that builds on the result gets the same, also that of the base itself. What this machine has added to
    ``head`` needs no new call.
    """
    paths = tuple(parts.profile.local_files_for(base.repository))
    variables = tuple(list_secret_variables(parts.profile, parts.environment, base.repository))
    if not (paths or variables):
        return replace(base, local_files=LocalFiles())
    if await _has_foreign_code(parts, base, head, siblings):
        return replace(base, local_files=LocalFiles(withheld=paths, withheld_variables=variables))
    files = await asyncio.to_thread(read_local_files, parts.profile, base.repository, parts.environment)
    return replace(base, local_files=files)


async def withhold_secret_variables(
    parts: RunnerParts,
    base: BaseCommit,
    head: str = "",
    siblings: Sequence[Sibling] = (),
    reviewer: AgentLaunchProfile | None = None,
) -> BaseCommit:
    """Do what :func:`supply_local_files` does for a run that never gets files, and in which ``reviewer`` may start."""
    profiles = filter(None, (parts.profile, reviewer))
    names = {name for row in profiles for name in list_secret_variables(row, parts.environment, base.repository)}
    is_withheld = names and await _has_foreign_code(parts, base, head, siblings)
    return replace(base, local_files=LocalFiles(withheld_variables=tuple(sorted(names)) if is_withheld else ()))


async def _has_foreign_code(parts: RunnerParts, base: BaseCommit, head: str, siblings: Sequence[Sibling]) -> bool:
    if parts.profile.makes_copies:
        return True
    # A pull request may be based on somebody's unmerged branch.
    heads = [(base.repository, base.remote, commit) for commit in dict.fromkeys((head, base.commit)) if commit]
    heads += ((sibling.repository, sibling.remote, sibling.commit) for sibling in siblings)
    for repository, remote, commit in heads:
        if await _has_commits_of_others(parts, repository, remote, commit):
            return True
    return False


async def _has_commits_of_others(parts: RunnerParts, repository: str, remote: RemoteRepository, head: str) -> bool:
    clone = parts.workspaces.get_clone(remote)
    refs = await clone.read_refs()
    bases = [
        BaseCommit(repository, remote, branch, refs[ORIGIN_REF_PREFIX + branch])
        for branch in dict.fromkeys((remote.base_branch, remote.default_branch))
        if ORIGIN_REF_PREFIX + branch in refs
    ]
    commits = await _read_unmerged_commits(clone.git, head, bases)
    if not commits:
        return False
    repo = RepoName(*repository.split("/"))
    operator = await _identify_operator(parts, repo, remote, commits)

    async def adds_content(commit: UnmergedCommit) -> bool:
        # "Update branch" adds nothing that anybody has written, and ecos's own App presses it too.
        return not any(
            [await is_clean_merge_of_base(parts.workspaces, base, commit.sha, commit.parents) for base in bases]
        )

    pauses = list(_LISTING_PAUSES_SECONDS)
    while True:
        pushes = await _fetch_pushes(parts, repo, clone.git, commits)
        for commit in list_commits_of_others(commits, pushes, operator):
            if await adds_content(commit):
                return True
        unlisted = [
            commit
            for commit in list_commits_without_push(commits, pushes)
            if await adds_content(commit) and await _was_pushed(parts, repo, clone.git, commit)
        ]
        if not unlisted:
            return False
        if not pauses:
            parts.report(RunnerEvent(event="notice", detail=_explain_unlisted_push(repository, unlisted[-1])))
            return True
        if len(pauses) == len(_LISTING_PAUSES_SECONDS):
            parts.report(RunnerEvent(event="notice", detail=_announce_wait_for_push(repository, unlisted[-1])))
        await asyncio.sleep(pauses.pop(0))


async def _was_pushed(parts: RunnerParts, repo: RepoName, git: Git, commit: UnmergedCommit) -> bool:
    """Return whether GitHub has ``commit``, also if its branch is gone. Otherwise this machine has made it."""
    branches = await git("for-each-ref", "--count=1", f"--contains={commit.sha}", ORIGIN_REF_PREFIX)
    return bool(branches.strip()) or await fetch_commit_accounts(parts.pulls.github, repo, commit.sha) is not None


def _announce_wait_for_push(repository: str, commit: UnmergedCommit) -> str:
    return (
        f"Local files and secret variables wait until GitHub lists who pushed the commit {commit.sha[:7]} of "
        f"{repository}. "
        f"The runner asks again for up to {sum(_LISTING_PAUSES_SECONDS)} seconds."
    )


def _explain_unlisted_push(repository: str, commit: UnmergedCommit) -> str:
    return (
        f"GitHub does not list who pushed the commit {commit.sha[:7]} of {repository}, so this run gets no local "
        "files and no secret variables. The next run asks again. If that does not help and the commit is yours, "
        "rebase its branch with `git rebase --force-rebase`, and push it."
    )


async def _read_unmerged_commits(git: Git, head: str, bases: Sequence[BaseCommit]) -> list[UnmergedCommit]:
    options = ("--no-show-signature", "-z", "--format=%H %P%n%ae%n%ce%n%B")
    output = await git("log", *options, head, *(f"^{base.commit}" for base in bases), "--")
    commits = []
    for entry in split_nul_separated(output):
        ids, author, committer, message = entry.split("\n", 3)
        sha, *parents = ids.split()
        commits.append(UnmergedCommit(sha, tuple(parents), author.casefold(), committer.casefold(), message))
    return commits


async def _fetch_pushes(parts: RunnerParts, repo: RepoName, git: Git, commits: Sequence[UnmergedCommit]) -> list[Push]:
    """Fetch the latest pushes, and those to the clone's branches that have any of ``commits``, the oldest first."""
    shas = {commit.sha for commit in commits}
    oldest = (f"--contains={commit.sha}" for commit in commits if shas.isdisjoint(commit.parents))
    refs = await git("for-each-ref", "--format=%(refname)", *oldest, ORIGIN_REF_PREFIX)
    moves = []
    for ref in filter(None, refs.split("\n")):
        moves += await fetch_branch_activity(parts.pulls.github, repo, ref.removeprefix(ORIGIN_REF_PREFIX))
    # A branch may be gone, or the runner may have pushed it since its last fetch.
    moves += await fetch_branch_activity(parts.pulls.github, repo, None)
    moves.sort(key=lambda move: move.timestamp)
    return [Push(move.before, move.after, move.actor.id if move.actor else None) for move in moves]


async def _identify_operator(
    parts: RunnerParts, repo: RepoName, remote: RemoteRepository, commits: Sequence[UnmergedCommit]
) -> Operator:
    """Return the token's account with git's address, and with those in ``commits`` that GitHub knows to be its own."""
    github = parts.pulls.github
    account = await fetch_token_account(github)
    maker = UserCommitMaker(parts.workspaces.git, parts.workspaces.get_clone(remote).path, remote.clone_url)
    hidden = f"{account.login}@users.noreply.github.com"
    known = (await maker.read_address(), DEFAULT_ADDRESS, hidden, f"{account.id}+{hidden}")
    addresses = {address.casefold() for address in known}
    for commit in {(commit.author, commit.committer): commit for commit in commits}.values():
        if not {commit.author, commit.committer} <= addresses:
            accounts = await fetch_commit_accounts(github, repo, commit.sha) or CommitAccounts()
            owners = ((commit.author, accounts.author), (commit.committer, accounts.committer))
            addresses |= {address for address, owner in owners if owner and owner.id == account.id}
    return Operator(account.id, addresses)
