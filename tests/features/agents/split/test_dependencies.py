"""A split proposes dependencies between the issues that a plan already has."""

import pytest

from bot.basics.vocabulary import Permission
from bot.crews.port import Finished
from bot.crews.split_draft import ProposedDependency, Revision, SplitDraft, apply_revision
from bot.features.agents.split.dependency_check import advise_on_dependencies
from bot.features.agents.split_drafts import comment
from bot.lab.sandbox import acts
from bot.orchestrator.say.audience import Audience
from bot.record.draft import DraftAuthorKind
from bot.state.feature_tables.approvals import MIN_TIME_FROM_EDIT_TO_APPROVAL
from tests.features.agents.split.split_harness import HERE, WAZAA, SplitHarness
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

long = pytest.mark.long
COPY, COMPARE, DELETE = "WAZAA#32", "FLUENCE#21", "WAZAA#33"
LINES = f"- [ ] {COPY}\n- [ ] {COMPARE}\n- [ ] {DELETE}\n"
ORDERED = f"## Tasks (in order)\n\n{LINES}"


def plan_existing_issues(plan, *dependencies):
    """With ``dependencies``, a model proposes them."""
    finished = Finished((), DraftAuthorKind.CREW, proposal=SplitDraft((), (), dependencies=dependencies))
    world = SplitHarness(SimulationSettings(crew=lambda _: ((), finished))) if dependencies else SplitHarness()
    world.create_issue("anna", "WAZAA", "Copy the orders", "")
    world.create_issue("anna", "FLUENCE", "Compare both tables", "")
    world.create_issue("anna", "WAZAA", "Delete the old table", "")
    world.edit_body("anna", HERE, plan)
    world.tell("/ecos split")
    return world


def list_linked(world):
    waiting = (COPY, COMPARE, DELETE)
    return {
        (source, target)
        for source, relation, target in world.list_links()
        if relation == "depends-on" and source in waiting
    }


def list_rows(world):
    return [(*row.items, row.ticked) for row in comment.parse_dependencies(world.proposal().body)]


@pytest.mark.guard
def test_split_links_existing_issues_in_plan_order_where_the_approver_may_write_until_undone():
    world = plan_existing_issues(ORDERED)
    assert list_rows(world) == [(COMPARE, COPY, True), (DELETE, COMPARE, True)]
    world.act(acts.SetRole("anna", WAZAA, "tom", Permission.WRITE))
    world.wait(MIN_TIME_FROM_EDIT_TO_APPROVAL)

    assert "D1: You may not write" in world.tell("/ecos approve", by="tom")
    assert list_linked(world) == set()

    world.change(("[x] D1", "[ ] D1"), by="tom")
    assert "now depends on" in world.tell("/ecos approve", by="tom")
    assert list_linked(world) == {(DELETE, COMPARE)}

    assert "is removed" in world.tell("/ecos undo split")
    assert list_linked(world) == set()


@pytest.mark.parametrize(
    ("row", "reply"),
    [
        (f"{COPY} waits for {DELETE}", "D3: Its dependencies form a cycle"),
        pytest.param(f"{COPY} waits for {COPY}", "D3: Its dependencies form a cycle", marks=pytest.mark.long),
        pytest.param(f"{COPY} waits for {HERE}", "D3: Both must be open issues of this plan", marks=pytest.mark.long),
        (f"{COPY} waits for Vault#7", "D3: Both must be open issues of this plan"),
        (f"{COPY} waits for Vault#999", "D3: Both must be open issues of this plan"),
        pytest.param(f"{COPY} waits", "D3: Its line must name two issues", marks=pytest.mark.long),
    ],
)
def test_invalid_dependency_line_in_a_proposal_creates_no_links(row, reply):
    world = plan_existing_issues(ORDERED)
    world.change(("- [x] D1", f"- [x] D3 {row}\n- [x] D1"))

    assert reply in world.tell("/ecos approve")
    assert list_linked(world) == set()


def test_dependencies_proposed_by_a_model_are_validated_and_linked_once():
    proposed = (
        ProposedDependency(COMPARE, (COPY, "Vault#7"), "It reads the copy"),
        ProposedDependency(DELETE, (COMPARE,), "Ask @rita"),
        ProposedDependency(COPY, (DELETE,), ""),
    )
    world = plan_existing_issues(LINES, *proposed)

    text = world.proposal().body
    assert list_rows(world) == [(COMPARE, COPY, True), (DELETE, COMPARE, True)]
    assert "The model's reason: `It reads the copy`" in text
    assert not any(word in text for word in ("rita", "Vault"))
    assert "ecos left out 2 of the model's dependencies" in text
    assert "Written by a language model" in text
    assert "could see neither the code nor the comments" in text
    where = world.state.repositories[world.get_item_id(HERE).repo].snapshot
    audience = Audience(world.state, lambda _: None, "", where)
    advice = advise_on_dependencies(proposed, world.get_item_id(HERE), audience)
    assert [remark["key"] for remark in advice] == [COMPARE, COPY]

    world.change(("[x] D2", "[ ] D2"))
    world.tell("/ecos split merge nothing")
    assert list_rows(world) == [(COMPARE, COPY, True), (DELETE, COMPARE, False)]

    world.tell("/ecos approve")
    assert list_linked(world) == {(COMPARE, COPY)}
    world.tell("/ecos split")
    assert list_rows(world) == [(DELETE, COMPARE, True)]


def test_undo_split_closes_new_issues_but_keeps_a_dependency_a_person_stated_later():
    world = plan_existing_issues(f"{ORDERED}- [ ] Tell the customers\n")
    world.tell("/ecos approve")
    assert list_linked(world) == {(COMPARE, COPY), (DELETE, COMPARE)}
    world.edit_body("anna", DELETE, f"Depends on {COMPARE}")

    world.tell("/ecos undo split")

    assert list_linked(world) == {(DELETE, COMPARE)}
    assert [issue.open for issue in world.filed()] == [False]


@long
def test_split_links_issues_from_a_french_table_in_an_untracked_plan():
    world = SplitHarness()
    world.act(acts.WriteFile("anna", WAZAA, ".github/ecos.yml", "language: fr"))
    world.create_issue("anna", "WAZAA", "Copier", "")
    world.create_issue("anna", "FLUENCE", "Comparer", "")
    table = f"| Étape | Issue |\n|---|---|\n| A1 | {COPY} |\n| A2 | {COMPARE} |\n\nA1 -> A2"
    plan = world.create_issue("anna", "WAZAA", "Migration", table)
    world.run_until_idle()

    assert f"- [x] D1 `{COMPARE}` attend `{COPY}`" in world.tell("/ecos split", where=plan)
    world.tell("/ecos approve", where=plan)

    assert any("dépend maintenant de" in said for said in world.list_reply_texts(plan))
    assert list_linked(world) == {(COMPARE, COPY)}


def test_proposal_revision_replaces_only_the_dependencies_it_names():
    kept, old = ProposedDependency(COMPARE, (COPY,), ""), ProposedDependency(COPY, (DELETE,), "")
    new = ProposedDependency(COPY, (), "")

    revised = apply_revision(SplitDraft((), (), dependencies=(kept, old)), Revision((), dependencies=(new,)))

    assert revised.dependencies == (kept,)
