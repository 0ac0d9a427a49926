"""Words the notice that tells a viewer what became of the feedback that they sent."""

from collections.abc import Sequence

from bot.dashboard.page import Viewer
from bot.dashboard.translation import Translations, message
from bot.features.agents.claims.messages import PlanStillStopped
from bot.features.agents.repairs.messages import FeedbackNoted, RepairStopsMerge, RepairWaits
from bot.features.agents.repairs.plan_feedback import PlanFeedbackAccepted
from bot.features.oversight.review.issue_review import name_item
from bot.record.message import Message
from bot.work.stops import find_stopped_plan

_SENT = message("Feedback sent. An agent gets it with its next attempt.")
_SOME_REFUSED = message("Some feedback was not sent. It is still here, with the reason.")
_NOTICES: dict[type[Message], str] = {
    PlanFeedbackAccepted: message("Feedback sent. This page will show what becomes of your feedback on the plan."),
    FeedbackNoted: message("Feedback sent. When the running agent finishes, a new attempt continues with it."),
    RepairStopsMerge: message("Feedback sent. It stops the merge of the pull requests that it is about."),
    RepairWaits: message(
        "The sent feedback must wait: an issue has used up its time or money. Answer its question to continue."
    ),
    PlanStillStopped: message("The sent feedback must wait: the plan is stopped. To resume it: ecos release %(plan)s"),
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
