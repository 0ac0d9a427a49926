"""Handles the forms of ``issue/links.html``, which link, unlink, confirm and reject.

Each form names the issue at which it stands. Its handler returns to that place, with a URL that says what changed.
"""

from collections.abc import Sequence
from urllib.parse import urlencode

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import IssueId, Relation
from bot.dashboard.filters import find_named_item
from bot.dashboard.issue.links import LinkChange, find_linking_item, format_link, parse_link
from bot.dashboard.issue.similar import SimilarItemFinder, describe_similar_items, list_suggesting_plans
from bot.dashboard.page import Forbidden, Request, Viewer
from bot.dashboard.submitting import (
    PageOutdated,
    find_item_by_path,
    format_item_path,
    raise_if_refused,
    submit_for_decision,
)
from bot.dashboard.translation import message
from bot.features.plans.links.texts import SuggestionsLinked, UnlinkConfirmed
from bot.features.plans.suggestions.answers import SuggestionAnswered
from bot.record.inbound import DashboardCommandSubmitted
from bot.record.link import Link
from bot.record.message import Message
from bot.state.views import get_issue_ref
from bot.text.relations import get_canonical_relation_word

_RELATION_BY_VERDICT = {"related": Relation.RELATES, "duplicate": Relation.DUPLICATES, "reject": Relation.RELATES}
_NO_ACCESS_MESSAGE = message(
    "You need triage access to the repository of one item, and its readers must be able to see the other."
)
_NO_SUCH_ITEM_MESSAGE = message(
    "ecos finds no such issue or pull request to link. Type one such as api#12, or its URL."
)


async def _handle_typed_link(viewer: Viewer, request: Request) -> str:
    """Link the form's issue to the item whose name the viewer has typed."""
    item = _find_form_item(viewer, request)
    other = find_named_item(request.form.get("text", "").strip(), item, viewer.audience.state)
    if other is None or other == item:
        raise UserMistake(_NO_SUCH_ITEM_MESSAGE)
    choice = request.form.get("relation", "")
    if (relation := choice.removeprefix("-")) not in Relation:
        raise PageOutdated
    source, target = (other, item) if choice.startswith("-") else (item, other)
    link = Link(source, Relation(relation), target)
    await _give_link_command("link", link, viewer, request)
    return _build_return_path(LinkChange.LINKED, link, viewer, request)


async def _handle_link(viewer: Viewer, request: Request) -> str:
    link = _find_form_link(viewer, request)
    await _give_link_command("link", link, viewer, request)
    return _build_return_path(LinkChange.LINKED, link, viewer, request)


async def _handle_confirmation(viewer: Viewer, request: Request) -> str:
    link = _find_form_link(viewer, request)
    if link not in viewer.audience.list_visible_links(link.source):  # A second click finds it confirmed.
        await _give_link_command("confirm", link, viewer, request)
    return _build_return_path(LinkChange.LINKED, link, viewer, request)


async def _handle_unlink(viewer: Viewer, request: Request) -> str:
    link = _find_form_link(viewer, request)
    await _require_linking_item(link, viewer)
    audience = viewer.audience
    if link in audience.list_visible_links(link.source, confirmed=False):  # A second click finds it removed.
        answers = await _give_link_command("unlink", link, viewer, request)
        if any(isinstance(answer, UnlinkConfirmed) and link in answer.stays for answer in answers):
            raise UserMistake(message("Somebody made this link on GitHub. Remove it there, under “Relationships”."))
    return _build_return_path(LinkChange.UNLINKED, link, viewer, request)


async def _handle_likely_plan(viewer: Viewer, request: Request) -> str:
    """Add the form's issue to its likely plan, or reject that plan."""
    assert viewer.user is not None
    link = _find_form_link(viewer, request)
    if request.form.get("verdict") == "reject":
        if link in viewer.audience.list_visible_links(link.source):
            raise PageOutdated
        await _submit_answer(link, viewer, request, accepted=False)
        return _build_return_path(LinkChange.REJECTED, link, viewer, request)
    plan = link.target
    if plan not in list_suggesting_plans(link.source, viewer):
        return await _handle_link(viewer, request)
    # Unlike a link, a confirmation also makes the issue the work of the task that it matches.
    await _require_linking_item(link, viewer)
    words = "confirm", str(get_issue_ref(viewer.audience.state, link.source))
    answers = await submit_for_decision(request.parts, DashboardCommandSubmitted(plan, viewer.user, words))
    raise_if_refused(answers, plan, viewer)
    made = [made for answer in answers if isinstance(answer, SuggestionsLinked) for made in answer.links]
    if not made:
        raise Forbidden(_NO_ACCESS_MESSAGE)
    return _build_return_path(LinkChange.LINKED, made[0], viewer, request)


