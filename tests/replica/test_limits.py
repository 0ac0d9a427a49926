"""What has an end: how much is asked at once, how often it is tried, how large an entry is, where ecos may write."""

from collections import Counter

import pytest

from bot.errors import BrokenInvariant
from bot.github.writes.task import Task, WriteResult
from bot.lab.sandbox import acts
from bot.log.outcome import Stopped
from bot.orchestrator.act import action_worker
from bot.orchestrator.act.action_queue import ActionQueue
from bot.orchestrator.act.action_run import perform_task
from bot.orchestrator.decide import decision_worker
from bot.orchestrator.runtime.limits import Limits
from bot.orchestrator.say import replies
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.replies import render_reply
from bot.record.action import ActionId, Refresh, Reply
from bot.record.message import HelpShown, Message
from bot.record.payload import Decided, Done, Failed, Parked
from bot.state.fold import evolve, outbox
from bot.vocabulary import Duration, Instant
from tests.orchestrator.decide.test_commit import in_flight
from tests.replica.harness import ReplicaHarness, place
from tests.replica.virtual import Course


def parked(harness: ReplicaHarness) -> list[str]:
    return [one.reason for one in harness.payloads() if isinstance(one, Parked)]


def test_one_cause_gathered_for_at_a_time_is_slow_and_ends_the_same() -> None:
    harness = ReplicaHarness(Course(limits=Limits(gathering=1)))
    harness.flow()
    for where in ("WAZAA#29", "WAZAA#30", "ECOYSTEM#236"):
        harness.say("tom", where, "Depends on DevTools#162\n\n/ecos help")
    harness.flow()

    assert len(harness.links()) == 3
    assert [len(harness.said(one)) for one in ("WAZAA#29", "WAZAA#30", "ECOYSTEM#236")] == [1, 1, 1]


def test_what_is_superseded_again_and_again_is_parked(monkeypatch: pytest.MonkeyPatch) -> None:
    harness = ReplicaHarness(Course(limits=Limits(superseded=3)))
    harness.flow()
    monkeypatch.setattr(evolve, "are_reads_current", lambda *_: False)
    harness.say("tom", "WAZAA#29", "/ecos help")
    harness.flow()

    assert parked(harness) == ["superseded 3 times"]


def test_receipts_and_decisions_of_one_hub_never_overtake_each_other_on_a_slow_disk() -> None:
    """Each frame is mirrored, and each receipt changes the hub that the news of the next ones is decided on."""
    harness = ReplicaHarness(Course(commit=400))
    harness.flow()
    for nth in range(40):
        harness.open("anna", "Extension", f"Frame {nth}", "Part of: FLUENCE#20")
    harness.flow()

    decided = Counter(one.cause for one in harness.payloads() if isinstance(one, Decided))
    assert [cause for cause, times in decided.items() if times > 1] == []
    mirrored = [one for one in harness.payloads() if isinstance(one, Done) and one.details]
    assert (len(mirrored), parked(harness)) == (40, [])


def test_a_decision_too_large_for_an_entry_is_parked(monkeypatch: pytest.MonkeyPatch) -> None:
    harness = ReplicaHarness()
    harness.flow()
    monkeypatch.setattr(decision_worker, "MAX_ENTRY_BYTES", 100)
    harness.say("tom", "WAZAA#29", "/ecos help")
    harness.flow()

    assert parked(harness) == ["its decision is too large for one entry"]


