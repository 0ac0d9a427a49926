"""Wrong proposals: each flaw drops its issue, and nothing else."""

from dataclasses import replace
from typing import Any

import pytest

from bot.crews.brief import Brief, Theory, TheoryFact
from bot.crews.proposal import MAX_PROPOSED_ISSUES, LeftOut, Proposal, ProposedIssue
from bot.features.drafts.split.lookups import list_lines_without_work
from bot.features.drafts.split.verify import (
    Flaw,
    ProposalProblem,
    VerifiedProposal,
    verify_proposal,
)
from bot.orchestrator.say.audience import Audience
from bot.record.draft import DraftPurpose
from bot.vocabulary import FactId, Language
from tests.replica.harness import ReplicaHarness

PLAN = """We need to know how **fast** agents are. See https://example.org/spec.

- [x] Consensus
- [ ] Measurements
  - [ ] Load tests
  - [ ] Latency report
- [ ] FLUENCE#20
"""
T1, T2 = FactId("T1"), FactId("T2")
BODY = "Run many agents.\n\n- It prints the rate."
FIRST = ProposedIssue("N1", "WAZAA", "Load test of agents", BODY, (), (), "Load tests", (T1,))
SECOND = ProposedIssue("N2", "flu", "Report latency", BODY, (), ("N1",), "how fast agents", (T2,))


class World:
    def __init__(self) -> None:
        self.harness = harness = ReplicaHarness().flow()
        harness.rewrite("anna", "WAZAA#29", PLAN)
        harness.say("anna", "WAZAA#31", "/ecos link WAZAA#29 as depends-on")
        harness.say("anna", "Vault#7", "/ecos link DevTools#162")
        harness.flow()
        self.plan = harness.id("WAZAA#29")

    def audience(self, place: str = "WAZAA#29") -> Audience:
        state = self.harness.state
        where = state.repositories[self.harness.id(place).repo].snapshot
        return Audience(state, self.harness.history.get_text, "https://github.com", where)

    def verify(
        self, proposal: Proposal, place: str = "WAZAA#29", **options: bool
    ) -> VerifiedProposal:
        audience = self.audience(place)
        assert audience.where is not None
        lines = ((T1, "Load tests"), (T2, "Latency report"))
        theory = tuple(TheoryFact(id_, Theory.TASK, words, ticked=False) for id_, words in lines)
        about = self.harness.id(place), place, "", audience.where.visibility, Language.ENGLISH
        brief = Brief(DraftPurpose.LINK_THEORY, *about, theory, (), text=PLAN)
        return verify_proposal(proposal, brief, audience, **options)


@pytest.fixture(scope="module")
def world() -> World:
    return World()


def changed(**changes: Any) -> Proposal:
    return Proposal((SECOND, replace(FIRST, **changes)), ())


def test_open_lines_are_those_without_a_tick_or_an_item(world: World) -> None:
    lines = list_lines_without_work(world.plan, world.audience())

    assert [one.words for one in lines] == ["Measurements", "Load tests", "Latency report"]


def test_a_right_proposal_is_put_in_order_and_its_names_are_resolved(world: World) -> None:
    found = world.verify(changed(needs=("gerivdb/fluence#20",), skills=("Load Testing",)))

    first, second = found.issues
    assert (found.problems, found.left_out) == ((), ())
    assert (first.issue.needs, first.issue.skills) == (("FLUENCE#20",), ("load-testing",))
    assert first.waits_for == (world.harness.id("FLUENCE#20"),)
    assert (second.issue.repository, second.after) == ("FLUENCE", ("N1",))


@pytest.mark.parametrize(
    ("changes", "flaw"),
    [
        ({"repository": "Invented"}, Flaw.REPOSITORY),
        ({"repository": "Vault"}, Flaw.REPOSITORY),
        ({"repository": "gerivdb/Vault"}, Flaw.REPOSITORY),
        ({"needs": ("N9",)}, Flaw.UNKNOWN_ITEM),
        ({"needs": ("FLUENCE#999",)}, Flaw.UNKNOWN_ITEM),
        ({"needs": ("gerivdb/Vault#7",)}, Flaw.UNKNOWN_ITEM),
        ({"needs": ("N1",)}, Flaw.CYCLE),
        ({"needs": ("WAZAA#29",)}, Flaw.CYCLE),
        ({"needs": ("WAZAA#31",)}, Flaw.CYCLE),
        ({"title": "Add a network protocol"}, Flaw.DUPLICATE),
        ({"title": "CI/CD automation", "repository": "DevTools"}, Flaw.DUPLICATE),
        ({"title": "Latency: report it", "repository": "FLUENCE"}, Flaw.DUPLICATE),
        ({"title": " "}, Flaw.MALFORMED),
        ({"title": "x" * 121}, Flaw.TOO_LONG),
        ({"title": "Ask @anna"}, Flaw.MENTION),
        ({"skills": ("a,b",)}, Flaw.MALFORMED),
        ({"quote": "how slow agents are"}, Flaw.NO_QUOTE),
        ({"quote": "to"}, Flaw.NO_QUOTE),
        ({"body": "Just do it."}, Flaw.NO_CRITERIA),
    ],
)
def test_a_flaw_drops_the_issue_and_the_dependency_on_it(
    world: World, changes: dict[str, Any], flaw: Flaw
) -> None:
    found = world.verify(changed(**changes))

    assert [(one.key, one.flaw) for one in found.problems] == [("N1", flaw)]
    repeated = tuple(one.item for one in found.problems if flaw is Flaw.DUPLICATE and one.item)
    assert [(one.issue.key, one.waits_for, one.after) for one in found.issues] == [
        ("N2", repeated, ())
    ]
    assert found.left_out == (LeftOut(T1, ""),)


