"""Times what only reads: commands, comments and pages. Each follows a change, so that no cache has its answer."""

import asyncio
import re
import sys
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager
from itertools import count

import httpx2

from benchmarks.everyday.installation import Subjects
from benchmarks.everyday.user import PATIENCE_SECONDS, User
from benchmarks.harness.process import Process, free_port, python
from benchmarks.inputs.busy_tracker import OWNER
from bot.lab.sandbox import acts

COMMAND_PEER = "Python with one request to a bare server"
PAGE_PEER = "a bare page of Starlette and Jinja"
PEER_CODE = """
import http.client, sys
connection = http.client.HTTPConnection(sys.argv[1])
connection.request("GET", "/")
connection.getresponse().read()
"""
OUTDATED_SECONDS = 4.2
"""For so long after a change, a large installation may serve a page's last result."""
RELOAD_SECONDS = 0.1
_TITLE_PATTERN = re.compile(r"Gift cards, take \d+")
_takes = count(1)


def list_commands(subjects: Subjects) -> dict[str, tuple[object, ...]]:
    return {
        "status": ("status",),
        "status PLAN": ("status", subjects.plan),
        "ready": ("ready",),
        "ready PLAN": ("ready", subjects.plan),
        "brief": ("brief",),
        "why ITEM": ("why", subjects.issue),
        "graph PLAN": ("graph", subjects.plan),
        "plan PLAN": ("plan", subjects.delivered_plan),
    }


def list_pages(subjects: Subjects) -> dict[str, str]:
    plan = f"/masters/{subjects.plan.path}"
    return {
        "home": "/",
        "plan as a tree": plan,
        "plan as a board": f"{plan}?view=board",
        "plan as a graph": f"{plan}?view=graph",
        "issue": f"/issues/{subjects.issue.path}",
        "review": f"/review/{subjects.delivered_plan.path}",
        "search": "/search?q=gift+cards",
        "activity": "/activity",
        "runs": "/runs",
        "map": "/map",
    }


async def time_commands(user: User, rounds: int) -> None:
    """Time the commands beside the bot if it runs, and else without it."""
    suffix = "" if user.bot else ", no bot"
    commands = list_commands(user.installation.subjects)
    if not user.bot:
        del commands["ready"], commands["ready PLAN"]  # They need the bot.
    with _serve_peer() as peer:
        for _ in range(rounds):
            for name, arguments in commands.items():
                if user.bot:
                    await change_titles(user)
                await user.type(f"ecos {name}{suffix}", *arguments)
                await user.run(COMMAND_PEER, [sys.executable, "-c", PEER_CODE, peer])


async def time_comments(user: User, rounds: int) -> None:
    subjects = user.installation.subjects
    places = dict.fromkeys(("status", "ready", "graph"), subjects.plan)
    places |= {"why": subjects.issue, "plan": subjects.delivered_plan}
    for _ in range(rounds):
        for name, place in places.items():
            await change_titles(user)
            await user.comment(f"/ecos {name}", place, f"/ecos {name}")


async def time_pages(user: User, rounds: int) -> None:
    """Time each page until it shows the new titles, or none. A first round loads the templates, and does not count."""
    pages = list_pages(user.installation.subjects)
    async with _open_dashboard(user) as client:
        with _serve_peer() as peer:
            for path in (*pages.values(), f"http://{peer}"):
                await _fetch(client, path)
            for _ in range(rounds):
                title = await change_titles(user)
                await asyncio.sleep(OUTDATED_SECONDS)
                for name, path in pages.items():
                    await user.wait_for_rest()
                    with user.measure(f"page: {name}"):
                        await _reload_until_current(client, path, title)
                    with user.measure(PAGE_PEER):
                        await _fetch(client, f"http://{peer}")


async def change_titles(user: User) -> str:
    """Give all subjects a new title, and return it."""
    subjects = user.installation.subjects
    title = f"Gift cards, take {next(_takes)}"
    for place in (subjects.plan, subjects.issue, subjects.delivered_plan):
        user.act(acts.EditIssue(OWNER, place.repo_name, place.number, title=title))
    await user.wait_for_rest()
    return title


async def _reload_until_current(client: httpx2.AsyncClient, path: str, title: str) -> None:
    async with asyncio.timeout(PATIENCE_SECONDS):
        while True:
            shown_titles = _TITLE_PATTERN.findall(await _fetch(client, path))
            if title in shown_titles or not shown_titles:
                return
            await asyncio.sleep(RELOAD_SECONDS)


async def _fetch(client: httpx2.AsyncClient, path: str) -> str:
    return (await client.get(path)).raise_for_status().text


@asynccontextmanager
async def _open_dashboard(user: User) -> AsyncIterator[httpx2.AsyncClient]:
    """Sign in as the operator."""
    (address,) = re.findall(r"http://\S+key=\w+", await user.type(None, "status", "--dashboard"))
    async with httpx2.AsyncClient(timeout=PATIENCE_SECONDS, trust_env=False, follow_redirects=True) as client:
        client.base_url = (await client.get(address)).raise_for_status().url
        yield client


@contextmanager
def _serve_peer() -> Iterator[str]:
    port = free_port()
    with Process(python("bare_page", port), core=None):
        yield f"127.0.0.1:{port}"
