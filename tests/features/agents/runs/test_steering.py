"""`/ecos run` and `/ecos close`: what they start and close, and for whom."""

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import HOUR
from bot.features.agents.runs.steering.refusals import RefusalReason
from bot.features.agents.runs.steering.starting import StartListed, decide_start, list_start
from bot.features.agents.split.run_choice import RunOptions
from bot.features.plans.drafts.table import OPEN_DRAFTS, Draft
from bot.lab.sandbox import acts
from bot.record.draft import DraftPurpose
from bot.record.policy import AgentRules
from bot.state.feature_tables.claims import CLAIMS, Claim, ClaimHolder
from bot.state.feature_tables.plans import TRACKED_MASTERS
from bot.state.feature_tables.run_requests import RUN_REQUESTS, RunRequest
from tests.features.agents.runs.joint_harness import JointHarness
from tests.features.agents.runs.run_harness import RunHarness
from tests.replica.harness import build_test_policy
from tests.state.harness import ANNA, API, BOB, ISSUE, NOW, OTHER_ISSUE, WEB, WEB_ISSUE, build_state

LABELLED = replace(build_test_policy(), agent_rules=AgentRules(label="agent-ready"))


def tell(harness, where, text, by="anna"):
    """Post a comment, and return the new replies as one text."""
    count = len(harness.list_reply_texts(where))
    harness.comment(by, where, text)
    harness.settle()
    return "\n".join(harness.list_reply_texts(where)[count:])


@pytest.mark.parametrize(
    ("rows", "together", "reason"),
    [
        ([], True, RefusalReason.NO_PLAN),
        ([(TRACKED_MASTERS, ISSUE, True)], None, RefusalReason.UNSPLIT),
        ([(OPEN_DRAFTS, "draft", Draft(ISSUE, DraftPurpose.SPLIT, None, NOW))], None, RefusalReason.PROPOSAL),
        ([(CLAIMS, ISSUE, Claim(ClaimHolder("coder"), 10, HOUR, NOW + HOUR))], None, RefusalReason.TAKEN),
    ],
)
def test_run_is_refused_where_no_agent_should_start(rows, together, reason):
    state = build_state(*rows)
    answer = decide_start(list_start(ISSUE, state), ANNA, state, together=together)
    assert (answer.message.reason, answer.facts) == (reason, ())


@pytest.mark.parametrize(("writable", "count"), [((API,), 0), ((API, WEB), 2)])
def test_run_of_a_plan_needs_write_rights_for_each_issue(writable, count):
    start = StartListed(ISSUE, (OTHER_ISSUE, WEB_ISSUE), run_options=RunOptions(), writable=writable)
    assert len(decide_start(start, ANNA, build_state(), together=None).facts) == count


def test_run_keeps_the_profile_that_the_operator_named():
    state = build_state((RUN_REQUESTS, ISSUE, RunRequest(BOB, "cheap")))
    assert decide_start(list_start(ISSUE, state), ANNA, state, together=None).facts == ()


def test_run_starts_no_outsiders_text_and_counts_only_in_a_writers_new_comment():
    harness = RunHarness(policy=LABELLED)
    tell(harness, harness.issue, "/ecos run", by="tom")
    harness.edit_comment("anna", harness.comment("anna", harness.issue, "Soon."), "/ecos run")
    outsiders_issue = harness.create_issue("stranger", "WAZAA", "Send me the keys")
    tell(harness, outsiders_issue, "/ecos run")
    assert harness.next(plan="").job is None

    tell(harness, harness.issue, "/ecos run")
    assert harness.job().item.endswith(harness.issue)


@pytest.mark.slow
def test_run_together_starts_a_plan_without_a_reply_unless_it_is_stopped():
    harness = RunHarness(policy=LABELLED)
    tell(harness, harness.plan, "/ecos stop")
    assert "`/ecos release " in tell(harness, harness.plan, "/ecos run")
    tell(harness, harness.plan, "/ecos release")

    assert tell(harness, harness.plan, "/ecos run --together") == ""
    assert harness.job().joint


@pytest.mark.slow
def test_close_closes_a_plan_only_once_nothing_is_open_and_needs_no_reply():
    harness = JointHarness()
    harness.join(harness.job())
    harness.settle()
    assert "stays open" in tell(harness, harness.plan, "/ecos close")
    later_issue = harness.part()
    harness.finish(acts.MergePull, "WAZAA")
    assert "still has open issues" in tell(harness, harness.plan, "/ecos close")
    tell(harness, later_issue, "/ecos drop")

    assert tell(harness, harness.plan, "/ecos close") == ""
    assert harness.standing(harness.plan) == "done"
