"""Defines who can have the next move at a piece of work, and the causes that give it to them."""

from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId
from bot.state.feature_tables.consent import RequestWait


class Mover(StrEnum):
    """Who has the next move."""

    AGENT = "agent"
    RUNNER = "runner"
    CI = "ci"
    TIME = "time"
    """A wait that ends by itself."""
    OTHER_WORK = "other-work"
    PERSON = "person"


class TurnCause(StrEnum):
    """Why it is somebody's turn. The values are public reason codes."""

    RUNNING = "running"
    QUEUED = "queued"
    SLOTS_PER_REPOSITORY = "slots_per_repository"
    LATER_TESTS = "later-tests"
    """Only the tests must run again, and more commits are about to come."""
    FIRST_AHEAD = "first-ahead"
    """The same change is being tried in another repository first."""
    PIN_TEST_INSTALL = "pin-trial"
    """A runner tries to move the pins of the pull request. A failure would give it back to an agent."""
    CHECKS_PENDING = "checks-pending"
    """An agent's new commit lacks results of CI, or a person's commit that of ``ecos / tests``."""
    CI = "ci"
    """A check did not start, or failed for a reason outside the pull request, and must run again."""
    CATCHING_UP = "catching-up"
    """ecos has just started, or has yet to see the effect of something that just happened."""
    PLAN_FEEDBACK = "wish"
    """The planner reads a person's feedback for the plan."""
    RESERVED = "reserved"
    """The repair is left to the agent that made the pull request, for a limited time."""
    KEPT_ELSEWHERE = "kept-elsewhere"
    """The push of approved work is left to the runner that keeps it, for a limited time."""
    MERGING = "merging"
    DROPPING = "dropping"
    """The work of a dropped issue is being taken out of the pull request."""
    BACKOFF = "backoff"
    """The runner or its agent had a fault, and is tried again later."""
    BLOCKED = "blocked"
    JOINED = "joined"
    """The issue's work is done, and is reviewed once the rest of its shared run is."""
    LATER_WORKFLOWS = "later-workflows"
    """The issue's change of workflows is approved together with those that its plan is about to get."""
    NEXT_OCCURRENCE = "next-round"
    """Starting the issue now would make two pull requests of its shared run wait for each other."""
    CLOSED_PULL = "closed-pull"
    """The shared run's pull request was closed, and another issue has the question about that."""

    STANDS_BACK = "stands-back"
    NO_RUNNER = "no-runner"
    DISK = "disk"
    PAUSED = "paused"
    DAILY_ATTEMPTS = "daily_attempts"
    DAILY_MINUTES = "daily_minutes"
    DAILY_DOLLARS = "daily_dollars"
    OPEN_PULL_REQUESTS = "open_pull_requests"
    BASE = "base"
    LASTING_FAULT = "lasting-fault"
    """The runner or its agent has had a fault at each try for a whole night."""
    RETIRED_OLD_RUNNER = "joint"
    """The runner was too old for the issue. Only the outlooks that earlier releases have stored have this."""
    PASSED_OVER = "passed-over"
    """A free runner has not begun the issue for minutes, although no other cause applies."""
    NO_SCRIPT = "no-script"
    """No runner has the script that the issue was given to."""
    OTHER_PROFILE = "other-profile"
    """The issue is for a script and the runner is not that one, or the runner is a script and the issue is not."""
    HIDDEN_SOURCE = "hidden-source"
    """The issue is a copy whose source its readers may not see."""
    UNSEEN_SOURCE = "unseen-source"
    """The issue is a copy whose source the runner's token does not cover."""
    FAILED_ALIKE = "failed-alike"
    """The same change has failed in the same way in the first repositories."""
    NO_LABEL = "no-label"
    UNAPPROVED = "unapproved"
    """An agent wrote the issue, or ecos filed it and has no record of its approval, as after a restore."""
    UNVOUCHED = "unvouched"
    """Somebody without triage rights wrote the issue."""
    NOT_ALLOWED = "not-allowed"
    """Somebody for whom the runner does not work has asked for it, or has changed it."""
    HIDDEN_RIGHTS = "hidden"
    NO_SKILL = "no-skill"
    DECLINED = "declined"
    """The runner's agent gave the issue back, and is not offered it again."""
    ELSEWHERE = "elsewhere"
    """The pull request to repair is in another repository than its issue."""
    WORKFLOWS = "workflows"
    """The finished work changes a workflow, and is not pushed before an approval."""
    QUESTION = "question"
    NO_CHANGE = "no-change"
    """An agent says that the issue needs no change, and a person must confirm that."""
    DROP_PROPOSED = "not-planned"
    GIVEN_BACK = "given-back"
    STOPPED = "stopped"
    WORK_REMOVED = "work-removed"
    """The issue's work was taken out of its pull request."""
    MANUAL_STEP = "manual-step"
    DROPPED = "dropped"
    DROPPED_WORK = "dropped-work"
    """The pull request has the work of a dropped issue, and nobody is taking it out."""
    CYCLE = "cycle"
    ASSIGNED = "assigned"
    REVIEW = "review"
    UNREPAIRED = "unrepaired"
    UNFINISHED_PULL = "unfinished-pull"
    """The pull request is on hold, or is a person's and not ready for a review."""
    PIN = "pin"
    UNTAKEN_JOB = "untaken-job"
    """No connected runner may do the test, the pin or the revert that the pull request waits for."""
    MERGE_STOPPED = "merge-stopped"
    NOT_CLOSED = "not-closed"
    """The work is merged, but the issue is still open."""
    PROPOSAL = "proposal"
    UNSPLIT = "unsplit"
    """The plan has tasks without an issue, and they block other work or are all that is left."""
    HELD = "held"
    """The item's status has some other reason that no agent can remove."""


