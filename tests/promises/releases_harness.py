"""Unpacks the code of an earlier release from git, so that a test can run it as a process."""

import io
import platform
import subprocess
import sys
import tarfile
import tomllib
from pathlib import Path

import pytest
from packaging.specifiers import SpecifierSet

from tests.end_to_end.process import ROOT

LAST_RELEASE = "f2230186"
"""The commit of the newest release."""
RELEASED = (sys.executable, "-P", "-m", "bot")
"""With the variables of ``unpack_release``, it runs the release."""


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
    """Unpack a release into ``folder``, and return the variables with which ``RELEASED`` finds its code.

    The test is skipped if the checkout lacks ``commit``, or if the release does not support this Python.
    """
    supported = tomllib.loads(read_released_file(commit, "pyproject.toml"))["project"]["requires-python"]
    if platform.python_version() not in SpecifierSet(supported):
        pytest.skip(f"the release {commit} needs Python {supported}")
    with _open_archive(commit, "bot") as files:
        files.extraction_filter = getattr(tarfile, "data_filter", None)  # since Python 3.11.4
        files.extractall(folder)
    return {"PYTHONPATH": str(folder)}
