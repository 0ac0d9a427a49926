"""Tests that ordinary sentences which name a parent or a blocker are parsed as links, and that lookalikes are not."""

import pytest

from bot.orchestrator.inputs.text_parsing import parse_content
from tests.text.spelt import GRAMMAR, summarize_links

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
def test_sentence_naming_parent_issue_is_parsed_as_part_of_link(text: str) -> None:
    assert summarize_links(text) == "part-of #1"


@pytest.mark.parametrize(
    "text", ["Parent of #1, #2.", "This is the parent issue for #1 and #2", "Ticket parent de #1 et #2."]
)
def test_parent_of_sentence_makes_named_issues_parts(text: str) -> None:
    assert summarize_links(text) == "#1 part-of, #2 part-of"


def test_parent_annotation_in_reference_list_applies_only_to_its_own_reference() -> None:
    assert summarize_links("Related: #2, #1 (parent), #3 (the form)") == "#2, part-of #1, #3"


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
def test_sentence_that_merely_cites_an_issue_is_parsed_as_plain_mention(text: str) -> None:
    assert {claim.relation for claim in parse_content(text, GRAMMAR, plan=False).claims} == {"relates"}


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
def test_list_under_blocked_by_heading_yields_blockers_despite_intro_sentence(label: str, sentence: str) -> None:
    parsed = parse_content(f"{label}\n\n{sentence}\n\n- #1\n- [ ] #2 Rates", GRAMMAR, plan=True)

    assert [claim.mention.number for claim in parsed.claims if claim.is_dependency] == [1, 2]
    assert parsed.outline is None or all(entry.counts.name == "NOWHERE" for entry in parsed.outline.entries)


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
def test_label_or_negation_under_blocked_by_heading_overrides_relation_of_list(lines: str, expected: str) -> None:
    assert summarize_links(f"## Blocked by\n{lines}\n- #1") == expected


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
def test_relation_label_of_list_entry_overrides_its_heading(heading: str, entry: str, expected: str) -> None:
    assert summarize_links(f"## {heading}\n- {entry}") == expected


def test_listed_sub_issue_with_trailing_remark_is_still_parsed_as_part() -> None:
    assert summarize_links("## Sub-issues\n- #1: implements this") == "#1 part-of"


def test_unknown_relation_under_dependencies_heading_is_only_a_guessed_dependency() -> None:
    assert summarize_links("## Dependencies\n- Shared with: #1") == "depends-on? #1"


@pytest.mark.parametrize("phrase", ["Uses", "Uses:", "Utilise", "Implemented by", "Fixed in", "Includes", "Wait for"])
def test_markdown_link_to_issue_yields_same_relation_as_issue_number(phrase: str) -> None:
    assert summarize_links(f"{phrase} [the schema]({ADDRESS})") == summarize_links(f"{phrase} gear#1") != "gear#1"


@pytest.mark.parametrize(
    "text", ["Do this after #1.", "Start it after #1.", "Add a cache. Please do this once #1 is merged."]
)
def test_do_this_after_issue_instruction_is_parsed_as_dependency(text):
    assert summarize_links(text) == summarize_links("Depends on #1.")


@pytest.mark.parametrize(
    "text",
    [
        "Don't do this after #1.",
        "Some browsers do this after #1.",
        "It started to do this after #1.",
        "It crashes if you do this after #1.",
    ],
)
def test_description_of_what_happens_after_an_issue_is_not_parsed_as_dependency(text):
    assert summarize_links(text) != summarize_links("Depends on #1.")


@pytest.mark.parametrize(
    "text",
    [
        "Phase 2 of the shipping epic (#1) that is due in May.",
        "Phase 2 of the shipping epic (#1) focused on rates.",
        "Phase 2 of the epic (#1) (rates) covering parcels.",
        "Phase 2 of the epic (#1) — #1 has the design.",
        "Part of the #1 shipping epic for the shop.",
        "Part of #1 phase 2.",
        "This is part of #1 by adding rates.",
        "Tracked in epic #1 together with the rates.",
        "Sub-issue of #1 found during review.",
        "Parent epic: Shipping (#1) for the shop",
        "Parent issue #1 has the details.",
        "Epic: #1 Phase 2",
        "As part of the shipping epic (#1), parcels are weighed.",
        "As part of #1, we need to weigh parcels.",
        "Weigh parcels as part of epic #1.",
        "Dans le cadre de la refonte du panier (#1), on pèse les colis.",
        "Weigh parcels (see parent issue #1).",
        "Peser les colis (voir le ticket parent #1).",
        "See the parent epic #1 for the design.",
        "A sub-epic of #1 about parcels.",
        "Phase 2 of the epic (#1, shipping).",
        "Related: #1 (parent epic for shipping)",
        "Sous-tâche de #1 à faire en mai.",
        "Phase 2 de l'épopée Livraison (#1) qui ajoute les tarifs.",
    ],
)
def test_parent_is_read_when_sentence_goes_on_after_its_number(text):
    assert summarize_links(text) == "part-of #1"


@pytest.mark.parametrize(
    "text",
    [
        "Phase 2 of the epic (#1) introduced a crash.",
        "Phase 2 of the epic (#1) (rates) on Windows doesn't work.",
        "Part of the #1 long design discussion.",
        "Part of #1 phase 2 was merged.",
        "As part of the shipping epic (#1), we noticed a crash.",
        "Rates will be handled as part of epic #1.",
        "La phase 2 de l'épopée (#1) a cassé le panier.",
    ],
)
def test_sentence_about_another_piece_of_an_epic_states_no_parent(text):
    assert summarize_links(text) != "part-of #1"


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("## Blocks\n- Epic #2: Billing", "#2 depends-on"),
        ("**Blocks:**\n- [ ] Tracking issue #2", "#2 depends-on"),
        ("## Bloque\nÉpopée #2", "#2 depends-on"),
        ("## Blocks\n- Billing epic (#2)", "#2 depends-on"),
        ("## Blocks\n- Epic #2 (billing), Epic #3", "#2 depends-on, #3 depends-on"),
        ("| Blocks | Depends on |\n|-|-|\n| Epic #2 | Epic #3 |", "#2 depends-on, depends-on #3"),
        ("## Blocked by\n- Epic #2", "depends-on #2"),
        ("## Sub-issues\n- Epic #2", "#2 part-of"),
        ("## Dependencies\n- Epic #2 (parent)", "part-of #2"),
        ("## Blocks\n- #3\n\nEpic: #2", "#3 depends-on, part-of #2"),
        ("Depends on #3; Epic #2", "depends-on #3, part-of #2"),
    ],
)
def test_epic_in_a_labelled_list_has_the_relation_of_the_list(text, expected):
    assert summarize_links(text) == expected
