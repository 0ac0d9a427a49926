"""Who works on an issue. ``features/claims`` writes these tables; roll-ups and imports read them, too."""

from collections.abc import Iterator
from enum import StrEnum
from typing import Any

from bot.frozen import dataclass
from bot.record.link import Link
from bot.record.snapshots import Actor, ItemSnapshot, Marks
from bot.state.feature_tables.joint_runs import find_joined_pull, has_state
from bot.state.model import State
from bot.state.tables import FeatureTable, unless_newer
from bot.state.visibility import may_know_in_reach
from bot.vocabulary import (
    Duration,
    Index,
    Instant,
    IssueId,
    ItemKind,
    ItemState,
    Permission,
    Relation,
    TextId,
    UserId,
)

MOST_LAPSES = 3
CLOSING = Duration(60_000)
"""An issue that is closed within this time after a merge was closed by it."""


@dataclass(frozen=True, slots=True)
class Holder:
    """An ``agent``, or else a ``user``. ``login``: the account from which its comments and pushes come, if any.

    ``instance``: one of several processes with the agent's token. It has claims and an inbox of its own. All else
    belongs to the agent, whose name ``str`` gives.
    """

    agent: str = ""
    login: str = ""
    user: UserId = UserId(0)
    instance: str = ""

    def __str__(self) -> str:
        return self.agent or f"@{self.login}"

    @property
    def inbox(self) -> str:
        """The name of its inbox, for ``Change.inbox``."""
        return f"{self}/{self.instance}" if self.instance else str(self)

    def is_same(self, other: "Holder") -> bool:
        return self.has_name_of(other) and self.instance == other.instance

    def has_name_of(self, other: "Holder") -> bool:
        """Whether both are the same person, or instances of the same agent."""
        return (self.agent, self.user) == (other.agent, other.user)

    def has_account(self, login: str) -> bool:
        return bool(login) and self.login.casefold() == login.casefold()

    def may_be(self, author: Actor) -> bool:
        """An agent may push as a bot, or under an unknown account."""
        return not self.login or self.has_account(author.login) or (author.bot and bool(self.agent))


TERMINAL = Holder("terminal")


class Stage(StrEnum):
    CLAIMED = "claimed"
    ENDING = "ending"
    """The holder was told that its claim ends soon."""
    IN_REVIEW = "in-review"
    DONE = "done"
    """The holder reported the work as done, and the issue is to be closed."""
    ASSIGNED = "assigned"
    MERGED = "merged"
    """The issue is still open, though a pull request that closes it was merged."""
    STUCK = "stuck"
    """So many claims expired that the issue waits for a person."""


@dataclass(frozen=True, slots=True)
class Claim:
    """``token``: the index of the claim's entry. ``seen``: the last sign of life. ``pull``: the one in review.

    ``extra``: the time that it gained since ``seen`` because ecos was away, counted up to ``extended_at``.
    ``began``: when it was made.
    """

    holder: Holder
    token: Index
    lasting: Duration
    seen: Instant
    stage: Stage = Stage.CLAIMED
    pull: IssueId | None = None
    extra: Duration = Duration(0)
    extended_at: Instant = Instant(0)
    began: Instant = Instant(0)
    how: TextId | None = None
    """The note of `done`, for the comment that follows the closing."""

    @property
    def repairs(self) -> bool:
        """Whether its holder works on ``pull`` again."""
        return self.pull is not None and self.stage in (Stage.CLAIMED, Stage.ENDING)

    def precedes(self, at: Instant) -> bool:
        """Whether it was made by GitHub's time ``at``, which has whole seconds."""
        return self.began - self.began % 1_000 <= at

    @property
    def until(self) -> Instant | None:
        """When the claim expires without a sign of life; ``None`` in a stage in which it does not expire."""
        expires = self.stage in (Stage.CLAIMED, Stage.ENDING)
        return Instant(self.seen + self.lasting + self.extra) if expires else None


@dataclass(frozen=True, slots=True)
class Marked:
    """``marks`` as of GitHub's time ``at``. ``ours``: the logins that ecos itself assigns, because of a claim."""

    marks: Marks = Marks()
    at: Instant = Instant(0)
    ours: tuple[str, ...] = ()

    @property
    def theirs(self) -> tuple[str, ...]:
        return tuple(one for one in self.marks.assignees if one not in self.ours)

    def owning(self, login: str, ours: bool) -> "Marked":
        logins = {*self.ours, login} if ours else {*self.ours} - {login}
        return Marked(self.marks, self.at, tuple(sorted(logins)))


