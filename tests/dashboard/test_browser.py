"""The demo in Chromium. The checks are in showcase.mjs and browser.mjs."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

from bot.dashboard.web import all_pages
from tests.end_to_end.demo.test_showcase import showing

HERE = Path(__file__).parent
MODULES = HERE.parents[1] / ".clients/browser/node_modules"

pytestmark = pytest.mark.long


@pytest.fixture
def chromium() -> str:
    found = shutil.which(os.environ.get("CHROMIUM", "chromium"))
    if "CHROMIUM" not in os.environ and not (found and MODULES.exists()):
        pytest.skip("needs chromium, and `make clients`")
    assert found, "install chromium, or name its program in CHROMIUM"
    return found


def browse(script: str, *arguments: str) -> int:
    command = ["node", str(HERE / script), *arguments]
    environment = {**os.environ, "NODE_PATH": str(MODULES)}
    return subprocess.run(command, env=environment, check=False).returncode


def test_each_address_of_the_demo_opens_on_what_it_shows(chromium: str) -> None:
    with showing() as shown:
        assert browse("showcase.mjs", chromium, *shown.addresses) == 0


def test_every_page_in_a_browser(chromium: str) -> None:
    with showing() as shown:
        plan, *_, dashboard = shown.addresses
        shown.wait()
        issue = str(
            shown.visitor.get(plan).url.join("/gerivdb/Extension/issues/1").copy_with(fragment=None)
        )
        paths = [page.path for page in all_pages()]
        assert browse("browser.mjs", chromium, dashboard, "gerivdb", issue, *paths) == 0
