"""A commit has the names, modes and line ends that the agent made, whatever the disk can hold."""

import asyncio
import os
import shutil
import subprocess
from pathlib import Path

import pytest

from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueRef, RepoName
from bot.runner.git.intent import WorkIntent
from bot.runner.git.work_folder import Copy
from bot.runner.git.workspaces import WorkspaceStore
from bot.runner.github.remote import RemoteRepository
from bot.system.event_loop import new_event_loop

pytestmark = [pytest.mark.slow, pytest.mark.skipif(shutil.which("git") is None, reason="git is not installed")]

FILE, PROGRAM, LINK = "100644", "100755", "120000"
SCRIPT = "echo one\necho two\necho three\n"


def list_plain(*paths):
    return {path: (FILE, f"This is {path}\n") for path in paths}


class Origin:
    """A bare repository in GitHub's place, whose files never touch the disk."""

    def __init__(self, folder: Path) -> None:
        self.path = folder / "origin.git"
        settings = folder / "gitconfig"
        settings.write_text("[core]\nautocrlf = true\n[user]\nname = Ann\nemail = ann@example.org\n")
        self.environment = {**os.environ, "GIT_CONFIG_GLOBAL": str(settings), "GIT_CONFIG_NOSYSTEM": "1"}
        self.store = WorkspaceStore(folder / "runner", self, self.environment)
        self.git(folder, "init", "--bare", "--template=", "-b", "main", self.path.name)
        self._parent = ""

    def token(self):
        return "unused"

    async def fetch_repository(self, repo):
        return RemoteRepository(id=7, clone_url=self.path.as_uri(), default_branch="main")

    async def find_branch_pull(self, repo, branch):
        return None

    def git(self, folder, *words, stdin=""):
        options = {"cwd": folder, "env": self.environment, "input": stdin.encode()}
        done = subprocess.run(["git", *words], capture_output=True, check=False, **options)
        assert done.returncode == 0, done.stderr
        return done.stdout.decode()

    def commit(self, files):
        stream = f"commit refs/heads/main\ncommitter Ann <ann@example.org> 1 +0000\ndata 0\n{self._parent}deleteall\n"
        for path, (mode, text) in files.items():
            stream += f"M {mode} inline {path}\ndata {len(text.encode())}\n{text}\n"
        self.git(self.path, "-c", "core.ignorecase=false", "fast-import", stdin=stream)
        self._parent = "from refs/heads/main^0\n"

    async def open_workspace(self, files):
        """Return a workspace with ``files``, in which git uses neither links nor the executable bit."""
        self.commit(files)
        work = await self.store.open_for_issue(IssueRef(RepoName("acme", "api"), 1), "Tidy up")
        clone = self.store.get_clone(work.remote)
        clone.make_folder()
        await clone.fetch(work.remote)
        for setting in ("core.filemode", "core.symlinks"):
            self.git(clone.path, "config", setting, "false")
        await work.prepare()
        return work

    async def collect(self, work):
        changes = await work.collect_changes()
        assert not changes.problems
        rows = [row.split() for row in self.git(work.path, "ls-tree", "-rz", changes.commit).split("\0")[:-1]]
        texts = self.git(work.path, "cat-file", "--batch=@", stdin="".join(f"{row[2]}\n" for row in rows))
        return {row[3]: (row[0], text[:-1]) for row, text in zip(rows, texts.split("@\n")[1:], strict=True)}


def move(work, old, new):
    """Rename in two steps, since Wine overlooks a change of only the case."""
    (work.path / old).rename(work.path / "detour").rename(work.path / new)


def write(work, files):
    for path, (_, text) in files.items():
        (work.path / path).write_bytes(text.encode())


async def list_left_out(work):
    return {change.path for change in await work.list_unpublished() if change.may_be_work}


async def move_files(origin, *, agent_commits):
    base = list_plain("button.js", "été.md", "told.js", "src/a.js", "lib/b.js", "on")
    base |= {"bin/run": (PROGRAM, SCRIPT), "tool": (PROGRAM, "tool\n"), "off": (PROGRAM, "off\n")}
    base |= {"old.bat": (FILE, "echo hello\r\n"), "link": (LINK, "tool"), "guide": (LINK, "on")}
    work = await origin.open_workspace(base)
    moves = {"button.js": "Button.js", "été.md": "Été.md", "old.bat": "new.bat", "link": "alias", "bin/run": "start"}
    for old, new in (moves | {"src": "Src"}).items():
        move(work, old, new)
    origin.git(work.path, "mv", "told.js", "Told.js")
    origin.git(work.path, "update-index", "--chmod=+x", "on", "--chmod=-x", "off")
    written = list_plain("Button.js", "Src/new.js")
    written |= {"start": (PROGRAM, f"{SCRIPT}exit\n"), "copy": base["tool"], "new.sh": (PROGRAM, "#!/bin/sh\n")}
    write(work, written | {"guide": (FILE, "on\nMore advice\n"), "lib/b.pyc": (FILE, "")})
    if agent_commits:
        origin.git(work.path, "add", "--all")
        origin.git(work.path, "commit", "-m", "Move files")
    moves |= {"src/a.js": "Src/a.js", "told.js": "Told.js"}
    expected = {moves.get(path, path): file for path, file in base.items()} | written
    expected |= {"on": (PROGRAM, base["on"][1]), "off": (FILE, "off\n")}

    assert await origin.collect(work) == expected
    assert await list_left_out(work) == {"guide"}

    # The base renames a folder, which its ignored file keeps on the disk.
    for files in (base, expected):
        files["Lib/b.js"] = files.pop("lib/b.js")
    origin.commit(base)
    assert await work.prepare() == ()
    assert await origin.collect(work) == expected


