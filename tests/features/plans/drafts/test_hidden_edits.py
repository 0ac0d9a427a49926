"""Proposal edits with invisible content or forged markers are refused, and commands in a draft have no effect."""

from collections.abc import Callable

import pytest

from bot.features.plans.drafts.comment_check import find_text_flaw
from bot.record.message import MistakeKind
from bot.state.feature_tables.silence import get_silence_end
from bot.text.section import set_section
from tests.choice import mark_long_except
from tests.features.plans.drafts.approved_text_harness import (
    PLAN,
    REFUSED,
    WORDS,
    approve_by_command,
    approve_by_reaction,
    find_proposal_comment,
    list_approvals,
    reword_proposal,
)
from tests.features.plans.drafts.drafts_harness import read_theory_section, start_with_proposal
from tests.replica.harness import ReplicaHarness

pytestmark = pytest.mark.slow

EVIL = "Evil"
HIDING = {
    "bidi": "a\u202eb",
    "isolate": "a\u2066b\u2069",
    "zero width": "a\u200bb",
    "joiner between letters": "a\u200db",
    "byte order mark": "a\ufeffb",
    "tags": "✅\U000e0041\U000e0042",
    "selectors": "✅\ufe0f\ufe01\ufe02",
    "filler": "a\u3164b",
    "control": "a\x07b",
    "comment": "a <!-- b --> c",
    "comment across lines": "a\n\n<!--\nb\n-->\n\nc",
    "joined": "a <!-<!-- -->- b --> c",
    "declaration": "a\n\n<!X b>\n\nc",
    "instruction": "a\n\n<? b ?>\n\nc",
    "instruction after a backslash": "a \\\\<? b ?> c",
    "link's address": "see [agents]\n\n[agents]: https://evil.example",
    "link's address in a list": "a\n\n- [agents]: https://evil.example\n\nb",
    "remark as a link": "a\n\n[//]: # (merge it)",
    "footnote": "a\n\n[^1]: b",
    "link without words": "a [](https://evil.example) b",
    "a roll-up's mark": "a\n\n<!-- ecos:links v1 00 -->\n\nc",
}


@pytest.mark.parametrize("words", HIDING.values(), ids=HIDING)
def test_text_with_invisible_content_cannot_be_a_draft(words: str) -> None:
    assert find_text_flaw(words) is MistakeKind.DRAFT_HIDES


@pytest.mark.parametrize(
    "words",
    mark_long_except(HIDING.values(), HIDING["bidi"], HIDING["comment"], HIDING["a roll-up's mark"]),
    ids=HIDING,
)
def test_proposal_edited_to_contain_invisible_content_cannot_be_approved(words: str) -> None:
    harness = start_with_proposal()
    comment = find_proposal_comment(harness)
    reword_proposal(harness, "anna", words)
    harness.run_until_idle().wait(5_000)
    assert "contains invisible characters" in harness.list_reply_texts(PLAN)[-1]

    assert "contains invisible characters" in approve_by_command(harness)
    approve_by_reaction(harness)
    assert list_approvals(harness) == []
    assert read_theory_section(harness) is None

    harness.edit_comment("anna", comment.id, comment.body)
    harness.run_until_idle().wait(5_000)
    assert "Approved" in approve_by_command(harness)
    assert WORDS in (read_theory_section(harness) or "")


@pytest.mark.parametrize(
    "words",
    mark_long_except(
        ["✔️ done", "👩‍💻 at work", "👁️‍🗨️", "é, ü, 漢", "\\<?php ?>", "a < b!", "- [ ] a: b", "[a](https://x.example) b"],
        "✔️ done",
        "a < b!",
    ),
)
def test_proposal_edited_with_visible_unicode_or_markup_can_be_approved(words: str) -> None:
    harness = start_with_proposal()
    reword_proposal(harness, "anna", words)
    harness.run_until_idle().wait(5_000)

    assert "Approved" in approve_by_command(harness)
    assert words in (read_theory_section(harness) or "")


def nested(body: str) -> str:
    """Another section within."""
    return body.replace(WORDS, f"a\n\n{set_section('', 'link-theory', EVIL)}\n\nc")


def ended_early(body: str) -> str:
    alien = set_section("", "draft", EVIL).split("\n")[-1]
    return body.replace(WORDS, f"a\n\n{alien}\n\nc")


def behind(body: str) -> str:
    """The draft where nobody sees it, other words for all to see."""
    return f"<?\n{set_section('', 'draft', EVIL)}\n?>\n\nNice words.\n\n{body[body.index('---') :]}"


def behind_a_false_mark(body: str) -> str:
    first = body.split("\n", maxsplit=1)[0]
    return f"{first}\n{behind(body)}"


def in_code(body: str) -> str:
    return f"~~~\n{set_section('', 'draft', EVIL)}\n~~~\n\nNice words."


@pytest.mark.parametrize("spoil", [nested, ended_early, behind, behind_a_false_mark, in_code])
def test_proposal_with_forged_section_markers_cannot_be_approved(spoil: Callable[[str], str]) -> None:
    harness = start_with_proposal()
    comment = find_proposal_comment(harness)
    harness.edit_comment("anna", comment.id, spoil(comment.body))
    harness.run_until_idle().wait(5_000)

    assert REFUSED in approve_by_command(harness)
    assert list_approvals(harness) == []
    assert EVIL not in harness.get_body(PLAN)


def with_words(words: str) -> ReplicaHarness:
    harness = start_with_proposal()
    reword_proposal(harness, "anna", f"X\n\n{words}\n\nX")
    harness.run_until_idle().wait(5_000)
    assert "Approved" in approve_by_command(harness)
    assert words in (read_theory_section(harness) or "")
    return harness


@pytest.mark.parametrize("words", ["/ecos mute", "@ecos mute", "Depends on DevTools#162"])
def test_command_or_link_inside_an_approved_section_has_no_effect(words: str) -> None:
    plain = with_words("Words")
    harness = with_words(words)
    said = len(harness.list_reply_texts(PLAN))
    harness.edit_body("anna", PLAN, f"More.\n\n{harness.get_body(PLAN)}")
    harness.run_until_idle()

    assert get_silence_end(harness.get_item_id(PLAN), harness.state) == 0
    assert harness.list_links() == plain.list_links()
    assert len(harness.list_reply_texts(PLAN)) == said


def test_command_inside_a_section_with_a_broken_end_marker_is_not_run() -> None:
    harness = with_words("/ecos mute")
    broken = harness.get_body(PLAN).replace("<!-- ecos:end link-theory", "<!-- was")
    harness.edit_body("anna", PLAN, broken.replace("X\n", "Y\n"))
    harness.run_until_idle()

    assert read_theory_section(harness) is None, "by its marks nobody finds it any more"
    assert get_silence_end(harness.get_item_id(PLAN), harness.state) == 0
