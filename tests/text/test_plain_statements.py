"""Plain ways to name a parent or a blocker are statements, and words that only look like them are not."""

import pytest

from bot.orchestrator.inputs.text_parsing import parse_content
from tests.text.spelt import GRAMMAR, said

ADDRESS = "https://github.com/o/gear/issues/1"


@pytest.mark.parametrize(
    "text",
    [
        "Phase 2 of the epic (#1)",
        "Phase 2 of the Shipping Epic (#1).",
        "**Phase 2b** of the checkout rewrite (#1): the rates.",
        "Phase 2 (rates) of epic #1.",
        "This issue is step 3 of 5 of the v2.0 roadmap (#1).",
        "Milestones 1 and 2 of epic #1, with tests.",
        "Final stage of the billing migration (epic #1).",
        "Implements the first slice of epic #1.",
        "Parent epic: Shipping (#1)",
        "Context: phase 2 of the `ship` epic (see #1).",
        "Phase 2 de l'épopée « Mise à jour » (#1)",
        "Cleanup sub-task for #1.",
        "Workstream B of the epic (#1)",
        "Story of epic #1.",
        "Dans le cadre de l'épopée #1.",
        "Sub-issue of the #1 shipping epic.",
        "Child of the shipping epic, #1.",
        "Part of the new shipping rates master issue #1.",
        "Belongs to the shipping epic (#1).",
        "Tracked under parent issue #1.",
        "Related: #1 (parent)",
        "## Related\n- #1 (parent epic)",
        "Phase 2 de l'épopée Livraison (#1).",
        "Étape 2 de la refonte du panier (#1).",
        "Deuxième étape de l'épopée Panier (#1).",
        "Ce ticket est le lot 3 du chantier #1.",
        "Sous-tâche de nettoyage pour #1.",
        "Fait partie de l’epic Livraison #1.",
        "Appartient à l'épopée #1.",
        "Lié à #1 (ticket parent)",
    ],
)
def test_sentence_that_names_the_parent_states_part_of(text: str) -> None:
    assert said(text) == "part-of #1"


@pytest.mark.parametrize(
    "text",
    ["Parent of #1, #2.", "This is the parent issue for #1 and #2", "Ticket parent de #1 et #2."],
)
def test_sentence_that_names_the_children_states_parts(text: str) -> None:
    assert said(text) == "#1 part-of, #2 part-of"


def test_parent_mark_in_a_list_of_items_counts_only_for_its_item() -> None:
    assert said("Related: #2, #1 (parent), #3 (the form)") == "#2, part-of #1, #3"


@pytest.mark.parametrize(
    "text",
    [
        "Step 2 of the install guide (#1) fails.",
        "Phase 2 of the epic (#1) is late.",
        "La phase 2 de l'épopée (#1) est en retard.",
        "Found during phase 2 of the epic (#1).",
        "Not part of the shipping epic (#1).",
        "Phase 2 of the epic (#1)?",
        "#2 is phase 2 of the epic (#1).",
        "- #2 Rates\n  - Phase 2 of the epic (#1)",
        "- #2 Rates\n  - #1 (parent)",
        "Part of the problem (#1).",
        "Part of PR #1 review.",
        "Create sub-task for #1.",
        "No sub-task for #1.",
        "The parent of #1 is closed.",
        "Parent of #1: #2",
        "Parent: none (see #1)",
        "Related: #1 (parent of #2)",
        "Tag pushed; phase 2 PR #1",
        "Stray commits:\n- add a linter (belongs to #1)",
        "Check that the bot closed its\nsub-issues (#1, #2)",
        "Sub-tasks #1, #2 — both closed there.",
        "The scan was advisory; it is now blocking (#1).",
        "Depends on #1 sub-2.",
        "Quality gates: #1",
        "| Client | Status |\n|-|-|\n| Shop | red, blocked by #1 |",
        f"Uses [a trick]({ADDRESS}#issuecomment-5)",
    ],
)
def test_words_that_only_cite_an_item_state_nothing(text: str) -> None:
    assert {claim.relation for claim in parse_content(text, GRAMMAR, plan=False).claims} == {
        "relates"
    }


