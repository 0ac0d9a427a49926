"""The working tree of one issue. An agent may have written anything in it, also in its ``.git``.

So call :meth:`Tree.secure` before git runs here, and only when the agent has ended. Git then reads no configuration but
the runner's, has no credentials, and never enters a nested repository, which has a configuration of its own. That is
why ``git add``, ``git commit`` and ``git status`` are not used.
"""

import os
import re
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path

from bot.runner.git.clone import MERGED, ORIGIN
from bot.runner.git.pointers import lfs_contents, missing_submodules
from bot.runner.git.program import NOTHING, Git, GitFailed, names
from bot.system.files import is_link, remove_file, remove_tree
from bot.system.places import SYSTEM_VARIABLES

_VARIABLES = ("PATH", "HOME", "USERPROFILE", "XDG_CONFIG_HOME", "TMPDIR", "TEMP", "TMP", "TZ")
_VARIABLES += ("LC_ALL", "GIT_EXEC_PATH", *SYSTEM_VARIABLES)
_REDIRECTS = (
    *(".git", "commondir", "config.worktree", "shallow"),
    *("info/grafts", "info/sparse-checkout"),
)
_UNFINISHED = (
    "MERGE_HEAD",
    "MERGE_MSG",
    "MERGE_MODE",
    "CHERRY_PICK_HEAD",
    "REVERT_HEAD",
    "rebase-merge",
    "rebase-apply",
    "sequencer",
)


