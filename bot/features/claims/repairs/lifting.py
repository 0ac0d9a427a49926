"""Ends holds without an answer: when their cause is gone, or a person asks for a repair. Pure.

An answer allows a run as much time and money again. Lifting a hold does not.
"""

from collections.abc import Iterator

from bot.features.claims.facts import LapsesCleared, has_lapses
from bot.features.claims.hold_facts import QuestionAnswered, QuestionSettled, StopLifted
from bot.features.claims.repairs.counting import have_checks_recovered
from bot.record.kind import Fact
from bot.state.feature_tables.attempts import AGENT_RUNS, MOST_TURNS, Need, need_of
from bot.state.feature_tables.holds import Answer, open_question
from bot.state.feature_tables.repairs import causes, failures, issue_of
from bot.state.model import State
from bot.vocabulary import Instant, IssueId

SPENT = (Need.MINUTES, Need.DOLLARS)


def lift_needless_hold(pull: IssueId, state: State) -> tuple[Fact, ...]:
    """Withdraw the question that ecos asked about the run of the open ``pull``, if its cause is gone."""
    item = issue_of(pull, state)
    if item is None or not _is_cause_gone(item, pull, state):
        return ()
    return StopLifted(item), QuestionSettled(item)


def _is_cause_gone(item: IssueId, pull: IssueId, state: State) -> bool:
    need = need_of(item, state)
    if need is None or (run := AGENT_RUNS.of(state)[item]).pull != pull:
        return False
    if need is Need.REJECTED:
        return True
    if need is Need.TURNS and run.used.turns < MOST_TURNS:
        return True
    needs_work = causes(pull, state) or failures(pull, state)
    return need in (Need.TURNS, *SPENT) and not needs_work and have_checks_recovered(pull, state)


def lift_for_request(item: IssueId, login: str, state: State, now: Instant) -> Iterator[Fact]:
    """End each wait for a person, since ``login`` has said what to do."""
    if has_lapses(item, state):
        yield LapsesCleared(item)
    if need_of(item, state):
        yield StopLifted(item)
    if open_question(item, state):
        yield QuestionAnswered(item, Answer(login, now))