@pytest.mark.parametrize("label", ["## Blocked by", "### Bloqué par", "**Depends on**"])
@pytest.mark.parametrize(
    "sentence",
    [
        "Two things are open:",
        "We cannot start without them:",
        "Nothing can start yet because of these:",
        "None of these is merged:",
        "Work starts after the related changes land:",
        "The other team still owes us these tasks:",
        "This uses the following:",
        "See below:",
        "Related work that must land first:",
        "The following issues are blocking:",
        "Ces tickets nous bloquent :",
        "The schema is not there yet.",
        "On ne peut pas commencer sans ces tâches :",
    ],
)
def test_list_under_blocked_by_counts_after_any_sentence(label: str, sentence: str) -> None:
    reading = parse_content(f"{label}\n\n{sentence}\n\n- #1\n- [ ] #2 Rates", GRAMMAR, plan=True)

    assert [claim.mention.number for claim in reading.claims if claim.is_dependency] == [1, 2]
    assert reading.outline is None or all(
        entry.counts.name == "NOWHERE" for entry in reading.outline.entries
    )


@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        ("See also:", "#1"),
        ("Optional:", "#1"),
        ("See #9 for why.\nTwo things are open:", "#9, depends-on #1"),
        ("These are no longer blocking us:", "#1"),
        ("Ces tickets ne bloquent plus :", "#1"),
        ("None.\n\nSome earlier work, for context:", "#1"),
        ("This one also blocks:", "#1 depends-on"),
        ("- #2\n\nWhat we can do after that:", "depends-on #2, #1"),
        ("Any one of them will do:\n- #2", "depends-on #2/a, depends-on #1/a"),
    ],
)
def test_label_or_denial_under_blocked_by_decides_its_list(lines: str, expected: str) -> None:
    assert said(f"## Blocked by\n{lines}\n- #1") == expected


@pytest.mark.parametrize("heading", ["Dependencies", "Blocked by", "Dépendances"])
@pytest.mark.parametrize(
    ("entry", "expected"),
    [
        ("**Gates:** #1 going live.", "#1 depends-on"),
        ("Gates:\n  - #1", "#1 depends-on"),
        ("Conditionne : #1", "#1 depends-on"),
        ("#1 (blocked by this)", "#1 depends-on"),
        ("#1 — depends on this one", "#1 depends-on"),
        ("Parent: #1", "part-of #1"),
        ("Followed by: #1", "#1"),
        ("Permet : #1", "#1"),
        ("Payments: #1", "depends-on #1"),
    ],
)
def test_own_label_of_an_entry_beats_its_heading(heading: str, entry: str, expected: str) -> None:
    assert said(f"## {heading}\n- {entry}") == expected


def test_remark_after_a_sub_issue_leaves_it_a_part() -> None:
    assert said("## Sub-issues\n- #1: implements this") == "#1 part-of"


def test_unknown_relation_under_dependencies_is_only_a_guess() -> None:
    assert said("## Dependencies\n- Shared with: #1") == "depends-on? #1"


@pytest.mark.parametrize(
    "phrase", ["Uses", "Uses:", "Utilise", "Implemented by", "Fixed in", "Includes", "Wait for"]
)
def test_link_with_other_words_states_the_same_as_a_number(phrase: str) -> None:
    assert said(f"{phrase} [the schema]({ADDRESS})") == said(f"{phrase} gear#1") != "gear#1"


@pytest.mark.parametrize(
    "text",
    ["Do this after #1.", "Start it after #1.", "Add a cache. Please do this once #1 is merged."],
)
def test_instruction_to_do_this_after_an_item_is_a_dependency(text):
    assert said(text) == said("Depends on #1.")


@pytest.mark.parametrize(
    "text",
    [
        "Don't do this after #1.",
        "Some browsers do this after #1.",
        "It started to do this after #1.",
        "It crashes if you do this after #1.",
    ],
)
def test_report_of_what_happens_after_an_item_is_no_dependency(text):
    assert said(text) != said("Depends on #1.")
