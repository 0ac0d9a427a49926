"""Finds the faults that pause a runner's profile or hold up a repository, so that the brief has one line for each."""

from collections.abc import Collection

from bot.record.clients import NOT_STARTED, Ending
from bot.state.feature_tables.attempts import AGENT_RUNS, Attempt, account_of
from bot.state.model import State
from bot.vocabulary import IssueId, RepoId
from bot.work.reasons import Status
from bot.work.status import Work, is_workable

Fault = tuple[str, Ending, RepoId | None]
"""A profile, the cause, and the repository that waits; ``None`` if all do."""


def find_runner_faults(work: Work, repos: Collection[RepoId]) -> dict[IssueId, Attempt]:
    """Find for each lasting fault the open issue in ``repos`` that showed it last, with that attempt."""
    newest: dict[Fault, tuple[IssueId, Attempt]] = {}
    for item, run in AGENT_RUNS.of(work.state).items():
        ended = [attempt for attempt in run.attempts[-2:] if attempt.ending]
        if not ended or ended[-1].ending not in NOT_STARTED or item.repo not in repos:
            continue
        if not is_workable(item, work.state) or work.status(item) is Status.ON_HOLD:
            continue
        attempt = ended[-1]
        fault = _find_fault(item, attempt, work.state)
        if fault and (fault not in newest or newest[fault][1].token < attempt.token):
            newest[fault] = item, attempt
    return dict(newest.values())


def _find_fault(item: IssueId, attempt: Attempt, state: State) -> Fault | None:
    """Find the fault that ended ``attempt``, unless it is over."""
    account = account_of(attempt.profile, state)
    if account.pause and account.pause.cause and account.pause.cause is attempt.ending:
        return attempt.profile, account.pause.cause, None
    for backoff in account.backoffs:
        if backoff.repo == item.repo or (backoff.repo is None and backoff.cause is attempt.ending):
            return attempt.profile, backoff.cause, backoff.repo
    return None
