"""The working tree of one issue. An agent may have written anything in it, also in its ``.git``.

So call :meth:`Tree.secure` before git runs here, and only when the agent has ended. Git then reads no configuration but
the runner's, has no credentials, and never enters a nested repository, which has a configuration of its own. That is
why ``git add``, ``git commit`` and ``git status`` are not used.
"""

import os
import re
from collections.abc import Iterable, Mapping
from contextlib import suppress
from pathlib import Path

from bot.runner.git.check import Problem, Rules
from bot.runner.git.clone import ORIGIN
from bot.runner.git.litter import find_litter
from bot.runner.git.pointers import lfs_contents, missing_submodules
from bot.runner.git.program import NOTHING, Git, GitFailed, names
from bot.system.files import is_link, remove_file, remove_tree
from bot.system.places import SYSTEM_VARIABLES

_VARIABLES = ("PATH", "HOME", "USERPROFILE", "XDG_CONFIG_HOME", "TMPDIR", "TEMP", "TMP", "TZ")
_VARIABLES += ("LC_ALL", "GIT_EXEC_PATH", *SYSTEM_VARIABLES)
_REDIRECTS = (
    *(".git", "commondir", "config.worktree", "shallow"),
    *("info/grafts", "info/sparse-checkout", "info/attributes", "rr-cache"),
)
_SETTINGS = {
    "core.bare": "false",
    "core.longpaths": "true",
    "gc.auto": "0",
    "maintenance.auto": "false",
    "commit.gpgsign": "false",
}
_LITTER_HEADING = "# no work\n"
_LITTER_RULE = re.compile(f"\n{_LITTER_HEADING}.*\n")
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
    def __init__(self, path: Path, branch: str, git: Git, rules: Rules) -> None:
        self._path = path
        self._own = path / ".git"
        self._branch = branch
        self._ref = f"refs/heads/{branch}"
        self.rules = rules
        self.left_out: dict[str, Problem] = {}
        """The work that :meth:`commit_files` could not commit."""
        self.agent_committed = False
        self.converts_line_ends = False
        plain = {name: value for name, value in git.environment.items() if name in _VARIABLES}
        self.git = Git(plain, git.settings, locks=git.locks).at(
            path,
            GIT_DIR=str(self._own),
            GIT_WORK_TREE=str(path),
            GIT_CONFIG_GLOBAL=NOTHING,
            GIT_CONFIG_NOSYSTEM="1",
            GIT_NO_REPLACE_OBJECTS="1",
        )

    def secure(self, clone: Path, url: str, user: Mapping[str, str]) -> None:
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
        config = (clone / "config").read_text("utf-8") + _format_settings({**user, **_SETTINGS})
        # The address of a submodule may be relative to that of the branch's remote.
        remote = {"remote.github.url": url, "remote.github.pushurl": NOTHING}
        config += _format_settings({**remote, f"branch.{self._branch}.remote": "github"})
        self.converts_line_ends = user["core.autocrlf"] != "false"
        self._write("config", config)
        # A whole path, since some libraries, such as aider's, cannot follow a relative one.
        self._write("objects/info/alternates", f"{clone.absolute().as_posix()}/objects\n")
        if not (self._own / "HEAD").is_file():
            self._write("HEAD", f"ref: {self._ref}\n")

    def _write(self, name: str, text: str) -> None:
        path = self._own / name
        data = text.encode(errors="surrogateescape")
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
        await self.git("reset", "--quiet", "--hard", commit, "--")
        if clean:
            # Git for Windows fails on a file called `nul`. It is litter, so it is never committed.
            await self.git("clean", "-fdq", "--exclude=[Nn][Uu][Ll]")

    def point_at(self, commit: str) -> None:
        """Move the branch to a commit that has the files as they are."""
        self._write(self._ref, f"{commit}\n")

    async def commit_files(self, known: str, start: str) -> str:
        """Commit all files to the branch, wherever HEAD is, and return the commit.

        ``known``: the commit to go on from if HEAD has none. ``start``: what the work began on, if that is known.
        """
        left = ""
        if (self._own / "HEAD").read_bytes().strip() != f"ref: {self._ref}".encode():
            left = await self._commit_of(self._ref)
        parent, parent_tree = await self._first_of("HEAD", left, known)
        if not (self._own / "index").exists():
            await self.git("read-tree", parent)
        await self._stage(await self._list_changed_files())
        self.agent_committed = parent != known
        origin = start or known
        common = origin
        if self.agent_committed:
            common = (await self.git("merge-base", parent, origin, ok=(0, 1))).strip()
        if common != origin and (not common or self._was_amended(known)):
            # The history is new, and the files are as the agent wants them.
            self._write("MERGE_HEAD", f"{known}\n")
            common = origin
        if left:
            await self.git("update-ref", f"refs/heads/left-{left[:12]}", left)
        commit = await self._commit("Unpublished work", parent, parent_tree)
        if left:
            commit = await self._merge_back(commit, left)
        if start and common != start:
            # The agent has reset the branch. That must not undo what GitHub has.
            commit = await self._merge_back(commit, start)
        return commit

    def _was_amended(self, known: str) -> bool:
        """Whether only ``git commit`` has moved HEAD from ``known``. Unlike a reset, that takes no file back."""
        reflog = self._own / "logs/HEAD"
        lines = reflog.read_text("utf-8", "replace").split("\n") if reflog.is_file() else []
        for line in reversed([*filter(None, lines)]):
            old, new, *_ = line.split(" ")
            if old != new and "\tcommit" not in line:
                return False
            if old == known:
                return old != new
        return False

    async def commit_index(self, message: str, head: str, files: Iterable[str]) -> str:
        """Commit the index on top of ``head``, with ``files`` as they are on the disk."""
        await self._stage(files)
        return await self._commit(message, *await self._first_of(head))

    async def hash_file(self, path: str) -> str:
        """Return the id that the file would have in a commit; empty if it is missing, a link or a folder."""
        file = self._path / path
        if is_link(file) or not file.is_file():
            return ""
        return (await self.git("hash-object", "--", path)).strip()

    async def _list_changed_files(self) -> list[str]:
        """List the files to commit, and note in ``left_out`` those that cannot be."""
        if self.rules.allowed:  # The profile may now allow what was litter before.
            self._write("info/exclude", _LITTER_RULE.sub("", self._read_excludes()))
        listed = await self.git(
            "ls-files", "-z", "-t", "--modified", "--others", "--exclude-standard"
        )
        # Tracked names first: a file may have become a folder.
        is_new = {line[2:]: line[0] == "?" for line in reversed(names(listed))}
        litter = find_litter(
            path for path in is_new if is_new[path] and not self.rules.allows(path)
        )
        self.ignore(litter.values(), is_litter=True)
        files = []
        for path, is_untracked in is_new.items():
            # A submodule changes only if the agent stages it: after a merge, its checkout is behind.
            if path not in litter and not self._is_repository(path):
                files.append(path)
            elif path not in litter and is_untracked:
                self.left_out[path.rstrip("/")] = Problem.NESTED
        lfs = await lfs_contents(self.git, self._path, files)
        self.left_out |= {path: Problem.LFS for path, changed in sorted(lfs.items()) if changed}
        kept = {*lfs, *await missing_submodules(self.git, self._path, files)}
        return [path for path in files if path not in kept]

    async def _stage(self, files: Iterable[str]) -> None:
        if given := "".join(f"{path}\0" for path in files):
            await self.git(
                "update-index", "--add", "--remove", "--replace", "-z", "--stdin", stdin=given
            )

    async def _commit(self, message: str, parent: str, parent_tree: str) -> str:
        """Commit the index unless nothing changed, and end a merge or the like that is under way."""
        tree = (await self.git("write-tree")).strip()
        merged = await self._commit_of("MERGE_HEAD") if (self._own / "MERGE_HEAD").exists() else ""
        commit = parent
        if merged or tree != parent_tree:
            parents = ("-p", parent, *(("-p", merged) if merged else ()))
            commit = (await self.git("commit-tree", *parents, "-m", message, tree)).strip()
        if not self._has_branch_at(commit):
            await self.git("update-ref", self._ref, commit)
        self._write("HEAD", f"ref: {self._ref}\n")
        for name in _UNFINISHED:
            remove_tree(self._own / name)
        return commit

    async def _merge_back(self, head: str, other: str) -> str:
        """Merge a commit that the agent has left behind. The markers of conflicts stay, for the check to find."""
        await self.git("merge", "--quiet", "--no-ff", "--no-commit", other, ok=(0, 1))
        return await self.commit_index(
            "Bring back earlier commits", head, await self._list_changed_files()
        )

    async def _first_of(self, *revisions: str) -> tuple[str, str]:
        """The commit and the tree of the first that exists."""
        asked = "".join(f"{one}^{{commit}}\n{one}^{{tree}}\n" for one in revisions if one)
        lines = (await self.git("cat-file", "--batch-check=%(objectname)", stdin=asked)).split("\n")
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
        packed = self._own / "packed-refs"
        own = self._own / self._ref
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
        found = await self.git("rev-parse", "-q", "--verify", f"{name}^{{commit}}", ok=(0, 1))
        return found.strip()

    async def list_untracked(self, *options: str) -> tuple[str, ...]:
        """List the files that git does not track. A folder without tracked files is one name, with a slash."""
        listing = ("--others", "--exclude-standard", "--directory", "--no-empty-directory")
        return names(await self.git("ls-files", "-z", *listing, *options))

    def ignore(self, paths: Iterable[str], *, is_litter: bool = False) -> None:
        """Make git ignore these files and folders in this workspace."""
        patterns = [
            re.sub(r"([\\*?\[ ])", r"\\\1", path).replace("\n", "?") for path in sorted({*paths})
        ]
        if patterns:
            heading = _LITTER_HEADING if is_litter else ""
            rules = "".join(f"\n{heading}/{pattern}\n" for pattern in patterns)
            self._write("info/exclude", self._read_excludes() + rules)

    def _read_excludes(self) -> str:
        file = self._own / "info/exclude"
        return file.read_text("utf-8", "surrogateescape") if file.is_file() else ""


def _format_settings(settings: Mapping[str, str]) -> str:
    lines = []
    for name, value in settings.items():
        section, _, rest = name.partition(".")
        subsection, _, key = rest.rpartition(".")
        header = f'{section} "{subsection}"' if subsection else section
        quoted = value.replace("\\", "\\\\").replace('"', '\\"').replace("\n", " ")
        lines.append(f'[{header}]\n\t{key} = "{quoted}"\n')
    return "".join(lines)
