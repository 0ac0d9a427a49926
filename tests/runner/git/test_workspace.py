"""Tests of workspaces with real git: which work is pushed or preserved, and that an agent cannot misuse the runner."""

import asyncio
import base64
import random
import shutil
import sys
from pathlib import Path

import pytest

from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueRef
from bot.runner.git.branches import build_branch_name
from bot.runner.git.check import PathProblem
from bot.runner.git.push_errors import ForeignCommitsConflict, NeedsPerson
from bot.system.child_process import ChildProcess
from tests.github.tiny_server import ReceivedRequest, Say, TinyServer
from tests.runner.git.origin import (
    REPO,
    TOKEN,
    FakeGitOrigin,
    commit_files,
    publish_workspace,
    run_git_command,
    write_files,
)

pytestmark = pytest.mark.anyio
long = pytest.mark.long
posix = pytest.mark.skipif(sys.platform == "win32", reason="needs a shell and symbolic links")
CI = ".github/workflows/ci.yml"


@pytest.fixture
def origin(tmp_path: Path) -> FakeGitOrigin:
    return FakeGitOrigin(tmp_path)


@pytest.mark.parametrize(
    ("title", "branch"),
    [
        ("Créer l'API", "ecos/7-creer-l-api"),
        ("--force ../../x; $(rm -rf ~) `id`.lock", "ecos/7-force-x-rm-rf-id-lock"),
        ("日本語", "ecos/7"),
        ("a" * 39 + " b", "ecos/7-" + "a" * 39),
    ],
)
def test_branch_name_keeps_only_letters_and_digits_of_issue_title(title: str, branch: str) -> None:
    assert build_branch_name(7, title) == branch


@pytest.mark.slow
async def test_committed_and_uncommitted_work_is_pushed_as_one_commit(origin: FakeGitOrigin) -> None:
    work = await origin.open_prepared_workspace()
    assert (await work.collect_changes()).files == ()
    commit_files(work.path, {"b.txt": "b"})
    (work.path / "a.txt").unlink()
    write_files(work.path, {"a.txt/-é x": "now a folder", ".gitignore": "*.log", "x.log": ""})
    changes = await work.collect_changes()
    assert changes.files == (".gitignore", "a.txt", "a.txt/-é x", "b.txt")
    assert changes.edited
    await publish_workspace(work)
    assert origin.history("ecos/1-add-it")[1:] == origin.history("main")
    assert len(origin.history("main")) == 1
    assert not (await work.collect_changes()).edited


@pytest.mark.slow
@pytest.mark.guard
async def test_files_written_by_setup_and_tests_are_not_collected_as_changes(origin: FakeGitOrigin) -> None:
    work = await origin.open_prepared_workspace()
    write_files(work.path, {"venv [1]/x": ""})
    await work.finish_set_up()
    write_files(work.path, {"b.txt": "b"})
    await work.collect_changes()
    async with work.discard_test_writes():
        write_files(work.path, {"report.xml": "", "b.txt": "changed by a test"})
    again = await origin.open_prepared_workspace(title="Another title")
    assert (again.branch, again.needs_setup) == ("ecos/1-add-it", False)
    assert (await again.collect_changes()).files == ("b.txt",)
    assert (work.path / "b.txt").read_text() == "b"
    assert (work.path / "venv [1]/x").exists()


@long
async def test_merge_conflicts_are_left_to_agent_and_leftover_markers_are_reported(origin: FakeGitOrigin) -> None:
    work = await origin.open_prepared_workspace()
    write_files(work.path, {"a.txt": "ours\n"})
    await publish_workspace(work)
    origin.push("main", {"other.txt": ""})
    assert await work.prepare() == ()
    merely = await work.collect_changes()
    assert not merely.edited
    theirs = origin.push("main", {"a.txt": "theirs\n"})
    assert await work.prepare() == ("a.txt",)
    assert (await work.collect_changes()).problems == {"a.txt": PathProblem.MARKERS}
    assert await work.prepare() == ("a.txt",)
    write_files(work.path, {"a.txt": "both\n"})
    changes = await work.collect_changes()
    assert (changes.files, changes.problems, changes.edited) == (("a.txt",), {}, True)
    await publish_workspace(work)
    assert theirs in origin.history(work.branch)


