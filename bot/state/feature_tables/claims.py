"""The tables of who works on an issue: claims, assignees and labels, and expired claims.

``features/agents/claims`` writes these tables. Roll-ups and imports read them too.
"""

from collections.abc import Iterator
from enum import StrEnum
from typing import Any

from bot.basics.record import Record
from bot.basics.vocabulary import Duration, Index, Instant, IssueId, ItemState, Permission, Relation, TextId, UserId
from bot.record.link import Link
from bot.record.snapshots import Actor, ItemSnapshot, Marks
from bot.state.feature_tables.removed_work import REMOVED_WORK, is_work_removed
from bot.state.model import State
from bot.state.tables import FeatureTable, prefer_new_item_row
from bot.state.visibility import may_readers_know_if_reachable

MAX_EXPIRED_CLAIMS = 3
"""Once this many claims on an issue have expired, the issue waits for a person."""
CLOSED_BY_MERGE_WINDOW = Duration(60_000)
"""An issue that is closed within this time after a merge counts as closed by that merge."""


class ClaimHolder(Record):
    """The agent or person who can hold a claim on an issue.

    ``str`` gives the agent's name, or ``@login`` for a person.
    """

    agent: str = ""
    """The name of the agent. If it is empty, the holder is the person ``user``."""
    login: str = ""
    """The GitHub account from which the holder's comments and pushes come, if any."""
    user: UserId = UserId(0)
    instance: str = ""
    """The name of one of several processes that use the agent's token.

    An instance has claims and an inbox of its own. Everything else belongs to the agent.
    """

    def __str__(self) -> str:
        return self.agent or f"@{self.login}"

    @property
    def inbox(self) -> str:
        """The name of the holder's inbox, as used in ``Change.inbox``."""
        return f"{self}/{self.instance}" if self.instance else str(self)

    def is_same(self, other: ClaimHolder) -> bool:
        """Return whether both holders are the same person, or the same instance of the same agent."""
        return self.is_same_agent_or_person(other) and self.instance == other.instance

    def is_same_agent_or_person(self, other: ClaimHolder) -> bool:
        """Return whether both holders are the same person, or any instances of the same agent."""
        return (self.agent, self.user) == (other.agent, other.user)

    def has_login(self, login: str) -> bool:
        return bool(login) and self.login.casefold() == login.casefold()

    def may_be_author(self, author: Actor) -> bool:
        """Return whether the GitHub account ``author`` could be this holder.

        An agent may push as a bot, or under an account that ecos does not know.
        """
        return not self.login or self.has_login(author.login) or (author.bot and bool(self.agent))


TERMINAL_HOLDER = ClaimHolder("terminal")


class ClaimStage(StrEnum):
    """How far the work on a claimed or otherwise taken issue has got."""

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
    """So many claims on the issue have expired that it waits for a person."""


class Claim(Record):
    """The right of one person or agent to work on an issue. It expires if its holder shows no sign of life."""

    holder: ClaimHolder
    token: Index
    """The index of the log entry that made the claim."""
    lasting: Duration
    """How long the claim lasts after each sign of life."""
    seen: Instant
    """The time of the holder's last sign of life."""
    stage: ClaimStage = ClaimStage.CLAIMED
    pull: IssueId | None = None
    """The pull request that is in review for the issue, if any."""
    extra: Duration = Duration(0)
    """The time that the claim has gained since ``seen`` because ecos was away."""
    extended_at: Instant = Instant(0)
    """The time up to which ``extra`` has been counted."""
    began: Instant = Instant(0)
    """When the claim was made."""
    how: TextId | None = None
    """The note that the holder gave with ``done``, for the comment that ecos posts after closing the issue."""

    @property
    def is_repairing(self) -> bool:
        """Whether the holder is working on the claim's pull request again, to repair it."""
        return self.pull is not None and self.stage in (ClaimStage.CLAIMED, ClaimStage.ENDING)

    def was_made_by_time(self, github_time: Instant) -> bool:
        """Return whether the claim was made at or before ``github_time``, which has only whole seconds."""
        return self.began - self.began % 1_000 <= github_time

    @property
    def expires_at(self) -> Instant | None:
        """When the claim expires unless there is a sign of life, or None in a stage in which it does not expire."""
        can_expire = self.stage in (ClaimStage.CLAIMED, ClaimStage.ENDING)
        return Instant(self.seen + self.lasting + self.extra) if can_expire else None


class StoredMarks(Record):
    """An item's marks, such as its assignees and labels, and which of the assignees ecos set."""

    marks: Marks = Marks()
    at: Instant = Instant(0)
    """GitHub's time as of which ``marks`` holds."""
    ours: tuple[str, ...] = ()
    """The logins that ecos itself assigns to the item, because of a claim."""

    @property
    def manual_assignees(self) -> tuple[str, ...]:
        """The assignees that somebody other than ecos has set."""
        return tuple(login for login in self.marks.assignees if login not in self.ours)

    def set_assigned_by_ecos(self, login: str, by_ecos: bool) -> StoredMarks:
        """Return a copy in which ``login`` is among the assignees that ecos set if ``by_ecos`` is true, and
        otherwise is not.
        """
        logins = {*self.ours, login} if by_ecos else {*self.ours} - {login}
        return StoredMarks(self.marks, self.at, tuple(sorted(logins)))


def _merge_marks_after_transfer(old: StoredMarks, new: StoredMarks | None) -> StoredMarks:
    """Return the marks of a transferred item: the new item's if it has any, with the old one's assignments by ecos."""
    return StoredMarks(old.marks, Instant(0), old.ours) if new is None else StoredMarks(new.marks, new.at, old.ours)


