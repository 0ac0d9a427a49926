"""Tests the etcd log engine against a real etcd of three nodes.

``tests/promises/test_agreement.py`` tests the guarantees that all engines share.
"""

import asyncio
from collections.abc import Awaitable, Callable
from copy import replace
from pathlib import Path
from typing import Any

import pytest

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import Index, Instant, ReplicaId, RepoId
from bot.cluster.etcd import sweeper
from bot.cluster.etcd.batch import Batch
from bot.cluster.etcd.election import EtcdElection
from bot.cluster.etcd.founding import upload_log
from bot.cluster.etcd.gateway import TRANSACTION_PATH
from bot.cluster.etcd.keys import build_transaction, get_revision
from bot.cluster.etcd.layout import (
    ERASE_PREFIX,
    HEAD_KEY,
    LEADER_KEY,
    LOG_PREFIX,
    STAGED_PREFIX,
    TEXT_PREFIX,
    WINDOW_BATCHES,
    EtcdEntry,
)
from bot.cluster.etcd.mirror import BATCHES_PER_READ
from bot.cluster.etcd.sweeper import TextSweeper
from bot.log.errors import NoLeader, NotCommitted, OutcomeUnknown, Refused, Stopped
from bot.log.history import Change, Vote
from bot.log.ledger import Ledger
from bot.log.port import LogGuarantees, ReplicaRole
from bot.log.solo import SoloLog
from bot.record import codec
from bot.record.entry import Proposal
from bot.record.payload import TextsErased
from bot.record.text import Place, Text, make_salted_text
from tests.cluster.etcd_group import (
    LONG_TIMEOUTS,
    EtcdGroup,
    list_received_keys,
    make_memory_history,
    make_received_batch,
    open_etcd_group,
    until,
)
from tests.cluster.etcd_servers import EtcdCluster
from tests.cluster.etcd_servers import etcd as etcd

pytestmark = pytest.mark.slow

Story = Callable[[EtcdGroup], Awaitable[None]]
EVERYTHING = b"POST"


@pytest.fixture(autouse=True)
def _short_pauses_and_long_waits(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sweeper, "SWEEP_INTERVAL_SECONDS", 0.05)
    monkeypatch.setattr("bot.cluster.etcd.gateway.RETRY_DELAY_SECONDS", 0.03)
    monkeypatch.setattr("bot.cluster.etcd.gateway.INITIAL_TIMEOUT_SECONDS", LONG_TIMEOUTS.timeout)
    monkeypatch.setattr("bot.cluster.etcd.election.RESIGN_TIMEOUT_SECONDS", LONG_TIMEOUTS.timeout)


def make_texts(count: int, size: int = 1) -> list[Text]:
    place = Place(RepoId(1), 2)
    return [make_salted_text(f"{n}\ud83d" + "x" * size, b"s" * 16, place) for n in range(count)]


def make_erasure_batch(*gone: Text) -> list[Proposal]:
    return [codec.encode_as_proposal(TextsErased(tuple(text.id for text in gone), "asked"), "erase")]


def run_in_new_group(etcd: EtcdCluster, story: Story) -> None:
    async def whole() -> None:
        async with open_etcd_group(etcd.address()) as group:
            await story(group)

    asyncio.run(whole())


async def concurrent_appends_share_one_transaction(group: EtcdGroup) -> None:
    leader = await group.start_leader()
    await asyncio.gather(*(leader.append(make_received_batch(str(n))) for n in range(200)))
    assert len(await group.list_stored_keys(LOG_PREFIX)) == 2
    assert leader.guarantees == LogGuarantees(True, replicas=2, tolerated_crashes=1, byzantine=False)


async def batch_is_committed_once_when_the_response_is_lost(group: EtcdGroup) -> None:
    relay, history = await group.start_relay(), make_memory_history()
    leader = await group.start_leader(history, relay=relay)
    relay.unanswered = group.encode_put_prefix(HEAD_KEY)
    await leader.append(make_received_batch("once"))
    await leader.append(make_received_batch("next"))
    assert (relay.lost, list_received_keys(history)) == (1, ["once", "next"])


