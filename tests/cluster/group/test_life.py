"""A group of whole bots: founding, fail-over, changes of members, lost disks, backups."""

import asyncio
import shutil
from pathlib import Path

import httpx
import pytest

from bot.cli.admin.group import add_member, send_group_request
from bot.cli.admin.group_init import parse_seat
from bot.cli.main import main
from bot.errors import Misconfigured, UserMistake
from bot.lab.sandbox import acts
from bot.system.clock import wall_clock
from tests.cli.living import WAZAA, Life, lived_in, sandbox, settled
from tests.cluster.etcd_servers import EtcdCluster
from tests.cluster.etcd_servers import etcd as etcd
from tests.cluster.group.bots import QUICK, Bots, bots, free_address


async def answered_once(group: Bots, at: str) -> None:
    before = len(group.life.comments())
    group.deliver_to(at)
    group.life.say("anna", "/ecos help")
    await group.until(lambda: len(group.life.comments()) > before)
    await group.settled()
    assert len(group.life.comments()) == before + 1
    assert len({run.bot.ledger.get_head() for run in group.up.values()}) == 1


def test_a_solo_ledger_becomes_a_group_that_survives_its_leader_and_a_lost_disk(
    tmp_path: Path,
) -> None:
    async def story() -> None:
        async with sandbox(tmp_path) as life:
            async with lived_in(life, QUICK) as solo:
                life.say("anna", "Depends on: FLUENCE#20")
                await settled(life, solo)
                log, links = [*solo.bot.ledger.read()], solo.bot.state.links
            async with bots(life, tmp_path, "data", "b", "c") as group:
                assert [*group.up["c"].bot.ledger.read(limit=len(log))] == log
                assert links
                assert group.up["c"].bot.state.links == links
                old = group.group("data").mesh.me.replica
                await group.stop("data", kill=True)
                with pytest.raises(Misconfigured, match="start it with `ecos serve --group"):
                    await lived_in(life).__aenter__()
                await answered_once(group, "b")
                shutil.rmtree(tmp_path / "data")
                await group.start("data")
                await group.healthy()
                await answered_once(group, "data")
                electorate = group.group("b").engine.electorate
                assert electorate is not None
                assert old not in electorate.voters
                assert len(electorate.voters) == 3

    asyncio.run(story())


@pytest.mark.long
def test_members_are_added_and_removed_down_to_one(tmp_path: Path) -> None:
    async def story() -> None:
        async with sandbox(tmp_path) as life, bots(life, tmp_path, "a", "b") as group:
            at_b = group.environment("b")
            await asyncio.to_thread(
                add_member, at_b, group.files, parse_seat(f"c={free_address()}")
            )
            with pytest.raises(UserMistake, match="c cannot lead now"):
                await asyncio.to_thread(send_group_request, at_b, "transfer", name="c")
            await group.start("c")
            await group.healthy()
            await group.stop("c")
            with pytest.raises(UserMistake, match="too few members would be up"):
                await asyncio.to_thread(send_group_request, at_b, "remove", name="a")
            await group.start("c")
            for name in ("c", "a"):
                await group.healthy()
                assert (
                    await asyncio.to_thread(send_group_request, at_b, "transfer", name=name)
                ).leader == name
                await asyncio.to_thread(send_group_request, at_b, "remove", name=name)
                with pytest.raises(Misconfigured, match=f"{name} was removed"):
                    await group.up[name].wait_for_failure()
                await group.stop(name)
                await answered_once(group, "b")
            with pytest.raises(UserMistake, match="too few"):
                await asyncio.to_thread(send_group_request, at_b, "remove", name="b")
            await asyncio.to_thread(
                add_member, at_b, group.files, parse_seat(f"a={free_address()}")
            )
            await group.start("a")  # with new files, and the disk that it had
            await group.healthy()
            await answered_once(group, "a")

    asyncio.run(story())


@pytest.mark.long
def test_a_backup_of_a_follower_becomes_a_new_group_or_runs_alone(tmp_path: Path) -> None:
    async def story() -> None:
        backup = tmp_path / "backup.sqlite"
        async with sandbox(tmp_path) as life:
            async with bots(life, tmp_path / "old", "a", "b", "c") as group:
                await answered_once(group, "b")
                log = [*group.up["b"].bot.ledger.read()]
                assert main(["backup", str(backup)], group.environment("b")) == 0
                await group.stop("b")
                shutil.copy(backup, group.folder / "b/ledger.sqlite")
                with pytest.raises(Misconfigured, match="is not from this group"):
                    await group.start("b")
            async with bots(life, tmp_path / "new", "b", "x", backup=backup) as group:
                assert [*group.up["x"].bot.ledger.read(limit=len(log))] == log
                assert [row.name for row in group.group("x").build_status().members] == ["b", "x"]
                await answered_once(group, "x")
            alone = Life(life.box, life.environment | {"ECOS_DATA_DIR": str(tmp_path / "old/b")})
            async with lived_in(alone, QUICK) as solo:
                assert [*solo.bot.ledger.read(limit=len(log))] == log

    asyncio.run(story())


@pytest.mark.long
def test_without_a_majority_webhooks_get_503(tmp_path: Path) -> None:
    async def story() -> None:
        async with sandbox(tmp_path) as life, bots(life, tmp_path, "a", "b", "c") as group:
            await asyncio.gather(group.stop("b", kill=True), group.stop("c", kill=True))
            life.world.act(acts.Comment("anna", WAZAA, 29, "/ecos help"), wall_clock())
            (hook,) = life.world.due_webhooks(wall_clock())
            async with httpx.AsyncClient(base_url=group.up["a"].url, trust_env=False) as web:
                answer = await web.post("/webhooks", content=hook.body, headers=hook.headers)
                assert (answer.status_code, "retry-after" in answer.headers) == (503, True)
                assert (await web.get("/readyz")).status_code == 503
                assert "ecos_group_acting 0.0" in (await web.get("/metrics")).text

    asyncio.run(story())


@pytest.mark.long
def test_with_etcd_a_removed_leader_stops_though_no_member_can_tell_it(
    tmp_path: Path, etcd: EtcdCluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def story() -> None:
        async with (
            sandbox(tmp_path) as life,
            bots(life, tmp_path, "a", "b", etcd=etcd.address()) as group,
        ):
            leader = await group.leader()
            (other,) = group.up.keys() - {leader}
            monkeypatch.setattr("bot.cluster.mesh.link.Link.send", lambda *_: False)
            await asyncio.to_thread(
                send_group_request, group.environment(other), "remove", name=leader
            )
            with pytest.raises(Misconfigured, match="was removed"):
                await group.up[leader].wait_for_failure()
            await group.stop(leader)
            await answered_once(group, other)

    asyncio.run(story())


@pytest.mark.long
def test_a_new_group_has_its_own_policy_though_the_log_had_it_before(tmp_path: Path) -> None:
    async def story() -> None:
        async with sandbox(tmp_path) as life:
            file = tmp_path / "ecosystem.yml"
            life.environment["ECOS_ECOSYSTEM"] = str(file)
            for owners in ("gerivdb", "gerivdb, other"):
                file.write_text(f"owners: [{owners}]")
                async with lived_in(life, QUICK) as solo:
                    await settled(life, solo)
            file.write_text("owners: [gerivdb]")
            async with bots(life, tmp_path, "data", "b") as group:
                await group.until(lambda: len(group.up["b"].bot.state.policy.owners) == 1)
                assert not group.group("b").build_status().members[0].note

    asyncio.run(story())
