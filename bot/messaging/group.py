"""What messaging needs from a group of replicas. A replica alone is always current, and always leads."""

import asyncio
import json
from collections.abc import Awaitable, Callable, Coroutine
from contextlib import suppress
from typing import Any, TypeVar

import structlog

from bot.errors import Outage
from bot.log.outcome import NoLeader, OutcomeUnknown
from bot.log.port import Log
from bot.messaging.peers import GroupView, Identity
from bot.record.entry import Proposal
from bot.record.plain import from_plain, to_plain
from bot.system.notifier import Notifier
from bot.vocabulary import Index

_log = structlog.get_logger()
Params = TypeVar("Params")
Result = TypeVar("Result")

LOOK = 0.1
"""Seconds between two looks at who leads."""
CHECK = 2.0
"""Seconds between two checks that a majority answers."""
BRIEFLY = 1.0
"""Seconds for which a request that needs no majority waits for one."""
CUT_OFF = (
    "this member of ecos reaches no majority of its group, or still copies the log: "
    "try again, or ask another member"
)
NEW_LEADER = "the group of ecos is changing its leader: try again"


class Group:
    """``fault``: why this member may be out of date. ``news`` rings when it gets one."""

    def __init__(self, news: Notifier | None = None) -> None:
        self.view: GroupView | None = None
        self.fault: str | None = None
        self._news = news or Notifier()
        self._offered: dict[str, Callable[[Identity, bytes], Awaitable[bytes]]] = {}

    def join(self, view: GroupView) -> None:
        self.view = view
        for topic, handler in self._offered.items():
            view.peers.serve(topic, handler)

    @property
    def leads(self) -> bool:
        """As far as this member knows."""
        return self.view is None or self.view.leader == self.view.peers.me.replica

    @property
    def follows(self) -> bool:
        return self.view is not None and self.view.leader is not None and not self.leads

    async def catch_up(self, seconds: float | None = None) -> None:
        """Return when this member knows all that any member has answered. Raises Outage, which names no member."""
        if self.view is not None:
            try:
                async with asyncio.timeout(seconds):
                    await self.view.catch_up()
            except (Outage, TimeoutError) as error:
                raise Outage(CUT_OFF) from error
            self.fault = None

    async def try_catch_up(self) -> bool:
        """Whether it worked. A member that knows that it is cut off does not wait."""
        with suppress(Outage):
            if self.fault is None:
                await self.catch_up(BRIEFLY)
                return True
        return False

    async def confirm(self) -> None:
        """Raises Outage unless this member leads. One that was frozen hears of its successor here."""
        await self.catch_up()
        if not self.leads:
            raise Outage(NEW_LEADER)

    async def run(self) -> None:
        """Keeps ``fault`` current, for open streams."""
        while True:
            await asyncio.sleep(CHECK)
            try:
                await self.catch_up()
            except Outage as outage:
                self.fault = str(outage)
                self._news.notify_all()

    def at_leader(
        self,
        topic: str,
        takes: type[Params],
        gives: type[Result],
        run: Callable[[Params], Coroutine[Any, Any, Result]],
    ) -> Callable[[Params], Coroutine[Any, Any, Result]]:
        """A function that has the leader call ``run``. It raises Outage if that changes. Use this before ``join``."""

        async def serve(_: Identity, body: bytes) -> bytes:
            if not self.leads:
                raise Outage(NEW_LEADER)
            return _bytes(await run(_value(takes, body)))

        async def ask(view: GroupView, params: Params) -> Result:
            if view.leader is None:
                raise Outage(NEW_LEADER)
            if self.leads:
                return await run(params)
            answer = await view.peers.ask(view.leader, topic, _bytes(params))
            return _value(gives, answer)

        async def call(params: Params) -> Result:
            view = self.view
            if view is None:
                return await run(params)
            return await _with_one_leader(view, ask(view, params))

        self._offered[topic] = serve
        return call

    def at_all(
        self, topic: str, takes: type[Params], run: Callable[[Params], None]
    ) -> Callable[[Params], None]:
        """A function that calls ``run`` here and at each member that is connected. Use this after ``join``."""
        if (view := self.view) is None:
            return run

        told = set[Identity]()

        def hear(sender: Identity, body: bytes) -> None:
            try:
                params = _value(takes, body)
            except Outage:
                if sender not in told:
                    _log.warning(
                        "a member is another version of ecos: finish the upgrade",
                        member=sender.name,
                    )
                told.add(sender)
            else:
                run(params)

        def call(params: Params) -> None:
            run(params)
            body = _bytes(params)
            for peer in view.peers.connected:
                view.peers.tell(peer.replica, topic, body)

        view.peers.hear(topic, hear)
        return call


async def commit(log: Log, proposal: Proposal) -> Index:
    """Append an entry whose repetition does no harm, also across a change of leader. The caller limits the time."""
    while True:
        with suppress(NoLeader, OutcomeUnknown):
            return (await log.append([proposal]))[0].index
        await asyncio.sleep(LOOK)


async def _with_one_leader(view: GroupView, work: Coroutine[Any, Any, Result]) -> Result:
    leader = view.leader
    task = asyncio.create_task(work)
    try:
        while view.leader in (leader, None):
            await asyncio.wait({task}, timeout=LOOK)
            if task.done():
                return task.result()
        raise Outage(NEW_LEADER)
    finally:
        task.cancel()


def _bytes(value: object) -> bytes:
    """ASCII, since texts from GitHub may contain lone surrogates."""
    return json.dumps(to_plain(value)).encode()


def _value(shape: type[Result], body: bytes) -> Result:
    try:
        return from_plain(shape, json.loads(body))
    except ValueError:
        raise Outage("the leader is another version of ecos: finish the upgrade") from None
