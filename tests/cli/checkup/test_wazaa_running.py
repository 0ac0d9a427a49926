"""``ecos wazaa`` with the ledger of a real bot. Each finding is absent before its cause, or after its fix."""

import asyncio
import json
import shutil
from collections.abc import Mapping
from copy import replace
from dataclasses import dataclass
from pathlib import Path

import pytest

from bot.basics.vocabulary import DAY, RepoName
from bot.cli.main import main
from bot.config.folder import get_bus_path
from bot.lab.sandbox import acts
from bot.messaging.bus.port import BusMessage
from bot.messaging.bus.sqlite import SqliteBus
from bot.system.clock import wall_clock
from tests.cli.living import STORY, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.cluster.group.bots import open_bot_group

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
Capture = pytest.CaptureFixture[str]
FLUENCE = RepoName("gerivdb", "FLUENCE")


@dataclass(frozen=True)
class Shell:
    environment: Mapping[str, str]
    capfd: Capture

    async def run(self, line: str, **variables: str) -> str:
        self.capfd.readouterr()
        code = await asyncio.to_thread(main, line.split(), {**self.environment, **variables})
        out, err = self.capfd.readouterr()
        assert code == ('"level": "wrong"' in out), err
        return out

    async def found(self, **variables: str) -> set[str]:
        rows = json.loads(await self.run("wazaa --validate-architecture --json", **variables))
        return {finding["id"] for finding in rows["findings"] if finding["level"] != "ok"}

    async def rules(self) -> set[str]:
        return {finding_id.partition(":")[0] for finding_id in await self.found()}


async def test_architecture_validation_reports_dependency_cycle_between_master_issues(
    tmp_path: Path, capfd: Capture
) -> None:
    policy = tmp_path / "ecosystem.yml"
    policy.write_text("master_issues: [gerivdb/WAZAA#29, gerivdb/FLUENCE#20]")
    async with open_live_sandbox(tmp_path) as life, run_bot_in_sandbox(life) as bot:
        ecos = Shell(life.environment | {"ECOS_ECOSYSTEM": str(policy)}, capfd)

        async def after(act: acts.Comment | acts.CloseIssue) -> set[str]:
            life.world.act(act, wall_clock())
            life.box.touched()
            await wait_until_bot_idle(life, bot)
            return await ecos.found()

        await wait_until_bot_idle(life, bot)
        life.say("anna", "Depends on: FLUENCE#20")
        assert not await after(acts.Comment("anna", FLUENCE, 20, "/ecos link WAZAA#29 as coordinates"))
        words = "Part of #20\n\nDepends on: WAZAA#29"
        assert not await after(acts.Comment("rita", FLUENCE, 21, words))
        circle = "circle:gerivdb/FLUENCE#20+gerivdb/WAZAA#29"
        assert await after(acts.Comment("anna", FLUENCE, 21, words)) == {circle}
        assert not await after(acts.CloseIssue("anna", FLUENCE, 21))
    policy.write_text("master_issues: [gerivdb/Other#1]")
    assert await ecos.found() == {"unchecked:circles", "unchecked:jobs"}


@pytest.mark.long
async def test_architecture_validation_reports_single_claim_holder_and_risky_sessions(
    tmp_path: Path, capfd: Capture, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.cli.checkup.design.plans.MAX_LOGGED_NOTES", 1)
    story = STORY.replace("number: 21", "numbers: 21-25")
    async with open_live_sandbox(tmp_path, story=story) as life, run_bot_in_sandbox(life) as bot:
        ecos = Shell(life.environment, capfd)
        await wait_until_bot_idle(life, bot)
        await ecos.run("session --create-distributed FLUENCE#20 --sync-strategy strong")
        for number in range(20, 24):
            await ecos.run(f"claim FLUENCE#{number}")
        assert not await ecos.found()
        await ecos.run("claim FLUENCE#24")
        await ecos.run("session --note x")
        life.say("anna", "/ecos session --create-distributed --replicas 3")
        await wait_until_bot_idle(life, bot)
        assert await ecos.rules() == {"one-holder", "session-copies", "session-strong"}
        life.say("anna", "/ecos claim FLUENCE#25")
        await ecos.run("session WAZAA#29 --close")
        await wait_until_bot_idle(life, bot)
        assert await ecos.rules() == {"session-strong"}


async def test_architecture_validation_reports_job_queue_without_active_workers(tmp_path: Path, capfd: Capture) -> None:
    story = STORY.replace("The plan of all.", '"- [ ] Streams\\n\\nDepends on: FLUENCE#20"')
    async with open_live_sandbox(tmp_path, story=story) as life:
        ecos = Shell(life.environment | {"ECOS_LOCAL_QUEUES": "imports"}, capfd)
        async with run_bot_in_sandbox(replace(life, environment={**ecos.environment})) as bot:
            await wait_until_bot_idle(life, bot)
            assert await ecos.found() == {"no-worker:crews", "unchecked:model"}
            await ecos.run("token add one --work crews")
            await ecos.run("token add two --work crews")
            assert await ecos.found() == {"unchecked:model"}
            await ecos.run("token revoke two")
            life.say("anna", "/ecos docs --link-theory")
            while "waiting" not in await ecos.run("jobs"):
                assert not bot.has_ended
                await asyncio.sleep(0.02)
            assert await ecos.found() == {"idle-queue:crews", "one-token:one", "unchecked:model"}


async def test_architecture_validation_reports_subscriber_with_week_old_unread_events(
    folder: Path, capfd: Capture, monkeypatch: pytest.MonkeyPatch
) -> None:
    ecos, bus = Shell({"ECOS_DATA_DIR": str(folder)}, capfd), SqliteBus(get_bus_path(folder))
    await bus.publish("topic", None, [BusMessage("1", b"")])
    await bus.receive("topic", "gone", 0)
    await bus.acknowledge("topic", "alive", await bus.receive("topic", "alive", 0))
    await bus.close()
    assert (before := await ecos.found()) == {"unchecked:jobs", "unchecked:settings"}
    monkeypatch.setattr("bot.cli.checkup.architecture.wall_clock", lambda: wall_clock() + 7 * DAY)
    assert await ecos.found() - before == {"unread-events:gone"}
    assert await ecos.found(ECOS_REDIS_URL=f"unix://{folder}/r") - before == {"unchecked:readers"}


@pytest.mark.long
async def test_architecture_validation_of_running_group_reports_shared_machine_and_member_down(
    tmp_path: Path, capfd: Capture
) -> None:
    async with open_live_sandbox(tmp_path) as life, open_bot_group(life, tmp_path, "a", "b", "c") as group:
        here, other = sorted({*group.up} - {await group.wait_for_leader()})
        ecos = Shell(group.environment(here), capfd)
        await ecos.run("session --create-distributed WAZAA#29 --replicas 3")
        token = (await ecos.run("agent add ada --repositories WAZAA")).strip()
        await ecos.run("session --doing Mend")
        await ecos.run("session --finding Leak", ECOS_TOKEN=token)
        assert await ecos.rules() == {"shared-machine"}
        await ecos.run("session --decision Wait", ECOS_TOKEN=token)
        await group.stop(other)
        await group.until(lambda: not group.group(here).build_status().spare)
        assert await ecos.rules() == {"shared-machine", "session-eventual", "member-down"}
    assert await ecos.found() == {"unchecked:group", "unchecked:jobs", "unchecked:sessions"}
    shutil.copy(group.files.get_config_path(here), tmp_path / here)
    assert "With Raft, 1 of 3" in await ecos.run("wazaa --validate-architecture")
