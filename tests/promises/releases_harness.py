"""Unpacks the code of an earlier release from git, so that a test can run it as a process."""

import io
import subprocess
import sys
import tarfile
from pathlib import Path

import pytest

from tests.end_to_end.process import ROOT

LAST_RELEASE = "d32a672e"
"""The commit of the newest release."""
_RELEASES_WITH_TODAYS_LIBRARIES = {"d32a672e"}


def get_release_python(commit: str) -> str:
    """Return the interpreter with the Python and the libraries that a release was made for."""
    return sys.executable if commit in _RELEASES_WITH_TODAYS_LIBRARIES else str(ROOT / ".venv-release/bin/python")


def get_release_command(commit: str) -> tuple[str, ...]:
    """Return the command that runs a release, given the variables of ``unpack_release``."""
    return get_release_python(commit), "-P", "-m", "bot"


def _open_archive(commit: str, path: str) -> tarfile.TarFile:
    archive = subprocess.run(["git", "archive", commit, path], cwd=ROOT, capture_output=True, check=False)
    if archive.returncode:
        pytest.skip(f"this checkout lacks the commit {commit}")
    return tarfile.open(fileobj=io.BytesIO(archive.stdout))


def read_released_file(commit: str, path: str) -> str:
    """Return the text of the file ``path`` in a release. The test is skipped if the checkout lacks ``commit``."""
    with _open_archive(commit, path) as files:
        return files.extractfile(path).read().decode()


def unpack_release(commit: str, folder: Path) -> dict[str, str]:
    """Unpack a release into ``folder``, and return the variables with which its command finds its code.

    The test is skipped if the checkout lacks ``commit``, or its interpreter.
    """
    if not Path(get_release_python(commit)).exists():
        pytest.skip("earlier releases run in .venv-release: run make setup")
    with _open_archive(commit, "bot") as files:
        files.extractall(folder, filter="data")
    return {"PYTHONPATH": str(folder)}