def _carried(old: Marked, new: Marked | None) -> Marked:
    return (
        Marked(old.marks, Instant(0), old.ours)
        if new is None
        else Marked(new.marks, new.at, old.ours)
    )


UNMARKED = Marked()
CLAIMS = FeatureTable("claims", IssueId, Claim, carried=unless_newer)
MARKS = FeatureTable("marks", IssueId, Marked, carried=_carried)
LAPSES = FeatureTable("lapses", IssueId, int, carried=unless_newer)
HOLDING: tuple[FeatureTable[IssueId, Any], ...] = (CLAIMS, MARKS, LAPSES)


@dataclass(frozen=True, slots=True)
class Taken:
    """Why nobody else should start on an issue. ``by``: an agent's name, ``@login``, or empty."""

    stage: Stage
    by: str = ""
    pull: IssueId | None = None


def taken(item: IssueId, state: State) -> Taken | None:
    """Why ``item`` is taken, if it is. The answer is the same for every viewer who may see it."""
    claim = CLAIMS.of(state).get(item)
    assigned = marked(item, state).theirs
    if claim:
        by = str(claim.holder)
    elif assigned:
        by = f"@{assigned[0]}"
    else:
        by = ""
    pull = deciding_pull(item, state)
    if pull is not None:
        stage = Stage.IN_REVIEW if pull.is_open_pull else Stage.MERGED
        return Taken(stage, by or f"@{pull.author.login}", pull.id)
    if joined := find_joined_pull(item, state):  # ecos may not have read that on GitHub yet.
        is_merged = has_state(joined, ItemState.MERGED, state)
        return Taken(Stage.MERGED if is_merged else Stage.IN_REVIEW, by)
    if claim is not None:
        return Taken(Stage.DONE if claim.stage is Stage.DONE else Stage.CLAIMED, by)
    if assigned:
        return Taken(Stage.ASSIGNED, by)
    return Taken(Stage.STUCK) if LAPSES.of(state).get(item, 0) >= MOST_LAPSES else None


def marked(item: IssueId, state: State) -> Marked:
    return MARKS.of(state).get(item, UNMARKED)


def deciding_pull(item: IssueId, state: State) -> ItemSnapshot | None:
    """An open pull request that closes ``item``; else one that was merged since ``item`` was last opened, or
    right before it was closed.
    """
    merged = None
    known = state.items.get(item)
    tolerance = CLOSING if known and known.state is not ItemState.OPEN else 0
    since = state.since.get(item, 0) - tolerance
    for pull in (state.items.get(one) for one in closers(item, state)):
        if pull is None or pull.kind is not ItemKind.PULL_REQUEST:
            continue
        if pull.state is ItemState.OPEN:
            return pull
        recent = state.since.get(pull.id, 0) >= since
        if pull.state is ItemState.MERGED and recent:
            merged = pull
    return merged


def closers(item: IssueId, state: State) -> Iterator[IssueId]:
    """The items with a confirmed "closes" link to ``item``, as far as its readers may know of them."""
    for link in state.links_of.get(item, ()):
        if link.relation is Relation.CLOSES and link.target == item:
            shown = may_know_in_reach(state, link.source.repo, item.repo)
            if shown and state.links[link].confirmed:
                yield link.source


def is_promised(link: Link, state: State) -> bool:
    """Whether the holder of the link's target named its source in ``done``.

    Such a declaration has no origin and triage rights. Others have a thread, or the full rights of the terminal.
    """
    record = state.links.get(link)
    declaration = record.declaration if record else None
    return (
        declaration is not None
        and declaration.origin is None
        and declaration.provenance.right is Permission.TRIAGE
    )


def closed_instead(pull: IssueId, item: IssueId, state: State) -> list[IssueId]:
    """The issues that ``pull`` closes, unless it also closes ``item`` by more than a call of ``done``."""
    link = Link(pull, Relation.CLOSES, item)
    closed = closed_by(pull, state)
    if item in closed and (state.links[link].live or not is_promised(link, state)):
        return []
    return [issue for issue in closed if issue != item]


def closed_by(pull: IssueId, state: State) -> list[IssueId]:
    links = state.links_of.get(pull, ())
    return [one.target for one in links if one.relation is Relation.CLOSES and one.source == pull]
