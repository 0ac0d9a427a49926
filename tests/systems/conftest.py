"""Fixtures that run the installed ``ecos`` program as a user would.

The tests in this folder run on every operating system. ``run.py`` gives them no fixtures of other folders, and no
packages but pytest and those of ecos.
"""

import ctypes
import os
import signal
import socket
import subprocess
import sys
import sysconfig
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from dataclasses import dataclass, field
from itertools import count
from pathlib import Path
from typing import Any

import httpx2
import pytest

SCRIPTS_FOLDER = Path(sysconfig.get_path("scripts"))
IS_WINE = sys.platform == "win32" and hasattr(ctypes.windll.ntdll, "wine_get_version")
DEADLINE_SECONDS = 600
"""How long one command or wait may take. It is below pytest's limit for a test, so that a failure shows the output."""
_EXCLUDED_VARIABLE_PREFIXES = ("ECOS_", "GH_", "GITHUB_", "XDG_", "PYTHONUTF8", "PYTHONIOENCODING")
_LOG_NUMBERS = count()

if sys.platform == "win32":
    OWN_CONSOLE = subprocess.CREATE_NO_WINDOW
    # A job of CI may ignore Ctrl-C, and its children would too.
    ctypes.windll.kernel32.SetConsoleCtrlHandler(None, False)

    def press_ctrl_c(pid: int) -> None:
        """It reaches all processes of a console, so one more process enters that."""
        calls = "FreeConsole()", f"AttachConsole({pid})", "SetConsoleCtrlHandler(None, 1)"
        script = "".join(f"; kernel.{call}" for call in (*calls, "GenerateConsoleCtrlEvent(0, 0)"))
        command = sys.executable, "-c", f"import ctypes; kernel = ctypes.windll.kernel32{script}"
        subprocess.run(command, input=b"", capture_output=True, check=True)

else:
    OWN_CONSOLE = 0

    def press_ctrl_c(pid: int) -> None:
        os.kill(pid, signal.SIGINT)


@dataclass
class Running:
    """An ``ecos`` command that runs in the background, with its output going to the file ``log``."""

    process: subprocess.Popen[bytes]
    log: Path

    @property
    def output(self) -> str:
        return self.log.read_text("utf-8")

    def until[Result](self, condition: Callable[[], Result | None]) -> Result:
        """Poll ``condition`` until it returns a true value, and return that value. Fail if the process ends first."""
        deadline = time.monotonic() + DEADLINE_SECONDS
        while not (value := condition()):
            assert self.process.poll() is None, self.output
            assert time.monotonic() < deadline, self.output
            time.sleep(0.2)
        return value

    def wait_for_word_after(self, words: str) -> str:
        """Wait until the process has printed a whole line that contains ``words``, and return the first word
        after them.
        """
        self.until(lambda: "\n" in self.output.partition(words)[2])
        return next(iter(self.output.partition(words)[2].split()), "")

    def stop(self) -> int:
        """Send Ctrl-C to the process, wait until it ends, and return its exit code."""
        press_ctrl_c(self.process.pid)
        return self.process.wait(DEADLINE_SECONDS)

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()


@dataclass
class User:
    """A user at a terminal, who runs the installed programs in ``folder`` with the variables ``environment``."""

    folder: Path
    environment: dict[str, str] = field(repr=False)
    stack: ExitStack = field(default_factory=ExitStack)

    def popen(self, *words: str, name: str = "ecos", **options: Any) -> subprocess.Popen[bytes]:
        """Start the installed program ``name`` with the arguments ``words``. It is killed at the end of the test."""
        options.setdefault("stdin", subprocess.DEVNULL)
        command = [str(SCRIPTS_FOLDER / name), *words]
        process = subprocess.Popen(command, cwd=self.folder, env=self.environment, **options)
        self.stack.enter_context(process)
        self.stack.callback(process.kill)
        return process

    def run(self, *words: str, code: int = 0, name: str = "ecos") -> str:
        """Run a command to its end, and assert that it exits with ``code``.

        Return its standard output, or its standard error if ``code`` is not 0.
        """
        process = self.popen(*words, name=name, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        streams = process.communicate(timeout=DEADLINE_SECONDS)
        output, errors = (stream.decode().replace("\r\n", "\n") for stream in streams)
        assert process.returncode == code, output + errors
        return errors if code else output

    def start(self, *words: str) -> Running:
        """Start an ``ecos`` command in the background, with its output going to a log file."""
        log = self.folder.parent / f"{words[0]}-{next(_LOG_NUMBERS)}.log"
        with log.open("wb") as file:
            process = self.popen(*words, stdout=file, stderr=file, creationflags=OWN_CONSOLE)
        running = Running(process, log)
        self.stack.callback(lambda: print(running.output))
        return running


@pytest.fixture
def user(tmp_path: Path) -> Iterator[User]:
    """Yield a user who works in an empty folder whose name needs quoting and has non-ASCII characters."""
    folder = tmp_path / "Zoé's plans 計画"
    folder.mkdir()
    inherited = {name: text for name, text in os.environ.items() if not name.startswith(_EXCLUDED_VARIABLE_PREFIXES)}
    inherited["WAKEPY_FAKE_SUCCESS"] = "yes"
    inherited["ECOS_BUBBLEWRAP"] = "no"  # Or the results would depend on this machine.
    home_variables = ("APPDATA", "LOCALAPPDATA") if sys.platform == "win32" else ("HOME",)
    user = User(folder, inherited | dict.fromkeys(home_variables, str(tmp_path / "home")))
    with user.stack:
        yield user


@dataclass
class GitHub:
    """A client of the simulated GitHub that ``ecos sandbox`` serves with the story ``first``, signed in as marie."""

    api: httpx2.Client
    data: Path
    """The data folder that holds the settings of the sandbox's GitHub App."""
    token: str

    def post(self, path: str, **fields: str) -> Any:
        return self.api.post(f"repos/gerivdb/{path}", json=fields).raise_for_status().json()

    def comments(self, issue: str, words: str) -> list[str]:
        """Return the bodies of the issue's comments that contain ``words``."""
        comments = self.api.get(f"repos/gerivdb/{issue}/comments").raise_for_status().json()
        return [comment["body"] for comment in comments if words in comment["body"]]


def start_sandbox(user: User, *options: str) -> GitHub:
    """Start ``ecos sandbox`` in the background, and return a client of its simulated GitHub."""
    running = user.start("sandbox", "--port", "0", "--story", "first", "--data", "app", *options)
    url, data = running.wait_for_word_after("API "), user.folder / "app"
    token = (data / "marie.token").read_text("utf-8")
    api = httpx2.Client(base_url=url, headers={"Authorization": f"Bearer {token}"}, trust_env=False)
    return GitHub(user.stack.enter_context(api), data, token)


def find_free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return int(probe.getsockname()[1])
