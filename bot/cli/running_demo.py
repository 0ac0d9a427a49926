"""Lets commands in another terminal find a running ``ecos demo``.

A demo holds a lock on a file in the user's state folder, so the file of a killed one counts for nothing. Nothing in the
current folder can name a demo. Nearly every command imports this: keep it to the standard library.
"""

import fcntl
import json
import os
import sys
import time
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import NamedTuple

NEVER = frozenset(
    (
        *("serve", "executor", "mcp", "scan", "check", "demo", "sandbox"),
        *("erase", "backup", "log backup", "rebuild", "leave"),
        *("setup", "agent setup", "group init", "group add", "group remove"),
    )
)
"""They run an ecos of their own, destroy or save data, or write files that outlast the demo."""
OF_A_SCAN = frozenset(("status", "ready", "brief", "graph", "plan", "why", "context"))
"""They stay with a scan that is newer than the demo: its user has just been told to run them."""
_HERE = Path(".ecos")
_OF_A_SERVER = ("ecos.env", "app.pem", "operator.token", "local-group")
_LEDGER = "ledger.sqlite"


class Demo(NamedTuple):
    """``folder``: its data folder. ``url``: its simulated GitHub. ``story``: the file that it plays."""

    folder: str
    url: str
    story: str


@contextmanager
def announced(environment: Mapping[str, str], demo: Demo) -> Iterator[None]:
    """Commands find ``demo`` until the block or the process ends. If they cannot, it says what to do instead."""
    with ExitStack() as stack:
        try:
            _announce(stack, _folder(environment, make=True), demo)
        except OSError as error:
            _tell(
                f"Other terminals cannot find this demo ({error}). Set ECOS_DATA_DIR={demo.folder} there."
            )
        yield


def beside_demo(environment: Mapping[str, str], command: str) -> Mapping[str, str]:
    """``environment``, with the folder of a running demo if ``command``, such as ``log verify``, is to use that."""
    found = None if command in NEVER else _meant(environment)
    if found is None:
        return environment
    demo, since, count = found
    if command in OF_A_SCAN and _changed(_HERE / _LEDGER) > since:
        _tell(
            f"Using your scan in {_HERE}, which is newer than the running demo. "
            f"For the demo, set ECOS_DATA_DIR={demo.folder}"
        )
        return environment
    _tell(f"Using the demo at {demo.url}{f', the newest of {count}' if count > 1 else ''}.")
    return {**environment, "ECOS_DATA_DIR": demo.folder}


def demo_beside(environment: Mapping[str, str]) -> Demo | None:
    """The running demo, if the user has no other ecos here."""
    found = _meant(environment)
    return found[0] if found else None


def is_demo(environment: Mapping[str, str]) -> bool:
    """Whether the data folder is that of a running demo."""
    return any(one.folder == environment.get("ECOS_DATA_DIR") for one, _ in _running(environment))


def _meant(environment: Mapping[str, str]) -> tuple[Demo, float, int] | None:
    """The newest demo, since when it can be found, and how many run."""
    if any(environment.get(name, "").strip() for name in ("ECOS_DATA_DIR", "ECOS_URL")):
        return None
    demos = _running(environment)
    return (*demos[-1], len(demos)) if demos and not _has_server() else None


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
    state = Path(environment.get("XDG_STATE_HOME", ""))
    if not state.is_absolute():
        state = Path(environment.get("HOME", ""), ".local", "state")
    if not state.is_absolute():
        raise OSError("HOME is not set")
    folder = state / "ecos" / "demos"
    if make:
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    if not _is_ours(folder.stat()):
        raise OSError(f"other users may write in {folder}")
    return folder


def _is_ours(status: os.stat_result) -> bool:
    return status.st_uid == os.geteuid() and not status.st_mode & 0o022


def _announce(stack: ExitStack, folder: Path, demo: Demo) -> None:
    """The file gets its name only once it is locked and complete."""
    for old in folder.glob("*.json"):
        with suppress(OSError), _opened(old, os.O_RDONLY) as descriptor:
            if not _is_locked(descriptor):
                old.unlink()
    path = folder / f"{time.time_ns()}-{os.getpid()}.json"
    new = path.with_suffix(".new")
    descriptor = stack.enter_context(_opened(new, os.O_WRONLY | os.O_CREAT | os.O_EXCL))
    stack.callback(new.unlink, missing_ok=True)
    fcntl.flock(descriptor, fcntl.LOCK_EX)
    os.write(descriptor, json.dumps(demo._asdict()).encode())
    stack.callback(new.rename(path).unlink, missing_ok=True)


def _running(environment: Mapping[str, str]) -> list[tuple[Demo, float]]:
    """Each with the time of its file, the oldest first."""
    try:
        paths = sorted(_folder(environment).glob("*.json"))
    except OSError:
        return []
    return [(demo, _changed(path)) for path in paths if (demo := _read(path))]


def _read(path: Path) -> Demo | None:
    """With a home folder on a network, the demo may run on another machine: then its folder is not here."""
    with suppress(OSError, ValueError), _opened(path, os.O_RDONLY) as descriptor:
        if _is_ours(os.fstat(descriptor)) and _is_locked(descriptor):
            match json.loads(os.read(descriptor, 65_536)):
                case {"folder": str(folder), "url": str(url), "story": str(story)}:
                    if Path(folder).stat().st_uid == os.geteuid():
                        return Demo(folder, url, story)
    return None


def _is_locked(descriptor: int) -> bool:
    try:
        fcntl.flock(descriptor, fcntl.LOCK_SH | fcntl.LOCK_NB)
    except BlockingIOError:
        return True
    return False


@contextmanager
def _opened(path: Path, flags: int) -> Iterator[int]:
    descriptor = os.open(path, flags | os.O_NOFOLLOW | os.O_NONBLOCK, 0o600)
    try:
        yield descriptor
    finally:
        os.close(descriptor)


def _tell(line: str) -> None:
    sys.stderr.write(f"{line}\n")
