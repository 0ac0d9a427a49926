"""Client, tokens and reader against the sandbox over real HTTP."""

import asyncio
import os
from collections.abc import Awaitable, Callable
from copy import replace

import pytest

from bot.basics.persistent_map import Map
from bot.basics.vocabulary import (
    DAY,
    Duration,
    InstallationId,
    IssueRef,
    ItemKind,
    Permission,
    RepoName,
    UserId,
    Visibility,
)
from bot.github.app_auth import AppAuth, load_private_key
from bot.github.client import HttpGitHub
from bot.github.limits import is_rate_limited, read_retry_time
from bot.github.port import NOT_MODIFIED_HEADER, Call, GitHubAnswer, NoAnswer, Outcome
from bot.github.reader import (
    build_app_call,
    build_bot_user_call,
    build_installation_repositories_call,
    build_installations_call,
    build_item_call,
    build_next_page_call,
    build_permission_call,
    build_repository_call,
    build_repository_installation_call,
    read_app,
    read_installation,
    read_installations,
    read_item,
    read_permission,
    read_repositories,
    read_repository,
    read_user,
)
from bot.lab.sandbox import shell
from bot.lab.sandbox.faults import ErrorStatus, Fault, FaultSchedule, LateWrite, Rule, TimeoutAfter, TimeoutBefore
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.stories.story import parse_story
from bot.lab.sandbox.world import World
from tests.conformance.github_schema import GitHubSchema
from tests.conformance.observer import GitHubObserver
from tests.github.app import Clock
from tests.lab.sandbox.client import APP_ID, START, private_key, world_from
from tests.lab.sandbox.conftest import SMALL

pytestmark = pytest.mark.slow

WAZAA = RepoName("gerivdb", "WAZAA")
PLAN = IssueRef(WAZAA, 29)


def in_the_sandbox(play: Callable[[HttpGitHub, World], Awaitable[None]], fault: Fault | None = None) -> World:
    """Play with the bot's clock standing at the story's start; a fault meets the first comment."""
    data = os.environ.get("ECOS_CONFORMANCE_DATA")
    observer = GitHubObserver(GitHubSchema.load(data)) if data else None
    rules = (Rule(fault, path="/comments$"),) if fault else ()
    world = world_from(parse_story(SMALL, "small.yml"), observer, FaultSchedule(rules))

    async def run() -> None:
        auth = AppAuth(str(APP_ID), load_private_key(private_key()), Clock(START))
        async with (
            shell.running(world, None, None, Clock(START)) as box,
            HttpGitHub(box.api_url, auth, timeout=DAY / 1000) as github,
        ):
            box.silence = 0.0
            await play(github, world)

    asyncio.run(run())
    return world


async def home(github: HttpGitHub) -> InstallationId:
    [found] = read_installations(await github.send(build_installations_call()))
    return found.id


def comment(installation: InstallationId) -> Call:
    path = "/repos/gerivdb/WAZAA/issues/29/comments"
    return Call(installation, "POST", path, body={"body": "hello"})


def created(world: World) -> int:
    effects = [entry.effect for entry in world.journal if isinstance(entry, Requested)]
    return sum(1 for effect in effects if effect and effect.kind == "comment-created")


def test_app_reads_its_identity_bot_user_installation_and_repositories() -> None:
    async def play(github: HttpGitHub, world: World) -> None:
        app = read_app(await github.send(build_app_call()))
        assert (app.id, app.slug) == (APP_ID, "ecos")
        here = await home(github)
        user = read_user(await github.send(build_bot_user_call(here, app.slug)))
        assert user is not None
        assert (user.login, user.bot) == ("ecos[bot]", True)
        listing = build_installation_repositories_call(here)
        outcome = await github.send(listing)
        assert {str(found.name) for found in read_repositories(outcome)} >= {str(WAZAA)}
        assert build_next_page_call(listing, outcome) is None
        where = read_installation(await github.send(build_repository_installation_call(WAZAA)))
        assert where is not None
        assert where.id == here
        abroad = RepoName("elsewhere", "Open")
        assert read_installation(await github.send(build_repository_installation_call(abroad))) is None

    in_the_sandbox(play)


def test_pages_are_followed_to_the_last() -> None:
    async def play(github: HttpGitHub, world: World) -> None:
        here = await home(github)
        call: Call | None = Call(here, "GET", "/installation/repositories", (("per_page", "1"),))
        names = []
        while call is not None:
            outcome = await github.send(call)
            names += [found.name.name for found in read_repositories(outcome)]
            call = build_next_page_call(call, outcome)
        assert sorted(names) == ["Inner", "Vault", "WAZAA"]

    in_the_sandbox(play)


