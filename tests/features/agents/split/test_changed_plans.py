"""A second split of a plan that has changed since its issues were filed."""

import pytest

from bot.basics.vocabulary import Permission
from bot.features.agents.split_drafts import comment
from bot.lab.sandbox import acts
from bot.state.feature_tables.approvals import MIN_TIME_FROM_EDIT_TO_APPROVAL
from tests.features.agents.split.changed_plans_harness import FIRST, LAST, MIDDLE, PLAN
from tests.features.agents.split.split_harness import HERE, WAZAA, start_with_split_proposal

pytestmark = pytest.mark.slow

long = pytest.mark.long
MARK_OF_FILE = f"\n<!-- ecos:file {'0' * 20} {'0' * 20} 00000o -->"


def split_again_for_the_middle():
    world = start_with_split_proposal(PLAN)
    world.change(("[x] N2", "[ ] N2"))
    world.tell("/ecos approve")
    world.tell("/ecos split")
    return world


def test_second_split_makes_an_existing_issue_depend_on_a_new_issue_until_undone():
    world = split_again_for_the_middle()
    assert f"- [x] D1 `{LAST}` waits for `N1`" in world.proposal().body
    world.act(acts.SetRole("anna", WAZAA, "tom", Permission.WRITE))
    world.wait(MIN_TIME_FROM_EDIT_TO_APPROVAL)
    assert "N1: You may not write in the repository of" in world.tell("/ecos approve", by="tom")

    assert "now depends on" in world.tell("/ecos approve")
    assert (LAST, "depends-on", MIDDLE) in world.list_links()

    assert "is closed as not planned" in world.tell("/ecos undo split")
    assert (LAST, "depends-on", MIDDLE) not in world.list_links()


@long
def test_cyclic_dependency_on_a_new_issue_is_refused_until_unticked():
    world = split_again_for_the_middle()
    world.change((f"needs: {FIRST}", f"needs: {LAST}"))
    assert "D1: Its dependencies form a cycle" in world.tell("/ecos approve")

    world.change(("[x] D1", "[ ] D1"))
    assert "N1 is filed" in world.tell("/ecos approve")
    assert (LAST, "depends-on", MIDDLE) not in world.list_links()


@long
def test_new_plan_row_is_proposed_as_blocker_of_the_existing_issue_that_needs_it():
    world = start_with_split_proposal(PLAN)
    world.tell("/ecos approve")
    new_row = "| T10 | Limiter les essais | WAZAA | T1 | À faire |\n"
    world.edit_body("anna", HERE, PLAN.replace("| T2 | À", "| T2, T10 | À") + new_row + MARK_OF_FILE)

    proposal = world.tell("/ecos split")

    assert (LAST, "N1") in [row.items for row in comment.parse_dependencies(proposal)]
    assert "no longer match" not in proposal


def test_second_split_lists_open_issues_of_finished_cancelled_and_reworded_rows():
    world = start_with_split_proposal(PLAN)
    world.tell("/ecos approve")
    changed = PLAN.replace("- | À faire", "- | ✅ Terminé").replace("T1 | À faire", "T1 | Annulé")
    world.edit_body("anna", HERE, changed.replace("un reçu", "un ticket") + MARK_OF_FILE)

    proposal = world.tell("/ecos split")

    done, cancelled, reworded = proposal.split("\n- ")[1:]
    assert ("/ecos approve" in proposal, "/ecos reject" in proposal) == (False, True)
    assert "has nothing to approve" in world.tell("/ecos drafts")
    assert ("#32" in done, "is done" in done) == (True, True)
    assert ("#33" in cancelled, "as not planned" in cancelled) == (True, True)
    assert ("#21" in reworded, "`T3 Afficher un ticket`" in reworded) == (True, True)


@long
def test_new_plan_row_is_not_matched_to_the_issue_of_a_deleted_row():
    world = start_with_split_proposal(PLAN)
    world.tell("/ecos approve")
    changed = PLAN.replace("T3 | Afficher un reçu | FLUENCE | T2", "T4 | Limiter tout | WAZAA | -")
    world.edit_body("anna", HERE, changed + MARK_OF_FILE)

    proposal = world.tell("/ecos split")

    assert [issue.title for issue in comment.parse_split_draft(proposal).issues] == ["T4 Limiter tout"]
    assert "#21" in proposal.partition("no longer match")[2]


def test_second_split_of_unchanged_phases_with_plain_entries_finds_nothing_outdated():
    phases = "### Phase 1: Loans\n- Desk\n- Cards\n### Phase 2: Fines\n- Rates\n- Mail\n"
    phases += "## Screens\n### Phase 3: Forms\n#### 3.1 Desk\n- [ ] Lend\n"
    world = start_with_split_proposal(f"# Desk\n## Architecture\n{phases}{MARK_OF_FILE}")
    assert "N2 is filed" in world.tell("/ecos approve")

    assert "no longer match" not in world.tell("/ecos split")
