"""The program that sends one message through Apprise. ``messages.py`` starts it, and says why.

It reads a ``Request`` as a line of JSON, and prints a line with the reason for a failure, or an empty one.
"""

import json
import os
import re
import sys
from contextlib import suppress
from urllib.parse import urlsplit

import httpx2
from apprise import Apprise, NotifyFormat

from bot.basics.errors import Misconfigured
from bot.system.network.authorities import find_authority_variable
from bot.system.network.libraries import configure_libraries
from bot.system.network.messages import Request


def handle_request(request: Request) -> str:
    """Check the address, send the message if there is one, and return why that failed, or an empty string."""
    try:
        _configure_network(request.address)
    except Misconfigured as mistake:
        return str(mistake)
    service = Apprise.instantiate(request.address)
    if service is None:
        return "Apprise does not know this address, or cannot use it on this system"
    if not request.body:
        return ""
    body = _fit_lines(request.body, service.body_max_line_count)
    result = Apprise(service).notify(body, request.title, body_format=NotifyFormat.TEXT)
    if result:
        return ""
    # Apprise's own words may quote a part of the address, so only the status is taken from them.
    log = " ".join(entry.message for entry in result.logs())
    if status := re.search(r"\berror=([45]\d\d)\b", log):
        return f"{service.service_name} answered with status {status[1]}"
    return f"{service.service_name} could not be reached, or refused the message"


def _fit_lines(body: str, max_lines: int) -> str:
    """Shorten ``body`` to ``max_lines``, unless that is 0. Apprise would drop the last line, which has the link."""
    lines = body.splitlines()
    if 0 < max_lines < len(lines):
        return "\n".join((*lines[: max_lines - 1], lines[-1]))
    return body


def _configure_network(address: str) -> None:
    """Make Apprise use the certificates and proxies that ecos uses. Raises Misconfigured."""
    url = httpx2.URL("https://localhost")
    with suppress(ValueError, httpx2.InvalidURL):  # Many addresses have a token in place of a host.
        url = url.copy_with(host=urlsplit(address).hostname or url.host)
    configure_libraries(str(url))
    if variable := find_authority_variable():
        os.environ["REQUESTS_CA_BUNDLE"] = os.environ[variable].strip().strip('"')


if __name__ == "__main__":
    failure = handle_request(Request(**json.loads(sys.stdin.readline())))
    sys.stdout.buffer.write(f"{failure}\n".encode())
    sys.stdout.buffer.flush()
