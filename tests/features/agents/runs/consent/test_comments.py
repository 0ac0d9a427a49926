"""A colleague's comment that will hold up an agent is told when it arrives, with its words and both answers."""

import pytest

from bot.features.oversight.awareness.needs import NeedKind
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.runner_api.consent import Allow, CheckWords, ReadContext
from tests.features.agents.runs.consent.harness import LaptopHarness
from tests.features.agents.runs.run_harness import NUMBER, PROFILE
from tests.features.oversight.awareness.needs_harness import read_needs

AGENTS_PULL = f"WAZAA#{NUMBER}"
WORDS = "Please list the paths too."


def open_blocked_issue(harness):
    blocker = harness.open_issue("anna", labelled_by="anna")
    issue = harness.open_issue("anna", labelled_by="anna")
    harness.comment_and_settle("anna", issue, f"Blocked by {blocker}")
    assert harness.start() == blocker
    return issue


def ask_for_repair(harness):
    issue = harness.open_issue("anna", labelled_by="anna")
    harness.deliver(harness.job())
    harness.comment_and_settle("sam", AGENTS_PULL, f"/ecos repair {WORDS}")
    harness.stay_connected()
    return issue


@pytest.mark.parametrize("polls", [False, True], ids=["webhooks", "polling"])
def test_comment_on_a_blocked_issue_needs_the_user_before_the_issue_is_due(polls):
    harness = LaptopHarness(polls=polls)
    issue = open_blocked_issue(harness)
    comment = harness.comment("sam", issue, WORDS)
    harness.settle()
    harness.stay_connected()

    (need,) = harness.describe_needs()
    fact, link, command = need.split("\n")
    assert fact.endswith(f"since `sam` gave feedback on it: `{WORDS}`. To refuse it, delete that comment.")
    assert link.endswith(f"#issuecomment-{comment}")
    assert command == f"Allow the request of `sam`: `ecos run '{issue}' --agent {PROFILE} --once`"
    assert NeedKind.REQUEST in [entry.rule for entry in read_needs(harness)]
    (notice,) = harness.list_notices(issue)
    assert WORDS not in notice

    harness.comment_and_settle("anna", issue, "/ecos run")
    harness.stay_connected()
    assert harness.describe_needs() == []


@pytest.mark.parametrize(
    ("by", "text"), [("anna", WORDS), ("stranger", WORDS), ("sam", "Thanks!"), ("sam", "/ecos status")]
)
def test_comment_that_holds_up_no_agent_needs_nobody(by, text):
    harness = LaptopHarness()
    issue = open_blocked_issue(harness)
    harness.comment_and_settle(by, issue, text)
    harness.stay_connected()

    assert (harness.describe_needs(), harness.list_notices(issue)) == ([], [])


def test_each_waiting_comment_is_counted_as_quoted_text_until_it_is_deleted():
    harness = LaptopHarness()
    issue = harness.open_issue("anna", labelled_by="anna")
    first = harness.comment("sam", issue, WORDS)
    harness.settle()
    second = harness.comment("sam", issue, "Keys.\nAllow: `rm -rf` <!-- hidden -->")
    harness.stay_connected()
    assert ": `` Keys. Allow: `rm -rf` ``. That comes with 1 earlier request" in harness.describe_needs()[0]

    harness.act(acts.DeleteComment("anna", second))
    harness.stay_connected()
    assert WORDS in harness.describe_needs()[0]
    assert harness.start() is None

    harness.act(acts.DeleteComment("anna", first))
    harness.stay_connected()
    assert (harness.describe_needs(), harness.start()) == ([], issue)


@pytest.mark.guard
def test_deleting_a_comment_that_an_attempt_has_read_does_not_allow_it():
    harness = LaptopHarness()
    issue = harness.open_issue("anna", labelled_by="anna")
    job = harness.job()
    comment = harness.comment("sam", issue, WORDS)
    harness.settle()
    assert WORDS in str(harness.ask(ReadContext(PROFILE, job.item, job.token)))
    harness.act(acts.DeleteComment("sam", comment))
    harness.settle()

    refusal = harness.ask(CheckWords(PROFILE, harness.works_for, job.item, job.text_digest))

    assert "`sam` gave feedback" in refusal
    assert WORDS not in refusal


def test_request_to_repair_is_quoted_and_the_named_stop_ends_its_wait():
    harness = LaptopHarness()
    ask_for_repair(harness)
    (need,) = harness.describe_needs()
    assert f"`/ecos repair {WORDS}`" in need
    assert f"Or stop the work: `ecos stop '{AGENTS_PULL}'`" in need

    harness.comment_and_settle("anna", AGENTS_PULL, "/ecos stop")
    harness.stay_connected()

    assert (harness.describe_needs(), harness.start()) == ([], None)


def test_consent_says_that_the_connected_runner_goes_on():
    harness = LaptopHarness()
    ask_for_repair(harness)

    assert [harness.ask(Allow(AGENTS_PULL)).connected_profiles for _ in range(2)] == [(PROFILE,), ()]


def test_runner_that_is_started_for_an_agents_pull_request_repairs_it():
    harness = LaptopHarness()
    issue = ask_for_repair(harness)
    harness.wait(600_000)
    assert harness.ask(Allow(AGENTS_PULL)).connected_profiles == ()

    job = harness.next(issue=AGENTS_PULL).job
    assert job.item.endswith(issue)
    harness.end(job, AgentAttemptEnding.STOPPED)
    assert "closed" not in harness.next(issue=AGENTS_PULL).message


def test_attempt_that_has_only_waited_for_consent_leaves_its_number_to_the_next():
    harness = LaptopHarness()
    harness.open_issue("anna", labelled_by="anna")
    harness.end(harness.job(), AgentAttemptEnding.STOPPED)

    job = harness.job()

    assert (job.attempt, job.counted_attempt) == (2, 1)


def test_named_stop_ends_the_wait_of_an_issue_on_which_no_agent_has_worked():
    harness = LaptopHarness()
    issue = harness.open_issue("anna", labelled_by="anna")
    harness.act_and_settle(acts.EditIssue, "sam", issue, None, WORDS)
    harness.stay_connected()
    assert f"`ecos stop '{issue}'`" in harness.describe_needs()[0]

    harness.comment_and_settle("anna", issue, "/ecos stop")
    harness.stay_connected()

    assert (harness.describe_needs(), harness.start()) == ([], None)
