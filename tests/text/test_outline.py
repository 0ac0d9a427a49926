"""Tests of the outline that is parsed from a plan in English or French: its entries' text, ticks, nesting and
references.
"""

import pytest

from bot.text.entries import OutlineEntry
from bot.text.markdown.reader import parse_markdown
from bot.text.outline import read_outline_entries
from bot.text.relations import build_grammar_settings

GRAMMAR = build_grammar_settings(aliases=("FLUENCE", "WAZAA"))


def entries(source: str) -> tuple[OutlineEntry, ...]:
    return read_outline_entries(parse_markdown(source), GRAMMAR, 80)


def rows(source: str) -> list[tuple[str, str, bool | None, list[int], int | None]]:
    return [
        (each.kind, each.words, each.ticked, [m.number for m in each.mentions], each.under) for each in entries(source)
    ]


ENGLISH = """\
# Storage

Why we do it. See also FLUENCE#3.

## On disk
- [ ] Write the **ledger** (FLUENCE#12)
  further words, WAZAA #4
  - see #5
    1. and #6
- [x] Snapshots
- a plain entry
- an entry that names octo/docs#8

Later
-----
| part | work |
|---|---|
| Lexer | FLUENCE#20 |
| Parser | none |
"""
FRENCH = """\
# Stockage

Pourquoi. Voir aussi FLUENCE#3.

## Sur disque
* [ ] Écrire le **journal** (FLUENCE#12)
  encore des mots, WAZAA #4
  - voir #5
    1. et #6
* [x] Instantanés
* une simple puce
* une puce qui nomme octo/docs#8

Plus tard
-----
| partie | travail |
|---|---|
| Lexeur | FLUENCE#20 |
| Parseur | aucun |
"""


def test_english_plan_is_parsed_into_headings_tasks_and_references() -> None:
    assert rows(ENGLISH) == [
        ("heading", "Storage", None, [], None),
        ("reference", "Why we do it. See also FLUENCE#3.", None, [3], 0),
        ("heading", "On disk", None, [], 0),
        ("task", "Write the ledger (FLUENCE#12)", False, [12, 4, 5, 6], 2),
        ("task", "Snapshots", True, [], 2),
        ("reference", "an entry that names octo/docs#8", None, [8], 2),
        ("heading", "Later", None, [], 0),
        ("reference", "Lexer · FLUENCE#20", None, [20], 6),
    ]


def test_french_plan_has_same_outline_as_english_plan() -> None:
    shape = [(kind, ticked, numbers, under) for kind, _, ticked, numbers, under in rows(FRENCH)]

    assert shape == [(kind, ticked, numbers, under) for kind, _, ticked, numbers, under in rows(ENGLISH)]
    assert entries(FRENCH)[3].words == "Écrire le journal (FLUENCE#12)"


def test_nested_task_has_enclosing_task_as_parent() -> None:
    source = "# Plan\n- [ ] Agreement\n  - [x] Leases\n  - [ ] Votes\n- [ ] Storage"

    assert [each.under for each in entries(source)] == [None, 0, 1, 1, 0]


@pytest.mark.parametrize("source", ["Blocked by FLUENCE#1", "Part of WAZAA#1", "Dépend de #4"])
def test_blocked_by_or_part_of_line_yields_no_outline_entry(source: str) -> None:
    assert entries(source) == ()


@pytest.mark.parametrize(
    ("source", "words"),
    [
        ("- [ ] a `b` \\#1 &amp; &nbsp;<i>c</i>", "a b #1 & c"),
        ("- [ ] ![image](x) seen ~~struck~~ <!-- hidden --> [link](y)", "seen link"),
        ("- [ ] pa\u200brser \U000e0041\u202e", "parser"),
        ("# a *b* #", "a b"),
        ("- [ ] " + "long " * 40, "long " * 15 + "long…"),
    ],
)
def test_outline_entry_text_is_stripped_of_markup_and_truncated(source: str, words: str) -> None:
    assert [each.words for each in entries(source)] == [words]


@pytest.mark.parametrize(
    "source",
    [
        "```\n- [ ] coded FLUENCE#1\n# no\n```",
        "> - [ ] quoted FLUENCE#1",
        "<!-- - [ ] hidden\nFLUENCE#1 -->",
        "plain words, and `FLUENCE#1` in code",
        "/ecos link FLUENCE#1 --as=uses",
        "- [ ] ~~struck~~",
        "- [ ] <!-- only this -->",
        "[ ] no list",
        "| a | b |\n|-|-|\n| c | d |",
    ],
)
def test_code_quotes_commands_and_plain_text_yield_no_outline_entries(source: str) -> None:
    assert entries(source) == ()


@pytest.mark.parametrize(
    ("words", "numbers"),
    [
        ("Parser, blocked by FLUENCE#1", []),
        ("Parser (depends on: FLUENCE#1)", []),
        ("Parser in FLUENCE#2, after FLUENCE#1", [2]),
        ("Analyseur, bloqué par FLUENCE#1", []),
        ("Analyseur (dépend de FLUENCE#1)", []),
        ("Analyseur dans FLUENCE#2, après FLUENCE#1", [2]),
        ("Implemented by FLUENCE#1 and #2", [1, 2]),
        ("unblocks FLUENCE#1", [1]),
    ],
)
def test_blockers_named_in_task_are_not_counted_as_its_issues(words: str, numbers: list[int]) -> None:
    ((_, _, _, found, _),) = rows(f"- [ ] {words}")

    assert found == numbers


def test_nested_references_attach_to_innermost_enclosing_task() -> None:
    source = "- [ ] a\n  - [ ] b\n    - #1\n  - #2\n\n  #3\n- #4\n\n#5"

    assert [(words, numbers) for _, words, _, numbers, _ in rows(source)] == [
        ("a", [2, 3]),
        ("b", [1]),
        ("#4", [4]),
        ("#5", [5]),
    ]


def test_heading_has_nearest_higher_level_heading_as_parent() -> None:
    source = "One\n===\n### deep\n## two\nTwo\n---\n# other\n- [ ] task"

    assert [(words, under) for _, words, _, _, under in rows(source)] == [
        ("One", None),
        ("deep", 0),
        ("two", 0),
        ("Two", 0),
        ("other", None),
        ("task", 4),
    ]


def test_outline_entry_offsets_point_into_source_text() -> None:
    source = "# A\r\n\r\n- [ ] *b* #1\r\n"

    assert [source[each.start : each.end] for each in entries(source)] == ["A", "*b* #1"]
