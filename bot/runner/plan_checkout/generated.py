"""Keeps the files that a set-up has written out of a person's commits, and out of the way of updates.

A file counts as generated only while it has the stamp that the set-up left. After that it is the person's.
Of tracked files, only manifests, lock files and submodules count, since a person may save others during a set-up.
"""

import re
import shutil
from collections.abc import AsyncIterator, Collection, Iterable
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass
from itertools import count
from pathlib import Path

from bot.runner.git.program import Git, split_nul_separated
from bot.runner.plan_checkout.folder import CloneRecord
from bot.system.files import allow_long_path, remove_file
from bot.toolchains.lock_files import is_lock_file
from bot.toolchains.table import is_manifest

_MAX_NAMED_FILES = 5
_BLOCK_START = b"# Written by the set-up of `ecos checkout`\n"
_BLOCK_END = b"# End of the set-up's files\n"


@dataclass(frozen=True, slots=True)
class GeneratedFiles:
    """The generated files of the clone at ``tree``. Its methods raise Outage and OSError."""

    tree: Path
    git: Git
    record: CloneRecord
    kept_folder: Path
    """The folder that gets the discarded files, in a new numbered folder each time."""

    @asynccontextmanager
    async def reveal(self) -> AsyncIterator[None]:
        """Let git see the generated files during the block, and forget those that a person has changed."""
        if self.record.generated:
            await self._mark_tracked("--no-skip-worktree")
            self._write_exclusions(())
            changes = await self._stamp_changes()
            self.record.generated = dict(self.record.generated.items() & changes.items())
        try:
            yield
        finally:
            if self.record.generated:
                await self._mark_tracked("--skip-worktree")
                self._write_exclusions(await self._list_exclusions())

    @asynccontextmanager
    async def watch_set_up(self, notes: list[str]) -> AsyncIterator[None]:
        """Record what is written during the block, and add to ``notes`` what a person must know of that."""
        before = await self._stamp_changes()
        own_changes = dict(before.items() - self.record.generated.items())
        saved_edits = {
            path: await self.git("hash-object", "-w", "--", path)
            for path in await self.list_edited()
            if path in own_changes and (self.tree / path).is_file()
        }
        try:
            yield
        finally:
            after = await self._stamp_changes()
            self.record.generated = {path: after[path] for path in after.keys() - own_changes}
            if sources := await self._forget_sources():
                notes.append(f"Changed during the set-up, and left as changes of yours: {format_paths(sources)}.")
            if new_files := await self._list_exclusions():
                notes.append(
                    f"New since a set-up began, and ignored through .git/info/exclude: {format_paths(new_files)}."
                )
            if tracked := await self._list_tracked():
                await self._run_on_paths("reset", tracked)  # The link of a submodule stages it.
            notes += (
                f"The set-up has changed {path}. Git is told to overlook that, "
                "so it stays out of your commits. "
                "If you edit it, run `ecos checkout` again before you commit."
                for path in tracked
            )
            for path, stamp in own_changes.items():
                if await self._stamp_file(path) != stamp:
                    note = f"The set-up has written {path}, which had changes of yours."
                    if blob := saved_edits.get(path):
                        note += f" `git show {blob[:12]}` prints your version."
                    notes.append(note)

    async def _forget_sources(self) -> list[str]:
        """Stop counting as generated the tracked files that no package manager owns, and return them."""
        sources = [
            path
            for path in await self._list_tracked()
            if not (is_manifest(path) or is_lock_file(path) or (self.tree / path).is_dir())
        ]
        for path in sources:
            del self.record.generated[path]
        return sources

    async def discard(self, paths: Iterable[str]) -> list[str]:
        """Undo what the set-up did to those of ``paths`` that are generated, except submodules. Return the notes."""
        discarded = {path for path in self.record.generated.keys() & paths if not (self.tree / path).is_dir()}
        if not discarded:
            return []
        folders = (self.kept_folder / str(number) for number in count(1))
        kept_folder = next(folder for folder in folders if not folder.exists())
        tracked = discarded.intersection(await self._list_tracked())
        for path in discarded:
            # A person may have saved this file while the set-up ran.
            copy = allow_long_path(kept_folder / path)
            copy.parent.mkdir(parents=True, exist_ok=True)
            with suppress(FileNotFoundError):
                shutil.move(allow_long_path(self.tree / path), copy)
            del self.record.generated[path]
        if tracked:
            await self._run_on_paths("checkout", tracked)
        return [f"What an earlier set-up left as {format_paths(sorted(discarded))} is now in {kept_folder}"]

    async def list_edited(self) -> list[str]:
        """List the tracked files that have changes, staged or not."""
        options = ("--porcelain", "--no-renames", "--ignore-submodules=dirty", "-uno")
        return [entry[3:] for entry in await self._list_paths("status", *options)]

    async def _list_untracked(self, *options: str) -> tuple[str, ...]:
        return await self._list_paths("ls-files", "--others", "--exclude-standard", *options)

    async def _list_tracked(self) -> list[str]:
        return sorted(self.record.generated.keys() & await self._list_paths("ls-files"))

    async def _list_paths(self, *command: str) -> tuple[str, ...]:
        return split_nul_separated(await self.git(*command, "-z"))

    async def _run_on_paths(self, command: str, paths: Iterable[str]) -> None:
        options = ("--quiet", "--pathspec-from-file=-", "--pathspec-file-nul")
        await self.git("--literal-pathspecs", command, *options, stdin="\0".join(paths))

    async def _mark_tracked(self, option: str) -> None:
        if tracked := await self._list_tracked():
            await self.git("update-index", option, "-z", "--stdin", stdin="\0".join(tracked))

    async def _stamp_changes(self) -> dict[str, str]:
        paths = (*await self.list_edited(), *await self._list_untracked())
        return {path: await self._stamp_file(path) for path in paths}

    async def _stamp_file(self, path: str) -> str:
        """Return the commit of a submodule, or the size and the time of a file. A missing file has neither."""
        file = self.tree / path
        with suppress(OSError):
            if (file / ".git").exists():
                return await self.git("--git-dir", str(file / ".git"), "rev-parse", "HEAD", ok=(0, 128))
            status = allow_long_path(file).lstat()
            return f"{status.st_size} {status.st_mtime_ns}"
        return ""

    async def _list_exclusions(self) -> list[str]:
        """List the untracked generated files. A folder that has nothing else stands for all of its files."""
        untracked = set(await self._list_untracked())
        own_files = untracked - self.record.generated.keys()
        folders = tuple(
            entry
            for entry in await self._list_untracked("--directory", "--no-empty-directory")
            if entry.endswith("/") and not any(path.startswith(entry) for path in own_files)
        )
        return [*folders, *sorted(path for path in untracked - own_files if not path.startswith(folders))]

    def _write_exclusions(self, paths: Collection[str]) -> None:
        """Replace ecos's block in the clone's own list of ignored files."""
        file = self.tree / ".git/info/exclude"
        content = file.read_bytes().replace(b"\r\n", b"\n") if file.exists() else b""
        before, _, rest = content.partition(_BLOCK_START)
        content = before + rest.partition(_BLOCK_END)[2]
        if paths:
            patterns = (re.sub(r"[\\*?\[ ]", r"\\\g<0>", path).replace("\n", "?") for path in paths)
            lines = "".join(f"/{pattern}\n" for pattern in patterns)
            content = _BLOCK_START + lines.encode(errors="surrogateescape") + _BLOCK_END + content
        file.parent.mkdir(exist_ok=True)
        remove_file(file)  # It may be a link.
        file.write_bytes(content)


def format_paths(paths: list[str]) -> str:
    """Name the first few of ``paths``, and count the others."""
    names = ", ".join(paths[:_MAX_NAMED_FILES])
    if len(paths) > _MAX_NAMED_FILES:
        names += f" and {len(paths) - _MAX_NAMED_FILES} more"
    return names
