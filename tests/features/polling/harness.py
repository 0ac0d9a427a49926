"""A replica that gets no webhooks, as an App or with a user's token."""

from dataclasses import replace
from typing import Self

from bot.lab.sandbox.faults import NO_FAULTS, FaultPlan
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.model.records import Comment
from bot.lab.sandbox.model.store import Store
from bot.log.history import Change
from bot.log.memory import MemoryHistory
from bot.messaging.database import Database
from bot.orchestrator.inputs.incoming_text import get_inbound_source
from bot.orchestrator.runtime.limits import Limits, PollingSettings
from bot.record import codec
from bot.record.listed import PageListed
from bot.record.payload import Received
from bot.record.policy import Policy
from bot.replica import DEDUPLICATED_KINDS
from bot.vocabulary import Index, Instant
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
        polling: PollingSettings = PollingSettings(),
        policy: Policy | None = policy(),
        store: Store | None = None,
    ) -> None:
        store = store or seeded_store()
        tokens = {f"ghp_{account.login}": account.id for account in store.users.values()}
        store = replace(store, user_tokens=store.user_tokens.update(tokens))
        ReplicaHarness.__init__(self, _course(user, polling), plan, policy=policy, store=store)
        self.catch_up()

    def restart(
        self, user: str | None, polling: PollingSettings | None = PollingSettings()
    ) -> "PollingHarness":
        """On the same data folder, with the token of ``user`` or as the App; without ``polling``, with webhooks."""
        self.course = _course(user, polling)
        self.die()
        return self.catch_up()

    def restore(self, upto: Index, journal: Database | None) -> "PollingHarness":
        """It starts with the ledger as it was at entry ``upto``, and with this ``journal`` of its own writes."""
        self._life.end()
        slots = self.history.slots(Index(0), upto) if upto else ()
        vote, self.history = (
            self.history.get_vote(),
            MemoryHistory(DEDUPLICATED_KINDS, codec.list_erased_texts),
        )
        self.history.write(Change(vote=vote, slots=slots, commit_to=upto))
        self.own_writes = journal
        self.sleep(RESTART)
        self._live()
        return self.catch_up()

    def heard_from(self, login: str) -> list[str]:
        """What the log says that this person did: the kinds of the events, and ``text`` for one that an import read."""
        heard = []
        for payload in self.payloads():
            inbound = payload.inbound if isinstance(payload, Received) else None
            if isinstance(inbound, PageListed):
                heard += ["text" for t in inbound.texts if t.origin.comment and t.by.login == login]
            elif (
                inbound and (source := get_inbound_source(inbound)) and source.sender.login == login
            ):
                heard.append(type(inbound).__name__)
        return heard

    def own_comments(self, where: Place) -> list[Comment]:
        """Those that came by the API, which only ecos uses: GitHub's journal knows, whatever ecos believes."""
        posted = {deed.id for deed in self.deeds() if deed.kind == "comment-created"}
        return [one for one in self.world.store.comments_on(self.id(where)) if one.id in posted]

    def catch_up(self) -> Self:
        self.wait(ROUND).flow()
        return self

    def sleep(self, duration: int) -> None:
        """Time passes for GitHub only."""
        self.now = Instant(self.now + duration)

    def requests(self, since: Instant) -> list[Requested]:
        return [e for e in self.world.journal if isinstance(e, Requested) and e.at >= since]


def _course(user: str | None, polling: PollingSettings | None) -> Course:
    return Course(limits=Limits(polling=polling), token=user and f"ghp_{user}")
