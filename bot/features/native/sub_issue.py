"""A sub-issue and its parent. An issue has one parent at a time; ecos never replaces an existing one.

https://docs.github.com/rest/issues/sub-issues
"""

from bot.features.native.relation import Seen, issue_at, target_path
from bot.github.port import Call
from bot.github.writes.classify import Denied, Later, Success
from bot.github.writes.own_comments import thread_path
from bot.github.writes.task import Task
from bot.state.places import MAX_RELATIONS_PER_ISSUE
from bot.vocabulary import Relation

_NONE = (404, 410)


async def look(task: Task) -> Seen | Denied | Later:
    """Whether the link's source is a sub-issue of its target, or of another issue."""
    child = await issue_at(task, thread_path(task))
    if not isinstance(child, Success):
        return child
    wanted = await issue_at(task, target_path(task))
    if not isinstance(wanted, Success):
        return wanted
    parent = await issue_at(task, f"{thread_path(task)}/parent")
    if isinstance(parent, Later) or (isinstance(parent, Denied) and parent.status not in _NONE):
        return parent
    found = parent.body.id if isinstance(parent, Success) else None
    body = {"sub_issue_id": child.body.id}
    return Seen(
        stands=found == wanted.body.id,
        add=Call(task.installation, "POST", f"{target_path(task)}/sub_issues", body=body),
        remove=Call(task.installation, "DELETE", f"{target_path(task)}/sub_issue", body=body),
        at=parent.at,
        taken=found not in (None, wanted.body.id),
        full=wanted.body.sub_issues >= MAX_RELATIONS_PER_ISSUE[Relation.PART_OF],
    )
