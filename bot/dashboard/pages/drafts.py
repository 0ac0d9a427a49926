"""The page on which a person reads and approves one open draft.

The page is not live, so its text is the version that its form names.
"""

import re
from collections.abc import Sequence
from dataclasses import asdict
from functools import cache
from html import escape

from markdown_it import MarkdownIt
from markdown_it.token import Token

from bot.dashboard.actions import format_item_path
from bot.dashboard.page import NotFound, Page, PageData, Request, Viewer, format_iso_time
from bot.dashboard.pages.preflight import describe_preflight
from bot.dashboard.starting.offers import get_together_choice
from bot.dashboard.threads import run_in_thread
from bot.dashboard.translation import message
from bot.features.drafts.handlers import APPROVAL_PERMISSION
from bot.features.drafts.session_quotes import are_quotes_outdated
from bot.features.drafts.table import OPEN_DRAFTS
from bot.features.drafts.texts import can_be_approved
from bot.features.split import comment
from bot.features.split.inheritance import inherit_needs
from bot.record.draft import DraftPurpose
from bot.vocabulary import DraftId

_OWN_LAYOUT_TAGS = re.compile(r"</?(?:details|summary|sub|b)>|<!-- -->")
"""Matches the HTML that ecos puts into drafts. All other HTML is shown as text."""


async def _show_draft(viewer: Viewer, request: Request) -> PageData:
    """Return the data of a draft's page. Only a viewer who may approve the draft and sees all that it cites
    gets its text.
    """
    audience = viewer.audience
    name = DraftId(request.path["draft"])
    draft = OPEN_DRAFTS.of(audience.state).get(name)
    if draft is None or draft.body is None:
        raise NotFound(message("This draft is not open, or you may not see it."))
    may_read_text = (
        await viewer.has_permission(APPROVAL_PERMISSION, draft.item.repo)
        and all(
            audience.can_see_item(reference.item) for reference in (*draft.cites, *draft.stands)
        )
        and not are_quotes_outdated(draft, audience.state, audience.words)
    )
    item = viewer.describe_item(draft.item)
    text = audience.words(draft.body) if may_read_text else None
    is_split = draft.purpose is DraftPurpose.SPLIT
    preflight = (
        await describe_preflight(viewer, draft.item, request.parts) if is_split and text else None
    )
    return {
        "draft": name,
        "item": item,
        "target": format_item_path(viewer, draft.item),
        "purpose": draft.purpose.value,
        "asked": format_iso_time(draft.at),
        "url": f"{item['url']}#issuecomment-{draft.comment}" if draft.comment else item["url"],
        "text": text,
        "can_approve": can_be_approved(draft.purpose, text or ""),
        "together": await get_together_choice(viewer, draft.item) if is_split else None,
        "preflight": preflight,
        "version": draft.body if text else None,
        **await run_in_thread(_render_draft_text, text or "", draft.purpose, audience.pages),
    }


def _render_draft_text(text: str, purpose: DraftPurpose, github_url: str) -> PageData:
    """Render the text of a draft for its page.

    For a split, return the introduction that says what made it, the issues as the approval reads them, and
    what gets no issue.
    """
    if purpose is not DraftPurpose.SPLIT:
        return {
            "html": render_markdown(text, github_url),
            "issues": [],
            "unticked": [],
            "dependencies": [],
            "ending": "",
        }
    proposal = comment.parse_proposal(text)
    introduction = re.split(r"\n- \[|\n### ", text, maxsplit=1)[0]
    needs = inherit_needs(
        {issue.key: issue.needs for issue in proposal.issues}, proposal.unticked_needs
    )
    return {
        "html": render_markdown(re.sub(r"\A#.*", "", introduction), github_url),
        "issues": [asdict(issue) | {"needs": needs[issue.key]} for issue in proposal.issues],
        "unticked": sorted(proposal.unticked),
        "dependencies": [asdict(row) for row in comment.parse_dependencies(text) if row.ticked],
        "ending": render_markdown(comment.extract_closing_sections(text), github_url),
    }


def render_markdown(text: str, github_url: str) -> str:
    """Render Markdown as HTML, without images or raw HTML.

    Only URLs under ``github_url`` or GitHub's redirect host become links. Others stay as written.
    """
    parser = _get_markdown_parser(github_url)
    tokens = parser.parse(text)
    for token in tokens:
        token.attrs.pop("style", None)  # a column's alignment
        if token.type.startswith("heading_"):
            token.tag = "h2" if token.tag < "h4" else "h3"
    return str(parser.renderer.render(tokens, parser.options, {}))


@cache
def _get_markdown_parser(github_url: str) -> MarkdownIt:
    parser = MarkdownIt("js-default", {"html": True}).disable(["html_block", "image", "reference"])
    allowed_prefixes = f"{github_url}/", "https://redirect.github.com/"
    parser.validateLink = lambda url: url.startswith(allowed_prefixes)  # type: ignore[method-assign]
    parser.add_render_rule("html_inline", _render_inline_html)
    return parser


def _render_inline_html(_: object, tokens: Sequence[Token], index: int, *__: object) -> str:
    """Drop an inline HTML tag if it is one of ecos's layout tags, and escape it otherwise."""
    return (
        "" if _OWN_LAYOUT_TAGS.fullmatch(tokens[index].content) else escape(tokens[index].content)
    )


PAGES = (Page("/drafts/{draft}", message("Draft"), "draft.html", _show_draft, live=False),)
