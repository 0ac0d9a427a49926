"""The order that a plan's text gives its entries."""

import pytest

from bot.orchestrator.inputs.text_parsing import parse_content
from bot.text.relations import build_grammar_settings

PLAN = """## Sub-issues
- [ ] G1 (#11) — Store cards
- [ ] G2 (#12) — Sell cards
- [ ] G3 (#13) — Redeem cards
- [ ] G4 (#14) — Refund cards

## Order
"""
PHASES = "{}\n\n## Phase 1\n- [ ] #11\n- [ ] #12\n\n## Phase 2{}\n- [ ] #13\n"


def read_pairs(source):
    """Return each pair as ``earlier>later``: the number of an item, or ``e0`` for the first entry if it has none."""
    outline = parse_content(source, build_grammar_settings(), plan=True).outline

    def name(node):
        if not isinstance(node, int):
            return node.number
        stands = outline.entries[node].stands
        return stands[0].number if stands else f"e{node}"

    pairs = {
        f"{name(earlier)}>{name(later)}"
        for ordering in (outline.sequence if outline else ())
        for earlier in ordering.earlier
        for later in ordering.later
    }
    return " ".join(sorted(pairs))


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
@pytest.mark.parametrize(
    ("words", "pairs"),
    [
        ("G1 → G2 → G3", "11>12 12>13"),
        ("#11 -> {#12, #13} -> #14", "11>12 11>13 12>14 13>14"),
        ("#11->#12=>#13", "11>12 12>13"),
        ("#11 -&gt; #12", "11>12"),
        ("**Critical path:** `G1 ⇒ G3`; G2 --> G4.", "11>13 12>14"),
        ("#11 → #12, #13 → #14", "11>12 13>14"),
        ("#12 après #11 et #13 après #12", "11>12 12>13"),
        ("#11 (PR #40) → #12 (PR #41) → #13", "11>12 12>13"),
        ("G3 needs G2, which needs G1", "11>12 12>13"),
        ("```mermaid\ngraph LR\n G1 --> R[Review] --> G2\n```", "11>12"),
        ("#11 (storage) → #12 (shop) + #13 (till)", "11>12 11>13"),
        ("Storage (#11) → Shop (#12)", "11>12"),
        ("#11 → review → #12", "11>12"),
        ("#12 ← #11", "11>12"),
        ("[#11](https://github.com/a/b/issues/11) → a/b#12", "11>12"),
        ("First #11, then #12 and #13.", "11>12 11>13"),
        ("An arrow means depends on.\n\n#12 → #11", "11>12"),
        ("A → B means B depends on A.\n\n#11 → #12", "11>12"),
        ("G3 depends on G1 and G2, and blocks G4.", "11>13 12>13 13>14"),
        ("G2 needs G1, G4 needs G3.", "11>12 13>14"),
        ("- G4 après G1–G3", "11>14 12>14 13>14"),
        ("Once G1 is merged, G2 can start.", "11>12"),
        ("After #11, #12 can start", "11>12"),
        ("After G1 and G2, G3 and G4 can start.", "11>13 11>14 12>13 12>14"),
        ("Après #11, #12 peut commencer.", "11>12"),
        ("#14 after #11-#13", "11>14 12>14 13>14"),
        ("#11–#13 → #14", "11>14 12>14 13>14"),
        ("#14 after a/web#11 - a/api#13", "11>14 13>14"),
        ("#14 after #11-#9000", "11>14 9000>14"),
        ("G2 cannot start before G1.", "11>12"),
        ("Do not start G2 until G1 is merged.", "11>12"),
        ("G2 must not be merged before G1.", "11>12"),
        ("G2 ne peut pas commencer avant G1.", "11>12"),
        ("G2 ne peut commencer qu'après G1.", "11>12"),
        ("Ne pas commencer G2 avant la fin de G1.", "11>12"),
        ("#12 and #13 depend on #11.", "11>12 11>13"),
        ("G1 and G2 block G3.", "11>13 12>13"),
        ("G2 must wait until G1 is merged. G4 relies on G3.", "11>12 13>14"),
        ("Il faut finir G1 avant de commencer G2.", "11>12"),
        ("```\nG1 -> G2\n   -> G3\n```", "11>12 11>13"),
        ("G1, G2 before G3", "11>13 12>13"),
        ("G2 et G3 dépendent de G1.", "11>12 11>13"),
        ("G2 et G3 sont bloqués par G1.", "11>12 11>13"),
        ("G1 is a prerequisite for G2. G3 unlocks G4.", "11>12 13>14"),
        ("G1 est un prérequis pour G2.", "11>12"),
        ("D'abord G1, puis G2, enfin G3.", "11>12 12>13"),
        ("G1 —> G2 ⟹ G3 :arrow_right: G4", "11>12 12>13 13>14"),
        ("Do them in this order: #12, #11, #13.", "11>13 12>11"),
        ("**Ordre recommandé :** G2, G1 et G3", "12>11 12>13"),
        ("Merge order: G1 > {G2, G3} > G4", "11>12 11>13 12>14 13>14"),
        ("In this order: G2, then G1.", "12>11"),
        (
            "```mermaid\ngraph\nsubgraph P [Base]\nG1\nG2\nend\nsubgraph Q\nC[#13] --> G4\nend\nP --> Q\n```",
            "11>13 11>14 12>13 12>14 13>14",
        ),
        ("1. G1\n2. G2 and G3 in parallel\n3. G4", "11>12 11>13 12>14 13>14"),
        ("| Task | Depends on |\n|-|-|\n| G2 | G1 |", "11>12"),
        ("```\nG1 ─► G2     G3 ─► G4\n```", "11>12 13>14"),
        ("```\nG1 ─► G2 ─┐\n └──► G3 ─┴─► G4\n```", "11>12 11>13 12>14 13>14"),
        ("```text\n#11 storage\n  |\n  v\n#12 shop\n```", "11>12"),
        ("```\n#11 --+--> #12\n      +--> #13\n```", "11>12 11>13"),
        ('```mermaid\ngraph TD\n A["#11 (db)"] --> B[Shop #12] & G3\n B ==> I14\n```', "11>12 11>13 12>14"),
        ("```mermaid\nflowchart LR\n G2 -->|depends on| G1\n G3 -. related .-> G4\n```", "11>12"),
        ("```mermaid\ngraph LR; G1-->G2; G2-->G3\n```", "11>12 12>13"),
        ("```mermaid\ngraph LR\n A[Store cards] --> B[Sell cards]\n```", "11>12"),
    ],
)
def test_arrows_phrases_and_diagrams_define_order_of_plan_entries(words, pairs, newline):
    assert read_pairs((PLAN + words).replace("\n", newline)) == pairs


