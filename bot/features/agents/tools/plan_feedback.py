"""Gives an agent the wishes that came before its issue had a pull request, and what feedback may refer to."""

from bot.api.caller import Caller
from bot.basics.vocabulary import OPERATOR, IssueId
from bot.features.agents.repairs.plan_feedback import (
    describe_other_recipients,
    list_earlier_plan_feedback,
    read_planner_reply,
)
from bot.features.agents.tools.comment_handover import CommentHandover
from bot.messaging.events.formats import format_timestamp
from bot.runner_api.agent_tools import PlanComment
from bot.state.feature_tables.plan_feedback import PLAN_FEEDBACK, PlanFeedback
from bot.state.own_texts import read_words_for_agent
from bot.state.visibility import may_show_code
from bot.text.hidden_text import mark_block_quotes_as_untrusted, strip_hidden_text


def list_early_plan_feedback(caller: Caller, issue: IssueId, handover: CommentHandover) -> list[PlanComment]:
    """List the wishes that belong to the task of ``issue``, the newest first. Feedback on it is feedback too."""
    entries = list[PlanComment]()
    for plan, plan_feedback in sorted(PLAN_FEEDBACK.of(caller.state).items()):
        for feedback in reversed(plan_feedback):
            if issue in (*feedback.pending, *feedback.unbegun) and (words := _read_plan_feedback(caller, feedback)):
                words += describe_other_recipients(feedback, issue, caller.state)
                entry = _describe_plan_feedback(caller, plan if plan.repo in caller.sees else issue, feedback, words)
                handover.offer_plan_feedback(entry, feedback)
                # Agents obey this list, so it must not have a model's words.
                earlier = list_preceding_exchange(caller, plan, feedback, issue)
                entries += (entry, *(said for said in earlier if said["origin"] == "maintainer"))
    return entries


def list_preceding_exchange(
    caller: Caller, plan: IssueId, feedback: PlanFeedback, recipient: IssueId
) -> list[PlanComment]:
    """List the planner's reply and the feedback before ``feedback``, if that one went to no agent."""
    state = caller.state
    if plan.repo not in caller.sees or not may_show_code(state, plan.repo, recipient.repo):
        return []
    for earlier in list_earlier_plan_feedback(plan, feedback, state)[-1:]:
        reply = read_planner_reply(earlier, recipient.repo, state, caller.get_stored_text)
        words = _read_plan_feedback(caller, earlier)
        if reply and words and not earlier.recipients and caller.sees.issuperset(earlier.sources):
            asked = _describe_plan_feedback(caller, plan, earlier, words)
            # Its maker may have no rights where the recipient is.
            own_words = [asked] if earlier.by.id in (feedback.by.id, OPERATOR) or plan.repo == recipient.repo else []
            return [{**asked, "by": "planner", "origin": "agent", "text": reply}, *own_words]
    return []


def _read_plan_feedback(caller: Caller, feedback: PlanFeedback) -> str:
    return read_words_for_agent(feedback.words, feedback.by.login, caller.state, caller.get_stored_text)


def _describe_plan_feedback(caller: Caller, thread: IssueId, feedback: PlanFeedback, words: str) -> PlanComment:
    return {
        "on": str(caller.format_item_name(thread)),
        "by": feedback.by.login,
        "origin": "maintainer",
        "text": mark_block_quotes_as_untrusted(strip_hidden_text(words)),
        "at": format_timestamp(feedback.at),
    }
