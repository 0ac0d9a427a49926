"""Tests of which phrases are parsed as a definite link of the current item, as a guess, or as a plain mention."""

import pytest

from bot.text.links import apply_github_closing_keywords
from tests.text.spelt import GRAMMAR, summarize_links
from tests.text.statements import find_links

NEEDS, MAYBE = "depends-on #1", "depends-on? #1"
STACK = "#3 depends-on, #2, depends-on #1"

STATEMENTS = {
    "Based on #1 (two commits).": NEEDS,
    "On top of #1": NEEDS,
    "Depends on #1 - can you review that first?": NEEDS,
    "Fixes #2 (blocked by #1)": f"closes #2, {NEEDS}",
    "This sits on top of (the old) #1.": NEEDS,
    "Rebased on #1, and the tests pass.": MAYBE,
    "Built off of #1.": NEEDS,
    "Build on top of #1, with a test.": NEEDS,
    "Drafted until #1 is merged.": NEEDS,
    "Required to simplify #1.": "#1 depends-on",
    "Adds the lexer (depends on #1).": NEEDS,
    "Blocked on the upstream parser issue #1": NEEDS,
    "Needs #1 merged.": NEEDS,
    "Depends on ~~#2~~, #1": NEEDS,
    "On attend la livraison de #1.": NEEDS,
    "Do not merge until #1 is in.": NEEDS,
    "We must merge #1 first.": NEEDS,
    "#1, which this is based on, is ready.": NEEDS,
    "Blocked by #1 (see #3) and #2": f"{NEEDS}, #3, depends-on #2",
    "Two others are based on this one: #1 and #2": "#1 depends-on, #2 depends-on",
    "Blocked by WAZAA Master Issue #29": "depends-on WAZAA#29",
    "This is a design sub-task for Epic #1.": "part-of #1",
    "This is sub-issue 2 of 5 for #1.": "part-of #1",
    "Parent roadmap: #1": "part-of #1",
    "Depends on #1 as well as #2": f"{NEEDS}, depends-on #2",
    "Depends on #1 - API, #2 - UI": f"{NEEDS}, depends-on #2",
    "Depends on #1, or #2 will break": f"{NEEDS}, #2",
    "- [ ] Merge #1 first": NEEDS,
    "- [ ] This depends on #1": NEEDS,
    "If you review this, note that it depends on #1.": NEEDS,
    "Depends: #1": NEEDS,
    "Follow-up to gear#8, depends on gear#7": "gear#8, depends-on gear#7",
    "Split from #3, blocked by #1": f"#3, {NEEDS}",
    "Same as #3 but depends on #1": f"#3, {NEEDS}",
    "#3 is late, blocked by #4": "#3, #4",
    "The fix for #3 is late, blocked by #4": "#3, #4",
    "Depends on the fix gear#2": "depends-on gear#2",
}
GUESSES = {
    "## Dependencies\n- Bumped foo (#1)": MAYBE,
    "Follow up of #3 (depends on #1)": f"#3, {MAYBE}",
    "This almost solves #1": "closes? #1",
    "Based on the idea in #1": MAYBE,
    "Based on #1 by Ada": MAYBE,
    "Based on [a remark](https://github.com/o/gear/pull/1)": "depends-on? gear#1",
    "I keep a branch, an ugly one, it's based on #1": MAYBE,
    "We need a hash (#1)": MAYBE,
    "The export needs #1": MAYBE,
    "The image is not small until #1 is done": MAYBE,
    "Depends on #1 task 2": MAYBE,
    "I'd like to see this rebased on #1": MAYBE,
    "Options:\n- Wait for #1\n- Fork it": MAYBE,
    "- #2 the lexer\n  - Depends on #1": f"#2, {MAYBE}",
    "| Cut | Saves | Remark |\n|-|-|-|\n| Scanner | 3 MB | depends on #1 |": MAYBE,
    "**Blocked PR**: #1": "#1 depends-on?",
    "#1 depends on this commit": "#1 depends-on?",
    "It uses the queue from #1": "uses? #1",
    "It also covers the #1 checkout": "#1 part-of?",
    "- [x] Warnings; solved by #1": "#1 closes?",
    "This solves #1 only in part": "closes? #1",
}
MENTIONS = dict.fromkeys(
    (
        "Removed: Depends on #1",
        "Removed:\n- Depends on #1",
        "Depends on #1 (removed)",
        "Previously blocked by #1",
        'It still had a "Blocked on #1" line',
        "It didn't pass until #1",
        "Rebased on the merged #1",
        "Does this need the parser from #1?",
    ),
    "#1",
)
LISTS = {
    "## CLI options\nAdds --foo.\n\nDepends-On: gear#7": "depends-on gear#7",
    "## Alternatives\nNone considered.\n\nDepends-On: gaer#7": "<gaer#7>",
    "Removed:\n- old flag\nDepends-On: #1": NEEDS,
    "## Dependencies\n\nWe wait until these are in:\n\n- [ ] #1": NEEDS,
    "## Dependencies\n\nFor context:\n\n- #1": "#1",
    "## Dependencies\n### Required\n- #1\n## Plan\n### Required\n- #2": f"{NEEDS}, #2",
    "## Dependencies\nThis must be merged before:\n- #1": "#1 depends-on",
    "## Dependencies\n- Requires the cache (#1)": NEEDS,
    "## Prerequisites\n- Load tests (#1)\n- Enables: #2\n- #3 (optional)": f"{NEEDS}, #2, #3",
    "This depends on the following going in first:\n1. Lexer: #1": NEEDS,
    "## Sub-issues\n- **Track A:**\n  - A1 (#1) — Design": "#1 part-of",
    "```[tasklist]\n### Blockers\n- [ ] #1\n```\n```[tasklist]\n### Tasks\n- [ ] #2\n```": NEEDS,
}
STACKS = {
    "Stack from ghstack (oldest at bottom):\n* #3\n* __->__ #2\n* #1": STACK,
    "- #3\n- #2 ⬅\n- #1\n\n*Part of a stack created by spr.*": STACK,
    "* **#3**\n* **#2** 👈\n* **#1**\n* `main`": STACK,
    "- `main`\n  - #1\n    - #2 :point_left:\n      - #3\n    - #4": f"{NEEDS}, #2, #3 depends-on, #4",
    "Stack:\n1. #1\n2. This PR\n3. #3": f"{NEEDS}, #3 depends-on",
    "Stack:\n- #1\n- #2 (this PR)": f"{MAYBE}, #2",
    "Same fix:\n- #1\n- #2 (this PR)": "#1, #2",
}


