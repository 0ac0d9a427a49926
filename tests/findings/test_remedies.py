"""A finding leaves each surface when its cause has gone."""

import pytest

from bot.basics.vocabulary import Language
from bot.findings.kinds import FindingKind
from bot.lab.sandbox import acts
from bot.record.proof import ModelReview, SuiteCounts
from bot.runner_api.agent_tools import Answer
from tests.features.agents.runs.run_harness import PROFILE
from tests.findings import cases
from tests.findings.cases import start_night
from tests.findings.surfaces import (
    fetch_findings,
    read_surfaces,
    say_what_happened,
    tell,
)

pytestmark = pytest.mark.slow


def review_plan_again(night):
    night.repair(cases.review_with())
    night.take()
    night.report(ModelReview(PROFILE))


def delete_last_comment(night):
    comments = night.world.store.comments_on(night.get_item_id(night.pull))
    night.act(acts.DeleteComment("anna", comments[-1].id))


REMEDIES = {
    FindingKind.FEWER_TESTS: lambda night: night.repair(cases.check_with(after=SuiteCounts(3))),
    FindingKind.REVIEWER_OBJECTS: lambda night: night.repair(cases.review_with()),
    FindingKind.PLAN_REVIEWER_OBJECTS: review_plan_again,
    FindingKind.QUESTION: lambda night: night.ask(Answer(night.issue, "Up.")),
    FindingKind.UNANSWERED: delete_last_comment,
    FindingKind.REPAIR_DUE: cases.pass_build,
    FindingKind.SEEMS_DROPPED: lambda night: night.act_and_settle(acts.ReopenIssue, "anna", night.issues[-1]),
    FindingKind.MANUAL_STEP: lambda night: night.act_and_settle(acts.CloseIssue, "anna", night.issues[-1]),
    FindingKind.PLAN_FEEDBACK_PROPOSED: lambda night: tell(night, "/ecos reject"),
}


@pytest.mark.parametrize("kind", REMEDIES)
def test_finding_leaves_each_surface_when_its_cause_has_gone(kind):
    night = start_night(kind)
    finding = next(finding for finding in fetch_findings(night) if finding.kind is kind)
    sentence = say_what_happened(finding, night, Language.ENGLISH)

    REMEDIES[kind](night)
    night.settle()

    assert [surface for surface, text in read_surfaces(night).items() if sentence in text] == []
    assert kind not in {finding.kind for finding in fetch_findings(night)}
