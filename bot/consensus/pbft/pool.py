"""The requests that wait to be executed, and who has approved them. Each member fills only its own share."""

from collections import Counter, OrderedDict, defaultdict

from bot.consensus.pbft.messages import Digest, Request
from bot.consensus.pbft.options import Options
from bot.consensus.quorum import NodeId
from bot.frozen import dataclass, field

APPROVALS = 32_768
"""Of each replica, the newest are kept. They may arrive before their request."""


@dataclass(slots=True)
class Waiting:
    """``heard``: the tick when its origin last sent it. ``refusals``: by replica, with their reasons.

    ``own``: this member has submitted it, and waits for it. ``ready_at``: the last executed seq when it became ready.
    """

    request: Request
    heard: int
    again_at: int
    repeats: int = 0
    ready_at: int = 0
    own: bool = False
    checked: bool = False
    refusals: dict[NodeId, str] = field(default_factory=dict)


class Pool:
    """``ahead``: their base is not executed here yet. ``ready``: a quorum has approved them, this replica included.

    ``submitted``, ``approved`` and ``refused`` go out with the next message.
    """

    def __init__(self, options: Options) -> None:
        self.waiting: dict[Digest, Waiting] = {}
        self.ahead: dict[Digest, Request] = {}
        self.ready: OrderedDict[Digest, Request] = OrderedDict()
        self.submitted: list[Request] = []
        self.approved: list[Digest] = []
        self.refused: dict[Digest, str] = {}
        self._options = options
        self._approvals: dict[NodeId, OrderedDict[Digest, None]] = defaultdict(OrderedDict)
        self._counts: Counter[NodeId] = Counter()
        self._sizes: Counter[NodeId] = Counter()

    def has_room(self, request: Request) -> bool:
        options, origin, size = self._options, request.origin, request.size
        fits = size <= min(options.batch_size, options.waiting_size - self._sizes[origin])
        return fits and self._counts[origin] < options.waiting

    def add(self, digest: Digest, request: Request, now: int) -> None:
        self.waiting[digest] = Waiting(request, now, now + self._options.again)
        self._counts[request.origin] += 1
        self._sizes[request.origin] += request.size

    def drop(self, digest: Digest) -> None:
        if (one := self.waiting.pop(digest, None)) is not None:
            self._counts[one.request.origin] -= 1
            self._sizes[one.request.origin] -= one.request.size
            self.ahead.pop(digest, None)
            self.ready.pop(digest, None)
        for approvals in self._approvals.values():
            approvals.pop(digest, None)

    def approve(self, digest: Digest, by: NodeId) -> None:
        approvals = self._approvals[by]
        approvals[digest] = None
        if len(approvals) > APPROVALS:
            approvals.popitem(last=False)

    def approves(self, digest: Digest, replica: NodeId) -> bool:
        return digest in self._approvals[replica]

    def approvals(self, digest: Digest) -> int:
        return len([one for one in self._approvals.values() if digest in one])
