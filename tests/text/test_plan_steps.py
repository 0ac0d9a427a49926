"""Tests of parsing plan documents: steps without checkboxes, acceptance criteria, and dependencies on other plans."""

import pytest

from bot.features.agents.split.plan_header import find_awaited_plans, is_plan, lists_work
from bot.orchestrator.inputs.text_parsing import parse_content
from bot.text.entries import PlanOutline
from bot.text.relations import build_grammar_settings

ONE_TASK = "---\nid: A-2\ntitle: Saw\nstatus: {}\ndependencies:\n  - A-1\nparent_task_id: A-9\n---\n"


def count(source):
    """Count the pieces that are done, all pieces, and the criteria."""
    outline = parse_content(source, build_grammar_settings(), plan=True).outline or PlanOutline()
    pieces = [entry for entry in outline.entries if entry.step or entry.ticked is not None]
    done = [entry for entry in pieces if entry.ticked or entry.finished]
    return len(done), len(pieces), len(outline.criteria)


@pytest.mark.parametrize(
    ("source", "counts"),
    [
        ("## Phase 1\n| Action | Dépendance |\n|-|-|\n| Scier | Aucune |", (0, 1, 0)),
        ("## Phase 1\n| Champ | Type |\n|-|-|\n| nom | texte |", (0, 0, 0)),
        ("## Etat actuel\n| Fichier | Statut |\n|-|-|\n| a.py | ✅ |", (0, 0, 0)),
        ("## Risques\n| Action | Statut |\n|-|-|\n| Verrou | ouvert |", (0, 0, 0)),
        ("## Livrables\n| Quoi | Statut |\n|-|-|\n| a | 🟢 Terminé |\n| b | Non terminé |\n| c | Annulé |", (1, 2, 0)),
        ("## Suite\n| Nom | Statut |\n|-|-|\n| `PRD-1-a.md` | completed |", (1, 1, 0)),
        ("## Roadmap\n| Phase | Durée |\n|-|-|\n| 1 | 2 j |\n## Phase 1\n- [ ] Scier", (0, 1, 0)),
        ("## Phase 1 (terminé)\n1. Lire\n## Phase 2\n1. ✅ Trier\n2. ⬜ Écrire", (2, 3, 0)),
        ("## Étapes\n1. Ajouter les liens :\n   - en haut\n   - en bas\n2. Trier", (0, 2, 0)),
        ("# Plan\n## Objectifs\n1. Aller vite\n## Plan de rollback\n1. Revenir", (0, 0, 0)),
        ("## Tasks\n- [ ] Saw\n## Implementation\n1. Take the saw", (0, 1, 0)),
        ("## Steps to reproduce\n1. Open it", (0, 0, 0)),
        ("It crashes.\n\nSteps:\n1. Open it\n2. Click", (0, 0, 0)),
        ("## Bug\n**Étapes :**\n1. Ouvrir\n2. Cliquer", (0, 0, 0)),
        ("It crashes.\n\n## Steps\n1. Open it\n2. Click", (0, 0, 0)),
        ("## Steps\n1. Open it\n2. Click\n## Expected\nA list\n## Actual\nNone", (0, 0, 0)),
        ("## Steps\n- Open it\n- Click\n\n**Actual result:** an empty page", (0, 0, 0)),
        ("## Describe the bug\nNo list.\n## Steps\n1. Open it\n2. Click", (0, 0, 0)),
        ("### Étapes\n1. Ouvrir\n2. Cliquer\n### Résultat obtenu\nRien", (0, 0, 0)),
        ("## Bug\nNo list.\n## Plan\n### Steps\n1. Store them\n2. Show them", (0, 2, 0)),
        ("## Steps\n1. Log crashes\n2. Show them\n## Expected outcome\nA list", (0, 2, 0)),
        ("# Cards\nSteps:\n1. Store them\n2. Show them", (0, 2, 0)),
        ("## Plan\nSteps:\n1. Store them\n2. Show them", (0, 2, 0)),
        ("## Phase 1\nStatus: cancelled\n1. Saw\n2. Sand\n## Phase 2\n1. Glue\n2. Oil", (0, 2, 0)),
        ("## Phase 1\n1. Status: closed orders get a badge\n2. Sort\n3. Print", (0, 3, 0)),
        ("## Phase 1\n1. Filter\n   - Status: cancelled, paid or open\n2. Sort", (0, 2, 0)),
        ("## Phase 1\n1. Filter\n   - Status: closed orders are hidden\n2. Sort", (0, 2, 0)),
        ("### Task 1: Saw\nStatus: ✅ done (by Ana)\n### Task 2: Sand\nStatus: not done", (1, 2, 0)),
        ("### Task 1: Saw\n- with care\n### Task 2: Add notes\nShort ones.", (0, 2, 0)),
        ("## Criteres d'acceptation\n[x] Droit\n[ ] Lisse", (0, 0, 2)),
        ("## Proof-of-Life\n- [x] 2026-01-01 -- Ouvert", (0, 0, 0)),
        ("- [ ] Saw\n  - Acceptance criteria:\n    - [ ] Straight\n  - [ ] Sand", (0, 2, 1)),
        ("- [ ] 1. Cut\n  - [x] 1.1 Mark\n  - [-] 1.2 Saw\n  - [ ]* 1.3 Sand", (1, 2, 0)),
        ("## 1. Cut\n- [ ] 1.1 Saw\n## 2. Verification\n- [ ] 2.1 Measure", (0, 2, 0)),
        ("## 1. Cut\n- [ ] 1.1 Saw\n## 2. Acceptance criteria\n- [ ] 2.1 Straight", (0, 1, 1)),
        (ONE_TASK.format("To Do") + "## Plan\n1. Mark\n## Criteria\n- [ ] #1 Straight", (0, 1, 1)),
        (ONE_TASK.format("Done"), (1, 1, 0)),
    ],
)
@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_done_steps_total_steps_and_criteria_are_counted_in_each_plan_format(source, counts, newline):
    assert count(source.replace("\n", newline)) == counts


