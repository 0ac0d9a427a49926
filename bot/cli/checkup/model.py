"""Asks the model one small question, in the same way as a draft does. The question has no text of any repository."""

import asyncio
from dataclasses import replace

from bot.cli.checkup.finding import Finding, ok, warn
from bot.crews.answers import parse_matched_pairs
from bot.crews.brief import Brief, Pair, Theory, TheoryFact, WorkFact
from bot.crews.port import Finished, Job, Step
from bot.crews.settings import CrewSettings
from bot.crews.shell import CrewPool
from bot.features.drafts.texts import explain_crew_fault
from bot.record.draft import CrewFault, DraftPurpose
from bot.system.event_loop import new_event_loop
from bot.vocabulary import (
    DraftId,
    FactId,
    IssueId,
    ItemState,
    Language,
    Relation,
    RepoId,
    Visibility,
)

_RIGHT = Pair(FactId("T2"), FactId("W1"))
_QUESTION = Brief(
    purpose=DraftPurpose.LINK_THEORY,
    target=IssueId(RepoId(1), 1),
    ref="shop#1",
    title="Roadmap",
    visibility=Visibility.PUBLIC,
    language=Language.ENGLISH,
    theory=(
        TheoryFact(FactId("T1"), Theory.TASK, "Export invoices as PDF"),
        TheoryFact(_RIGHT.theory, Theory.TASK, "Let customers sign in"),
    ),
    work=(
        WorkFact(
            id=_RIGHT.work,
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


def asked(settings: CrewSettings, about: str, name: str) -> Finding:
    """``name``: how the finding calls the model."""
    model = replace(settings.model, attempts=1, record=None)
    with asyncio.Runner(loop_factory=new_event_loop) as runner:
        step = runner.run(_first_step(replace(settings, model=model, background=False)))
    if isinstance(step, Finished):
        why = explain_crew_fault(step.fault or CrewFault.UNANSWERED)
        error = str(step.trouble).removeprefix("matching: ")
        return warn(about, f"{name} failed a small question: {why}. The error: {error}")
    took = f"in {step.spent.millis / 1000:.1f} s"
    if parse_matched_pairs(step.answer) != {_RIGHT}:
        return warn(
            about, f"{name} answered a small question {took}, but wrongly: use a larger model"
        )
    return ok(about, f"{name} answered a small question correctly {took}")


async def _first_step(settings: CrewSettings) -> Step | Finished:
    """The matcher's answer, or why there is none. The run is stopped before the reviewer's call."""
    pool = CrewPool(settings)
    steps = list[Step]()

    def stepped(step: Step) -> None:
        steps.append(step)
        run.cancel()

    job = Job(DraftId("00000000"), _QUESTION, allowance=settings.run)
    run = asyncio.create_task(pool.run(job, stepped))
    try:
        await asyncio.wait({run})
    finally:
        await pool.close()
    return steps[0] if steps else run.result()
