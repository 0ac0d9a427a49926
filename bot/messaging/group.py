"""Gives messaging what it needs from a group of replicas. A replica that runs alone is always current and
always leads.
"""

import asyncio
import json
from collections.abc import Awaitable, Callable, Coroutine
from contextlib import suppress
from typing import Any

from bot.basics.errors import Outage
from bot.basics.vocabulary import Index
from bot.log.errors import NoLeader, OutcomeUnknown
from bot.log.port import Log
from bot.messaging.peers import GroupView, MemberIdentity
from bot.record.entry import Proposal
from bot.record.plain import from_plain, to_plain
from bot.system.notifier import Notifier

LEADER_POLL_SECONDS = 0.1
"""The time between two checks of which member leads."""
MAJORITY_CHECK_SECONDS = 2.0
"""The time between two checks that a majority of the group answers."""
OPTIONAL_CATCH_UP_SECONDS = 1.0
"""How long a request that needs no majority waits for one."""
NO_MAJORITY_MESSAGE = (
    "this member of ecos reaches no majority of its group, or still copies the log: try again, or ask another member"
)
LEADER_CHANGE_MESSAGE = "the group of ecos is changing its leader: try again"


class ReplicaGroup:
    """This replica's access to its group: who leads, catching up with the log, and calls to other members.

    ``news`` is notified when ``fault`` is set.
    """

    def __init__(self, news: Notifier | None = None) -> None:
        self.view: GroupView | None = None
        self.fault: str | None = None
        """Why this member may be out of date, or None."""
        self._news = news or Notifier()
        self._request_handlers: dict[str, Callable[[MemberIdentity, bytes], Awaitable[bytes]]] = {}

    def join(self, view: GroupView) -> None:
        """Attach this object to the running group, and serve the requests that were registered before."""
        self.view = view
        for topic, handler in self._request_handlers.items():
            view.peers.register_request_handler(topic, handler)

    @property
    def is_leader(self) -> bool:
        """Whether this member is the leader, as far as it knows."""
        return self.view is None or self.view.leader == self.view.peers.me.replica

    @property
    def is_follower(self) -> bool:
        """Whether another member is known to be the leader."""
        return self.view is not None and self.view.leader is not None and not self.is_leader

    async def catch_up(self, seconds: float | None = None) -> None:
        """Wait until this member has applied everything that any member has acknowledged.

        Raises Outage, whose message names no member.
        """
        if self.view is not None:
            try:
                async with asyncio.timeout(seconds):
                    await self.view.catch_up()
            except (Outage, TimeoutError) as error:
                raise Outage(NO_MAJORITY_MESSAGE) from error
            self.fault = None

    async def try_catch_up(self) -> bool:
        """Try briefly to catch up with the group, and return whether that worked.

        A member that knows that it is cut off does not wait.
        """
        with suppress(Outage):
            if self.fault is None:
                await self.catch_up(OPTIONAL_CATCH_UP_SECONDS)
                return True
        return False

    async def confirm_leadership(self) -> None:
        """Catch up with the group, and raise Outage unless this member is the leader.

        A leader that was frozen learns of its successor here.
        """
        await self.catch_up()
        if not self.is_leader:
            raise Outage(LEADER_CHANGE_MESSAGE)

    async def run(self) -> None:
        """Check regularly that a majority answers, so that ``fault`` stays current for open streams."""
        while True:
            await asyncio.sleep(MAJORITY_CHECK_SECONDS)
            try:
                await self.catch_up()
            except Outage as outage:
                self.fault = str(outage)
                self._news.notify_all()

    def register_leader_call[Params, Result](
        self,
        topic: str,
        params_type: type[Params],
        result_type: type[Result],
        function: Callable[[Params], Coroutine[Any, Any, Result]],
    ) -> Callable[[Params], Coroutine[Any, Any, Result]]:
        """Return a function that makes the leader call ``function``, whichever member calls it.

        The returned function raises Outage if the leader changes.
        """

        async def handle_request(_: MemberIdentity, body: bytes) -> bytes:
            if not self.is_leader:
                raise Outage(LEADER_CHANGE_MESSAGE)
            return _encode_json(await function(_decode_json(params_type, body)))

        async def ask_leader(view: GroupView, params: Params) -> Result:
            if view.leader is None:
                raise Outage(LEADER_CHANGE_MESSAGE)
            if self.is_leader:
                return await function(params)
            answer = await view.peers.send_request(view.leader, topic, _encode_json(params))
            return _decode_json(result_type, answer)

        async def call_at_leader(params: Params) -> Result:
            view = self.view
            if view is None:
                return await function(params)
            return await _run_unless_leader_changes(view, ask_leader(view, params))

        self._request_handlers[topic] = handle_request
        if self.view is not None:
            self.view.peers.register_request_handler(topic, handle_request)
        return call_at_leader

    def register_broadcast[Params](
        self, topic: str, params_type: type[Params], function: Callable[[Params], None]
    ) -> Callable[[Params], None]:
        """Return a function that calls ``function`` on this member and on each connected member.

        Register it after ``join``.
        """
        if (view := self.view) is None:
            return function

        def handle_message(_: MemberIdentity, body: bytes) -> None:
            function(_decode_json(params_type, body))

        def broadcast(params: Params) -> None:
            function(params)
            body = _encode_json(params)
            for peer in view.peers.connected:
                view.peers.send_message(peer.replica, topic, body)

        view.peers.register_message_handler(topic, handle_message)
        return broadcast


async def append_with_retry(log: Log, proposal: Proposal) -> Index:
    """Append ``proposal`` to the log, retrying across a change of leader, and return its index.

    The entry may be appended twice, so its repetition must do no harm. The caller limits the time.
    """
    while True:
        with suppress(NoLeader, OutcomeUnknown):
            return (await log.append([proposal]))[0].index
        await asyncio.sleep(LEADER_POLL_SECONDS)


async def _run_unless_leader_changes[Result](view: GroupView, work: Coroutine[Any, Any, Result]) -> Result:
    """Return the result of ``work``, or cancel it and raise Outage if another member becomes the leader first."""
    leader = view.leader
    task = asyncio.create_task(work)
    try:
        while view.leader in (leader, None):
            await asyncio.wait({task}, timeout=LEADER_POLL_SECONDS)
            if task.done():
                return task.result()
        raise Outage(LEADER_CHANGE_MESSAGE)
    finally:
        task.cancel()


def _encode_json(value: object) -> bytes:
    """Encode ``value`` as JSON in ASCII, since texts from GitHub may contain lone surrogates."""
    return json.dumps(to_plain(value)).encode()


def _decode_json[Result](result_type: type[Result], body: bytes) -> Result:
    return from_plain(result_type, json.loads(body))
