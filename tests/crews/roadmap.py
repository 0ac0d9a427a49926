"""A small sample brief for tests of crews.

The plan names the work of T1 itself, the title of W2 resembles T2, and W3 is unrelated.
"""

from bot.basics.vocabulary import DraftId, FactId, IssueId, ItemState, Language, Relation, RepoId, Visibility
from bot.crews.brief import Brief, PlanLineKind, TheoryFact, WorkFact
from bot.crews.port import CrewRequest, Step
from bot.crews.settings import UNBOUNDED
from bot.record.draft import DraftPurpose, ModelUsage

T1, T2, T3 = FactId("T1"), FactId("T2"), FactId("T3")
W1, W2, W3 = FactId("W1"), FactId("W2"), FactId("W3")
AMPLE_ALLOWANCE = ModelUsage(calls=24, tokens=200_000, millis=300_000, micros=UNBOUNDED)


def make_work_fact(fact: FactId, number: int, title: str, state: ItemState) -> WorkFact:
    return WorkFact(
        id=fact,
        item=IssueId(RepoId(2), number),
        ref=f"FLUENCE#{number}",
        title=title,
        state=state,
        relation=Relation.PART_OF,
        inverse=False,
        visibility=Visibility.PUBLIC,
    )


PLAN = Brief(
    purpose=DraftPurpose.LINK_THEORY,
    target=IssueId(RepoId(1), 29),
    ref="WAZAA#29",
    title="Roadmap {issue}",
    visibility=Visibility.PUBLIC,
    language=Language.ENGLISH,
    theory=(
        TheoryFact(T1, PlanLineKind.TASK, "Message bus", True, (W1,)),
        TheoryFact(T2, PlanLineKind.TASK, "Signed sessions", False),
        TheoryFact(T3, PlanLineKind.TASK, "Offline mode", False),
    ),
    work=(
        make_work_fact(W1, 20, "Message bus", ItemState.CLOSED),
        make_work_fact(W2, 21, "Sessions that are signed", ItemState.OPEN),
        make_work_fact(W3, 22, "Rename the logo", ItemState.OPEN),
    ),
)


def make_crew_job(*done: Step, allowance: ModelUsage = AMPLE_ALLOWANCE) -> CrewRequest:
    """Build a crew job for the sample plan, in which the steps ``done`` are already completed."""
    return CrewRequest(DraftId("0badcafe"), PLAN, done, allowance)
