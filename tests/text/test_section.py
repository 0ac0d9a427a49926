"""Tests of adding, replacing and removing the section that ecos maintains in an issue's body.

The text that people wrote around the section must stay the same, byte for byte.
"""

import re
from functools import reduce

import pytest
from hypothesis import assume, given
from hypothesis import strategies as st
from markdown_it import MarkdownIt

from bot.text import section as sections
from bot.text.markdown.blocks import MAX_PARSED_LINES, normalize_newlines
from bot.text.section import (
    SectionContent,
    SectionPlacementError,
    find_section,
    hash_section_content,
    set_section,
    strip_sections,
)

NAME = "link-theory"
OURS = "### Theory and practice\n\n- [x] done\n- open"
OTHER = f"<!-- ecos:section {NAME} 1 {'0' * 20} -->"
PIECES = (
    *("Words of Anna.", "", "# Plan", "- [ ] one", "  - two", "> quoted", "```", "~~~ python"),
    *("<!-- note", "-->", "<details>", "</details>", "<pre>", "</pre>", "<div>", "    code", "---"),
    *("a <!-- b --> c", "| a | b |", "|---|---|", "\r", OTHER, OTHER.replace("section", "end")),
    *("<!-- ecos:section link-theory -->", "  ```", "- ```", "\ud83d", "\x00", "<?php", "<![CDATA["),
)
bodies = st.tuples(st.lists(st.sampled_from(PIECES), max_size=9), st.sampled_from(("\n", "\r\n"))).map(
    lambda drawn: drawn[1].join(drawn[0])
)
contents = st.sampled_from((OURS, "one line", "", "a\n", "\n\nb", "| a |\n|---|\n| b |", "é\r\nè"))


def shown(body: str) -> str:
    """As CommonMark shows it."""
    return str(MarkdownIt("commonmark").render(body))


def marked(content: str) -> str:
    return set_section(None, NAME, content)


@pytest.mark.slow
@given(bodies, contents)
def test_adding_and_removing_section_preserves_user_text(body: str, content: str) -> None:
    assume(strip_sections(body) == body)  # two lone markers may come together
    both = set_section(body, NAME, content)

    assert strip_sections(both) == body
    assert find_section(both, NAME) == SectionContent(content.replace("\r\n", "\n"), intact=True)
    assert set_section(both, NAME, None) == body


@pytest.mark.slow
@given(bodies, contents, contents, bodies)
def test_replacing_section_preserves_user_text_and_is_idempotent(body: str, old: str, new: str, rest: str) -> None:
    before = set_section(body, NAME, old)
    if before.startswith(body):
        before += "\n" + rest
    assume(find_section(before, NAME) == SectionContent(normalize_newlines(old), intact=True))  # no code took it in
    people = strip_sections(before)
    after = set_section(before, NAME, new)

    assert strip_sections(after) == people
    assert find_section(after, NAME) == SectionContent(new.replace("\r\n", "\n"), intact=True)
    assert after.count(marked(new).splitlines()[0]) == 1
    assert set_section(after, NAME, new) == after


@pytest.mark.slow
@given(bodies, contents)
def test_section_renders_as_markdown_in_any_issue_body(body: str, content: str) -> None:
    both = set_section(body, NAME, f"**shown** {content}")

    assert "<strong>shown</strong>" in shown(both)


@pytest.mark.parametrize("body", [None, ""])
def test_adding_section_to_empty_body_yields_only_the_section(body: str | None) -> None:
    assert set_section(body, NAME, "x") == marked("x")
    assert strip_sections(body) == ""
    assert find_section(body, NAME) is None


def test_section_markers_hold_name_line_count_and_content_digest() -> None:
    first, *between, last = marked(OURS).splitlines()

    assert "\n".join(between) == OURS
    assert first == f"<!-- ecos:section {NAME} 4 {hash_section_content(OURS)} -->"
    assert last == f"<!-- ecos:end {NAME} 4 {hash_section_content(OURS)} -->"


@pytest.mark.parametrize("body", ["```\ncode", "Plan\n\n<!-- hidden", "<script>\nx", "~~~\n\n"])
def test_section_is_prepended_when_body_ends_in_unclosed_block(body: str) -> None:
    assert set_section(body, NAME, "x") == f"{marked('x')}\n\n{body}"


@pytest.mark.parametrize("content", ["```\ncode", "<!-- hidden", OTHER, "<pre>"])
def test_section_content_with_unclosed_block_or_marker_is_refused(content: str) -> None:
    with pytest.raises(SectionPlacementError):
        set_section("Plan", NAME, content)


def test_two_sections_in_one_body_are_read_and_removed_independently() -> None:
    both = set_section(set_section("Plan", NAME, "one"), "other", "two")

    assert find_section(both, NAME) == SectionContent("one", intact=True)
    assert find_section(both, "other") == SectionContent("two", intact=True)
    assert set_section(both, NAME, None) == set_section("Plan", "other", "two")
    assert strip_sections(both) == "Plan"