@pytest.mark.parametrize(
    "words",
    [
        "G1, G2, G3",
        "- G1\n- G2",
        "G1 <-> G2",
        "After #11, #12, #13 can start",
        "G2 can start before G1 is done.",
        "G1 lands before or after G2",
        "#11 → moved to #12",
        "G2 does not depend on G1.",
        "G3 needs G1 or G2.",
        "G2 does not have to be merged before G1.",
        "G1 is not a prerequisite for G2.",
        "G2 ne dépend pas de G1.",
        "In any order: G1, G2",
        "Order: G1, G2 and G3 are independent.",
        "In order of priority: G1, G2",
        "Should G2 wait for G1?",
        "~~G1 → G2~~",
        "> G1 → G2",
        "<!--\n```\nG1 → G2\n```\n-->",
        "```python\nG1 -> G2\n```",
        "```\n#11\n├── #12\n└── #13\n```",
        "```mermaid\nsequenceDiagram\n G1-->G2: hello\n```",
    ],
)
def test_negated_ambiguous_or_quoted_text_defines_no_order_of_plan_entries(words):
    assert read_pairs(PLAN + words) == ""


@pytest.mark.parametrize(
    ("above", "beside"),
    [
        ("", " (after phase 1)"),
        ("", "\nStarts once Phase 1 is complete.\n"),
        ("", "\n**Dépend de :** la phase 1\n"),
        ("", " (after the previous phase)"),
        ("Phase 1 → Phase 2", ""),
        ("Phase 1 must be finished before Phase 2 starts.", ""),
        ("The phases run in order. Within a phase, work is parallel.", ""),
        ("Each phase starts after the previous one.", ""),
        ("Les phases sont séquentielles.", ""),
        ("Do not start phase 2 until phase 1 is merged.", ""),
        ("The phases run in order: phase 1 prepares the shop.", ""),
    ],
)
def test_phase_that_states_an_order_waits_for_the_whole_earlier_phase(above, beside):
    assert read_pairs(PHASES.format(above, beside)) == "11>13 12>13"


