"""Gives a run its local files and secret variables, unless it is a copy's, or may have another person's commits."""

import asyncio
from collections.abc import Sequence
from copy import replace

from bot.basics.vocabulary import RepoName
from bot.runner.agents.local_sources import read_local_files
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.variables.gathering import list_secret_variables
from bot.runner.git.author import DEFAULT_ADDRESS, UserCommitMaker
from bot.runner.git.clone import ORIGIN_REF_PREFIX
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner.git.local_files import LocalFiles
from bot.runner.git.program import Git
from bot.runner.git.unpushed_secrets import refuse_unpushed_secrets
from bot.runner.github.pushes import CommitAccounts, fetch_commit_accounts
from bot.runner.github.remote import RemoteRepository
from bot.runner.libraries.siblings import Sibling
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.runner.pushes.checking import check_unmerged_pushes
from bot.runner.pushes.ownership import (
    Operator,
    UnmergedCommit,
    list_commits_of_others,
    list_commits_without_push,
)
from bot.runner.pushes.unmerged import LISTING_PAUSES_SECONDS, RunHead, list_run_heads, read_unmerged_work


async def supply_local_files(
    parts: RunnerParts, base: BaseCommit, head: str = "", siblings: Sequence[Sibling] = ()
) -> BaseCommit:
    """Return ``base`` with the local files for a run of ``head`` beside ``siblings``. Raises Outage and OSError.

    Each run that builds on the result gets the same, also that of the base itself. What this machine has added to
    ``head`` needs no new call. Every run of unmerged code begins here, so this also raises CommitsNotAllowed.
    """
    run_heads = list_run_heads(base, head, siblings)
    has_push_of_others = await check_unmerged_pushes(parts, run_heads)
    paths = tuple(parts.profile.local_files_for(base.repository))
    variables = tuple(list_secret_variables(parts.profile, parts.environment, base.repository))
    if not (paths or variables):
        if has_push_of_others:  # An agent may have left a key from its own settings.
            await _check_clones(parts, run_heads)
        return replace(base, local_files=LocalFiles())
    if await _has_foreign_code(parts, run_heads):
        await _check_clones(parts, run_heads)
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
    run_heads = list_run_heads(base, head, siblings)
    if names and await _has_foreign_code(parts, run_heads):
        await _check_clones(parts, run_heads)
        return replace(base, local_files=LocalFiles(withheld_variables=tuple(sorted(names))))
    return replace(base, local_files=LocalFiles())


async def _check_clones(parts: RunnerParts, run_heads: Sequence[RunHead]) -> None:
    """Raise Outage if an agent has left a secret in a clone of the run. A sibling is built in a checkout of its own."""
    for repository, remote in {repository: remote for repository, remote, _ in run_heads}.items():
        clone = parts.workspaces.get_clone(remote)
        commits = [commit for name, _, commit in run_heads if name == repository]
        await refuse_unpushed_secrets(clone, clone.git, commits, parts.build_publish_rules(repository))


async def _has_foreign_code(parts: RunnerParts, run_heads: Sequence[RunHead]) -> bool:
    if parts.profile.makes_copies:
        return True
    for run_head in run_heads:
        if await _has_commits_of_others(parts, run_head):
            return True
    return False


async def _has_commits_of_others(parts: RunnerParts, run_head: RunHead) -> bool:
    repository, remote, _ = run_head
    work = await read_unmerged_work(parts, run_head)
    if not (commits := work.commits):
        return False
    if (operator := await _identify_operator(parts, work.repo, remote, commits)) is None:
        return True
    pauses = list(LISTING_PAUSES_SECONDS)
    while True:
        pushes = await work.fetch_pushes()
        for commit in list_commits_of_others(commits, pushes, operator):
            if await work.adds_content(commit):
                return True
        unlisted = [
            commit
            for commit in list_commits_without_push(commits, pushes)
            if await work.adds_content(commit) and await _was_pushed(parts, work.repo, work.clone.git, commit)
        ]
        if not unlisted:
            return False
        if not pauses:
            parts.report(RunnerEvent(event="notice", detail=_explain_unlisted_push(repository, unlisted[-1])))
            return True
        if len(pauses) == len(LISTING_PAUSES_SECONDS):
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
        f"The runner asks again for up to {sum(LISTING_PAUSES_SECONDS)} seconds."
    )


def _explain_unlisted_push(repository: str, commit: UnmergedCommit) -> str:
    return (
        f"GitHub does not list who pushed the commit {commit.sha[:7]} of {repository}, so this run gets no local "
        "files and no secret variables. The next run asks again. If that does not help and the commit is yours, "
        "rebase its branch with `git rebase --force-rebase`, and push it."
    )


async def _identify_operator(
    parts: RunnerParts, repo: RepoName, remote: RemoteRepository, commits: Sequence[UnmergedCommit]
) -> Operator | None:
    """Return the token's account with git's address, and with those in ``commits`` that GitHub knows to be its own."""
    github = parts.pulls.github
    if (account := await parts.pulls.fetch_own_account()) is None:
        return None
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
