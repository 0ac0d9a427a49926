"""Tests of which lines of a description are parsed as plan entries, and of the issues and prerequisites of
each entry.
"""

import pytest

from bot.orchestrator.inputs.text_parsing import parse_content
from bot.text.entries import WhereCountsAsWork
from bot.text.relations import build_grammar_settings


def work(source: str) -> str:
    """Each entry as its numbers, then ``<`` and those that it requires; ``?`` if it counts in master issues only."""
    outline = parse_content(source, build_grammar_settings(), plan=True).outline
    return " ".join(
        ("+".join(str(mention.number) for mention in entry.stands) or ("goal" if entry.goal else "box"))
        + "".join(f"<{mention.number}" for mention in entry.requires)
        + "?" * (entry.counts is WhereCountsAsWork.IN_MASTERS)
        for entry in (outline.entries if outline else ())
    )


def typed(source: str) -> list[str]:
    claims = parse_content(source, build_grammar_settings(), plan=True).claims
    return [f"{claim.relation} {claim.mention.number}" for claim in claims if claim.relation != "relates"]


@pytest.mark.parametrize(
    ("entry", "found"),
    [
        ("#1 The parser, like in #2", "1"),
        ("A1 (#1) — Accept the design", "1"),
        ("**Step 2:** #1 the lexer (PR #2)", "1"),
        ("[The parser](https://github.com/a/b/issues/1)", "1"),
        ("The parser (#1 and #2)", "1+2"),
        ("The parser: #1", "1"),
        ("Add RSS feeds (#1)", "1"),
        ("RSS feeds: #1", "1"),
        ("Terminal intégré #1", "1"),
        ("Intègre #1", "1"),
        ("**Uses:** #1", ""),
        ("Finish #1 before the release", "1"),
        ("The parser, tracked in #1", "1"),
        ("The parser; solved by #1", "box"),
        ("The parser (see the discussion in #1)", "box"),
        ("Document the changes made in #1 and in #2", "box"),
        ("Keep it visible (e.g., #1)", "box"),
        ("Be fast. It may be that #1 helps here.", "box"),
        ("The parser (https://github.com/a/b/pull/1#issuecomment-7)", "box"),
        ("Analyseur (voir #1)", "box"),
        ("#1 (requires: #2, #3)", "1<2<3"),
        ("#1 — after #2", "1<2"),
        ("#1, bloqué par #2", "1<2"),
        ("#1 (no longer depends on #2)", "1"),
        ("#1\n  - blocked by #2", "1<2"),
        ("Phase one\n  - #1\n  - #2\n  - see #3", "1+2"),
        ("Write it (requires #2)", "box<2"),
        ("~~#1~~ #2", "2"),
        ("~~Not needed~~ (#1)", ""),
        ("Depends on #1", ""),
        ("Does not regress #1", "box"),
        ("Searched the issues; closest is #1", ""),
        ("#1 (blocks #2)\n- [ ] #2", "1 2<1"),
        ("Backend (requires #9)\n  - [ ] #1\n- [ ] #2", "box<9 1<9 2"),
        ("I have read the pinned issue #1", ""),
    ],
)
def test_checklist_entry_is_parsed_into_its_issues_and_prerequisites(entry: str, found: str) -> None:
    assert work(f"- [ ] {entry}") == found


@pytest.mark.parametrize(
    ("source", "found"),
    [
        ("## Sub-issues\n- **Track A:**\n  - A1 (#1) — x\n  - A2 (#2)\n- #3", "1 2 3"),
        ("## Phase 2: links\n1. #1\n2. The lexer #2\n3. Tell people", "1 2 goal"),
        ("**Tâches :**\n- #1", "1"),
        ("## Tasks\n- #1\n  - see #2\n### Related\n- #3", "1"),
        ("## Tasks\n- #1\n\nRelated:\n- #2", "1"),
        ("## Tasks\n- #1\n- Notes:\n  - #2\n- #3", "1 3"),
        ("## Tasks\n### Backend\n- #1", "1?"),
        ("## Plan\n- #1\n- reuse what #2 added there", "1? goal?"),
        ("We need these:\n- #1\n- #2", "1? 2?"),
        ("See these threads:\n- #1\n\nSuggestions in open PRs:\n- #2", ""),
        ("## Related\n- [ ] #1", ""),
        ("## Other master issues\n- #1", ""),
        ("## Tasks\n- Uses: #1\n- Feeds: #2\n- Integrate #3\n- Coordinates: #4", "3 4"),
        ("- #1\n- #2 The lexer", "1 2"),
        ("Now:\n## In progress\n- #1\n## Blocked\n- #2", "1? 2?"),
        ("## Phase 1\n- #1\n## Phase 2 (after #1)\n- #2\n## Phase 3\nBlocked by #2.\n- #3", "1 2<1 3<2"),
        ("## Tasks\n| ID | Issue | Depends on |\n|-|-|-|\n| A1 | #7 | |\n| A2 | #8 | A1 |", "7 8<7"),
        ("## Tasks\n| # | Issue | After |\n|-|-|-|\n| 1 | #7 |\n| 2 | #8 |\n| 3 | #9 | 1-2 |", "7 8 9<7<8"),
        ("## Tasks\n| Issue | Blocks |\n|-|-|\n| #7 | #8 |\n| #8 | |", "7 8<7"),
        ("## Inspiration\n- #1\n## Birds\n- #2", ""),
        ("## Steps to reproduce\n1. Check out #1", ""),
        ("## Tasks\n- [ ] #1\n- #2", "1"),
        ("## Depends on\n- [ ] #1\n## Out of scope\n- [ ] #2", ""),
        ("## Release blockers\n- [ ] #1", "1?"),
        ("```[tasklist]\n### Blockers\n- [ ] #1\n- [x] Ask\n```\n\n```\n- [ ] #2\n```", "1 box"),
        ("````\n```[tasklist]\n- [ ] #1\n```\n````", ""),
        ("## Tasks\n| What | Issue | Blocked by |\n|-|-|-|\n| a | #7 | |\n| b | #8 | #7 |", "7 8<7"),
        ("| # | Issue | After | Notes |\n|-|-|-|-|\n| 1 | #7 | | #9 |\n| 2 | #8 | 1 | |", "7? 8<7?"),
        ("## Tasks\n| # | Cut |\n|-|-|\n| #1 | a |\n| #2 | b |", "goal goal"),
        ("## Tasks\n| # | Cut |\n|-|-|\n| #7 | a |\n| #9 | b |", "7 9"),
        ("## Related\n| Issue | Why |\n|-|-|\n| #1 | x |", ""),
    ],
)
def test_lists_and_tables_become_plan_entries_depending_on_their_heading(source: str, found: str) -> None:
    assert work(source) == found


