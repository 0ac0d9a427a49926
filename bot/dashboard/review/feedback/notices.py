"""Words the notice that tells a viewer what became of the remarks that they sent."""

from collections.abc import Sequence

from bot.dashboard.page import Viewer
from bot.dashboard.translation import Translations, message
from bot.features.agents.claims.messages import PlanStillStopped
from bot.features.agents.repairs.messages import FeedbackNoted, RepairStopsMerge, RepairWaits
from bot.features.agents.repairs.plan_feedback import PlanFeedbackAccepted
from bot.features.oversight.review.issue_review import name_item
from bot.record.message import Message
from bot.work.stops import find_stopped_plan

_SENT = message("Your remarks are sent. The agents get them with their next attempt.")
_SOME_REFUSED = message("Not all remarks were sent. The others are still here, each with the reason.")
_NOTICES: dict[type[Message], str] = {
    PlanFeedbackAccepted: message("Your remarks are sent. This page will show what becomes of the one on the plan."),
    FeedbackNoted: message(
        "Your remarks are sent. An agent at work finishes first, and the next one gets its work and your remarks."
    ),
    RepairStopsMerge: message("The remarks that were sent stop the merge of their pull requests."),
    RepairWaits: message(
        "The remarks that were sent must wait: an issue has used up its time or money. Answer its question to go on."
    ),
    PlanStillStopped: message(
        "The remarks that were sent must wait: the plan is stopped. ecos release %(plan)s lets it go on."
    ),
}


def describe_sending(answers: Sequence[Message], viewer: Viewer, *, has_refusals: bool) -> str:
    """Return the translated notice."""
    audience = viewer.audience
    translate = Translations(audience.state.policy.language).gettext
    outcome = _SENT
    plan = ""
    for answer in answers:
        outcome = _NOTICES.get(type(answer), outcome)
        if isinstance(answer, PlanStillStopped):
            stopped = find_stopped_plan(answer.item, audience.work) or answer.item
            item = name_item(stopped, audience)
            plan = f"'{item.repository}#{item.number}'"
    notice = translate(_SOME_REFUSED if has_refusals else outcome) % {"plan": plan}
    if has_refusals and outcome != _SENT:
        notice += " " + translate(outcome) % {"plan": plan}
    return notice
