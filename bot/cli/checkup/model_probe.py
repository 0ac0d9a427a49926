"""Tests the language model with one small question, asked in the same way as for a draft.

The question contains no text of any repository.
"""

import asyncio
from copy import replace

from bot.basics.vocabulary import DraftId, FactId, IssueId, ItemState, Language, Relation, RepoId, Visibility
from bot.cli.checkup.diagnosis import Diagnosis, report_ok, report_warning
from bot.crews.answers import parse_matched_pairs
from bot.crews.brief import Brief, PlanLineKind, PlanWorkPair, TheoryFact, WorkFact
from bot.crews.port import CrewRequest, Finished, Step
from bot.crews.run_budget import add_budget_advice
from bot.crews.settings import CrewSettings
from bot.crews.shell import CrewPool
from bot.features.plans.drafts.texts import explain_crew_fault
from bot.record.draft import CrewFault, DraftPurpose, ModelUsage
from bot.system.event_loop import new_event_loop

_CORRECT_MATCH = PlanWorkPair(FactId("T2"), FactId("W1"))
_TEST_QUESTION = Brief(
    purpose=DraftPurpose.LINK_THEORY,
    target=IssueId(RepoId(1), 1),
    ref="shop#1",
    title="Roadmap",
    visibility=Visibility.PUBLIC,
    language=Language.ENGLISH,
    theory=(
        TheoryFact(FactId("T1"), PlanLineKind.TASK, "Export invoices as PDF"),
        TheoryFact(_CORRECT_MATCH.theory, PlanLineKind.TASK, "Let customers sign in"),
    ),
    work=(
        WorkFact(
            id=_CORRECT_MATCH.work,
            item=IssueId(RepoId(1), 2),
            ref="shop#2",
            title="Add the login with a password",
            state=ItemState.OPEN,
            relation=Relation.PART_OF,
            inverse=False,
            visibility=Visibility.PUBLIC,
        ),
    ),
)


def probe_model(settings: CrewSettings, subject: str, model_name: str, left_today: ModelUsage) -> Diagnosis:
    """Ask the model the test question, and return a diagnosis on whether it answered correctly.

    ``model_name`` is the name by which the diagnosis calls the model. No call may cost more than ``left_today``.
    """
    allowance = settings.run.cap_at(left_today)
    model = replace(settings.model, attempts=1, record=None)
    with asyncio.Runner(loop_factory=new_event_loop) as runner:
        step = runner.run(_run_first_crew_step(replace(settings, model=model, background=False), allowance))
    if isinstance(step, Finished):
        reason = explain_crew_fault(step.fault or CrewFault.UNANSWERED)
        error = str(step.trouble).removeprefix("matching: ")
        if step.fault is CrewFault.UNPAID:
            shortage = add_budget_advice(error, allowance, settings.run)
            return report_warning(subject, f"{model_name} was not asked, or not again after a bad answer: {shortage}")
        return report_warning(subject, f"{model_name} failed a small question: {reason}. The error: {error}")
    duration_text = f"in {step.spent.millis / 1000:.1f} s"
    if parse_matched_pairs(step.answer) != {_CORRECT_MATCH}:
        return report_warning(
            subject, f"{model_name} answered a small question {duration_text}, but wrongly: use a larger model"
        )
    return report_ok(subject, f"{model_name} answered a small question correctly {duration_text}")


async def _run_first_crew_step(settings: CrewSettings, allowance: ModelUsage) -> Step | Finished:
    """Run a crew on the test question, and return the matcher's answer, or the result that says why there is none.

    The crew is stopped before the reviewer calls the model.
    """
    pool = CrewPool(settings)
    steps = list[Step]()

    def record_step_and_stop(step: Step) -> None:
        steps.append(step)
        crew_task.cancel()

    request = CrewRequest(DraftId("00000000"), _TEST_QUESTION, allowance=allowance)
    crew_task = asyncio.create_task(pool.run(request, record_step_and_stop))
    try:
        await asyncio.wait({crew_task})
    finally:
        await pool.close()
    return steps[0] if steps else crew_task.result()
