"""Holds the requests that wait to be executed, and records who has approved them.

Each member can fill only its own share of the pool.
"""

from collections import Counter, OrderedDict, defaultdict

from cachetools import FIFOCache
from msgspec import Struct, field

from bot.consensus.pbft.messages import Digest, Request
from bot.consensus.pbft.options import Options
from bot.consensus.quorum import NodeId

MAX_APPROVALS_PER_REPLICA = 32_768
"""How many of each replica's newest approvals are kept. An approval may arrive before its request."""


class PendingRequest(Struct):
    """A request in the pool, with the state of its check and of its retries."""

    request: Request
    heard: int
    """The tick at which its origin last sent it."""
    again_at: int
    """The tick at which it is sent again."""
    repeats: int = 0
    ready_at: int = 0
    """The last executed sequence number at the time it became ready."""
    own: bool = False
    """Whether this member has submitted it and waits for it."""
    checked: bool = False
    refusals: dict[NodeId, str] = field(default_factory=dict)
    """The reason of each replica that has refused it."""


class RequestPool:
    """The requests that wait to be executed, and the approvals of the replicas."""

    def __init__(self, options: Options) -> None:
        self.waiting: dict[Digest, PendingRequest] = {}
        self.awaiting_base: dict[Digest, Request] = {}
        """The requests whose base batch is not executed here yet."""
        self.ready: OrderedDict[Digest, Request] = OrderedDict()
        """The requests that a quorum has approved, including this replica."""
        self.outgoing_requests: list[Request] = []
        """The requests that go out with the next message."""
        self.outgoing_approvals: list[Digest] = []
        """The approvals that go out with the next message."""
        self.outgoing_refusals: dict[Digest, str] = {}
        """The refusals that go out with the next message, with their reasons."""
        self._options = options
        self._approvals: dict[NodeId, FIFOCache[Digest, None]] = defaultdict(
            lambda: FIFOCache(MAX_APPROVALS_PER_REPLICA)
        )
        self._count_by_origin: Counter[NodeId] = Counter()
        self._bytes_by_origin: Counter[NodeId] = Counter()

    def has_room(self, request: Request) -> bool:
        """Return whether ``request`` fits into a batch and into its origin's share of the pool."""
        options, origin, size = self._options, request.origin, request.size
        fits = size <= min(options.batch_size, options.waiting_size - self._bytes_by_origin[origin])
        return fits and self._count_by_origin[origin] < options.waiting

    def add(self, digest: Digest, request: Request, now: int) -> None:
        self.waiting[digest] = PendingRequest(request, now, now + self._options.again)
        self._count_by_origin[request.origin] += 1
        self._bytes_by_origin[request.origin] += request.size

    def drop(self, digest: Digest) -> None:
        """Remove a request and all approvals of it."""
        if (pending := self.waiting.pop(digest, None)) is not None:
            self._count_by_origin[pending.request.origin] -= 1
            self._bytes_by_origin[pending.request.origin] -= pending.request.size
            self.awaiting_base.pop(digest, None)
            self.ready.pop(digest, None)
        for approvals in self._approvals.values():
            approvals.pop(digest, None)

    def record_approval(self, digest: Digest, replica: NodeId) -> None:
        self._approvals[replica][digest] = None

    def is_approved_by(self, digest: Digest, replica: NodeId) -> bool:
        return digest in self._approvals[replica]

    def count_approvals(self, digest: Digest) -> int:
        return len([digests for digests in self._approvals.values() if digest in digests])