@pytest.mark.parametrize(
    "texts",
    [STATEMENTS, GUESSES, MENTIONS, LISTS, STACKS],
    ids=["statements", "guesses", "mentions", "lists", "stacks"],
)
def test_phrases_are_parsed_as_definite_links_guesses_or_plain_mentions(texts: dict[str, str]) -> None:
    assert {text: summarize_links(text) for text in texts} == texts


CLOSED: dict[str, list[int]] = {
    "Closes gear#1": [1],
    "Fix gear#1": [1],
    "Fixes gear#1 (partially)": [],
    "Fixes gear#1 (first half only)": [],
    "Fixed: gear#1": [1],
    "This PR fixes gear#1": [1],
    "Adds x and fixes gear#1": [1],
    "Closes gear#1, closes gear#2": [1, 2],
    "Closes gear#1, gear#2": [1],
    "This does not fix #1, nor fix o/gear#2": [1, 2],
    "This does not fix gear#1": [],
    "Partially fixes gear#9": [],
    "Will fix gear#5 in a follow-up": [],
    "Fix gear#5 later": [],
    "Fixes gear#5 in a follow-up": [],
    "TODO: fixes gear#5": [],
    "We still need to test and fix gear#5": [],
    "TODO:\n- fix gear#5": [],
    "## Tasks\n- [x] Tests\n\nFix gear#1": [1],
    "Fix gear#1 by retrying": [1],
    "Follow-up to #3, fixes gear#1": [1],
    "To fix gear#5, more is needed": [],
    "TODO: fix gear#5": [],
    "- [ ] Fixes gear#5": [],
    'Revert "Fixes gear#5"': [],
    "This almost solves #5": [],
    "Depends on the fix gear#2": [],
}


def test_negated_or_deferred_closing_keyword_counts_only_where_github_would_close() -> None:
    claims = {text: find_links(text, GRAMMAR) for text in CLOSED}
    closed = {
        text: [claim.mention.number for claim in apply_github_closing_keywords(found) if claim.closes_mentioned_item]
        for text, found in claims.items()
    }

    assert closed == CLOSED
    assert [
        text for text in CLOSED if not CLOSED[text] and any(claim.closes_mentioned_item for claim in claims[text])
    ] == []
