"""The branches of pull requests, which only the API of pull requests shows.

https://docs.github.com/rest/pulls/pulls
"""

from collections.abc import Awaitable, Callable
from itertools import islice

from bot.github.objects import Pull
from bot.github.port import Call, Outcome
from bot.github.reader import if_present, parsed, repository_path
from bot.record.snapshots import Branches
from bot.vocabulary import InstallationId, IssueRef

MOST_BRANCHES = 10
"""Side branches whose pull requests are looked at for one change."""
Send = Callable[[Call], Awaitable[Outcome]]


async def branches_of(send: Send, installation: InstallationId, ref: IssueRef) -> Branches | None:
    """For a merged pull request, also where later merges have carried its change.

    ``None`` if GitHub does not show it. Raises Outage.
    """
    path = f"{repository_path(ref.repo)}/pulls"
    what = "a pull request"
    pull = if_present(await send(Call(installation, "GET", f"{path}/{ref.number}")), Pull, what)
    if pull is None or pull.base is None or (branches := pull.branches()) is None:
        return None
    ahead = [pull.base.ref] if pull.merged_at else []
    for branch in islice(ahead, MOST_BRANCHES):
        if not branches.base:
            break
        query = (("state", "closed"), ("head", f"{ref.repo.owner}:{branch}"), ("per_page", "100"))
        closed = parsed(await send(Call(installation, "GET", path, query)), list[Pull], what)
        merges = [(merge, p.base.ref) for p in closed if p.base and (merge := p.branches())]
        for merge, base in sorted(merges, key=lambda pair: pair[0].merged_at):
            if (carried := branches.apply_later_merge(merge)) is not None:
                branches = carried
                ahead.append(base)
    return branches
