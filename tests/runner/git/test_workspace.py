"""Workspaces on real git: what is pushed, what is kept, and what an agent cannot make the runner do."""

import asyncio
import base64
import random
import shutil
import sys
from pathlib import Path

import pytest

from bot.errors import Outage
from bot.runner.git.branches import build_branch_name
from bot.runner.git.check import PathProblem
from bot.runner.git.obstacles import ForeignCommitsConflict, NeedsPerson
from bot.system.child_process import ChildProcess
from bot.vocabulary import IssueRef
from tests.github.tiny_server import Asked, Say, TinyServer
from tests.runner.git.origin import REPO, TOKEN, Origin, commit, git, publish, write

pytestmark = pytest.mark.anyio
long = pytest.mark.long
posix = pytest.mark.skipif(sys.platform == "win32", reason="needs a shell and symbolic links")
CI = ".github/workflows/ci.yml"


@pytest.fixture
def origin(tmp_path: Path) -> Origin:
    return Origin(tmp_path)


@pytest.mark.parametrize(
    ("title", "branch"),
    [
        ("Créer l'API", "ecos/7-creer-l-api"),
        ("--force ../../x; $(rm -rf ~) `id`.lock", "ecos/7-force-x-rm-rf-id-lock"),
        ("日本語", "ecos/7"),
        ("a" * 39 + " b", "ecos/7-" + "a" * 39),
    ],
)
def test_a_branch_has_only_letters_and_digits_of_the_title(title: str, branch: str) -> None:
    assert build_branch_name(7, title) == branch


async def test_committed_and_uncommitted_work_is_pushed_as_one_commit(origin: Origin) -> None:
    work = await origin.prepared()
    assert (await work.collect_changes()).files == ()
    commit(work.path, {"b.txt": "b"})
    (work.path / "a.txt").unlink()
    write(work.path, {"a.txt/-é x": "now a folder", ".gitignore": "*.log", "x.log": ""})
    changes = await work.collect_changes()
    assert changes.files == (".gitignore", "a.txt", "a.txt/-é x", "b.txt")
    assert changes.edited
    await publish(work)
    assert origin.history("ecos/1-add-it")[1:] == origin.history("main")
    assert len(origin.history("main")) == 1
    assert not (await work.collect_changes()).edited


@long
async def test_what_set_up_and_tests_write_is_no_work(origin: Origin) -> None:
    work = await origin.prepared()
    write(work.path, {"venv [1]/x": ""})
    await work.finish_set_up()
    write(work.path, {"b.txt": "b"})
    await work.collect_changes()
    async with work.discard_test_writes():
        write(work.path, {"report.xml": "", "b.txt": "changed by a test"})
    again = await origin.prepared(title="Another title")
    assert (again.branch, again.needs_setup) == ("ecos/1-add-it", False)
    assert (await again.collect_changes()).files == ("b.txt",)
    assert (work.path / "b.txt").read_text() == "b"
    assert (work.path / "venv [1]/x").exists()


@long
async def test_conflicts_go_to_the_agent_and_markers_are_found(origin: Origin) -> None:
    work = await origin.prepared()
    write(work.path, {"a.txt": "ours\n"})
    await publish(work)
    origin.push("main", {"other.txt": ""})
    assert await work.prepare() == ()
    merely = await work.collect_changes()
    assert not merely.edited
    theirs = origin.push("main", {"a.txt": "theirs\n"})
    assert await work.prepare() == ("a.txt",)
    assert (await work.collect_changes()).findings == {"a.txt": PathProblem.MARKERS}
    assert await work.prepare() == ("a.txt",)
    write(work.path, {"a.txt": "both\n"})
    changes = await work.collect_changes()
    assert (changes.files, changes.findings, changes.edited) == (("a.txt",), {}, True)
    await publish(work)
    assert theirs in origin.history(work.branch)


async def test_a_persons_commits_are_never_overwritten(origin: Origin) -> None:
    work = await origin.prepared()
    commit(work.path, {"b.txt": "b\n"})
    await publish(work)
    first = origin.push(work.branch, {CI: "a person may change it"})
    commit(work.path, {"c.txt": ""})
    await publish(work)
    assert origin.history(work.branch)[1] == first
    assert "c.txt" in origin.files(work.branch)
    second = origin.push(work.branch, {"b.txt": "theirs\n"})
    commit(work.path, {"b.txt": "ours\n"})
    await work.collect_changes()
    with pytest.raises(ForeignCommitsConflict, match=r"conflict in b\.txt\. The work is kept"):
        await publish(work)
    assert origin.history(work.branch)[0] == second
    assert await work.prepare() == ("b.txt",)


async def test_a_commit_that_a_person_removed_does_not_come_back(origin: Origin) -> None:
    work = await origin.prepared()
    await publish(work, {"b.txt": "b"})
    await publish(work, {"unwanted.txt": "private"})
    git(origin.bare, "branch", "--force", work.branch, f"{work.branch}~")
    await publish(work, {"c.txt": "c"})
    assert origin.files(work.branch) == ["a.txt", "b.txt", "c.txt"]
    assert len(origin.history(work.branch)) == 3


