"""Has a failed workflow run once more when an agent finds nothing to fix. The functions are pure.

These rules mark the run, and ``features/pulls/ci`` starts it. If the agent reported its finding as a question, that
question is withheld until the new result is known, since nobody is needed if the workflow passes.
"""

from bot.basics.record import replace
from bot.basics.vocabulary import HOUR, Duration, Instant, IssueId
from bot.features.agents.claims.hold_facts import QuestionAsked, QuestionPosted
from bot.features.agents.claims.of_repairs.facts import RepairNoted
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.reruns import needs_person_to_rerun
from bot.record.action import Reply
from bot.record.kind import Fact
from bot.state.feature_tables.ci_runs import CheckFailureCause, RunObserved, blame_failure, list_failed_head_runs
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.repair_causes import format_failure_key, has_unrepaired_cause
from bot.state.feature_tables.repairs import WithheldQuestion, get_repair_state
from bot.state.model import State
from bot.work.status import is_open_issue_in_served_repo

MAX_WAIT_FOR_SECOND_RUN = Duration(2 * HOUR)
"""After this time the first failure counts again, since a second run that was cancelled has no result."""


def doubt_failures(item: IssueId, state: State, now: Instant) -> tuple[RunObserved, ...]:
    """Return the facts that ask for a second run of each failure with which the running repair of ``item`` began.

    A workflow gets only one such run on a commit.
    """
    claim = CLAIMS.of(state).get(item)
    if not (claim and claim.is_repairing and claim.pull):
        return ()
    pull = claim.pull
    handed = get_repair_state(pull, state).handed
    return tuple(
        RunObserved(pull, replace(run, doubted_at=now))
        for run in list_failed_head_runs(pull, state)
        if blame_failure(run) is CheckFailureCause.WORK and format_failure_key(run) in handed
        if not run.was_doubted and not needs_person_to_rerun(pull, run, state)
    )


def withhold_question(question: WithheldQuestion, pull: IssueId, state: State) -> Fact | None:
    """Return the fact that withholds ``question``, or None if the agent was given more than what runs again."""
    if has_unrepaired_cause(pull, state):
        return None
    return RepairNoted(pull, replace(get_repair_state(pull, state), withheld_question=question))


def find_second_run_deadline(pull: IssueId, state: State) -> Instant | None:
    """Return until when ``pull`` waits for a second run, or None if it waits for none."""
    runs = list_failed_head_runs(pull, state)
    times = [run.doubted_at for run in runs if blame_failure(run) is CheckFailureCause.DOUBTED]
    return Instant(max(times) + MAX_WAIT_FOR_SECOND_RUN) if times else None


def settle_second_runs(pull: IssueId, state: State, now: Instant) -> Decision:
    """End a wait for second runs that has lasted too long. After the wait, post or drop the withheld question."""
    failed_runs = list_failed_head_runs(pull, state)
    if deadline := find_second_run_deadline(pull, state):
        overdue = [run for run in failed_runs if run.doubted_at and deadline <= now]
        return Decision(
            tuple(RunObserved(pull, replace(run, doubted_at=Instant(0), was_doubted=True)) for run in overdue)
        )
    repair = get_repair_state(pull, state)
    question = repair.withheld_question
    if question is None:
        return EMPTY_DECISION
    cleared = RepairNoted(pull, replace(repair, withheld_question=None))
    still_fails = any(run.doubted_at or run.was_doubted for run in failed_runs)
    claim = CLAIMS.of(state).get(question.item)
    is_being_repaired = claim is not None and claim.is_repairing
    if not still_fails or is_being_repaired or not is_open_issue_in_served_repo(question.item, state):
        return Decision((cleared,))
    post = QuestionPosted(question.by, question.text, question.notified)
    asked = QuestionAsked(question.item, question.by, question.text)
    return Decision((cleared, asked), (Reply(question.item, (post,)),))
