"""Tests an honest PBFT group while GitHub refuses some requests. The group must reach the same result as a
single bot.
"""

import asyncio
from copy import replace
from dataclasses import dataclass
from pathlib import Path

import pytest

from bot.app.adapters import ReplicaAdapters
from bot.basics.errors import Outage
from bot.basics.vocabulary import DAY, Duration, Instant
from bot.cluster.group.status import has_pbft_quorum
from bot.cluster.pbft.engine import PbftRunnerSettings
from bot.cluster.untrusted import deliveries
from bot.github.port import Call, GitHub, GitHubAnswer, Outcome
from bot.lab.sandbox import acts
from bot.system.clock import wall_clock
from tests.cluster.pbft_group import NEVER
from tests.cluster.untrusted.parties import NAMES, TIMES, open_pbft_bot_group

pytestmark = pytest.mark.anyio
RESTARTING = replace(TIMES, pace=PbftRunnerSettings(timeout=NEVER))
"""Timing with the usual view changes, which are needed when a restart interrupts a batch."""


@dataclass
class FailingPermissionLookups:
    real: GitHub

    async def send(self, call: Call) -> Outcome:
        return GitHubAnswer(500) if call.path.endswith("/permission") else await self.real.send(call)


@pytest.mark.long
async def test_event_failing_for_a_day_is_parked_even_after_all_replicas_restart(tmp_path: Path) -> None:
    passed = [0]
    adapters = ReplicaAdapters(lambda: Instant(wall_clock() + passed[0]), github=FailingPermissionLookups, steady=None)
    async with open_pbft_bot_group(tmp_path, RESTARTING) as group:
        loop = replace(group.timeouts.loop, first_retry=Duration(10), longest_retry=Duration(10))
        group.timeouts = replace(group.timeouts, loop=loop)
        await group.kill("a", "b", "c", "d")
        for name in "abcd":
            await group.start(name, adapters)
        await group.until(lambda: not group.service("d").starting)
        group.deliver_to("d")
        group.life.say("anna", "/ecos link FLUENCE#20")
        await group.until(lambda: all(group[name].state.waiting_causes for name in NAMES))
        (cause,) = group["executor"].state.waiting_causes
        await group.kill(*NAMES[1:])

        passed[0] = DAY
        for name in "abcd":
            await group.start(name, adapters)
        await group.until(lambda: group["executor"].state.waiting_causes[cause].parked)

        assert "500" in str(group["executor"].state.waiting_causes[cause].parked)


@pytest.mark.long
async def test_freshly_restarted_replicas_accept_an_app_uninstall(tmp_path: Path) -> None:
    async with open_pbft_bot_group(tmp_path, RESTARTING) as group:
        for name in "bcd":
            await group.kill(name)
            await group.start(name)
        await group.until(lambda: not group.service("d").starting)
        group.deliver_to("d")

        group.life.world.act(acts.Uninstall("anna", "gerivdb"), wall_clock())
        group.life.box.touched()

        await group.until(lambda: not group["executor"].state.installations)
        assert not group["executor"].state.repositories


@pytest.mark.long
async def test_missed_commands_beyond_the_delivery_page_limit_are_answered_without_redelivery(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(deliveries, "MAX_PAGES_PER_REFRESH", 0)
    async with open_pbft_bot_group(tmp_path, RESTARTING) as group:
        await group.kill("executor")
        group.life.box.webhook_url = None
        for _ in range(8):
            group.life.say("anna", "/ecos help")
        await group.until(group.life.box.idle)
        loop = replace(group.timeouts.loop, grace=Duration(0))
        group.timeouts = replace(group.timeouts, loop=loop)
        await group.start("executor")
        await group.until(lambda: len(group.life.comments()) == 8)

        sent = group.life.world.store.deliveries.values()
        commands = [delivery for delivery in sent if b'"body":"/ecos help"' in delivery.body]
        assert [len(delivery.attempts) for delivery in commands] == [1] * 8, "none was sent again"


@pytest.mark.long
async def test_accepted_and_missed_commands_are_answered_after_all_members_were_stopped(tmp_path: Path) -> None:
    """Without a quorum, a member accepts a webhook that it holds only in memory."""
    async with open_pbft_bot_group(tmp_path, RESTARTING) as group:
        statuses = []
        group.life.box.delivered = lambda _, status: statuses.append(status)
        await group.kill("executor", "a", "b")
        group.life.say("anna", "/ecos link FLUENCE#20")
        await group.until(group.life.box.idle)
        await group.kill("c", "d")
        group.life.say("anna", "/ecos help")
        await group.until(group.life.box.idle)
        assert statuses == [202, 0]

        group.timeouts = replace(group.timeouts, loop=replace(group.timeouts.loop, grace=Duration(0)))
        for name in NAMES:
            await group.start(name)
        group.deliver_to("d")
        await group.settled(replies=2)

        assert len(group.life.comments()) == 2


@pytest.mark.long
async def test_replica_gets_a_read_token_even_if_the_installation_lacks_a_permission(tmp_path: Path) -> None:
    async with open_pbft_bot_group(tmp_path, RESTARTING) as group:
        world, (home,) = group.life.world, group["b"].state.installations
        held = {name: level for name, level in world.store.app.permissions.items() if name != "pull_requests"}
        world.store = replace(world.store, app=replace(world.store.app, permissions=held))

        token = await group["b"].github.send(Call(None, "POST", f"/app/installations/{home}/access_tokens"))

        assert isinstance(token, GitHubAnswer)
        readable = ("metadata", "issues", "actions", "checks", "statuses")
        assert token.body["permissions"] == dict.fromkeys(readable, "read")


@pytest.mark.long
async def test_status_reports_a_replica_failing_verification_and_a_lost_quorum(tmp_path: Path) -> None:
    async with open_pbft_bot_group(tmp_path, RESTARTING) as group:
        executor = group.service("executor")
        await group.kill("c")
        await group.start("c", ReplicaAdapters(github=FailingPermissionLookups))
        await group.kill("b")  # so that c must take part

        group.life.say("anna", "/ecos help")
        await group.until(lambda: group.life.comments() and not executor.build_status().members[3].checks)

        assert "GitHub answered 500" in executor.build_status().members[3].note
        await group.kill("c")
        await group.until(lambda: not has_pbft_quorum(executor.build_status()))
        speak = executor.wrap_terminal_handler(group["executor"].replica, lambda act: asyncio.sleep(0, act))
        with pytest.raises(Outage, match=r"3 are needed\. The command was not sent"):
            await speak({"words": ["status"]})