def test_items_and_repositories_are_read() -> None:
    async def play(github: HttpGitHub, world: World) -> None:
        here = await home(github)
        issue = read_item(await github.send(build_item_call(here, PLAN)))
        assert issue is not None
        assert (issue.repository, issue.number, issue.kind) == (WAZAA, 29, ItemKind.ISSUE)
        assert (issue.title, issue.body) == ("The plan", "The plan of all.")
        pull = read_item(await github.send(build_item_call(here, IssueRef(WAZAA, 30))))
        assert pull is not None
        assert pull.kind is ItemKind.PULL_REQUEST
        inner = read_repository(await github.send(build_repository_call(here, RepoName("GERIVDB", "inner"))))
        assert inner is not None
        assert (inner.visibility, inner.name) == (Visibility.INTERNAL, RepoName("gerivdb", "Inner"))
        for hidden in (RepoName("elsewhere", "Closed"), RepoName("..", "..")):
            assert read_repository(await github.send(build_repository_call(here, hidden))) is None
            assert read_item(await github.send(build_item_call(here, IssueRef(hidden, 1)))) is None
        assert read_item(await github.send(build_item_call(here, IssueRef(WAZAA, 999)))) is None

    in_the_sandbox(play)


@pytest.mark.parametrize(
    ("login", "expected"),
    [
        ("anna", Permission.ADMIN),
        ("tom", Permission.TRIAGE),
        ("rita", Permission.READ),
        ("nobody-at-all", Permission.NONE),
    ],
)
def test_repository_permission_of_each_user_is_read(login: str, expected: Permission) -> None:
    async def play(github: HttpGitHub, world: World) -> None:
        here = await home(github)
        user = read_user(await github.send(Call(here, "GET", f"/users/{login}")))
        outcome = await github.send(build_permission_call(here, WAZAA, login))
        assert read_permission(outcome, user.id if user else UserId(1)) is expected
        assert read_permission(outcome, UserId(999_999)) is Permission.NONE

    in_the_sandbox(play)


def test_issue_is_served_from_the_etag_cache_until_it_changes() -> None:
    async def play(github: HttpGitHub, world: World) -> None:
        here = await home(github)
        first = await github.send(build_item_call(here, PLAN))
        again = await github.send(build_item_call(here, PLAN))
        assert isinstance(again, GitHubAnswer)
        assert again.headers.get(NOT_MODIFIED_HEADER) == "1"
        assert read_item(again) == read_item(first)
        await github.send(comment(here))
        changed = await github.send(build_item_call(here, PLAN))
        assert isinstance(changed, GitHubAnswer)
        assert NOT_MODIFIED_HEADER not in changed.headers

    in_the_sandbox(play)


def test_revoked_installation_token_is_replaced() -> None:
    async def play(github: HttpGitHub, world: World) -> None:
        here = await home(github)
        assert read_item(await github.send(build_item_call(here, PLAN)))
        world.store = replace(world.store, tokens=Map())
        assert read_item(await github.send(build_item_call(here, PLAN)))

    world = in_the_sandbox(play)
    asked = [entry for entry in world.journal if isinstance(entry, Requested)]
    assert sum(entry.path.endswith("/access_tokens") for entry in asked) == 2


def silence(fault: Fault) -> tuple[Outcome, World]:
    heard: list[Outcome] = []

    async def play(github: HttpGitHub, world: World) -> None:
        heard.append(await github.send(comment(await home(github))))

    world = in_the_sandbox(play, fault)
    return heard[0], world


@pytest.mark.parametrize(
    ("fault", "comments"), [(TimeoutBefore(), 0), (TimeoutAfter(), 1), (LateWrite(Duration(5_000)), 0)]
)
def test_timed_out_write_is_reported_as_sent_and_not_retried(fault: Fault, comments: int) -> None:
    outcome, world = silence(fault)
    assert isinstance(outcome, NoAnswer)
    assert outcome.sent
    posts = [e for e in world.journal if isinstance(e, Requested) and e.path.endswith("/comments")]
    assert len(posts) == 1
    assert created(world) == comments


@pytest.mark.parametrize("code", [500, 502, 503])
def test_5xx_response_to_a_write_is_returned_without_a_retry(code: int) -> None:
    outcome, world = silence(ErrorStatus(code))
    assert isinstance(outcome, GitHubAnswer)
    assert outcome.status == code
    assert created(world) == 0


def test_secondary_rate_limit_end_is_read_from_retry_after() -> None:
    outcome, _ = silence(ErrorStatus(429, retry_after_s=30))
    assert isinstance(outcome, GitHubAnswer)
    assert is_rate_limited(outcome)
    assert read_retry_time(outcome, START) == START + 30_000
