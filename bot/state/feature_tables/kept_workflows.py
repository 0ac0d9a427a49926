"""The table of finished work that is not pushed yet, since it changes a workflow.

``features/agents/runs`` writes it. ``features/agents/repairs`` removes the result of a script that is to run again.
"""

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId, ItemState, TextId
from bot.record.clients import FEEDBACK_REASONS
from bot.state.feature_tables.repair_causes import list_repair_causes
from bot.state.model import State
from bot.state.tables import FeatureTable


class WorkflowDiff(Record):
    """All that the work on one issue changes in workflows, with paths, modes and the ids of the blobs."""

    text: TextId
    digest: str


class KeptWorkflows(Record):
    """Work that a runner keeps until a person has approved its ``diff``."""

    diff: WorkflowDiff
    runner: str
    issue_text: tuple[TextId, TextId | None]
    """The title and the description that the work was done for."""
    began: Instant
    """When its attempt began."""
    repaired_pull: IssueId | None = None
    is_announced: bool = False
    """Whether ecos has asked for the approval in a comment."""
    approved_at: Instant | None = None


KEPT_WORKFLOWS = FeatureTable("held-workflows", IssueId, KeptWorkflows)


def find_kept_workflows(issue: IssueId, state: State) -> KeptWorkflows | None:
    """Return the kept work of ``issue``, approved or not, unless something else has been asked for since."""
    kept = KEPT_WORKFLOWS.of(state).get(issue)
    if kept is None or (snapshot := state.items.get(issue)) is None:
        return None
    if snapshot.state is not ItemState.OPEN or (snapshot.title, snapshot.body) != kept.issue_text:
        return None
    if kept.repaired_pull is None:
        return kept
    causes = list_repair_causes(kept.repaired_pull, state)
    has_new_feedback = any(cause.flaw.value in FEEDBACK_REASONS and cause.at > kept.began for cause in causes)
    return kept if causes and not has_new_feedback else None


def find_unapproved_workflows(issue: IssueId, state: State) -> KeptWorkflows | None:
    kept = find_kept_workflows(issue, state)
    return kept if kept and kept.approved_at is None else None


def find_approved_workflows(issue: IssueId, state: State) -> KeptWorkflows | None:
    kept = find_kept_workflows(issue, state)
    return kept if kept and kept.approved_at is not None else None