class Tree:
    """``changed_lfs``: the changed files that :meth:`commit` left out, since they belong in Git LFS."""

    def __init__(self, path: Path, branch: str, git: Git) -> None:
        self._path, self._own, self._ref = path, path / ".git", f"refs/heads/{branch}"
        self.changed_lfs: tuple[str, ...] = ()
        plain = {name: value for name, value in git.environment.items() if name in _VARIABLES}
        self._git = Git(plain, git.settings, locks=git.locks).at(
            path,
            GIT_DIR=str(self._own),
            GIT_WORK_TREE=str(path),
            GIT_CONFIG_GLOBAL=NOTHING,
            GIT_CONFIG_NOSYSTEM="1",
            GIT_NO_REPLACE_OBJECTS="1",
        )

    def secure(self, clone: Path, user: Mapping[str, str]) -> None:
        """Make ``.git``, or remove from it stale locks and all that would run a program or reach other files."""
        for folder in (self._path, self._own):
            if os.path.lexists(folder) and (is_link(folder) or not folder.is_dir()):
                remove_file(folder)
            folder.mkdir(exist_ok=True)
        waiting = [self._own]
        while waiting:
            for one in list(waiting.pop().iterdir()):
                if is_link(one) or one.suffix == ".lock" or not (one.is_dir() or one.is_file()):
                    remove_tree(one)
                elif one.is_dir():
                    waiting.append(one)
        for name in _REDIRECTS:
            remove_tree(self._own / name)
        (self._own / "refs").mkdir(exist_ok=True)
        # The clone's configuration says what this file system can do.
        config = (clone / "config").read_text("utf-8") + _config(user)
        self._write("config", config)
        self._write("objects/info/alternates", f"../../../{clone.name}/objects\n")
        if not (self._own / "HEAD").is_file():
            self._write("HEAD", f"ref: {self._ref}\n")

    def _write(self, name: str, text: str) -> None:
        path, data = self._own / name, text.encode(errors="surrogateescape")
        with suppress(OSError):
            found = path.lstat()
            own = not is_link(path) and path.is_file() and found.st_nlink == 1
            if own and found.st_size == len(data) and path.read_bytes() == data:
                return
        remove_tree(path)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(data)

    def show(self, refs: Mapping[str, str], *branches: str) -> None:
        """Let the agent see these branches of GitHub, and a new tree the tags."""
        if not (self._own / "packed-refs").exists():
            tags = (f"{refs[ref]} {ref}\n" for ref in refs if ref.startswith("refs/tags/"))
            self._write("packed-refs", "".join(tags))
        for ref in (ORIGIN + branch for branch in branches):
            if ref in refs:
                self._write(ref, f"{refs[ref]}\n")

    async def check_out(self, commit: str, *, clean: bool) -> None:
        """``clean``: also remove the files that git neither tracks nor ignores."""
        self._write("HEAD", f"ref: {self._ref}\n")
        await self._git("reset", "--quiet", "--hard", commit, "--")
        if clean:
            await self._git("clean", "-fdq")

    async def commit(self, message: str, known: str) -> tuple[str, str]:
        """Commit all files to the branch, wherever HEAD is. ``known`` is the commit to go on from if HEAD has none.

        Returns the branch's commit, and a ref of its earlier one if the agent had left the branch.
        """
        git, left = self._git, ""
        if (self._own / "HEAD").read_bytes().strip() != f"ref: {self._ref}".encode():
            left = await self._commit_of(self._ref)
        parent, earlier = await self._first_of("HEAD", left, known)
        if not (self._own / "index").exists():
            await git("read-tree", parent)
        listed = await git("ls-files", "-z", "--modified", "--others", "--exclude-standard")
        # Tracked names first: a file may have become a folder.
        # A submodule changes only if the agent stages it: after a merge, its checkout is behind.
        files = [one for one in reversed(names(listed)) if not self._is_repository(one)]
        lfs = await lfs_contents(git, self._path, files)
        self.changed_lfs = tuple(sorted(name for name, changed in lfs.items() if changed))
        kept = {*lfs, *await missing_submodules(git, self._path, files)}
        if files := [one for one in files if one not in kept]:
            update = ("update-index", "--add", "--remove", "--replace", "-z", "--stdin")
            await git(*update, given="".join(f"{name}\0" for name in files))
        tree, commit = (await git("write-tree")).strip(), parent
        merged = await self._commit_of("MERGE_HEAD") if (self._own / "MERGE_HEAD").exists() else ""
        if parent != known and not await git("merge-base", parent, known, ok=(0, 1)):
            merged = known  # the agent began a new history
        if merged or tree != earlier:
            parents = ("-p", parent, *(("-p", merged) if merged else ()))
            commit = (await git("commit-tree", *parents, "-m", message, tree)).strip()
        aside = f"refs/heads/left-{left[:12]}" if left and left != commit else ""
        if aside:
            await git("update-ref", aside, left)
        if not self._has_branch_at(commit):
            await git("update-ref", self._ref, commit)
        self._write("HEAD", f"ref: {self._ref}\n")
        for name in _UNFINISHED:
            remove_tree(self._own / name)
        return commit, aside

    async def _first_of(self, *revisions: str) -> tuple[str, str]:
        """The commit and the tree of the first that exists."""
        asked = "".join(f"{one}^{{commit}}\n{one}^{{tree}}\n" for one in revisions if one)
        lines = (await self._git("cat-file", "--batch-check=%(objectname)", given=asked)).split(
            "\n"
        )
        for commit, tree in zip(lines[::2], lines[1::2], strict=False):
            if commit.isalnum() and tree.isalnum():
                return commit, tree
        raise GitFailed(f"the commit {revisions[-1]} is missing")

    def _has_branch_at(self, commit: str) -> bool:
        """False also if only git can tell."""
        with suppress(OSError):
            return (self._own / self._ref).read_bytes() == f"{commit}\n".encode()
        return False

    def has_other_work(self) -> bool:
        """Whether there may be another branch or a stash."""
        packed, own = self._own / "packed-refs", self._own / self._ref
        try:
            if packed.exists() and re.search(rb" refs/(heads/|stash)", packed.read_bytes()):
                return True
        except OSError:
            return True
        loose = (*self._own.glob("refs/heads/**/*"), *self._own.glob("refs/stash*"))
        return any(one != own and one not in own.parents for one in loose)

    def _is_repository(self, name: str) -> bool:
        path = self._path / name
        return not path.is_symlink() and os.path.lexists(path / ".git")

    async def _commit_of(self, name: str) -> str:
        found = await self._git("rev-parse", "-q", "--verify", f"{name}^{{commit}}", ok=(0, 1))
        return found.strip()

    async def merge(self, *refs: str) -> tuple[str, tuple[str, ...]]:
        """The commit afterwards, and the files with conflicts. It stops at the first merge that has some."""
        conflicts: tuple[str, ...] = ()
        for ref in refs:
            name = ref.removeprefix(ORIGIN).removeprefix("refs/heads/")
            try:
                await self._git("merge", "--quiet", "--no-stat", "-m", MERGED + name, ref)
            except GitFailed:
                unmerged = names(await self._git("ls-files", "-z", "--unmerged"))
                conflicts = tuple(dict.fromkeys(line.partition("\t")[2] for line in unmerged))
                if not conflicts:
                    raise
                self._write("MERGE_MSG", f"Resolve the conflicts with {name}\n")
                break
        return await self._commit_of("HEAD"), conflicts

    async def ignore_untracked(self) -> None:
        listing = ("--others", "--exclude-standard", "--directory", "--no-empty-directory")
        found = names(await self._git("ls-files", "-z", *listing))
        patterns = (re.sub(r"([\\*?\[ ])", r"\\\1", name).replace("\n", "?") for name in found)
        path = self._own / "info/exclude"
        earlier = path.read_text("utf-8", "surrogateescape") if path.is_file() else ""
        self._write("info/exclude", earlier + "".join(f"\n/{one}\n" for one in patterns))


def _config(user: Mapping[str, str]) -> str:
    """Line ends stay as they are, so that the runner and an agent with another configuration agree."""
    fixed = {"core.bare": "false", "core.autocrlf": "false", "core.longpaths": "true"}
    fixed |= {"gc.auto": "0", "maintenance.auto": "false", "commit.gpgsign": "false"}
    lines = []
    for name, value in {**user, **fixed}.items():
        section, key = name.split(".")
        quoted = value.replace("\\", "\\\\").replace('"', '\\"').replace("\n", " ")
        lines.append(f'[{section}]\n\t{key} = "{quoted}"\n')
    return "".join(lines)
