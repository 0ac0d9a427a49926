"""Warns if another installation of ecos has recently written with the user's account."""

import asyncio
from collections.abc import Iterable

from bot.basics.errors import Outage
from bot.basics.vocabulary import DAY, Instant, IssueRef
from bot.cli.scan.running import ScanClient
from bot.cli.scan.session import ScanSession
from bot.github import changes
from bot.github.objects import to_instant
from bot.github.own.attribution import parse_observed_text
from bot.orchestrator.say.wording import format_minute
from bot.record.snapshots import RepositorySnapshot
from bot.state.imports import make_scan_installation_id
from bot.system.clock import wall_clock

RECENT_WRITE_WINDOW_MS = 7 * DAY
MAX_CHECKED_REPOSITORIES = 10
"""The number of most recently changed repositories whose newest comments are searched for another installation."""


def warn_of_other_writer(reader: ScanClient, session: ScanSession, login: str) -> list[str]:
    """Return a warning if another installation of ecos recently wrote as ``login``, or if that could not be checked.

    The list is empty otherwise. The scan itself cannot tell this, since it skips the comments that it has
    read before.
    """
    writes, outage = asyncio.run(_find_sealed_comments(reader, _list_recently_changed_repositories(session), login))
    written_at, item = max(writes, key=lambda write: write[0], default=(Instant(0), None))
    if written_at < wall_clock() - RECENT_WRITE_WINDOW_MS:
        check_failed = f"Warning: ecos could not check whether another installation writes as @{login}"
        return [f"{check_failed}: {outage}. If one runs, stop it first."] if outage else []
    warning = (
        f"Warning: another installation of ecos wrote as @{login} in {item} at {format_minute(written_at)}. "
        "If it still runs, stop it "
        "first. Otherwise both may answer a command before one of them stands back."
    )
    return [warning]


def _list_recently_changed_repositories(session: ScanSession) -> list[RepositorySnapshot]:
    last_changes = dict.fromkeys(session.repos, Instant(0))
    for item in session.state.items.values():
        if item.id.repo in last_changes:
            last_changes[item.id.repo] = max(last_changes[item.id.repo], item.updated_at)
    most_recent = sorted(last_changes, key=last_changes.__getitem__, reverse=True)[:MAX_CHECKED_REPOSITORIES]
    return [session.state.repositories[repo].snapshot for repo in most_recent]


async def _find_sealed_comments(
    reader: ScanClient, repositories: Iterable[RepositorySnapshot], login: str
) -> tuple[list[tuple[Instant, IssueRef]], Outage | None]:
    """Return the time and item of each recent comment that ecos posted as ``login``, as its seal proves.

    The second value is the outage that cut the search short, if any.
    """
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
