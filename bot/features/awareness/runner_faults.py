"""Finds the faults that pause a runner's profile or hold up a repository, so that the brief has one line for each."""

from collections.abc import Collection, Iterator

from bot.frozen import dataclass
from bot.record.clients import BASE_FAULTS, NOT_STARTED_ENDINGS, AttemptEnding
from bot.state.feature_tables.attempts import (
    AGENT_RUNS,
    PROFILE_ACCOUNTS,
    AgentAttempt,
    get_profile_account,
)
from bot.state.feature_tables.repairs import find_pull_to_repair
from bot.state.feature_tables.run_requests import is_run_requested, lacks_required_label
from bot.state.model import State
from bot.vocabulary import Instant, IssueId, RepoId
from bot.work.order import is_in_backlog
from bot.work.reasons import Status
from bot.work.status import Work, is_workable

Fault = tuple[str, AttemptEnding, RepoId | None]
"""A profile, the cause, and the repository that waits; ``None`` if all do."""


@dataclass(frozen=True, slots=True)
class Sighting:
    """The ``attempt`` at ``item`` that showed a fault."""

    item: IssueId
    attempt: AgentAttempt


def find_runner_faults(
    work: Work, repos: Collection[RepoId], now: Instant
) -> dict[IssueId, Sighting]:
    """Find for each lasting fault an open issue in ``repos`` that waits for its end, and where it was seen last.

    That is the issue that showed it. A failing base outlasts that issue, and then another one stands for it.
    """
    newest = _find_newest_sightings(work, repos)
    faults = {sighting.item: sighting for sighting in newest.values()}
    for profile, cause, repo in _list_failing_bases(work.state, now):
        if repo not in repos or (profile, cause, repo) in newest:
            continue
        sighting = _find_base_sighting(profile, repo, work.state)
        if sighting and (waiting := _find_waiting_issue(profile, repo, work)):
            faults.setdefault(waiting, sighting)
    return faults


def _find_newest_sightings(work: Work, repos: Collection[RepoId]) -> dict[Fault, Sighting]:
    """Find the faults that ended the last attempt at an issue that is still to do."""
    newest: dict[Fault, Sighting] = {}
    for item, run in AGENT_RUNS.of(work.state).items():
        ended = [attempt for attempt in run.attempts[-2:] if attempt.ending]
        if not ended or ended[-1].ending not in NOT_STARTED_ENDINGS or item.repo not in repos:
            continue
        if not is_workable(item, work.state) or work.get_status(item) is Status.ON_HOLD:
            continue
        attempt = ended[-1]
        fault = _find_fault(item, attempt, work.state)
        if fault and (fault not in newest or newest[fault].attempt.token < attempt.token):
            newest[fault] = Sighting(item, attempt)
    return newest


def _find_fault(item: IssueId, attempt: AgentAttempt, state: State) -> Fault | None:
    """Find the fault that ended ``attempt``, unless it is over."""
    account = get_profile_account(attempt.profile, state)
    if account.pause and account.pause.cause and account.pause.cause is attempt.ending:
        return attempt.profile, account.pause.cause, None
    for backoff in account.backoffs:
        if backoff.repo == item.repo or (backoff.repo is None and backoff.cause is attempt.ending):
            return attempt.profile, backoff.cause, backoff.repo
    return None


def _list_failing_bases(state: State, now: Instant) -> Iterator[tuple[str, AttemptEnding, RepoId]]:
    for profile in sorted(PROFILE_ACCOUNTS.of(state)):
        for backoff in get_profile_account(profile, state).backoffs:
            if backoff.repo and backoff.cause in BASE_FAULTS and backoff.is_in_force(now):
                yield profile, backoff.cause, backoff.repo


def _find_base_sighting(profile: str, repo: RepoId, state: State) -> Sighting | None:
    """Find the last attempt of ``profile`` that failed on the base of ``repo``, whatever became of its issue."""
    sightings = (
        Sighting(item, attempt)
        for item, run in AGENT_RUNS.of(state).items()
        if item.repo == repo
        for attempt in run.attempts
        if attempt.profile == profile and attempt.ending in BASE_FAULTS
    )
    return max(sightings, key=lambda sighting: sighting.attempt.token, default=None)


def _find_waiting_issue(profile: str, repo: RepoId, work: Work) -> IssueId | None:
    """Find the oldest issue of ``repo`` that ``profile`` could start or repair."""
    state = work.state
    for item in sorted(known.id for known in work.all_open_items if known.id.repo == repo):
        if not is_in_backlog(item, work):
            continue
        if lacks_required_label(item, state) and not is_run_requested(item, profile, state):
            continue
        status = work.get_status(item)
        if status is Status.READY or (
            status is Status.IN_REVIEW and find_pull_to_repair(item, state)
        ):
            return item
    return None
