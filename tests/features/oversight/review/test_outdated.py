"""After a repair, the review's data and the terminal give only the newest summary and review as current."""

import pytest

from bot.basics.vocabulary import Language
from bot.cli.client.ledger import LedgerView
from bot.cli.plans.review import show_review
from bot.features.agents.runs.turns.live_facts import LiveFacts
from bot.features.oversight.review.builder import describe_review
from tests.findings.cases import OBJECTION, review_with
from tests.findings.harness import Night

pytestmark = pytest.mark.slow


def test_repair_outdates_the_summary_and_the_objections_before_it(capsys):
    night = Night()
    night.push(review_with(findings=(OBJECTION,)), summary="Only soup.")
    night.repair(review_with(), summary="Soup and cake.")

    audience = LedgerView(night.history, night.state).build_audience()
    review = describe_review(night.get_item_id(night.plan), audience, Language.ENGLISH, LiveFacts())
    show_review(review)

    rows = review.pull_requests[0].issues[0].deliveries
    assert [(row.has_outdated_summary, row.has_outdated_review) for row in rows] == [(True, True), (False, False)]
    printed = capsys.readouterr().out
    assert "Soup and cake." in printed
    assert "Only soup." not in printed
    assert OBJECTION.text not in printed


def test_only_the_decisions_of_the_newest_summary_stand():
    night = Night()
    night.push(review_with(), summary="DECISION: Leeks.\nDECISION: Salt.\n\nSoup.")
    night.repair(review_with(), summary="DECISION: Salt.\nDECISION: Onions.\n\nAnother soup.")
    night.repair(review_with(), summary="")

    audience = LedgerView(night.history, night.state).build_audience()
    review = describe_review(night.get_item_id(night.plan), audience, Language.ENGLISH, LiveFacts())

    decisions = [(row.agent_decision, row.is_from_repair) for row in review.decisions]
    assert decisions == [("Salt.", False), ("Onions.", True)]
