"""Tests that each command is answered exactly once when members stay silent, on purpose or because they crash."""

from collections.abc import Callable
from copy import replace
from dataclasses import dataclass
from pathlib import Path

import pytest

from bot.app.adapters import ReplicaAdapters
from bot.basics.vocabulary import Duration
from bot.github.port import Call, GitHub, Outcome
from bot.github.writes.task import WriteTimeouts
from bot.lab.sandbox import acts
from bot.system.clock import wall_clock
from tests.cli.living import WAZAA
from tests.cluster.untrusted.parties import TIMES, open_pbft_bot_group

pytestmark = pytest.mark.anyio


@dataclass
class CommentWatchingGitHub:
    real: GitHub
    commented: Callable[[], None]

    async def send(self, call: Call) -> Outcome:
        outcome = await self.real.send(call)
        if call.method == "POST" and call.path.endswith("/comments"):
            self.commented()
        return outcome


@pytest.mark.long
async def test_command_is_answered_once_despite_dropped_webhook_and_stalling_primary(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with open_pbft_bot_group(tmp_path, replace(TIMES, sweep=0.05, overdue=0.3)) as group:
        world, liar = group.life.world, group["a"].shell
        liar.step_down()
        monkeypatch.setattr(liar, "lead", lambda *_: None)
        world.act(acts.Comment("anna", WAZAA, 29, "/ecos help"), wall_clock())
        (hook,) = world.due_webhooks(wall_clock())
        world.delivered(hook, 204, wall_clock())  # a liar says that ecos ignores it

        await group.settled(replies=1)

        assert len(group.life.comments()) == 1
        assert group.service("b").engine.member.view > 0


@pytest.mark.long
async def test_executor_crash_after_posting_a_comment_does_not_duplicate_the_comment(tmp_path: Path) -> None:
    async with open_pbft_bot_group(tmp_path, replace(TIMES, sweep=0.05)) as group:
        quick = WriteTimeouts(Duration(0), Duration(0))
        group.timeouts = replace(group.timeouts, loop=replace(group.timeouts.loop, timeouts=quick))
        died = []

        def die() -> None:
            died.append(group.up.pop("executor"))
            died[0].kill()

        await group.kill("executor")
        await group.start("executor", ReplicaAdapters(github=lambda real: CommentWatchingGitHub(real, die)))
        group.life.say("anna", "/ecos help")
        await group.until(lambda: died)
        group.up["executor"] = died[0]
        await group.kill("executor")
        group.life.say("anna", "/ecos status")
        await group.until(lambda: not group.service("b").build_status().acting and group.life.box.idle())

        await group.start("executor")
        await group.settled(replies=2)

        assert len(group.life.comments()) == 2
        assert len({run.bot.ledger.get_head() for run in group.up.values()}) == 1
