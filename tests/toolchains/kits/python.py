"""What the kits of uv and pip share: an index in a folder, and projects that are built without a download."""

import os
import shutil
from collections.abc import Sequence
from functools import partial
from hashlib import sha256
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from tempfile import TemporaryDirectory
from threading import Thread

from tests.toolchains.kits.kit import Kit, write_files
from tests.toolchains.kits.python_backend import write_wheel

UNITTEST = ("-m", "unittest", "discover", "--quiet", "--start-directory", "tests")
_BACKEND = Path(__file__).with_name("python_backend.py")
_IGNORED = {".gitignore": ".venv/\n__pycache__/\n"}
_DOUBLE = "def double(number):\n    return 2 * number\n"
_HALF = "\n\ndef half(number):\n    return number / 2\n"


def format_library_manifest(version: str, dependencies: Sequence[str] = (), name: str = "acme-numbers") -> str:
    return f"""\
[project]
name = "{name}"
version = "{version}"
requires-python = ">=3.9"
dependencies = {[*dependencies]}

[build-system]
requires = []
build-backend = "backend"
backend-path = ["."]
"""


def format_test(module: str, call: str, result: int) -> str:
    return f"""\
import unittest

import {module}


class Test(unittest.TestCase):
    def test_result(self):
        self.assertEqual({module}.{call}, {result})
"""


class _IndexHandler(SimpleHTTPRequestHandler):
    def end_headers(self) -> None:
        self.send_header("Cache-Control", "max-age=600")  # as a real index does
        super().end_headers()

    def send_head(self):
        del self.headers["If-Modified-Since"]  # Two releases may be in the same second.
        return super().send_head()

    def log_message(self, *arguments: object) -> None:
        pass


class PythonKit(Kit):
    """The library is the package ``acme-numbers``, with the module ``acme_numbers``."""

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self.index_url = ""
        self.library_change = {
            "pyproject.toml": format_library_manifest("1.1.0"),
            "acme_numbers/__init__.py": _DOUBLE + _HALF,
            "tests/test_half.py": format_test("acme_numbers", "half(4)", 2),
        }
        self.app_change = {
            "share.py": "from acme_numbers import half\n\n\ndef share(price):\n    return half(price)\n",
            "tests/test_share.py": format_test("share", "share(6)", 3),
        }

    def start(self) -> None:
        (self.folder / "index").mkdir()
        handler = partial(_IndexHandler, directory=self.folder / "index")
        server = self.exit_stack.enter_context(ThreadingHTTPServer(("127.0.0.1", 0), handler))
        Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.exit_stack.callback(server.shutdown)
        self.index_url = f"http://127.0.0.1:{server.server_port}/"
        self.environment["NO_PROXY"] = "127.0.0.1"

    def add_to_path(self, program: str) -> None:
        folders = (str(Path(program).parent), self.environment.get("PATH", os.environ["PATH"]))
        self.environment["PATH"] = os.pathsep.join(folders)

    def write_library(self, folder: Path) -> None:
        write_package(folder, "acme-numbers", "1.0.0", code=_DOUBLE)
        write_files(folder, {"tests/test_double.py": format_test("acme_numbers", "double(2)", 4)})

    def write_app_code(self, folder: Path) -> None:
        code = "from acme_numbers import double\n\n\ndef pair(price):\n    return double(price)\n"
        test = format_test("pair", "pair(3)", 6)
        write_files(folder, {**_IGNORED, "pair.py": code, "tests/test_pair.py": test})

    def release(self, folder: Path) -> None:
        with TemporaryDirectory() as scratch:
            wheel = write_wheel(folder, Path(scratch))
            project = self.folder / "index" / wheel.name.split("-")[0].replace("_", "-")
            project.mkdir(exist_ok=True)
            shutil.move(wheel, project)
        links = (
            f'<a href="{file.name}#sha256={sha256(file.read_bytes()).hexdigest()}">{file.name}</a>'
            for file in sorted(project.glob("*.whl"))
        )
        (project / "index.html").write_text("\n".join(links))

    def release_package(self, name: str, version: str, dependencies: Sequence[str] = ()) -> None:
        """Publish another invented package, whose module has only ``VERSION``."""
        with TemporaryDirectory() as scratch:
            write_package(Path(scratch), name, version, dependencies=dependencies)
            self.release(Path(scratch))


def write_package(folder: Path, name: str, version: str, *, dependencies: Sequence[str] = (), code: str = "") -> None:
    files = {
        "pyproject.toml": format_library_manifest(version, dependencies, name),
        "backend.py": _BACKEND.read_text("utf-8"),
        f"{name.replace('-', '_')}/__init__.py": code or f"VERSION = {version!r}\n",
    }
    write_files(folder, _IGNORED | files)
