"""Tests a group of complete bots: founding, failover, membership changes, lost disks and backups."""

import asyncio
import shutil
from pathlib import Path

import httpx2
import pytest

from bot.basics.errors import Misconfigured, UserMistake
from bot.cli.admin.group import add_member, send_group_request
from bot.cli.admin.group_init import parse_seat
from bot.cli.main import main
from bot.lab.sandbox import acts
from bot.system.clock import wall_clock
from tests.cli.living import WAZAA, LiveSandbox, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.cluster.etcd_servers import EtcdCluster
from tests.cluster.etcd_servers import etcd as etcd
from tests.cluster.group.bots import GROUP_TEST_TIMEOUTS, BotGroup, find_free_address, open_bot_group


async def assert_command_gets_one_reply(group: BotGroup, receiver: str) -> None:
    before = len(group.life.comments())
    group.deliver_to(receiver)
    group.life.say("anna", "/ecos help")
    await group.until(lambda: len(group.life.comments()) > before)
    await group.settled()
    assert len(group.life.comments()) == before + 1
    assert len({run.bot.ledger.get_head() for run in group.up.values()}) == 1


@pytest.mark.long
def test_group_founded_on_a_standalone_ledger_survives_leader_crash_and_disk_loss(tmp_path: Path) -> None:
    async def story() -> None:
        async with open_live_sandbox(tmp_path) as life:
            async with run_bot_in_sandbox(life, GROUP_TEST_TIMEOUTS) as solo:
                life.say("anna", "Depends on: FLUENCE#20")
                await wait_until_bot_idle(life, solo)
                log, links = [*solo.bot.ledger.read()], solo.bot.state.links
            async with open_bot_group(life, tmp_path, "data", "b", "c") as group:
                assert [*group.up["c"].bot.ledger.read(limit=len(log))] == log
                assert links
                assert group.up["c"].bot.state.links == links
                old = group.group("data").mesh.me.replica
                await group.stop("data", kill=True)
                with pytest.raises(Misconfigured, match="start it with `ecos serve --group"):
                    await run_bot_in_sandbox(life).__aenter__()
                await assert_command_gets_one_reply(group, "b")
                shutil.rmtree(tmp_path / "data")
                await group.start("data")
                await group.wait_until_healthy()
                await assert_command_gets_one_reply(group, "data")
                electorate = group.group("b").engine.electorate
                assert electorate is not None
                assert old not in electorate.voters
                assert len(electorate.voters) == 3

    asyncio.run(story())


@pytest.mark.long
def test_members_can_be_added_and_removed_until_only_one_remains(tmp_path: Path) -> None:
    async def story() -> None:
        async with open_live_sandbox(tmp_path) as life, open_bot_group(life, tmp_path, "a", "b") as group:
            at_b = group.environment("b")
            await asyncio.to_thread(add_member, at_b, group.files, parse_seat(f"c={find_free_address()}"))
            with pytest.raises(UserMistake, match="c cannot lead now"):
                await asyncio.to_thread(send_group_request, at_b, "transfer", name="c")
            await group.start("c")
            await group.wait_until_healthy()
            await group.stop("c")
            with pytest.raises(UserMistake, match="too few members would be up"):
                await asyncio.to_thread(send_group_request, at_b, "remove", name="a")
            await group.start("c")
            for name in ("c", "a"):
                await group.wait_until_healthy()
                assert (await asyncio.to_thread(send_group_request, at_b, "transfer", name=name)).leader == name
                await asyncio.to_thread(send_group_request, at_b, "remove", name=name)
                with pytest.raises(Misconfigured, match=f"{name} was removed"):
                    await group.up[name].wait_for_failure()
                await group.stop(name)
                await assert_command_gets_one_reply(group, "b")
            with pytest.raises(UserMistake, match="too few"):
                await asyncio.to_thread(send_group_request, at_b, "remove", name="b")
            await asyncio.to_thread(add_member, at_b, group.files, parse_seat(f"a={find_free_address()}"))
            await group.start("a")  # with new files, and the disk that it had
            await group.wait_until_healthy()
            await assert_command_gets_one_reply(group, "a")

    asyncio.run(story())


