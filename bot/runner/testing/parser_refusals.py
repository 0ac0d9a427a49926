"""Decides whether a file that ecos's parser refuses is broken, by what the rest of its repository shows."""

import asyncio
import posixpath
import sys

from bot.record.proof import BrokenFile, FileFault
from bot.runner.testing.changed_tree import ChangedTreeReader
from bot.runner.testing.newer_python import NewerPython, NewerPythonFinder
from bot.system.limited_process import LimitedProcess
from bot.toolchains.file_checks.contents import ContentCheck, History, Refusal
from bot.toolchains.file_checks.dialects import do_neighbours_fail
from bot.toolchains.file_checks.python_versions import STATING_FILES, find_stated_minor_version
from bot.toolchains.file_checks.text_file import FileLanguage, decode_file, get_language, get_suffix
from bot.toolchains.project_folders import list_parents

_MAX_NEIGHBOURS = 20


class RefusalJudge:
    """Judges the refusals in one change."""

    def __init__(self, process: LimitedProcess, trees: ChangedTreeReader) -> None:
        self.missing_python = 0
        """The N of the newest Python 3.N that a file needed, and that is not installed."""
        self._process = process
        self._trees = trees
        self._finder = NewerPythonFinder()
        self._statements: dict[str, list[str]] = {}
        """For each folder, the texts of the files that may state its Python."""
        self._neighbour_verdicts: dict[tuple[str, str], bool] = {}
        """For a folder and a suffix, whether the neighbours fail."""

    async def settle(self, path: str, old_content: bytes, content: bytes, check: ContentCheck) -> ContentCheck:
        """Return ``check`` with its refusal as a fault, unless that is old or the parser is the wrong one.

        Raises LimitExceeded.
        """
        refusal = check.refusal
        if refusal is None:
            return check
        version = await self._read_stated_version(path, content) if get_language(path) is FileLanguage.PYTHON else 0
        if version > sys.version_info.minor:
            if (python := await self._finder.find(version)) is None:
                self.missing_python = max(self.missing_python, version)
                return check._replace(is_unchecked=True)
            refusal = await self._parse_again(python, _decode(path, old_content), _decode(path, content))
        elif refusal.history is History.NEW and await self._do_neighbours_fail(path):
            return check._replace(is_unchecked=True)
        if refusal is None or refusal.history is History.REFUSED:
            return check
        fault = BrokenFile(path, FileFault.DOES_NOT_PARSE, refusal.fault.line, refusal.fault.message)
        return check._replace(faults=[*check.faults, fault])

    async def _read_stated_version(self, path: str, content: bytes) -> int:
        """Return the N of the Python 3.N for which the file ``path`` is written, or 0 if nothing says so."""
        texts = [await self._read_statements(folder) for folder in list_parents(path)]
        return await self._process.call(find_stated_minor_version, _decode(path, content), texts)

    async def _read_statements(self, folder: str) -> list[str]:
        if folder not in self._statements:
            tree = await self._trees.read()
            found = await tree.read_new_files(posixpath.join(folder, name) for name in STATING_FILES)
            self._statements[folder] = [_decode(path, content) for path, content in found.items()]
        return self._statements[folder]

    async def _parse_again(self, python: NewerPython, old_source: str, source: str) -> Refusal | None:
        seconds = self._process.seconds_per_call
        if (fault := await python.find_fault(source, seconds)) is None:
            return None
        if not old_source.strip():
            return Refusal(fault, History.NEW)
        return Refusal(fault, History.REFUSED if await python.find_fault(old_source, seconds) else History.PARSED)

    async def _do_neighbours_fail(self, path: str) -> bool:
        place = posixpath.dirname(path), get_suffix(path)
        if place not in self._neighbour_verdicts:
            tree = await self._trees.read()
            neighbours = await asyncio.to_thread(tree.before.list_neighbours, *place, _MAX_NEIGHBOURS)
            contents = await tree.read_old_files(neighbours)
            self._neighbour_verdicts[place] = await self._process.call(do_neighbours_fail, contents)
        return self._neighbour_verdicts[place]


def _decode(path: str, content: bytes) -> str:
    file = decode_file(path, content)
    return file.text if file else ""
