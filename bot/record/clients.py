"""What the log says about readers, workers and agents. It is not part of the state: see ``bot/messaging/``."""

from enum import StrEnum

from bot.frozen import dataclass
from bot.record.kind import kind
from bot.record.snapshots import Actor
from bot.vocabulary import Index, IssueId, RepoId


@dataclass(frozen=True, slots=True)
class Grant:
    """What a token allows: to read ``everything``, what a ``user`` sees or what a ``repository`` may name; or to take
    the jobs of ``queues``. ``stream``: its events are also published as a topic of their own. ``agent``: it has the
    rights of the agent with this name. ``instance``: the one that a request of an agent names; no token has one.
    ``only``: the issue of an agent that a runner started. The log has that token with its attempt.
    """

    name: str
    everything: bool = False
    user: Actor | None = None
    repository: RepoId | None = None
    queues: tuple[str, ...] = ()
    stream: bool = False
    agent: bool = False
    instance: str = ""
    only: IssueId | None = None


@kind("token-changed")
class TokenChanged:
    """The token with this SHA-256 is added, unless its name is taken. Without a ``grant`` it is revoked for good."""

    digest: str
    grant: Grant | None


@kind("inbox-read")
class InboxRead:
    """``holder`` has read its inbox up to the ``nth`` event of the entry at ``index``."""

    holder: str
    index: Index
    nth: int


class Ending(StrEnum):
    """How an attempt of ``ecos run`` ends."""

    PULL_REQUEST = "pull-request"
    """It was opened or updated."""
    NO_CHANGE = "no-change"
    TESTS_FAILED = "tests-failed"
    REFUSED = "refused"
    """The runner's check, or GitHub, refused the content of the changes."""
    CRASHED = "crashed"
    SILENT = "silent"
    LIMIT = "limit"
    VANISHED = "vanished"
    """Its runner was not heard of again."""

    WORKFLOW_FILES = "workflow-files"
    FOREIGN_COMMITS = "foreign-commits"
    """A person's commits on the branch could not be merged."""

    STOPPED = "stopped"
    """By a person or a pause, or the issue was closed or its claim lost."""
    ASKED = "asked"
    BLOCKED = "blocked"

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
    """Or the pull request could not be opened."""


BASE_FAULTS = frozenset({Ending.SETUP_FAILED, Ending.BASE_FAILED})
"""These show without an agent, on the branch that the work builds on."""
MACHINE_FAULTS = BASE_FAULTS | {Ending.NO_PROGRAM, Ending.CLONE_FAILED, Ending.PUSH_FAILED}
"""These make one runner wait, in one repository or in all."""
PROFILE_FAULTS = frozenset({Ending.AGENT_FAILED, Ending.SIGN_IN, Ending.QUOTA, Ending.SIGNING})
"""These pause the profile."""
NOT_STARTED = MACHINE_FAULTS | PROFILE_FAULTS
"""These use no attempt of the issue, and only ``AGENT_FAILED`` uses one of the day."""
INTERRUPTIONS = frozenset({Ending.STOPPED, Ending.ASKED, Ending.BLOCKED})
"""These use no attempt of the issue."""
