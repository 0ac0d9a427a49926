"""``everywhere``: a script changes all repositories of an account under ``ecos up``, beside all-repos.

Each size runs twice. With GitHub's real limits, on a clock that skips idle time, it counts requests up to the last
merge. With no limits, in real time, it takes the time to the last pull request, as it does for the peer. That run also
shows the CPU time, the checks before the approval that got no answer, and the time until the merge's list appears.
"""

import asyncio
import json
import tempfile
from bisect import bisect_left
from collections import Counter, defaultdict
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from functools import partial
from itertools import chain
from pathlib import Path
from typing import Any

import uvloop

from benchmarks.harness import machine, peers
from benchmarks.harness.account import OWNER, Account, serve_account
from benchmarks.harness.process import python
from benchmarks.harness.report import Measures, Rows
from benchmarks.harness.size import Size
from benchmarks.servers.timed_ecos import UNPACED
from bot.basics.vocabulary import HOUR, Instant
from bot.github.limits import MINUTE, SECOND
from bot.github.pacer import READ_POINTS, WRITE_POINTS
from bot.lab.runs.lab import TOKEN
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.model.commits import tip
from bot.lab.sandbox.routes import route_of
from bot.system.child_process import ChildProcess
from bot.system.private_files import write_private_file

SENTENCE = "Name the licence in the README"
SCRIPT = ("sh", "-c", "echo 'Licence: MIT' >> README.md")
PROFILE = "licence"
SLOTS = 3
GLANCE_SECONDS = 0.2
DISK_SAMPLES = 10
Condition = Callable[[], object]


def run(size: Size) -> dict[str, Any]:
    rows = Rows()
    for count in size.changed_repositories * size.repetitions:
        measure = partial(_measure_in_new_account, size, count)
        if peers.all_repos():
            rows.add(f"all-repos, {count}", uvloop.run(measure(_measure_peer, has_limits=False)))
        rows.add(f"{count}, no limits", uvloop.run(measure(_measure_time, has_limits=False)))
        rows.add(f"{count}, real limits", uvloop.run(measure(_measure_cost, has_limits=True)))
    peer_rows = [f"all-repos, {count}" for count in size.changed_repositories]
    fewest, most = min(size.changed_repositories), max(size.changed_repositories)
    time_ratios = {
        f"ecos / all-repos, {count}": rows.ratio(f"{count}, no limits", f"all-repos, {count}", "last_pull_s")
        for count in size.changed_repositories
    }
    cpu_ratios = {
        f"{measure}, {most} / {fewest}": rows.ratio(f"{most}, no limits", f"{fewest}, no limits", measure)
        for measure in ("own_cpu_per_repository_s", "all_cpu_per_repository_s")
    }
    return {
        "name": "everywhere",
        "ecos": rows.table(row for row in rows.samples if row not in peer_rows),
        "peers": rows.table(peer_rows) or {"all-repos": peers.MISSING},
        "floor": {},
        "ratios": time_ratios | cpu_ratios,
    }


async def _measure_in_new_account(
    size: Size, count: int, measure: Callable[[Account], Awaitable[Measures]], *, has_limits: bool
) -> Measures:
    with tempfile.TemporaryDirectory(prefix="bench-", dir=size.folder) as folder:
        async with serve_account(Path(folder), count, has_limits=has_limits) as account:
            return await measure(account)


async def _measure_peer(account: Account) -> Measures:
    """Measure from before the clones, as for ecos."""
    settings = {"username": OWNER, "api_key": TOKEN, "base_url": account.github.api_url}
    config = {
        "output_dir": "clones",
        "source": "all_repos.source.github",
        "source_settings": {**settings, "private": True},
        "push": "all_repos.push.github_pull_request",
        "push_settings": settings,
    }
    write_private_file(account.home / "all-repos.json", json.dumps(config))
    host = account.github.url.removeprefix("http://")
    with (account.home / ".gitconfig").open("a", encoding="utf-8") as file:  # The simulator has no SSH.
        file.write(f'[url "http://{OWNER}:{TOKEN}@{host}/"]\ninsteadOf = git@{host}:\n')
    began_at = account.clock()
    fixer = Path(__file__).parent / "inputs/all_repos_fix.py"
    async with _start(account, [peers.all_repos(), "-I", fixer, SLOTS, *SCRIPT]) as peer:
        await _wait_for_pulls(account, account.repository_count, peer)
        await peer.wait()
    return {
        "last_pull_s": _compute_seconds_to_last_pull(account, began_at),
        "folder_mb": machine.folder_mb(account.home),
    }


