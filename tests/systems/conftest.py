"""The installed ``ecos`` as a user runs it. These tests need nothing of the other folders, and run on every system."""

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
from typing import Any, TypeVar

import httpx
import pytest

Result = TypeVar("Result")
PROGRAMS = Path(sysconfig.get_path("scripts"))
_NOT_INHERITED = ("ECOS_", "GH_", "GITHUB_", "XDG_", "PYTHONUTF8", "PYTHONIOENCODING")
_LOGS = count()

if sys.platform == "win32":
    import ctypes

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
    process: "subprocess.Popen[bytes]"
    log: Path

    @property
    def output(self) -> str:
        return self.log.read_text("utf-8")

    def until(self, result: Callable[[], Result | None]) -> Result:
        """Waits as long as the process lives."""
        while not (value := result()):
            assert self.process.poll() is None, self.output
            time.sleep(0.2)
        return value

    def said(self, words: str) -> str:
        """The first word after ``words``, once that line is printed."""
        self.until(lambda: "\n" in self.output.partition(words)[2])
        return next(iter(self.output.partition(words)[2].split()), "")

    def stop(self) -> int:
        press_ctrl_c(self.process.pid)
        return self.process.wait()

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()


@dataclass
class User:
    folder: Path
    environment: dict[str, str]
    stack: ExitStack = field(default_factory=ExitStack)

    def popen(self, *words: str, name: str = "ecos", **options: Any) -> "subprocess.Popen[bytes]":
        options.setdefault("stdin", subprocess.DEVNULL)
        command = [str(PROGRAMS / name), *words]
        process = subprocess.Popen(command, cwd=self.folder, env=self.environment, **options)
        self.stack.enter_context(process)
        self.stack.callback(process.kill)
        return process

    def run(self, *words: str, code: int = 0, name: str = "ecos") -> str:
        """The output; the errors if ``code`` is not 0."""
        process = self.popen(*words, name=name, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        output, errors = (stream.decode().replace("\r\n", "\n") for stream in process.communicate())
        assert process.returncode == code, output + errors
        return errors if code else output

    def start(self, *words: str) -> Running:
        log = self.folder.parent / f"{words[0]}-{next(_LOGS)}.log"
        with log.open("wb") as file:
            process = self.popen(*words, stdout=file, stderr=file, creationflags=OWN_CONSOLE)
        return Running(process, log)


@pytest.fixture
def user(tmp_path: Path) -> Iterator[User]:
    """In an empty folder whose name needs quotes, and more than ASCII."""
    folder = tmp_path / "Zoé's plans 計画"
    folder.mkdir()
    kept = {name: text for name, text in os.environ.items() if not name.startswith(_NOT_INHERITED)}
    home = "LOCALAPPDATA" if sys.platform == "win32" else "HOME"
    user = User(folder, kept | {home: str(tmp_path / "home")})
    with user.stack:
        yield user


@dataclass
class GitHub:
    """``ecos sandbox`` with the story ``first``, as its user marie. ``data`` has the settings of its App."""

    api: httpx.Client
    data: Path
    token: str

    def post(self, path: str, **fields: str) -> Any:
        return self.api.post(f"repos/gerivdb/{path}", json=fields).raise_for_status().json()

    def comments(self, issue: str, words: str) -> list[str]:
        comments = self.api.get(f"repos/gerivdb/{issue}/comments").raise_for_status().json()
        return [comment["body"] for comment in comments if words in comment["body"]]


def sandbox(user: User, *options: str) -> GitHub:
    running = user.start("sandbox", "--port", "0", "--story", "first", "--data", "app", *options)
    url, data = running.said("API "), user.folder / "app"
    token = (data / "marie.token").read_text("utf-8")
    api = httpx.Client(base_url=url, headers={"Authorization": f"Bearer {token}"}, trust_env=False)
    return GitHub(user.stack.enter_context(api), data, token)


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return int(probe.getsockname()[1])
