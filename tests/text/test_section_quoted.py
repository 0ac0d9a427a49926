"""Tests that a section which somebody quotes in code or in an HTML comment is preserved, while a visible one
is replaced.
"""

from collections.abc import Callable

import pytest

from bot.text.markdown.blocks import MAX_PARSED_LINES
from bot.text.section import (
    SectionContent,
    SectionPlacementError,
    copy_sections_to_other_body,
    find_section,
    set_section,
    strip_sections,
)

NAME = "link-theory"
UNENDED = "fence that nobody ended"
WRAPPED = {
    "fence": "```\n{}\n```",
    "fence of tildes": "~~~ html\n{}\n~~~",
    UNENDED: "```\n{}",
    "pre": "<pre>\n{}\n</pre>",
    "pre within HTML": "<details><pre>\n{}\n</pre></details>",
    "pre within HTML after an empty line": "<details><pre>\n\n{}\n</pre></details>",
    "pre in capitals": "<PRE>\n{}\n</PRE>",
    "script": "<script>\n{}\n</script>",
    "what is for a program": "<?php\n{}\n?>",
    "what is for another": "<![CDATA[\n{}\n]]>",
    "declaration": "<!DOCTYPE html\n{}\n>",
    "comment": "<!-- as it was\n{}\n-->",
    "comment within HTML": "<div>\n<!-- as it was\n{}\n--></div>",
}


def marked(content: str) -> str:
    return set_section(None, NAME, content)


OWN, OTHERS = marked("one\n- open"), marked("of another issue")


def rows(section: str, first: int, last: int) -> str:
    return "\n".join(section.split("\n")[first : len(section.split("\n")) + last])


CUT: dict[str, Callable[[str], str]] = {
    "whole": lambda section: section,
    "without its first marker": lambda section: rows(section, 1, 0),
    "without its last marker": lambda section: rows(section, 0, -1),
    "the first marker": lambda section: section.split("\n")[0],
    "the last marker": lambda section: section.split("\n")[-1],
}


@pytest.mark.each_choice(1)
@pytest.mark.parametrize("wrapped", WRAPPED)
@pytest.mark.parametrize("quoted", [OWN, OTHERS], ids=["our own", "another's"])
@pytest.mark.parametrize("cut", CUT)
@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_section_quoted_in_code_or_html_is_preserved_while_real_section_is_updated(
    wrapped: str, quoted: str, cut: str, newline: str
) -> None:
    quotation = WRAPPED[wrapped].format(CUT[cut](quoted))
    orders = ["Plan\n\n{}\n\nAs ecos said:\n\n" + quotation]
    if wrapped != UNENDED:
        orders.append(f"As ecos said:\n\n{quotation}\n\n{{}}")

    assert find_section(quotation, NAME) is None
    assert set_section(quotation, NAME, None) == strip_sections(quotation) == quotation
    for order in (template.replace("\n", newline) for template in orders):
        body = order.format(OWN.replace("\n", newline))
        assert find_section(body, NAME) == SectionContent("one\n- open", intact=True)
        assert set_section(body, NAME, "one\n- open") == body
        assert set_section(body, NAME, "new") == order.format(marked("new").replace("\n", newline))
        assert strip_sections(body) == order.replace(f"{newline * 2}{{}}", "")


def test_new_section_is_placed_before_section_quoted_in_unclosed_fence() -> None:
    body = f"As ecos said:\n\n```\n{OTHERS}"

    assert set_section(body, NAME, "new") == f"{marked('new')}\n\n{body}"


def test_new_section_is_prepended_when_body_ends_with_lone_start_marker() -> None:
    body = f"Plan\n{marked('').splitlines()[0]}"

    assert set_section(body, NAME, "new") == f"{marked('new')}\n\n{body}"


def test_section_pasted_from_another_issue_survives_update_and_removal() -> None:
    body = f"Plan\n\n{OWN}\n\nThere it says:\n\n{OTHERS}\n\nI object."

    assert set_section(body, NAME, "new") == body.replace(OWN, marked("new"))
    assert set_section(body, NAME, None) == body.replace(f"\n\n{OWN}", "")
    assert "another" not in strip_sections(body), "nobody's words are read from it"


