"""What the handlers of forms share: they check the viewer's role, submit to the bot, and read its refusals."""

from collections.abc import Sequence
from copy import replace

from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import IssueId, Permission
from bot.dashboard.page import BotParts, Forbidden, NotFound, Request, Viewer
from bot.dashboard.translation import message
from bot.features.oversight.review.data import NamedItem
from bot.orchestrator.say.replies import render_reply
from bot.record.inbound import FeatureInbound
from bot.record.message import Message, MistakeKind, MistakeNoted
from bot.record.text import Text
from bot.system.tasks import wait_for
from bot.text.markdown.strip import strip_markdown

DECISION_TIMEOUT_SECONDS = 20.0
"""How long a submitted form waits for the bot's decision."""
FORM_PERMISSION = Permission.TRIAGE
"""The role that a form needs in its item's repository, unless it names another."""
_PAGE_OUTDATED_MESSAGE = message("This has changed since you loaded the page. Go back, reload, and read it again.")
_NO_RIGHT_MESSAGE = message(
    "Your role on GitHub does not allow this. A draft needs write access in its repository, all else triage access."
)
_OUTDATED_MISTAKE_KINDS = (MistakeKind.NO_SUCH_ITEM, MistakeKind.NO_SUCH_DRAFT, MistakeKind.DRAFT_EDITED_SINCE)


class PageOutdated(UserMistake):
    """Raised for a form whose subject has changed since its page was loaded."""

    def __init__(self) -> None:
        super().__init__(_PAGE_OUTDATED_MESSAGE)


def format_item_path(viewer: Viewer, item: IssueId) -> str:
    """Return ``OWNER/REPO/NUMBER``, by which forms and URL paths name ``item``."""
    return f"{viewer.audience.state.repositories[item.repo].snapshot.name}/{item.number}"


def find_item_by_path(viewer: Viewer, path: str) -> IssueId:
    """Return the item ``OWNER/REPO/NUMBER``. Raises NotFound."""
    names = path.split("/")
    if len(names) != 3:
        raise NotFound
    return viewer.find_item(*names)


def find_listed_item(viewer: Viewer, path: str) -> IssueId | None:
    """Return the item ``OWNER/REPO/NUMBER`` of a page's row, or None if the viewer's state has no such name.

    A cached row can be older or newer than that state, as just after a repository is renamed.
    """
    try:
        return find_item_by_path(viewer, path)
    except NotFound:
        return None


async def has_permission_at(needed: Permission, item: NamedItem, viewer: Viewer) -> bool:
    """Tell whether the viewer has the role ``needed`` in the repository of a row's ``item``."""
    found = find_listed_item(viewer, f"{item.repository}/{item.number}")
    return found is not None and await viewer.has_permission(needed, found.repo)


async def submit_for_decision(parts: BotParts, inbound: FeatureInbound, *texts: Text) -> Sequence[Message]:
    """Submit ``inbound`` to the bot, and return the messages of its decision. Raises Outage if it takes too long."""
    try:
        _, messages = await wait_for(parts.calls.submit_and_await_decision(inbound, *texts), DECISION_TIMEOUT_SECONDS)
    except TimeoutError:
        raise Outage("a form is not decided yet") from None
    return messages


def raise_if_refused(answers: Sequence[Message], item: IssueId, viewer: Viewer) -> None:
    """Raise UserMistake or Forbidden if the ``answers`` to a form about ``item`` refuse it."""
    refusals = tuple(answer for answer in answers if answer.failed)
    kinds = {refusal.kind for refusal in refusals if isinstance(refusal, MistakeNoted)}
    if MistakeKind.NOT_PERMITTED in kinds:
        raise Forbidden(_NO_RIGHT_MESSAGE)
    if kinds.intersection(_OUTDATED_MISTAKE_KINDS):
        raise PageOutdated
    if refusals:
        repository = viewer.audience.state.repositories[item.repo].snapshot
        text = render_reply(refusals, replace(viewer.audience, where=repository))
        raise UserMistake(strip_markdown(text))


async def authorize_form_item(viewer: Viewer, request: Request, needed: Permission = FORM_PERMISSION) -> IssueId:
    """Return the item that the form names, after checking that the viewer has the ``needed`` role in its repository.

    The check comes first, so that a viewer who lacks the role adds nothing to the log.
    """
    item = find_item_by_path(viewer, request.form.get("item", ""))
    if not (await viewer.role(item.repo)).is_at_least(needed):
        raise Forbidden(_NO_RIGHT_MESSAGE)
    return item