async def _measure_time(account: Account) -> Measures:
    count = account.repository_count
    async with _run_ecos(account) as ecos:
        began_at = account.clock()
        own_cpu_before = machine.cpu_seconds(ecos.pid)
        children_cpu_before = machine.children_cpu_seconds(ecos.pid)
        async with _start_plan(account):
            first_issue_at = account.clock()
            await _wait_for_pulls(account, count, ecos)
        own_cpu = machine.cpu_seconds(ecos.pid) - own_cpu_before
        children_cpu = machine.children_cpu_seconds(ecos.pid) - children_cpu_before
        await _wait_for_review(account, ecos)
        merge_began_at = account.clock()
        async with _start_merge(account):
            listed_at = account.clock()
        return {
            "first_issue_s": (first_issue_at - began_at) / SECOND,
            "last_pull_s": _compute_seconds_to_last_pull(account, began_at),
            "own_cpu_s": own_cpu,
            "own_cpu_per_repository_s": own_cpu / count,
            "all_cpu_per_repository_s": (own_cpu + children_cpu) / count,
            "preflight_timeouts": _count_preflight_timeouts(account),
            "merge_list_s": (listed_at - merge_began_at) / SECOND,
        }


async def _measure_cost(account: Account) -> Measures:
    """Measure from the sentence to the last merge. Rate limits count from the first start of ecos."""
    count = account.repository_count
    async with _run_ecos(account) as ecos:
        began_at = account.clock()
        folder_sizes = []
        async with _start_plan(account):
            for sample in range(1, DISK_SAMPLES + 1):
                await _wait_for_pulls(account, count * sample // DISK_SAMPLES, ecos)
                folder_sizes.append(machine.folder_mb(account.home))
        await _wait_for_review(account, ecos)
        await _wait_a_minute(account, ecos)  # A person does not merge in the second of the last push.
        merge_began_at = account.clock()
        async with _start_merge(account) as merge:
            listed_at = account.clock()
            await _wait_for_merges(account, merge)
        merged_at = max(pull.closed_at or 0 for pull in account.list_pulls())
        await _wait_a_minute(account, ecos)  # The last merge's follow-up counts too.
        requests = account.list_requests(since=began_at)
        return {
            "last_pull_s": _compute_seconds_to_last_pull(account, began_at),
            "preflight_timeouts": _count_preflight_timeouts(account),
            "merge_list_s": (listed_at - merge_began_at) / SECOND,
            "lists_shown_again": _read_output(account).count("The list has changed"),
            "merge_s": (merged_at - merge_began_at) / SECOND,
            "memory_mb": machine.resident_mb(ecos.pid),
            "peak_folder_mb": max(folder_sizes),
            "clones": len([*account.home.rglob("git/objects")]),
            **_measure_limits(account.list_requests()),
            **{name: total / count for name, total in _count_requests(requests).most_common()},
        }


@asynccontextmanager
async def _run_ecos(account: Account) -> AsyncIterator[ChildProcess]:
    """Run ``ecos up``, and wait until it has read all repositories."""
    profiles = account.home / ".config/ecos/profiles.yml"
    profiles.parent.mkdir(parents=True)
    profiles.write_text(json.dumps({PROFILE: _build_profile()}), "utf-8")

    def is_at_rest() -> bool:
        # A rate limit may keep ecos quiet for up to a minute.
        since = account.clock() - (MINUTE if account.has_limits else 3 * SECOND)
        return "until you press" in _read_output(account) and not any(map(_is_counted, account.list_requests(since)))

    options = ("--yes", "--owner", OWNER, "--adopt", "--no-browser")
    async with _start(account, _build_command(account, "up", *options)) as ecos:
        await _wait_until(account, is_at_rest, ecos)
        with (account.home / ".local/state/ecos/data/ecosystem.yml").open("a", encoding="utf-8") as policy:
            policy.write("merge: true\n")
        yield ecos


def _build_profile() -> dict[str, object]:
    return {"command": SCRIPT, "script": True, "limits": {"slots": SLOTS}}


def _build_split(account: Account) -> list[str]:
    return _build_command(account, "split", SENTENCE, "--repository", "all", "--script", PROFILE, "--yes")


@asynccontextmanager
async def _start_plan(account: Account) -> AsyncIterator[None]:
    """Propose and approve the change, and enter the block once its first issue is filed."""
    with account.clock.hold():
        async with _start(account, _build_split(account)) as split:
            if await split.wait():
                raise RuntimeError(_read_output(account))
    async with _start(account, _build_command(account, "approve")) as approval:
        with account.clock.hold():
            await _wait_until(account, lambda: approval.returncode == 0 or account.list_items()[1:], approval)
        yield


def _count_preflight_timeouts(account: Account) -> int:
    """Count the warnings of the approval about checks that have not ended. One may name many repositories."""
    return _read_output(account).count("Not all was checked")


@asynccontextmanager
async def _start_merge(account: Account) -> AsyncIterator[ChildProcess]:
    """Ask for the merge, and enter the block once its list has all pull requests."""
    store = account.github.world.store
    master = account.list_items()[0].at
    plan = f"{store.full_name(store.repositories[master.repo])}#{master.number}"

    def is_listed() -> bool:
        return _read_output(account).count(" into main: ") >= account.repository_count

    async with AsyncExitStack() as running:
        with account.clock.hold():
            merge = await running.enter_async_context(_start(account, _build_command(account, "merge", plan, "--yes")))
            await _wait_until(account, is_listed, merge)
        yield merge


async def _wait_for_merges(account: Account, merge: ChildProcess) -> None:
    """Wait for the last merge, and fail unless each default branch then has the change once."""
    world = account.github.world
    await _wait_until(account, lambda: not any(pull.open for pull in account.list_pulls()), merge)
    assert not account.git.forbidden, account.git.forbidden
    with account.clock.hold():
        for repo in world.store.repositories:
            assert account.git.git.files(repo, tip(world.store, repo))["README.md"].count(b"MIT") == 1


def _build_command(account: Account, *arguments: str) -> list[str]:
    return python("timed_ecos", account.clock.path if account.has_limits else UNPACED, *arguments)


@asynccontextmanager
async def _start(account: Account, command: Sequence[object]) -> AsyncIterator[ChildProcess]:
    with account.home.with_name("output").open("ab") as output:
        process = ChildProcess(command, account.build_environment(), account.home, output=output, errors=output)
        await process.start()
    try:
        yield process
    finally:
        await process.stop(grace=10)


def _read_output(account: Account) -> str:
    return account.home.with_name("output").read_text("utf-8", "replace")


async def _wait_until(account: Account, condition: Condition, process: ChildProcess) -> None:
    """Wait for ``condition``. Fail if ``process`` ends first, or no item changes for longer than a limit explains."""
    began_at = account.clock()
    patience = 5 * MINUTE + (HOUR if account.has_limits else 0)
    while not condition():
        changed_at = max([began_at, *(item.updated_at for item in account.list_items())])
        if process.returncode is not None or account.clock() > changed_at + patience:
            raise RuntimeError(f"the plan stopped: {_read_output(account)[-3_000:]}")
        await asyncio.sleep(GLANCE_SECONDS)


async def _wait_for_pulls(account: Account, count: int, process: ChildProcess) -> None:
    await _wait_until(account, lambda: len(account.list_pulls()) >= count, process)


async def _wait_for_review(account: Account, ecos: ChildProcess) -> None:
    await _wait_until(account, lambda: "waits for your review" in _read_output(account), ecos)


async def _wait_a_minute(account: Account, ecos: ChildProcess) -> None:
    end = account.clock() + MINUTE
    await _wait_until(account, lambda: account.clock() >= end, ecos)


def _compute_seconds_to_last_pull(account: Account, began_at: Instant) -> float:
    openings = (
        request for request in account.list_requests() if _is_write(request) and request.path.endswith("/pulls")
    )
    return (max(request.at for request in openings) - began_at) / SECOND


def _count_requests(requests: list[Requested]) -> Counter[str]:
    """Count the requests that GitHub counts: all, the writes among them, and each kind."""
    counts = Counter[str]()
    for request in filter(_is_counted, requests):
        counts["counted_per_repository"] += 1
        counts["writes_per_repository"] += _is_write(request)
        counts[_name_endpoint(request)] += 1
    return counts


def _name_endpoint(request: Requested) -> str:
    found = route_of(request.method, request.path)
    path = found[0].path if found else request.path
    return f"{request.method} {path.removeprefix('/repos/{owner}/')}"


def _measure_limits(requests: list[Requested]) -> Measures:
    """Count the refusals, and the most that any minute or hour has of what GitHub limits."""
    points = defaultdict[str, list[Instant]](list)
    for request in requests:
        points[_name_endpoint(request)] += [request.at] * (WRITE_POINTS if _is_write(request) else READ_POINTS)
    created = [request.at for request in requests if _creates_content(request)]
    return {
        "refused": sum(map(_is_refused, requests)),
        "most_counted_per_hour": _count_busiest([request.at for request in filter(_is_counted, requests)], HOUR),
        "most_points_per_minute": _count_busiest(sorted(chain(*points.values())), MINUTE),
        "most_points_per_minute_and_endpoint": max(_count_busiest(times, MINUTE) for times in points.values()),
        "most_created_per_minute": _count_busiest(created, MINUTE),
        "most_created_per_hour": _count_busiest(created, HOUR),
    }


def _count_busiest(times: list[Instant], window_ms: int) -> int:
    return max(bisect_left(times, start + window_ms) - index for index, start in enumerate(times))


def _is_counted(request: Requested) -> bool:
    return request.status != 304 and request.path != "/rate_limit"


def _is_write(request: Requested) -> bool:
    return request.effect is not None if request.path == "/graphql" else request.method != "GET"


def _is_refused(request: Requested) -> bool:
    """Return whether GitHub refused ``request``. New content that "was submitted too quickly" gets 422."""
    return request.status in (403, 429) or (request.status == 422 and _creates_content(request))


def _creates_content(request: Requested) -> bool:
    found = route_of(request.method, request.path)
    return found is not None and found[0].creates