def test_update_removes_extra_section_identical_to_new_content() -> None:
    body = f"Plan\n\n{OWN}\n\n{marked('new')}\n\nEnd"

    assert set_section(body, NAME, "new") == f"Plan\n\n{marked('new')}\n\nEnd"


@pytest.mark.parametrize(
    "html", ["<details>", "<div><!-->", "<div>\n<!-- b -->", "<p><pre>a</pre>", "<p><code>a</p>\n"]
)
@pytest.mark.parametrize("below", ["", "\n\n<code>b</code>"])
def test_section_inside_visible_html_element_is_found(html: str, below: str) -> None:
    assert find_section(f"{html}\n{OWN}{below}", NAME) == SectionContent("one\n- open", intact=True)


def test_updating_section_inside_html_block_inserts_blank_lines_before_it() -> None:
    body = f"<div>\n{OWN}\n</div>"
    after = set_section(body, NAME, "new")

    assert after == f"<div>\n\n\n{marked('new')}\n</div>"
    assert strip_sections(after) == strip_sections(body)


def test_stray_markers_around_a_section_are_not_paired_into_another_section() -> None:
    first, last = OTHERS.split("\n")[0], OTHERS.split("\n")[-1]
    body = f"{first}\n</pre>\n{OWN}\n{last}"
    after = set_section(body, NAME, "new")

    assert find_section(after, NAME) == SectionContent("new", intact=True)
    assert strip_sections(after) == strip_sections(body) == f"{first}\n</pre>\n\n{last}"


def test_end_marker_inside_code_fence_does_not_close_section() -> None:
    edited = rows(OWN.replace("open", "mine"), 0, -1)
    body = f"{edited}\n\n```\n{OWN.split(chr(10))[-1]}\n```"

    assert find_section(body, NAME) is None
    assert set_section(body, NAME, "new") == f"{body}\n\n{marked('new')}"


@pytest.mark.parametrize("mine", ["```\nmy code", "<!-- my note", "<pre>\nmy code"])
def test_unclosed_code_block_inside_section_counts_as_edit_of_section(mine: str) -> None:
    body = OWN.replace("- open", mine)

    assert find_section(body, NAME) == SectionContent(f"one\n{mine}", intact=False)
    assert set_section(body, NAME, "new") == marked("new")


def test_update_is_refused_if_it_would_turn_quoted_section_into_real_one() -> None:
    body = f"{OWN.replace('- open', '```')}\n\nAs ecos said:\n\n{OTHERS}"

    assert "another" in strip_sections(body)
    with pytest.raises(SectionPlacementError, match="would not be the same"):
        set_section(body, NAME, "new")


def test_section_is_emptied_not_removed_if_removal_would_pair_stray_markers() -> None:
    first, last = OTHERS.split("\n")[0], OTHERS.split("\n")[-1]
    body = f"{first}\nmine\n{OWN}\n{last}"
    after = set_section(body, NAME, None)

    assert after == body.replace(OWN, marked(""))
    assert strip_sections(after) == strip_sections(body)


def test_duplicate_section_is_kept_if_removal_would_change_blank_lines_of_user_text() -> None:
    draft = set_section(None, "draft", "D")
    body = f"Plan\n\n{OWN}\nmine\n{OWN}\n{draft}"
    after = set_section(body, NAME, "new")

    assert after == body.replace(OWN, marked("new"), 1)
    assert strip_sections(after) == strip_sections(body) == "Plan\nmine\n\n"


def test_section_is_not_carried_over_to_body_in_which_it_would_be_unrecognizable() -> None:
    edited = OWN.replace("- open", "```\nmine")
    words = "Words\n\n```\ncode"

    assert copy_sections_to_other_body(edited, "Words") == f"Words\n\n{edited}"
    assert copy_sections_to_other_body(edited, words) == words


def test_quoted_section_is_recognized_as_quotation_only_within_line_limit() -> None:
    quotation = f"```\n{OTHERS}\n```\n"
    many = "\n" * MAX_PARSED_LINES

    assert strip_sections(quotation + many) == quotation + many
    assert "another" not in strip_sections(many + quotation), "as if nobody had quoted it"