_MOVER_BY_CAUSE = {
    TurnCause.RUNNING: Mover.AGENT,
    TurnCause.QUEUED: Mover.RUNNER,
    TurnCause.DROPPING: Mover.RUNNER,
    TurnCause.SLOTS_PER_REPOSITORY: Mover.RUNNER,
    TurnCause.LATER_TESTS: Mover.RUNNER,
    TurnCause.FIRST_AHEAD: Mover.RUNNER,
    TurnCause.PIN_TEST_INSTALL: Mover.RUNNER,
    TurnCause.CHECKS_PENDING: Mover.CI,
    TurnCause.CI: Mover.CI,
    TurnCause.CATCHING_UP: Mover.TIME,
    TurnCause.PLAN_FEEDBACK: Mover.TIME,
    TurnCause.RESERVED: Mover.TIME,
    TurnCause.KEPT_ELSEWHERE: Mover.TIME,
    TurnCause.MERGING: Mover.TIME,
    TurnCause.BACKOFF: Mover.TIME,
    TurnCause.BLOCKED: Mover.OTHER_WORK,
    TurnCause.JOINED: Mover.OTHER_WORK,
    TurnCause.LATER_WORKFLOWS: Mover.OTHER_WORK,
    TurnCause.NEXT_OCCURRENCE: Mover.OTHER_WORK,
    TurnCause.CLOSED_PULL: Mover.OTHER_WORK,
}
"""Every other cause makes it a person's turn."""

DAILY_LIMITS = (TurnCause.DAILY_ATTEMPTS, TurnCause.DAILY_MINUTES, TurnCause.DAILY_DOLLARS)


class Turn(Record):
    """The next move at one open issue or pull request."""

    item: IssueId
    cause: TurnCause
    pull: IssueId | None = None
    """The pull request that the move is about."""
    profile: str = ""
    """The agent that works on the item, or would do so."""
    is_retried: bool = False
    """Whether a runner tries again within the night, even if the person does nothing."""
    refused_version: str | None = None
    """The version of a runner that would be there, had it not been refused for that. It is empty if none was sent."""
    wait: RequestWait | None = None
    """With ``NOT_ALLOWED``, the request and whom it waits for."""

    @property
    def mover(self) -> Mover:
        return _MOVER_BY_CAUSE.get(self.cause, Mover.PERSON)

    @property
    def can_go_on(self) -> bool:
        """Whether the item can make progress before a person acts or other work ends."""
        if self.is_retried or self.cause is TurnCause.CHECKS_PENDING:
            return True
        return self.mover in (Mover.AGENT, Mover.RUNNER, Mover.TIME)
