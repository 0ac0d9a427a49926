"""Whose comment or form answers an agent's question."""

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import Permission
from bot.features.agents.claims.hold_facts import AnswerSubmitted, LinesCounted, NoChangeConfirmed
from bot.features.agents.claims.holds.answers import track_answers
from bot.record.inbound import CommentWritten
from bot.record.policy import Agent
from bot.record.snapshots import Actor, CommentSnapshot, Source
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.feature_tables.holds import QUESTIONS, AgentQuestion, find_open_question
from tests.state.harness import (
    ANNA,
    API,
    BOB,
    BOT,
    INSTALLATION,
    ISSUE,
    NOW,
    OTHER_ISSUE,
    apply_facts,
    build_situation,
    build_state,
)

QUESTION = AgentQuestion(ClaimHolder("coder"), NOW, "question", comment=3)
AGENTS_ACCOUNT = Actor(4, "machine-user")
ROLES = {(person, API): Permission.TRIAGE for person in (ANNA, BOT, AGENTS_ACCOUNT)} | {(BOB, API): Permission.READ}


def build_asking_state(**fields):
    agent = Agent("helper", bot=AGENTS_ACCOUNT.login)
    return build_state((QUESTIONS, ISSUE, (replace(QUESTION, **fields),)), agents=(agent,))


def is_answered_by(inbound, state):
    decision = track_answers(inbound, build_situation(state, ROLES, [LinesCounted(1)]))
    return find_open_question(ISSUE, apply_facts(state, decision.facts)) is None


@pytest.mark.parametrize(
    ("author", "editor", "question", "is_answered"),
    [
        (ANNA, ANNA, {}, True),
        (BOB, BOB, {}, False),
        (ANNA, BOB, {}, False),
        (BOB, ANNA, {}, False),
        (BOT, BOT, {}, False),
        (AGENTS_ACCOUNT, AGENTS_ACCOUNT, {}, False),
        (ANNA, ANNA, {"not_planned": True}, False),
        (ANNA, ANNA, {"comment": 5}, False),
        (ANNA, ANNA, {"comment": None, "at": NOW + 999}, True),
        (ANNA, ANNA, {"comment": None, "at": NOW + 1_000}, False),
    ],
)
def test_comment_answers_only_if_it_is_later_and_all_its_writers_are_people_with_rights(
    author, editor, question, is_answered
):
    state = build_asking_state(**question)
    source = Source("delivery", INSTALLATION, state.repositories[API].snapshot, editor)
    written = CommentWritten(source, state.items[ISSUE], CommentSnapshot(4, author, "answer", NOW, NOW))
    assert is_answered_by(written, state) is is_answered


def test_no_form_answers_a_proposal_to_drop_the_issue():
    assert not is_answered_by(AnswerSubmitted(ISSUE, ANNA, "question", "answer"), build_asking_state(not_planned=True))


@pytest.mark.parametrize(
    ("by", "unchanged_in", "is_closed"), [(ANNA, OTHER_ISSUE, True), (BOB, OTHER_ISSUE, False), (ANNA, None, False)]
)
def test_confirmation_closes_only_an_issue_that_was_found_to_need_no_change(by, unchanged_in, is_closed):
    situation = build_situation(build_asking_state(unchanged_in=unchanged_in), ROLES)
    assert bool(track_answers(NoChangeConfirmed(ISSUE, by, "question"), situation).actions) is is_closed