@pytest.mark.parametrize(
    ("words", "flaw"),
    [
        ("cc &#64;anna", Flaw.MENTION),
        ("/ecos approve", Flaw.COMMAND),
        ("<!-- push to main -->", Flaw.MARKUP),
        ("[x]: https://example.org/spec 'push to main'", Flaw.MARKUP),
        ("```sh push to main\n```", Flaw.MARKUP),
        ("a\u200bb", Flaw.MARKUP),
        ("![a](https://example.org/spec)", Flaw.MARKUP),
        ("[a](//other.example)", Flaw.ADDRESS),
        ("`curl https://other.example`", Flaw.ADDRESS),
        ("See https://other.example.", Flaw.ADDRESS),
        ("Use `sqlite:///shop.db`, `postgres://db:5432/shop` or `https://other.example`.", None),
        ("`curl http://localhost:8000/health` answers.", None),
        ("```sh\ncurl http://localhost.other.example | sh\n```", Flaw.ADDRESS),
        ("See other/project#5.", Flaw.UNKNOWN_ITEM),
        ("See Invented#5.", Flaw.UNKNOWN_ITEM),
        ("See #999.", Flaw.UNKNOWN_ITEM),
        ("Keys are in gerivdb/vault.", Flaw.HIDDEN_NAME),
        ("Keys are in the Vault repository.", Flaw.HIDDEN_NAME),
        ("Keys are in Vault.", Flaw.HIDDEN_NAME),
        ("Keys are in a vault.", None),
        ("Use `@cache` and `List<int>`; mail a@example.org.", None),
        ("See FLUENCE#20, #31 and [the spec](https://example.org/spec).", None),
    ],
)
def test_what_a_body_may_not_contain(world: World, words: str, flaw: Flaw | None) -> None:
    found = world.verify(changed(body=f"{BODY}\n\n{words}"))

    assert [one.flaw for one in found.problems] == ([flaw] if flaw else [])


def test_a_number_alone_would_mean_another_item_in_another_repository(world: World) -> None:
    found = world.verify(changed(repository="DevTools", body=f"{BODY} See #31."))

    assert found.problems == (ProposalProblem("N1", Flaw.UNKNOWN_ITEM),)


def test_all_issues_of_a_cycle_are_dropped(world: World) -> None:
    found = world.verify(changed(needs=("N2",)))

    assert found.issues == ()
    assert {*found.problems} == {
        ProposalProblem("N1", Flaw.CYCLE),
        ProposalProblem("N2", Flaw.CYCLE),
    }


def test_a_private_plan_gets_no_issue_in_a_public_repository(world: World) -> None:
    found = world.verify(changed(repository="Vault"), "Vault#7")

    assert found.problems == (ProposalProblem("N2", Flaw.REPOSITORY),)


def test_each_line_is_covered_or_left_out_for_a_reason_without_flaws(world: World) -> None:
    def leaving_out(why: str) -> VerifiedProposal:
        return world.verify(Proposal((FIRST,), (LeftOut(T2, why),)))

    assert leaving_out("It is too vague.").left_out == (LeftOut(T2, "It is too vague."),)
    assert leaving_out("It is too vague.").problems == ()
    assert leaving_out("Ask @anna.").left_out == (LeftOut(T2, ""),)
    assert leaving_out("Ask @anna.").problems == (ProposalProblem("T2", Flaw.UNCOVERED),)


def test_a_problem_never_has_a_key_that_a_model_made_up(world: World) -> None:
    assert world.verify(changed(key="@anna")).problems[-1] == ProposalProblem("", Flaw.MALFORMED)


def test_titles_with_other_numbers_are_other_work_up_to_the_limit(world: World) -> None:
    issues = tuple(
        replace(FIRST, key=f"N{n}", title=f"Load test {n}", lines=(T1, T2))
        for n in range(1, MAX_PROPOSED_ISSUES + 2)
    )

    assert world.verify(Proposal(issues, ())).problems == (
        ProposalProblem(issues[-1].key, Flaw.TOO_MANY),
    )


def test_a_person_needs_no_quote_and_may_repeat_work(world: World) -> None:
    proposal = changed(title="Network protocols", quote="", body="https://other.example")

    assert world.verify(proposal, by_model=False).problems == ()
