"""A draft has the text that its issue shows on GitHub now, although the next poll is not due."""

import pytest

from bot.basics.vocabulary import Duration
from bot.lab.sandbox.faults import FaultSchedule
from bot.record.inbound import TerminalCommandSubmitted
from bot.record.payload import Received
from tests.features.upkeep.polling.away_harness import fail_github_calls
from tests.features.upkeep.polling.harness import PollingHarness

PLAN = "WAZAA#29"
OLD_TASKS = "## Tasks\n- [ ] Paint the fence\n"
NEW_TASKS = "## Tasks\n- [ ] Water the tomatoes\n"


def start_with_old_tasks(faults=FaultSchedule()):
    harness = PollingHarness("anna", faults)
    harness.edit_body("anna", PLAN, OLD_TASKS)
    return harness.catch_up().catch_up()


def type_command(harness, command, issue):
    words = (*command.split(), "--issue", issue)
    harness.propose(Received(TerminalCommandSubmitted("root", words)), "terminal:1")


def read_proposal(harness, issue):
    (proposal,) = harness.catch_up().list_reply_texts(issue)
    return proposal


@pytest.mark.parametrize("command", ["docs --link-theory", "split"])
def test_draft_has_the_tasks_of_an_issue_that_was_just_opened(command):
    harness = PollingHarness("anna")
    issue = harness.create_issue("anna", "WAZAA", "Garden", NEW_TASKS)

    type_command(harness, command, issue)

    assert "Water the tomatoes" in read_proposal(harness, issue)


@pytest.mark.parametrize("command", ["docs --link-theory", "split"])
@pytest.mark.parametrize("list_lag", [0, 50_000])
def test_draft_has_no_task_that_was_just_deleted(command, list_lag):
    harness = start_with_old_tasks(FaultSchedule(stale_lists=Duration(list_lag)))
    harness.edit_body("anna", PLAN, NEW_TASKS)

    type_command(harness, command, PLAN)

    proposal = read_proposal(harness, PLAN)
    assert "Water the tomatoes" in proposal
    assert "Paint the fence" not in proposal


def test_draft_has_the_stored_text_while_polls_fail():
    harness = start_with_old_tasks()

    with fail_github_calls(path="/issues/comments", method="GET"), fail_github_calls(path="/issues/29", method="GET"):
        type_command(harness, "docs --link-theory", PLAN)
        harness.wait(60_000)
        assert harness.jobs

    assert "Paint the fence" in read_proposal(harness, PLAN)
