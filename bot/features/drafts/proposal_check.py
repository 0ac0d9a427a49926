"""Reads a proposal or a section as GitHub shows it, between its two markers, and compares it with the draft."""

import re
import unicodedata

from bot.features.drafts.facts import ASPECTS, ProposalSeen
from bot.features.drafts.section import TooLong, placed
from bot.features.drafts.table import Draft, Section
from bot.features.drafts.texts import DRAFT
from bot.github.comment import Shown
from bot.github.objects import Item
from bot.github.reader import if_present, item_call
from bot.orchestrator.runtime.context import Context
from bot.record.draft import DraftPurpose
from bot.record.inbound import CommentSnapshot
from bot.record.message import MistakeKind
from bot.text.address import is_hidden
from bot.text.section import Unplaceable, digest, section_in, without_sections
from bot.vocabulary import DraftId, IssueId, IssueRef

_OPENING = f"<!-- ecos:section {DRAFT} "
_SILENT = "<!-- -->"
"""The empty comment with which ecos keeps GitHub from turning a number into a link."""
_UNSEEN = re.compile(r"<!|(?<!\\)(?:\\\\)*<\?")
"""The start of a comment, a declaration or an instruction in HTML. GitHub shows none of them."""
_DEFINITION = re.compile(
    r"^[\s>*+-]*(?:[0-9]+[.)]\s*)?\[[^\]\n]+\]:|(?<![\\!])\[\s*\]\(", re.MULTILINE
)
"""An invisible definition, which can change where people's links or footnotes lead; or a link without words."""


def words_in(comment: str | None) -> str | None:
    """The draft as ``comment`` shows it; ``None`` if its markers or all its words are gone.

    It must come first, since text before it could hide it.
    """
    found = section_in(comment, DRAFT)
    if comment is None or found is None or not found.content.strip():
        return None
    rest = without_sections(comment).lstrip()
    first = comment.lstrip().startswith(_OPENING) and not rest.startswith(_OPENING)
    return found.content if first else None


def same(one: str | None, other: str | None) -> bool:
    """Whether both are known and have the same words."""
    return one is not None and other is not None and digest(one) == digest(other)


def is_past(written: CommentSnapshot, words: str, shown: Shown | None) -> bool:
    """Whether the ``words`` that an edit has ``written`` were replaced since. The later edit has its own webhook."""
    if shown is None:
        return True
    newer = shown.since >= written.updated_at  # else GitHub shows what was there before
    return newer and not same(words_in(shown.body), words)


def flaw_of(words: str) -> MistakeKind | None:
    """Why a person's ``words`` cannot be a draft: the approver must see everything that will be in the issue."""
    return MistakeKind.DRAFT_HIDES if _hides(words) else misfit(words)


def _hides(words: str) -> bool:
    if _UNSEEN.search(words.replace(_SILENT, "")) or _DEFINITION.search(words):
        return True
    return any(is_hidden(sign) and not _joins(words, at) for at, sign in enumerate(words))


def _joins(words: str, at: int) -> bool:
    """Whether the character ``at`` belongs to the emoji before it."""
    sign = words[at]
    before = words[at - 1] if at else " "
    if sign not in "\ufe0f\u200d":
        return False
    symbol = unicodedata.category(before) in ("So", "Sk", "Sm")
    return symbol or (sign == "\u200d" and before == "\ufe0f")


def misfit(words: str, people: str = "", section: str = DRAFT) -> MistakeKind | None:
    """Why ``words`` do not fit into a body with the text ``people``, by default an empty one."""
    try:
        placed(people, section, words)
    except TooLong:
        return MistakeKind.DRAFT_TOO_LONG
    except Unplaceable:
        return MistakeKind.DRAFT_UNPLACEABLE
    return None


def seen(
    name: DraftId, draft: Draft, words: str | None, people: str, shown: Shown | None
) -> ProposalSeen:
    """What the proposal of ``name`` shows, compared with the draft's text, which says ``words``."""
    if shown is None:
        return ProposalSeen(name)
    stands = words_in(shown.body)
    if same(stands, words):
        assert stands is not None
        flaw = misfit(stands, people, ASPECTS[draft.purpose]) if draft.purpose in ASPECTS else None
        return ProposalSeen(name, draft.body, shown.since, shown.edited, flaw)
    flaw = flaw_of(stands) if stands is not None else None
    return ProposalSeen(name, None, shown.since, shown.edited, flaw)


async def standing_text(
    item: IssueId, purpose: DraftPurpose, section: Section, context: Context
) -> str:
    """The section as the issue shows it, so that people's changes stay; as approved if it is not written yet."""
    aspect = ASPECTS[purpose]
    approved = context.words(section.body) or ""
    own = context.state.own.get((item, aspect))
    home = context.state.repositories[item.repo]
    written = own is not None and own.text == digest(approved)
    if home.installation is None or (approved and not written):
        return approved
    call = item_call(home.installation, IssueRef(home.snapshot.name, item.number))
    issue = if_present(await context.send(call), Item, "an item")
    if issue is None:
        return approved
    standing = section_in(issue.body or "", aspect)
    if standing is None:
        return ""
    return approved if flaw_of(standing.content) else standing.content.strip()
