"""A group is upgraded by stopping all members. It loses no webhook by that, and an older ecos cannot return."""

import tarfile
from contextlib import AsyncExitStack
from copy import replace

import pytest

from bot import __version__
from bot.app.adapters import ReplicaAdapters
from bot.basics.errors import NewerLedger
from bot.basics.vocabulary import HOUR, Duration, Instant
from bot.cluster.group.roster import GROUP_ENTRY_KEY
from bot.cluster.mesh.mesh import Mesh
from bot.github.writes.task import WriteTimeouts
from bot.lab.sandbox import acts
from bot.record import codec
from bot.record.group import ReplicaGroupChanged
from bot.state.views import get_issue_ref
from bot.system.clock import wall_clock
from tests.cli.living import WAZAA, open_live_sandbox
from tests.cluster.group.bots import GROUP_TEST_TIMEOUTS, BotGroup, find_free_address, open_bot_group
from tests.data_folders import OWN_DATA

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

MEMBERS = "abc"
ACCEPTED_COMMANDS = {
    Instant(1799436865148): "/ecos link FLUENCE#20 as uses",
    Instant(1799436865813): "/ecos link FLUENCE#21 as part-of",
}
"""What the group in the archive accepted. It decided the first without replying, and did not decide the second."""
FIRST_COMMENT_ID = 1_000_012
STOPPED_AT = Instant(1799436875734)
SHORT_WRITES = WriteTimeouts(client_timeout=Duration(1_000), settle=Duration(500))
"""The release has tried to post a reply, so the next leader waits this long before it looks for it."""


def move_to_free_ports(group, monkeypatch):
    """Replace the addresses in the archive's files and log, since other programs may use those ports."""
    free_addresses = {name: find_free_address() for name in MEMBERS}
    for port, name in enumerate(MEMBERS, start=9701):
        file = group.files.get_config_path(name)
        file.write_text(file.read_text("utf-8").replace(f"127.0.0.1:{port}", free_addresses[name]), "utf-8")
    connect = Mesh._connect_to_member
    monkeypatch.setattr(Mesh, "_connect_to_member", lambda mesh, name, _: connect(mesh, name, free_addresses[name]))


def deliver_comment(world, body, at, status):
    """Post a comment, and let GitHub record that its webhook was answered with ``status``."""
    world.act(acts.Comment("anna", WAZAA, 29, body), at)
    (webhook,) = world.due_webhooks(at)
    world.delivered(webhook, status, at)


async def test_group_of_a_release_answers_accepted_and_missed_commands_once_after_the_upgrade(tmp_path, monkeypatch):
    with tarfile.open(OWN_DATA / "ledgers/d32a672e-stopped-group.tar.gz") as archive:
        archive.extractall(tmp_path, filter="data")
    clock_offset_ms = STOPPED_AT + HOUR - wall_clock()

    def clock():
        return Instant(wall_clock() + clock_offset_ms)

    async with open_live_sandbox(tmp_path, clock=clock) as life, AsyncExitStack() as running:
        timeouts = replace(GROUP_TEST_TIMEOUTS, loop=replace(GROUP_TEST_TIMEOUTS.loop, timeouts=SHORT_WRITES))
        group = BotGroup(life, tmp_path, timeouts)
        running.push_async_callback(group.close)
        life.world.store = replace(life.world.store, next_id=FIRST_COMMENT_ID)
        for at, command in ACCEPTED_COMMANDS.items():
            deliver_comment(life.world, command, at, status=202)
        deliver_comment(life.world, "/ecos help mute", Instant(STOPPED_AT + HOUR // 2), status=0)
        move_to_free_ports(group, monkeypatch)

        for name in MEMBERS:
            await group.start(name, ReplicaAdapters(now=clock))
        group.deliver_to("c")
        await group.wait_until_healthy()
        await group.until(lambda: len(life.comments()) >= 3)
        await group.settled()

        replies = life.comments()
        state = group.up["b"].bot.state
        assert [sum(words in reply for reply in replies) for words in ("/20", "/21", "/ecos mute")] == [1] * 3, replies
        assert len(replies) == 3
        assert {str(get_issue_ref(state, link.target)) for link in state.links} == {
            "gerivdb/FLUENCE#20",
            "gerivdb/FLUENCE#21",
        }
        assert [group.group(name).build_status().version for name in MEMBERS] == [__version__] * 3


async def test_member_stops_and_does_not_start_again_once_its_log_names_a_newer_ecos(tmp_path):
    async with open_live_sandbox(tmp_path) as life, open_bot_group(life, tmp_path, "a") as group:
        service = group.group("a")
        upgrade = ReplicaGroupChanged(service.member.roster.group, release="99.0")

        await service.engine.append([codec.encode_as_proposal(upgrade, GROUP_ENTRY_KEY)])

        with pytest.raises(NewerLedger, match=r"99\.0, this one is"):
            await group.up["a"].wait_for_failure()
        await group.stop("a")
        with pytest.raises(NewerLedger, match="start that version"):
            await group.start("a")
