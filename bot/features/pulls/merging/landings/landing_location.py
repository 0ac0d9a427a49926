"""Finds the commit on which a merge has landed. Its coroutines raise Outage."""

from collections import Counter

from bot.basics.vocabulary import IssueId
from bot.features.pulls.merging.remote.remote_repository import RemoteRepository
from bot.github import reader
from bot.github.files import comparison, git_objects, tree
from bot.state.feature_tables.landings import BranchObservation, Landing
from bot.state.model import State


async def locate_landing(
    pull: IssueId, landing: Landing, remote: RemoteRepository, state: State
) -> BranchObservation | None:
    """Find the commits of the base branch before and after the merge of ``pull``, if GitHub shows them."""
    remote_pull = await remote.fetch_pull(pull.number)
    if remote_pull is None or remote_pull.goes_into_side_branch(pull.repo, state):
        return None
    commit = landing.observation.commit or remote_pull.merge_commit_sha
    if not commit or not (parents := await remote.fetch_parents(commit)):
        return None
    landed_on = parents[0]
    if len(parents) == 1 and landed_on != landing.judged_base:
        messages = await _fetch_own_messages(remote_pull.head_commit, landed_on, remote)
        landed_on = await _skip_rebased(commit, messages, landing.judged_base, remote) or landed_on
    return BranchObservation(branch=remote_pull.base_name, commit=commit, landed_on=landed_on)


async def _fetch_own_messages(head: str, base: str, remote: RemoteRepository) -> Counter[str]:
    """Count the messages of the commits that ``head`` has and ``base`` lacks."""
    call = comparison.build_comparison_call(remote.installation, remote.name, base, head)
    shown = reader.parse_if_present(await remote.send(call), comparison.CommitComparison, "a diff")
    return Counter(own.commit.message for own in shown.commits) if shown else Counter()


async def _skip_rebased(commit: str, messages: Counter[str], judged_base: str, remote: RemoteRepository) -> str:
    """Return the commit below the copies that a rebase has made, or "" if ``commit`` is a squash.

    GitHub does not say how a pull request was merged. But a rebase keeps the ``messages`` of its commits.
    """
    below = ""
    while not below or below != judged_base:
        call = tree.build_newest_commit_call(remote.installation, remote.name, below or commit)
        shown = git_objects.read_first_commit(await remote.send(call))
        if shown is None or not shown.parents or not messages[shown.commit.message]:
            break
        messages[shown.commit.message] -= 1
        below = shown.parents[0].sha
    return below
