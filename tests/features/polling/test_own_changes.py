"""What a runner pushed, or ecos merged, is read without waiting for the repository's turn."""

from bot.features.claims.runs import arguments as runs
from bot.features.merging.arguments import RequestMerge
from bot.features.polling.schedule import PollSchedule
from bot.record.clients import AttemptEnding
from bot.vocabulary import HOUR, Instant
from tests.features.claims.runs.crew import start_polling
from tests.features.merging.desk import FIRST, Desk


def postpone_turns(harness, monkeypatch):
    monkeypatch.setattr(
        PollSchedule, "compute_next_items_poll", lambda _, after: Instant(after + HOUR)
    )
    harness.settle()


def test_a_pull_request_is_read_when_a_runner_reports_it(monkeypatch):
    harness = start_polling()
    postpone_turns(harness, monkeypatch)
    job = harness.job()
    harness.act(harness.opening(job))
    pull = harness.id("WAZAA#60")
    head = harness.world.store.issues[pull].branch.head
    delivered = runs.Delivered(branch="ecos/work", commit=head)

    harness.end(job, AttemptEnding.PULL_REQUEST, pull_request=60, delivered=delivered)
    harness.wait(5_000)
    assert harness.state.heads.get(pull) == head


def test_a_pull_request_is_read_when_ecos_has_merged_it(monkeypatch):
    desk = Desk(polls=True)
    desk.end_checks()
    desk.settle()
    postpone_turns(desk, monkeypatch)

    desk.ask(RequestMerge(FIRST, desk.list_shown(FIRST)))
    desk.settle()
    assert desk.list_merged() == [FIRST]
    assert not desk.state.items[desk.id(FIRST)].is_open_pull
