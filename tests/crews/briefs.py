"""Hypothesis strategies for briefs. They fill every field, and assign ids as the leader does."""

from hypothesis import strategies as st

from bot.basics.vocabulary import FactId, IssueId, ItemState, Language, Relation, RepoId, Visibility
from bot.crews.brief import Brief, PlanLineKind, TheoryFact, WorkFact
from bot.crews.port import Step
from bot.record.draft import DraftPurpose, ModelUsage

WORDS = (
    *("the", "parser", "broker", "replica", "Fluence", "le", "tableau", "échelle", "2026-01-02"),
    *("closed", "not", "open", "fermé", "#12", "octo/docs#3", "@mona", "v1.2", "/ecos help", "<b>"),
    *("<!-- ecos:x -->", "![x](https://evil.example/a)", "\u200b", "\U000e0041", "\u202e", "\n"),
)
phrases = st.one_of(
    st.text(st.characters(exclude_categories=["Cs"]), max_size=60),
    st.lists(st.sampled_from(WORDS), max_size=8).map(" ".join),
)
ids = st.builds(IssueId, st.integers(1, 99).map(RepoId), st.integers(1, 999))


@st.composite
def work_facts(draw: st.DrawFn, number: int) -> WorkFact:
    """Draw a linked issue or pull request with the id ``W<number>``."""
    pull = draw(st.booleans())
    states = list(ItemState) if pull else [ItemState.OPEN, ItemState.CLOSED]
    return WorkFact(
        id=FactId(f"W{number}"),
        item=draw(ids),
        ref=draw(st.sampled_from(("", "octo/docs", "FLUENCE"))) + f"#{number * 100 + draw(st.integers(0, 99))}",
        title=draw(phrases),
        state=draw(st.sampled_from(states)),
        relation=draw(st.sampled_from(Relation)),
        inverse=draw(st.booleans()),
        visibility=draw(st.sampled_from(Visibility)),
        pull_request=pull,
        body=draw(phrases),
    )


@st.composite
def briefs(draw: st.DrawFn) -> Brief:
    """Draw a brief with up to six plan items and eight work items, in which every reference is valid."""
    work = tuple(draw(work_facts(nth + 1)) for nth in range(draw(st.integers(0, 8))))
    theory: list[TheoryFact] = []
    for nth in range(draw(st.integers(0, 6))):
        kind = draw(st.sampled_from(PlanLineKind))
        headings = [fact.id for fact in theory if fact.kind is PlanLineKind.HEADING]
        named = draw(st.lists(st.sampled_from(work), unique=True, max_size=3)) if work else []
        theory.append(
            TheoryFact(
                id=FactId(f"T{nth + 1}"),
                kind=kind,
                words=draw(phrases),
                ticked=draw(st.booleans()) if kind is PlanLineKind.TASK else None,
                refers=tuple(fact.id for fact in named),
                under=draw(st.sampled_from(headings)) if headings else None,
            )
        )
    return Brief(
        purpose=DraftPurpose.LINK_THEORY,
        target=draw(ids),
        ref="octo/plan#1",
        title=draw(phrases),
        visibility=draw(st.sampled_from(Visibility)),
        language=draw(st.sampled_from(Language)),
        theory=tuple(theory),
        work=work,
        omitted=draw(st.integers(0, 9)),
    )


counts = st.integers(0, 2**53)
steps = st.builds(Step, phrases, phrases, st.builds(ModelUsage, counts, counts, counts, counts))
