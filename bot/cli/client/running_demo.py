"""Lets commands in another terminal find a running ``ecos demo`` or ``ecos sandbox --up``.

A demo announces itself with a file in the user's state folder and holds a lock on it, so the file of a killed
demo is ignored. Nothing in the current folder can name a demo. Nearly every command imports this module, so
it imports little.
"""

import json
import os
import sys
import time
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, closing, contextmanager, suppress
from pathlib import Path
from typing import NamedTuple, Protocol

from bot.basics.errors import Outage
from bot.config.folder import get_bot_address_path, get_ledger_path, is_folder_of_server
from bot.config.installation import find_installation
from bot.config.variables import DEFAULT_DATA_DIR
from bot.system.files import remove_file, replace_file
from bot.system.locks import FileLock
from bot.system.places import get_state_folder
from bot.system.private_files import has_trusted_owner, is_writable_by_others, make_private_folder, write_private_file

COMMANDS_NEVER_USING_DEMO = frozenset(
    (
        *("serve", "executor", "mcp", "scan", "check", "demo", "sandbox", "run", "up", "doctor"),
        *("erase", "backup", "log backup", "rebuild", "leave"),
        *("setup", "agent setup", "group init", "group add", "group remove"),
    )
)
"""The commands that never use a running demo.

They run an ecos of their own or real agents, destroy or save data, or write files that outlast the demo.
"""
COMMANDS_PREFERRING_SCAN = frozenset(("status", "ready", "brief", "graph", "plan", "why", "context"))
"""The commands that use a scan in place of the demo or of a stopped bot if the scan is newer, since its user
has just been told to run them.
"""
DEMO_RUNNER_FOLDER = "runner"
"""The folder of a demo's runner, within the demo's data folder."""
_COMMANDS_WITHOUT_INSTALLATION = frozenset(("scan", "check", "demo", "sandbox"))
_COMMANDS_OF_AGENTS = frozenset(("mcp", "run"))
"""The commands that never look for a demo, but use the one whose address and token they are given."""
_VARIABLES_SUFFIX = ".variables"
"""The suffix of the file with a demo's variables. Version 0.2 ignores an announcement with any further key."""
_LOCAL_DATA_FOLDER = Path(DEFAULT_DATA_DIR)
_LEDGER_FILE_NAME = get_ledger_path(_LOCAL_DATA_FOLDER).name
_READY_MARKER = b"\n"
"""The byte that a demo appends to its announcement file once its story is loaded."""


class Demo(NamedTuple):
    """What a running demo tells other terminals about itself."""

    folder: str
    """The demo's data folder."""
    url: str
    """The address of the demo's simulated GitHub."""
    story: str
    """The story file that the demo plays."""
    variables: Mapping[str, str] = {}
    """The variables that lead a command to the demo's GitHub, in place of the real one."""


class ReadyMarker(Protocol):
    """Marks a demo as ready, and adds the variables that were chosen during its start."""

    def __call__(self, chosen: Mapping[str, str] | None = None) -> None: ...


class _DemoAnnouncement(NamedTuple):
    """A running demo, the file that announces it, and whether its story is loaded."""

    demo: Demo
    file: Path
    ready: bool


@contextmanager
def announce_demo(environment: Mapping[str, str], demo: Demo) -> Iterator[ReadyMarker]:
    """Let other commands find ``demo`` until the block or the process ends, and yield a function that marks
    it as ready.

    Those commands wait until that function is called. If the demo cannot be announced, the user is told what
    to do instead.
    """
    with ExitStack() as stack:
        mark_ready: ReadyMarker = lambda chosen=None: None  # noqa: E731
        try:
            mark_ready = _write_announcement(stack, _locate_demos_folder(environment, make=True), demo)
        except OSError as error:
            _print_to_stderr(
                f"Other terminals cannot find this simulation ({error}). Set ECOS_DATA_DIR={demo.folder} there."
            )
        yield mark_ready


