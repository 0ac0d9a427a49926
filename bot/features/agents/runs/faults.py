"""Finds the faults that pause a runner's profile or hold up a repository.

The brief shows one line for each of these faults, and ``ecos run status`` says whether there is one.
"""

from collections.abc import Collection, Iterator

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId, RepoId
from bot.record.clients import BASE_FAULTS, NOT_STARTED_ENDINGS, AgentAttemptEnding
from bot.state.feature_tables.accounts import PROFILE_ACCOUNTS, get_profile_account
from bot.state.feature_tables.attempts import AGENT_RUNS, AgentAttempt
from bot.state.feature_tables.repair_causes import find_pull_to_repair
from bot.state.feature_tables.run_requests import is_run_requested, lacks_required_label
from bot.state.model import State
from bot.work.ranking import is_in_backlog
from bot.work.reasons import WorkStatus
from bot.work.status import WorkModel, is_open_in_served_repo

FaultKey = tuple[str, AgentAttemptEnding, RepoId | None]
"""Identifies a fault by the runner's profile, the cause, and the repository that has to wait.

The repository is ``None`` if all repositories wait.
"""


class FaultOccurrence(Record):
    """An attempt of a runner in which a fault showed up."""

    item: IssueId
    """The issue that the attempt worked on."""
    attempt: AgentAttempt


def find_runner_faults(
    work: WorkModel, repos: Collection[RepoId], now: Instant, only_profile: str | None = None
) -> dict[IssueId, FaultOccurrence]:
    """Map an open issue in ``repos`` to the latest occurrence of the fault that holds it up, for each lasting fault.

    Normally that is the issue at which the fault occurred. A failing base branch can outlast that issue, and
    then another waiting issue represents the fault. With ``only_profile``, other profiles' faults are left out.
    """
    newest = _find_latest_occurrences(work, repos)
    faults = {
        occurrence.item: occurrence
        for occurrence in newest.values()
        if only_profile in (None, occurrence.attempt.profile)
    }
    for profile, cause, repo in _list_failing_bases(work.state, now):
        if only_profile not in (None, profile):
            continue
        if repo not in repos or (profile, cause, repo) in newest:
            continue
        occurrence = _find_last_base_failure(profile, repo, work.state)
        if occurrence and (waiting_issue := _find_waiting_issue(profile, repo, work)):
            faults.setdefault(waiting_issue, occurrence)
    return faults


def _find_latest_occurrences(work: WorkModel, repos: Collection[RepoId]) -> dict[FaultKey, FaultOccurrence]:
    """Return the latest occurrence of each fault that ended the last attempt at an issue that is still to do."""
    newest: dict[FaultKey, FaultOccurrence] = {}
    for item, agent_run in AGENT_RUNS.of(work.state).items():
        ended_attempts = [attempt for attempt in agent_run.attempts[-2:] if attempt.ending]
        if not ended_attempts or ended_attempts[-1].ending not in NOT_STARTED_ENDINGS or item.repo not in repos:
            continue
        if not is_open_in_served_repo(item, work.state) or work.get_status(item) is WorkStatus.ON_HOLD:
            continue
        attempt = ended_attempts[-1]
        fault = _find_active_fault(item, attempt, work.state)
        if fault and (fault not in newest or newest[fault].attempt.token < attempt.token):
            newest[fault] = FaultOccurrence(item, attempt)
    return newest


def _find_active_fault(item: IssueId, attempt: AgentAttempt, state: State) -> FaultKey | None:
    """Return the fault that ended ``attempt``, or ``None`` if that fault is over."""
    account = get_profile_account(attempt.profile, state)
    if account.pause and account.pause.cause and account.pause.cause is attempt.ending:
        return attempt.profile, account.pause.cause, None
    for backoff in account.backoffs:
        if backoff.repo == item.repo or (backoff.repo is None and backoff.cause is attempt.ending):
            return attempt.profile, backoff.cause, backoff.repo
    return None


def _list_failing_bases(state: State, now: Instant) -> Iterator[tuple[str, AgentAttemptEnding, RepoId]]:
    """Yield the profile, cause and repository of each active backoff that is due to a failing base branch."""
    for profile in sorted(PROFILE_ACCOUNTS.of(state)):
        for backoff in get_profile_account(profile, state).backoffs:
            if backoff.repo and backoff.cause in BASE_FAULTS and backoff.is_in_force(now):
                yield profile, backoff.cause, backoff.repo


def _find_last_base_failure(profile: str, repo: RepoId, state: State) -> FaultOccurrence | None:
    """Return the last attempt of ``profile`` that failed on the base branch of ``repo``.

    It does not matter what has become of the attempt's issue.
    """
    occurrences = (
        FaultOccurrence(item, attempt)
        for item, agent_run in AGENT_RUNS.of(state).items()
        if item.repo == repo
        for attempt in agent_run.attempts
        if attempt.profile == profile and attempt.ending in BASE_FAULTS
    )
    return max(occurrences, key=lambda occurrence: occurrence.attempt.token, default=None)


def _find_waiting_issue(profile: str, repo: RepoId, work: WorkModel) -> IssueId | None:
    """Find the oldest issue of ``repo`` that ``profile`` could start or repair."""
    state = work.state
    for item in sorted(snapshot.id for snapshot in work.open_items_including_hidden if snapshot.id.repo == repo):
        if not is_in_backlog(item, work):
            continue
        if lacks_required_label(item, state) and not is_run_requested(item, profile, state):
            continue
        status = work.get_status(item)
        if status is WorkStatus.READY or (status is WorkStatus.IN_REVIEW and find_pull_to_repair(item, state)):
            return item
    return None
