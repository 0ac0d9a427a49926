"""Why an issue waits for a person: an agent's question, or that agents kept giving it back."""

from typing import Any

from bot.frozen import dataclass, replace
from bot.state.feature_tables.claims import Holder
from bot.state.model import State
from bot.state.tables import FeatureTable, unless_newer
from bot.vocabulary import HOUR, CommentId, Instant, IssueId, TextId


@dataclass(frozen=True, slots=True)
class Answer:
    """The person ``login`` ended the hold: by ``comment``, or else by a release, a claim or a deletion."""

    login: str
    at: Instant
    comment: CommentId | None = None
    text: TextId | None = None


@dataclass(frozen=True, slots=True)
class Question:
    """``not_planned``: it proposes to drop the issue. ``comment``: ecos's, once it is posted.

    ``settled``: the issue was claimed or closed since. ``recognised``: it was read from its comment.
    """

    by: Holder
    at: Instant
    text: TextId
    not_planned: bool = False
    comment: CommentId | None = None
    answer: Answer | None = None
    settled: bool = False
    recognised: bool = False


def _carried(old: tuple[Question, ...], new: tuple[Question, ...] | None) -> tuple[Question, ...]:
    """Comments get new ids in a transfer."""
    return (*(replace(question, comment=None) for question in old), *(new or ()))


QUESTIONS = FeatureTable("questions", IssueId, tuple[Question, ...], carried=_carried)
"""The oldest first. Only the last can be open."""
RELEASES = FeatureTable("releases", IssueId, tuple[Instant, ...], carried=unless_newer)
"""When agents gave the issue back since a person last looked. It is kept only with ``max_releases``."""
HOLDS: tuple[FeatureTable[IssueId, Any], ...] = (QUESTIONS, RELEASES)


def last_question(item: IssueId, state: State) -> Question | None:
    """The one that is open, or whose answer nobody has acted on yet."""
    questions = QUESTIONS.of(state).get(item)
    return questions[-1] if questions and not questions[-1].settled else None


def open_question(item: IssueId, state: State) -> Question | None:
    question = last_question(item, state)
    return question if question and question.answer is None else None


def answered_for(asker: Holder, state: State, now: Instant) -> tuple[set[IssueId], set[IssueId]]:
    """The issues with a new answer: those that ``asker`` gets first, and those of others, last for an hour."""
    own = set[IssueId]()
    others = set[IssueId]()
    for item, questions in QUESTIONS.of(state).items():
        question = questions[-1]
        if question.answer is None or question.settled:
            continue
        if question.by.is_same(asker):
            own.add(item)
        elif now - question.answer.at < HOUR:
            others.add(item)
    return own, others


def excess_releases(item: IssueId, state: State) -> tuple[Instant, ...]:
    """The times at which ``item`` was given back, if they are so many that it waits for a person."""
    most = state.policy.agent_rules.max_releases
    times = RELEASES.of(state).get(item, ()) if most else ()
    return times if most and len(times) >= most else ()
