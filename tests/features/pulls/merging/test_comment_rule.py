"""A comment is answered only once an agent that it concerns has finished with it in its prompt."""

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.features.pulls.merging.comments.rule import (
    Recipient,
    ThreadComment,
    ThreadKind,
    list_missed_recipients,
    list_standing_comments,
)
from bot.record.clients import AgentAttemptEnding as Ending
from bot.record.snapshots import Actor
from bot.state.feature_tables.comment_receipts import list_answering_attempts
from tests.features.agents.runs.booking_harness import build_attempt

ANNA, TOM = Actor(1, "anna"), Actor(2, "tom")
COMMENT = ThreadComment(id=7, by=TOM, at=100, body="In kilograms.")
GOT = frozenset({COMMENT.version})
FIRST, SECOND = (Recipient(IssueId(1, number), created_at=0, address=IssueId(1, number)) for number in (1, 2))


def end(ending, time=1, **fields):
    return build_attempt(ending=ending, time=time, **fields)


@pytest.mark.parametrize(
    ("attempts", "answers"),
    [
        ([end(Ending.PULL_REQUEST)], True),
        ([end(Ending.REPLIED)], True),
        ([end(None)], False),
        ([end(Ending.PULL_REQUEST, time=0)], False),
        ([end(Ending.PULL_REQUEST, broke_off=True)], False),
        ([end(Ending.CRASHED), end(Ending.PULL_REQUEST, time=0)], False),
        ([end(Ending.PUSH_FAILED)], False),
        ([end(Ending.PUSH_FAILED), end(Ending.PULL_REQUEST, time=0)], True),
        ([end(Ending.BUG_AFTER_WORK), end(Ending.PULL_REQUEST, time=0)], True),
        ([end(Ending.ASKED)], True),
        ([end(Ending.ASKED), end(None)], False),
        ([end(Ending.ASKED, repairs=("repair-requested",))], False),
    ],
)
def test_attempt_answers_only_if_its_agent_finished_and_its_result_arrived(attempts, answers):
    assert (attempts[0] in list_answering_attempts(attempts)) == answers


@pytest.mark.parametrize(
    ("kind", "second", "missed"),
    [
        (ThreadKind.PULL, {}, [FIRST, SECOND]),
        (ThreadKind.PULL, {"delivered": GOT}, []),
        (ThreadKind.PLAN, {"delivered": GOT}, [FIRST]),
        (ThreadKind.PLAN, {"address": None}, [FIRST]),
        (ThreadKind.PLAN, {"delivered": GOT, "delivered_on_request": GOT}, []),
        (ThreadKind.PLAN, {"delivered": GOT, "created_at": 101}, []),
    ],
)
def test_comment_on_a_plan_is_not_answered_by_the_next_issue_alone(kind, second, missed):
    assert list_missed_recipients(COMMENT, kind, [FIRST, replace(SECOND, **second)]) == missed


def test_edited_comment_is_unanswered_again():
    informed = [replace(FIRST, delivered=GOT)]
    assert list_missed_recipients(replace(COMMENT, body="In grams."), ThreadKind.ISSUE, informed) == informed


def test_later_comments_answer_nothing_in_the_work_of_a_runner():
    own = ThreadComment(id=8, by=ANNA, at=101, body="And round it.")
    report = replace(own, id=9, has_words=False, is_agent_report=True)
    assert list_standing_comments([COMMENT, own, report], None) == [COMMENT, own]


def test_approval_withdraws_earlier_comments_but_not_those_of_its_own_review():
    on_line = replace(COMMENT, id=8, review=9)
    approval = replace(on_line, id=9, approves=True)
    assert list_standing_comments([COMMENT, on_line, approval], None) == [on_line, approval]
