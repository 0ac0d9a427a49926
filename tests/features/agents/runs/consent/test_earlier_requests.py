"""Whose request it is, if an earlier release has recorded it."""

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import CommentId, Instant, IssueId
from bot.features.agents.claims.holds import answers
from bot.record.clients import AgentAttemptEnding
from bot.record.snapshots import Actor
from bot.runner_api import agent_tools
from bot.state.feature_tables.consent import RequestKind, WorkRequest
from bot.state.feature_tables.holds import QuestionAnswer
from bot.state.feature_tables.repairs import Request
from bot.work.named_people import NamedPeople
from tests.features.agents.runs.consent.harness import LaptopHarness
from tests.features.agents.runs.run_harness import PROFILE


@pytest.mark.parametrize(("login", "waits"), [("anna", False), ("sam", True)])
def test_repair_of_which_an_earlier_release_has_kept_only_the_login_is_that_persons(login, waits):
    repair = Request("asked", Instant(1), written=Instant(1), login=login, comment=CommentId(7))
    request = WorkRequest(RequestKind.FEEDBACK, repair.asker, repair.written, IssueId(1, 2))

    assert bool(NamedPeople(Actor(5, "anna")).list_unallowed([request], lambda *_: False)) == waits


def test_account_that_once_had_the_users_login_is_not_the_user():
    assert not NamedPeople(Actor(5, "anna")).names(Actor(6, "anna"))


@pytest.mark.parametrize(("login", "starts"), [("anna", True), ("tom", False)])
def test_answer_of_which_an_earlier_release_has_kept_only_the_login_is_that_persons(monkeypatch, login, starts):
    monkeypatch.setattr(answers, "QuestionAnswer", lambda *fields: replace(QuestionAnswer(*fields), by=None))
    harness = LaptopHarness()
    issue = harness.open_issue("anna", labelled_by="anna")
    job = harness.job()
    harness.call(PROFILE, agent_tools.Ask(job.item, "Which beds?", job.token))
    harness.end(job, AgentAttemptEnding.ASKED)
    harness.settle()
    harness.comment_and_settle(login, issue, "All of them.")

    assert harness.start() == (issue if starts else None)
