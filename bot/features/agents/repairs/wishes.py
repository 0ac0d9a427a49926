"""Takes a person's wish for a whole plan, and tells agents who else got it.

``features/agents/split/wishes`` routes it.
"""

from itertools import takewhile
from typing import ClassVar

from bot.basics.vocabulary import IssueId, RepoId
from bot.orchestrator.inputs.command_answer import CommandAnswer
from bot.record.detail import FeatureDetail
from bot.record.kind import kind
from bot.record.message import Message
from bot.record.text import TextLookup
from bot.state.feature_tables.wishes import WISHES, Wish, WishNoted, list_wishes
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.state.visibility import may_readers_know, may_show_code

MAX_WAITING_WISHES = 20
"""How many wishes for one plan may wait for its planner."""
REMARK_KEY_PREFIX = "remark:"
"""Begins the key of a request from the review page or from a wish. Their number is limited where they are made."""


@kind("plan-takes-wishes")
class PlanTakesWishes(FeatureDetail):
    """The ``item`` that a command names is a plan that agents work on."""

    item: IssueId


@kind("wish-accepted")
class WishAccepted(Message):
    """The reply that a wish for the plan ``item`` is recorded."""

    item: IssueId


@kind("wish-refused")
class WishRefused(Message):
    """The refusal of a wish that has no words, or else of one too many."""

    failed: ClassVar[bool] = True

    lacks_words: bool


def admit_wish(plan: IssueId, wish: Wish, state: State) -> CommandAnswer:
    """Store the new ``wish``. The caller has checked the person's right at ``plan``."""
    if sum(earlier.is_with_planner for earlier in list_wishes(plan, state)) >= MAX_WAITING_WISHES:
        return CommandAnswer(WishRefused(lacks_words=False))
    return CommandAnswer(WishAccepted(plan), (WishNoted(plan, wish.key, wish),))


def format_request_key(wish: Wish, recipient: IssueId) -> str:
    return f"{REMARK_KEY_PREFIX}{wish.key}:{recipient.repo}:{recipient.number}"


def describe_other_recipients(wish: Wish, recipient: IssueId, state: State) -> str:
    """Return the paragraph that follows the words of ``wish`` for the agent of ``recipient``, if others got it too."""
    names = ", ".join(
        str(get_issue_ref(state, other))
        for other in wish.recipients
        if other != recipient and other in state.items and may_readers_know(state, other.repo, recipient.repo)
    )
    return (
        f"\n\n(From ecos: this is about the whole plan, and went to {names} too. Do only your part.)" if names else ""
    )


def find_wish_of_request(request_key: str, state: State) -> tuple[IssueId, Wish, IssueId] | None:
    """Return the plan, the wish and its recipient, if a request for a repair is from a wish."""
    found = (
        (plan, wish, recipient)
        for plan, wishes in WISHES.of(state).items()
        for wish in wishes
        for recipient in wish.recipients
        if format_request_key(wish, recipient) == request_key
    )
    return next(found, None)


def list_earlier_wishes(plan: IssueId, wish: Wish, state: State) -> list[Wish]:
    return [*takewhile(lambda other: other.key != wish.key, list_wishes(plan, state))]


def read_planner_reply(wish: Wish, readers: RepoId, state: State, get_text: TextLookup) -> str:
    """Return the reply to ``wish``, unless it may describe code that ``readers`` may not see."""
    may_show = all(may_show_code(state, repo, readers) for repo in wish.sources)
    return (get_text(wish.reply) or "") if wish.reply and may_show else ""
