"""Fetches the branches of pull requests, which only GitHub's API for pull requests shows.

https://docs.github.com/rest/pulls/pulls
"""

from collections.abc import Awaitable, Callable
from itertools import islice

from bot.basics.vocabulary import InstallationId, IssueRef
from bot.github.objects import Pull
from bot.github.port import Call, Outcome
from bot.github.reader import build_repository_path, parse_answer, parse_if_present
from bot.record.snapshots import Branches

MAX_SIDE_BRANCHES = 10
"""The greatest number of side branches whose pull requests are examined to follow one change."""
Send = Callable[[Call], Awaitable[Outcome]]


async def fetch_pull_branches(send: Send, installation: InstallationId, ref: IssueRef) -> Branches | None:
    """Fetch the branches of a pull request. For a merged one, also find out where later merges have carried its change.

    Return None if GitHub does not show the pull request. Raises Outage.
    """
    path = f"{build_repository_path(ref.repo)}/pulls"
    subject = "a pull request"
    pull = parse_if_present(await send(Call(installation, "GET", f"{path}/{ref.number}")), Pull, subject)
    if pull is None or pull.base is None or (branches := pull.extract_branches()) is None:
        return None
    branches_to_visit = [pull.base_name] if pull.merged_at else []
    for branch in islice(branches_to_visit, MAX_SIDE_BRANCHES):
        if not branches.base:
            break
        query = (("state", "closed"), ("head", f"{ref.repo.owner}:{branch}"), ("per_page", "100"))
        closed = parse_answer(await send(Call(installation, "GET", path, query)), list[Pull], subject)
        merges = [
            (merge, closed_pull.base_name)
            for closed_pull in closed
            if closed_pull.base and (merge := closed_pull.extract_branches())
        ]
        for merge, base in sorted(merges, key=lambda pair: pair[0].merged_at):
            if (carried := branches.apply_later_merge(merge)) is not None:
                branches = carried
                branches_to_visit.append(base)
    return branches
