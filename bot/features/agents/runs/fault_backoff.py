"""Computes how long a profile or a repository waits after a failure that the issue did not cause.

This module does no IO.
"""

from bot.basics.backoff import compute_backoff
from bot.basics.record import replace
from bot.basics.vocabulary import Duration, Instant, IssueId, RepoId
from bot.record.clients import BASE_FAULTS, MACHINE_FAULTS, PROFILE_FAULTS, AgentAttemptEnding
from bot.state.feature_tables.accounts import ProfileAccount, ProfilePause, RunnerBackoff
from bot.state.feature_tables.attempts import SetUpFault
from bot.state.feature_tables.bookings import AttemptBooking

INITIAL_BACKOFF = Duration(60_000)
MAX_BACKOFF = Duration(30 * 60_000)
MAX_BACKOFFS_PER_PROFILE = 200
_WORKING_AGENT_ENDINGS = frozenset(
    {
        *(
            AgentAttemptEnding.PULL_REQUEST,
            AgentAttemptEnding.REPLIED,
            AgentAttemptEnding.AWAITS_APPROVAL,
            AgentAttemptEnding.TESTS_FAILED,
            AgentAttemptEnding.BASE_FAILED,
            AgentAttemptEnding.REFUSED,
        ),
        *(AgentAttemptEnding.WORKFLOW_FILES, AgentAttemptEnding.FOREIGN_COMMITS, AgentAttemptEnding.ASKED),
    }
)
"""The endings of an attempt that show that the agent works again, so that the fault of its profile is over."""


def compute_next_try(earlier_faults: int, now: Instant) -> Instant:
    """Return the time of the next try. The wait doubles with each consecutive fault, up to ``MAX_BACKOFF``."""
    return Instant(now + compute_backoff(INITIAL_BACKOFF, earlier_faults, MAX_BACKOFF))


def update_pause(
    pause: ProfilePause | None, item: IssueId, ending: AgentAttemptEnding, now: Instant
) -> ProfilePause | None:
    """Return the profile's pause after an attempt at ``item`` has ended."""
    if pause == ProfilePause():  # Only a person can change a pause that a person has set.
        return pause
    is_in_force = pause is not None and pause.is_in_force(now)
    if pause is not None and is_in_force and pause.only is None:
        return pause  # The attempt began before the pause.
    if ending not in PROFILE_FAULTS:
        return None if ending in _WORKING_AGENT_ENDINGS else pause
    faults = pause.faults if pause else 0
    if is_in_force:
        faults -= 1  # A second issue only confirms the fault.
    until = Instant(now + MAX_BACKOFF) if ending is AgentAttemptEnding.QUOTA else compute_next_try(faults, now)
    affects_only_this_issue = ending is AgentAttemptEnding.AGENT_FAILED and (pause is None or pause.only == item)
    return ProfilePause(ending, until, faults + 1, only=item if affects_only_this_issue else None)


def update_backoffs(
    account: ProfileAccount,
    booking: AttemptBooking,
    ending: AgentAttemptEnding,
    now: Instant,
    fault: SetUpFault | None = None,
) -> tuple[RunnerBackoff, ...]:
    """Return the profile's back-offs after the attempt of ``booking`` has ended."""
    own_backoffs = [
        backoff
        for backoff in account.backoffs
        if backoff.runner == booking.runner and backoff.repo in (None, booking.item.repo)
    ]
    if any(backoff.is_in_force(now) for backoff in own_backoffs):
        # The attempt began before the backoff, or a person asked for it despite the backoff.
        return account.backoffs
    other_backoffs = tuple(backoff for backoff in account.backoffs if backoff not in own_backoffs)
    if ending not in MACHINE_FAULTS:
        return other_backoffs
    faults = max((backoff.faults for backoff in own_backoffs), default=0)
    # Other repositories have other commands, which may do without a program that bubblewrap hides.
    holds_up_all = ending is AgentAttemptEnding.NO_PROGRAM and not (fault and fault.hidden_program)
    repo = None if holds_up_all else booking.item.repo
    since = min((backoff.since for backoff in own_backoffs if backoff.cause in BASE_FAULTS), default=now)
    new_backoff = RunnerBackoff(
        runner=booking.runner,
        repo=repo,
        cause=ending,
        faults=faults + 1,
        until=compute_next_try(faults, now),
        since=since,
        lacks_bubblewrap=fault is not None and fault.lacks_bubblewrap,
    )
    return (*other_backoffs, new_backoff)[-MAX_BACKOFFS_PER_PROFILE:]


def apply_base_result(
    account: ProfileAccount, runner: str, repo: RepoId, failure: AgentAttemptEnding | None, now: Instant
) -> tuple[RunnerBackoff, ...]:
    """Return the profile's back-offs after ``runner`` has tried the base of ``repo`` again."""
    backoffs = []
    for backoff in account.backoffs:
        if (backoff.runner, backoff.repo) != (runner, repo) or backoff.cause not in BASE_FAULTS:
            backoffs.append(backoff)
        elif failure is not None:
            until = compute_next_try(backoff.faults, now)
            backoffs.append(replace(backoff, cause=failure, faults=backoff.faults + 1, until=until))
    return tuple(backoffs)
