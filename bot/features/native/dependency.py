"""An issue and what it is blocked by.

https://docs.github.com/rest/issues/issue-dependencies
"""

from typing import Any

from bot.features.native.relation import Seen, issue_at, target_path
from bot.github.objects import Named, parse
from bot.github.port import Call
from bot.github.writes.classify import Denied, Later, Success, ask_all
from bot.github.writes.own_comments import thread_path
from bot.github.writes.task import Task
from bot.state.places import MAX_RELATIONS_PER_ISSUE
from bot.vocabulary import Relation

_PAGE = (("per_page", "100"),)


async def look(task: Task) -> Seen | Denied | Later:
    """Whether the link's source is blocked by its target."""
    blocker = await issue_at(task, target_path(task))
    if not isinstance(blocker, Success):
        return blocker
    path = f"{thread_path(task)}/dependencies/blocked_by"
    listed = await ask_all(task, Call(task.installation, "GET", path, _PAGE), _read_ids)
    if not isinstance(listed, Success):
        return listed
    id_ = blocker.body.id
    return Seen(
        stands=id_ in listed.body,
        add=Call(task.installation, "POST", path, body={"issue_id": id_}),
        remove=Call(task.installation, "DELETE", f"{path}/{id_}"),
        at=listed.at,
        full=max(len(listed.body), blocker.body.blocking)
        >= MAX_RELATIONS_PER_ISSUE[Relation.DEPENDS_ON],
        listed=True,
    )


def _read_ids(body: Any) -> frozenset[int]:
    return frozenset(issue.id for issue in parse(body, list[Named], "issues"))