def redirect_to_demo(environment: Mapping[str, str], command: str) -> Mapping[str, str]:
    """Return ``environment`` with the data folder of a running demo, if ``command`` should use that demo.

    ``command`` is the full name, such as ``log verify``. The call waits until the demo has loaded its story.
    """
    demos = [] if command in COMMANDS_NEVER_USING_DEMO else _list_usable_demos(environment)
    if not demos:
        warn_of_unused_demo(environment, command)
        return environment
    demo, file, ready = demos[-1]
    if command in COMMANDS_PREFERRING_SCAN and _read_mtime(_LOCAL_DATA_FOLDER / _LEDGER_FILE_NAME) > _read_mtime(file):
        _print_to_stderr(
            f"Using your scan in {_LOCAL_DATA_FOLDER}, which is newer than the running simulation. "
            f"For the simulation, set ECOS_DATA_DIR={demo.folder}"
        )
        return environment
    newest_note = f", the newest of {len(demos)}" if demos[1:] else ""
    waiting_note = "" if ready else " It is still starting, and may ask something in its terminal. This command waits."
    _print_to_stderr(f"Using the simulated GitHub at {demo.url}{newest_note}.{waiting_note}")
    if command in COMMANDS_PREFERRING_SCAN and _read_mtime(_LOCAL_DATA_FOLDER / _LEDGER_FILE_NAME):
        _print_to_stderr(f"For your scan, set ECOS_DATA_DIR={_LOCAL_DATA_FOLDER}")
    if installation := find_installation(environment):
        _print_to_stderr(f"Its GitHub is simulated. For your real installation, set ECOS_DATA_DIR={installation}")
    while not ready:
        time.sleep(0.1)
        if (announcement := _read_announcement(file)) is None:
            raise Outage("the simulation has ended.\n  Start it again: `ecos demo`, or `ecos sandbox --up`")
        demo, ready = announcement.demo, announcement.ready
    return build_demo_environment(environment, demo)


def build_demo_environment(environment: Mapping[str, str], demo: Demo) -> dict[str, str]:
    """Return ``environment`` with the variables of ``demo``, whose programs come first on the PATH."""
    variables = {**demo.variables, "ECOS_DATA_DIR": demo.folder}
    if "PATH" in variables and "PATH" in environment:
        variables["PATH"] += os.pathsep + environment["PATH"]
    return {**environment, **variables}


def warn_of_unused_demo(environment: Mapping[str, str], command: str) -> None:
    """Say that ``command`` passes over a running demo, whose repositories may have the names of real ones."""
    if command in _COMMANDS_WITHOUT_INSTALLATION or not _list_running_demos(environment) or is_demo(environment):
        return
    may_use_address = command in _COMMANDS_OF_AGENTS or command not in COMMANDS_NEVER_USING_DEMO
    if may_use_address and _is_agent_of_demo(environment):
        return
    if command in COMMANDS_NEVER_USING_DEMO:
        advice = "It never uses a simulation."
    else:
        advice = f"For the simulation, unset ECOS_DATA_DIR and ECOS_URL, and use a folder without {_LOCAL_DATA_FOLDER}."
    _print_to_stderr(f"A simulated GitHub runs, but `ecos {command}` uses your real installation. {advice}")


def find_running_demo(environment: Mapping[str, str]) -> Demo | None:
    """Return the newest running demo, or None if there is none or the user has another ecos here."""
    return next((announcement.demo for announcement in reversed(_list_usable_demos(environment))), None)


def is_demo(environment: Mapping[str, str]) -> bool:
    """Whether the data folder is that of a running demo."""
    folder = environment.get("ECOS_DATA_DIR", "")
    return bool(folder) and any(
        os.path.realpath(announcement.demo.folder) == os.path.realpath(folder)
        for announcement in _list_running_demos(environment)
    )


def _is_agent_of_demo(environment: Mapping[str, str]) -> bool:
    """Return whether the variables have a token, and the address of a running demo's bot."""
    url = environment.get("ECOS_URL", "").strip().rstrip("/").replace("//localhost:", "//127.0.0.1:")
    for announcement in _list_running_demos(environment):
        with suppress(OSError, ValueError):
            if url and get_bot_address_path(Path(announcement.demo.folder)).read_text("ascii").strip() == url:
                return bool(environment.get("ECOS_TOKEN"))
    return False


def _list_usable_demos(environment: Mapping[str, str]) -> list[_DemoAnnouncement]:
    """Return the running demos, the oldest first, unless the user has named a bot or has a server in the
    current folder.
    """
    if any(environment.get(name, "").strip() for name in ("ECOS_DATA_DIR", "ECOS_URL")):
        return []
    demos = _list_running_demos(environment)
    return demos if demos and not is_folder_of_server(_LOCAL_DATA_FOLDER) else []


