"""Lets the readers of one judgment share GitHub's answers, and fetch them side by side."""

from collections.abc import Awaitable, Callable, Coroutine, Sequence
from typing import Any

from bot.basics.errors import Outage
from bot.github.port import Call, GitHubAnswer, NoAnswer, Outcome

MAX_READERS_AT_ONCE = 20
"""GitHub allows 100 requests at once, for all programs of a user."""

Reader = Callable[[], Awaitable[object]]
RunConcurrently = Callable[[Sequence[Coroutine[Any, Any, None]]], Awaitable[object]]
_Send = Callable[[Call], Awaitable[Outcome]]


async def run_in_turn(coroutines: Sequence[Coroutine[Any, Any, None]]) -> None:
    try:
        for coroutine in coroutines:
            await coroutine
    finally:
        for coroutine in coroutines:
            coroutine.close()


class SharedReads:
    """A function that sends calls, and answers a repeated GET from memory. Keep it only for a moment."""

    def __init__(self, send: _Send, run_concurrently: RunConcurrently) -> None:
        self.send_afresh = send
        self._run_concurrently = run_concurrently
        self._outcomes: dict[Call, Outcome] = {}

    async def __call__(self, call: Call) -> Outcome:
        if call.method != "GET":
            return await self.send_afresh(call)
        if call not in self._outcomes:
            self._outcomes[call] = await self.send_afresh(call)
        return self._outcomes[call]

    def list_failed_calls(self) -> list[Call]:
        """List the reads that got no answer, or an error of GitHub's own."""
        return [
            call
            for call, outcome in self._outcomes.items()
            if isinstance(outcome, NoAnswer) or (isinstance(outcome, GitHubAnswer) and outcome.status >= 500)
        ]

    def forget(self, call: Call) -> None:
        del self._outcomes[call]

    async def read_ahead(self, readers: Sequence[Reader]) -> None:
        """Run ``readers``, which use these shared reads, side by side, so that the answers are there when they are
        needed.
        """
        errors = []

        async def run_reader(read: Reader) -> None:
            try:
                await read()
            except Outage:
                pass  # Whoever needs the answer meets the same failure.
            except Exception as error:  # noqa: BLE001 it is raised below, since a task of the scheduler must not raise
                errors.append(error)

        for start in range(0, len(readers), MAX_READERS_AT_ONCE):
            batch = readers[start : start + MAX_READERS_AT_ONCE]
            await self._run_concurrently([run_reader(read) for read in batch])
            if errors:
                raise errors[0]


def forget_failure(call: Call, send: _Send) -> None:
    """Keep ``call`` from counting as failed, if ``send`` shares its reads."""
    if isinstance(send, SharedReads) and call in send.list_failed_calls():
        send.forget(call)


def bypass_shared_reads(send: _Send) -> _Send:
    """Return the function that really asks GitHub, also if ``send`` shares its reads."""
    return send.send_afresh if isinstance(send, SharedReads) else send
