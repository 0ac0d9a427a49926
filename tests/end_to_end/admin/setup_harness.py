"""Fills in the forms that create a GitHub App, as a browser does."""

import re
from asyncio.subprocess import Process
from html import unescape
from urllib.parse import urljoin

import httpx2


async def read_line_containing(process: Process, words: str) -> str:
    """Return the next line of the process's standard output that contains ``words``."""
    assert process.stdout is not None
    while words not in (line := (await process.stdout.readline()).decode()):
        assert line, (await process.communicate())[1]
    return line


async def submit_form(browser: httpx2.AsyncClient, page: httpx2.Response, **typed: str) -> httpx2.Response:
    """Send the form of ``page`` as a browser does, from the origin of that page."""
    found = re.search('<form method="post" action="([^"]*)"', page.text)
    assert found, page.text
    fields = re.findall(r'name="(\w+)" value="([^"]*)"', page.text)
    form = {name: unescape(value) for name, value in fields} | typed
    origin = f"{page.url.scheme}://{page.url.netloc.decode()}"
    url = urljoin(str(page.url), unescape(found[1]))
    assert_allowed(page, url)
    answer = await browser.post(url, data=form, headers={"origin": origin})
    if answer.has_redirect_location:
        assert_allowed(page, answer.headers["location"])
    return answer


def assert_allowed(page: httpx2.Response, url: str) -> None:
    """Assert that the Content Security Policy of ``page`` allows a form to go to ``url``.

    Browsers refuse a form's target, and the target of its redirect, unless the policy names that site.
    """
    allowed = re.search("form-action ([^;]*)", page.headers["content-security-policy"])
    assert allowed
    own = f"{page.url.scheme}://{page.url.netloc.decode()}"
    assert any(url.startswith(source.replace("'self'", own)) for source in allowed[1].split()), url


async def create_app_on_github(browser: httpx2.AsyncClient, page: str, **typed: str) -> str:
    """Submit the setup page and GitHub's confirmation form, and return the URL that GitHub redirects back to."""
    confirm = await submit_form(browser, await browser.get(page))
    assert confirm.status_code == 200, confirm.text
    back: str = (await submit_form(browser, confirm, **typed)).headers["location"]
    return back
