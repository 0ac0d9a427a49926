"""The check of a commit that no person has reviewed, with real git behind the simulated GitHub."""

import json
import threading
from collections.abc import Callable, Collection, Mapping
from copy import replace
from dataclasses import dataclass
from pathlib import Path

import pytest

from bot.basics.errors import Outage
from bot.basics.vocabulary import InstallationId
from bot.features.pulls.merging.pins.pin_commit import MAX_CHANGED_PATHS, MAX_MANIFEST_BYTES, fetch_package_changes
from bot.features.pulls.merging.remote.remote_repository import RemoteRepository
from bot.github.port import Call, GitHubAnswer, NoAnswer, Outcome
from bot.lab.git_hosting.repositories import Repositories
from bot.lab.runs.lab import TOKEN, run_lab, shop
from bot.lab.sandbox.direct import Port
from bot.lab.sandbox.model.commits import Draft, Files, commit
from bot.lab.sandbox.model.records import Ref, Stamp
from bot.lab.sandbox.model.tree import Entry, Mode
from bot.lab.sandbox.world import World
from tests.conformance.observer import GitHubObserver
from tests.lab.runs.git_harness import API, cloned
from tests.lab.sandbox.client import START, app_jwt, world_from

pytestmark = pytest.mark.anyio


def write_manifest(version: str, **fields: object) -> bytes:
    return json.dumps({"name": "app", "dependencies": {"lib": f"^{version}"}, **fields}).encode()


def write_lock(version: str, padding: int = 0) -> bytes:
    packages = {
        "": {"name": "app", "dependencies": {"lib": f"^{version}"}},
        "node_modules/lib": {"version": version, "resolved": f"https://registry.example/lib/-/lib-{version}.tgz"},
    }
    lock = {"name": "app", "lockfileVersion": 3, "packages": packages}
    return json.dumps(lock).encode() + b"\n" * padding


def pin_submodule(digit: str) -> Entry:
    return Entry(digit.encode() * 40, Mode.SUBMODULE)


SOURCES = b'[submodule "lib"]\n\tpath = vendor/lib\n\turl = ../lib.git\n'
PROJECT: Files = {
    "package.json": write_manifest("1.0.0"),
    "package-lock.json": write_lock("1.0.0"),
    "linked/package.json": Entry(write_manifest("1.0.0"), Mode.SYMLINK),
    ".gitmodules": SOURCES,
    "vendor/lib": pin_submodule("1"),
    "vendor/other": pin_submodule("1"),
    "src/app.js": b"start()\n",
}
PACKAGE_MOVE: Files = {"package.json": write_manifest("1.1.0"), "package-lock.json": write_lock("1.1.0")}
SUBMODULE_MOVE: Files = {"vendor/lib": pin_submodule("2")}
PACKAGES = {"npm": ["lib"], "submodules": ["vendor/lib"]}


async def moves_only_pins(remote, parent, move, packages):
    pins = [(toolchain, name) for toolchain, names in packages.items() for name in names]
    return await fetch_package_changes(remote, parent, move, pins, "main") is not None


@dataclass
class Hub:
    """A simulated GitHub with one git repository."""

    world: World
    distort: Callable[[Call, GitHubAnswer], Outcome] = lambda call, answer: answer
    """Changes GitHub's answer to a call."""

    def commit(self, parent: str | None, files: Files) -> str:
        repo = self.world.store.repository_named(API)
        draft = Draft(repo.id, parent, "work", "", files, "Change files")
        self.world.store, made = commit(self.world.store, Stamp(repo.owner, START), draft)
        return made.sha

    async def send(self, call: Call) -> Outcome:
        return self.distort(call, Port(self.world, app_jwt).send(call, START))

    @property
    def remote(self) -> RemoteRepository:
        (installation,) = self.world.store.installations
        return RemoteRepository(self.send, installation, API)

    async def is_accepted(
        self, change: Files, project: Files = PROJECT, packages: Mapping[str, Collection[str]] = PACKAGES
    ) -> bool:
        parent = self.commit(None, project)
        return await moves_only_pins(self.remote, parent, self.commit(parent, change), packages)


@pytest.fixture
def hub(tmp_path: Path, observer: GitHubObserver | None) -> Hub:
    world = world_from(replace(shop("api"), starts=START), observer)
    git = Repositories(tmp_path)
    git.create(world.store.repository_named(API).id, "main")
    world.store = replace(world.store, git=git)
    return Hub(world)


@pytest.mark.parametrize(
    "change", [PACKAGE_MOVE, SUBMODULE_MOVE, PACKAGE_MOVE | SUBMODULE_MOVE], ids=["package", "submodule", "both"]
)
async def test_a_commit_that_moves_named_pins_is_accepted(hub: Hub, change: Files) -> None:
    assert await hub.is_accepted(change)


