"""The kits of the row ``uv``."""

import sys
from pathlib import Path

import pytest

from bot.basics.vocabulary import PinKind
from tests.programs import find_server_program
from tests.toolchains.kits.kit import write_files
from tests.toolchains.kits.python import UNITTEST, PythonKit

APP_MANIFEST = """\
[project]
name = "acme-shop"
version = "0.1.0"
requires-python = ">=3.9"
dependencies = ["acme-numbers>=1.0"]
"""


def find_uv() -> str:
    return find_server_program("ECOS_TEST_UV", ".venv/bin/uv") or pytest.skip("uv is not installed")


class UvKit(PythonKit):
    """An app that takes the library from an index."""

    pin_kind = PinKind.RELEASE
    setup = (("uv", "sync", "--locked"),)
    test = (("uv", "run", "python", *UNITTEST),)

    def start(self) -> None:
        self.add_to_path(find_uv())
        self.add_to_path(sys.executable)
        super().start()
        self.environment |= {
            "UV_DEFAULT_INDEX": self.index_url,
            "UV_CACHE_DIR": str(self.folder / "cache"),
            "UV_PYTHON_PREFERENCE": "only-system",
            "UV_PYTHON_DOWNLOADS": "never",
        }

    def write_library(self, folder: Path) -> None:
        super().write_library(folder)
        self.run(folder, "uv", "lock")
        lock = (folder / "uv.lock").read_text("utf-8")
        self.library_change["uv.lock"] = lock.replace('"1.0.0"', '"1.1.0"')

    def write_app(self, folder: Path, library_url: str, library_commit: str) -> None:
        manifest = APP_MANIFEST
        if self.pin_kind is PinKind.COMMIT:
            source = f'{{ git = "{library_url}", rev = "{library_commit}" }}'
            manifest += f"\n[tool.uv.sources]\nacme-numbers = {source}\n"
        self.write_app_code(folder)
        write_files(folder, {"pyproject.toml": manifest})
        self.run(folder, "uv", "lock")


class UvPipKit(UvKit):
    """An app without a lock file, whose ``requirements.txt`` takes the library from an index."""

    setup = (("uv", "venv", "--allow-existing"), ("uv", "pip", "install", "-r", "requirements.txt"))
    test = (("uv", "run", "--no-project", "python", *UNITTEST),)

    def write_app(self, folder: Path, library_url: str, library_commit: str) -> None:
        self.write_app_code(folder)
        write_files(folder, {"requirements.txt": "acme-numbers==1.0.0\n"})


class UvGitKit(UvKit):
    """An app that takes the library from its repository."""

    pin_kind = PinKind.COMMIT
