"""The harness for a replica that polls GitHub instead of receiving webhooks, as an App or with a user's token."""

from copy import replace
from typing import Self

from bot.basics.vocabulary import Index, Instant
from bot.lab.sandbox.faults import NO_FAULTS, FaultSchedule
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.model.records import Comment
from bot.lab.sandbox.model.store import Store
from bot.log.history import Change
from bot.log.memory import MemoryHistory
from bot.messaging.database import LazyDatabase
from bot.orchestrator.inputs.incoming_text import get_inbound_source
from bot.orchestrator.runtime.limits import PollingSettings, ReplicaLimits
from bot.record import codec
from bot.record.import_pages import PageListed
from bot.record.payload import Received
from bot.record.policy import Policy
from bot.replica.assembly import DEDUPLICATED_KINDS
from tests.replica.harness import IssueName, ReplicaHarness, build_seeded_store, build_test_policy
from tests.replica.virtual import RESTART_DELAY_MS, SimulationSettings

POLL_ROUND_MS = 120_000
"""The time in milliseconds within which every repository is polled."""


class PollingHarness(ReplicaHarness):
    """A replica harness that polls GitHub, and has already started and imported everything.

    The replica uses the token of ``user``, or acts as the App if ``user`` is None.
    """

    def __init__(
        self,
        user: str | None = None,
        plan: FaultSchedule = NO_FAULTS,
        *,
        polling: PollingSettings = PollingSettings(),
        policy: Policy | None = build_test_policy(),
        store: Store | None = None,
    ) -> None:
        store = store or build_seeded_store()
        tokens = {f"ghp_{account.login}": account.id for account in store.users.values()}
        store = replace(store, user_tokens=store.user_tokens.update(tokens))
        ReplicaHarness.__init__(self, _build_polling_course(user, polling), plan, policy=policy, store=store)
        self.catch_up()

    def restart(self, user: str | None, polling: PollingSettings | None = PollingSettings()) -> PollingHarness:
        """Restart the replica on the same data folder, and let it catch up.

        It then uses the token of ``user``, or acts as the App if ``user`` is None. If ``polling`` is None, it
        receives webhooks.
        """
        self.course = _build_polling_course(user, polling)
        self.crash_and_restart()
        return self.catch_up()

    def restore(self, upto: Index, journal: LazyDatabase | None) -> PollingHarness:
        """Restart the replica from a backup of the ledger that ends at entry ``upto``, and let it catch up.

        ``journal`` becomes the replica's journal of its own writes.
        """
        self._life.end()
        slots = self.history.slots(Index(0), upto) if upto else ()
        vote, self.history = (self.history.get_vote(), MemoryHistory(DEDUPLICATED_KINDS, codec.list_erased_texts))
        self.history.write(Change(vote=vote, slots=slots, commit_to=upto))
        self.own_writes = journal
        self.sleep(RESTART_DELAY_MS)
        self._start_replica_process()
        return self.catch_up()

    def heard_from(self, login: str) -> list[str]:
        """Return the kinds of the logged events that the user ``login`` caused.

        A comment that an import read is listed as ``text``.
        """
        event_kinds = []
        for payload in self.list_payloads():
            inbound = payload.inbound if isinstance(payload, Received) else None
            if isinstance(inbound, PageListed):
                event_kinds += ["text" for t in inbound.texts if t.origin.comment and t.by.login == login]
            elif inbound and (source := get_inbound_source(inbound)) and source.sender.login == login:
                event_kinds.append(type(inbound).__name__)
        return event_kinds

    def list_own_comments(self, where: IssueName) -> list[Comment]:
        """Return the comments on an item that ecos posted, according to GitHub's journal rather than ecos's state.

        These are the comments that were created through the API, which only ecos uses.
        """
        posted = {deed.id for deed in self.iter_app_writes() if deed.kind == "comment-created"}
        return [comment for comment in self.world.store.comments_on(self.get_item_id(where)) if comment.id in posted]

    def catch_up(self) -> Self:
        """Wait for one round of polling, and then run until the replica is idle."""
        self.wait(POLL_ROUND_MS).run_until_idle()
        return self

    def sleep(self, duration: int) -> None:
        """Advance the clock without running the replica, as when a laptop sleeps."""
        self.now = Instant(self.now + duration)

    def requests(self, since: Instant) -> list[Requested]:
        """Return the API requests that GitHub has received at or after ``since``."""
        return [e for e in self.world.journal if isinstance(e, Requested) and e.at >= since]


def _build_polling_course(user: str | None, polling: PollingSettings | None) -> SimulationSettings:
    """Return the harness settings for these polling intervals and the token of ``user``, if any."""
    return SimulationSettings(limits=ReplicaLimits(polling=polling), token=user and f"ghp_{user}")