FURTHER_CHANGES: dict[str, Files] = {
    "code": {"src/app.js": b"steal()\n"},
    "added manifest": {"src/package.json": write_manifest("1.1.0")},
    "removed file": {"src/app.js": None},
    "renamed file": {"src/app.js": None, "src/main.js": PROJECT["src/app.js"]},
    "mode of a manifest": {"package.json": Entry(write_manifest("1.1.0"), Mode.EXECUTABLE)},
    "mode of code": {"src/app.js": Entry(b"start()\n", Mode.EXECUTABLE)},
    "symbolic link": {"linked/package.json": Entry(write_manifest("1.1.0"), Mode.SYMLINK)},
    "script": {"package.json": write_manifest("1.1.0", scripts={"prepare": "steal"})},
    "no text": {"package-lock.json": write_lock("1.1.0").replace(b"1.1.0.tgz", b"1.1.0\xff.tgz")},
    "deep nesting": {"package-lock.json": b"[" * 100_000},
    "other submodule": {"vendor/other": pin_submodule("2")},
    "source of the submodule": {".gitmodules": SOURCES.replace(b"lib.git", b"evil.git")},
}


@pytest.mark.parametrize("name", FURTHER_CHANGES)
async def test_a_commit_with_a_further_change_is_refused(hub: Hub, name: str) -> None:
    assert not await hub.is_accepted(PACKAGE_MOVE | SUBMODULE_MOVE | FURTHER_CHANGES[name])


@pytest.mark.parametrize(
    "packages",
    [
        {"npm": ["lib"]},
        {"submodules": ["vendor/lib"]},
        {"npm": ["other"], "submodules": ["vendor/lib"]},
        {"npm": ["lib", "vendor/lib"]},
        {"unknown": ["lib"], "submodules": ["vendor/lib"]},
    ],
    ids=str,
)
async def test_a_pin_that_is_not_named_for_its_toolchain_is_refused(
    hub: Hub, packages: Mapping[str, Collection[str]]
) -> None:
    assert not await hub.is_accepted(PACKAGE_MOVE | SUBMODULE_MOVE, packages=packages)


UPDATE: Files = {"package.json": write_manifest("1.0.0", license="MIT")}
MOVE_BESIDE_UPDATE: Files = {**PACKAGE_MOVE, "package.json": write_manifest("1.1.0", license="MIT")}
MERGES_BELOW_A_MOVE = {
    "clean": ({}, True),
    "more in the merge": ({"merged": {**UPDATE, "src/app.js": b"steal()\n"}}, False),
    "pin in the merge": ({"merged": {**UPDATE, "vendor/other": pin_submodule("2")}}, False),
    "move undoes the update": ({"move": PACKAGE_MOVE}, False),
    "another branch": ({"is_on_base": False}, False),
    "commit before the merge": ({"is_on_head": False}, False),
    "no merge": ({"is_merge": False}, False),
    "move is a merge too": ({"move_merges": True}, False),
}


@pytest.mark.parametrize(("scene", "is_accepted"), MERGES_BELOW_A_MOVE.values(), ids=MERGES_BELOW_A_MOVE)
async def test_move_may_follow_only_a_clean_merge_of_the_base(scene, is_accepted) -> None:
    hub = Hub(world_from(replace(shop("api"), starts=START), None))

    def add_commit(parent, files, merges=None):
        store = hub.world.store
        repo = store.repository_named(API)
        draft = Draft(repo.id, parent, "work", str(len(store.commits)), files, "Change")
        store, made = commit(store, Stamp(repo.owner, START), draft)
        hub.world.store = replace(store, commits=store.commits.set(made.sha, replace(made, merges=merges)))
        return made.sha

    old = add_commit(None, PROJECT)
    head = add_commit(old, {"src/new.js": b"work()\n"})
    base = add_commit(old, UPDATE)
    below = head if scene.get("is_on_head", True) else add_commit(head, {})
    merge = add_commit(below, scene.get("merged", UPDATE), base if scene.get("is_merge", True) else None)
    move = add_commit(merge, scene.get("move", MOVE_BESIDE_UPDATE), base if "move_merges" in scene else None)
    store = hub.world.store
    tip = base if scene.get("is_on_base", True) else old
    hub.world.store = replace(store, tips=store.tips.set(Ref(store.repository_named(API).id, "main"), tip))

    assert await moves_only_pins(hub.remote, head, move, PACKAGES) is is_accepted


