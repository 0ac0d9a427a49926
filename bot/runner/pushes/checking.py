"""Stops a run that would have commits of somebody for whom the runner does not work, unless they were allowed.

Only the account that has pushed a commit counts, since anybody can write any name into one. The bot knows who has
allowed what. The functions raise CommitsNotAllowed, Outage and OSError.
"""

import asyncio
from collections import defaultdict
from collections.abc import Iterable, Sequence
from copy import replace

from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.basics.vocabulary import RepoName
from bot.record.previews import CopySource
from bot.runner.git.own_commits import read_own_commits, record_own_commits
from bot.runner.git.program import Git
from bot.runner.git.push_errors import CommitsNotAllowed
from bot.runner.github.pushes import TokenAccount, fetch_activity_since
from bot.runner.named_people import fetch_named_people
from bot.runner.parts import RunnerParts
from bot.runner.pushes.ownership import Push, UnmergedCommit, map_first_pushes, map_last_arrivals
from bot.runner.pushes.unmerged import (
    LISTING_PAUSES_SECONDS,
    RunHead,
    UnmergedWork,
    convert_to_push,
    read_unmerged_work,
)
from bot.runner_api.consent import MAX_REPORTED_PUSHES, Account, CheckPushes, ReportedPush
from bot.runner_api.operations import CHECK_PUSHES


async def check_unmerged_pushes(parts: RunnerParts, heads: Iterable[RunHead]) -> bool:
    """Check the commits of ``heads`` that no base branch has, and return whether somebody else has pushed any."""
    if not parts.item:  # It is a test of a base branch, or the user's own command.
        return False
    has_push_of_others = False
    for run_head in heads:
        work = await read_unmerged_work(parts, run_head)
        commits_by_push = await _group_by_push(work)
        if not commits_by_push:
            continue
        _, remote, _ = run_head
        reported = [
            _describe_push(push, remote.id, await work.list_branches(commits))
            for push, commits in commits_by_push.items()
        ]
        await _ask_bot(parts, reported)
        account = await parts.pulls.fetch_own_account()
        for push, commits in commits_by_push.items():
            if push and _is_own(push, account):
                record_own_commits(work.clone.path, (commit.sha for commit in commits))
            else:
                has_push_of_others = True
    return has_push_of_others


def _is_own(push: Push, account: TokenAccount | None) -> bool:
    return account is not None and push.account == account.id


async def _group_by_push(work: UnmergedWork) -> dict[Push | None, list[UnmergedCommit]]:
    """Group the commits that may be somebody else's by their first push, which is None if GitHub does not list it.

    A push gets the time at which others last added its commit to a branch. Until then it may have lain unseen.
    """
    own_commits = read_own_commits(work.clone.path) if work.commits else set()
    commits = [commit for commit in work.commits if commit.sha not in own_commits and await work.adds_content(commit)]
    groups = defaultdict[Push | None, list[UnmergedCommit]](list)
    for pause in (0, *LISTING_PAUSES_SECONDS) if commits else ():
        await asyncio.sleep(pause)
        pushes = await work.fetch_pushes()
        first_pushes = map_first_pushes(work.commits, pushes)
        account = await work.parts.pulls.fetch_own_account()
        arrivals = map_last_arrivals(work.commits, [push for push in pushes if not _is_own(push, account)])
        groups.clear()
        for commit in commits:
            push = first_pushes.get(commit.sha)
            groups[push and replace(push, at=arrivals.get(commit.sha, push.at))].append(commit)
        if None not in groups:
            break
    return groups


async def check_source_pushes(parts: RunnerParts, repository: str, source: CopySource, approved_at: int) -> None:
    """Check the pushes that have changed the source of a repeated copy since its approval."""
    repo = RepoName(*repository.split("/"))
    remote = await parts.pulls.fetch_repository(repo)
    git = parts.workspaces.get_clone(remote).git
    moves = await fetch_activity_since(parts.pulls.github, repo, remote.base_branch, approved_at)
    pushes = [push for push in map(convert_to_push, moves) if await _may_have_changed(git, push, source)]
    await _ask_bot(parts, [_describe_push(push, remote.id, is_to_source=True) for push in pushes])


async def _may_have_changed(git: Git, push: Push, source: CopySource) -> bool:
    """Return whether ``push`` came before the commit of ``source``, and may have changed its path."""
    for commit in (push.before, push.after):
        if not await git("rev-parse", "--quiet", "--verify", f"{commit}^{{commit}}", ok=(0, 1)):
            return True  # A forced push has removed it, but may have kept some of its changes.
    if not await git("rev-list", "--max-count=1", source.commit, f"^{push.before}", "--"):
        return False
    paths = (source.path,) if source.path else ()
    return bool(
        await git("--literal-pathspecs", "diff-tree", "-r", "--name-only", push.before, push.after, "--", *paths)
    )


def _describe_push(
    push: Push | None, repository_id: int, branches: Sequence[str] = (), *, is_to_source: bool = False
) -> ReportedPush:
    return ReportedPush(
        repository_id=repository_id,
        account=Account(push.account, push.login) if push and push.account and push.login else None,
        at=push.at if push else None,
        commit=push.after if push else "",
        branches=tuple(branches[:MAX_REPORTED_PUSHES]),
        is_to_source=is_to_source,
    )


async def _ask_bot(parts: RunnerParts, pushes: Sequence[ReportedPush]) -> None:
    works_for = await fetch_named_people(parts)
    for start in range(0, len(pushes), MAX_REPORTED_PUSHES):
        batch = tuple(pushes[start : start + MAX_REPORTED_PUSHES])
        try:
            wait = await parts.bot.call_with_retry(
                CHECK_PUSHES, CheckPushes(parts.profile.name, works_for, parts.item, batch)
            )
        except (Misconfigured, UserMistake) as refusal:
            raise Outage(f"cannot check who has pushed the commits: {refusal}") from None
        if wait:
            raise CommitsNotAllowed(wait)
