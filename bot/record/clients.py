"""What the log says about readers, workers and agents. It is not part of the state: see ``bot/messaging/``."""

from bot.frozen import dataclass
from bot.record.kind import kind
from bot.record.snapshots import Actor
from bot.vocabulary import Index, RepoId


@dataclass(frozen=True, slots=True)
class Grant:
    """What a token allows: to read ``everything``, what a ``user`` sees or what a ``repository`` may name; or to take
    the jobs of ``queues``. ``stream``: its events are also published as a topic of their own. ``agent``: it has the
    rights of the agent with this name. ``instance``: the one that a request of an agent names; no token has one.
    """

    name: str
    everything: bool = False
    user: Actor | None = None
    repository: RepoId | None = None
    queues: tuple[str, ...] = ()
    stream: bool = False
    agent: bool = False
    instance: str = ""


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
