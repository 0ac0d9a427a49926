"""The merge's list and the review give one answer on whether the plan's reviewer objects, and to which commits."""

from copy import replace

import pytest

from bot.basics.vocabulary import Language, RepoId
from bot.features.agents.runs.plan_review.report import describe_plan_review
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.findings.kinds import FindingKind
from bot.lab.sandbox import acts
from bot.record.proof import ModelReview, ReviewFailure
from bot.state.feature_tables.plan_reviews import PLAN_REVIEWS
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.runs.run_harness import PROFILE
from tests.features.oversight.awareness.needs_harness import read_needs, view
from tests.findings.cases import OBJECTION, start_night
from tests.findings.surfaces import Surface, read_terminal

pytestmark = pytest.mark.slow
KIND = FindingKind.PLAN_REVIEWER_OBJECTS
OUTDATED = "Outdated: a model objected to earlier commits of this plan."


def start_with_outdated_objection():
    night = start_night(KIND)
    night.act_and_settle(acts.Push, "anna", night.pull, {"more.py": "pass"})
    return night


def read_objections(night):
    """Return the words of the review and of the merge's warning, once it is sure that both quote the objection."""
    report = night.describe()
    (warning,) = (row for row in night.ask(ListMerge(night.plan)).warnings if row.kind == KIND)
    assert [row.text for row in report.findings] == [row.quote for row in warning.details] == [OBJECTION.text]
    return report.words, warning.note


def read_brief(night):
    return "\n".join(describe_entry(entry, view(night)) for entry in read_needs(night))


def test_objection_says_that_it_is_outdated_only_after_a_push():
    night = start_night(KIND)
    assert not any("Outdated" in words for words in read_objections(night))

    night.act_and_settle(acts.Push, "anna", night.pull, {"more.py": "pass"})

    assert all(OUTDATED in words for words in read_objections(night))


def test_headline_says_whether_the_findings_are_outdated_and_whether_a_new_review_runs():
    night = start_night(KIND)
    assert "The plan's review has findings." in read_terminal(night)[Surface.PLAN_SUMMARY]
    night.act_and_settle(acts.Push, "anna", night.pull, {"more.py": "pass"})
    assert "The plan's review had findings about earlier commits." in read_terminal(night)[Surface.PLAN_SUMMARY]

    assert night.take()

    assert "The plan is being reviewed again." in read_terminal(night)[Surface.PLAN_SUMMARY]
    assert (
        night.describe().words == f"{OUTDATED} {PROFILE} is reviewing the plan again. A merge does not wait for that."
    )


def test_brief_has_one_parenthesis_that_follows_the_review_of_the_plan():
    night = start_night(FindingKind.REVIEWER_OBJECTS)
    night.add_dropped_issue()
    assert night.take()
    night.report(ModelReview(PROFILE, findings=(OBJECTION,)))
    assert f"(1 issue worth a look: {night.issue}; the plan's review has findings)" in read_brief(night)


def test_brief_says_whether_the_findings_are_outdated_and_whether_a_new_review_runs():
    night = start_with_outdated_objection()
    assert "the plan's review had findings about earlier commits)" in read_brief(night)

    assert night.take()

    assert "the plan is being reviewed again)" in read_brief(night)


def test_french_review_has_no_capital_after_a_colon():
    assert ": Un" not in start_with_outdated_objection().describe(Language.FRENCH).words


def test_objection_stays_until_a_later_review_has_a_result():
    night = start_with_outdated_objection()

    assert night.take()
    assert all(OUTDATED in words for words in read_objections(night))
    night.report(ModelReview(PROFILE, ReviewFailure.FAILED))
    assert all(OUTDATED in words for words in read_objections(night))
    assert "failed or was stopped" in night.describe().words

    night.wait(11 * MINUTE)
    assert night.take()
    night.report(ModelReview(PROFILE))
    assert night.describe().status == "nothing-found"
    assert KIND not in [row.kind for row in night.ask(ListMerge(night.plan)).warnings]


def test_kept_objection_is_hidden_from_those_who_may_not_read_what_its_reviewer_got():
    night = start_with_outdated_objection()
    night.take()
    plan = night.get_item_id(night.plan)
    reviews = PLAN_REVIEWS.of(night.state)
    assert reviews[plan].earlier_repos == (plan.repo,)

    reviews = reviews.set(plan, replace(reviews[plan], earlier_repos=(RepoId(404),)))
    state = replace(night.state, tables=night.state.tables.set(PLAN_REVIEWS.name, reviews))
    thread = replace(view(night), state=state, where=state.repositories[plan.repo].snapshot)

    assert describe_plan_review(plan, thread, Language.ENGLISH) is None
