"""Runs git safely in the working tree of one issue, where an agent may have written anything, also in ``.git``.

Call :meth:`WorkingTree.sanitize_git_folder` before git runs there, and only after the agent has ended. Git
then reads no configuration but the runner's, has no credentials, and never enters a nested repository, which
has a configuration of its own. That is why ``git add``, ``git commit`` and ``git status`` are not used.
"""

import os
import re
from collections.abc import AsyncIterator, Iterable, Mapping
from contextlib import asynccontextmanager, suppress
from pathlib import Path

from bot.runner.git.check import PathProblem, PublishRules
from bot.runner.git.clone import ORIGIN_REF_PREFIX
from bot.runner.git.diff import SUBMODULE_MODE, read_diff
from bot.runner.git.disk_limits.limits import DiskLimits
from bot.runner.git.disk_limits.modes import stage_with_modes
from bot.runner.git.disk_limits.names import DiskNames
from bot.runner.git.index import read_index, stage_files
from bot.runner.git.litter import find_litter
from bot.runner.git.pointers import find_lfs_contents, find_missing_submodules
from bot.runner.git.program import NULL_DEVICE, Git, GitFailed, format_settings, split_nul_separated
from bot.runner.git.served import SERVED_FOLDER_NAME, ServedCopy
from bot.runner.github.remote import RemoteRepository
from bot.system.files import is_link, remove_file, remove_tree
from bot.system.places import SYSTEM_VARIABLES
from bot.toolchains.toolchain import BUILDS_FOLDER

_INHERITED_VARIABLES = (
    *("PATH", "HOME", "USERPROFILE", "XDG_CONFIG_HOME", "TMPDIR", "TEMP", "TMP", "TZ", "LC_ALL", "GIT_EXEC_PATH"),
    *SYSTEM_VARIABLES,
)
_UNSAFE_GIT_FILES = (
    *(".git", "commondir", "config.worktree", "shallow"),
    *("info/grafts", "info/sparse-checkout", "info/attributes", "rr-cache"),
)
"""The names in ``.git`` that could point git to other files or change what it sees, and are therefore removed."""
_TREE_SETTINGS = {
    "core.bare": "false",
    "core.longpaths": "true",
    "gc.auto": "0",
    "maintenance.auto": "false",
    "commit.gpgsign": "false",
}
_ATTRIBUTE_SYNTAX_PATTERN = re.compile(r"[\s\\*\[]", re.ASCII)
"""Matches the characters of a path that do not stand for themselves in a file of attributes."""
_LITTER_HEADING = "# no work\n"
"""The comment in ``info/exclude`` that precedes each rule that the runner has added for litter."""
_LITTER_RULE_PATTERN = re.compile(f"\n{_LITTER_HEADING}.*\n")
_OWN_COMMIT_PATTERN = re.compile(
    r"^\w+ (\w+) [^\t\n]*\tcommit(?: \((?:amend|initial)\))?: (?!(?i:(?:wip|te?mp|checkpoint|fixup)\b|[a-z]+$))(.+)",
    re.MULTILINE,
)
"""Matches the reflog's line for a ``git commit``, which the runner never uses, with a subject that says something."""
_DETACHED_COMMIT_PATTERN = re.compile(r"\tcommit.*\n([0-9a-f]+) .*\tcheckout: moving from \1 to ")
UNFINISHED_OPERATION_FILES = (
    "MERGE_HEAD",
    "MERGE_MSG",
    "MERGE_MODE",
    "CHERRY_PICK_HEAD",
    "REVERT_HEAD",
    "rebase-merge",
    "rebase-apply",
    "sequencer",
)
"""The names in ``.git`` that mark an unfinished merge, cherry-pick, revert or rebase."""


