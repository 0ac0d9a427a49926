"""Tests that the parser overlooks no dependency that is an alternative, names no known item, or follows a label."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.commands.parser import parse_commands
from bot.text.links import read_links
from bot.text.markdown.reader import parse_markdown
from bot.text.sentences.lookalikes import may_contain_reference
from tests.text.spelt import GRAMMAR, summarize_links

ONE_OF_TWO = "depends-on #1/a, depends-on #2/a"
BOTH = "depends-on #1, depends-on #2"
ELSEWHERE = "https://gitlab.example.org/mill/cog/-/merge_requests/12"

CHOICES = {
    "Depends on #1 or #2": ONE_OF_TWO,
    "Blocked by either #1 or #2": ONE_OF_TWO,
    "Depends-On: #1 and/or #2": ONE_OF_TWO,
    "Needs one of #1, #2": ONE_OF_TWO,
    "Dépend de #1 ou de #2": ONE_OF_TWO,
    "Nécessite soit #1 soit #2": ONE_OF_TWO,
    "Depends on one of:\n- #1\n- #2": ONE_OF_TWO,
    "Dépend de l'un de :\n- #1\n- #2": ONE_OF_TWO,
    "Needs #1, #2 or #3": f"{ONE_OF_TWO}, depends-on #3/a",
    "Needs #1 and #2 or #3": f"{BOTH}, depends-on #3",
    "Needs #1 or #2, #3": f"{BOTH}, depends-on #3",
    "Needs #1 (this or that), #2": BOTH,
    "Needs #3, and either #1 or #2": f"depends-on #3, {ONE_OF_TWO}",
    "Needs #1 or #2. Needs #1.": f"{ONE_OF_TWO}, depends-on #1",
    "Needs #1 or #2\nNeeds #1 or #3": f"{ONE_OF_TWO}, depends-on #1/b, depends-on #3/b",
    "Blocks #1 or #2": "#1 depends-on, #2 depends-on",
    "Needs #3 or a rewrite": "depends-on? #3",
    "See #3. Needs #3 or a rewrite": "depends-on? #3",
    "Needs #3 or a rewrite. Blocked by #3": "depends-on #3",
    "Needs #3, or the build breaks": "depends-on #3",
}
SHAPED = {
    "Depends on gaer#1": "<gaer#1>",
    "Depends on QUAYSIDE #29": "<QUAYSIDE #29>",
    "DEPENDS ON PR #29": "depends-on #29",
    "See QUAYSIDE #29": "#29",
    "This is blocked by gaer#1 and #2.": "depends-on #2, <gaer#1>",
    f"Needs {ELSEWHERE}.": f"<{ELSEWHERE}>",
    f"Needs [the cog]({ELSEWHERE})": f"<[the cog]({ELSEWHERE})>",
    "Needs https://github.com/a/b/pull/x1": "<https://github.com/a/b/pull/x1>",
    "This requires https://nodejs.org": "",
    "## Blocked by\n- https://example.org/x": "<https://example.org/x>",
    "## Prerequisites\n- https://nodejs.org\n- gaer#1\n- Python": "<gaer#1>",
    "Blocked by #0": "<#0>",
    "Depends on #": "<#>",
    "Depends on #TBD": "<#TBD>",
    "Depends on !12": "<!12>",
    "Blocked by ABC-123": "<ABC-123>",
    "Needs UTF-8. Needs SHA-256. Needs BIP-340. Needs CVE-2024-1. Needs C#. Needs #include.": "",
    "Depends on `gear#1`": "<`gear#1` = gear#1>",
    "Depends on `libfoo`": "",
    "Depends on WAZAA 31": "<WAZAA 31 = WAZAA#31>",
    "Depends on PR 31": "<PR 31 = #31>",
    "Needs 2 reviews": "",
    "ABC-12: blocked by #4": "depends-on #4",
    "Blocks gaer#1. Does it need gaer#2? It no longer depends on gaer#3.": "",
    "`Depends on gaer#1`\n\n> Depends on gaer#1\n\n<!-- Depends on gaer#1 -->": "",
}
VALUES = {
    "Depends-On: the parser": "[the parser]",
    "- **Blocked by:** 2 reviews. More soon.": "[2 reviews]",
    "Bloqué par : la revue": "[la revue]",
    "Depnds-On: the parser": "[the parser]",
    "Part of #3. Requires: `libfoo`": "part-of #3, [`libfoo`]",
    "| a | b |\n|-|-|\n| Blockers | the parser |": "[the parser]",
    "| Blockers | Owner |\n|-|-|\n| some | Ada |": "",
    "Depends-On: 31": "[31 = #31]",
    "Depends-On: WAZAA/31\nNeeds: WAZAA PR 32": "<WAZAA/31 = WAZAA#31>, <WAZAA PR 32 = WAZAA#32>",
    "Depends-On: https://example.org": "<https://example.org>",
    "Dependencies: numpy, https://numpy.org": "",
    "Dependencies: gaer#1": "<gaer#1>",
    "Depends-On: the parser change in #1": "depends-on #1",
    "Depends-On: #1 and the other one #2": BOTH,
    "Depends-On: #1, gaer#1, #2": f"{BOTH}, <gaer#1>",
    "Depends-On: #1 (see #3), the lexer (#2). Like #4.": "depends-on #1, #3, depends-on #2, #4",
    "Depends-On: #1 or a rewrite": "depends-on #1",
    "Depends on: #1, blocks #2": "depends-on #1, #2 depends-on",
    "Depends-On: none (was #5)": "#5",
    "Depends-On: nothing but #1": "depends-on #1",
    "Removed: Depends on: the parser": "",
    "Needed-By: 2 reviews": "",
    "Depends on:\nthe auth service\n\nNeeds:\nReviewer: Ada": "[the auth service]",
    "Depends on: `none`": "",
    "Depends on: ~~#5~~ (merged)": "",
    "Blocked by: nobody": "",
    "Blockers: 0": "",
    "- [ ] Depends on: another PR\n- [ ] Blocked by: #\n- [ ] This depends on #TBD": "",
    "- [ ] Depends on: gaer#1": "<gaer#1>",
    "Requires PKCS#11": "",
    "<details>\n\nRequires: Node 18\n\nNeeds: #1\n</details>\n\nNeeds: X": "depends-on #1, [X]",
    "<details><summary>Notes</summary>\nRequires: Node 18\n</details>\nNeeds: X": "[X]",
    "Depends on:\n\ngear#7\n\ngear#8\n\n#9 is alike": "depends-on gear#7, depends-on gear#8, #9",
    "Depends on:\n- the new auth service": "[the new auth service]",
    "## Blocked by\n- the review\n- #1\n  - a reason": "depends-on #1, [the review]",
    "Depends on:\n- Server\n  - #1\n- none\n- [x] the review": "depends-on #1",
    "Dependencies:\n- numpy\n\nBased on:\n- an idea": "",
    "Depends on: no other PR than #1": "depends-on #1",
    "Depends on: N/A, #1": "depends-on #1",
    "Depends on: none, #1 is merged": "#1",
}
WAITING = {
    "Needed-By: Vault#7": "<Vault#7> waits",
    "- **Blocks:** #2, gaer#1 and the rest of ABC-3": "#2 depends-on, <gaer#1> waits, <ABC-3> waits",
    "Requis par : WAZAA 31": "<WAZAA 31 = WAZAA#31> waits",
    f"Blocks: {ELSEWHERE}": f"<{ELSEWHERE}> waits",
    "Depends-On: gaer#1. Blocks: gaer#2. See gaer#3.": "<gaer#1>, <gaer#2> waits",
    "Blocks: #1, needs gaer#2": "#1 depends-on, <gaer#2>",
    "Blocks: the release in #1": "#1 depends-on?",
    "Blocks: https://example.org": "",
    "Blocks: none (was gaer#1)": "",
    "Removed:\n- Blocks: gaer#1": "",
    "## Blocks\n- gaer#1": "",
}
WRAPPED = {
    "This change depends\non #1": "depends-on #1",
    "It adds the export. This change is blocked by\ngear#1, sadly.": "depends-on gear#1",
    "- Fixes #3 and depends\r\n  on [the parser](https://github.com/o/r/pull/1)": "closes #3, depends-on r#1",
    "This is stacked on\ntop of gaer#1": "<gaer#1>",
    "This depends\non #1 and is blocked\nby #2": BOTH,
    "This depends\non #1 or #2": ONE_OF_TWO,
    "Ce ticket dépend\nde #1": "depends-on #1",
    "Fixes #3. This needs\nPR #1 first.": "closes #3, depends-on #1",
    "This depends on\n#1\n#2": BOTH,
    "This no longer depends\non #1": "#1",
    "This does not\nreally depend\non #1": "depends-on? #1",
    "If we split it,\nthis depends\non #1": "#1",
    "It is not big.\nThis depends\non #1": "depends-on #1",
    "Does this depend\non #1?": "#1",
    "Should this wait\nfor #1, or do we\nship it?": "#1",
    "#3 is the\none that depends\non #1": "#3, #1",
    "It depends\nOn #1 we agreed": "#1",
    "It depends,\non #1 we agreed": "#1",
    "It depends\n\non #1 we agreed": "#1",
    "- It depends\n- on #1 we agreed": "#1",
    "Fixes #3. That is all this needs\n#1 has the details": "closes #3, #1",
    "Fixes #3. We can wait\n#1 next": "closes #3, #1",
    "/ecos note this depends\non #1": "#1",
}
NONE = ("none", "None.", "N/A", "-", "—", "nothing", "no", "aucune", "rien", "néant", "s/o", "")


@pytest.mark.parametrize("texts", [CHOICES, SHAPED, VALUES], ids=["choices", "shaped", "values"])
def test_alternative_unresolved_and_free_text_dependencies_are_parsed_as_expected(texts: dict[str, str]) -> None:
    assert {text: summarize_links(text) for text in texts} == texts


def test_unknown_reference_after_blocks_label_is_reported_as_unresolved() -> None:
    assert {text: summarize_links(text) for text in WAITING} == WAITING


def test_dependency_phrase_wrapped_across_lines_is_parsed() -> None:
    assert {text: summarize_links(text) for text in WRAPPED} == WRAPPED


def test_depends_on_label_with_value_like_none_yields_no_dependency() -> None:
    values = (*NONE, "sans objet", "<!-- a number -->", "~~#5~~")

    assert [value for value in values if summarize_links(f"Depends-On: {value}")] == []


def test_dependency_in_leading_blockquote_or_alert_counts_only_in_description() -> None:
    first, alert = "> Needs #1\n\nWhy.", "Why.\n\n> [!NOTE]\n> Needs #1\n> > Needs #2"

    assert summarize_links(first, description=True) == summarize_links(alert, description=True) == "depends-on #1"
    assert summarize_links(first) == summarize_links(alert) == ""
    assert summarize_links("Ada says:\n\n> Needs #1", description=True) == ""
    assert summarize_links("> Needs #1\n\n_Originally posted by @ada_", description=True) == ""
    assert parse_commands(parse_markdown("> [!NOTE]\n> /ecos status"), GRAMMAR) == ()


PIECES = ("#", "1", "0", "!", "AB", "-", "gear", "PR", " ", "*", "_", "`", "/", "www.", "x", "\n")


@given(st.lists(st.sampled_from(PIECES), max_size=6).map("".join))
def test_reference_prefilter_never_rejects_text_that_contains_a_reference(value: str) -> None:
    text = f"Depends-On: {value}"
    found = read_links(parse_markdown(text), GRAMMAR)

    assert may_contain_reference(text, GRAMMAR) or not (found.claims or any(unread.shaped for unread in found.unread))


def test_reference_prefilter_rejects_plain_prose_and_accepts_reference_lookalikes() -> None:
    assert not may_contain_reference("## Plan\nIt needs 2 reviews, and Python 3!", GRAMMAR)
    assert [text for text in SHAPED if SHAPED[text] and not may_contain_reference(text, GRAMMAR)] == []