@pytest.mark.parametrize(
    ("source", "links"),
    [
        ("## Sub-issues\n- #1 (requires: #2)", ["part-of 1"]),
        ("- [x] Warnings; solved by #1", []),
        ("- [ ] #1\nDepends on #2", ["depends-on 2"]),
        ("- [ ] Test it\nThis work is blocked by #2", ["depends-on 2"]),
        ("- [ ] #1\nBlocks #2", ["depends-on 2"]),
        ("- [ ] Test it\n\n  Depends on #2", ["depends-on 2"]),
        ("## Done\n- #1\n## Blocked\n- #2", []),
        ("## Blocked\n- #2", ["depends-on 2"]),
        ("## Phase 2\nBlocked by #2.\n- [ ] #3", []),
        ("- [x] Depends on #2", ["depends-on 2"]),
        ("- [ ] #1 (requires #2)\n\nThis issue depends on #2.", ["depends-on 2"]),
        ("| # | Cut | Remarks |\n|-|-|-|\n| 2 | a | |\n| 3 | b | depends on #2 |", []),
    ],
)
def test_relation_stated_inside_plan_entry_is_not_a_link_of_the_plan_issue(source: str, links: list[str]) -> None:
    assert typed(source) == links


@pytest.mark.parametrize(
    "heading",
    [
        "## ✅ Acceptance Criteria",
        "**Definition of done**",
        "Done when:",
        "## Sign-off",
        "## 7. Validation",
        "## Criteres d'acceptation",
        "### Règles d’acceptation",
        '## Définition de "Done"',
        "## Checklist de validation",
        "## Acceptance tests",
        "## Critères de recette",
        "## Tests d'acceptation",
        "## Validation technique",
        "## Review & sign-off",
        "## Sign-offs required",
        "## Quality gates",
    ],
)
def test_checkboxes_under_acceptance_criteria_heading_are_criteria_not_tasks(heading):
    source = f"{heading}\n- [x] #1 It is fast\n- [ ] #2 It fits\n## Input validation\n- [ ] #7"
    parsed = parse_content(source, build_grammar_settings(), plan=True)
    assert [criterion.ticked for criterion in parsed.outline.criteria] == [True, False]
    assert [claim.mention.number for claim in parsed.claims] == [7]
    assert work(source) == "7"


@pytest.mark.parametrize(
    ("source", "is_plan"),
    [
        ("## Roadmap\n- Cart (#1)", True),
        ("## Birds\n| Issue | Status |\n|-|-|\n| #1 | open |", True),
        ("## Scope\n- #1 Cart", False),
        ("Affected issues\n- #1", False),
        ("## Affected issues\n- #1", False),
        ("It crashes.\n\nSeen before in:\n- #1", False),
        ("Related issues\n- #1", False),
        ("Tickets concernés :\n- #1", False),
        ("Affected issues:\n- [ ] #1", True),
        ("Plan for the affected shops:\n- #1", True),
        ("Seen before in the shop.\n\nWe need these:\n- #1", True),
        ("## Scope\n- [x] #1 Cart", True),
        ("## Background\n- [x] #1 Cart", False),
        ("## Implementation\n- Reuse the cart (#1)", False),
        ("## Changelog\n### Features\n- #1 Cart", False),
        ("## Birds\n| Finding | Caught |\n|-|-|\n| #1 | no |", False),
    ],
)
def test_list_that_merely_cites_issues_does_not_mark_text_as_plan(source, is_plan):
    (entry,) = parse_content(source, build_grammar_settings(), plan=True).outline.entries
    assert entry.citing is not is_plan


def test_checkbox_listing_an_issue_counts_as_task_even_under_validation_heading():
    assert work("## Validation\n- [ ] #7\n- [ ] #8 Load test\n- [ ] #9 is closed") == "7 8"


@pytest.mark.parametrize(
    "source",
    [
        "## Dependencies\n- #7 → #8",
        "Step 2 of the wizard crashes (#7)",
        "## Blocked by\nThe review.\n\nRelated issues, for context only:\n- #7",
    ],
)
def test_line_about_other_issues_yields_no_typed_link_for_current_issue(source):
    assert typed(source) == []


def test_plain_bullets_under_scope_heading_are_goals_only_if_list_also_names_issues():
    assert work("## Scope\n- Mail (#1)\n- SMS") == "1? goal?"
    assert work("## Scope\n- Tracking only\n## Tasks\n- #1") == "1"