@pytest.mark.slow
@pytest.mark.guard
async def test_push_never_overwrites_human_commits_on_the_branch(origin: FakeGitOrigin) -> None:
    work = await origin.open_prepared_workspace()
    commit_files(work.path, {"b.txt": "b\n"})
    await publish_workspace(work)
    first = origin.push(work.branch, {CI: "a person may change it"})
    commit_files(work.path, {"c.txt": ""})
    await publish_workspace(work)
    assert origin.history(work.branch)[1] == first
    assert "c.txt" in origin.files(work.branch)
    second = origin.push(work.branch, {"b.txt": "theirs\n"})
    commit_files(work.path, {"b.txt": "ours\n"})
    await work.collect_changes()
    with pytest.raises(ForeignCommitsConflict, match=r"conflict in b\.txt\. The work is kept"):
        await publish_workspace(work)
    assert origin.history(work.branch)[0] == second
    assert await work.prepare() == ("b.txt",)


async def test_push_does_not_restore_commit_that_a_person_removed_from_the_branch(origin: FakeGitOrigin) -> None:
    work = await origin.open_prepared_workspace()
    await publish_workspace(work, {"b.txt": "b"})
    await publish_workspace(work, {"unwanted.txt": "private"})
    run_git_command(origin.bare, "branch", "--force", work.branch, f"{work.branch}~")
    await publish_workspace(work, {"c.txt": "c"})
    assert origin.files(work.branch) == ["a.txt", "b.txt", "c.txt"]
    assert len(origin.history(work.branch)) == 3


@long
async def test_runner_on_another_machine_continues_from_pushed_branch(origin: FakeGitOrigin) -> None:
    work = await origin.open_prepared_workspace()
    commit_files(work.path, {"b.txt": ""})
    await publish_workspace(work)
    (origin.folder / "runner").rename(origin.folder / "first machine")
    assert (await origin.open_prepared_workspace(12, "Another issue")).branch == "ecos/12-another-issue"
    other = await origin.open_prepared_workspace(1, "A new title")
    assert (other.branch, (other.path / "b.txt").exists()) == (work.branch, True)


@pytest.mark.parametrize("way", ["edit", "rename", "old side of a merge"])
async def test_push_that_changes_workflow_files_is_refused_and_left_to_a_person(
    origin: FakeGitOrigin, way: str
) -> None:
    work = await origin.open_prepared_workspace()
    commit_files(work.path, {"b.txt": ""} if way in ("rename", "old side of a merge") else {CI: "new"})
    if way == "rename":
        run_git_command(work.path, "mv", CI, "ci.yml")
    elif way != "edit":
        origin.push("main", {CI: "safer"})
        await work.prepare()
        run_git_command(work.path, "reset", "--hard", "origin/main^")
        run_git_command(work.path, "merge", "-s", "ours", "--no-edit", "origin/main")
    with pytest.raises(NeedsPerson, match="push it yourself"):
        await publish_workspace(work)
    assert origin.branches() == ["main"]


async def test_repair_that_changes_workflow_files_is_refused_and_left_to_a_person(origin):
    run_git_command(origin.bare, "branch", "fix", "main")
    head = origin.push("fix", {"b.txt": "b"})
    repair = await origin.runner().open_for_issue(IssueRef(REPO, 1), "Add it", "fix")
    await repair.prepare()
    with pytest.raises(NeedsPerson, match="push it yourself"):
        await publish_workspace(repair, {CI: "new"})
    assert origin.history("fix")[0] == head


@pytest.mark.parametrize("branch", ["main", "-x", "../../x", "a:main", "+a*"])
async def test_workspace_rejects_default_branch_and_unsafe_branch_names(origin: FakeGitOrigin, branch: str) -> None:
    with pytest.raises(Outage, match="branch"):
        await (await origin.runner().open_for_issue(IssueRef(REPO, 1), "", branch)).prepare()