NO_MARKS = StoredMarks()
CLAIMS = FeatureTable("claims", IssueId, Claim, carried=prefer_new_item_row)
MARKS = FeatureTable("marks", IssueId, StoredMarks, carried=_merge_marks_after_transfer)
EXPIRED_CLAIM_COUNTS = FeatureTable("lapses", IssueId, int, carried=prefer_new_item_row)
"""For each issue, how many claims on it have expired."""
GIVEN_BACK_BY = FeatureTable("given-back-by", IssueId, tuple[str, ...], carried=prefer_new_item_row)
"""For each issue, the agents that gave it back, and to which it is therefore not offered again.

An agent stays listed until it claims the issue, a person deals with the issue, or a new repair is requested.
"""
CLAIM_TABLES: tuple[FeatureTable[IssueId, Any], ...] = (CLAIMS, MARKS, EXPIRED_CLAIM_COUNTS)
"""The tables that record who has taken an issue."""


class TakenReason(Record):
    """The reason why nobody else should start on an issue: who has it, and how far they have got."""

    stage: ClaimStage
    by: str = ""
    """The name of an agent, ``@login`` for a person, or an empty string."""
    pull: IssueId | None = None


def list_agent_claims(agent: str, state: State, instance: str | None = None) -> dict[IssueId, Claim]:
    """Return the claims of one ``instance`` of ``agent``, or of all its instances if ``instance`` is None."""
    agent_claims = sorted(pair for pair in CLAIMS.of(state).items() if pair[1].holder.agent == agent)
    return {item: claim for item, claim in agent_claims if instance in (None, claim.holder.instance)}


def has_given_back(agent: str, item: IssueId, state: State) -> bool:
    """Return whether ``agent`` gave ``item`` back."""
    return agent in GIVEN_BACK_BY.of(state).get(item, ())


def find_issues_given_back(agent: str, state: State) -> set[IssueId]:
    """Return the issues that ``agent`` gave back, which are not offered to it again."""
    return {item for item in GIVEN_BACK_BY.of(state) if has_given_back(agent, item, state)}


def get_stored_marks(item: IssueId, state: State) -> StoredMarks:
    """Return the stored assignees, labels and other marks of ``item``, or empty marks if none are stored."""
    return MARKS.of(state).get(item, NO_MARKS)


def find_closing_pull(item: IssueId, state: State) -> ItemSnapshot | None:
    """Return an open pull request that closes ``item``, or else a recently merged one, or else None."""
    closers = list(find_closing_items(item, state))
    for closer in closers:
        pull = state.items.get(closer)
        if pull is not None and pull.is_open_pull:
            return pull
    return find_merged_closing_pull(item, state) if closers else None


def find_merged_closing_pull(item: IssueId, state: State) -> ItemSnapshot | None:
    """Return a recently merged pull request that closes ``item``, or None.

    A merged pull request counts if it was merged since the item was last opened, or right before the item was
    closed.
    """
    merged_pull = None
    snapshot = state.items.get(item)
    tolerance = CLOSED_BY_MERGE_WINDOW if snapshot and snapshot.state is not ItemState.OPEN else 0
    earliest_merge = state.in_state_since.get(item, 0) - tolerance
    for closer in find_closing_items(item, state):
        pull = state.items.get(closer)
        is_recent = state.in_state_since.get(closer, 0) >= earliest_merge
        if pull is not None and pull.state is ItemState.MERGED and is_recent:
            merged_pull = pull
    return merged_pull


def find_closing_items(item: IssueId, state: State) -> Iterator[IssueId]:
    """Yield the items that have a confirmed "closes" link to ``item``, as far as its readers may know of them.

    A pull request that has lost the item's work is not among them, whatever its description says.
    """
    for link in state.links_of.get(item, ()):
        if link.relation is Relation.CLOSES and link.target == item:
            is_visible = may_readers_know_if_reachable(state, link.source.repo, item.repo)
            has_lost_work = is_work_removed(item, link.source, state)
            if is_visible and state.links[link].is_confirmed and not has_lost_work:
                yield link.source


def find_pull_that_lost_work(issue: IssueId, state: State) -> IssueId | None:
    """Return the pull request that the work on ``issue`` was taken out of, until a person says how to go on.

    They do so with a release, a claim, or another pull request.
    """
    removed = REMOVED_WORK.of(state).get(issue)
    if removed is None or removed.is_released or find_closing_pull(issue, state):
        return None
    return removed.pull


def is_declared_by_done(link: Link, state: State) -> bool:
    """Return whether ``link`` was declared because the claim holder of its target named its source in ``done``.

    Such a declaration has no origin, and has triage rights. Other declarations come from a thread, or have
    the full rights of the terminal.
    """
    record = state.links.get(link)
    declaration = record.declaration if record else None
    return declaration is not None and declaration.origin is None and declaration.provenance.right is Permission.TRIAGE


def list_issues_closed_instead(pull: IssueId, item: IssueId, state: State) -> list[IssueId]:
    """List the issues that ``pull`` closes instead of ``item``.

    The list is empty if ``pull`` also closes ``item`` for another reason than a call of ``done``.
    """
    link = Link(pull, Relation.CLOSES, item)
    closed_issues = list_issues_closed_by(pull, state)
    if item in closed_issues and (state.links[link].active_proofs or not is_declared_by_done(link, state)):
        return []
    return [issue for issue in closed_issues if issue != item]


def list_issues_closed_by(pull: IssueId, state: State) -> list[IssueId]:
    """List the items to which ``pull`` has a "closes" link, confirmed or not, unless it has lost their work."""
    links = state.links_of.get(pull, ())
    return [
        link.target
        for link in links
        if link.relation is Relation.CLOSES and link.source == pull
        if not is_work_removed(link.target, pull, state)
    ]
