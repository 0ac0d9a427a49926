"""The fixtures of a visitor of the demo: an HTTP client and a terminal."""

import re

import httpx2
import pytest

from tests.end_to_end.beside import Beside
from tests.end_to_end.process import ROOT, get_inherited_environment
from tests.end_to_end.text_browser import TextBrowser


@pytest.fixture
def client():
    with httpx2.Client(trust_env=False, follow_redirects=True, timeout=None) as client:
        yield client


@pytest.fixture
def terminal(tmp_path):
    """A terminal with a home of its own, in a folder that has a package named like that of ecos."""
    for folder in ("home", "tmp", "here/bot"):
        (tmp_path / folder).mkdir(parents=True)
    (tmp_path / "here/bot/__init__.py").write_text("raise SystemExit('not ecos')")
    own = {
        "HOME": str(tmp_path / "home"),
        "XDG_CONFIG_HOME": str(tmp_path / "home/.config"),
        "TMPDIR": str(tmp_path / "tmp"),
        "XDG_STATE_HOME": str(tmp_path / "state"),
        "PYTHONPATH": str(ROOT),
        "ECOS_BUBBLEWRAP": "no",  # Or the results would depend on this machine.
    }
    return Beside(tmp_path / "here", get_inherited_environment() | own)


def open_first_address(client, printed):
    """Follow the first line that the demo has ``printed``, and return the browser that is then signed in."""
    address, login = re.match(r"1\. Open (\S+), sign in as (\w+), and press Approve", printed).groups()
    visitor = TextBrowser(client)
    visitor.open(address)
    visitor.press(login)
    return visitor