def test_a_decision_that_cannot_be_folded_is_parked_and_never_in_the_log(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    harness = ReplicaHarness()
    harness.flow()
    monkeypatch.setattr(outbox, "enqueue", _breaks)
    harness.say("tom", "WAZAA#29", "/ecos help")
    harness.flow()

    assert parked(harness) == ["BrokenInvariant while deciding"]
    (waiting,) = harness.state.waiting
    decided = [one.cause for one in harness.payloads() if isinstance(one, Decided)]
    assert waiting not in decided


def test_a_text_that_cannot_be_made_is_given_up_and_nobody_waits_for_it(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def told(messages: tuple[Message, ...], audience: Audience) -> str:
        if any(isinstance(one, HelpShown) for one in messages):
            raise KeyError(29)
        return render_reply(messages, audience)

    harness = ReplicaHarness()
    harness.flow()
    monkeypatch.setattr(replies, "render_reply", told)
    harness.say("tom", "WAZAA#29", "/ecos help")
    harness.say("tom", "WAZAA#31", "/ecos status")
    harness.flow()

    given_up = [one.reason for one in harness.payloads() if isinstance(one, Failed)]
    assert given_up == ["KeyError on the way to the write; that is a mistake in ecos"]
    assert harness.said("WAZAA#29") == []
    assert len(harness.said("WAZAA#31")) == 1


def test_a_write_that_breaks_us_half_way_is_given_up_and_nobody_waits_for_it(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    async def performed(task: Task) -> WriteResult:
        ended = await perform_task(task)
        if isinstance(task.action, Reply) and task.action.item.number == 29:
            raise KeyError(29)
        return ended

    harness = ReplicaHarness()
    harness.flow()
    monkeypatch.setattr(action_worker, "perform_task", performed)
    harness.say("tom", "WAZAA#29", "/ecos help")
    harness.say("tom", "WAZAA#31", "/ecos status")
    harness.flow()

    (given_up,) = [one for one in harness.payloads() if isinstance(one, Failed)]
    assert given_up.uncertain, "it had written before it broke"
    assert len(harness.said("WAZAA#31")) == 1


def test_an_entry_of_the_log_that_cannot_be_folded_stops_the_replica(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    harness = ReplicaHarness(Course(commit=500))
    harness.flow()
    harness.say("tom", "WAZAA#29", "/ecos help")
    while not in_flight(harness):
        harness.step()
    monkeypatch.setattr(outbox, "enqueue", _breaks)

    with pytest.raises(BrokenInvariant):
        harness.flow()


def _breaks(*_: object) -> None:
    raise BrokenInvariant("two roll-ups in one state")


def test_what_waits_for_a_repository_that_goes_is_given_up_and_said() -> None:
    harness = ReplicaHarness()
    harness.flow()
    harness.say("tom", "partner/Shop#5", "/ecos help")
    while not harness.state.outbox:
        harness.step()
    harness.act(acts.Uninstall("anna", "partner"))
    harness.flow()

    given_up = [
        one for one in harness.payloads() if isinstance(one, Failed) and one.retry_at is None
    ]
    assert given_up
    assert any("see `ecos why" in warning for warning in harness.warnings)
    assert harness.said("partner/Shop#5") == []


@pytest.mark.long
def test_a_refresh_that_is_superseded_while_it_is_begun_leaves_one_right_comment() -> None:
    """The log is slower than the next decision: a newer refresh takes over before the older one wrote."""
    for pause in range(0, 1_200, 40):
        harness = ReplicaHarness(Course(commit=200))
        harness.flow()
        harness.say("tom", "WAZAA#29", "Depends on #31")
        harness.wait(pause)
        harness.act(acts.CloseIssue("tom", place("WAZAA#31").repo, 31))
        harness.flow(Duration(3_600_000))
        (shown,) = harness.shown("WAZAA#29")
        assert "closed" in shown
        assert harness.labels("WAZAA#29") == []


def test_a_refresh_that_is_superseded_while_it_is_taken_up_is_left_to_the_newer_one(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """Between the two others have their turn, and one of them may fold the newer decision."""
    taken = ActionQueue.take

    def take(self: ActionQueue, now: Instant) -> ActionId | None:
        found = taken(self, now)
        if found is not None and isinstance(harness.state.outbox[found].action, Refresh):
            late.append(found)
            return ActionId("superseded")
        return found

    late: list[ActionId] = []
    harness = ReplicaHarness()
    harness.flow()
    monkeypatch.setattr(ActionQueue, "take", take)
    harness.say("tom", "WAZAA#29", "Depends on FLUENCE#20")
    while not late:
        harness.step()
    monkeypatch.setattr(ActionQueue, "take", taken)
    harness.die()
    harness.flow()

    assert "FLUENCE" in str(harness.shown("WAZAA#29"))


def test_a_replica_that_stops_during_a_write_leaves_it_to_the_next(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    async def stopping(task: Task) -> WriteResult:
        raise Stopped("killed")

    harness = ReplicaHarness()
    harness.flow()
    harness.say("tom", "WAZAA#29", "/ecos help")
    with monkeypatch.context() as patch:
        patch.setattr(action_worker, "perform_task", stopping)
        with pytest.raises(Stopped):
            harness.flow()
    harness.die()
    harness.flow()

    assert len(harness.said("WAZAA#29")) == 1
