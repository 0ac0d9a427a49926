"""A browser without JavaScript, which finds buttons and boxes by the words that a person sees."""

import asyncio
import re
import time

from lxml import html

RELOAD_SECONDS = 2


class TextBrowser:
    """Shows one page, and reloads it until what is asked for is there."""

    def __init__(self, client, patience_seconds):
        self._client = client
        self._patience_seconds = patience_seconds
        self._page = None

    @property
    def text(self):
        return " ".join(self._page.text_content().split())

    async def open(self, address):
        self._show(await self._client.get(address))

    async def wait_for_text(self, words):
        """Wait until the page has ``words``, in which ``…`` matches anything."""
        pattern = ".*".join(map(re.escape, words.split("…")))
        await self._wait_for(lambda: re.search(pattern, self.text), words)

    async def type_into(self, label, text):
        box = await self._find("//textarea[starts-with(@aria-label, $name)]", label)
        box.value = text

    async def press(self, name):
        """Follow the first link, or press the first button, with the text ``name``."""
        control = await self._find("(//a | //button)[normalize-space() = $name]", name)
        if control.tag == "a":
            await self.open(control.get("href"))
            return
        form = next(control.iterancestors("form"))
        fields = dict(form.form_values())
        if control.get("name"):
            fields[control.get("name")] = control.get("value")
        address = control.get("formaction") or form.action or self._page.base_url
        self._show(await self._client.post(address, data=fields))

    def _show(self, response):
        self._page = html.fromstring(response.text, base_url=str(response.url))
        self._page.make_links_absolute()
        assert response.is_success, self.text

    async def _find(self, path, name):
        return (await self._wait_for(lambda: self._page.xpath(path, name=name), name))[0]

    async def _wait_for(self, look, wanted):
        deadline = time.monotonic() + self._patience_seconds
        while not (found := look()):
            assert time.monotonic() < deadline, f"{wanted!r} is not on this page:\n{self.text}"
            await asyncio.sleep(RELOAD_SECONDS)
            await self.open(self._page.base_url)
        return found
