"""A member of a group learns from its leader which repositories are stale."""

import asyncio
from types import SimpleNamespace

import pytest

from bot.api.freshness_relay import FreshnessRelay
from bot.messaging.group import ReplicaGroup
from bot.orchestrator.runtime.freshness import LeaderReport
from bot.system.tasks import cancel_and_wait, wait_for


@pytest.mark.anyio
async def test_follower_receives_leaders_report_of_stale_repositories():
    report = LeaderReport(2, ((7, "not read again yet"),), (7,))
    served, heard = {}, asyncio.Queue()
    freshness = SimpleNamespace(build_leader_report=lambda: report, receive_leader_report=heard.put_nowait)
    replica = SimpleNamespace(freshness=freshness, state=SimpleNamespace(term=2))

    def join(name):
        group = ReplicaGroup()
        relay = FreshnessRelay(lambda: replica, group)
        peers = SimpleNamespace(
            me=SimpleNamespace(replica=name),
            register_request_handler=lambda topic, handler: served.update({(name, topic): handler}),
            send_request=lambda to, topic, body: served[to, topic](None, body),
        )
        group.join(SimpleNamespace(leader="first", peers=peers))
        return relay

    join("first")
    asking = asyncio.create_task(join("second").run())
    try:
        assert await wait_for(heard.get(), 30) == report
    finally:
        await cancel_and_wait(asking)
