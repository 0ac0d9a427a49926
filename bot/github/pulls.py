"""The branches of pull requests, which only the API of pull requests shows.

https://docs.github.com/rest/pulls/pulls
"""

from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from itertools import islice
from operator import attrgetter

from bot.github.fields import Fields, objects
from bot.github.port import Call, Outcome
from bot.github.reader import ABSENT, good, repository_path, spoken
from bot.record.snapshots import Branches
from bot.vocabulary import InstallationId, Instant, IssueRef

MOST_BRANCHES = 10
"""Side branches whose pull requests are looked at for one change."""
Send = Callable[[Call], Awaitable[Outcome]]


@dataclass(frozen=True, slots=True)
class PullRead:
    """``base`` is ``None`` for the default branch, and ``head`` for a branch of a fork."""

    base: str | None
    head: str | None
    merged_at: Instant

    @property
    def branches(self) -> Branches:
        return Branches.named(self.base, self.head, self.merged_at)


def pull_from(found: Fields) -> PullRead | None:
    """``None`` if GitHub does not say which branch is the default one."""
    base = found.object("base") if found.has("base") else None
    home = base.object("repo") if base and base.has("repo") else None
    if base is None or home is None or not home.has("default_branch"):
        return None
    head = found.object("head")
    own = head.has("repo") and head.object("repo").number("id") == home.number("id")
    return PullRead(
        None if base.text("ref") == home.text("default_branch") else base.text("ref"),
        head.text("ref") if own else None,
        found.instant("merged_at") if found.has("merged_at") else Instant(0),
    )


async def branches_of(send: Send, installation: InstallationId, ref: IssueRef) -> Branches | None:
    """For a merged pull request, also where later merges have carried its change.

    ``None`` if GitHub does not show it. Raises Outage.
    """
    path, what = f"{repository_path(ref.repo)}/pulls", "a pull request"
    answer = spoken(await send(Call(installation, "GET", f"{path}/{ref.number}")), what)
    pull = None if answer.status in ABSENT else pull_from(Fields.of(good(answer, what).body, what))
    if pull is None:
        return None
    found, ahead = pull.branches, [pull.base] if pull.merged_at else []
    for branch in islice(ahead, MOST_BRANCHES):
        if not found.base:
            break
        query = (("state", "closed"), ("head", f"{ref.repo.owner}:{branch}"), ("per_page", "100"))
        answer = good(spoken(await send(Call(installation, "GET", path, query)), what), what)
        listed = filter(None, map(pull_from, objects(answer.body, what)))
        for one in sorted(listed, key=attrgetter("merged_at")):
            if (carried := found.carried_by(one.branches)) is not None:
                found = carried
                ahead.append(one.base)
    return found
