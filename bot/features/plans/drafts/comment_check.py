"""Reads a proposal or a section as GitHub shows it, between its two markers, and compares it with the draft."""

import re
import unicodedata

from bot.basics.vocabulary import DraftId, IssueId, IssueRef
from bot.features.plans.drafts.details import SECTION_ASPECTS, DraftCommentSeen
from bot.features.plans.drafts.section import BodyTooLong, place_section
from bot.features.plans.drafts.table import ApprovedSection, Draft
from bot.features.plans.drafts.texts import DRAFT_SECTION
from bot.github.comment import CurrentComment
from bot.github.objects import GitHubItem
from bot.github.reader import build_item_call, parse_if_present
from bot.orchestrator.runtime.context import WorkerContext
from bot.record.draft import DraftPurpose
from bot.record.inbound import CommentSnapshot
from bot.record.message import MistakeKind
from bot.text.bot_address import is_hidden_character
from bot.text.section import SectionPlacementError, find_section, hash_section_content, strip_sections

_OPENING_MARKER = f"<!-- ecos:section {DRAFT_SECTION} "
_EMPTY_HTML_COMMENT = "<!-- -->"
"""The empty comment with which ecos keeps GitHub from turning a number into a link."""
_INVISIBLE_HTML = re.compile(r"<!|(?<!\\)(?:\\\\)*<\?")
"""Matches the start of an HTML comment, declaration or processing instruction. GitHub shows none of them."""
_INVISIBLE_LINK = re.compile(r"^[\s>*+-]*(?:[0-9]+[.)]\s*)?\[[^\]\n]+\]:|(?<![\\!])\[\s*\]\(", re.MULTILINE)
"""Matches a link without words, or an invisible definition that can change where people's links or footnotes lead."""


def extract_draft_text(comment: str | None) -> str | None:
    """Return the draft as the proposal ``comment`` shows it, or None if its markers or all its words are gone.

    The draft must come first in the comment, since text before it could hide it.
    """
    section = find_section(comment, DRAFT_SECTION)
    if comment is None or section is None or not section.content.strip():
        return None
    rest = strip_sections(comment).lstrip()
    is_first = comment.lstrip().startswith(_OPENING_MARKER) and not rest.startswith(_OPENING_MARKER)
    return section.content if is_first else None


def is_same_text(text: str | None, other_text: str | None) -> bool:
    """Return whether both texts are known and have the same digest."""
    return (
        text is not None and other_text is not None and hash_section_content(text) == hash_section_content(other_text)
    )


def is_edit_superseded(
    edited_comment: CommentSnapshot, edited_text: str, current_comment: CurrentComment | None
) -> bool:
    """Return whether the ``edited_text`` of an edit has been replaced since, or the comment is gone.

    The later edit has its own webhook.
    """
    if current_comment is None:
        return True
    is_current = current_comment.since >= edited_comment.updated_at  # else GitHub shows what was there before
    return is_current and not is_same_text(extract_draft_text(current_comment.body), edited_text)


def find_text_flaw(text: str) -> MistakeKind | None:
    """Return the reason why a person's ``text`` cannot be a draft, or None if it can.

    The approver must see everything that will be in the issue, and the text must fit into a body.
    """
    return MistakeKind.DRAFT_HIDES if _has_hidden_content(text) else find_placement_flaw(text)


def _has_hidden_content(text: str) -> bool:
    """Return whether ``text`` has HTML, link definitions or characters that GitHub does not show."""
    if _INVISIBLE_HTML.search(text.replace(_EMPTY_HTML_COMMENT, "")) or _INVISIBLE_LINK.search(text):
        return True
    return any(
        is_hidden_character(character) and not _is_part_of_emoji(text, position)
        for position, character in enumerate(text)
    )


def _is_part_of_emoji(text: str, position: int) -> bool:
    """Return whether the character at ``position`` is a joiner or selector that belongs to the emoji before it."""
    character = text[position]
    previous = text[position - 1] if position else " "
    if character not in "\ufe0f\u200d":
        return False
    follows_symbol = unicodedata.category(previous) in ("So", "Sk", "Sm")
    return follows_symbol or (character == "\u200d" and previous == "\ufe0f")


def find_placement_flaw(text: str, issue_body: str = "", section: str = DRAFT_SECTION) -> MistakeKind | None:
    """Return the reason why ``text`` does not fit into ``issue_body`` as a section, or None if it fits."""
    try:
        place_section(issue_body, section, text)
    except BodyTooLong:
        return MistakeKind.DRAFT_TOO_LONG
    except SectionPlacementError:
        return MistakeKind.DRAFT_UNPLACEABLE
    return None


def compare_comment_with_draft(
    draft_id: DraftId, draft: Draft, draft_text: str | None, issue_body: str, comment: CurrentComment | None
) -> DraftCommentSeen:
    """Compare the text in ``comment`` with ``draft_text``, and return the result as a ``DraftCommentSeen``."""
    if comment is None:
        return DraftCommentSeen(draft_id)
    shown_text = extract_draft_text(comment.body)
    if is_same_text(shown_text, draft_text):
        assert shown_text is not None
        flaw = (
            find_placement_flaw(shown_text, issue_body, SECTION_ASPECTS[draft.purpose])
            if draft.purpose in SECTION_ASPECTS
            else None
        )
        return DraftCommentSeen(draft_id, draft.body, comment.since, comment.edited, flaw)
    flaw = find_text_flaw(shown_text) if shown_text is not None else None
    return DraftCommentSeen(draft_id, None, comment.since, comment.edited, flaw)


async def fetch_current_section_text(
    item: IssueId, purpose: DraftPurpose, section: ApprovedSection, context: WorkerContext
) -> str:
    """Fetch the section as the issue shows it now, so that people's changes to it stay.

    Return the approved text instead if it is not written yet, or if the text in the issue has a flaw.
    """
    aspect = SECTION_ASPECTS[purpose]
    approved_text = context.words(section.body) or ""
    last_write = context.state.written_aspects.get((item, aspect))
    repository = context.state.repositories[item.repo]
    is_written = last_write is not None and last_write.text == hash_section_content(approved_text)
    if repository.installation is None or (approved_text and not is_written):
        return approved_text
    call = build_item_call(repository.installation, IssueRef(repository.snapshot.name, item.number))
    issue = parse_if_present(await context.send(call), GitHubItem, "an item")
    if issue is None:
        return approved_text
    current_section = find_section(issue.body or "", aspect)
    if current_section is None:
        return ""
    return approved_text if find_text_flaw(current_section.content) else current_section.content.strip()
