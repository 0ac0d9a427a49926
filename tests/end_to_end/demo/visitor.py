"""A visitor of the demo, who follows links and submits forms."""

import json
import re
from dataclasses import dataclass
from html import unescape
from time import monotonic, sleep

import httpx
import pytest

from tests.end_to_end.beside import Beside
from tests.end_to_end.process import ROOT, get_inherited_environment

PATIENCE_SECONDS = 180


@pytest.fixture
def client():
    with httpx.Client(trust_env=False, follow_redirects=True, timeout=None) as client:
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
    }
    return Beside(tmp_path / "here", get_inherited_environment() | own)


@dataclass
class Visitor:
    """A browser without JavaScript. ``page`` is the page that it shows."""

    client: httpx.Client
    page: httpx.Response

    def follow(self, words: str) -> None:
        link = re.search(rf'<a [^>]*href="([^"]*)"[^>]*>{words}</a>', self.page.text)
        assert link, f"no link {words} in {self.page.text}"
        self.page = self.client.get(self.page.url.join(unescape(link[1]))).raise_for_status()

    def press(self, button: str, after: str = "", **typed: str) -> None:
        """Submit the first form with ``button`` that follows the text ``after``."""
        text = self.page.text[self.page.text.index(after) :]
        forms = re.findall(r'(?s)<form [^>]*method="post"(?: action="([^"]*)")?>(.*?)</form>', text)
        action, form = next(found for found in forms if f">{button}</button>" in found[1])
        fields = re.findall(r'type="hidden" name="(\w+)" value="([^"]*)"', form)
        fields += re.findall(r'(?s)<select name="(\w+)".*?value="(\w+)" selected', form)
        data = {name: unescape(value) for name, value in fields} | typed
        self.page = self.client.post(self.page.url.join(action), data=data).raise_for_status()

    def send_remark(self, path: str, number: int, code: str, text: str) -> None:
        """Write a remark on a line of the review, as the page's script does, and send it."""
        self.wait_for(f'data-remark="[^"]*{path}')
        targets = (json.loads(unescape(found)) for found in re.findall(r'data-remark="([^"]*)"', self.page.text))
        target = next(target for target in targets if target["line"]["path"] == path)
        target["line"] |= {"number": number, "on_base": False, "code": code}
        self.press("Send remarks", **{f"remark:{json.dumps(target)}": text})

    def wait_for_repair(self) -> None:
        """Wait on the review until the scripted agent has undone its mistake."""
        self.wait_for("back as they were")
        self.wait_for("This can be merged")

    def wait_for(self, pattern: str) -> None:
        """Load the page again until it matches ``pattern``."""
        deadline = monotonic() + PATIENCE_SECONDS
        while not re.search(pattern, self.page.text):
            assert monotonic() < deadline, f"{pattern} is not in {self.page.text}"
            sleep(0.3)
            self.page = self.client.get(self.page.url)


def open_first_address(client: httpx.Client, printed: str) -> Visitor:
    first_line = re.match(r"1\. Open (\S+), sign in as (\w+), and press Approve", printed)
    assert first_line, printed
    visitor = Visitor(client, client.get(first_line[1]))
    visitor.follow(first_line[2])
    return visitor
