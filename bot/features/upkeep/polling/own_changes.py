"""Lists the changes on GitHub that ecos knows of before a poll shows them. This module is pure."""

import re

from bot.basics.vocabulary import IssueId, RepoName
from bot.github.port import Call
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeStage
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS
from bot.state.model import State

_REPOSITORY_PATH = re.compile(r"/repos/(?P<owner>[^/]+)/(?P<name>[^/]+)/(?P<rest>.+)")


def find_repository_of_item_change(call: Call) -> RepoName | None:
    """Return the repository in which ``call`` files, closes or merges an item, or ``None`` for any other call.

    Comments and other edits do not count, or a roll-up would keep its repository active.
    """
    path = _REPOSITORY_PATH.fullmatch(call.path)
    if path is None:
        return None
    match call.method, path["rest"].split("/"), call.body:
        case ("POST", ["issues"], _) | ("PATCH", ["issues", _], {"state": _}) | ("PUT", ["pulls", _, "merge"], _):
            return RepoName(path["owner"], path["name"])
        case _:
            return None


def list_own_changes(state: State) -> set[tuple[IssueId, str]]:
    """List pull requests, with each commit that a runner pushed to them, and with ``merged`` if ecos merged them."""
    pushes = {
        (delivery.pull, delivery.commit) for deliveries in PUSHED_COMMITS.of(state).values() for delivery in deliveries
    }
    merges = {
        (requested.pull, requested.stage.value)
        for request in MERGE_REQUESTS.of(state).values()
        for requested in request.pulls
        if requested.stage is MergeStage.MERGED
    }
    return pushes | merges
