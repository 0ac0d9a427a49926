"""A package mirror with tiny packages named like CrewAI's, and an ecos whose locks name them.

uv is the real one. It installs for the Python that runs the tests, so nothing is downloaded from elsewhere.
``python -m tests.crews.install_harness FOLDER ARGUMENTS`` runs that ecos as a process.
"""

import hashlib
import io
import os
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from unittest.mock import patch
from zipfile import ZipFile

from bot.cli.main import main
from bot.crews import install_check, installer

ROOT = Path(__file__).parents[2]
OWN_PYTHON_VERSION = f"{sys.version_info.major}.{sys.version_info.minor}"
PACKAGES_BY_LOCK = {"crewai": ("crewai", "scipy"), "anthropic": ("anthropic",), "litellm": ("litellm",)}


def build_wheel(name: str) -> bytes:
    files = {
        f"{name}.py": "",
        f"{name}-1.15.30.dist-info/METADATA": f"Metadata-Version: 2.1\nName: {name}\nVersion: 1.15.30\n",
        f"{name}-1.15.30.dist-info/WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
    }
    record = f"{name}-1.15.30.dist-info/RECORD"
    files[record] = "".join(f"{path},,\n" for path in (*files, record))
    content = io.BytesIO()
    with ZipFile(content, "w") as wheel:
        for path, text in files.items():
            wheel.writestr(path, text)
    return content.getvalue()


@dataclass
class Mirror:
    """A package index at ``url``, and a user who has set uv to use it."""

    folder: Path
    wheels: dict[str, bytes] = field(default_factory=dict)
    requests: list[str] = field(default_factory=list)
    held_package: str | None = None
    """The package whose download waits for ``let_go``."""
    is_holding: threading.Event = field(default_factory=threading.Event)
    let_go: threading.Event = field(default_factory=threading.Event)
    url: str = ""

    @property
    def variables(self) -> dict[str, str]:
        """The user's environment. The home folder's name needs quotes, and is not ASCII."""
        home = str(self.folder / "Zoé's home")
        return {
            **dict.fromkeys(("HOME", "APPDATA", "LOCALAPPDATA"), home),
            **dict.fromkeys(("XDG_DATA_HOME", "XDG_CONFIG_HOME", "XDG_CACHE_HOME"), ""),
            "PATH": str(Path(sys.executable if os.name != "nt" else sys._base_executable).resolve().parent),
            "UV_DEFAULT_INDEX": f"{self.url}/simple",
            "UV_PYTHON_INSTALL_MIRROR": f"{self.url}/python",
            "UV_NO_CACHE": "1",
        }

    @property
    def command(self) -> tuple[str, ...]:
        """The command that starts ecos with this mirror's locks."""
        start = (
            f"import runpy, sys; sys.path.insert(0, {str(ROOT)!a}); runpy.run_module({__name__!r}, run_name='__main__')"
        )
        return sys.executable, "-c", start, str(self.folder)

    def list_downloads(self) -> list[str]:
        return sorted({Path(path).name.partition("-")[0] for path in self.requests if path.endswith(".whl")})

    def answer(self, path: str) -> bytes | None:
        self.requests.append(path)
        _, kind, name, *_ = *path.split("/"), ""
        if kind == "simple" and name in self.wheels:
            return f'<a href="/files/{name}-1.15.30-py3-none-any.whl">{name}-1.15.30-py3-none-any.whl</a>'.encode()
        package = name.partition("-")[0]
        if package == self.held_package:
            self.is_holding.set()
            self.let_go.wait()
        return self.wheels.get(package) if kind == "files" else None


@contextmanager
def serve_mirror(folder: Path) -> Iterator[Mirror]:
    """Write the locks into ``folder``, and serve their packages for the length of the block."""
    mirror = Mirror(folder)
    (folder / "locks").mkdir(parents=True)
    for lock, names in PACKAGES_BY_LOCK.items():
        mirror.wheels |= {name: build_wheel(name) for name in names}
        lines = (f"{name}==1.15.30 --hash=sha256:{hashlib.sha256(mirror.wheels[name]).hexdigest()}\n" for name in names)
        (folder / f"locks/{lock}.txt").write_text("".join(lines), "utf-8")

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            body = mirror.answer(self.path)
            self.send_response(404 if body is None else 200)
            self.send_header("Content-Type", "text/html")
            self.send_header("Content-Length", str(len(body or b"")))
            self.end_headers()
            if self.command == "GET":
                self.wfile.write(body or b"")

        def do_HEAD(self) -> None:
            self.do_GET()

        def log_message(self, *_: object) -> None:
            pass

    class Server(ThreadingHTTPServer):
        def handle_error(self, *_: object) -> None:
            pass  # a client that was killed

    with Server(("127.0.0.1", 0), Handler) as server:
        mirror.url = f"http://127.0.0.1:{server.server_port}"
        thread = threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01})
        thread.start()
        try:
            yield mirror
        finally:
            mirror.let_go.set()
            server.shutdown()
            thread.join()


@contextmanager
def use_locks_in(folder: Path) -> Iterator[None]:
    """Let this process's ecos be installed in ``folder/ecos``, with the locks of a mirror and for its own Python."""
    constants = {"LOCKS_FOLDER": folder / "locks", "CREW_PYTHON_VERSION": OWN_PYTHON_VERSION}
    with (
        patch.multiple(installer, **constants),
        patch.multiple(install_check, **constants),
        patch.object(sys, "prefix", str(folder / "ecos")),
    ):
        yield


if __name__ == "__main__":
    with use_locks_in(Path(sys.argv[1])):
        sys.exit(main(sys.argv[2:]))
