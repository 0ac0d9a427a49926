"""Builds the folder in which an agent reads. Its checkouts are plain files, without history, remote or credential."""

import asyncio
import os
import re
from collections.abc import Iterator, Sequence
from pathlib import Path

from bot.basics.errors import Outage
from bot.basics.vocabulary import RepoName
from bot.config.lenient_text import decode_leniently
from bot.record.readings import INPUT_FOLDER, FoundQuotes, InputFile, ReadingCheckout, ReadingJob
from bot.runner.git.program import NULL_DEVICE
from bot.runner.git.work_folder import Copy, is_valid_copy_name
from bot.runner.github.remote import RemoteRepository
from bot.runner.parts import RunnerParts
from bot.runner.pushes.checking import check_unmerged_pushes
from bot.system.files import allow_long_path, remove_file, remove_tree
from bot.system.private_files import make_private_folder
from bot.text.code_quotes import find_shared_phrases
from bot.text.credential_files import is_likely_credential_path

_WITHOUT_USER_SETTINGS = {"GIT_CONFIG_GLOBAL": NULL_DEVICE, "GIT_CONFIG_NOSYSTEM": "1"}


class ScratchFolder:
    """The files of one reading, below ``root``. The methods raise Outage and OSError."""

    def __init__(self, parts: RunnerParts, job: ReadingJob, root: Path, attachments: Sequence[InputFile] = ()) -> None:
        self.workspace = root / "work"
        self.empty_folder = root / "empty"
        """What a wrapper mounts in place of a clone."""
        self._parts = parts
        self._job = job
        self._root = root
        self._attachments = attachments
        self.copies: dict[int, Copy] = {}
        """The clone and the commit of each checkout, by its repository's id."""
        self.remotes: dict[int, RemoteRepository] = {}
        self.base_tips: dict[int, str] = {}
        self.missing_checkouts: list[int] = []

    async def fill(self, max_missing: int = 0) -> None:
        """Write the files of each repository, and the other files. Of all but the first, ``max_missing`` may fail."""
        inputs = self.workspace / INPUT_FOLDER
        for folder in (self._root.parent, self._root, self.empty_folder, self.workspace, inputs):
            make_private_folder(folder)
        for file in (*self._attachments, *self._job.files):
            name = re.sub(r"[^\w.-]", "_", file.name)
            name = name if is_valid_copy_name(name) else f"_{name}"
            (inputs / name).write_bytes(file.text.encode(errors="replace"))
        for checkout in self._job.checkouts:
            try:
                copy = self.copies[checkout.id] = await self._fetch_copy(checkout)
            except Outage:
                if not self.copies or len(self.missing_checkouts) >= max_missing:
                    raise
                self.missing_checkouts.append(checkout.id)
                continue
            await self._write_copy(copy, self.workspace / copy.name)
        # Some agents refuse to start outside a repository, and others would take one further up for theirs.
        git = self._parts.workspaces.git.in_folder(self.workspace, **_WITHOUT_USER_SETTINGS)
        await git("init", "--quiet", "--template=", "--initial-branch=main")

    async def rewrite_checkout(self, repository_id: int, commit: str) -> None:
        """Replace the files of one repository with those of ``commit``."""
        copy = self.copies[repository_id]
        folder = self.workspace / copy.name
        await asyncio.to_thread(remove_tree, folder)
        await self._write_copy(Copy(copy.name, copy.clone, commit), folder)

    async def find_quotes(self, texts: Sequence[str]) -> tuple[FoundQuotes, ...]:
        """Find what ``texts`` share with each repository and with the attachments.

        The files are written anew for that, since the agent may have changed its own.
        """
        attached = (file.text for file in self._attachments)
        found = [FoundQuotes(None, await asyncio.to_thread(find_shared_phrases, texts, attached))]
        folder = self._root / "compared"
        for repository_id, copy in self.copies.items():
            await asyncio.to_thread(remove_tree, folder)
            await self._write_copy(copy, folder)
            phrases = await asyncio.to_thread(find_shared_phrases, texts, _read_paths_and_texts(folder))
            found.append(FoundQuotes(repository_id, phrases))
        return tuple(found)

    async def _fetch_copy(self, checkout: ReadingCheckout) -> Copy:
        remote = await self._parts.pulls.fetch_repository(RepoName(*checkout.repository.split("/")))
        if remote.id != checkout.id:
            raise Outage(f"another repository is called {checkout.repository} now")
        if not is_valid_copy_name(checkout.folder):
            raise Outage(f"no folder on this machine can be called {checkout.folder}")
        self.remotes[checkout.id] = remote
        clone = self._parts.workspaces.get_clone(remote)
        tip = self.base_tips[checkout.id] = await clone.fetch_tip(remote, "")
        if checkout.commit:
            await clone.fetch(remote)
            await check_unmerged_pushes(self._parts, [(checkout.repository, remote, checkout.commit)])
        return Copy(checkout.folder, clone, checkout.commit or tip)

    async def _write_copy(self, copy: Copy, folder: Path) -> None:
        make_private_folder(folder)
        if not copy.commit:  # The repository is empty.
            return
        index = self._root / "index"
        remove_tree(index)
        git = copy.clone.git.in_folder(
            folder, GIT_WORK_TREE=str(folder), GIT_INDEX_FILE=str(index), **_WITHOUT_USER_SETTINGS
        )
        # A link could lead to files that the readers may not see.
        await git.with_settings({"core.symlinks": "false"})("read-tree", "--reset", "-u", copy.commit)
        await asyncio.to_thread(_remove_credential_files, folder)


def _list_files(root: Path) -> Iterator[tuple[str, Path]]:
    """Yield each file below ``root``, after its name as git writes it."""
    root = allow_long_path(root)
    for folder, _, names in os.walk(root):
        for name in names:
            path = Path(folder, name)
            yield path.relative_to(root).as_posix(), path


def _remove_credential_files(root: Path) -> None:
    for name, path in _list_files(root):
        if is_likely_credential_path(name):
            remove_file(path)


def _read_paths_and_texts(root: Path) -> Iterator[str]:
    """Yield the path of each file below ``root``, and its content unless it is binary."""
    for name, path in _list_files(root):
        text = decode_leniently(path.read_bytes())
        yield name + ("" if "\0" in text else f"\n{text}")
