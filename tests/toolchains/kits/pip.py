"""The kits of the row ``pip``."""

import os
import shutil
import sys
from importlib.util import find_spec
from pathlib import Path

import pytest

from bot.basics.vocabulary import PinKind
from bot.system.places import get_venv_python
from tests.toolchains.kits.kit import write_files
from tests.toolchains.kits.python import UNITTEST, PythonKit

VENV_PYTHON = get_venv_python(Path(".venv")).as_posix()


class PipKit(PythonKit):
    """An app whose ``requirements.txt`` takes the library from an index."""

    pin_kind = PinKind.RELEASE
    setup = (
        (sys.executable, "-m", "venv", "--without-pip", ".venv"),
        (VENV_PYTHON, "-m", "pip", "install", "-r", "requirements.txt"),
    )
    test = ((VENV_PYTHON, *UNITTEST),)

    def start(self) -> None:
        pip = find_spec("pip") or pytest.skip("pip is not installed")
        super().start()
        # All environments share one pip, since installing it takes seconds.
        shutil.copytree(Path(pip.origin).parent, self.folder / "programs/pip")
        self.add_to_path(sys.executable)
        self.environment |= {
            "PYTHONPATH": str(self.folder / "programs"),
            "PIP_INDEX_URL": self.index_url,
            "PIP_CACHE_DIR": str(self.folder / "cache"),
            "PIP_CONFIG_FILE": os.devnull,
            "PIP_DISABLE_PIP_VERSION_CHECK": "1",
        }

    def write_library(self, folder: Path) -> None:
        super().write_library(folder)
        write_files(folder, {"requirements.txt": ""})

    def write_app(self, folder: Path, library_url: str, library_commit: str) -> None:
        is_release = self.pin_kind is PinKind.RELEASE
        wanted = "==1.0.0" if is_release else f" @ git+{library_url}@{library_commit}"
        self.write_app_code(folder)
        write_files(folder, {"requirements.txt": f"acme-numbers{wanted}\n"})


class PipGitKit(PipKit):
    """An app whose ``requirements.txt`` takes the library from its repository."""

    pin_kind = PinKind.COMMIT