@pytest.mark.parametrize(
    ("source", "pairs"),
    [
        (PHASES.format("", ""), ""),
        (PHASES.format("The phases are not sequential.", ""), ""),
        (PHASES.format("We use phases in order to ship early.", ""), ""),
        ("## Tasks\n1. #11\n2. #12", ""),
        ("## Tasks, in order of priority\n1. #11\n2. #12", ""),
        ("## Tasks (in no particular order)\n1. #11\n2. #12", ""),
        ("## Order management\n1. [ ] #11\n2. [ ] #12", ""),
        ("Events must arrive in order.\n\n- [ ] #11\n- [ ] #12", ""),
        ("## Tasks\n1. #11 Upgrade Vue 1 → 2\n2. #12 Expire after 1 day", ""),
        ("## Tasks (in order)\n- #11\n- #12\n- #13", "11>12 12>13"),
        ("À faire dans cet ordre :\n- [ ] #11\n- [ ] #12", "11>12"),
        ("## Tasks (order: 1 → {2,3})\n- #11\n- #12\n- #13", "11>12 11>13"),
        ("## Tasks\n- #11\n- #12\n\n## Order\n2 → 1", "12>11"),
        ("## Tasks\n1. #11\n2. #12\n\n1 → 2", "11>12"),
        ("## Tasks\n1. #11\n2. #12 (after step 1)\n3. #13 (depends on 1, 2)", "11>12 11>13 12>13"),
        ("- [ ] T001 Model\n- [ ] T002 [P] View (depends on T001)", "e0>e1"),
        ("## Tasks\n| # | What | Notes |\n|-|-|-|\n| 1 | Cut | |\n| 2 | Sew | needs #1 |", "e0>e1"),
        ("- [ ] #11 Schema\n- [ ] #12 API\n\nSchema → API", "11>12"),
        ("## Tasks for the next sprint\n- [ ] #11\n- [ ] #12", ""),
        ("## Work in order management\n- [ ] #11\n- [ ] #12", ""),
        ("Numbers must be sequential for each customer.\n\n- [ ] #11\n- [ ] #12", ""),
        ("#12 depends on #11.", "11>12"),
        ("The order is #11 → #12.", "11>12"),
        ("## Sub-issues (execution order)\n1. #11\n2. #12", "11>12"),
        ("**Wave 1**\n- [ ] #11\n\n**Wave 2** (after wave 1)\n- [ ] #12", "11>12"),
        ("## Plan\n- **Phase 1:** #11\n- **Phase 2** (after phase 1): #12", "11>12"),
        ("## Ordre recommandé\n1. #11\n2. #12", "11>12"),
        ("## Tasks (sort order)\n1. #11\n2. #12", ""),
        ("## Tasks\n1. #11\n2. #12 (after the previous one)\n3. #13", "11>12"),
        ("## Tasks\n1. #11\n2. #12 Fall back on the previous one", ""),
        ("First:\n- [ ] #11\n\nThen:\n- [ ] #12\n\nFinally:\n- [ ] #13", "11>12 12>13"),
        ("### D'abord\n- [ ] #11\n- [ ] #12\n### Ensuite\n- [ ] #13", "11>13 12>13"),
    ],
)
def test_task_list_is_ordered_only_if_text_states_an_order(source, pairs):
    assert read_pairs(source) == pairs
