"""Warns if another installation of ecos has recently written with the user's account."""

import asyncio
from collections.abc import Iterable

from bot.cli.scan.running import Reader
from bot.cli.scan.session import Session
from bot.errors import Outage
from bot.github import changes
from bot.github.objects import to_instant
from bot.github.own.attribution import parse_observed_text
from bot.orchestrator.say.wording import format_minute
from bot.record.snapshots import RepositorySnapshot
from bot.state.imports import make_scan_installation_id
from bot.system.clock import wall_clock
from bot.vocabulary import DAY, Instant, IssueRef

RECENT = 7 * DAY
MOST_REPOSITORIES = 10
"""The newest comments are read in this many repositories, those that changed last."""


def warn_of_other_writer(reader: Reader, session: Session, login: str) -> list[str]:
    """Return the warning, if there is one. The scan cannot tell: it skips the comments that it has read before."""
    writes, outage = asyncio.run(_find_writes(reader, _list_busy_repositories(session), login))
    at, item = max(writes, key=lambda write: write[0], default=(Instant(0), None))
    if at < wall_clock() - RECENT:
        doubt = f"Warning: ecos could not check whether another installation writes as @{login}"
        return [f"{doubt}: {outage}. If one runs, stop it first."] if outage else []
    warning = (
        f"Warning: another installation of ecos wrote as @{login} in {item} at {format_minute(at)}. If it still runs, stop it "
        "first. Otherwise both may answer a command before one of them stands back."
    )
    return [warning]


def _list_busy_repositories(session: Session) -> list[RepositorySnapshot]:
    changed = dict.fromkeys(session.repos, Instant(0))
    for item in session.state.items.values():
        if item.id.repo in changed:
            changed[item.id.repo] = max(changed[item.id.repo], item.updated_at)
    busiest = sorted(changed, key=changed.__getitem__, reverse=True)[:MOST_REPOSITORIES]
    return [session.state.repositories[repo].snapshot for repo in busiest]


async def _find_writes(
    reader: Reader, repositories: Iterable[RepositorySnapshot], login: str
) -> tuple[list[tuple[Instant, IssueRef]], Outage | None]:
    """Find when and where ``login`` has sealed comments. Also return the outage that cut the search short, if any."""
    writes = []
    async with reader.connect(attributed=False) as github:
        try:
            for repo in repositories:
                call = changes.COMMENTS.build_call(make_scan_installation_id(repo.owner), repo.name)
                answer = await github.send(call)
                for comment in changes.COMMENTS.parse_page(answer):
                    text = parse_observed_text(comment.json)
                    author = comment.json.get("user") or {}
                    if text and text.seal and text.seal.is_intact and author.get("login") == login:
                        writes.append((to_instant(comment.read.updated_at), text.item))
        except Outage as outage:
            return writes, outage
    return writes, None
