"""Work that has ended, or was stopped, goes on only at the word of a named person."""

import pytest

from bot.lab.sandbox import acts
from tests.features.agents.runs.consent.harness import LaptopHarness
from tests.features.agents.runs.run_harness import WAZAA


@pytest.mark.parametrize("polls", [False, True], ids=["webhooks", "polling"])
@pytest.mark.parametrize(("by", "waits"), [("anna", False), ("sam", True)])
def test_reopened_issue_starts_only_at_the_word_of_a_named_person(polls, by, waits):
    harness = LaptopHarness(polls=polls)
    issue = harness.open_issue("anna", labelled_by="anna")
    number = harness.get_item_id(issue).number
    for act in (acts.CloseIssue("anna", WAZAA, number), acts.ReopenIssue(by, WAZAA, number)):
        harness.act(act)
        harness.settle()
    harness.stay_connected()
    assert (harness.start(), len(harness.list_notices(issue))) == ((None, 1) if waits else (issue, 0))

    harness.comment_and_settle("anna", issue, "/ecos run")
    assert harness.start() == issue


@pytest.mark.parametrize("is_plan", [False, True], ids=["issue", "plan"])
@pytest.mark.parametrize(("by", "waits"), [("anna", False), ("tom", True)])
def test_stopped_work_goes_on_only_at_the_word_of_a_named_person(is_plan, by, waits):
    harness = LaptopHarness()
    if is_plan:
        item = harness.create_issue("anna", "WAZAA", "Garden", "## Tasks\n\n- [ ] List the beds\n- [ ] Draw paths\n")
        for command in ("/ecos split", "/ecos approve"):
            harness.comment_and_settle("anna", item, command)
            harness.wait(180_000)
    else:
        item = harness.open_issue("anna", labelled_by="anna")
    harness.comment_and_settle("anna", item, "/ecos stop")
    harness.comment_and_settle(by, item, "/ecos release")
    harness.stay_connected()
    assert (harness.start() is None, len(harness.list_notices(item))) == (waits, waits)

    harness.comment_and_settle("anna", item, "/ecos run")
    assert harness.start()
