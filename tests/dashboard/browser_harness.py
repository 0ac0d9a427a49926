"""Finds Chromium and the Node modules that the browser tests need."""

import os
import shutil
from pathlib import Path

import pytest

HERE = Path(__file__).parent
MODULES = HERE.parents[1] / ".clients/browser/node_modules"


@pytest.fixture
def chromium() -> str:
    found = shutil.which(os.environ.get("CHROMIUM", "chromium"))
    if "CHROMIUM" not in os.environ and not (found and MODULES.exists()):
        pytest.skip("needs chromium, and `make clients`")
    assert found, "install chromium, or name its program in CHROMIUM"
    return found
