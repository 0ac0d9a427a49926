"""The data block of a prompt parses back in full, cannot be closed by issue text, and contains no hidden text."""

import json
from copy import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.basics.vocabulary import RepoId
from bot.crews.brief import Brief
from bot.crews.prompt_data import DATA_BLOCK_END, DATA_BLOCK_START, render_data_block
from bot.crews.serialization import MalformedJson
from bot.text.bot_address import is_hidden_character
from bot.text.plain import to_plain_line
from tests.crews.briefs import WORDS, briefs
from tests.crews.plan import BRIEF
from tests.crews.word_model import parse_data_block

hostile = st.lists(
    st.sampled_from((*WORDS, DATA_BLOCK_START, DATA_BLOCK_END, '"}', "\\u003c", "<!--", "-->", "<!", "--", ">")),
    max_size=8,
).map("".join)


@pytest.mark.slow
@given(briefs(), hostile, st.text())
def test_issue_text_cannot_escape_the_prompt_data_block(brief: Brief, words: str, around: str) -> None:
    work = tuple(replace(fact, title=words, body=words, ref=words, status=words) for fact in brief.work)
    theory = tuple(replace(fact, words=words, text=words, heading=words) for fact in brief.theory)
    brief = replace(brief, work=work, theory=theory, title=words)
    after = f"\n{DATA_BLOCK_START}\n{{}}\n{DATA_BLOCK_END}"

    block = render_data_block(brief)
    read = parse_data_block(around.replace("<", "") + block + after)

    assert (block.count("<"), block.count(">")) == (6, 6)
    assert len(block.splitlines()) == 3
    assert [fact["id"] for fact in read["theory"]] == [fact.id for fact in theory]
    assert [fact["state"] for fact in read["work"]] == [fact.state for fact in work]
    assert [fact["title"] for fact in read["work"]] == [to_plain_line(words, 240)] * len(work)


@pytest.mark.slow
@given(briefs())
def test_prompt_data_has_no_hidden_characters_html_comments_or_repository_ids(brief: Brief) -> None:
    work = tuple(replace(fact, item=replace(fact.item, repo=RepoId(987654321))) for fact in brief.work)

    block = render_data_block(replace(brief, work=work))

    assert not any(is_hidden_character(letter) for letter in block)
    assert "987654321" not in block
    assert "!--" not in block.replace(DATA_BLOCK_START, "")


@given(st.one_of(hostile, st.text(st.characters(exclude_categories=()))), st.integers(1, 300))
def test_sanitizing_text_is_idempotent_and_gives_one_visible_line_within_the_limit(words: str, limit: int) -> None:
    line = to_plain_line(words, limit)

    assert len(line) <= limit
    assert not any(is_hidden_character(letter) for letter in line)
    assert "<!--" not in line
    assert len(line.splitlines()) <= 1
    assert to_plain_line(line, limit) == line


@pytest.mark.parametrize(
    ("words", "seen"),
    [
        ("a <!-- b --> c", "a c"),
        ("a<!--> b", "a b"),
        ("a <!\u200b-- b --> c", "a c"),
        ("a <!<!-- -->-- b -->", "a <! -- b -->"),
        ("a <!-- b", "a"),
        ("a < b -> c", "a < b -> c"),
        ("a\n\tb\u00a0 c", "a b c"),
        ("pa\u200brser \U000e0041", "parser"),
        ("abcdef", "abcd…"),
    ],
)
def test_sanitizing_text_strips_html_comments_and_hidden_characters_and_truncates(words: str, seen: str) -> None:
    assert to_plain_line(words, 5 if words == "abcdef" else 99) == seen


@pytest.mark.parametrize(
    "prompt", ["", DATA_BLOCK_START, f"{DATA_BLOCK_END}{DATA_BLOCK_START}", f"{DATA_BLOCK_START}x{DATA_BLOCK_END}"]
)
def test_parsing_a_prompt_without_a_valid_data_block_raises(prompt: str) -> None:
    with pytest.raises(MalformedJson):
        parse_data_block(prompt)


def test_prompt_data_says_which_work_was_dropped() -> None:
    work = (replace(BRIEF.work[0], not_planned=True), *BRIEF.work[1:])

    rows = parse_data_block(render_data_block(replace(BRIEF, work=work)))["work"]

    assert [row["id"] for row in rows if row.get("status") == "dropped, never carried out"] == ["W1", "W8"]


@pytest.mark.slow
@given(briefs())
def test_title_with_special_characters_round_trips_through_the_prompt_data_block(brief: Brief) -> None:
    read = parse_data_block(render_data_block(replace(brief, title="a < b > c \\u003c “é”")))

    assert (read["target"]["ref"], read["target"]["title"]) == (brief.ref, "a < b > c \\u003c “é”")
    assert json.dumps(read)
