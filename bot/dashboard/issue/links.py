"""Describes the links of an issue with who stated them, as ``ecos why`` does, and the change that a form just made."""

from collections.abc import Iterator, Mapping
from enum import StrEnum
from itertools import islice
from typing import Literal, TypedDict

from bot.basics.vocabulary import IssueId, Permission, Relation
from bot.dashboard.page import NotFound, Viewer
from bot.dashboard.submitting import find_item_by_path, format_item_path
from bot.dashboard.translation import message
from bot.features.oversight.review.data import NamedItem
from bot.features.plans.suggestions.answers import RefusedPairs
from bot.orchestrator.say.audience import get_other_end
from bot.orchestrator.say.guesses import find_guessed_links
from bot.orchestrator.say.wording import TEXTS, render_link_verb
from bot.record.comment import build_comment_anchor
from bot.record.link import Link
from bot.record.log_text import hide_ghost_login
from bot.state.model import Proof
from bot.state.visibility import may_link_items
from bot.text.sentence_quotes import extract_sentence

MAX_LISTED_LINKS = 100
MAX_LISTED_SOURCES = 3
_RELATION_ORDER = tuple(Relation)
_RELATIONS_BY_EFFECT = {
    message("One blocks the other"): (Relation.DEPENDS_ON,),
    message("One counts in the progress of the other"): (
        Relation.PART_OF,
        Relation.IMPLEMENTS,
        Relation.CLOSES,
        Relation.COORDINATES,
    ),
    message("The duplicate is put on hold"): (Relation.DUPLICATES,),
    message("For information only"): (Relation.RELATES, Relation.USES, Relation.INTEGRATES, Relation.FEEDS),
}


class LinkSource(TypedDict):
    """Says who stated a link, and how."""

    how: Literal["command", "draft", "confirmed", "github", "description", "comment", "inferred"]
    login: str
    place: str | None
    """The name of the item whose text states the link."""
    url: str | None
    quote: str | None


class LinkRow(TypedDict):
    verb: str
    """The relation as seen from the page's issue, such as "depends on"."""
    other: NamedItem
    status: str | None
    """The status of the other item, if ecos knows that item."""
    sources: list[LinkSource]
    made_on_github: bool
    """Whether somebody made it one of GitHub's own relations, which only GitHub can remove."""
    link: str | None
    """Names the link in a form. It is None if the viewer cannot change the link."""


class IssueLinks(TypedDict):
    rows: list[LinkRow]
    more: int
    unconfirmed: list[LinkRow]
    """The links that only people without triage access have stated."""
    guessed: list[LinkRow]
    """The links that a text may mean."""
    relations: dict[str, dict[str, str]]
    """The verb for each choice of the form that adds a link, by its effect. It is empty if the viewer may not link."""


class LinkChange(StrEnum):
    LINKED = "linked"
    UNLINKED = "unlinked"
    REJECTED = "rejected"


class ChangeNotice(TypedDict):
    """What the viewer's last form did."""

    change: LinkChange
    row: str
    """The path of the issue at which the form was."""
    source: NamedItem
    verb: str
    target: NamedItem
    is_duplicate: bool
    link: str | None
    """Names the link in the form that undoes the change. It is None if that cannot be undone."""


async def describe_links(item: IssueId, viewer: Viewer) -> IssueLinks:
    audience = viewer.audience
    links = sorted(audience.list_strongest_links(item), key=lambda link: _rank_link(link, item, viewer))
    confirmed = audience.list_visible_links(item)
    unconfirmed = sorted({*audience.list_visible_links(item, confirmed=False)} - {*confirmed})
    guessed = find_guessed_links(confirmed, audience.state)
    is_served = audience.state.repositories[item.repo].installation is not None
    may_link = is_served and await viewer.has_permission(Permission.TRIAGE, item.repo)
    # As in a thread, a stranger's mention is shown only to those who can confirm it.
    if not may_link:
        unconfirmed = []
    return {
        "rows": [await _describe_link(link, item, viewer) for link in links[:MAX_LISTED_LINKS]],
        "more": max(0, len(links) - MAX_LISTED_LINKS),
        "unconfirmed": [await _describe_link(link, item, viewer) for link in unconfirmed[:MAX_LISTED_LINKS]],
        "guessed": [
            await _describe_guess(link, proof, item, viewer)
            for link, proof in islice(guessed.items(), MAX_LISTED_LINKS)
        ],
        "relations": _list_relation_choices(viewer) if may_link else {},
    }


def _rank_link(link: Link, item: IssueId, viewer: Viewer) -> tuple[int, bool, IssueId]:
    shown = _find_shown_link(link, item, viewer)
    return _RELATION_ORDER.index(shown.relation), shown.source != item, get_other_end(link, item)


def _find_shown_link(link: Link, item: IssueId, viewer: Viewer) -> Link:
    """Return ``link``, or the "part of" for which it stands because a plan's task lists the item."""
    if link.relation is not Relation.RELATES:
        return link
    return viewer.audience.work.find_part_link(item, get_other_end(link, item)) or link