def test_numbers_of_plans_own_headings_are_not_parsed_as_issue_references():
    source = "## Issue #1: Saw\n- [ ] Issue #1 is sawn\n## Issue #2: Sand\n- [ ] Sand (after Issue #1)"
    parsed = parse_content(source, build_grammar_settings(), plan=True)

    assert parsed.claims == ()
    assert [(order.earlier, order.later) for order in parsed.outline.sequence] == [((0,), (1,))]


@pytest.mark.parametrize(
    ("source", "plans"),
    [
        (ONE_TASK.format("To Do"), ["A-1"]),
        ("**Dépendances** : EPIC-01, 02 terminés ; web PRD-002", ["EPIC-01", "EPIC-02", "web PRD-002"]),
        ("## 4. Dependances\n- Python 3.12, UTF-8\n- EPIC-01→03", ["EPIC-01", "EPIC-02", "EPIC-03"]),
        ("---\ndepends_on: [PRD-4-taxes.md]\nparent_prd: PRD-1.md\n---", ["PRD-4-taxes.md"]),
        ("**PRD parent** : PRD-001\n**Dépendances** : Aucune", []),
        ("| EPIC | Dépendances |\n|-|-|\n| EPIC-01 | |\n| EPIC-02 | EPIC-01 |", []),
    ],
)
def test_dependencies_on_other_plan_documents_are_extracted(source, plans):
    assert find_awaited_plans(source) == plans


@pytest.mark.parametrize(
    ("source", "expected"),
    [
        ("- [ ] Saw", True),
        ("# PRD-004 Shelves\nWe need shelves.", True),
        ("# Shelves", False),
        ("# Tasks: [FEATURE NAME]\n- [ ] T001 Sample", False),
        ("# ADR-002 Wood\n## Validation\n- [ ] Agreed", False),
        ("", False),
    ],
)
def test_checklists_and_prose_are_plans_but_templates_and_adrs_are_not(source, expected):
    assert is_plan(source) is expected


@pytest.mark.parametrize(
    ("source", "expected"),
    [("- [ ] Saw", True), ("# PRD-004 Shelves\nWe need shelves.", False), ("# Shelves\nInstall it with pip.", False)],
)
def test_prose_lists_no_work_whatever_its_title(source, expected):
    assert lists_work(source) is expected
