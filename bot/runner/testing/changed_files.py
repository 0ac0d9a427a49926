"""Holds the files that a commit changes against their earlier versions, without a checkout and without a command.

The rules are in ``bot/toolchains/file_checks/``.
"""

import asyncio
import codecs
import posixpath
from collections.abc import AsyncIterator, Collection, Iterable, Sequence
from contextlib import suppress
from itertools import islice
from typing import NamedTuple

from bot.basics.record import replace
from bot.record.proof import MAX_PROOF_ROWS, BrokenFile, FileCheck, FileFault
from bot.runner.git.diff import ABSENT_MODE, FileChange, read_blob_contents, read_blob_sizes, read_diff
from bot.runner.git.program import Git, split_nul_separated
from bot.runner.testing.changed_tree import FILE_MODE_PREFIX, ChangedTree, ChangedTreeReader
from bot.runner.testing.parser_refusals import RefusalJudge
from bot.system.limited_process import LimitedProcess, LimitedProcessPool, LimitExceeded
from bot.toolchains.file_checks.contents import check_content
from bot.toolchains.file_checks.dead_links import LinkCheck
from bot.toolchains.file_checks.file_kinds import has_binary_suffix, is_document
from bot.toolchains.file_checks.link_conventions import LinkConventions, choose_sample
from bot.toolchains.file_checks.link_targets import strip_delimiters
from bot.toolchains.file_checks.real_links import list_links_of_pages, locate_real_links
from bot.toolchains.file_checks.text_file import (
    MARKDOWN_SUFFIXES,
    BeyondLimits,
    TextFile,
    decode_file,
    is_markdown,
)

MAX_FILE_BYTES = 5_000_000
MAX_SECONDS_PER_FILE = 10
MAX_SECONDS = 300
"""The time after which the remaining files are left unchecked."""
_BATCH_BYTES = 8_000_000
_MAX_RENAME_CANDIDATES = 1000
"""Git compares each new file with each deleted one. Above this number, it pairs only equal contents and names."""
_EXECUTABLE_MODE = "100755"


class _Versions(NamedTuple):
    """A file before and after the change. The id of a side that it lacks is empty."""

    old_path: str
    old_id: str
    path: str
    new_id: str


_Contents = tuple[_Versions, bytes, bytes]


async def check_changed_files(
    git: Git, before: str, commit: str, processes: LimitedProcessPool | None = None
) -> FileCheck:
    """Return the faults that ``commit`` has in its files, and ``before`` had not. Raises Outage and OSError."""
    changes = await read_diff(git, before, commit)
    former_paths = await _read_former_paths(git, before, commit, changes.values())
    files = [
        _pair_versions(changes[former_paths.get(path, path)], change)
        for path, change in changes.items()
        if change.new_mode.startswith(FILE_MODE_PREFIX) and not has_binary_suffix(path)
    ]
    deleted_paths = {path for path, change in changes.items() if change.new_mode == ABSENT_MODE}
    async with (processes or LimitedProcessPool()).borrow(MAX_SECONDS_PER_FILE) as process:
        inspection = _Inspection(git, process, ChangedTreeReader(git, commit, changes))
        await inspection.check_contents(files)
        if inspection.garbled:  # The words may come from a file that was deleted.
            sources = (changes[path] for path in deleted_paths - {*former_paths.values()})
            await inspection.check_contents([_pair_versions(change, change) for change in sources])
        pages = [file for file in files if is_markdown(file.path)]
        if pages or deleted_paths:
            await inspection.check_links(pages, has_deletions=bool(deleted_paths))
    faults = inspection.list_faults()
    return FileCheck(
        checked_count=len(inspection.checked - inspection.unchecked),
        broken=tuple(_select_listed(faults)),
        broken_count=len(faults) + inspection.unlisted_count,
        unchecked=tuple(sorted(inspection.unchecked)[:MAX_PROOF_ROWS]),
        unchecked_count=len(inspection.unchecked),
        changes_only_documents=await asyncio.to_thread(are_only_documents, changes.values()),
        missing_python=inspection.refusals.missing_python,
    )


def are_only_documents(changes: Iterable[FileChange]) -> bool:
    """Return whether none of ``changes`` is to code, or to how code is installed, built or run."""
    return all(map(_changes_document, changes))


def _select_listed(faults: Sequence[BrokenFile]) -> list[BrokenFile]:
    """Return those ``faults`` that a proof has room for, in their order. A fault's further lines are left out first."""
    first_positions: dict[BrokenFile, int] = {}
    for position, fault in enumerate(faults):
        first_positions.setdefault(replace(fault, line=0), position)
    positions = dict.fromkeys((*first_positions.values(), *range(len(faults))))
    return [faults[position] for position in sorted(islice(positions, MAX_PROOF_ROWS))]