async def _describe_link(link: Link, item: IssueId, viewer: Viewer) -> LinkRow:
    shown = _find_shown_link(link, item, viewer)
    row = await _build_row(shown, item, viewer)
    row["sources"] = [*islice(_list_sources(link, viewer), MAX_LISTED_SOURCES)]
    row["made_on_github"] = viewer.audience.state.links[link].native.is_made_by_others
    if row["made_on_github"] or shown != link:  # A task leaves its plan by an edit of the plan.
        row["link"] = None
    return row


async def _describe_guess(link: Link, proof: Proof, item: IssueId, viewer: Viewer) -> LinkRow:
    row = await _build_row(link, item, viewer)
    row["sources"] = [_describe_proof(proof, viewer)]
    return row


async def _build_row(link: Link, item: IssueId, viewer: Viewer) -> LinkRow:
    audience = viewer.audience
    other = get_other_end(link, item)
    return {
        "verb": str(render_link_verb(item, link, audience, audience.state.policy.language)),
        "other": viewer.describe_item(other),
        "status": audience.work.get_status(other).value if other in audience.state.items else None,
        "sources": [],
        "made_on_github": False,
        "link": await offer_link(link, viewer),
    }


def _list_sources(link: Link, viewer: Viewer) -> Iterator[LinkSource]:
    record = viewer.audience.state.links[link]
    if declaration := record.declaration:
        how: Literal["command", "draft"] = "draft" if declaration.draft else "command"
        yield LinkSource(how=how, login=declaration.provenance.login, place=None, url=None, quote=None)
    if record.vouched:
        yield LinkSource(how="confirmed", login=record.vouched.provenance.login, place=None, url=None, quote=None)
    if record.native.by:
        yield LinkSource(how="github", login=hide_ghost_login(record.native.by.login), place=None, url=None, quote=None)
    for proof in record.confirming_proofs or record.active_proofs:
        if viewer.audience.can_see_item(proof.origin.item):
            yield _describe_proof(proof, viewer)


def _describe_proof(proof: Proof, viewer: Viewer) -> LinkSource:
    origin = proof.origin
    place = viewer.describe_item(origin.item)
    text = viewer.audience.words(proof.words.text)
    return LinkSource(
        how="inferred" if proof.clue else "comment" if origin.comment else "description",
        login=proof.provenance.login,
        place=place.name,
        url=place.url + (build_comment_anchor(origin.comment) if origin.comment else ""),
        quote=text and extract_sentence(text, proof.words.start, proof.words.end, hides_repositories=True),
    )


def _list_relation_choices(viewer: Viewer) -> dict[str, dict[str, str]]:
    """Return the verb of each relation by its value in the form, where a leading minus reverses the direction."""
    texts = TEXTS[viewer.audience.state.policy.language]
    return {
        effect: {
            f"{'-' * inward}{relation.value}": str(texts.verb(relation=relation.value, inward=inward))
            for relation in relations
            for inward in (False, True)
            if not (inward and relation is Relation.RELATES)
        }
        for effect, relations in _RELATIONS_BY_EFFECT.items()
    }


async def find_linking_item(link: Link, viewer: Viewer) -> IssueId | None:
    """Return the end of ``link`` in whose thread the viewer could write ``/ecos link``, if there is one."""
    for here, there in ((link.source, link.target), (link.target, link.source)):
        can_link = may_link_items(viewer.audience.state, here, there)
        if can_link and await viewer.has_permission(Permission.TRIAGE, here.repo):
            return here
    return None


async def offer_link(link: Link, viewer: Viewer) -> str | None:
    """Return the name of ``link`` for a form, or None if the viewer may not make or remove it."""
    return format_link(link, viewer) if await find_linking_item(link, viewer) else None


def format_link(link: Link, viewer: Viewer) -> str:
    return f"{format_item_path(viewer, link.source)} {link.relation.value} {format_item_path(viewer, link.target)}"


def parse_link(name: str, viewer: Viewer) -> Link:
    """Return the link that :func:`format_link` has named. Raises NotFound."""
    match name.split():
        case [source, relation, target] if relation in Relation:
            link = Link(find_item_by_path(viewer, source), Relation(relation), find_item_by_path(viewer, target))
            if link.source != link.target:
                return link
    raise NotFound


async def describe_change(query: Mapping[str, str], viewer: Viewer) -> ChangeNotice | None:
    """Describe the change that the URL names after a form. Return None if it names none, or one that does not hold."""
    if query.get("change") not in LinkChange:
        return None
    change = LinkChange(query["change"])
    try:
        link = parse_link(query.get("link", ""), viewer)
    except NotFound:
        return None
    if not _is_change_in_effect(change, link, viewer) or (name := await offer_link(link, viewer)) is None:
        return None
    audience = viewer.audience
    return {
        "change": change,
        "row": query.get("row", ""),
        "source": viewer.describe_item(link.source),
        "verb": str(render_link_verb(link.source, link, audience, audience.state.policy.language)),
        "target": viewer.describe_item(link.target),
        "is_duplicate": link.relation is Relation.DUPLICATES,
        "link": None if change is LinkChange.REJECTED else name,
    }


def _is_change_in_effect(change: LinkChange, link: Link, viewer: Viewer) -> bool:
    audience = viewer.audience
    if link in audience.list_visible_links(link.source):
        return change is LinkChange.LINKED
    if change is LinkChange.REJECTED:
        return RefusedPairs(audience.state).has_pair(link.source, link.target)
    return change is LinkChange.UNLINKED
