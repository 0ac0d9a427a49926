"""Downloads the log of a job from the storage to which GitHub redirects, without any token.

A log can have hundreds of megabytes, so only the lines before its errors and the lines at its end are kept.
"""

import asyncio

import httpx2

from bot.basics.errors import Misconfigured
from bot.github.evidence.job_log import ERROR_PREFIX, GAP_MARKER
from bot.github.port import GitHubAnswer, NoAnswer
from bot.system.network.clients import create_client
from bot.system.network.failures import describe_connection_error

DOWNLOAD_TIMEOUT_SECONDS = 10.0
IDLE_TIMEOUT_SECONDS = 2.0
"""How long the storage may stay silent. It is short, since a storage that a firewall hides must not hold up
the rest of the answer.
"""
CONTEXT_BYTES = 200_000
"""The number of bytes that are kept before each error, and at the end of the log."""
MAX_ERROR_CONTEXT_BYTES = 5 * CONTEXT_BYTES
TAIL_BYTES = 2_000_000
"""If a log is longer than this, this many bytes of its end are read first."""
UNFINISHED_NOTICE = "[ecos could not read the rest of this log]"


class _LogSampler:
    """Takes a log in pieces, and keeps whole lines around its errors and at its end."""

    def __init__(self) -> None:
        self._around_errors = bytearray()
        self._recent = b""
        self._has_skipped_lines = False

    @property
    def has_error(self) -> bool:
        return bool(self._around_errors)

    def add(self, piece: bytes) -> None:
        self._recent += piece
        if len(self._recent) > 2 * CONTEXT_BYTES:
            self._keep_error_context()
            self._skip_to(len(self._recent) - CONTEXT_BYTES)

    def finish(self) -> str:
        """Return the kept parts of the log as one text, with a marker for each gap."""
        self._keep_error_context()
        self._skip_to(len(self._recent) - CONTEXT_BYTES)
        return (self._around_errors + self._render_gap_marker() + self._recent).decode(errors="replace")

    def _keep_error_context(self) -> None:
        """Move the recent lines up to the last error into the part that is kept, as long as that part has room."""
        error = self._recent.rfind(ERROR_PREFIX.encode())
        end = self._recent.find(b"\n", error) + 1
        if error < 0 or not end or len(self._around_errors) > MAX_ERROR_CONTEXT_BYTES:
            return
        self._around_errors += self._render_gap_marker() + self._recent[:end]
        self._recent = self._recent[end:]
        self._has_skipped_lines = False

    def _skip_to(self, position: int) -> None:
        """Drop the recent lines that begin before ``position``."""
        if position > 0:
            start = self._recent.find(b"\n", position) + 1
            self._recent = self._recent[start or position :]
            self._has_skipped_lines = True

    def _render_gap_marker(self) -> bytes:
        return f"{GAP_MARKER}\n".encode() if self._has_skipped_lines else b""


async def download_log(link: str, api: httpx2.URL) -> GitHubAnswer | NoAnswer:
    """Download the log at ``link``, and return an answer whose body is a sample of it.

    No reason for a failure quotes ``link``, since the link gives access to the log.
    """
    try:
        url = api.join(link)
    except httpx2.InvalidURL:
        return NoAnswer("the link to the log is no URL", sent=False)
    if url.scheme not in ("https", api.scheme):
        return NoAnswer("the link to the log is not encrypted", sent=False)
    headers = {"user-agent": "ecos", "accept-encoding": "identity"}
    try:
        # This runs in a thread, since loading the certificate authorities is slow.
        client = await asyncio.to_thread(create_client, url, headers=headers, timeout=IDLE_TIMEOUT_SECONDS)
    except Misconfigured as mistake:
        return NoAnswer(str(mistake), sent=False)
    sample = _LogSampler()
    try:
        async with client, asyncio.timeout(DOWNLOAD_TIMEOUT_SECONDS):
            return await _read_log(client, url, sample)
    except (httpx2.HTTPError, httpx2.InvalidURL, OSError) as error:  # TimeoutError is an OSError
        if lines := sample.finish().rpartition("\n")[0]:
            return GitHubAnswer(200, body=f"{lines}\n{UNFINISHED_NOTICE}\n")
        return NoAnswer(describe_connection_error(error), sent=True)


async def _read_log(client: httpx2.AsyncClient, url: httpx2.URL, sample: _LogSampler) -> GitHubAnswer:
    """Read the log into ``sample`` and return the result. If the log is long and its end has an error, return
    only a sample of that end.
    """
    async with client.stream("GET", url) as response:
        response.raise_for_status()
        size = int(response.headers.get("content-length", "0"))
        can_jump = size > TAIL_BYTES and response.headers.get("accept-ranges") == "bytes"
        if can_jump and (end := await _read_log_tail(client, url, size)):
            return GitHubAnswer(200, body=end)
        async for piece in response.aiter_bytes():
            sample.add(piece)
    return GitHubAnswer(200, body=sample.finish())


async def _read_log_tail(client: httpx2.AsyncClient, url: httpx2.URL, size: int) -> str | None:
    """Return a sample of the log's end if that end has an error, and otherwise None."""
    sample = _LogSampler()
    async with client.stream("GET", url, headers={"range": f"bytes={size - TAIL_BYTES}-"}) as response:
        if response.status_code != httpx2.codes.PARTIAL_CONTENT:
            return None
        async for piece in response.aiter_bytes():
            sample.add(piece)
    whole_lines = sample.finish().partition("\n")[2]
    return f"{GAP_MARKER}\n{whole_lines}" if sample.has_error else None
