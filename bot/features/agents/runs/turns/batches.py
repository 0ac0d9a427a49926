"""Lets a batch go to one repository at a time, until its change has worked in one. Pure.

Only a running attempt makes the others wait. So an issue that needs no change, or that is held for a reason of its
own, leaves its place to the next.
"""

from collections import Counter

from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.turn import TurnCause
from bot.record.clients import MACHINE_FAULTS, AgentAttemptEnding
from bot.state.feature_tables.attempts import AGENT_RUNS, Run
from bot.state.feature_tables.batches import BATCH_ISSUES, Batch
from bot.state.feature_tables.holds import find_open_question
from bot.state.model import State

MAX_ALIKE_FAILURES = 3
_ENDINGS_WITH_CHANGE = (
    AgentAttemptEnding.PULL_REQUEST,
    AgentAttemptEnding.WORKFLOW_FILES,
    AgentAttemptEnding.AWAITS_APPROVAL,
)


def find_batch_obstacle(batch: Batch, state: State) -> TurnCause | None:
    """Return why no further issue of ``batch`` may begin, or None."""
    runs = select_deciding_runs(batch, state)
    if any(map(_has_made_change, runs.values())):
        return None
    if any(run.is_running for run in runs.values()):
        return TurnCause.FIRST_AHEAD
    failures = Counter(run.attempts[-1].ending for issue, run in runs.items() if _waits_for_answer(issue, state))
    return TurnCause.FAILED_ALIKE if max(failures.values(), default=0) >= MAX_ALIKE_FAILURES else None


def select_deciding_runs(batch: Batch, state: State) -> dict[IssueId, Run]:
    """Return one run of ``batch`` that has made the change, or else all its runs. A start reads no others."""
    runs = {}
    for issue in sorted(issue for issue, its_batch in BATCH_ISSUES.of(state).items() if its_batch == batch):
        run = AGENT_RUNS.of(state).get(issue)
        if run and _has_made_change(run):
            return {issue: run}
        if run and run.attempts:
            runs[issue] = run
    return runs


def _has_made_change(run: Run) -> bool:
    return run.pull is not None or any(attempt.ending in _ENDINGS_WITH_CHANGE for attempt in run.attempts)


def _waits_for_answer(issue: IssueId, state: State) -> bool:
    question = find_open_question(issue, state)
    return question is not None and question.unchanged_in is None


def is_left_behind(issue: IssueId, state: State) -> bool:
    """Return whether the repository of ``issue`` keeps failing, so that its batch is reviewed without it."""
    run = AGENT_RUNS.of(state).get(issue)
    if run is None or issue not in BATCH_ISSUES.of(state):
        return False
    endings = [attempt.ending for attempt in run.attempts if attempt.ending][-MAX_ALIKE_FAILURES:]
    return len(endings) == MAX_ALIKE_FAILURES and MACHINE_FAULTS.issuperset(endings)