class WorkingTree:
    """A git working tree whose content is not trusted, with the operations that the runner performs on it."""

    def __init__(self, path: Path, branch: str, git: Git, rules: PublishRules) -> None:
        self._path = path
        self._git_folder = path / ".git"
        self._branch = branch
        self._branch_ref = f"refs/heads/{branch}"
        self.rules = rules
        self.uncommittable_paths: dict[str, PathProblem] = {}
        """The paths that :meth:`commit_files` could not commit, each with the reason."""
        self.ambiguous_paths: list[str] = []
        """The paths whose change :meth:`commit_files` has undone, since the disk does not show what was meant."""
        self._limits = DiskLimits()
        self.has_agent_committed = False
        """Whether :meth:`commit_files` found HEAD at another commit than the runner had left it."""
        self.converts_line_ends = False
        self.moved_submodules = set[str]()
        """The submodules that :meth:`commit_files` commits as they are checked out."""
        environment = {name: value for name, value in git.environment.items() if name in _INHERITED_VARIABLES}
        self.git = Git(environment, git.settings, locks=git.locks).in_folder(
            path,
            GIT_DIR=str(self._git_folder),
            GIT_WORK_TREE=str(path),
            GIT_CONFIG_GLOBAL=NULL_DEVICE,
            GIT_CONFIG_NOSYSTEM="1",
            GIT_NO_REPLACE_OBJECTS="1",
        )

    @property
    def names(self) -> DiskNames:
        return DiskNames(self._path, self.git, self._limits)

    def sanitize_git_folder(self, clone: Path, url: str, user_settings: Mapping[str, str]) -> None:
        """Create ``.git``, or clean an existing one, and write the runner's configuration into it.

        Cleaning removes stale locks, and everything that would make git run a program or reach other files.
        """
        for folder in (self._path, self._git_folder):
            if os.path.lexists(folder) and (is_link(folder) or not folder.is_dir()):
                remove_file(folder)
            folder.mkdir(exist_ok=True)
        pending_folders = [self._git_folder]
        while pending_folders:
            for entry in list(pending_folders.pop().iterdir()):
                if is_link(entry) or entry.suffix == ".lock" or not (entry.is_dir() or entry.is_file()):
                    remove_tree(entry)
                elif entry.is_dir():
                    pending_folders.append(entry)
        for name in _UNSAFE_GIT_FILES:
            remove_tree(self._git_folder / name)
        (self._git_folder / "refs").mkdir(exist_ok=True)
        # The clone's configuration says what this file system can do.
        config = (clone / "config").read_text("utf-8")
        self._limits = DiskLimits.from_git_config(config)
        config += format_settings({**user_settings, **_TREE_SETTINGS})
        # The address of a submodule may be relative to that of the branch's remote.
        remote = {
            "remote.origin.url": url,
            "remote.origin.pushurl": NULL_DEVICE,
            "remote.origin.fetch": f"+refs/heads/*:{ORIGIN_REF_PREFIX}*",
        }
        config += format_settings({**remote, f"branch.{self._branch}.remote": "origin"})
        self.converts_line_ends = user_settings["core.autocrlf"] != "false"
        self._write_git_file("config", config)
        # A whole path, since some libraries, such as aider's, cannot follow a relative one.
        self._write_git_file("objects/info/alternates", f"{clone.absolute().as_posix()}/objects\n")
        if not (self._git_folder / "HEAD").is_file():
            self._write_git_file("HEAD", f"ref: {self._branch_ref}\n")

    def _write_git_file(self, name: str, text: str) -> None:
        """Write the file ``name`` in ``.git`` without following a link, unless it already has this content."""
        path = Path(os.path.normpath(self._git_folder / name))
        data = text.encode(errors="surrogateescape")
        with suppress(OSError):
            status = path.lstat()
            is_plain_file = not is_link(path) and path.is_file() and status.st_nlink == 1
            if is_plain_file and status.st_size == len(data) and path.read_bytes() == data:
                return
        remove_tree(path)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(data)

    def write_remote_refs(self, refs: Mapping[str, str], *branches: str) -> None:
        """Write the refs that let the agent see these ``branches`` of GitHub. A new working tree also gets the tags."""
        if not (self._git_folder / "packed-refs").exists():
            tags = (f"{refs[ref]} {ref}\n" for ref in refs if ref.startswith("refs/tags/"))
            self._write_git_file("packed-refs", "".join(tags))
        for ref in (ORIGIN_REF_PREFIX + branch for branch in branches):
            if ref in refs:
                self._write_git_file(ref, f"{refs[ref]}\n")

    def write_base_branch(self, refs: Mapping[str, str], remote: RemoteRepository) -> None:
        """Write the refs of the base and of the default branch. ``origin/HEAD`` names the base, as tools expect."""
        branch = remote.base_branch
        self.write_remote_refs(refs, branch, remote.default_branch)
        self._write_git_file(f"{ORIGIN_REF_PREFIX}HEAD", f"ref: {ORIGIN_REF_PREFIX}{branch}\n")

    def write_dependency_files(self, served: Iterable[ServedCopy], link_files: Mapping[str, str]) -> None:
        """Write exactly these ``served`` copies, and the files of a link, which are in ``.git`` or beside the tree."""
        remove_tree(self._git_folder / SERVED_FOLDER_NAME)
        for copy in served:
            for name, text in copy.list_files().items():
                self._write_git_file(name, text)
        for path, text in link_files.items():
            self._write_git_file(f"../{path}", text)

    def write_builds(self, archives: Mapping[str, bytes]) -> None:
        """Write exactly these ``archives`` of siblings, each at its path from the working tree."""
        remove_tree(self._path / BUILDS_FOLDER)
        for path, content in archives.items():
            file = self._path / path
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(content)

    async def read_submodule_heads(self) -> dict[str, str]:
        """Return the commit that each submodule has checked out, by its path."""
        if not (self._path / ".gitmodules").exists():
            return {}
        heads = await _read_submodule_entries(self.git)
        heads = {path: commit for path, commit in heads.items() if self._is_nested_repository(path)}
        modified = split_nul_separated(await self.git("ls-files", "-z", "--modified"))
        # Staging into a scratch index reads a submodule's HEAD without running git inside of it.
        scratch_index = self._git_folder / "submodules.index"
        scratch_git = self.git.in_folder(self._path, GIT_INDEX_FILE=str(scratch_index))
        remove_tree(scratch_index)
        for path in heads.keys() & modified:
            await scratch_git("update-index", "--add", "--", path, ok=(0, 128))
        return heads | await _read_submodule_entries(scratch_git)

    async def check_out(self, commit: str, *, clean: bool) -> None:
        """Reset the branch and the files to ``commit``.

        With ``clean``, also remove the files that git neither tracks nor ignores.
        """
        self._write_git_file("HEAD", f"ref: {self._branch_ref}\n")
        await self.git("reset", "--quiet", "--hard", commit, "--")
        if clean:
            # Git for Windows fails on a file called `nul`. It is litter, so it is never committed.
            await self.git("clean", "-fdq", "--exclude=[Nn][Uu][Ll]")
        await self.names.align_disk()

    @asynccontextmanager
    async def disable_merge_drivers(self) -> AsyncIterator[None]:
        """Let each conflict in this block be one. A driver such as ``union`` would keep lines that a revert removes."""
        binary_files = await self.git("ls-files", "-z", "--", ":(attr:-merge)", ":(attr:merge=binary)")
        patterns = (_ATTRIBUTE_SYNTAX_PATTERN.sub("?", path) for path in split_nul_separated(binary_files))
        exceptions = "".join(f"/{pattern} -merge\n" for pattern in patterns)
        self._write_git_file("info/attributes", f"* merge=text\n{exceptions}")
        try:
            yield
        finally:
            remove_tree(self._git_folder / "info/attributes")

    def move_branch_to(self, commit: str) -> None:
        """Move the branch to ``commit`` without touching the files, which must already match that commit."""
        self._write_git_file(self._branch_ref, f"{commit}\n")

    async def commit_files(self, last_known_commit: str, start: str) -> str:
        """Commit all files to the branch, wherever HEAD is, and return the commit.

        ``last_known_commit`` is the commit to continue from if HEAD has none. ``start`` is the commit on
        which the work began, or empty if that is not known.
        """
        abandoned_tip = ""
        if (self._git_folder / "HEAD").read_bytes().strip() != f"ref: {self._branch_ref}".encode():
            abandoned_tip = await self._resolve_commit(self._branch_ref)
        parent, parent_tree = await self._resolve_first_revision("HEAD", abandoned_tip, last_known_commit)
        if not (self._git_folder / "index").exists():
            await self.git("read-tree", parent)
        self.has_agent_committed = parent != last_known_commit
        await self._stage_work(last_known_commit, parent)
        original_commit = start or last_known_commit
        merge_base = original_commit
        if self.has_agent_committed:
            merge_base = (await self.git("merge-base", parent, original_commit, ok=(0, 1))).strip()
        if merge_base != original_commit and (not merge_base or self._was_amended(last_known_commit)):
            # The history is new, and the files are as the agent wants them.
            self._write_git_file("MERGE_HEAD", f"{last_known_commit}\n")
            merge_base = original_commit
        if abandoned_tip:
            await self.git("update-ref", f"refs/heads/left-{abandoned_tip[:12]}", abandoned_tip)
        commit = await self._write_commit("Unpublished work", parent, parent_tree)
        if abandoned_tip:
            commit = await self._merge_back(commit, abandoned_tip)
        if start and merge_base != start:
            # The agent has reset the branch. That must not undo what GitHub has.
            commit = await self._merge_back(commit, start)
        return commit

    async def _stage_work(self, last_known_commit: str, head: str) -> None:
        """Stage all changes, also those that git does not see or would spoil on this disk."""
        if self._limits == DiskLimits() and not self.converts_line_ends:
            await stage_files(self.git, await self._list_changed_files())
            return
        rewound = await self._find_rewound_paths(last_known_commit, head) if self.has_agent_committed else set()
        await self.names.stage_renames(last_known_commit, rewound)
        files, twins = await self.names.stage_twins(last_known_commit, await self._list_changed_files())
        exempt = {*rewound, *self.uncommittable_paths}
        undone = await stage_with_modes(
            self.git, files, last_known_commit, self._limits, exempt=exempt, changes_modes=self.rules.changes_modes
        )
        self.ambiguous_paths = [*twins, *undone]
        await self.names.align_disk()

    async def _find_rewound_paths(self, last_known_commit: str, head: str) -> set[str]:
        """Find the paths that ``last_known_commit`` lacks, and that a reset of the branch has brought back."""
        fork = (await self.git("merge-base", head, last_known_commit, ok=(0, 1))).strip()
        diff = await read_diff(self.git, last_known_commit, fork or last_known_commit)
        return {path for path, change in diff.items() if change.is_new}

    def read_reflog(self) -> str:
        """Read git's log of the moves of HEAD."""
        reflog = self._git_folder / "logs/HEAD"
        return reflog.read_text("utf-8", "replace") if reflog.is_file() else ""

    async def find_own_subject(self, last_known_commit: str, commit: str) -> str:
        """Return the subject of the first commit that the agent has made between these two, and that says something."""
        subjects = dict(_OWN_COMMIT_PATTERN.findall(self.read_reflog()))
        commits = (await self.git("rev-list", "--reverse", commit, f"^{last_known_commit}", "--")).split()
        return next(filter(None, map(subjects.get, commits)), "")

    def _was_amended(self, last_known_commit: str) -> bool:
        """Return whether only ``git commit`` has moved HEAD away from ``last_known_commit``, according to the reflog.

        Unlike a reset, a commit does not revert any file.
        """
        lines = self.read_reflog().split("\n")
        for line in reversed([*filter(None, lines)]):
            old, new, *_ = line.split(" ")
            if old != new and "\tcommit" not in line:
                return False
            if old == last_known_commit:
                return old != new
        return False

    async def commit_index(self, message: str, head: str, files: Iterable[str]) -> str:
        """Commit the index on top of ``head``, with ``files`` as they are on the disk."""
        await stage_files(self.git, files)
        await self.names.align_disk()
        return await self._write_commit(message, *await self._resolve_first_revision(head))

    async def hash_file(self, path: str) -> str:
        """Return the object id that the file would have in a commit, or "" if it is missing, a link or a folder."""
        file = self._path / path
        if is_link(file) or not file.is_file():
            return ""
        return (await self.git("hash-object", "--", path)).strip()

    async def _list_changed_files(self) -> list[str]:
        """List the files to commit, and record in ``uncommittable_paths`` those that cannot be committed."""
        if self.rules.allowed or self.rules.named_files:  # What was litter before may be wanted now.
            self._write_git_file("info/exclude", _LITTER_RULE_PATTERN.sub("", self._read_excludes()))
        output = await self.git("ls-files", "-z", "-t", "--modified", "--others", "--exclude-standard")
        # Tracked names first: a file may have become a folder.
        is_new = {line[2:]: line[0] == "?" for line in reversed(split_nul_separated(output))}
        litter = find_litter(path for path in is_new if is_new[path] and self.rules.may_be_litter(path))
        litter |= {path: path for path in is_new if is_new[path] and self.rules.is_local(path)}
        self.ignore_paths(litter.values(), is_litter=True)
        files = []
        for path, is_untracked in is_new.items():
            # Any other submodule may only be behind after a merge, or have an unmerged library checked out.
            if path in self.moved_submodules or not (path in litter or self._is_nested_repository(path)):
                files.append(path)
            elif path not in litter and is_untracked:
                self.uncommittable_paths[path.rstrip("/")] = PathProblem.NESTED
        lfs_files = await find_lfs_contents(self.git, self._path, files)
        self.uncommittable_paths |= {path: PathProblem.LFS for path, changed in sorted(lfs_files.items()) if changed}
        unchanged_paths = {*lfs_files, *await find_missing_submodules(self.git, self._path, files)}
        return [path for path in files if path not in unchanged_paths]

    async def _write_commit(self, message: str, parent: str, parent_tree: str) -> str:
        """Commit the index unless nothing changed, and end any merge or similar operation that is under way."""
        tree = (await self.git("write-tree")).strip()
        merge_head = await self._resolve_commit("MERGE_HEAD") if (self._git_folder / "MERGE_HEAD").exists() else ""
        commit = parent
        if merge_head or tree != parent_tree:
            parents = ("-p", parent, *(("-p", merge_head) if merge_head else ()))
            commit = (await self.git("commit-tree", *parents, "-m", message, tree)).strip()
        if not self._is_branch_at(commit):
            await self.git("update-ref", self._branch_ref, commit)
        self._write_git_file("HEAD", f"ref: {self._branch_ref}\n")
        for name in UNFINISHED_OPERATION_FILES:
            remove_tree(self._git_folder / name)
        return commit

    async def _merge_back(self, head: str, other: str) -> str:
        """Merge into ``head`` the commit ``other``, which the agent has left behind, and return the new commit.

        Conflict markers stay in the files, so that the check before publishing finds them.
        """
        await self.names.make_way_for(other)
        await self.git("merge", "--quiet", "--no-ff", "--no-commit", other, ok=(0, 1))
        unmerged = {*split_nul_separated(await self.git("ls-files", "-z"))}.difference(await read_index(self.git))
        conflicts = [path for path in await self._list_changed_files() if path in unmerged]
        await self.names.check_can_show(conflicts)
        return await self.commit_index("Bring back earlier commits", head, conflicts)

    async def _resolve_first_revision(self, *revisions: str) -> tuple[str, str]:
        """Return the commit id and the tree id of the first of ``revisions`` that exists."""
        request = "".join(f"{revision}^{{commit}}\n{revision}^{{tree}}\n" for revision in revisions if revision)
        lines = (await self.git("cat-file", "--batch-check=%(objectname)", stdin=request)).split("\n")
        for commit, tree in zip(lines[::2], lines[1::2], strict=False):
            if commit.isalnum() and tree.isalnum():
                return commit, tree
        raise GitFailed(f"the commit {revisions[-1]} is missing")

    def _is_branch_at(self, commit: str) -> bool:
        """Return whether the branch's ref file names ``commit``. The answer is also False if only git could tell."""
        with suppress(OSError):
            return (self._git_folder / self._branch_ref).read_bytes() == f"{commit}\n".encode()
        return False

    def list_detached_commits(self) -> list[str]:
        """List the commits that the agent made on no branch, and then left."""
        return _DETACHED_COMMIT_PATTERN.findall(self.read_reflog())

    def has_other_work(self) -> bool:
        """Return whether the repository may have a stash, or commits beside the issue's branch."""
        if self.list_detached_commits():
            return True
        packed_refs = self._git_folder / "packed-refs"
        branch_file = self._git_folder / self._branch_ref
        try:
            if packed_refs.exists() and re.search(rb" refs/(heads/|stash)", packed_refs.read_bytes()):
                return True
        except OSError:
            return True
        loose_refs = (*self._git_folder.glob("refs/heads/**/*"), *self._git_folder.glob("refs/stash*"))
        return any(ref_file != branch_file and ref_file not in branch_file.parents for ref_file in loose_refs)

    def _is_nested_repository(self, name: str) -> bool:
        path = self._path / name
        return not path.is_symlink() and os.path.lexists(path / ".git")

    async def _resolve_commit(self, name: str) -> str:
        """Return the id of the commit that the revision ``name`` refers to, or an empty text if there is none."""
        output = await self.git("rev-parse", "-q", "--verify", f"{name}^{{commit}}", ok=(0, 1))
        return output.strip()

    async def list_untracked(self, *options: str) -> tuple[str, ...]:
        """List the files that git does not track. A folder without tracked files is listed as one name with a slash."""
        listing_options = ("--others", "--exclude-standard", "--directory", "--no-empty-directory")
        return split_nul_separated(await self.git("ls-files", "-z", *listing_options, *options))

    def ignore_paths(self, paths: Iterable[str], *, is_litter: bool = False) -> None:
        """Make git ignore these files and folders in this workspace."""
        patterns = [re.sub(r"([\\*?\[ ])", r"\\\1", path).replace("\n", "?") for path in sorted({*paths})]
        if patterns:
            heading = _LITTER_HEADING if is_litter else ""
            rules = "".join(f"\n{heading}/{pattern}\n" for pattern in patterns)
            self._write_git_file("info/exclude", self._read_excludes() + rules)

    def _read_excludes(self) -> str:
        file = self._git_folder / "info/exclude"
        return file.read_text("utf-8", "surrogateescape") if file.is_file() else ""


async def _read_submodule_entries(git: Git) -> dict[str, str]:
    """Return the commit of each submodule in git's index, by its path."""
    return {path: entry.object_id for path, entry in (await read_index(git)).items() if entry.mode == SUBMODULE_MODE}
