"""The first user keeps a plan in a file, in French. No text on GitHub is edited by hand."""

import asyncio

import pytest

from bot.lab.sandbox import acts
from tests.end_to_end.up.harness import merge_only_pull
from tests.end_to_end.up.laptop import AGENT

pytestmark = pytest.mark.anyio
PATH = "PRD/PRD-007-journal-des-récoltes.md"
PLAN = """---
status: approved
---

# PRD-007 — Journal des récoltes

Demandé par @camille, voir Issue #1 plus bas.

## Tâches techniques

- [x] T001 Choisir le format des dates
- [ ] T002 Enregistrer une récolte
- [ ] T003 app: Afficher la courbe des récoltes (dépend de T002)

## Critères d'acceptation

- [ ] Relecture par Camille
"""


@pytest.mark.long
async def test_splitting_a_french_plan_file_leads_to_pull_requests_in_two_private_repositories(laptop):
    laptop.act(acts.WriteFile, "core", PATH, PLAN)

    async with laptop.up("--yes", "--adopt", "--agent", AGENT) as up:
        await up.says("Dashboard: ")
        code, proposal = await laptop.run("split", f"core:{PATH}", "--yes")
        assert (code, "Afficher la courbe" in proposal) == (0, True), proposal
        await up.says("has a draft")
        await asyncio.sleep(1)  # GitHub's times are whole seconds
        laptop.act(acts.Comment, "core", 1, "/ecos approve --no-together")

        await up.says("opened noor/core#")
        assert "Enregistrer une récolte" in laptop.scripts.starts("noor/core#2")[-1].prompt
        assert laptop.list_pulls("app") == []
        merge_only_pull(laptop, "core")
        await up.says("opened noor/app#")
        assert "Afficher la courbe" in laptop.scripts.starts("noor/app#1")[-1].prompt

        changed = PLAN.replace("- [ ] T003", "- [ ] T004 Exporter le journal\n- [ ] T003")
        laptop.act(acts.WriteFile, "core", PATH, changed)
        code, again = await laptop.run("split", f"core:{PATH}", "--yes")
        assert (code, "Exporter le journal" in again, "N2" in again) == (0, True, False), again

    assert len([issue for issue in laptop.store.issues.values() if not issue.branch]) == 3
    assert laptop.git.forbidden == []
