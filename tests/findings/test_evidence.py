"""The evidence of a warning reaches only those who may read the code, and fits into a comment."""

from copy import replace

import pytest

from bot.basics.vocabulary import CommentId, RepoName, Visibility
from bot.config.dashboard import AnonymousAccess
from bot.dashboard.web import Dashboard
from bot.features.pulls.merging.findings.in_thread import render_warnings
from bot.findings.finding import Finding
from bot.findings.kinds import FindingKind
from bot.lab.sandbox import acts
from bot.orchestrator.say.audience import Audience
from bot.record.proof import ModelReview, ReviewObjection
from tests.dashboard.visitor import SETTINGS, Visitor, build_dashboard_parts
from tests.features.agents.runs.joint_harness import API, WEB
from tests.features.agents.runs.run_harness import PROFILE
from tests.features.pulls.merging.desk import MERGE_ENABLED_POLICY
from tests.findings import cases
from tests.findings.harness import WEAKENED, Night
from tests.findings.surfaces import tell
from tests.replica.harness import build_test_policy
from tests.state.harness import ISSUE, build_state

PLAN_OBJECTION = ReviewObjection("Nothing stores the cards.", "cards.py:1")
SECRETS = ("test_vat", "test_shop.py", "web_shop", "saved_patterns", "store.py", "stores the cards", "cards.py")
MAX_COMMENT_CHARS = 65_536


def start_night_with_secrets():
    """Return a night whose public plan may name the repository ``WEB``, about whose code there are doubts."""
    trust = build_test_policy(trust=[[f"gerivdb/{API}", f"gerivdb/{WEB}"]]).trust
    night = Night(replace(MERGE_ENABLED_POLICY, trust=trust))
    night.comment_and_settle("anna", night.plan, "/ecos track")
    night.push(cases.review_with())
    night.add(WEB)
    night.settle()
    review = ModelReview(PROFILE, findings=(cases.OBJECTION,))
    night.push(replace(WEAKENED, review=review, uncovered_folders=("web_shop",)))
    night.take()
    night.report(ModelReview(PROFILE, findings=(PLAN_OBJECTION,)))
    night.settle()
    return night


def make_private(night):
    night.act(acts.ChangeVisibility("anna", RepoName("gerivdb", WEB), Visibility.PRIVATE))
    night.settle()


def list_secrets(text):
    return [secret for secret in SECRETS if secret in text]


@pytest.mark.parametrize("is_private", [True, pytest.param(False, marks=pytest.mark.slow)])
def test_public_thread_warns_of_a_private_pull_request_without_the_evidence(is_private):
    night = start_night_with_secrets()
    if is_private:
        make_private(night)

    texts = (night.list_roll_up_texts(night.plan)[-1], tell(night, "/ecos plan"), tell(night, "/ecos merge"))

    for text in texts:
        assert list_secrets(text) == ([] if is_private else [*SECRETS])
        assert "worth a look" in text.lower()
        assert "together, and objects" in text
    assert "earlier tests no longer pass" in texts[-1]


@pytest.mark.parametrize("is_private", [True, pytest.param(False, marks=pytest.mark.slow)])
def test_viewer_who_may_not_read_the_code_gets_the_warnings_without_the_evidence(is_private):
    night = start_night_with_secrets()
    if is_private:
        make_private(night)
    settings = replace(SETTINGS, open=AnonymousAccess.EVERYTHING)
    visitor = Visitor(night, None, Dashboard(settings, build_dashboard_parts(night), b"key"))

    review = visitor.json(night.path)

    for text in (str(review), str(review["warnings"]), visitor.html(night.path)):
        assert list_secrets(text) == ([] if is_private else [*SECRETS])
        assert "earlier tests no longer pass" in text
        assert "together, and objects" in text
    assert list_secrets(f"{visitor.json(night.merge_path)} {visitor.html(night.merge_path)}") == []


@pytest.mark.slow
def test_viewer_who_does_not_see_a_repository_gets_no_warning_about_its_code():
    night = start_night_with_secrets()
    make_private(night)
    visitor = Visitor(night)

    for text in (str(visitor.json(night.path)), visitor.html(night.path)):
        assert list_secrets(text) == []
        assert "earlier tests no longer pass" not in text


@pytest.mark.parametrize("review_of", [None, ISSUE])
def test_warnings_about_hundreds_of_comments_fit_into_a_comment(review_of):
    state = build_state()
    readers = Audience(state, lambda _: None, "https://github.com", state.repositories[ISSUE.repo].snapshot, 0)
    comments = [
        Finding(FindingKind.UNANSWERED, ISSUE, comment=CommentId(number), login="anna", person_words=("Why? " * 200,))
        for number in range(1, 901)
    ]

    text = render_warnings(comments, readers, review_of=review_of)

    assert len(text) < MAX_COMMENT_CHARS // 2
    assert text.strip().endswith("more.")


def test_warnings_without_evidence_leave_their_room_to_that_of_the_others():
    state = build_state()
    readers = Audience(state, lambda _: None, "https://github.com", state.repositories[ISSUE.repo].snapshot, 0)
    question = Finding(FindingKind.QUESTION, ISSUE, agent_words=cases.QUESTION * 3)
    others = [Finding(FindingKind.UNANSWERED, ISSUE, comment=CommentId(number)) for number in range(1, 201)]

    assert question.agent_words in render_warnings([question, *others], readers)
