"""The agent of a repair gets the findings that the person saw, each with its origin."""

from copy import replace

import pytest

from bot.basics.vocabulary import RepoName, Visibility
from bot.findings.kinds import FindingKind
from bot.lab.sandbox import acts
from bot.record.clients import FEEDBACK_REASONS, ApiTokenGrant
from bot.record.proof import ModelReview, ReviewObjection
from bot.runner.prompts.task import AttemptSituation, render_prompt
from bot.runner_api import runs
from bot.runner_api.agent_tools import Context
from tests.features.agents.runs.head_tests.harness import FAILING, PULL, OwnPullHarness, report
from tests.features.agents.runs.joint_harness import API, WEB
from tests.features.agents.runs.run_harness import PROFILE
from tests.features.pulls.merging.desk import MERGE_ENABLED_POLICY
from tests.findings.cases import OBJECTION, review_with, start_night
from tests.findings.harness import SOUND, Night
from tests.replica.harness import build_test_policy

pytestmark = pytest.mark.slow
IN_API = ReviewObjection("The cards have no date.", f"{API}/1.py:1")
IN_WEB = ReviewObjection("The page reads secret_rate.", f"{WEB}/2.py:1")
NOWHERE = ReviewObjection("Nothing stores the cards.")


def ask_for_repair(harness, item, words="", **runner):
    """Return the job of the repair."""
    harness.comment_and_settle("anna", item, f"/ecos repair {words}")
    return harness.job(**runner)


def read_context(harness, job, item=None):
    grant = ApiTokenGrant(PROFILE, agent=True, instance="laptop-1", only=harness.get_item_id(job.item.split("/")[1]))
    return harness.run(harness.request(grant, Context(item or job.item, runs.MAX_CONTEXT_CHARS)))


def read_prompt(harness, job):
    situation = AttemptSituation(
        job.item, "main", is_repair=True, has_remarks=not FEEDBACK_REASONS.isdisjoint(job.needs_repair)
    )
    return render_prompt(situation, read_context(harness, job))


def start_night_with_plan_objections():
    """Return a night with work in ``API`` and in ``WEB``, which may name each other."""
    trust = build_test_policy(trust=[[f"gerivdb/{API}", f"gerivdb/{WEB}"]]).trust
    night = Night(replace(MERGE_ENABLED_POLICY, trust=trust))
    night.push(review_with())
    night.add(WEB)
    night.settle()
    night.push(review_with(findings=(OBJECTION,)))
    night.take()
    night.report(ModelReview(PROFILE, findings=(IN_API, IN_WEB, NOWHERE)))
    night.settle()
    return night


@pytest.mark.parametrize("words", ["", "Do what the reviewer says."])
@pytest.mark.parametrize(
    ("kind", "origin", "evidence"),
    [
        (FindingKind.REVIEWER_OBJECTS, "agent", f"> store.py:3\n> {OBJECTION.text}\n"),
        (FindingKind.BROKEN_FILES, "outsider", "> data/tax_rates.yml:3: found a tab\n"),
        (FindingKind.NEW_FAILURES, "outsider", "> test_vat\n"),
    ],
)
def test_prompt_of_a_repair_quotes_the_finding_under_its_origin(kind, origin, evidence, words):
    night = start_night(kind)

    prompt = read_prompt(night, ask_for_repair(night, night.pull, words))

    assert evidence in prompt.partition(f"### {kind}, {origin}, on gerivdb/{night.issue}\n")[2].partition("\n#")[0]


@pytest.mark.parametrize("issue_count", [0, 2])
def test_repair_of_a_persons_pull_request_gets_its_failing_tests_once(issue_count):
    harness = OwnPullHarness()
    issues = [harness.create_issue("anna", API, "A rate") for _ in range(issue_count)]
    harness.open_pull(body="\n".join(f"Closes gerivdb/{issue}" for issue in issues))
    report(harness, harness.wait_with_runner(60), FAILING)

    job = ask_for_repair(harness, PULL, plan=None)

    (finding,) = read_context(harness, job)["findings"]

    assert (finding["kind"], finding["on"], finding["origin"]) == ("new-failures", f"gerivdb/{PULL}", "outsider")
    assert "test_vat" in finding["text"]


@pytest.mark.parametrize(("target", "expected"), [("first", ["first"]), ("second", ["second"]), ("pull", None)])
def test_repair_of_a_joint_pull_request_gets_the_objections_to_what_it_names(target, expected):
    night = Night()
    night.push(review_with(findings=(ReviewObjection("first"),)))
    items = {"first": night.issue, "second": night.add(API), "pull": night.pull}
    night.settle()
    night.push(review_with(findings=(ReviewObjection("second"),)))

    findings = read_context(night, ask_for_repair(night, items[target]))["findings"]

    assert [(row["on"], row["text"].splitlines()[-1]) for row in findings] == [
        (f"gerivdb/{items[name]}", name) for name in expected or ("first", "second")
    ]


@pytest.mark.parametrize("kind", [FindingKind.REVIEWER_OBJECTS, FindingKind.PLAN_REVIEWER_OBJECTS])
@pytest.mark.parametrize("is_by_hand", [True, False])
def test_objection_is_left_out_after_a_later_commit(kind, is_by_hand):
    night = start_night(kind)
    assert OBJECTION.text in night.call("ada", Context(night.issue))["findings"][0]["text"]

    if is_by_hand:
        night.act_and_settle(acts.Push, "anna", night.pull, {"more.py": "pass"})
    else:
        night.repair(SOUND)

    assert night.call("ada", Context(night.issue))["findings"] == []


def test_repair_gets_the_objections_to_the_plan_unless_they_are_about_another_repository():
    night = start_night_with_plan_objections()

    prompt = read_prompt(night, ask_for_repair(night, night.pulls[API]))

    assert f"### plan-reviewer-objects, agent, on gerivdb/{night.plan}\n" in prompt
    assert [row for row in (IN_API, IN_WEB, NOWHERE, OBJECTION) if row.text in prompt] == [IN_API, NOWHERE]


@pytest.mark.guard
def test_agent_of_a_public_issue_gets_no_finding_that_may_quote_private_code():
    night = start_night_with_plan_objections()
    night.act(acts.ChangeVisibility("anna", RepoName("gerivdb", WEB), Visibility.PRIVATE))
    night.settle()

    job = ask_for_repair(night, night.pulls[API])

    assert read_context(night, job)["findings"] == []
    assert read_context(night, job, night.pulls[WEB])["findings"] == []


@pytest.mark.parametrize(("has_remarks", "is_from_new_bot"), [(False, True), (True, False)])
def test_prompt_has_no_findings_if_nobody_asked_or_the_bot_is_older(has_remarks, is_from_new_bot):
    finding = {"pull_request": "a/b#2", "on": "a/b#1", "kind": "reviewer-objects", "origin": "agent", "text": "No."}
    context = {"findings": [finding]} if is_from_new_bot else {}

    assert "## Findings" not in render_prompt(
        AttemptSituation("a/b#1", "main", is_repair=True, has_remarks=has_remarks), context
    )