async def change_twins(origin, *, agent_commits):
    if not origin.path.with_name("ORIGIN.git").exists():
        pytest.skip("this disk tells case apart")
    names = ("untouched", "edited", "rewritten", "deleted", "removed", "later")
    base = list_plain(*names, *map(str.upper, names), "Écrits/a", "écrits/sub/b", "PACK", "pack/a", "Tool/a", "tool")
    work = await origin.open_workspace(base)
    await work.place_siblings([Copy("sibling", origin.store.get_clone(work.remote), work.base_commit)])
    written = list_plain("écrits/sub/new") | {"edited": (FILE, "This is edited\nand longer\n")}
    write(work, written | {"REWRITTEN": (FILE, "For which one?\n")})
    (work.path / "deleted").unlink()
    origin.git(work.path, "rm", "--cached", "removed")
    left_out = {"rewritten", "REWRITTEN", "deleted", "DELETED"}
    if agent_commits:
        origin.git(work.path, "commit", "-am", "Change twins")
        left_out |= {"PACK", "tool", "REMOVED"}
    expected = base | written
    del expected["removed"]

    assert await origin.collect(work) == expected
    assert await list_left_out(work) == left_out

    changes = await work.collect_changes()
    assert await work.publish(changes, await work.build_commit(changes, "Change twins"))
    for files in (base, expected):
        files["UNTOUCHED"] = (FILE, "Changed on the base\n")
        del files["later"]
    origin.commit(base)
    assert await work.prepare() == ()
    assert await origin.collect(work) == expected


async def rebuild_index(origin, *, agent_commits):
    base = {"bin/run": (PROGRAM, SCRIPT), "tool": (PROGRAM, "tool\n"), "link": (LINK, "tool")}
    base |= {"old.bat": (FILE, "echo hello\r\n"), "tool.cmd": (PROGRAM, "echo tool\r\n")}
    work = await origin.open_workspace(base)
    written = {"tool": (PROGRAM, "tool\nand more\n")}
    write(work, written)
    origin.git(work.path, "rm", "-r", "--cached", ".")
    origin.git(work.path, "add", ".")
    if agent_commits:
        origin.git(work.path, "commit", "-m", "Apply the ignore rules")

    assert await origin.collect(work) == base | written
    assert "bin/run" in await list_left_out(work)

    origin.git(work.path, "update-index", "--chmod=-x", "bin/run", "tool", "tool.cmd")
    await work.save_intent(WorkIntent().add_words("No file is executable any more."))
    assert {mode for mode, _ in (await origin.collect(work)).values()} == {FILE, LINK}


async def conflict_in_hidden_twin(origin):
    base = list_plain("NOTES", "notes")
    work = await origin.open_workspace(base)
    origin.git(origin.store.get_clone(work.remote).path, "config", "core.ignorecase", "true")
    origin.git(work.path, "rm", "--force", "NOTES")
    write(work, list_plain("new"))
    origin.commit(base | {"NOTES": (FILE, "Changed on the base\n")})

    with pytest.raises(Outage, match="NOTES has a conflict, and this disk cannot hold it"):
        await work.prepare()

    renamed = list_plain("notes", "history")
    origin.commit(renamed)
    assert await work.prepare() == ()
    assert await origin.collect(work) == renamed | list_plain("new")


def test_conflict_in_the_twin_that_is_not_on_the_disk_is_refused_and_loses_no_work(tmp_path):
    with asyncio.Runner(loop_factory=new_event_loop) as loop:
        loop.run(conflict_in_hidden_twin(Origin(tmp_path)))


@pytest.mark.parametrize("agent_commits", [False, True])
@pytest.mark.parametrize("scenario", [move_files, change_twins, rebuild_index])
def test_commit_is_what_the_agent_made_also_after_the_base_has_moved(tmp_path, scenario, agent_commits):
    with asyncio.Runner(loop_factory=new_event_loop) as loop:
        loop.run(scenario(Origin(tmp_path), agent_commits=agent_commits))
