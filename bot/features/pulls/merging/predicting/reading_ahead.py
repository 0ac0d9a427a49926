"""Fetches side by side what the guards of a merge will ask for one by one. It saves time, and decides nothing."""

from collections.abc import Iterable, Sequence
from functools import partial

from bot.basics.errors import Outage
from bot.basics.vocabulary import FOREVER, IssueId
from bot.features.pulls.merging.checks.check_reports import RECENT_PULLS_TO_LIST, fetch_pull_checks
from bot.features.pulls.merging.checks.workflow_files import fetch_workflows
from bot.features.pulls.merging.observed.dropped_work import fetch_dropped_issues
from bot.features.pulls.merging.observed.later_words import has_unread_command, judge_unread_words
from bot.features.pulls.merging.outside.reach import fetch_change_reach, list_pulls_to_compare
from bot.features.pulls.merging.remote.remote_repository import (
    MergeablePull,
    RemoteRepository,
    fetch_pull,
    find_remote_repository,
)
from bot.features.pulls.merging.remote.removed_commits import judge_removed_commits
from bot.features.pulls.merging.request.candidate import MergeCandidate
from bot.features.pulls.merging.testing.tested import judge_merge_test
from bot.github import ci
from bot.github.objects import to_actor
from bot.github.shared_reads import Reader, SharedReads
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.landings import Landing
from bot.state.model import State


async def read_ahead_for_listing(
    pulls: Sequence[IssueId], audience: Audience, reads: SharedReads, *, with_findings: bool = True
) -> None:
    """Fetch what is needed to list ``pulls``."""
    state = audience.state
    await reads.read_ahead([partial(fetch_pull, pull, state, reads) for pull in pulls])
    readers: list[Reader] = []
    open_pulls: dict[IssueId, MergeablePull] = {}
    for pull in pulls:
        remote = find_remote_repository(pull.repo, state, reads)
        try:
            remote_pull = await fetch_pull(pull, state, reads)
        except Outage:
            continue
        if remote_pull and remote_pull.state == "open":
            open_pulls[pull] = remote_pull
        if remote and remote_pull:
            readers += (
                partial(remote.may_write, to_actor(remote_pull.user)),
                partial(remote.is_protected, remote_pull.base_name),
                partial(fetch_dropped_issues, pull, remote_pull.head_commit, state, reads),
            )
        if remote and remote_pull and with_findings:
            readers.append(partial(has_unread_command, pull, remote, state, FOREVER))
    for pull in list_pulls_to_compare(open_pulls, audience):
        readers.append(partial(fetch_change_reach, pull, open_pulls[pull], state, reads))
    await reads.read_ahead(readers)


async def read_ahead_for_judging(
    candidates: Iterable[MergeCandidate], reads: SharedReads, further: Sequence[Reader] = ()
) -> None:
    """Fetch what is needed to judge ``candidates`` up to their merge, and run the ``further`` readers meanwhile."""
    basics: list[Reader] = []
    guards = [*further]
    for candidate in candidates:
        requested = candidate.requested
        remote = find_remote_repository(requested.pull.repo, candidate.audience.state, reads)
        if remote is None:
            continue
        basics += (
            partial(remote.fetch_pull, requested.pull.number),
            partial(remote.fetch_branch_tip, requested.base),
            partial(remote.fetch_recent_pulls, RECENT_PULLS_TO_LIST),
            partial(fetch_workflows, requested.head, remote),
            *_list_ci_readers(requested.head, remote),
        )
        guards += (
            partial(_fetch_checks, requested.pull, remote),
            partial(judge_merge_test, candidate, reads),
            partial(fetch_dropped_issues, requested.pull, requested.head, candidate.audience.state, reads),
            partial(judge_unread_words, candidate, remote),
            partial(judge_removed_commits, requested.head, requested.base, remote),
        )
    await reads.read_ahead(basics)
    await reads.read_ahead(guards)


async def read_ahead_for_landing(pull: IssueId, landing: Landing, state: State, reads: SharedReads) -> None:
    """Fetch what is needed for the first look at a base branch after ecos has merged ``pull`` into it."""
    observation = landing.observation
    remote = find_remote_repository(pull.repo, state, reads)
    if remote and landing.judged_base and not observation.landed_on:
        await reads.read_ahead(
            [
                partial(remote.fetch_pull, pull.number),
                partial(remote.fetch_parents, observation.commit),
                partial(remote.fetch_branch_tip, observation.branch),
                partial(fetch_workflows, observation.commit, remote),
                *_list_ci_readers(observation.commit, remote),
                *_list_ci_readers(landing.judged_base, remote),
            ]
        )


def _list_ci_readers(commit: str, remote: RemoteRepository) -> list[Reader]:
    return [
        partial(remote.fetch_list, ci.build_commit_workflow_runs_endpoint(commit)),
        partial(remote.fetch_list, ci.build_check_runs_endpoint(commit)),
        partial(remote.fetch_list, ci.build_statuses_endpoint(commit)),
    ]


async def _fetch_checks(pull: IssueId, remote: RemoteRepository) -> None:
    if remote_pull := await remote.fetch_pull(pull.number):
        await fetch_pull_checks(remote_pull, remote)