@pytest.mark.long
def test_follower_backup_can_found_a_new_group_or_run_standalone(tmp_path: Path) -> None:
    async def story() -> None:
        backup = tmp_path / "backup.sqlite"
        async with open_live_sandbox(tmp_path) as life:
            async with open_bot_group(life, tmp_path / "old", "a", "b", "c") as group:
                await assert_command_gets_one_reply(group, "b")
                log = [*group.up["b"].bot.ledger.read()]
                assert main(["backup", str(backup)], group.environment("b")) == 0
                await group.stop("b")
                shutil.copy(backup, group.folder / "b/ledger.sqlite")
                with pytest.raises(Misconfigured, match="is not from this group"):
                    await group.start("b")
            async with open_bot_group(life, tmp_path / "new", "b", "x", backup=backup) as group:
                assert [*group.up["x"].bot.ledger.read(limit=len(log))] == log
                # If it leads, it must end the backup's requests to merge, although it never had that file.
                assert group.up["x"].bot._ports.copied_upto >= len(log)
                assert [row.name for row in group.group("x").build_status().members] == ["b", "x"]
                await assert_command_gets_one_reply(group, "x")
            alone = LiveSandbox(life.box, life.environment | {"ECOS_DATA_DIR": str(tmp_path / "old/b")})
            async with run_bot_in_sandbox(alone, GROUP_TEST_TIMEOUTS) as solo:
                assert [*solo.bot.ledger.read(limit=len(log))] == log

    asyncio.run(story())


@pytest.mark.long
def test_without_a_majority_webhooks_get_503(tmp_path: Path) -> None:
    async def story() -> None:
        async with open_live_sandbox(tmp_path) as life, open_bot_group(life, tmp_path, "a", "b", "c") as group:
            await asyncio.gather(group.stop("b", kill=True), group.stop("c", kill=True))
            life.world.act(acts.Comment("anna", WAZAA, 29, "/ecos help"), wall_clock())
            (hook,) = life.world.due_webhooks(wall_clock())
            async with httpx2.AsyncClient(base_url=group.up["a"].url, trust_env=False) as web:
                answer = await web.post("/webhooks", content=hook.body, headers=hook.headers)
                assert (answer.status_code, "retry-after" in answer.headers) == (503, True)
                assert (await web.get("/readyz")).status_code == 503
                assert "ecos_group_acting 0.0" in (await web.get("/metrics")).text

    asyncio.run(story())


@pytest.mark.long
def test_removed_etcd_leader_stops_even_when_peers_cannot_notify_it(
    tmp_path: Path, etcd: EtcdCluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def story() -> None:
        async with (
            open_live_sandbox(tmp_path) as life,
            open_bot_group(life, tmp_path, "a", "b", etcd=etcd.address()) as group,
        ):
            leader = await group.wait_for_leader()
            (other,) = group.up.keys() - {leader}
            monkeypatch.setattr("bot.cluster.mesh.connection.PeerConnection.send", lambda *_: False)
            await asyncio.to_thread(send_group_request, group.environment(other), "remove", name=leader)
            with pytest.raises(Misconfigured, match="was removed"):
                await group.up[leader].wait_for_failure()
            await group.stop(leader)
            await assert_command_gets_one_reply(group, other)

    asyncio.run(story())


@pytest.mark.long
def test_new_group_applies_its_policy_even_if_the_log_has_an_earlier_copy(tmp_path: Path) -> None:
    async def story() -> None:
        async with open_live_sandbox(tmp_path) as life:
            file = tmp_path / "ecosystem.yml"
            life.environment["ECOS_ECOSYSTEM"] = str(file)
            for owners in ("gerivdb", "gerivdb, other"):
                file.write_text(f"owners: [{owners}]")
                async with run_bot_in_sandbox(life, GROUP_TEST_TIMEOUTS) as solo:
                    await wait_until_bot_idle(life, solo)
            file.write_text("owners: [gerivdb]")
            async with open_bot_group(life, tmp_path, "data", "b") as group:
                await group.until(lambda: len(group.up["b"].bot.state.policy.owners) == 1)
                assert not group.group("b").build_status().members[0].note

    asyncio.run(story())
