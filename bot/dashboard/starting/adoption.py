"""Offers the adoption once there is a plan, since a first start without one does not ask for it."""

from bot.basics.vocabulary import IssueId, Permission
from bot.dashboard.page import BotParts, Request, Viewer
from bot.dashboard.submitting import authorize_form_item, raise_if_refused, submit_for_decision
from bot.features.oversight.review.data import NamedItem
from bot.features.oversight.review.issue_review import name_item
from bot.orchestrator.inputs.adoption import find_adoption_issue, is_adopted
from bot.record.inbound import DashboardCommandSubmitted
from bot.state.feature_tables.adoption import find_adoption_stop


def find_plan_to_adopt(viewer: Viewer, parts: BotParts) -> NamedItem | None:
    """Return for an operator the plan whose comment proposes the adoption, if there is one."""
    plan = find_adoption_issue(parts.state) if viewer.operates else None
    if plan is None or plan not in viewer.audience.state.items:
        return None
    return name_item(plan, viewer.audience)


def should_offer_adoption(plan: IssueId, viewer: Viewer, parts: BotParts) -> bool:
    """Return whether to ask before the approval of ``plan``. Whoever has ended an adoption is not asked again."""
    is_decided = is_adopted(plan.repo, parts.state) or find_adoption_stop(plan.repo, parts.state)
    return viewer.operates and not is_decided


async def handle_adoption(viewer: Viewer, request: Request) -> None:
    """Do what ``/ecos adopt`` does on the form's item."""
    assert viewer.user is not None
    item = await authorize_form_item(viewer, request, Permission.MAINTAIN)
    command = DashboardCommandSubmitted(item, viewer.user, ("adopt",))
    raise_if_refused(await submit_for_decision(request.parts, command), item, viewer)
