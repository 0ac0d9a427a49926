"""A browser without JavaScript, which finds buttons and boxes by the words that a person sees."""

import json
import re
import time

from lxml import html

RELOAD_SECONDS = 1
PATIENCE_SECONDS = 600


class TextBrowser:
    """Shows one page, and reloads it until what is asked for is there."""

    def __init__(self, client):
        self._client = client
        self._page = None

    @property
    def text(self):
        return " ".join(self._page.text_content().split())

    @property
    def address(self):
        return self._page.base_url

    def open(self, address):
        self._show(self._client.get(address))

    def wait_for_text(self, words):
        """Wait until the page has ``words``, in which ``…`` matches anything."""
        pattern = ".*".join(map(re.escape, words.split("…")))
        self._wait_for(lambda: re.search(pattern, self.text), words)

    def type_into(self, label, text):
        self.find("//textarea[starts-with(@aria-label, $name)]", label)[0].value = text

    def press(self, name, after="", **typed):
        """Follow the first link, or press the first button, with the text ``name`` that comes ``after`` a text."""
        start = f'(//body//text()[contains(., "{after}")])[1]/following::' if after else "//"
        control = self.find(f"{start}*[self::a or self::button][normalize-space() = $name]", name)[0]
        if control.tag == "a":
            self.open(control.get("href"))
            return
        form = next(control.iterancestors("form"))
        fields = dict(form.form_values()) | typed
        if control.get("name"):
            fields[control.get("name")] = control.get("value")
        address = control.get("formaction") or form.action or self._page.base_url
        self._show(self._client.post(address, data=fields))

    def send_remark(self, path, number, code, text):
        """Write a remark on a line of the review, as the page's script does, and send it."""
        targets = map(json.loads, self.find("//@data-remark[contains(., $name)]", path))
        target = next(target for target in targets if target["line"]["path"] == path)
        target["line"] |= {"number": number, "on_base": False, "code": code}
        self.press("Send feedback", **{f"remark:{json.dumps(target)}": text})

    def find(self, path, name=""):
        """Wait until the XPath ``path`` matches, and return its matches. It may use ``$name``."""
        return self._wait_for(lambda: self._page.xpath(path, name=name), name or path)

    def _show(self, response):
        self._page = html.fromstring(response.text, base_url=str(response.url))
        self._page.make_links_absolute()
        assert response.is_success, self.text

    def _wait_for(self, look, wanted):
        deadline = time.monotonic() + PATIENCE_SECONDS
        while not (found := look()):
            assert time.monotonic() < deadline, f"{wanted!r} is not on this page:\n{self.text}"
            time.sleep(RELOAD_SECONDS)
            self.open(self._page.base_url)
        return found
