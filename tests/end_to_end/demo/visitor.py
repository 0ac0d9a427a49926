"""A visitor of the demo, who follows links and submits forms."""

import re
from dataclasses import dataclass
from html import unescape
from time import monotonic, sleep

import httpx

PATIENCE_SECONDS = 180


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
        forms = re.findall(r'(?s)<form method="post"(?: action="([^"]*)")?>(.*?)</form>', text)
        action, form = next(found for found in forms if f">{button}</button>" in found[1])
        fields = re.findall(r'type="hidden" name="(\w+)" value="([^"]*)"', form)
        fields += re.findall(r'(?s)<select name="(\w+)".*?value="(\w+)" selected', form)
        data = {name: unescape(value) for name, value in fields} | typed
        self.page = self.client.post(self.page.url.join(action), data=data).raise_for_status()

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
