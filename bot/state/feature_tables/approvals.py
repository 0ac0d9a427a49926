"""Who edited an item's texts, and who approved them for agents. ``features/approvals`` writes these tables."""


from bot.frozen import dataclass
from bot.record.kind import Fact, kind
from bot.record.observed import STAND_IN
from bot.record.snapshots import Actor
from bot.state.feature_tables.agents import bot_works_in
from bot.state.feature_tables.claims import marked
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import Duration, Index, Instant, IssueId, RepoId, UserId

SETTLING = Duration(120_000)
"""An approval this soon after somebody else's edit does not count: the approver may have read the text before it."""
DESCRIPTION = Instant(0)
"""In place of a comment's time: the title and body."""


@dataclass(frozen=True, slots=True)
class Edit:
    """The title or body changed ``at`` this time, or before. ``by`` is ``None`` for the author, or if unknown."""

    at: Instant
    by: UserId | None = None

    def voids(self, approver: UserId, at: Instant) -> bool:
        """Whether an approval ``at`` this time may be for another text than the one after this edit."""
        return self.at > (at if self.by == approver else at - SETTLING)


@dataclass(frozen=True, slots=True)
class Approval:
    """``label``: the digest of the label that gave it, as in ``Marks``; it holds while the issue has that label."""

    by: Actor
    at: Instant
    label: str | None = None


@kind("text-approved")
class TextApproved(Fact):
    item: IssueId
    approval: Approval


@dataclass(frozen=True, slots=True)
class BotEdit:
    """``comment``: when the edited comment was created, which a transfer keeps; or ``DESCRIPTION``.

    People who can edit the texts of others have rights, so only bots are recorded.
    """

    comment: Instant
    by: Actor


EDITS = FeatureTable("edits", IssueId, tuple[Edit, ...])
"""The last edit of an item, and those within ``SETTLING`` before it."""
APPROVALS = FeatureTable("approvals", IssueId, Approval)
"""They do not move with a transfer: the new repository has other maintainers."""
BOT_EDITS = FeatureTable(
    "bot_edits",
    IssueId,
    tuple[BotEdit, ...],
    carried=lambda old, new: tuple(dict.fromkeys((*old, *(new or ())))),
)


def note_edit(branch: State, item: IssueId, edit: Edit, index: Index) -> None:
    """An edit with its editor takes the place of the anonymous one of the same time."""
    edits = (*EDITS.of(branch).get(item, ()), edit)
    if len(edits) > 1 and edits[-2].at >= edit.at:
        others = {*edits} - {Edit(edit.at)}
        edits = tuple(sorted({*others, edit}, key=lambda other: (other.at, other.by or 0)))
    settled_until = edits[-1].at - SETTLING
    first = 0
    while edits[first].at <= settled_until:
        first += 1
    EDITS.put(branch, item, edits[first:], index)
    given = APPROVALS.of(branch).get(item)
    if given is not None and edit.voids(given.by.id, given.at):
        APPROVALS.drop(branch, item, index)


def approval_of(item: IssueId, state: State) -> Approval | None:
    """The approval of the title and body as they are now."""
    given = APPROVALS.of(state).get(item)
    holds = given is not None and (given.label is None or has_label(item, given.label, state))
    return given if holds else None


def has_label(item: IssueId, digest: str, state: State) -> bool:
    marks = marked(item, state).marks
    return digest in marks.labels or digest in marks.skills


def bot_editors(item: IssueId, comment: Instant, state: State) -> list[Actor]:
    return [edit.by for edit in BOT_EDITS.of(state).get(item, ()) if edit.comment == comment]


def is_agent(account: Actor, repo: RepoId, state: State) -> bool:
    """Whether ``account`` is a registered bot, or ecos, which files what agents and models wrote."""
    own = account.id in (STAND_IN, state.app and state.app.user)
    return own or bot_works_in(account, repo, state)


def awaits_approval(item: IssueId, state: State) -> bool:
    """Whether an agent filed or edited ``item``, and the policy wants a person to approve that first."""
    if not state.policy.agent_rules.approve_filed or item not in state.items:
        return False
    writers = (state.items[item].author, *bot_editors(item, DESCRIPTION, state))
    by_agent = any(is_agent(writer, item.repo, state) for writer in writers)
    return by_agent and approval_of(item, state) is None
