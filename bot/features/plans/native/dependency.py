"""Reads GitHub's "blocked by" relation between two issues, and builds the calls that add or remove it.

https://docs.github.com/rest/issues/issue-dependencies
"""

from typing import Any

from bot.basics.vocabulary import Relation
from bot.features.plans.native.relation import RelationStatus, build_target_path, fetch_issue
from bot.github.objects import ObjectWithId, parse_shape
from bot.github.port import Call
from bot.github.writes.classify import CallSuccess, PermanentRefusal, RetryLater, fetch_pages_and_classify
from bot.github.writes.own_comments import build_thread_path
from bot.github.writes.task import WriteTask
from bot.state.relation_limits import MAX_RELATIONS_PER_ISSUE

_PAGE_SIZE_QUERY = (("per_page", "100"),)


async def fetch_dependency_state(task: WriteTask) -> RelationStatus | PermanentRefusal | RetryLater:
    """Ask GitHub whether the link's source is blocked by its target, and return that with the calls that change it."""
    blocker = await fetch_issue(task, build_target_path(task))
    if not isinstance(blocker, CallSuccess):
        return blocker
    path = f"{build_thread_path(task)}/dependencies/blocked_by"
    blocker_ids = await fetch_pages_and_classify(
        task, Call(task.installation, "GET", path, _PAGE_SIZE_QUERY), _parse_issue_ids
    )
    if not isinstance(blocker_ids, CallSuccess):
        return blocker_ids
    blocker_id = blocker.body.id
    return RelationStatus(
        stands=blocker_id in blocker_ids.body,
        add=Call(task.installation, "POST", path, body={"issue_id": blocker_id}),
        remove=Call(task.installation, "DELETE", f"{path}/{blocker_id}"),
        at=blocker_ids.at,
        full=max(len(blocker_ids.body), blocker.body.blocked_issue_count)
        >= MAX_RELATIONS_PER_ISSUE[Relation.DEPENDS_ON],
        listed=True,
    )


def _parse_issue_ids(body: Any) -> frozenset[int]:
    return frozenset(issue.id for issue in parse_shape(body, list[ObjectWithId], "issues"))