class _Inspection:
    """Reads files in batches, and collects what the rules say about them."""

    def __init__(self, git: Git, process: LimitedProcess, trees: ChangedTreeReader) -> None:
        self._git = git
        self._process = process
        self._trees = trees
        self.refusals = RefusalJudge(process, trees)
        self._clock = asyncio.get_running_loop().time
        self._deadline = self._clock() + MAX_SECONDS
        self._deadline_of_search = self._deadline
        """When the search for dead links in the current file must end. It runs in a thread, which nothing can stop."""
        self._faults: list[BrokenFile] = []
        self._removed_words: set[str] = set()
        self._last_contents: dict[str, bytes] = {}
        """The blobs of the last batch. Of a small change, they are all that the check of links needs."""
        self.garbled: dict[str, dict[str, int]] = {}
        self.unlisted_count = 0
        """The number of dead links that are only counted, since their file has so many."""
        self.checked: set[str] = set()
        self.unchecked: set[str] = set()

    async def check_contents(self, files: Sequence[_Versions]) -> None:
        async for batch in self._read_batches(files):
            for file, old, new in batch:
                try:
                    self._check_deadline()
                    result = await self._process.call(check_content, file.old_path, old, file.path, new)
                    result = await self.refusals.settle(file.path, old, new, result)
                except LimitExceeded:
                    self._leave_unchecked(file)
                    continue
                self._faults += result.faults
                self._removed_words.update(result.garbling.removed)
                if result.garbling.added:
                    self.garbled[file.path] = result.garbling.added
                if result.is_unchecked:
                    self._leave_unchecked(file)
                elif result.is_text and file.new_id:
                    self.checked.add(file.path)

    async def check_links(self, changed_pages: Sequence[_Versions], *, has_deletions: bool) -> None:
        """Check the links of ``changed_pages``, and those of all other pages to what was deleted."""
        tree = await self._trees.read()
        links = LinkCheck(tree.before, tree.after)
        pages = [*changed_pages, *(await self._find_linking_pages(tree, links) if has_deletions else ())]
        conventions = None
        async for batch in self._read_batches(pages):
            try:
                if conventions is None:
                    self._check_deadline()
                    # Learning takes the parser, and most changes have no link that needs it.
                    if not await asyncio.to_thread(_has_doubtful_links, links, batch):
                        continue
                    conventions = await self._learn_conventions(tree, pages)
            except LimitExceeded:
                self.unchecked.update(page.path for page in pages)
                return
            for file, page, targets in await asyncio.to_thread(self._find_suspects, links, conventions, batch):
                try:
                    self._check_deadline()
                    places = await self._process.call(locate_real_links, page, targets)
                except LimitExceeded:
                    self._leave_unchecked(file)
                    continue
                self.unlisted_count += max(len(places) - MAX_PROOF_ROWS, 0)
                links_of_file = [
                    BrokenFile(file.path, FileFault.DEAD_LINK, line, strip_delimiters(target))
                    for target, line in places
                ]
                self._faults += _select_listed(links_of_file)

    async def _find_linking_pages(self, tree: ChangedTree, links: LinkCheck) -> list[_Versions]:
        """List the unchanged pages that may link to what has gone. Once the time is over, any may."""
        words = await asyncio.to_thread(lambda: links.gone_words)
        paths: Iterable[str] = tree.after.is_opaque_by_path
        if "" not in words:
            with suppress(TimeoutError):
                async with asyncio.timeout_at(self._deadline):
                    paths = await _search_markdown(self._git, tree.commit, words)
        ids = await asyncio.to_thread(tree.get_ids_of_unchanged_files, filter(is_markdown, paths))
        return [_Versions(path, object_id, path, object_id) for path, object_id in ids.items()]

    async def _learn_conventions(self, tree: ChangedTree, pages: Sequence[_Versions]) -> LinkConventions:
        """Read a sample of the base's pages, for the check of ``pages``. Raises LimitExceeded."""
        sample = await asyncio.to_thread(choose_sample, tree.before, [page.old_path for page in pages])
        links_by_page = await self._process.call(list_links_of_pages, await tree.read_old_files(sample))
        return LinkConventions(tree.before, tree.after, links_by_page, self._check_search_time)

    def list_faults(self) -> list[BrokenFile]:
        """List all faults, with the first garbled word of each file that has not merely come from another one."""
        faults = list(self._faults)
        for path, lines in self.garbled.items():
            if word := next((word for word in lines if word not in self._removed_words), None):
                faults.append(BrokenFile(path, FileFault.GARBLED, lines[word], word))
        # Many dead links must not push a file that does not parse out of the list.
        return sorted(faults, key=lambda fault: (fault.fault is FileFault.DEAD_LINK, fault.path, fault.line))

    def _find_suspects(
        self, links: LinkCheck, conventions: LinkConventions, batch: Iterable[_Contents]
    ) -> list[tuple[_Versions, TextFile, set[str]]]:
        """Return the files that seem to have new dead links, each with its new version and their targets."""
        suspects = []
        for file, old_content, content in batch:
            old, new = _decode_versions(file, old_content, content)
            self._deadline_of_search = min(self._clock() + MAX_SECONDS_PER_FILE, self._deadline)
            try:
                self._check_search_time()
                if new and (targets := links.find_dead_targets(old, new, conventions)):
                    suspects.append((file, new, targets))
            except BeyondLimits, LimitExceeded:
                self._leave_unchecked(file)
        return suspects

    async def _read_batches(self, files: Sequence[_Versions]) -> AsyncIterator[list[_Contents]]:
        if all(object_id in self._last_contents for object_id in _list_ids(files)):
            yield self._pair_with_contents(files)
            return
        sizes = await read_blob_sizes(self._git, _list_ids(files))
        batches: list[list[_Versions]] = []
        room_bytes = 0
        for file in files:
            old_bytes, new_bytes = sizes.get(file.old_id, 0), sizes.get(file.new_id, 0)
            if max(old_bytes, new_bytes) > MAX_FILE_BYTES:
                self._leave_unchecked(file)
                continue
            if room_bytes <= 0:
                batches.append([])
                room_bytes = _BATCH_BYTES
            batches[-1].append(file)
            room_bytes -= old_bytes + new_bytes
        for batch in batches:
            if self._clock() > self._deadline:
                self.unchecked.update(file.path for file in batch if file.new_id)
                continue
            self._last_contents = await read_blob_contents(self._git, _list_ids(batch))
            yield self._pair_with_contents(batch)

    def _pair_with_contents(self, files: Sequence[_Versions]) -> list[_Contents]:
        contents = self._last_contents
        return [(file, contents.get(file.old_id, b""), contents.get(file.new_id, b"")) for file in files]

    def _check_deadline(self) -> None:
        if self._clock() > self._deadline:
            raise LimitExceeded

    def _check_search_time(self) -> None:
        if self._clock() > self._deadline_of_search:
            raise LimitExceeded

    def _leave_unchecked(self, file: _Versions) -> None:
        if file.new_id:
            self.unchecked.add(file.path)