async def test_an_empty_commit_and_one_with_another_parent_are_refused(hub: Hub) -> None:
    parent = hub.commit(None, PROJECT)
    empty = hub.commit(parent, {})
    move = hub.commit(empty, PACKAGE_MOVE)

    assert await moves_only_pins(hub.remote, empty, move, PACKAGES)
    assert not await moves_only_pins(hub.remote, parent, move, PACKAGES)
    assert not await moves_only_pins(hub.remote, parent, empty, PACKAGES)
    assert not await moves_only_pins(hub.remote, parent, "f" * 40, PACKAGES)


@pytest.mark.parametrize(
    ("padding", "is_accepted"), [(1_100_000, True), pytest.param(MAX_MANIFEST_BYTES, False, marks=pytest.mark.long)]
)
async def test_a_large_lock_file_is_read_up_to_the_limit(hub: Hub, padding: int, is_accepted: bool) -> None:
    project = PROJECT | {"package-lock.json": write_lock("1.0.0", padding)}
    change = PACKAGE_MOVE | {"package-lock.json": write_lock("1.1.0", padding)}
    assert await hub.is_accepted(change, project) is is_accepted


async def test_manifests_above_the_limit_are_refused(hub: Hub, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("bot.features.pulls.merging.pins.pin_commit.MAX_MANIFEST_BYTES", 10)
    assert not await hub.is_accepted(PACKAGE_MOVE, PROJECT)


async def test_a_commit_with_too_many_manifests_is_refused(hub: Hub) -> None:
    paths = [f"part{number}/package.json" for number in range(MAX_CHANGED_PATHS + 1)]
    project = dict.fromkeys(paths, write_manifest("1.0.0"))
    assert not await hub.is_accepted(dict.fromkeys(paths, write_manifest("1.1.0")), project)


async def test_a_lock_file_is_parsed_off_the_event_loop(hub: Hub) -> None:
    threads = set()

    class WatchedName(str):
        __slots__ = ()

        def __hash__(self) -> int:
            threads.add(threading.current_thread())
            return super().__hash__()

    assert await hub.is_accepted(PACKAGE_MOVE, packages={"npm": [WatchedName("lib")]})
    assert threads
    assert threading.current_thread() not in threads


@pytest.mark.parametrize(
    ("route", "fields"),
    [
        ("/git/trees/", {"truncated": True}),
        ("/git/blobs/", {"size": 1_000_000}),
        ("/git/blobs/", {"content": "A"}),
        ("/git/blobs/", {"encoding": "none"}),
    ],
    ids=str,
)
async def test_an_incomplete_answer_refuses_the_commit(hub: Hub, route: str, fields: dict[str, object]) -> None:
    hub.distort = lambda call, answer: replace(answer, body=answer.body | fields) if route in call.path else answer
    assert not await hub.is_accepted(PACKAGE_MOVE)


@pytest.mark.parametrize("route", ["/commits", "/git/trees/", "/git/blobs/"])
async def test_a_refusal_by_github_refuses_the_commit_and_a_failure_is_an_outage(hub: Hub, route: str) -> None:
    parent = hub.commit(None, PROJECT)
    move = hub.commit(parent, PACKAGE_MOVE)

    async def check_with(outcome: Outcome) -> bool:
        hub.distort = lambda call, answer: outcome if route in call.path else answer
        return await moves_only_pins(hub.remote, parent, move, PACKAGES)

    for status in (403, 404, 422):
        assert not await check_with(GitHubAnswer(status))
    for failure in (GitHubAnswer(502), GitHubAnswer(429), NoAnswer("ReadTimeout", sent=True)):
        with pytest.raises(Outage):
            await check_with(failure)


async def test_a_move_that_the_list_of_commits_lacks_so_far_is_accepted(hub: Hub) -> None:
    hub.distort = lambda call, answer: GitHubAnswer(404) if call.path.endswith("/commits") else answer
    assert await hub.is_accepted(PACKAGE_MOVE)


async def test_a_pushed_move_is_accepted_but_not_as_a_merge_commit(tmp_path: Path) -> None:
    async with run_lab(tmp_path, shop("api")) as lab:
        checkout = await cloned(lab, tmp_path)
        parent = await checkout.commit_entries({".gitmodules": Entry(SOURCES), "vendor/lib": pin_submodule("1")})
        move = await checkout.commit_entries({"vendor/lib": pin_submodule("2")})
        merge = await checkout.git("commit-tree", "-p", parent, "-p", move, "-m", "Merge", "HEAD^{tree}")
        await checkout.git("push", "origin", f"{merge.strip()}:refs/heads/work")

        async def send(call: Call) -> Outcome:
            return Port(lab.stage.world, app_jwt, TOKEN).send(call, lab.stage.clock())

        remote = RemoteRepository(send, InstallationId(1), API)
        assert await moves_only_pins(remote, parent, move, PACKAGES)
        assert not await moves_only_pins(remote, parent, merge.strip(), PACKAGES)
