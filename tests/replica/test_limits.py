"""The limits of a replica: concurrent lookups, retries, the size of a log entry, and where ecos may write."""

from collections import Counter

import pytest

from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import Duration, Instant
from bot.github.writes.task import WriteResult, WriteTask
from bot.lab.sandbox import acts
from bot.log.errors import Stopped
from bot.orchestrator.act import action_worker
from bot.orchestrator.act.action_queue import ActionQueue
from bot.orchestrator.act.action_run import perform_task
from bot.orchestrator.decide import decision_worker
from bot.orchestrator.runtime.limits import ReplicaLimits
from bot.orchestrator.say import replies
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.replies import render_reply
from bot.record.action import ActionId, RefreshItemAspect, Reply
from bot.record.message import HelpShown, Message
from bot.record.payload import Decided, Done, Failed, Parked
from bot.state.fold import evolve, outbox
from tests.orchestrator.decide.commit_harness import count_uncommitted_decisions
from tests.replica.harness import ReplicaHarness, parse_issue_name
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow


def parked(harness: ReplicaHarness) -> list[str]:
    return [payload.reason.partition(", at ")[0] for payload in harness.list_payloads() if isinstance(payload, Parked)]


def test_all_events_are_handled_when_data_is_fetched_for_only_one_event_at_a_time() -> None:
    harness = ReplicaHarness(SimulationSettings(limits=ReplicaLimits(gathering=1)))
    harness.run_until_idle()
    for where in ("WAZAA#29", "WAZAA#30", "ECOYSTEM#236"):
        harness.comment("tom", where, "Depends on DevTools#162\n\n/ecos help")
    harness.run_until_idle()

    assert len(harness.list_links()) == 3
    assert [len(harness.list_reply_texts(where)) for where in ("WAZAA#29", "WAZAA#30", "ECOYSTEM#236")] == [1, 1, 1]


def test_event_is_parked_when_its_decision_is_superseded_too_often(monkeypatch: pytest.MonkeyPatch) -> None:
    harness = ReplicaHarness(SimulationSettings(limits=ReplicaLimits(superseded=3)))
    harness.run_until_idle()
    monkeypatch.setattr(evolve, "are_reads_current", lambda *_: False)
    harness.comment("tom", "WAZAA#29", "/ecos help")
    harness.run_until_idle()

    assert parked(harness) == ["superseded 3 times"]


@pytest.mark.long
def test_many_sub_issues_of_one_parent_are_each_decided_once_despite_slow_commits() -> None:
    """Each sub-issue is mirrored to GitHub, and each receipt changes the parent on which later decisions depend."""
    harness = ReplicaHarness(SimulationSettings(commit=400))
    harness.run_until_idle()
    for nth in range(40):
        harness.create_issue("anna", "Extension", f"Frame {nth}", "Part of: FLUENCE#20")
    harness.run_until_idle()

    decided = Counter(payload.cause for payload in harness.list_payloads() if isinstance(payload, Decided))
    assert [cause for cause, times in decided.items() if times > 1] == []
    mirrored = [payload for payload in harness.list_payloads() if isinstance(payload, Done) and payload.details]
    assert (len(mirrored), parked(harness)) == (40, [])


def test_decision_too_large_for_a_log_entry_is_parked(monkeypatch: pytest.MonkeyPatch) -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    monkeypatch.setattr(decision_worker, "MAX_ENTRY_BYTES", 100)
    harness.comment("tom", "WAZAA#29", "/ecos help")
    harness.run_until_idle()

    assert parked(harness) == ["its decision is too large for one entry"]


