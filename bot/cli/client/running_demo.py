"""Lets commands in another terminal find a running ``ecos demo``.

A demo holds a lock on a file in the user's state folder, so the file of a killed one counts for nothing. Nothing in the
current folder can name a demo. Nearly every command imports this, so it imports little.
"""

import json
import os
import sys
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack, closing, contextmanager, suppress
from pathlib import Path
from typing import NamedTuple

from bot.config.folder import (
    get_app_key_path,
    get_ledger_path,
    get_local_group_path,
    get_operator_token_path,
    get_settings_path,
)
from bot.config.variables import DEFAULT_DATA_DIR
from bot.errors import Outage
from bot.system.files import remove_file
from bot.system.locks import FileLock
from bot.system.places import get_state_folder
from bot.system.private_files import (
    has_trusted_owner,
    is_writable_by_others,
    make_private_folder,
    write_private_file,
)

NEVER = frozenset(
    (
        *("serve", "executor", "mcp", "scan", "check", "demo", "sandbox", "run", "up"),
        *("erase", "backup", "log backup", "rebuild", "leave"),
        *("setup", "agent setup", "group init", "group add", "group remove"),
    )
)
"""They run an ecos of their own or real agents, destroy or save data, or write files that outlast the demo."""
OF_A_SCAN = frozenset(("status", "ready", "brief", "graph", "plan", "why", "context"))
"""They stay with a scan that is newer than the demo: its user has just been told to run them."""
_HERE = Path(DEFAULT_DATA_DIR)
_OF_A_SERVER = [
    place(_HERE).name
    for place in (
        get_settings_path,
        get_app_key_path,
        get_operator_token_path,
        get_local_group_path,
    )
]
_LEDGER = get_ledger_path(_HERE).name
_READY = b"\n"
"""Ends the file once the story is loaded."""


class Demo(NamedTuple):
    """``folder``: its data folder. ``url``: its simulated GitHub. ``story``: the file that it plays."""

    folder: str
    url: str
    story: str


class _Found(NamedTuple):
    demo: Demo
    file: Path
    ready: bool


@contextmanager
def announced(environment: Mapping[str, str], demo: Demo) -> Iterator[Callable[[], object]]:
    """Commands find ``demo`` until the block or the process ends. They wait until the function is called.

    If they cannot find it, it says what to do instead.
    """
    with ExitStack() as stack:
        ready: Callable[[], object] = lambda: None  # noqa: E731
        try:
            ready = _announce(stack, _folder(environment, make=True), demo)
        except OSError as error:
            _tell(
                f"Other terminals cannot find this demo ({error}). Set ECOS_DATA_DIR={demo.folder} there."
            )
        yield ready


def beside_demo(environment: Mapping[str, str], command: str) -> Mapping[str, str]:
    """``environment``, with the folder of a running demo if ``command``, such as ``log verify``, is to use that."""
    demos = [] if command in NEVER else _meant(environment)
    if not demos:
        return environment
    demo, file, ready = demos[-1]
    if command in OF_A_SCAN and _changed(_HERE / _LEDGER) > _changed(file):
        _tell(
            f"Using your scan in {_HERE}, which is newer than the running demo. "
            f"For the demo, set ECOS_DATA_DIR={demo.folder}"
        )
        return environment
    which = f", the newest of {len(demos)}" if demos[1:] else ""
    _tell(f"Using the demo at {demo.url}{which}.{'' if ready else ' Waiting until it is loaded.'}")
    if command in OF_A_SCAN and _changed(_HERE / _LEDGER):
        _tell(f"For your scan, set ECOS_DATA_DIR={_HERE}")
    while not ready:
        time.sleep(0.1)
        if (found := _read(file)) is None:
            raise Outage("the demo has ended: start it again with `ecos demo`")
        ready = found.ready
    return {**environment, "ECOS_DATA_DIR": demo.folder}


def demo_beside(environment: Mapping[str, str]) -> Demo | None:
    """The newest running demo, if the user has no other ecos here."""
    return next((one.demo for one in reversed(_meant(environment))), None)


def is_demo(environment: Mapping[str, str]) -> bool:
    """Whether the data folder is that of a running demo."""
    return any(one.demo.folder == environment.get("ECOS_DATA_DIR") for one in _running(environment))


def _meant(environment: Mapping[str, str]) -> list[_Found]:
    if any(environment.get(name, "").strip() for name in ("ECOS_DATA_DIR", "ECOS_URL")):
        return []
    demos = _running(environment)
    return demos if demos and not _has_server() else []


def _has_server() -> bool:
    """A scan writes a ``.gitignore`` beside its ledger; a restored backup has none."""
    try:
        names = {one.name for one in _HERE.iterdir()}
    except OSError as error:
        return not isinstance(error, FileNotFoundError)
    return not names.isdisjoint(_OF_A_SERVER) or (_LEDGER in names and ".gitignore" not in names)


def _changed(path: Path) -> float:
    try:
        return path.stat().st_mtime
    except OSError:
        return 0


def _folder(environment: Mapping[str, str], *, make: bool = False) -> Path:
    """Not ``XDG_RUNTIME_DIR``, which often differs between two terminals of one user. Raises OSError."""
    folder = get_state_folder(environment) / "ecos" / "demos"
    if make:
        make_private_folder(folder)
    if not _is_ours(folder):
        raise OSError(f"other users may write in {folder}")
    return folder


def _is_ours(path: Path) -> bool:
    return has_trusted_owner(path) and not is_writable_by_others(path)


def _announce(stack: ExitStack, folder: Path, demo: Demo) -> Callable[[], object]:
    """Returns what marks it as ready. The file is written only once its lock is held."""
    for old in folder.glob("*.json"):
        with suppress(OSError):
            if not _is_locked(old):
                _remove(old)
    path = folder / f"{time.time_ns()}-{os.getpid()}.json"
    text = json.dumps(demo._asdict())
    stack.callback(_remove, path)
    stack.enter_context(closing(FileLock(_lock_of(path))))
    write_private_file(path, text)

    def ready() -> None:
        with path.open("ab") as file:
            file.write(_READY)

    return ready


def _lock_of(path: Path) -> Path:
    """A file of its own: on Windows, nobody else can read what is locked."""
    return path.with_suffix(".lock")


def _remove(path: Path) -> None:
    with suppress(OSError):  # the next demo tries again
        remove_file(_lock_of(path))
        remove_file(path)


def _running(environment: Mapping[str, str]) -> list[_Found]:
    """The oldest first."""
    try:
        return [*filter(None, map(_read, sorted(_folder(environment).glob("*.json"))))]
    except OSError:
        return []


def _read(path: Path) -> _Found | None:
    """With a home folder on a network, the demo may run on another machine: then its folder is not here."""
    with suppress(OSError, ValueError, TypeError):
        if path.is_file() and _is_ours(path) and _is_locked(path):
            demo = Demo(**json.loads(text := path.read_bytes()))
            if has_trusted_owner(Path(demo.folder)):
                return _Found(demo, path, text.endswith(_READY))
    return None


def _is_locked(path: Path) -> bool:
    """One command tries the lock at a time; else it might take another one for the demo."""
    with closing(FileLock(path.parent.with_suffix(".lock"), wait=True)):
        try:
            if _lock_of(path).exists():
                FileLock(_lock_of(path)).close()
        except BlockingIOError:
            return True
    return False


def _tell(line: str) -> None:
    sys.stderr.write(f"{line}\n")
