"""A replica that gets no webhooks, as an App or with a user's token."""

from dataclasses import replace

from bot.lab.sandbox.faults import NO_FAULTS, FaultPlan
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.model.store import Store
from bot.orchestrator.runtime.limits import Limits, Polling
from bot.record.policy import Policy
from bot.vocabulary import Instant
from tests.replica.harness import ReplicaHarness, policy, seeded_store
from tests.replica.virtual import Course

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
        store, token = store or seeded_store(), user and f"ghp_{user}"
        if user and token and (account := store.user_named(user)):
            store = replace(store, user_tokens=store.user_tokens.set(token, account.id))
        course = Course(limits=Limits(polling=polling), token=token)
        super().__init__(course, plan, policy=policy, store=store)
        self.catch_up()

    def catch_up(self) -> "PollingHarness":
        self.wait(ROUND).flow()
        return self

    def sleep(self, duration: int) -> None:
        """Time passes for GitHub only."""
        self.now = Instant(self.now + duration)

    def requests(self, since: Instant) -> list[Requested]:
        return [e for e in self.world.journal if isinstance(e, Requested) and e.at >= since]