async def _handle_similar_item(viewer: Viewer, request: Request) -> str:
    """Record the viewer's answer about a pair of similar items. Only a pair that a page offers is accepted."""
    item = _find_form_item(viewer, request)
    pair = request.form.get("pair", "")
    verdict = request.form.get("verdict", "")
    (found,) = await request.parts.get_shared(SimilarItemFinder).find((item,), viewer)
    offered = [row["pair"] for row in await describe_similar_items(item, found, viewer)]
    if verdict not in _RELATION_BY_VERDICT or pair not in offered:
        raise PageOutdated
    link = Link(item, _RELATION_BY_VERDICT[verdict], find_item_by_path(viewer, pair.split()[1]))
    is_accepted = verdict != "reject"
    await _submit_answer(link, viewer, request, accepted=is_accepted)
    return _build_return_path(LinkChange.LINKED if is_accepted else LinkChange.REJECTED, link, viewer, request)


def _find_form_item(viewer: Viewer, request: Request) -> IssueId:
    return find_item_by_path(viewer, request.form.get("item", ""))


def _find_form_link(viewer: Viewer, request: Request) -> Link:
    _find_form_item(viewer, request)  # Without a place to return to, nothing is changed.
    return parse_link(request.form.get("link", ""), viewer)


async def _require_linking_item(link: Link, viewer: Viewer) -> IssueId:
    """Return the end of ``link`` at which the viewer may change it. Raises Forbidden, or Outage."""
    if here := await find_linking_item(link, viewer):
        return here
    await viewer.role(link.source.repo)  # If GitHub cannot say, that is an outage and no refusal.
    raise Forbidden(_NO_ACCESS_MESSAGE)


async def _give_link_command(command: str, link: Link, viewer: Viewer, request: Request) -> Sequence[Message]:
    """Give ``command`` for exactly ``link``, and return the answers. The decision checks the viewer's role again."""
    assert viewer.user is not None
    here = await _require_linking_item(link, viewer)
    state = viewer.audience.state
    relation = get_canonical_relation_word(link.relation, inverse=False)
    source, target = (str(get_issue_ref(state, end)) for end in (link.source, link.target))
    words = (command, target, "as", relation) + (() if here == link.source else ("from", source))
    answers = await submit_for_decision(request.parts, DashboardCommandSubmitted(here, viewer.user, words))
    raise_if_refused(answers, here, viewer)
    return answers


async def _submit_answer(link: Link, viewer: Viewer, request: Request, *, accepted: bool) -> None:
    assert viewer.user is not None
    here = await _require_linking_item(link, viewer)
    if await submit_for_decision(request.parts, SuggestionAnswered(here, link, accepted, viewer.user)):
        raise Forbidden(_NO_ACCESS_MESSAGE)


def _build_return_path(change: LinkChange, link: Link, viewer: Viewer, request: Request) -> str:
    """Return the URL of the page that had the form, at the notice about ``change``."""
    row = format_item_path(viewer, _find_form_item(viewer, request))
    page = {"related": "/related", "plan": f"/masters/{row}"}.get(request.form.get("page", ""), f"/issues/{row}")
    return f"{page}?{urlencode({'change': change.value, 'link': format_link(link, viewer), 'row': row})}#change"


LINK_FORMS = {
    "/actions/add-link": _handle_typed_link,
    "/actions/link": _handle_link,
    "/actions/confirm-link": _handle_confirmation,
    "/actions/unlink": _handle_unlink,
    "/actions/likely-plan": _handle_likely_plan,
    "/actions/similar": _handle_similar_item,
}