async def append_with_unknown_outcome_commits_after_outage_but_refused_append_does_not(group: EtcdGroup) -> None:
    relay, history = await group.start_relay(), make_memory_history()
    leader = await group.start_leader(history, relay=relay)
    leader._sender._timeout = 0.05
    relay.blocked = EVERYTHING
    with pytest.raises(OutcomeUnknown):
        await leader.append(make_received_batch("unknown"))
    await until(lambda: "does not answer" in leader._gateway.retry_reason)
    with pytest.raises(NoLeader, match="does not answer"):
        await leader.append(make_received_batch("refused"))
    leader._sender._timeout = LONG_TIMEOUTS.timeout
    relay.blocked = None
    await leader.append(make_received_batch("next"))
    assert list_received_keys(history) == ["unknown", "next"]


async def lagging_replica_catches_up_after_a_compaction(group: EtcdGroup) -> None:
    relay, ahead, behind = await group.start_relay(), make_memory_history(), make_memory_history()
    leader = await group.start_leader(ahead)
    follower = group.start(behind, relay=relay)
    await follower.fetch_read_index()
    relay.blocked = EVERYTHING
    late = asyncio.create_task(follower.append(make_received_batch("late")))
    for n in range(BATCHES_PER_READ + WINDOW_BATCHES // 4):
        await leader.append(make_received_batch(str(n)))
    newest = get_revision(
        await group.gateway.call(TRANSACTION_PATH, build_transaction([group.gateway.keys.build_get(HEAD_KEY)]))
    )
    await group.gateway.call("kv/compaction", {"revision": newest})
    relay.blocked = None
    await late
    await leader.fetch_read_index()
    assert behind.get_head() == ahead.get_head()
    assert list_received_keys(ahead).count("late") == 1


async def leadership_moves_on_handover_and_when_the_leader_closes(group: EtcdGroup) -> None:
    first = await group.start_leader()
    second, third = group.start(), group.start()
    seen = []
    first.on_leadership_change(lambda: seen.append((first.fence, first.get_status().committed)))
    third.on_leadership_change(lambda: seen.append((third.fence, third.get_status().committed)))
    first.transfer_leadership(third.get_status().replica)
    await until(lambda: third.fence)
    assert seen == [(None, 1), (third.fence, 2)]
    await second.fetch_read_index()
    assert second.get_status().leader == third.get_status().replica
    await third.close()
    await until(lambda: first.fence or second.fence)
    assert [await first.fetch_read_index(), await second.fetch_read_index()] == [3, 3]
    assert not (first.fence and second.fence)


async def replaced_leader_is_notified_before_reading_the_next_term(group: EtcdGroup) -> None:
    first = await group.start_leader()
    seen = []
    first.on_leadership_change(lambda: seen.append((first.fence, first.get_status().committed)))
    await group.start_leader()
    assert await first.fetch_read_index() == 2
    assert seen == [(None, 1)]


async def a_restarted_leader_does_not_wait_for_its_old_lease(group: EtcdGroup) -> None:
    relay, history = await group.start_relay(), make_memory_history()
    history.write(Change(Vote(member=ReplicaId("replica-1"))))
    crashed = await group.start_leader(relay=relay)
    crashed._election._lease_id = 0
    relay.blocked = EVERYTHING
    await crashed.close()
    assert await group.list_stored_keys(LEADER_KEY)
    again = group.start(history)
    await until(lambda: again.fence)


async def a_replaced_leader_is_not_confirmed(group: EtcdGroup) -> None:
    relay = await group.start_relay()
    old = group.start(relay=relay)
    fence = await old.claim_leadership()
    await old.confirm_leadership(fence)
    relay.blocked = b"min_mod_revision"  # it does not read the log any more
    await group.start_leader()
    with pytest.raises(NotCommitted):
        await old.confirm_leadership(fence)


async def response_from_before_a_process_freeze_does_not_confirm_leadership(group: EtcdGroup) -> None:
    relay = await group.start_relay()
    leader = group.start(relay=relay)
    fence = await leader.claim_leadership()
    answered = []

    def freeze_once(request: bytes) -> None:
        if request.count(b"request_range") == 1:
            answered.append(request)

    relay.on_response = freeze_once
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("bot.cluster.etcd.election.time", lambda: 2 * LONG_TIMEOUTS.fresh * bool(answered))
        await leader.confirm_leadership(fence)
    assert len(answered) >= 2


async def many_and_large_texts_are_replicated_but_oversized_batch_is_refused(group: EtcdGroup) -> None:
    leader, history = await group.start_leader(), make_memory_history()
    sent = [*make_texts(300), *make_texts(2, 2_200_000)]
    await leader.append(make_received_batch("large", *sent))
    await group.start(history).fetch_read_index()
    assert list(history.slots(Index(1))[0].texts) == sent
    assert await group.list_stored_keys(STAGED_PREFIX) == []
    with pytest.raises(Refused, match="too large for etcd"):
        await leader.append(make_received_batch("k" * 1000) * 2000)


async def the_next_leader_deletes_erased_texts(group: EtcdGroup) -> None:
    relay, first, second = await group.start_relay(), make_memory_history(), make_memory_history()
    leader = await group.start_leader(first, relay=relay)
    kept, *gone = make_texts(150)
    await leader.append(make_received_batch("texts", kept, *gone))
    await leader.append(make_received_batch("sent"))
    relay.blocked = b"request_delete_range"
    await leader.append(make_erasure_batch(*gone))
    await leader.close()
    assert len(await group.list_stored_keys(TEXT_PREFIX)) == 150
    await group.start_leader()
    await group.wait_until_empty(ERASE_PREFIX)
    assert [stored.key for stored in await group.list_stored_keys(TEXT_PREFIX)] == [f"text/{kept.id}/000"]
    await group.start(second).fetch_read_index()
    assert list(second.read())[:4] == list(first.read())
    assert second.get_texts(text.id for text in (kept, *gone)) == {kept.id: kept.content}


async def abandoned_staged_texts_are_deleted_and_uploaded_again(group: EtcdGroup) -> None:
    relay, history, sent = await group.start_relay(), make_memory_history(), make_texts(150)
    writer = await group.start_leader(relay=relay)
    await writer.append(make_received_batch("first", sent[0]))
    relay.blocked = group.encode_put_prefix(HEAD_KEY)
    late = asyncio.create_task(writer.append(make_received_batch("late", *sent)))
    await until(lambda: relay.lost)
    leader = await group.start_leader(pace=replace(LONG_TIMEOUTS, abandoned=0))
    await group.wait_until_empty(STAGED_PREFIX)
    left = await group.list_stored_keys(TEXT_PREFIX)
    await leader.close()
    relay.blocked = None
    await late
    await group.start(history).fetch_read_index()
    assert (len(left), len(history.get_texts(text.id for text in sent))) == (1, 150)


async def a_replica_stops_when_etcd_loses_a_batch(group: EtcdGroup) -> None:
    leader = await group.start_leader()
    await leader.append(make_received_batch("lost"))
    last = (await group.list_stored_keys(LOG_PREFIX))[-1]
    await group.gateway.call(TRANSACTION_PATH, build_transaction([group.gateway.keys.build_delete(last.key)]))
    with pytest.raises((Stopped, OutcomeUnknown), match="lost or rolled back the log"):
        await leader.append(make_received_batch("never"))
    with pytest.raises(Stopped, match="as a new group"):
        await anext(leader.follow_entries(Index(2)))
    with pytest.raises(Stopped, match="lost a part of the log"):
        await group.start().fetch_read_index()
    assert leader.get_status().role is ReplicaRole.STOPPED
    await until(lambda: leader.fence is None)
    assert len(await group.list_stored_keys(LOG_PREFIX)) == 1


async def a_ledger_of_another_log_is_refused(group: EtcdGroup) -> None:
    history = make_memory_history()
    solo = SoloLog(history, ReplicaId("solo"), lambda: group.now)
    await solo.claim_leadership()
    await solo.close()
    with pytest.raises(Stopped, match="no copy of the log"):
        await group.start(history).fetch_read_index()
    with pytest.raises(Misconfigured, match="another log"):
        await upload_log(history, group.address)
    group.address = replace(group.address, group="unknown")
    with pytest.raises(Stopped, match="has no log under /ecos/unknown/"):
        await group.start().claim_leadership()


@pytest.mark.long
@pytest.mark.parametrize(
    "story",
    [
        concurrent_appends_share_one_transaction,
        batch_is_committed_once_when_the_response_is_lost,
        append_with_unknown_outcome_commits_after_outage_but_refused_append_does_not,
        lagging_replica_catches_up_after_a_compaction,
        leadership_moves_on_handover_and_when_the_leader_closes,
        replaced_leader_is_notified_before_reading_the_next_term,
        a_restarted_leader_does_not_wait_for_its_old_lease,
        a_replaced_leader_is_not_confirmed,
        response_from_before_a_process_freeze_does_not_confirm_leadership,
        many_and_large_texts_are_replicated_but_oversized_batch_is_refused,
        the_next_leader_deletes_erased_texts,
        abandoned_staged_texts_are_deleted_and_uploaded_again,
        a_replica_stops_when_etcd_loses_a_batch,
        a_ledger_of_another_log_is_refused,
    ],
)
def test_etcd_engine_passes_replication_and_failover_scenario(etcd: EtcdCluster, story: Story) -> None:
    run_in_new_group(etcd, story)


@pytest.mark.long
def test_standalone_ledger_can_found_an_etcd_group_whose_copies_run_standalone_again(
    etcd: EtcdCluster, tmp_path: Path
) -> None:
    async def story(founder: Ledger, joiner: Ledger) -> None:
        clock = iter(range(10_000, 0, -1))
        solo = SoloLog(founder, ReplicaId("solo"), lambda: Instant(next(clock)))
        gone, *kept = make_texts(300)
        await solo.claim_leadership()
        await asyncio.gather(*(solo.append(make_received_batch("again", text)) for text in (gone, *kept)))
        await solo.claim_leadership()
        await solo.append([*make_erasure_batch(gone), *make_received_batch("many", *make_texts(120, 2))])
        await solo.close()
        joiner.write(Change(Vote(member=ReplicaId("replica-9"), group="ours")))
        async with open_etcd_group(etcd.address(), founder) as group:
            await upload_log(founder, group.address)
            leader = await group.start_leader(founder)
            for life in ("first", "second"):
                follower = group.start(joiner)
                await follower.append(make_received_batch(life))
                await follower.close()
            await leader.fetch_read_index()
        assert joiner.get_head() == founder.get_head()
        assert joiner.get_texts(text.id for text in (gone, *kept)).keys() == {text.id for text in kept}
        assert (joiner.get_vote().member, joiner.get_vote().group) == ("replica-9", "ours")
        alone = SoloLog(joiner, ReplicaId("solo"), lambda: Instant(1))
        assert (await alone.claim_leadership()).term == 4
        await alone.close()
        assert joiner.verify().is_valid

    with (
        Ledger(tmp_path / "a", ["received"], erases=codec.list_erased_texts) as founder,
        Ledger(tmp_path / "b", ["received"], erases=codec.list_erased_texts) as joiner,
    ):
        asyncio.run(story(founder, joiner))


def test_leader_steps_down_when_its_ledger_fails(etcd: EtcdCluster, tmp_path: Path) -> None:
    async def story(group: EtcdGroup) -> None:
        leader, history = await group.start_leader(ledger), make_memory_history()
        other = group.start(history)
        ledger._record_fault(OSError("disk full"))
        with pytest.raises(OutcomeUnknown, match="disk full"):
            await leader.append(make_received_batch("in etcd only"))
        await until(lambda: other.fence)
        assert list_received_keys(history) == ["in etcd only"]

    with Ledger(tmp_path / "ledger") as ledger:
        run_in_new_group(etcd, story)


@pytest.mark.long
def test_replica_with_hanging_disk_neither_keeps_nor_takes_leadership(etcd: EtcdCluster, tmp_path: Path) -> None:
    async def story(group: EtcdGroup) -> None:
        leader = await group.start_leader(ledger, replace(LONG_TIMEOUTS, timeout=2))
        with ledger._write_lock:
            other = group.start()
            await other.append(make_received_batch("not copied"))
            await until(lambda: other.fence)
            await other.close()
            await asyncio.sleep(1)
            assert (leader.fence, await group.list_stored_keys(LEADER_KEY)) == (None, [])
        await until(lambda: leader.fence)

    with Ledger(tmp_path / "ledger") as ledger:
        run_in_new_group(etcd, story)


def without_condition(nth: int) -> Any:
    real = Batch.build_conditions
    return lambda *given: [condition for n, condition in enumerate(real(*given)) if n != nth]


async def confirm_without_asking_etcd(self: EtcdElection, fence: object) -> None:
    if fence != self.fence:
        raise NotCommitted


async def unstage_without_deleting_texts(self: TextSweeper, listing: Any) -> None:
    await self._gateway.call(TRANSACTION_PATH, build_transaction([self._keys.build_delete(listing.key)]))


BUGS = {
    "no duplicate check": (
        (Batch, "build_conditions", without_condition(0)),
        batch_is_committed_once_when_the_response_is_lost,
    ),
    "appends to a damaged log": (
        (Batch, "build_conditions", without_condition(1)),
        a_replica_stops_when_etcd_loses_a_batch,
    ),
    "appends from far behind": (
        (Batch, "build_conditions", without_condition(2)),
        lagging_replica_catches_up_after_a_compaction,
    ),
    "confirms without asking": (
        (EtcdElection, "confirm_leadership", confirm_without_asking_etcd),
        a_replaced_leader_is_not_confirmed,
    ),
    "texts are not erased": ((EtcdEntry, "erased_texts", ()), the_next_leader_deletes_erased_texts),
    "abandoned texts stay": (
        (TextSweeper, "_delete_abandoned_texts", unstage_without_deleting_texts),
        abandoned_staged_texts_are_deleted_and_uploaded_again,
    ),
}


@pytest.mark.long
@pytest.mark.parametrize("bug", BUGS)
def test_etcd_scenario_fails_when_a_bug_is_injected(
    etcd: EtcdCluster, bug: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    planted, story = BUGS[bug]
    monkeypatch.setattr(*planted)
    monkeypatch.setattr("bot.cluster.etcd.mirror.POLL_INTERVAL_SECONDS", 3600)
    monkeypatch.setattr("bot.cluster.etcd.mirror.LogMirror.on_watch_event", lambda *_: None)
    with pytest.raises((AssertionError, pytest.fail.Exception, OutcomeUnknown, Stopped)):
        run_in_new_group(etcd, story)


def test_former_leader_can_append_webhooks_but_not_entries_bound_to_its_old_term(etcd: EtcdCluster) -> None:
    async def story(group: EtcdGroup) -> None:
        relay, history = await group.start_relay(), make_memory_history()
        old = await group.start_leader(history, relay=relay)
        own = [Proposal("done", "own", b"", term=old.get_status().term)]
        await old.append(own)
        relay.blocked = group.encode_put_prefix(HEAD_KEY)
        late, webhook = (asyncio.create_task(old.append(batch)) for batch in (own, make_received_batch("webhook")))
        await until(lambda: relay.lost)
        await group.start_leader()
        relay.blocked = None
        await webhook
        for refused in (late, old.append(own)):
            with pytest.raises(NoLeader, match="is over"):
                await refused
        assert len(history.find_entries_by_key("own")) == len(history.find_entries_by_key("webhook")) == 1

    run_in_new_group(etcd, story)