def test_section_stays_intact_after_conversion_to_crlf() -> None:
    both = set_section("Plan\nmore", NAME, OURS).replace("\n", "\r\n") + "\r\n\r\nEnd"

    assert find_section(both, NAME) == SectionContent(OURS, intact=True)
    assert strip_sections(both) == "Plan\r\nmore\r\n\r\nEnd"


def test_edited_section_is_found_and_reported_as_not_intact() -> None:
    edited = set_section("Plan", NAME, OURS).replace("- open", "- closed")

    assert find_section(edited, NAME) == SectionContent(OURS.replace("open", "closed"), intact=False)
    assert strip_sections(edited) == "Plan"
    assert set_section(edited, NAME, "new") == set_section("Plan", NAME, "new")


@pytest.mark.parametrize("lost", [0, -1], ids=["the first", "the last"])
@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_section_is_found_when_one_of_its_markers_is_missing(lost: int, newline: str) -> None:
    rows = marked(OURS).splitlines()
    del rows[lost]
    body = newline.join(["Above", "", *rows, "Below"])

    assert find_section(body, NAME) == SectionContent(OURS, intact=True)
    assert strip_sections(body).split() == ["Above", "Below"]
    after = set_section(body, NAME, "new")
    assert after.count("ecos:section") == after.count("ecos:end") == 1
    assert "open" not in after


def test_user_line_inserted_between_section_markers_survives_update() -> None:
    first, *between, last = marked(OURS).splitlines()
    for rows in ([first, *between, "Mine!", last], [first, "Mine!", *between, last]):
        body = "\n".join(["Plan", "", *rows])
        after = set_section(body, NAME, "new")

        assert "Mine!" in strip_sections(body)
        assert "Mine!" in strip_sections(after)
        assert (after.count("new"), after.count("open")) == (1, 0)


def test_partial_section_with_one_marker_is_preserved_as_user_text() -> None:
    first, *between, _ = marked(OURS).splitlines()
    body = "\n".join(["Plan", first, *between[1:], "Mine!"])
    after = set_section(body, NAME, "new")

    assert strip_sections(body) == body
    assert after == f"{body}\n\n{marked('new')}"
    assert set_section(after, NAME, "newer") == f"{body}\n\n{marked('newer')}"


def test_update_removes_duplicate_sections_but_keeps_edited_copies() -> None:
    edited = marked(OURS).replace("open", "mine")
    body = "\n\n".join(["Plan", marked(OURS), "Middle", marked(OURS), edited, "End"])
    after = set_section(body, NAME, "new")

    assert after == "\n\n".join(["Plan", marked("new"), "Middle", edited, "End"])
    assert strip_sections(after) == strip_sections(body) == "Plan\n\nMiddle\n\nEnd"


def test_only_inner_of_two_nested_sections_is_read_and_updated() -> None:
    first, *between, last = marked("outer\nlast").splitlines()
    body = "\n".join([first, between[0], marked(OURS), between[1], last])
    after = set_section(body, NAME, "new")

    assert find_section(body, NAME) == SectionContent(OURS, intact=True)
    assert after == "\n".join([first, between[0], marked("new"), between[1], last])


def test_section_inside_code_fence_is_ignored() -> None:
    edited = marked(OURS).replace("open", "an example")
    body = f"As here:\n\n```\n{edited}\n```"

    assert find_section(body, NAME) is None
    assert strip_sections(body) == body
    assert set_section(body, NAME, "new") == f"{body}\n\n{marked('new')}"


def test_section_after_unclosed_code_fence_is_ignored_until_fence_is_removed() -> None:
    body = f"Plan\n```\n{marked(OURS)}\nEnd"

    assert find_section(body, NAME) is None
    assert set_section(body, NAME, "new") == f"{marked('new')}\n\n{body}"
    assert find_section(body.replace("```\n", ""), NAME) == SectionContent(OURS, intact=True)


def test_section_is_not_written_to_body_with_too_many_markers_or_lines() -> None:
    for body in (f"{OTHER}\n" * (sections.MAX_MARKERS - 1), "a\n" * (MAX_PARSED_LINES + 1)):
        assert strip_sections(body) == body
        with pytest.raises(SectionPlacementError):
            set_section(body, NAME, "new")


@pytest.mark.slow
@given(bodies, contents, st.data())
def test_section_update_loses_no_user_text_after_random_line_edits(
    body: str, content: str, data: st.DataObject
) -> None:
    """Lines are put in, taken out and doubled anywhere; what is not within two markers as they were stays."""
    rows = set_section(body, NAME, content).split("\n")
    for nth in range(data.draw(st.integers(1, 3))):
        at = data.draw(st.integers(0, len(rows)))
        if data.draw(st.booleans()):
            rows.insert(at, f"word{nth}")
        else:
            del rows[at : at + data.draw(st.integers(0, 2))]
    changed = "\n".join(rows)
    standing = find_section(changed, NAME)
    assume(standing is None or standing.intact)
    try:
        after = set_section(changed, NAME, "new")
    except SectionPlacementError:
        assume(False)  # what is not written takes nothing away

    words = re.findall(r"word\d", changed)
    assert re.findall(r"word\d", after) == words
    assert reduce(lambda text, _: set_section(text, NAME, "new"), range(3), after) == after
