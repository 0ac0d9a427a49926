"""A pull request that a runner pushed or that ecos merged is read without waiting for the repository's next poll."""

from bot.features.merging.arguments import RequestMerge
from bot.features.polling.schedule import PollSchedule
from bot.features.runs import arguments as runs
from bot.record.clients import AgentAttemptEnding
from bot.vocabulary import HOUR, Instant
from tests.features.merging.desk import FIRST, MergeHarness
from tests.features.runs.run_harness import start_polling


def postpone_turns(harness, monkeypatch):
    monkeypatch.setattr(
        PollSchedule, "compute_next_items_poll", lambda _, after: Instant(after + HOUR)
    )
    harness.settle()


def test_pull_request_reported_by_a_runner_is_fetched_before_the_next_poll(monkeypatch):
    harness = start_polling()
    postpone_turns(harness, monkeypatch)
    job = harness.job()
    harness.act(harness.build_open_pull_act(job))
    pull = harness.id("WAZAA#60")
    head = harness.world.store.issues[pull].branch.head
    delivered = runs.PushedWork(branch="ecos/work", commit=head)

    harness.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=60, delivered=delivered)
    harness.wait(5_000)
    assert harness.state.heads.get(pull) == head


def test_pull_request_merged_by_ecos_is_fetched_before_the_next_poll(monkeypatch):
    desk = MergeHarness(polls=True)
    desk.end_checks()
    desk.settle()
    postpone_turns(desk, monkeypatch)

    desk.ask(RequestMerge(FIRST, desk.list_shown(FIRST)))
    desk.settle()
    assert desk.list_merged() == [FIRST]
    assert not desk.state.items[desk.id(FIRST)].is_open_pull
