"""Causes are decided first come, first served, among those whose installation is not suspended."""

import pytest

from bot.basics.vocabulary import DeliveryId, InstallationId, Instant, IssueId
from bot.orchestrator.decide.cause_queue import CauseQueue
from bot.orchestrator.runtime.scheduler import Scheduler
from bot.record.inbound import (
    Inbound,
    InstallationChange,
    InstallationChanged,
    ItemDeleted,
    Source,
    TerminalCommandSubmitted,
)
from tests.orchestrator.decider import HERE, OWNER, WAZAA

pytestmark = pytest.mark.anyio
ELSEWHERE = InstallationId(6)


class Waiting:
    """Causes by name, of which ``begun`` have had their turn, and the installations that are shut."""

    def __init__(self, most: int, *shut: InstallationId) -> None:
        self.shut: set[InstallationId | None] = {*shut}
        self.scheduler = Scheduler(lambda: Instant(0), lambda error: None)
        self.turns = CauseQueue(self.scheduler, most, self.shut.__contains__)
        self.begun: list[str] = []
        self._counted: dict[str, bool] = {}

    async def join(self, name: str, inbound: Inbound) -> list[str]:
        self.scheduler.start(self._take(name, inbound))
        return await self.settled()

    async def end(self, name: str) -> list[str]:
        if self._counted[name]:
            self.turns.release()
        return await self.settled()

    async def open(self) -> list[str]:
        self.shut.clear()
        self.turns.wake_waiting_causes()
        return await self.settled()

    async def settled(self) -> list[str]:
        await self.scheduler.wait_until_idle()
        return self.begun

    async def _take(self, name: str, inbound: Inbound) -> None:
        self._counted[name] = await self.turns.acquire(inbound)
        self.begun.append(name)


def heard(installation: InstallationId = HERE) -> Inbound:
    source = Source(DeliveryId("1"), installation, WAZAA, OWNER)
    return ItemDeleted(source, IssueId(WAZAA.id, 1))


async def test_queued_events_are_decided_in_arrival_order() -> None:
    waiting = Waiting(1)
    for name in "abc":
        await waiting.join(name, heard())

    assert waiting.begun == ["a"]
    assert await waiting.end("a") == ["a", "b"]
    assert await waiting.end("b") == ["a", "b", "c"]


async def test_events_of_suspended_installation_wait_and_resume_in_arrival_order() -> None:
    waiting = Waiting(1, ELSEWHERE)
    await waiting.join("a", heard(ELSEWHERE))
    await waiting.join("b", heard())
    await waiting.join("c", heard(ELSEWHERE))
    await waiting.join("d", heard())

    assert waiting.begun == ["b"]
    assert await waiting.open() == ["b"]
    for name in "bacd":
        await waiting.end(name)
    assert waiting.begun == ["b", "a", "c", "d"]


async def test_installation_events_and_terminal_commands_bypass_the_queue() -> None:
    waiting = Waiting(1, HERE)
    await waiting.join("a", heard())
    source = Source(DeliveryId("survey"), HERE, None, OWNER)
    await waiting.join("n", InstallationChanged(source, HERE, OWNER, InstallationChange.CREATED))

    assert await waiting.join("t", TerminalCommandSubmitted("root", ("help",))) == ["n", "t"]