@posix
async def test_runner_never_executes_git_hooks_or_filters_configured_by_agent(origin: FakeGitOrigin) -> None:
    work, ran, outside = (await origin.open_prepared_workspace(), origin.folder / "ran", origin.folder / "outside")
    nested, program = work.path / "nested", origin.folder / "program"
    write_files(origin.folder, {"program": f"#!/bin/sh\ntouch {ran}\ncat\n", "outside": "mine"})
    program.chmod(0o700)
    run_git_command(work.path, "init", "nested")
    commit_files(nested, {"n.txt": "1", ".gitattributes": "* filter=f"})
    commit_files(work.path, {".gitattributes": "* filter=f merge=f diff=f"})
    for folder in (nested, work.path):
        keys = ("filter.f.clean", "filter.f.smudge", "merge.f.driver", "core.fsmonitor")
        for key in (*keys, "uploadpack.packObjectsHook", "core.alternateRefsCommand"):
            run_git_command(folder, "config", key, str(program))
        (folder / ".git/hooks").mkdir(exist_ok=True)
        for hook in ("reference-transaction", "post-index-change", "post-merge", "pre-push"):
            shutil.copy(program, folder / ".git/hooks" / hook)
    write_files(work.path, {"nested/n.txt": "2", "b.txt": ""})
    (work.path / ".git/logs/HEAD").unlink()
    (work.path / ".git/logs/HEAD").symlink_to(outside)
    origin.push("main", {"c.txt": ""})
    await work.collect_changes()
    async with work.discard_test_writes():
        write_files(work.path, {"nested/n.txt": "3"})
    await work.prepare()
    assert (await work.collect_changes()).problems == {"nested": PathProblem.NESTED}
    shutil.rmtree(nested)
    await publish_workspace(work)
    await work.remove()
    assert (ran.exists(), outside.read_text()) == (False, "mine")
    assert run_git_command(origin.bare, "show", f"{work.branch}:b.txt") == ""


@long
@pytest.mark.parametrize("mess", ["other branch", "detached", "no .git", "new .git", "stale locks"])
async def test_changes_survive_when_agent_switches_branch_or_damages_git_folder(
    origin: FakeGitOrigin, mess: str
) -> None:
    work = await origin.open_prepared_workspace()
    commit_files(work.path, {"b.txt": ""})
    if mess == "other branch":
        run_git_command(work.path, "checkout", "-b", "mine", "origin/main")
    elif mess == "detached":
        run_git_command(work.path, "checkout", "--detach")
    elif mess == "stale locks":
        locks = ("index.lock", "HEAD.lock", f"refs/heads/{work.branch}.lock")
        write_files(work.path / ".git", dict.fromkeys(locks, ""))
        write_files(work.shared_objects_folder.parent, dict.fromkeys((*locks, "refs/remotes/origin/main.lock"), ""))
        origin.push("main", {})
    else:
        (work.path / ".git").rename(origin.folder / "away")
    if mess == "new .git":
        run_git_command(work.path, "init")
        commit_files(work.path, {})
    write_files(work.path, {"c.txt": ""})
    await work.prepare()
    assert (await work.collect_changes()).files == ("b.txt", "c.txt")
    assert run_git_command(work.path, "branch", "--show-current") == work.branch


@long
async def test_workspace_removal_preserves_unpushed_work(origin: FakeGitOrigin) -> None:
    work, done = await origin.open_prepared_workspace(), await origin.open_prepared_workspace(2)
    run_git_command(work.path, "checkout", "-b", "side")
    side = commit_files(work.path, {"side.txt": ""})
    run_git_command(work.path, "checkout", work.branch)
    write_files(work.path, {"b.txt": ""})
    commit_files(done.path, {"c.txt": ""})
    await publish_workspace(done)
    for workspace in origin.runner().list_stored():
        await workspace.remove()
    assert (origin.runner().list_stored(), work.path.exists()) == ([], False)
    assert run_git_command(work.shared_objects_folder.parent, "rev-parse", "refs/kept/1/heads/side") == side
    assert run_git_command(work.shared_objects_folder.parent, "branch") == work.branch
    assert (await (await origin.open_prepared_workspace()).collect_changes()).files == ("b.txt",)


@long
@posix
@pytest.mark.parametrize(
    ("variables", "fate"), [({}, "is kept in"), ({"ECOS_DEMO_CONFIG": "config"}, "is deleted when the sandbox ends")]
)
async def test_rejected_push_reports_remote_message_and_where_work_is_kept(origin, variables, fate) -> None:
    origin.environment |= variables
    work = await origin.open_prepared_workspace()
    write_files(origin.bare, {"hooks/pre-receive": "#!/bin/sh\nprintf 'no \\033[31mway'\nexit 1\n"})
    (origin.bare / "hooks/pre-receive").chmod(0o700)
    commit_files(work.path, {"b.txt": ""})
    await work.collect_changes()
    with pytest.raises(Outage, match=rf"cannot push .*api#1: remote: no \?.31mway.* {fate}"):
        await publish_workspace(work)


