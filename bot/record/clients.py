"""Defines the log entries about API clients (readers, workers and agents), and the ways in which an agent's
attempt ends.

These entries are not part of the state: see ``bot/messaging/``.
"""

from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import Index, IssueId, RepoId
from bot.record.kind import kind
from bot.record.snapshots import Actor


class ApiTokenGrant(Record):
    """The permissions that an API token gives its holder."""

    name: str
    everything: bool = False
    """Whether the holder may read everything."""
    user: Actor | None = None
    """The holder may read what this user sees."""
    repository: RepoId | None = None
    """The holder may read what may be named in this repository."""
    queues: tuple[str, ...] = ()
    """The queues whose jobs the holder may take."""
    stream: bool = False
    """Whether the holder's events are also published as a topic of their own."""
    agent: bool = False
    """Whether the holder has the rights of the agent called ``name``."""
    instance: str = ""
    """The instance that an agent names in its request. No token has one."""
    only: IssueId | None = None
    """For an agent that a runner started, the issue that it is limited to. The log stores that token with its
    attempt.
    """
    takes_all_jobs: bool = False
    """Whether an agent's runner may also plan, make preflights, and do the jobs for the work of others."""


@kind("token-changed")
class ApiTokenAddedOrRevoked(Record):
    """The log entry that adds or revokes the API token whose SHA-256 is ``digest``.

    The token is not added if its name is taken. Without a ``grant``, it is revoked permanently.
    """

    digest: str
    grant: ApiTokenGrant | None


@kind("inbox-read")
class InboxMarkedRead(Record):
    """The log entry that says that ``holder`` has read its inbox up to the ``nth`` event of the entry at ``index``."""

    holder: str
    index: Index
    nth: int


class AgentAttemptEnding(StrEnum):
    """How an attempt of ``ecos run`` ends."""

    PULL_REQUEST = "pull-request"
    """A pull request was opened or updated."""
    REPLIED = "replied"
    """The agent answered a person's feedback with words, and changed nothing."""
    NO_CHANGE = "no-change"
    TESTS_FAILED = "tests-failed"
    REFUSED = "refused"
    """The runner's check, or GitHub, refused the content of the changes."""
    CRASHED = "crashed"
    SILENT = "silent"
    LOOPED = "looped"
    """The agent kept making the same tool calls with the same results, and changed no file meanwhile."""
    LIMIT = "limit"
    VANISHED = "vanished"
    """The attempt's runner stopped reporting to ecos."""

    WORKFLOW_FILES = "workflow-files"
    """The work changes a workflow, and a person must push it by hand."""
    FOREIGN_COMMITS = "foreign-commits"
    """A person's commits on the branch could not be merged."""

    STOPPED = "stopped"
    """A person or a pause stopped the attempt, or the issue was closed, or its claim was lost."""
    ASKED = "asked"
    BLOCKED = "blocked"
    AWAITS_APPROVAL = "awaits-approval"
    """The work is finished, and the next attempt pushes it once a person has approved its workflows."""

    AGENT_FAILED = "agent-failed"
    """The agent fails on a trivial task in the same way, as when its model cannot be reached."""
    SIGN_IN = "sign-in"
    QUOTA = "quota"
    SIGNING = "signing"
    """The commit could not be signed."""
    NO_PROGRAM = "no-program"
    CLONE_FAILED = "clone-failed"
    SETUP_FAILED = "setup-failed"
    BASE_FAILED = "base-failed"
    """The tests fail in the same way without the agent's changes."""
    PUSH_FAILED = "push-failed"
    """The push failed, or the pull request could not be opened."""
    BUG = "bug"
    """The bot kept failing at a call of the attempt, before the work was finished."""
    BUG_AFTER_WORK = "bug-after-work"
    """The bot kept failing at a call once the work was finished, so the next attempt needs no agent."""


FAILURES_OF_WORK = frozenset(
    {
        AgentAttemptEnding.NO_CHANGE,
        AgentAttemptEnding.TESTS_FAILED,
        AgentAttemptEnding.REFUSED,
        AgentAttemptEnding.CRASHED,
        AgentAttemptEnding.SILENT,
        AgentAttemptEnding.LOOPED,
        AgentAttemptEnding.LIMIT,
    }
)
"""The endings in which an agent or a script has had its chance, and left nothing to publish."""
BASE_FAULTS = frozenset({AgentAttemptEnding.SETUP_FAILED, AgentAttemptEnding.BASE_FAILED})
"""The failures that occur even without an agent, on the branch that the work builds on."""
MACHINE_FAULTS = BASE_FAULTS | {
    AgentAttemptEnding.NO_PROGRAM,
    AgentAttemptEnding.CLONE_FAILED,
    AgentAttemptEnding.PUSH_FAILED,
    AgentAttemptEnding.BUG,
    AgentAttemptEnding.BUG_AFTER_WORK,
}
"""The failures that make one runner wait, in one repository or in all."""
PUBLISHING_FAULTS = frozenset({AgentAttemptEnding.PUSH_FAILED, AgentAttemptEnding.BUG_AFTER_WORK})
"""The machine faults that hold up finished work, which may already be on GitHub."""
PROFILE_FAULTS = frozenset(
    {AgentAttemptEnding.AGENT_FAILED, AgentAttemptEnding.SIGN_IN, AgentAttemptEnding.QUOTA, AgentAttemptEnding.SIGNING}
)
"""The failures that pause the agent's profile."""
NOT_STARTED_ENDINGS = MACHINE_FAULTS | PROFILE_FAULTS
"""The endings in which the work could not start, so that they do not count against the issue's attempts.

Only ``AGENT_FAILED`` counts against the attempts of the day.
"""
INTERRUPTIONS = frozenset(
    {
        AgentAttemptEnding.STOPPED,
        AgentAttemptEnding.ASKED,
        AgentAttemptEnding.BLOCKED,
        AgentAttemptEnding.AWAITS_APPROVAL,
    }
)
"""The endings in which the work was interrupted. They do not count against the issue's attempts."""
FEEDBACK_REASONS = frozenset({"changes-requested", "repair-requested"})
"""The reasons for a repair that are somebody's words, and that an agent's words can therefore settle."""
