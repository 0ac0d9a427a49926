"""Whether polling reaches GitHub, and how far it has read. The poller says so, and all workers share it.

So an outage gives one warning, and work that failed goes on as soon as it ends. With webhooks, each worker warns and
retries by itself.
"""

from collections import deque
from collections.abc import Callable, Mapping

from bot.github.port import REFUSED
from bot.orchestrator.runtime.scheduler import Signal
from bot.vocabulary import Instant, RepoId

MOST_HELD = 100


class Contact:
    """``polls``: no webhooks come. ``unreachable``: why GitHub does not answer since ``lost_at``, if so.

    ``failing``: why the last poll of a repository failed. The poller sets ``polled``, which returns when each
    repository was last read; ``check``, which has it ask GitHub soon; and ``is_paused``, which says that it has long
    had no answer. ``taking_over``: the poller has not begun, since the survey of a scan's or a token's folder comes
    first.
    """

    def __init__(self, warn: Callable[[str], None], *, polls: bool) -> None:
        self.polls = polls
        self.taking_over = False
        self.unreachable: str | None = None
        self.lost_at = Instant(0)
        self._answered_at = Instant(0)
        self.failing: dict[RepoId, str] = {}
        self.polled: Callable[[], Mapping[RepoId, Instant]] = dict
        self.check: Callable[[], None] = lambda: None
        self.is_paused: Callable[[], bool] = lambda: False
        self._warn = warn
        self._held: deque[str] = deque(maxlen=MOST_HELD)
        self._said: set[str] = set()
        self._resting: dict[Signal, None] = {}

    @property
    def offline(self) -> bool:
        """Whether work waits for the end of an outage."""
        return self.polls and self.unreachable is not None

    @property
    def read_until(self) -> Instant:
        """When the repository that is most behind was read, without those that fail; 0 before all were."""
        times = (at for repo, at in self.polled().items() if repo not in self.failing)
        return min((self._answered_at, *times))

    def warn(self, failure: str, retry: str = "") -> None:
        """Warn of a failed call, once the poller has found that it is no outage. Without it, once for each reason."""
        if not self.polls:
            self._warn(failure + retry)
        elif self.taking_over:
            if failure not in self._said:
                self._said.add(failure)
                self._warn(f"{failure}; ecos keeps trying")
        elif not self.offline:
            self._held.append(failure + retry)
            self.check()

    def lose(self, why: str, now: Instant) -> None:
        """A refused token gets a warning of its own, since the user has to act."""
        before = self.unreachable
        self.unreachable = why
        self._held.clear()
        if before is None:
            self.lost_at = now
        if before is None or (REFUSED in why and REFUSED not in before):
            self._warn(f"{why}; ecos keeps trying, and then catches up")
        elif REFUSED in before:
            self.unreachable = before

    def answered(self, now: Instant) -> None:
        self._answered_at = now
        if self._said:
            self._said.clear()
            self._warn("the survey has succeeded, and polling begins")
        while self._held:
            self._warn(self._held.popleft())
        if self.unreachable is None:
            return
        self.unreachable = None
        self.failing.clear()
        self._warn("GitHub answers again")
        if self.polls:
            for signal in self._resting:
                signal.set()

    async def rest(self, signal: Signal, until: Instant | None) -> None:
        """Wait for ``signal``, at most until that time or the end of an outage."""
        self._resting[signal] = None
        try:
            await signal.wait(until)
        finally:
            del self._resting[signal]