def test_decision_that_cannot_be_applied_to_the_state_is_parked_and_never_logged(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    monkeypatch.setattr(outbox, "enqueue", _breaks)
    harness.comment("tom", "WAZAA#29", "/ecos help")
    harness.run_until_idle()

    assert parked(harness) == ["BrokenInvariant while deciding"]
    (waiting,) = harness.state.waiting_causes
    decided = [payload.cause for payload in harness.list_payloads() if isinstance(payload, Decided)]
    assert waiting not in decided


def test_reply_that_fails_to_render_is_abandoned_without_blocking_other_replies(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def told(messages: tuple[Message, ...], audience: Audience) -> str:
        if any(isinstance(message, HelpShown) for message in messages):
            raise KeyError(29)
        return render_reply(messages, audience)

    harness = ReplicaHarness()
    harness.run_until_idle()
    monkeypatch.setattr(replies, "render_reply", told)
    harness.comment("tom", "WAZAA#29", "/ecos help")
    harness.comment("tom", "WAZAA#31", "/ecos status")
    harness.run_until_idle()

    given_up = [payload.reason for payload in harness.list_payloads() if isinstance(payload, Failed)]
    assert given_up == ["KeyError on the way to the write; that is a mistake in ecos"]
    assert harness.list_reply_texts("WAZAA#29") == []
    assert len(harness.list_reply_texts("WAZAA#31")) == 1


def test_write_that_raises_midway_is_abandoned_as_uncertain_without_blocking_others(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    async def performed(task: WriteTask) -> WriteResult:
        ended = await perform_task(task)
        if isinstance(task.action, Reply) and task.action.item.number == 29:
            raise KeyError(29)
        return ended

    harness = ReplicaHarness()
    harness.run_until_idle()
    monkeypatch.setattr(action_worker, "perform_task", performed)
    harness.comment("tom", "WAZAA#29", "/ecos help")
    harness.comment("tom", "WAZAA#31", "/ecos status")
    harness.run_until_idle()

    (given_up,) = [payload for payload in harness.list_payloads() if isinstance(payload, Failed)]
    assert given_up.uncertain, "it had written before it broke"
    assert len(harness.list_reply_texts("WAZAA#31")) == 1


def test_log_entry_that_cannot_be_applied_to_the_state_stops_the_replica(monkeypatch: pytest.MonkeyPatch) -> None:
    harness = ReplicaHarness(SimulationSettings(commit=500))
    harness.run_until_idle()
    harness.comment("tom", "WAZAA#29", "/ecos help")
    while not count_uncommitted_decisions(harness):
        harness.step()
    monkeypatch.setattr(outbox, "enqueue", _breaks)

    with pytest.raises(BrokenInvariant):
        harness.run_until_idle()


def _breaks(*_: object) -> None:
    raise BrokenInvariant("two roll-ups in one state")


def test_pending_write_is_abandoned_with_a_warning_when_the_app_is_uninstalled() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.comment("tom", "partner/Shop#5", "/ecos help")
    while not harness.state.outbox:
        harness.step()
    harness.act(acts.Uninstall("anna", "partner"))
    harness.run_until_idle()

    given_up = [
        payload for payload in harness.list_payloads() if isinstance(payload, Failed) and payload.retry_at is None
    ]
    assert given_up
    assert any("see `ecos why" in warning for warning in harness.warnings)
    assert harness.list_reply_texts("partner/Shop#5") == []


@pytest.mark.long
def test_rollup_refresh_superseded_as_it_starts_leaves_one_up_to_date_comment() -> None:
    """The log is slower than the next decision: a newer refresh takes over before the older one wrote."""
    for pause in range(0, 1_200, 40):
        harness = ReplicaHarness(SimulationSettings(commit=200))
        harness.run_until_idle()
        harness.comment("tom", "WAZAA#29", "Depends on #31")
        harness.wait(pause)
        harness.act(acts.CloseIssue("tom", parse_issue_name("WAZAA#31").repo, 31))
        harness.run_until_idle(Duration(3_600_000))
        (shown,) = harness.list_roll_up_texts("WAZAA#29")
        assert "closed" in shown
        assert harness.list_labels("WAZAA#29") == []


def test_rollup_is_still_written_when_a_refresh_is_superseded_as_it_is_dequeued(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """Other tasks run between dequeuing and starting the refresh, and one of them may apply the newer decision."""
    taken = ActionQueue.take

    def take(self: ActionQueue, now: Instant) -> ActionId | None:
        found = taken(self, now)
        if found is not None and isinstance(harness.state.outbox[found].action, RefreshItemAspect):
            late.append(found)
            return ActionId("superseded")
        return found

    late: list[ActionId] = []
    harness = ReplicaHarness()
    harness.run_until_idle()
    monkeypatch.setattr(ActionQueue, "take", take)
    harness.comment("tom", "WAZAA#29", "Depends on FLUENCE#20")
    while not late:
        harness.step()
    monkeypatch.setattr(ActionQueue, "take", taken)
    harness.crash_and_restart()
    harness.run_until_idle()

    assert "FLUENCE" in str(harness.list_roll_up_texts("WAZAA#29"))


def test_write_interrupted_by_a_shutdown_is_done_once_after_the_restart(monkeypatch: pytest.MonkeyPatch) -> None:
    async def stopping(task: WriteTask) -> WriteResult:
        raise Stopped("killed")

    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.comment("tom", "WAZAA#29", "/ecos help")
    with monkeypatch.context() as patch:
        patch.setattr(action_worker, "perform_task", stopping)
        with pytest.raises(Stopped):
            harness.run_until_idle()
    harness.crash_and_restart()
    harness.run_until_idle()

    assert len(harness.list_reply_texts("WAZAA#29")) == 1
