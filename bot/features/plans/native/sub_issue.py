"""Reads GitHub's native relation between a sub-issue and its parent.

An issue has one parent at a time, and ecos never replaces an existing one.

https://docs.github.com/rest/issues/sub-issues
"""

from bot.basics.vocabulary import Relation
from bot.features.plans.native.relation import RelationStatus, build_target_path, fetch_issue
from bot.github.port import Call
from bot.github.writes.classify import CallSuccess, PermanentRefusal, RetryLater
from bot.github.writes.own_comments import build_thread_path
from bot.github.writes.task import WriteTask
from bot.state.relation_limits import MAX_RELATIONS_PER_ISSUE

_NO_PARENT_STATUSES = (404, 410)


async def fetch_sub_issue_status(task: WriteTask) -> RelationStatus | PermanentRefusal | RetryLater:
    """Ask GitHub whether the link's source is a sub-issue of its target, or of another issue."""
    child = await fetch_issue(task, build_thread_path(task))
    if not isinstance(child, CallSuccess):
        return child
    wanted_parent = await fetch_issue(task, build_target_path(task))
    if not isinstance(wanted_parent, CallSuccess):
        return wanted_parent
    parent = await fetch_issue(task, f"{build_thread_path(task)}/parent")
    if isinstance(parent, RetryLater) or (
        isinstance(parent, PermanentRefusal) and parent.status not in _NO_PARENT_STATUSES
    ):
        return parent
    parent_id = parent.body.id if isinstance(parent, CallSuccess) else None
    body = {"sub_issue_id": child.body.id}
    return RelationStatus(
        stands=parent_id == wanted_parent.body.id,
        add=Call(task.installation, "POST", f"{build_target_path(task)}/sub_issues", body=body),
        remove=Call(task.installation, "DELETE", f"{build_target_path(task)}/sub_issue", body=body),
        at=parent.at,
        taken=parent_id not in (None, wanted_parent.body.id),
        full=wanted_parent.body.sub_issue_count >= MAX_RELATIONS_PER_ISSUE[Relation.PART_OF],
    )
