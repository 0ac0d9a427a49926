"""The table of what people wish for plans that agents work on. ``features/agents/split/wishes`` moves each wish on."""

from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import DraftId, Index, Instant, IssueId, RepoId, TextId
from bot.record.draft import CrewFault
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.record.snapshots import Actor
from bot.record.text import Span
from bot.state.feature_tables.run_requests import RunRequest
from bot.state.model import State
from bot.state.tables import FeatureTable, prefer_new_item_row


class WishStage(StrEnum):
    """How far a wish has got."""

    WAITING = "waiting"
    PLANNING = "planning"
    FAILED = "failed"
    """The planner gave no usable answer, and ecos is about to go on without one."""
    PROPOSED = "proposed"
    """Its new issues wait for an approval, or are being filed."""
    FILED = "filed"
    REJECTED = "rejected"
    ANSWERED = "answered"
    UNANSWERED = "unanswered"


class Wish(Record):
    """A person's words on a whole plan, and what became of them."""

    key: str
    by: Actor
    words: Span
    at: Instant
    """When ecos read it."""
    written: Instant
    agent: str = ""
    """The profile that plans it, if the bot has no planner of its own, or that has failed to plan it."""
    stage: WishStage = WishStage.WAITING
    draft: DraftId | None = None
    """The split in which the planner reads it."""
    run_request: RunRequest | None = None
    """The request that its new issues get."""
    fault: CrewFault | None = None
    reply: TextId | None = None
    """The planner's own words."""
    sources: tuple[RepoId, ...] = ()
    """The repositories whose code ``reply`` may describe."""
    recipients: tuple[IssueId, ...] = ()
    """The issues, or whole pull requests, that it is for."""
    pending: tuple[IssueId, ...] = ()
    """The recipients that have no pull request yet."""
    unbegun: tuple[IssueId, ...] = ()
    """The recipients that read it with their task, and so need no repair."""
    missed: tuple[IssueId, ...] = ()
    """What it concerns and cannot reach: the person has no right there, or the item was closed."""
    flaws: tuple[str, ...] = ()
    """Why ecos refused all that a planner proposed, as the macro ``flaw_name`` names it."""

    @property
    def is_with_planner(self) -> bool:
        return self.stage in (WishStage.WAITING, WishStage.PLANNING, WishStage.FAILED)

    @property
    def is_unanswered(self) -> bool:
        """Whether a part of it has reached nobody, and will not by itself."""
        return self.stage is WishStage.UNANSWERED or bool(self.missed)


WISHES = FeatureTable("wishes", IssueId, tuple[Wish, ...], whole=True, carried=prefer_new_item_row)
"""The wishes for each plan, oldest first. A remark on an issue without a pull request is a wish for that issue."""


@kind("wish-noted")
class WishNoted(Fact):
    """The wish ``key`` for the plan ``item`` is new or has changed. Without ``wish``, it is forgotten."""

    item: IssueId
    key: str
    wish: Wish | None

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        by_key: dict[str, Wish | None] = {wish.key: wish for wish in list_wishes(self.item, branch)}
        by_key[self.key] = self.wish
        WISHES.put(branch, self.item, tuple(filter(None, by_key.values())), index)

    def describe(self, log: LogFormatter) -> str:
        return f"a wish for {log.format_item(self.item)}: {self.wish.stage if self.wish else 'forgotten'}"


def list_wishes(plan: IssueId, state: State) -> tuple[Wish, ...]:
    return WISHES.of(state).get(plan, ())


def list_early_remarks(issue: IssueId, state: State) -> list[Wish]:
    """List the remarks that came before ``issue`` had a pull request, without those that have become a repair."""
    return [wish for wish in list_wishes(issue, state) if issue in (*wish.pending, *wish.unbegun, *wish.missed)]


def find_wish_of_draft(plan: IssueId, draft: DraftId, state: State) -> Wish | None:
    return next((wish for wish in list_wishes(plan, state) if wish.draft == draft), None)


def may_grow_by_wish(plan: IssueId, state: State) -> bool:
    """Return whether a wish for ``plan`` is with the planner, or its new issues are not filed yet."""
    return any(wish.is_with_planner or wish.stage is WishStage.PROPOSED for wish in list_wishes(plan, state))
