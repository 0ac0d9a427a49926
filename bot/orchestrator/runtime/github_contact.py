"""Tracks whether polling reaches GitHub, and how far it has read. The poller reports this, and all workers share it.

As a result an outage gives only one warning, and work that failed continues as soon as the outage ends. With
webhooks, each worker warns and retries by itself.
"""

from collections import deque
from collections.abc import Awaitable, Callable, Mapping

from bot.basics.vocabulary import Instant, IssueId, RepoId
from bot.github.port import TOKEN_REFUSED_PHRASE, Call
from bot.orchestrator.runtime.scheduler import WakeSignal

MAX_PENDING_WARNINGS = 100


class GitHubContact:
    """The status of the connection to GitHub as the poller sees it. It also merges the warnings about failed calls."""

    def __init__(self, warn: Callable[[str], None], *, polls: bool) -> None:
        self.is_polling_only = polls
        """Whether no webhooks come, so that ecos learns of changes only by polling."""
        self.is_taking_over = False
        """Whether the poller has not begun, since a folder that a scan or a token filled must be surveyed first."""
        self.outage_reason: str | None = None
        """Why GitHub has not answered since ``lost_at``, or None if it answers."""
        self.lost_at = Instant(0)
        """When the latest outage began."""
        self._answered_at = Instant(0)
        self.poll_failures: dict[RepoId, str] = {}
        """The reason for each repository whose last poll failed."""
        self.get_poll_times: Callable[[], Mapping[RepoId, Instant]] = dict
        """Returns when each repository was last read. The poller sets this callback."""
        self.request_check: Callable[[], None] = lambda: None
        """Makes the poller ask GitHub soon. The poller sets this callback."""
        self.request_poll: Callable[[RepoId], None] = lambda _: None
        """Makes the poller read a repository at once. The poller sets this callback."""
        self.read_item: Callable[[IssueId], Awaitable[None]] | None = None
        """Makes the poller read an item at once, and waits for that. The poller sets it, unless webhooks come."""
        self.on_write: Callable[[Call], None] = lambda _: None
        """Tells the poller of a write that GitHub has accepted. The poller sets this callback."""
        self.is_paused: Callable[[], bool] = lambda: False
        """Returns whether the poller has had no answer for a long time. The poller sets this callback."""
        self._warn = warn
        self._pending_warnings: deque[str] = deque(maxlen=MAX_PENDING_WARNINGS)
        self._reported_failures: set[str] = set()
        self._waiting_signals: dict[WakeSignal, None] = {}

    @property
    def is_offline(self) -> bool:
        """Whether polling cannot reach GitHub, so that work waits for the end of the outage."""
        return self.is_polling_only and self.outage_reason is not None

    @property
    def read_until(self) -> Instant:
        """The time since which the list of repositories and each repository were read, or 0 until all were read."""
        return min(self._answered_at, self.oldest_poll_time)

    @property
    def oldest_poll_time(self) -> Instant:
        """The time at which the repository that is furthest behind was last read, or 0 until all were read.

        Repositories whose poll fails are left out.
        """
        times = (polled_at for repo, polled_at in self.get_poll_times().items() if repo not in self.poll_failures)
        return min(times, default=self._answered_at)

    def warn_of_failure(self, failure: str, retry_note: str = "") -> None:
        """Warn of a failed call, as soon as the poller has found that the failure is not part of an outage.

        Before the poller has begun, each reason is reported once. With webhooks, the warning is given at
        once.
        """
        if not self.is_polling_only:
            self._warn(failure + retry_note)
        elif self.is_taking_over:
            if failure not in self._reported_failures:
                self._reported_failures.add(failure)
                self._warn(f"{failure}; ecos keeps trying")
        elif not self.is_offline:
            self._pending_warnings.append(failure + retry_note)
            self.request_check()

    def record_outage(self, reason: str, now: Instant) -> None:
        """Record that GitHub does not answer, and warn if the outage is new.

        A refused token gets a warning of its own, since the user has to act.
        """
        earlier_reason = self.outage_reason
        self.outage_reason = reason
        self._pending_warnings.clear()
        if earlier_reason is None:
            self.lost_at = now
        if earlier_reason is None or (TOKEN_REFUSED_PHRASE in reason and TOKEN_REFUSED_PHRASE not in earlier_reason):
            self._warn(f"{reason}; ecos keeps trying, and then catches up")
        elif TOKEN_REFUSED_PHRASE in earlier_reason:
            self.outage_reason = earlier_reason

    def record_answer(self, now: Instant) -> None:
        """Record that GitHub answered. Give the pending warnings, end any outage, and wake the work that
        waits for that.
        """
        self._answered_at = now
        if self._reported_failures:
            self._reported_failures.clear()
            self._warn("the survey has succeeded, and polling begins")
        while self._pending_warnings:
            self._warn(self._pending_warnings.popleft())
        if self.outage_reason is None:
            return
        self.outage_reason = None
        self.poll_failures.clear()
        self._warn("GitHub answers again")
        if self.is_polling_only:
            for signal in self._waiting_signals:
                signal.set()

    async def wait_or_reconnect(self, signal: WakeSignal, until: Instant | None) -> None:
        """Wait until ``signal`` is set, the time ``until`` has come, or an outage ends, whichever is first."""
        self._waiting_signals[signal] = None
        try:
            await signal.wait(until)
        finally:
            del self._waiting_signals[signal]
