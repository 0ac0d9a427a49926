"""Parses Python that is newer than ecos's own with an interpreter of this machine. The file's code never runs."""

import asyncio
import json
import sys
from collections.abc import AsyncIterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from subprocess import DEVNULL
from tempfile import TemporaryDirectory

from bot.system.child_process import ChildProcess
from bot.system.limited_process import LimitExceeded
from bot.system.places import find_program
from bot.toolchains.file_checks.syntax import SyntaxFault

_START_SECONDS = 30
_LATER_VERSIONS = 4
"""So many versions after the stated one are looked for by name."""
_ISOLATED = ("-I", "-S", "-W", "ignore", "-c")
"""With these options, Python imports nothing from the current folder, a variable or an installed package."""
_PRINT_MINOR_VERSION = "import sys; print(sys.version_info.minor)"
_PRINT_FAULT = """
import json, sys
try:
    compile(sys.stdin.buffer.read().decode(), "", "exec", dont_inherit=True)
except SyntaxError as error:
    print(json.dumps([error.lineno or 0, error.msg]))
"""
_FIND_WITH_UV = ("python", "find", "--system", "--no-project", "--no-config", "--no-python-downloads", "--offline")


@dataclass(frozen=True, slots=True)
class NewerPython:
    """An installed interpreter."""

    command: tuple[str, ...]
    minor_version: int

    async def find_fault(self, source: str, seconds: float) -> SyntaxFault | None:
        """Return why ``source`` does not parse. Raises LimitExceeded if the interpreter gives no answer."""
        answer = await _run((*self.command, *_ISOLATED, _PRINT_FAULT), seconds, source)
        if answer is None:
            raise LimitExceeded
        if not answer:
            return None
        line, message = json.loads(answer)
        return SyntaxFault(line, f"{message} (Python 3.{self.minor_version})")


class NewerPythonFinder:
    """Searches once for each version."""

    def __init__(self) -> None:
        self._found: dict[int, NewerPython | None] = {}

    async def find(self, minor_version: int) -> NewerPython | None:
        """Return an interpreter of Python 3.``minor_version`` or later, if one is installed."""
        if minor_version not in self._found:
            self._found[minor_version] = await _search(minor_version)
        return self._found[minor_version]


async def _search(minor_version: int) -> NewerPython | None:
    async for command in _iter_candidates(minor_version):
        answer = await _run((*command, *_ISOLATED, _PRINT_MINOR_VERSION), _START_SECONDS)
        if answer and answer.isdecimal() and int(answer) >= minor_version:
            return NewerPython(command, int(answer))
    return None


async def _iter_candidates(minor_version: int) -> AsyncIterator[tuple[str, ...]]:
    versions = [f"3.{minor}" for minor in range(minor_version, minor_version + _LATER_VERSIONS + 1)]
    for name in (*(f"python{version}" for version in versions), "python3", "python"):
        if program := _find_installed(name):
            yield (program,)
    if sys.platform == "win32" and (launcher := _find_installed("py")):
        yield launcher, "-3"  # That is the newest one. Asked for a version that it lacks, the launcher may install it.
    if uv := _find_installed("uv"):
        path = await _run((uv, *_FIND_WITH_UV, f">={versions[0]}"), _START_SECONDS)
        if path and not _is_in_current_checkout(Path(path)):
            yield (path,)


def _find_installed(name: str) -> str | None:
    program = find_program(name)
    return program if program and not _is_in_current_checkout(Path(program)) else None


def _is_in_current_checkout(program: Path) -> bool:
    """Return whether ``program`` belongs to a checkout in which ecos was started, and whose folder is on the PATH."""
    folder = Path.cwd()
    checkouts = (root for root in (folder, *folder.parents) if root != Path.home() and (root / ".git").exists())
    return any(program.parent.resolve().is_relative_to(root) for root in checkouts)


async def _run(command: Sequence[str], seconds: float, text: str = "") -> str | None:
    """Return what ``command`` prints for the input ``text``, or None if it fails."""
    # In a project's folder, a version manager would start the interpreter that the project names.
    with TemporaryDirectory(prefix="ecos-", ignore_cleanup_errors=True) as folder:
        try:
            child = await ChildProcess(command, folder=Path(folder), errors=DEVNULL).start()
        except OSError:
            return None
        try:
            async with asyncio.timeout(seconds):
                child.write(text.encode())
                child.stdin.close()
                output = await child.stdout.read()
                return output.decode(errors="replace").strip() if await child.wait() == 0 else None
        except TimeoutError:
            return None
        finally:
            await child.stop()