async def test_git_token_is_sent_in_header_but_never_written_to_files_or_errors(origin: FakeGitOrigin) -> None:
    async def refuse(_: ReceivedRequest) -> Say:
        return Say(401, headers={"WWW-Authenticate": "Basic"})

    async with TinyServer(refuse) as server:
        origin.url = f"{server.url}/acme/api.git"
        origin.environment |= {"GIT_TRACE_CURL": str(origin.folder / "trace"), "no_proxy": "*"}
        with pytest.raises(Outage, match="cannot clone") as raised:
            await origin.open_prepared_workspace()
    secret = base64.b64encode(f"x-access-token:{TOKEN}".encode()).decode()
    assert server.asked[0].headers["authorization"] == f"Basic {secret}"
    files = b"".join(path.read_bytes() for path in origin.folder.rglob("*") if path.is_file())
    assert not [credential for credential in (TOKEN, secret) if credential in f"{files!r} {raised.value}"]
    assert not (origin.folder / "trace").exists()


@long
async def test_two_runners_can_publish_concurrently_from_one_shared_clone(origin: FakeGitOrigin) -> None:
    runners = origin.runner(), origin.runner()

    async def slot(number: int) -> None:
        work = await runners[number % 2].open_for_issue(IssueRef(REPO, number), "x")
        await work.prepare()
        write_files(work.path, {f"{number}.txt": ""})
        assert (await work.collect_changes()).files == (f"{number}.txt",)
        await publish_workspace(work)
        await work.remove()

    await asyncio.gather(*map(slot, range(1, 9)))
    assert len(origin.branches()) == 9


WORKER = """
import asyncio, os, sys, pathlib
from tests.runner.git.origin import FakeGitOrigin, publish_workspace
async def main():
    origin = FakeGitOrigin(pathlib.Path(sys.argv[1]))
    print("ready", flush=True)
    while True:
        work, name = await origin.open_prepared_workspace(), os.urandom(4).hex()
        (work.path / name).write_text(name)
        print(name, flush=True)
        await work.collect_changes()
        async with work.discard_test_writes():
            (work.path / "litter").write_text("")
        await (publish_workspace(work) if name < "8" else work.remove())
asyncio.run(main())
"""


@long
async def test_no_work_is_lost_when_the_runner_is_killed(origin: FakeGitOrigin) -> None:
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
    files = {*(await (await origin.open_prepared_workspace()).collect_changes()).files}
    clone = origin.folder / "runner/7/git"
    kept = run_git_command(clone, "log", "--glob=refs/kept/*", "--name-only", "--format=").split()
    assert written
    assert written <= files.union(kept)
    assert not files & {"litter", "a.txt", CI}


@long
async def test_workspace_needs_setup_again_after_merging_new_base_commits(origin: FakeGitOrigin) -> None:
    await (await origin.open_prepared_workspace()).finish_set_up()
    assert not (await origin.open_prepared_workspace()).needs_setup
    origin.push("main", {"requirements.txt": "a-new-library\n"})
    assert (await origin.open_prepared_workspace()).needs_setup


@long
async def test_empty_repository_error_asks_for_a_first_commit(origin: FakeGitOrigin) -> None:
    run_git_command(origin.bare, "update-ref", "-d", "refs/heads/main")
    with pytest.raises(Outage, match="has no branch main: push a first commit"):
        await origin.open_prepared_workspace()


async def test_push_does_not_restore_commit_that_a_person_removed_from_the_base_branch(origin):
    origin.push("main", {"private.txt": "private"})
    work = await origin.open_prepared_workspace()
    run_git_command(origin.bare, "update-ref", "refs/heads/main", "main~")
    await publish_workspace(work, {"b.txt": "b"})
    assert origin.files(work.branch) == ["a.txt", "b.txt"]


@long
async def test_cleanup_after_tests_skips_file_named_nul(origin):
    work = await origin.open_prepared_workspace()
    write_files(work.path, {"b.txt": "b"})
    await work.collect_changes()
    async with work.discard_test_writes():
        write_files(work.path, {"out/NUL": "", "out/report.xml": ""})
    assert [path.name for path in (work.path / "out").iterdir()] == ["NUL"]
    assert (await work.collect_changes()).files == ("b.txt",)


@pytest.mark.guard
async def test_workspace_has_origin_as_a_clone_does_but_cannot_push_to_it(origin):
    work = await origin.open_prepared_workspace()

    assert run_git_command(work.path, "remote", "get-url", "origin") == origin.url
    assert run_git_command(work.path, "rev-parse", "--abbrev-ref", "origin/HEAD") == "origin/main"
    assert run_git_command(work.path, "rev-parse", "origin/main") == origin.history("main")[0]
    assert TOKEN not in (work.path / ".git/config").read_text("utf-8")
    for target in (("origin", "HEAD:refs/heads/other"), ()):
        with pytest.raises(AssertionError):
            run_git_command(work.path, "-c", "push.default=current", "push", *target)
    assert origin.branches() == ["main"]