@long
async def test_another_machine_goes_on_with_the_pushed_branch(origin: Origin) -> None:
    work = await origin.prepared()
    commit(work.path, {"b.txt": ""})
    await publish(work)
    (origin.folder / "runner").rename(origin.folder / "first machine")
    assert (await origin.prepared(12, "Another issue")).branch == "ecos/12-another-issue"
    other = await origin.prepared(1, "A new title")
    assert (other.branch, (other.path / "b.txt").exists()) == (work.branch, True)


@pytest.mark.parametrize("way", ["edit", "rename", "old side of a merge"])
async def test_workflow_files_need_a_person(origin: Origin, way: str) -> None:
    work = await origin.prepared()
    commit(work.path, {"b.txt": ""} if way in ("rename", "old side of a merge") else {CI: "new"})
    if way == "rename":
        git(work.path, "mv", CI, "ci.yml")
    elif way != "edit":
        origin.push("main", {CI: "safer"})
        await work.prepare()
        git(work.path, "reset", "--hard", "origin/main^")
        git(work.path, "merge", "-s", "ours", "--no-edit", "origin/main")
    with pytest.raises(NeedsPerson, match="push it yourself"):
        await publish(work)
    assert origin.branches() == ["main"]


@pytest.mark.parametrize("branch", ["main", "-x", "../../x", "a:main", "+a*"])
async def test_no_other_branch_is_written(origin: Origin, branch: str) -> None:
    with pytest.raises(Outage, match="branch"):
        await (await origin.runner().open_for_issue(IssueRef(REPO, 1), "", branch)).prepare()


@posix
async def test_nothing_that_the_agent_configured_runs(origin: Origin) -> None:
    work, ran, outside = await origin.prepared(), origin.folder / "ran", origin.folder / "outside"
    nested, program = work.path / "nested", origin.folder / "program"
    write(origin.folder, {"program": f"#!/bin/sh\ntouch {ran}\ncat\n", "outside": "mine"})
    program.chmod(0o700)
    git(work.path, "init", "nested")
    commit(nested, {"n.txt": "1", ".gitattributes": "* filter=f"})
    commit(work.path, {".gitattributes": "* filter=f merge=f diff=f"})
    for folder in (nested, work.path):
        keys = ("filter.f.clean", "filter.f.smudge", "merge.f.driver", "core.fsmonitor")
        for key in (*keys, "uploadpack.packObjectsHook", "core.alternateRefsCommand"):
            git(folder, "config", key, str(program))
        (folder / ".git/hooks").mkdir(exist_ok=True)
        for hook in ("reference-transaction", "post-index-change", "post-merge", "pre-push"):
            shutil.copy(program, folder / ".git/hooks" / hook)
    write(work.path, {"nested/n.txt": "2", "b.txt": ""})
    (work.path / ".git/logs/HEAD").unlink()
    (work.path / ".git/logs/HEAD").symlink_to(outside)
    origin.push("main", {"c.txt": ""})
    await work.collect_changes()
    async with work.discard_test_writes():
        write(work.path, {"nested/n.txt": "3"})
    await work.prepare()
    assert (await work.collect_changes()).findings == {"nested": PathProblem.NESTED}
    shutil.rmtree(nested)
    await publish(work)
    await work.remove()
    assert (ran.exists(), outside.read_text()) == (False, "mine")
    assert git(origin.bare, "show", f"{work.branch}:b.txt") == ""


@long
@pytest.mark.parametrize("mess", ["other branch", "detached", "no .git", "new .git", "stale locks"])
async def test_work_survives_what_agents_do_to_git(origin: Origin, mess: str) -> None:
    work = await origin.prepared()
    commit(work.path, {"b.txt": ""})
    if mess == "other branch":
        git(work.path, "checkout", "-b", "mine", "origin/main")
    elif mess == "detached":
        git(work.path, "checkout", "--detach")
    elif mess == "stale locks":
        locks = ("index.lock", "HEAD.lock", f"refs/heads/{work.branch}.lock")
        write(work.path / ".git", dict.fromkeys(locks, ""))
        write(
            work.shared_objects_folder.parent,
            dict.fromkeys((*locks, "refs/remotes/origin/main.lock"), ""),
        )
        origin.push("main", {})
    else:
        (work.path / ".git").rename(origin.folder / "away")
    if mess == "new .git":
        git(work.path, "init")
        commit(work.path, {})
    write(work.path, {"c.txt": ""})
    await work.prepare()
    assert (await work.collect_changes()).files == ("b.txt", "c.txt")
    assert git(work.path, "branch", "--show-current") == work.branch


@long
async def test_removal_keeps_what_was_not_pushed(origin: Origin) -> None:
    work, done = await origin.prepared(), await origin.prepared(2)
    git(work.path, "checkout", "-b", "side")
    side = commit(work.path, {"side.txt": ""})
    git(work.path, "checkout", work.branch)
    write(work.path, {"b.txt": ""})
    commit(done.path, {"c.txt": ""})
    await publish(done)
    for one in origin.runner().list_stored():
        await one.remove()
    assert (origin.runner().list_stored(), work.path.exists()) == ([], False)
    assert git(work.shared_objects_folder.parent, "rev-parse", "refs/kept/1/heads/side") == side
    assert git(work.shared_objects_folder.parent, "branch") == work.branch
    assert (await (await origin.prepared()).collect_changes()).files == ("b.txt",)


