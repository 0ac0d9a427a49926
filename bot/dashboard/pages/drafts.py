"""One open draft, to read and approve. The page is not live, so its text is the version that its form names."""

import re
from collections.abc import Sequence
from dataclasses import asdict
from functools import cache
from html import escape

from markdown_it import MarkdownIt
from markdown_it.token import Token

from bot.dashboard.actions import target
from bot.dashboard.page import Data, NotFound, Page, Request, Viewer, iso
from bot.dashboard.starting.offers import offer_together
from bot.dashboard.threads import in_thread
from bot.dashboard.translation import message
from bot.features.drafts.handlers import APPROVAL_PERMISSION
from bot.features.drafts.quoting import are_quotes_outdated
from bot.features.drafts.split import comment
from bot.features.drafts.split.inheritance import inherit_needs
from bot.features.drafts.table import OPEN_DRAFTS
from bot.features.drafts.texts import can_be_approved
from bot.record.draft import DraftPurpose
from bot.vocabulary import DraftId

_LAYOUT = re.compile(r"</?(?:details|summary|sub|b)>|<!-- -->")
"""The HTML that ecos puts into drafts. All other HTML is shown as text."""


async def _draft(viewer: Viewer, request: Request) -> Data:
    """``text`` is for those who may approve it and see all that it cites."""
    audience = viewer.audience
    name = DraftId(request.path["draft"])
    draft = OPEN_DRAFTS.of(audience.state).get(name)
    if draft is None or draft.body is None:
        raise NotFound(message("This draft is not open, or you may not see it."))
    shown = (
        await viewer.may(APPROVAL_PERMISSION, draft.item.repo)
        and all(audience.can_see_item(one.item) for one in (*draft.cites, *draft.stands))
        and not are_quotes_outdated(draft, audience.state, audience.words)
    )
    item = viewer.item(draft.item)
    text = audience.words(draft.body) if shown else None
    is_split = draft.purpose is DraftPurpose.SPLIT
    return {
        "draft": name,
        "item": item,
        "target": target(viewer, draft.item),
        "purpose": draft.purpose.value,
        "asked": iso(draft.at),
        "url": f"{item['url']}#issuecomment-{draft.comment}" if draft.comment else item["url"],
        "text": text,
        "can_approve": can_be_approved(draft.purpose, text or ""),
        "together": await offer_together(viewer, draft.item) if is_split else None,
        "version": draft.body if text else None,
        **await in_thread(_shown, text or "", draft.purpose, audience.pages),
    }


def _shown(text: str, purpose: DraftPurpose, pages: str) -> Data:
    """Of a split: what made it, the issues as the approval reads them, and what gets no issue."""
    if purpose is not DraftPurpose.SPLIT:
        return {
            "html": as_html(text, pages),
            "issues": [],
            "unticked": [],
            "dependencies": [],
            "ending": "",
        }
    read = comment.parse_proposal(text)
    introduction = re.split(r"\n- \[|\n### ", text, maxsplit=1)[0]
    needs = inherit_needs({issue.key: issue.needs for issue in read.issues}, read.unticked_needs)
    return {
        "html": as_html(re.sub(r"\A#.*", "", introduction), pages),
        "issues": [asdict(issue) | {"needs": needs[issue.key]} for issue in read.issues],
        "unticked": sorted(read.unticked),
        "dependencies": [asdict(row) for row in comment.parse_dependencies(text) if row.ticked],
        "ending": as_html(comment.extract_closing_sections(text), pages),
    }


def as_html(text: str, pages: str) -> str:
    """Markdown without images or raw HTML. Only addresses under ``pages`` become links; others stay as written."""
    parser = _parser(pages)
    tokens = parser.parse(text)
    for token in tokens:
        token.attrs.pop("style", None)  # a column's alignment
        if token.type.startswith("heading_"):
            token.tag = "h2" if token.tag < "h4" else "h3"
    return str(parser.renderer.render(tokens, parser.options, {}))


@cache
def _parser(pages: str) -> MarkdownIt:
    parser = MarkdownIt("js-default", {"html": True}).disable(["html_block", "image", "reference"])
    hosts = f"{pages}/", "https://redirect.github.com/"
    parser.validateLink = lambda url: url.startswith(hosts)  # type: ignore[method-assign]
    parser.add_render_rule("html_inline", _raw_html)
    return parser


def _raw_html(_: object, tokens: Sequence[Token], at: int, *__: object) -> str:
    return "" if _LAYOUT.fullmatch(tokens[at].content) else escape(tokens[at].content)


PAGES = (Page("/drafts/{draft}", message("Draft"), "draft.html", _draft, live=False),)
