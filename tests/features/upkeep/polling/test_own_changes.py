"""What a runner pushed, and what ecos filed, closed or merged, is read without waiting for the next slow poll."""

import pytest

from bot.basics.vocabulary import DAY, HOUR, Instant, RepoName
from bot.features.pulls.merging.request.arguments import RequestMerge
from bot.features.upkeep.polling.own_changes import find_repository_of_item_change
from bot.features.upkeep.polling.schedule import PollSchedule
from bot.github.port import Call
from bot.orchestrator.runtime.limits import PollingSettings
from bot.record.clients import AgentAttemptEnding
from bot.record.inbound import TerminalCommandSubmitted
from bot.record.payload import Received
from bot.runner_api import runs
from tests.features.agents.runs.run_harness import start_polling
from tests.features.agents.split.changed_plans_harness import LAST, PLAN
from tests.features.agents.split.split_harness import HERE
from tests.features.pulls.merging.desk import FIRST, MergeHarness
from tests.features.upkeep.polling.harness import PollingHarness

pytestmark = pytest.mark.slow


def postpone_turns(harness, monkeypatch):
    monkeypatch.setattr(PollSchedule, "compute_next_items_poll", lambda _, after: Instant(after + HOUR))
    harness.settle()


def test_pull_request_reported_by_a_runner_is_fetched_before_the_next_poll(monkeypatch):
    harness = start_polling()
    postpone_turns(harness, monkeypatch)
    job = harness.job()
    harness.act(harness.build_open_pull_act(job))
    pull = harness.get_item_id("WAZAA#60")
    head = harness.world.store.issues[pull].branch.head
    delivered = runs.PushedWork(branch="ecos/work", commit=head)

    harness.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=60, delivered=delivered)
    harness.wait(5_000)
    assert harness.state.head_commits.get(pull) == head


def test_pull_request_merged_by_ecos_is_fetched_before_the_next_poll(monkeypatch):
    desk = MergeHarness(polls=True)
    desk.end_checks()
    desk.settle()
    postpone_turns(desk, monkeypatch)

    desk.ask(RequestMerge(FIRST, desk.list_shown(FIRST)))
    desk.settle()
    assert desk.list_merged() == [FIRST]
    assert not desk.state.items[desk.get_item_id(FIRST)].is_open_pull


def test_issue_filed_in_a_quiet_repository_is_known_within_seconds():
    laptop = PollingHarness("anna", polling=PollingSettings(quiet=HOUR))
    laptop.sleep(2 * DAY)
    laptop.edit_body("anna", HERE, PLAN)
    laptop.catch_up()

    for words in (("split", HERE), ("approve",)):
        laptop.propose(Received(TerminalCommandSubmitted("anna", words)), f"terminal:{laptop.now}")
        laptop.wait(20_000)

    assert laptop.get_item_id(LAST) in laptop.world.store.issues
    assert laptop.get_item_id(LAST) in laptop.state.items


@pytest.mark.parametrize(
    ("method", "path", "body", "counts"),
    [
        ("POST", "issues", {"title": "New"}, True),
        ("PATCH", "issues/7", {"state": "closed"}, True),
        ("PUT", "pulls/7/merge", {"sha": "abc"}, True),
        ("GET", "issues", None, False),
        ("PATCH", "issues/7", {"body": "A ticked box"}, False),
        ("POST", "issues/7/comments", {"body": "A roll-up"}, False),
        ("PATCH", "issues/comments/7", {"body": "A roll-up"}, False),
    ],
)
def test_only_filing_closing_and_merging_make_a_repository_active(method, path, body, counts):
    call = Call(None, method, f"/repos/noor/core/{path}", body=body)

    assert find_repository_of_item_change(call) == (RepoName("noor", "core") if counts else None)
