"""A replica that gets no webhooks, as an App or with a user's token."""

from dataclasses import replace

from bot.lab.sandbox.faults import NO_FAULTS, FaultPlan
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.model.records import Comment
from bot.lab.sandbox.model.store import Store
from bot.log.memory import Memory
from bot.orchestrator.runtime.limits import Limits, Polling
from bot.record import codec
from bot.record.policy import Policy
from bot.replica import ONCE_KINDS
from bot.vocabulary import Instant
from tests.replica.harness import Place, ReplicaHarness, policy, seeded_store
from tests.replica.virtual import RESTART, Course

ROUND = 120_000
"""Milliseconds in which every repository is polled."""


class PollingHarness(ReplicaHarness):
    """``user``: whose token it has. It has started and imported everything."""

    def __init__(
        self,
        user: str | None = None,
        plan: FaultPlan = NO_FAULTS,
        *,
        polling: Polling = Polling(),
        policy: Policy | None = policy(),
        store: Store | None = None,
    ) -> None:
        store = store or seeded_store()
        tokens = {f"ghp_{account.login}": account.id for account in store.users.values()}
        store = replace(store, user_tokens=store.user_tokens.update(tokens))
        super().__init__(_course(user, polling), plan, policy=policy, store=store)
        self.catch_up()

    def restart(self, user: str | None, polling: Polling | None = Polling()) -> "PollingHarness":
        """On the same data folder, with the token of ``user`` or as the App; without ``polling``, with webhooks."""
        self.course = _course(user, polling)
        self.die()
        return self.catch_up()

    def lose_ledger(self, *, journal: bool) -> None:
        """It starts on an empty ledger; ``journal``: that of its own writes is lost too."""
        self._life.end()
        self.history = Memory(ONCE_KINDS, codec.erased_by)
        self.own_writes = None if journal else self.own_writes
        self.sleep(RESTART)
        self._live()

    def own_comments(self, where: Place) -> list[Comment]:
        """Those that came by the API, which only ecos uses: GitHub's journal knows, whatever ecos believes."""
        posted = {deed.id for deed in self.deeds() if deed.kind == "comment-created"}
        return [one for one in self.world.store.comments_on(self.id(where)) if one.id in posted]

    def catch_up(self) -> "PollingHarness":
        self.wait(ROUND).flow()
        return self

    def sleep(self, duration: int) -> None:
        """Time passes for GitHub only."""
        self.now = Instant(self.now + duration)

    def requests(self, since: Instant) -> list[Requested]:
        return [e for e in self.world.journal if isinstance(e, Requested) and e.at >= since]


def _course(user: str | None, polling: Polling | None) -> Course:
    return Course(limits=Limits(polling=polling), token=user and f"ghp_{user}")
