"""Gives an agent the wishes that came before its issue had a pull request, and what a wish may refer to."""

from bot.api.caller import Caller
from bot.basics.vocabulary import OPERATOR, IssueId
from bot.features.agents.repairs.wishes import describe_other_recipients, list_earlier_wishes, read_planner_reply
from bot.features.agents.tools.comment_handover import CommentHandover
from bot.messaging.events.formats import format_timestamp
from bot.runner_api.agent_tools import PlanComment
from bot.state.feature_tables.wishes import WISHES, Wish
from bot.state.own_texts import read_words_for_agent
from bot.state.visibility import may_show_code
from bot.text.hidden_text import mark_block_quotes_as_untrusted, strip_hidden_text


def list_early_wishes(caller: Caller, issue: IssueId, handover: CommentHandover) -> list[PlanComment]:
    """List the wishes that belong to the task of ``issue``, the newest first. A remark on it is a wish too."""
    entries = list[PlanComment]()
    for plan, wishes in sorted(WISHES.of(caller.state).items()):
        for wish in reversed(wishes):
            if issue in (*wish.pending, *wish.unbegun) and (words := _read_wish(caller, wish)):
                words += describe_other_recipients(wish, issue, caller.state)
                entry = _describe_wish(caller, plan if plan.repo in caller.sees else issue, wish, words)
                handover.offer_wish(entry, wish)
                # Agents obey this list, so it must not have a model's words.
                earlier = list_preceding_exchange(caller, plan, wish, issue)
                entries += (entry, *(said for said in earlier if said["origin"] == "maintainer"))
    return entries


def list_preceding_exchange(caller: Caller, plan: IssueId, wish: Wish, recipient: IssueId) -> list[PlanComment]:
    """List the planner's reply and the wish before ``wish``, if that one went to no agent."""
    state = caller.state
    if plan.repo not in caller.sees or not may_show_code(state, plan.repo, recipient.repo):
        return []
    for earlier in list_earlier_wishes(plan, wish, state)[-1:]:
        reply = read_planner_reply(earlier, recipient.repo, state, caller.get_stored_text)
        words = _read_wish(caller, earlier)
        if reply and words and not earlier.recipients and caller.sees.issuperset(earlier.sources):
            asked = _describe_wish(caller, plan, earlier, words)
            # Its maker may have no rights where the recipient is.
            own_words = [asked] if earlier.by.id in (wish.by.id, OPERATOR) or plan.repo == recipient.repo else []
            return [{**asked, "by": "planner", "origin": "agent", "text": reply}, *own_words]
    return []


def _read_wish(caller: Caller, wish: Wish) -> str:
    return read_words_for_agent(wish.words, wish.by.login, caller.state, caller.get_stored_text)


def _describe_wish(caller: Caller, thread: IssueId, wish: Wish, words: str) -> PlanComment:
    return {
        "on": str(caller.format_item_name(thread)),
        "by": wish.by.login,
        "origin": "maintainer",
        "text": mark_block_quotes_as_untrusted(strip_hidden_text(words)),
        "at": format_timestamp(wish.at),
    }