def _decode_versions(file: _Versions, old_content: bytes, content: bytes) -> tuple[TextFile | None, TextFile | None]:
    new = decode_file(file.path, content)
    return (new if file[:2] == file[2:] else decode_file(file.old_path, old_content)), new


def _has_doubtful_links(links: LinkCheck, batch: Iterable[_Contents]) -> bool:
    versions = (_decode_versions(*contents) for contents in batch)
    try:
        return any(new and links.find_doubtful_links(old, new) for old, new in versions)
    except BeyondLimits:
        return True


async def _read_former_paths(git: Git, before: str, commit: str, changes: Collection[FileChange]) -> dict[str, str]:
    """Return the former path of each file that was moved."""
    added = [change.path for change in changes if change.is_new]
    deleted = [change.path for change in changes if change.new_mode == ABSENT_MODE]
    if not added or not deleted:
        return {}
    options = ("-r", "-z", "--name-status", "--find-renames", f"-l{_MAX_RENAME_CANDIDATES}", "--diff-filter=R")
    fields = (await git("diff-tree", *options, before, commit)).split("\0")
    former_paths = dict(zip(fields[2::3], fields[1::3], strict=True))
    # Git finds no likeness in a short file, or in one that has another encoding now.
    paths_by_name = {posixpath.basename(path): path for path in sorted({*deleted} - {*former_paths.values()})}
    for path in added:
        if path not in former_paths and (former_path := paths_by_name.pop(posixpath.basename(path), None)):
            former_paths[path] = former_path
    return former_paths


async def _search_markdown(git: Git, commit: str, words: Collection[str]) -> list[str]:
    """List the Markdown files of ``commit`` that may have one of ``words``. Git finds them quicker than Python."""
    # No word can be found in UTF-16 or UTF-32, so such a file is found by its byte order mark.
    marks = (mark.decode(errors="surrogateescape") for mark in (codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    options = ("--files-with-matches", "-z", "--text", "--fixed-strings", "--ignore-case", "--no-color", "-f", "-")
    files = (f":(icase)*{suffix}" for suffix in MARKDOWN_SUFFIXES)
    output = await git("grep", *options, commit, "--", *files, stdin="\n".join((*words, *marks)), ok=(0, 1))
    return [name.removeprefix(f"{commit}:") for name in split_nul_separated(output)]


def _pair_versions(old: FileChange, new: FileChange) -> _Versions:
    old_id = old.old_id if old.old_mode.startswith(FILE_MODE_PREFIX) else ""
    return _Versions(old.path, old_id, new.path, new.new_id if new.has_content else "")


def _list_ids(files: Iterable[_Versions]) -> Collection[str]:
    return dict.fromkeys(object_id for file in files for object_id in (file.old_id, file.new_id) if object_id)


def _changes_document(change: FileChange) -> bool:
    modes = {change.old_mode, change.new_mode} - {ABSENT_MODE}
    is_plain = all(mode.startswith(FILE_MODE_PREFIX) for mode in modes)
    # A disk of Windows may mark each file as executable. Markdown is no program all the same.
    is_program = _EXECUTABLE_MODE in modes and not is_markdown(change.path)
    return is_plain and not is_program and is_document(change.path)