@long
@posix
async def test_a_rejected_push_says_why_and_keeps_the_work(origin: Origin) -> None:
    work = await origin.prepared()
    write(origin.bare, {"hooks/pre-receive": "#!/bin/sh\nprintf 'no \\033[31mway'\nexit 1\n"})
    (origin.bare / "hooks/pre-receive").chmod(0o700)
    commit(work.path, {"b.txt": ""})
    await work.collect_changes()
    with pytest.raises(Outage, match=r"cannot push .*api#1: remote: no \?.31mway.* is kept in"):
        await publish(work)


async def test_the_token_is_only_in_the_request(origin: Origin) -> None:
    async def refuse(_: Asked) -> Say:
        return Say(401, headers={"WWW-Authenticate": "Basic"})

    async with TinyServer(refuse) as server:
        origin.url = f"{server.url}/acme/api.git"
        origin.environment |= {"GIT_TRACE_CURL": str(origin.folder / "trace"), "no_proxy": "*"}
        with pytest.raises(Outage, match="cannot clone") as raised:
            await origin.prepared()
    secret = base64.b64encode(f"x-access-token:{TOKEN}".encode()).decode()
    assert server.asked[0].headers["authorization"] == f"Basic {secret}"
    files = b"".join(path.read_bytes() for path in origin.folder.rglob("*") if path.is_file())
    assert not [one for one in (TOKEN, secret) if one in f"{files!r} {raised.value}"]
    assert not (origin.folder / "trace").exists()


@long
async def test_slots_of_two_runners_share_one_clone(origin: Origin) -> None:
    runners = origin.runner(), origin.runner()

    async def slot(number: int) -> None:
        work = await runners[number % 2].open_for_issue(IssueRef(REPO, number), "x")
        await work.prepare()
        write(work.path, {f"{number}.txt": ""})
        assert (await work.collect_changes()).files == (f"{number}.txt",)
        await publish(work)
        await work.remove()

    await asyncio.gather(*map(slot, range(1, 9)))
    assert len(origin.branches()) == 9


WORKER = """
import asyncio, os, sys, pathlib
from tests.runner.git.origin import Origin, publish
async def main():
    origin = Origin(pathlib.Path(sys.argv[1]))
    print("ready", flush=True)
    while True:
        work, name = await origin.prepared(), os.urandom(4).hex()
        (work.path / name).write_text(name)
        print(name, flush=True)
        await work.collect()
        async with work.testing():
            (work.path / "litter").write_text("")
        await (publish(work) if name < "8" else work.remove())
asyncio.run(main())
"""


@long
async def test_no_work_is_lost_when_the_runner_is_killed(origin: Origin) -> None:
    dice, written = random.Random(1), set[str]()
    for _ in range(15):
        origin.push("main", {"a.txt": str(dice.random())})
        command = (sys.executable, "-c", WORKER, origin.folder)
        worker = await ChildProcess(command, folder=Path(__file__).parents[3]).start()
        await worker.stdout.readline()
        await asyncio.sleep(dice.uniform(0, 0.8))
        assert worker.returncode is None
        worker.kill()
        written |= {*(await worker.stdout.read()).decode().split()}
        await worker.stop()
    files = {*(await (await origin.prepared()).collect_changes()).files}
    clone = origin.folder / "runner/7/git"
    kept = git(clone, "log", "--glob=refs/kept/*", "--name-only", "--format=").split()
    assert written
    assert written <= files.union(kept)
    assert not files & {"litter", "a.txt", CI}


@long
async def test_the_set_up_is_due_again_after_a_merge(origin: Origin) -> None:
    await (await origin.prepared()).finish_set_up()
    assert not (await origin.prepared()).needs_setup
    origin.push("main", {"requirements.txt": "a-new-library\n"})
    assert (await origin.prepared()).needs_setup


@long
async def test_an_empty_repository_says_what_to_do(origin: Origin) -> None:
    git(origin.bare, "update-ref", "-d", "refs/heads/main")
    with pytest.raises(Outage, match="has no branch main: push a first commit"):
        await origin.prepared()


async def test_commit_that_a_person_removed_from_the_base_does_not_come_back(origin):
    origin.push("main", {"private.txt": "private"})
    work = await origin.prepared()
    git(origin.bare, "update-ref", "refs/heads/main", "main~")
    await publish(work, {"b.txt": "b"})
    assert origin.files(work.branch) == ["a.txt", "b.txt"]


@long
async def test_git_is_not_asked_to_remove_a_file_called_nul(origin):
    work = await origin.prepared()
    write(work.path, {"b.txt": "b"})
    await work.collect_changes()
    async with work.discard_test_writes():
        write(work.path, {"out/NUL": "", "out/report.xml": ""})
    assert [path.name for path in (work.path / "out").iterdir()] == ["NUL"]
    assert (await work.collect_changes()).files == ("b.txt",)
