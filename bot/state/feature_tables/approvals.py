"""The tables of who edited an item's texts, and who approved those texts for agents.

``features/agents/approvals`` writes these tables.
"""

from bot.basics.record import Record
from bot.basics.vocabulary import Duration, Index, Instant, IssueId, RepoId, UserId
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter, name_actor
from bot.record.observed import PLACEHOLDER_USER_ID
from bot.record.snapshots import Actor
from bot.state.feature_tables.agents import is_registered_bot
from bot.state.feature_tables.claims import get_stored_marks
from bot.state.model import State
from bot.state.tables import FeatureTable

MIN_TIME_FROM_EDIT_TO_APPROVAL = Duration(120_000)
"""An approval that comes sooner than this after somebody else's edit does not count.

The approver may have read the text as it was before the edit.
"""
DESCRIPTION_PLACEHOLDER_TIME = Instant(0)
"""The value that stands for an item's title and body where a comment would be identified by its creation time."""


class DescriptionEdit(Record):
    """A change to the title or body of an item."""

    at: Instant
    """The change was made at this time or before it."""
    by: UserId | None = None
    """The editor, or None if that is the item's author or is unknown."""

    def invalidates_approval(self, approver: UserId, approved_at: Instant) -> bool:
        """Return whether an approval given at ``approved_at`` may have been meant for the text before this edit."""
        return self.at > (approved_at if self.by == approver else approved_at - MIN_TIME_FROM_EDIT_TO_APPROVAL)


class AgentWorkApproval(Record):
    """A person's approval of an item's title and body for agents to work on."""

    by: Actor
    at: Instant
    label: str | None = None
    """The digest, as in ``Marks``, of the label that gave the approval. The approval holds while the issue
    has that label.
    """


@kind("text-approved")
class TextApproved(Fact):
    """The fact that somebody approved the title and body of ``item`` for agents."""

    item: IssueId
    approval: AgentWorkApproval

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        APPROVALS.put(branch, self.item, self.approval, index)

    def describe(self, log: LogFormatter) -> str:
        return f"{name_actor(self.approval.by)} approved the text of {log.format_item(self.item)} for agents"


class BotEdit(Record):
    """The record that a bot edited a comment or the description of an item.

    People who can edit the texts of others have rights, so only bots are recorded.
    """

    comment: Instant
    """When the edited comment was created, which a transfer keeps, or ``DESCRIPTION_PLACEHOLDER_TIME``."""
    by: Actor


EDITS = FeatureTable("edits", IssueId, tuple[DescriptionEdit, ...])
"""For each item, its last edit, and the edits within ``MIN_TIME_FROM_EDIT_TO_APPROVAL`` before that one."""
APPROVALS = FeatureTable("approvals", IssueId, AgentWorkApproval)
"""The approval of each item. It does not move with a transfer, since the new repository has other maintainers."""
PLAN_APPROVERS = FeatureTable("plan-approvers", IssueId, Actor)
"""Who has approved the last split of each plan. ``features/agents/split`` writes it."""
BOT_EDITS = FeatureTable(
    "bot_edits", IssueId, tuple[BotEdit, ...], carried=lambda old, new: tuple(dict.fromkeys((*old, *(new or ()))))
)


def record_description_edit(branch: State, item: IssueId, edit: DescriptionEdit, index: Index) -> None:
    """Record an edit of the title or body of ``item``, and drop the item's approval if the edit invalidates it.

    An edit that names its editor replaces an anonymous edit of the same time.
    """
    edits = (*EDITS.of(branch).get(item, ()), edit)
    if len(edits) > 1 and edits[-2].at >= edit.at:
        other_edits = {*edits} - {DescriptionEdit(edit.at)}
        edits = tuple(sorted({*other_edits, edit}, key=lambda other: (other.at, other.by or 0)))
    settled_until = edits[-1].at - MIN_TIME_FROM_EDIT_TO_APPROVAL
    first_kept = 0
    while edits[first_kept].at <= settled_until:
        first_kept += 1
    EDITS.put(branch, item, edits[first_kept:], index)
    approval = APPROVALS.of(branch).get(item)
    if approval is not None and edit.invalidates_approval(approval.by.id, approval.at):
        APPROVALS.drop(branch, item, index)


def find_current_approval(item: IssueId, state: State) -> AgentWorkApproval | None:
    """Return the approval of the item's title and body as they are now, or None if there is none."""
    approval = APPROVALS.of(state).get(item)
    is_valid = approval is not None and (approval.label is None or has_label(item, approval.label, state))
    return approval if is_valid else None


def has_label(item: IssueId, digest: str, state: State) -> bool:
    """Return whether ``item`` has the label, or the skill label, with this ``digest``."""
    marks = get_stored_marks(item, state).marks
    return digest in marks.labels or digest in marks.skills


def list_bot_editors(item: IssueId, comment_created_at: Instant, state: State) -> list[Actor]:
    """List the bots that edited the comment of ``item`` that was created at ``comment_created_at``."""
    return [edit.by for edit in BOT_EDITS.of(state).get(item, ()) if edit.comment == comment_created_at]


def is_agent_account(account: Actor, repo: RepoId, state: State) -> bool:
    """Return whether ``account`` is a registered bot, or is ecos itself, which files what agents and models wrote."""
    is_ecos = account.id in (PLACEHOLDER_USER_ID, state.app and state.app.user)
    return is_ecos or is_registered_bot(account, repo, state)


def needs_approval(item: IssueId, state: State) -> bool:
    """Return whether an agent filed or edited ``item``, and a person has yet to approve it as the policy requires."""
    if not state.policy.agent_rules.approve_filed or item not in state.items:
        return False
    writers = (state.items[item].author, *list_bot_editors(item, DESCRIPTION_PLACEHOLDER_TIME, state))
    by_agent = any(is_agent_account(writer, item.repo, state) for writer in writers)
    return by_agent and find_current_approval(item, state) is None