def _read_mtime(path: Path) -> float:
    """Return the time at which the file was last modified, or 0 if that cannot be read."""
    try:
        return path.stat().st_mtime
    except OSError:
        return 0


def _locate_demos_folder(environment: Mapping[str, str], *, make: bool = False) -> Path:
    """Return the folder in which demos announce themselves, creating it if ``make`` is set. Raises OSError.

    It is not in ``XDG_RUNTIME_DIR``, which often differs between two terminals of one user.
    """
    folder = get_state_folder(environment) / "ecos" / "demos"
    if make:
        make_private_folder(folder)
    if not _is_writable_only_by_user(folder):
        raise OSError(f"other users may write in {folder}")
    return folder


def _is_writable_only_by_user(path: Path) -> bool:
    return has_trusted_owner(path) and not is_writable_by_others(path)


def _write_announcement(stack: ExitStack, folder: Path, demo: Demo) -> ReadyMarker:
    """Write the file that announces ``demo``, and return the function that marks the demo as ready.

    The file is written only once its lock is held. The files of demos that have ended are removed first.
    """
    for old in folder.glob("*.json"):
        with suppress(OSError):
            if not _is_locked_by_demo(old):
                _remove_announcement(old)
    path = folder / f"{time.time_ns()}-{os.getpid()}.json"
    text = json.dumps({"folder": demo.folder, "url": demo.url, "story": demo.story})
    stack.callback(_remove_announcement, path)
    stack.enter_context(closing(FileLock(_locate_lock_file(path))))
    write_private_file(path.with_suffix(_VARIABLES_SUFFIX), json.dumps(demo.variables))
    write_private_file(path, text)

    def mark_ready(chosen: Mapping[str, str] | None = None) -> None:
        variables = {**demo.variables, **(chosen or {})}
        if variables != demo.variables:
            new_file = path.with_suffix(".new")  # A command that waits must not read half of it.
            write_private_file(new_file, json.dumps(variables))
            replace_file(new_file, path.with_suffix(_VARIABLES_SUFFIX))
        with path.open("ab") as file:
            file.write(_READY_MARKER)

    return mark_ready


def _locate_lock_file(path: Path) -> Path:
    """Return the path of the lock file for an announcement.

    The lock is a separate file, since on Windows nobody else can read a locked file.
    """
    return path.with_suffix(".lock")


def _remove_announcement(path: Path) -> None:
    with suppress(OSError):  # the next demo tries again
        remove_file(_locate_lock_file(path))
        remove_file(path)
        remove_file(path.with_suffix(_VARIABLES_SUFFIX))


def _list_running_demos(environment: Mapping[str, str]) -> list[_DemoAnnouncement]:
    """Return the announcements of the user's running demos, the oldest first."""
    try:
        return [*filter(None, map(_read_announcement, sorted(_locate_demos_folder(environment).glob("*.json"))))]
    except OSError:
        return []


def _read_announcement(path: Path) -> _DemoAnnouncement | None:
    """Read an announcement file, or return None if its demo does not run on this machine.

    With a home folder on a network, the demo may run on another machine. Its data folder is then not here.
    """
    with suppress(OSError, ValueError, TypeError):
        if path.is_file() and _is_writable_only_by_user(path) and _is_locked_by_demo(path):
            demo = Demo(**json.loads(text := path.read_bytes()))
            if (variables_file := path.with_suffix(_VARIABLES_SUFFIX)).exists():
                demo = demo._replace(variables=json.loads(variables_file.read_bytes()))
            if has_trusted_owner(Path(demo.folder)):
                return _DemoAnnouncement(demo, path, text.endswith(_READY_MARKER))
    return None


def _is_locked_by_demo(path: Path) -> bool:
    """Return whether a running demo holds the lock of the announcement at ``path``.

    Only one command tests the lock at a time. Otherwise it might mistake another command's test for the demo.
    """
    with closing(FileLock(path.parent.with_suffix(".lock"), wait=True)):
        try:
            if _locate_lock_file(path).exists():
                FileLock(_locate_lock_file(path)).close()
        except BlockingIOError:
            return True
    return False


def _print_to_stderr(line: str) -> None:
    sys.stderr.write(f"{line}\n")
