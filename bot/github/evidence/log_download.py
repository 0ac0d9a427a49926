"""Downloads the log of a job from the storage to which GitHub redirects, without any token.

A log can have hundreds of megabytes, so only what precedes its errors and its end are kept.
"""

import asyncio

import httpx

from bot.errors import Misconfigured
from bot.github.evidence.job_log import ERROR, GAP
from bot.github.port import Answer, NoAnswer
from bot.system.network.clients import create_client
from bot.system.network.failures import describe_connection_error

SECONDS = 10.0
SILENT_SECONDS = 2.0
"""A storage that a firewall hides must not hold up the rest of the answer."""
WINDOW = 200_000
"""Bytes that are kept before each error, and of the end."""
MOST_KEPT = 5 * WINDOW
LONG = 2_000_000
"""Of a longer log, so many bytes of the end are read first."""
UNFINISHED = "[ecos could not read the rest of this log]"


class _Sample:
    """Takes a log in pieces, and keeps whole lines around its errors and at its end."""

    def __init__(self) -> None:
        self._around_errors = bytearray()
        self._recent = b""
        self._skipped = False

    @property
    def has_error(self) -> bool:
        return bool(self._around_errors)

    def add(self, piece: bytes) -> None:
        self._recent += piece
        if len(self._recent) > 2 * WINDOW:
            self._keep_errors()
            self._skip_to(len(self._recent) - WINDOW)

    def finish(self) -> str:
        self._keep_errors()
        self._skip_to(len(self._recent) - WINDOW)
        return (self._around_errors + self._mark_gap() + self._recent).decode(errors="replace")

    def _keep_errors(self) -> None:
        """Move the lines up to the last error out of the recent ones, while there is room."""
        error = self._recent.rfind(ERROR.encode())
        end = self._recent.find(b"\n", error) + 1
        if error < 0 or not end or len(self._around_errors) > MOST_KEPT:
            return
        self._around_errors += self._mark_gap() + self._recent[:end]
        self._recent = self._recent[end:]
        self._skipped = False

    def _skip_to(self, position: int) -> None:
        """Drop the recent lines that begin before ``position``."""
        if position > 0:
            start = self._recent.find(b"\n", position) + 1
            self._recent = self._recent[start or position :]
            self._skipped = True

    def _mark_gap(self) -> bytes:
        return f"{GAP}\n".encode() if self._skipped else b""


async def download_log(link: str, api: httpx.URL) -> Answer | NoAnswer:
    """Return an answer whose body is a sample of the log. No reason quotes ``link``, since it gives access."""
    try:
        url = api.join(link)
    except httpx.InvalidURL:
        return NoAnswer("the link to the log is no URL", sent=False)
    if url.scheme not in ("https", api.scheme):
        return NoAnswer("the link to the log is not encrypted", sent=False)
    headers = {"user-agent": "ecos", "accept-encoding": "identity"}
    try:
        # This runs in a thread, since loading the certificate authorities is slow.
        client = await asyncio.to_thread(
            create_client, url, headers=headers, timeout=SILENT_SECONDS
        )
    except Misconfigured as mistake:
        return NoAnswer(str(mistake), sent=False)
    sample = _Sample()
    try:
        async with client, asyncio.timeout(SECONDS):
            return await _read_log(client, url, sample)
    except (httpx.HTTPError, httpx.InvalidURL, OSError) as error:  # TimeoutError is an OSError
        if lines := sample.finish().rpartition("\n")[0]:
            return Answer(200, body=f"{lines}\n{UNFINISHED}\n")
        return NoAnswer(describe_connection_error(error), sent=True)


async def _read_log(client: httpx.AsyncClient, url: httpx.URL, sample: _Sample) -> Answer:
    """Read the log into ``sample``, unless it is long and its end has an error."""
    async with client.stream("GET", url) as response:
        response.raise_for_status()
        size = int(response.headers.get("content-length", "0"))
        can_jump = size > LONG and response.headers.get("accept-ranges") == "bytes"
        if can_jump and (end := await _read_end(client, url, size)):
            return Answer(200, body=end)
        async for piece in response.aiter_bytes():
            sample.add(piece)
    return Answer(200, body=sample.finish())


async def _read_end(client: httpx.AsyncClient, url: httpx.URL, size: int) -> str | None:
    """Return a sample of the log's end, if that has an error."""
    sample = _Sample()
    async with client.stream("GET", url, headers={"range": f"bytes={size - LONG}-"}) as response:
        if response.status_code != httpx.codes.PARTIAL_CONTENT:
            return None
        async for piece in response.aiter_bytes():
            sample.add(piece)
    whole_lines = sample.finish().partition("\n")[2]
    return f"{GAP}\n{whole_lines}" if sample.has_error else None
