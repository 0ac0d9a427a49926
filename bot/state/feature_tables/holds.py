"""The tables of why an issue waits for a person: an agent asked a question, or agents kept giving the issue back."""

from typing import Any

from bot.basics.record import Record, replace
from bot.basics.vocabulary import HOUR, CommentId, Instant, IssueId, TextId
from bot.record.snapshots import Actor
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.model import State
from bot.state.tables import FeatureTable, prefer_new_item_row


class QuestionAnswer(Record):
    """The record that a person answered an agent's question, which ends the hold on the issue."""

    login: str
    """The person who ended the hold."""
    at: Instant
    comment: CommentId | None = None
    """The comment with the answer, or None if a release, a claim or a deletion ended the hold."""
    text: TextId | None = None
    by: Actor | None = None
    """Who has last written it. It is None after a request for a repair, which has a record of its own."""

    @property
    def author(self) -> Actor | None:
        """``by``, or the writer of a comment of whom an earlier release has recorded only ``login``."""
        return Actor.from_login(self.login) if self.by is None and self.comment else self.by


class AgentQuestion(Record):
    """A question that an agent asked about an issue. The issue is on hold until a person answers."""

    by: ClaimHolder
    at: Instant
    text: TextId
    not_planned: bool = False
    """Whether the question proposes to drop the issue."""
    comment: CommentId | None = None
    """The comment in which ecos posted the question, once it is posted."""
    answer: QuestionAnswer | None = None
    settled: bool = False
    """Whether the issue has been claimed or closed since."""
    recognised: bool = False
    """Whether ecos read the question back from its comment on GitHub."""
    unchanged_in: IssueId | None = None
    """The plan in whose shared run the agent found that the issue needs no change, which it asks to confirm."""
    foreign_head: str = ""
    """The commit up to which an answer lets a script replace a person's work on the issue's branch."""


def _merge_questions_after_transfer(
    old: tuple[AgentQuestion, ...], new: tuple[AgentQuestion, ...] | None
) -> tuple[AgentQuestion, ...]:
    """Return the questions of a transferred issue, followed by those of the new issue.

    The old questions lose their comment ids, since comments get new ids in a transfer.
    """
    return (*(replace(question, comment=None) for question in old), *(new or ()))


QUESTIONS = FeatureTable("questions", IssueId, tuple[AgentQuestion, ...], carried=_merge_questions_after_transfer)
"""For each issue, its questions, oldest first. Only the last one can be open."""
RELEASES = FeatureTable("releases", IssueId, tuple[Instant, ...], carried=prefer_new_item_row)
"""For each issue, when agents gave it back since a person last looked at it.

The times are recorded only if the policy sets ``max_releases``.
"""
HOLD_TABLES: tuple[FeatureTable[IssueId, Any], ...] = (QUESTIONS, RELEASES)


def find_unsettled_question(item: IssueId, state: State) -> AgentQuestion | None:
    """Return the question at ``item`` that is open, or whose answer nobody has acted on yet, or None if there
    is none.
    """
    questions = QUESTIONS.of(state).get(item)
    return questions[-1] if questions and not questions[-1].settled else None


def find_open_question(item: IssueId, state: State) -> AgentQuestion | None:
    """Return the question at ``item`` that still waits for an answer, or None if there is none."""
    question = find_unsettled_question(item, state)
    return question if question and question.answer is None else None


def find_unconfirmed_no_change(item: IssueId, state: State) -> AgentQuestion | None:
    """Return the open question by which an agent of a shared run says that ``item`` needs no change, if any.

    That run goes on as if the issue had joined. A person confirms by closing the issue, and any answer
    gives it back to an agent.
    """
    question = find_open_question(item, state)
    return question if question and question.unchanged_in else None


def find_newly_answered_issues(asker: ClaimHolder, state: State, now: Instant) -> tuple[set[IssueId], set[IssueId]]:
    """Return the issues whose question has an answer that nobody has acted on, as two sets.

    The first set has the issues that ``asker`` asked about, which it is offered first. The second has those
    that others asked about and that were answered within the last hour, which it is offered last.
    """
    own_issues = set[IssueId]()
    reserved_for_others = set[IssueId]()
    for item, questions in QUESTIONS.of(state).items():
        question = questions[-1]
        if question.answer is None or question.settled:
            continue
        if question.by.is_same(asker):
            own_issues.add(item)
        elif now - question.answer.at < HOUR:
            reserved_for_others.add(item)
    return own_issues, reserved_for_others


def list_excess_release_times(item: IssueId, state: State) -> tuple[Instant, ...]:
    """Return when an agent gave up on ``item``, if that happened so often that it waits for a person, and
    otherwise nothing.
    """
    max_releases = state.policy.agent_rules.max_releases
    times = RELEASES.of(state).get(item, ()) if max_releases else ()
    return times if max_releases and len(times) >= max_releases else ()
