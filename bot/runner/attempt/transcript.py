"""Sends the bot what one attempt adds to its issue's log. No failure here stops the attempt."""

import asyncio
import secrets
from collections import deque
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from bot.basics.errors import Misconfigured, OperationFailed, Outage, UserMistake
from bot.runner.agents.log import LogReader, add_to_log, read_log_sources
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.runner_api import runs
from bot.runner_api.operations import APPEND_TRANSCRIPT
from bot.system.tasks import wait_for

SEND_INTERVAL_SECONDS = 1.0


class TranscriptSender:
    """Follows the log, and sends it in numbered chunks, so that a chunk that is sent twice is stored once."""

    def __init__(self, parts: RunnerParts, spec: runs.AttemptSpec) -> None:
        self.tail = ""
        """The end of what was sent. So the bot knows whose code it may quote."""
        self._parts = parts
        self._spec = spec
        self._log = parts.folder.get_issue_files(spec.item).log
        self._reader: LogReader | None = None
        self._stream = secrets.token_hex(8)
        self._chunk_count = 0
        self._unsent = deque[runs.AppendTranscript]()
        self._is_wanted = True
        self._has_gap = spec.resumed

    @contextmanager
    def follow_log(self) -> Iterator[None]:
        """Take the lines that are written during the block, which must hold the issue's lock. Raises OSError."""
        reader = LogReader(self._log)
        reader.read_new_lines()
        self._reader = reader
        add_to_log(self._log, f"=== attempt {self._spec.attempt}")
        self._queue_new_lines(is_last=False)
        try:
            yield
        finally:
            self._queue_new_lines(is_last=True)
            self._reader = None

    async def send_forever(self) -> None:
        while True:
            await asyncio.sleep(SEND_INTERVAL_SECONDS)
            if not self._unsent:  # While the bot is away, new lines wait on the disk.
                self._queue_new_lines(is_last=False)
            with suppress(Outage):
                await self._send_queued()

    async def send_rest(self, timeout_seconds: float) -> None:
        with suppress(Outage, TimeoutError):
            await wait_for(self._send_queued(), timeout_seconds)

    def _queue_new_lines(self, *, is_last: bool) -> None:
        if self._reader is None:
            return
        try:
            lines = self._reader.read_new_lines()
            sources = read_log_sources(self._log)
        except OSError:
            self._has_gap = True
            return
        # Masked before it is cut, since half a secret would not be found.
        text = self._parts.gather_secrets(self._spec).mask("".join(f"{line}\n" for line in lines))
        size = runs.MAX_TRANSCRIPT_CHUNK_CHARS
        for start in range(0, max(len(text), int(is_last)), size):
            chunk = runs.AppendTranscript(
                profile=self._parts.profile.name,
                item=self._spec.item,
                token=self._spec.token,
                stream=self._stream,
                number=self._chunk_count,
                text=text[start : start + size],
                sources=sources,
                has_gap=self._has_gap or self._reader.has_missed_lines,
                is_last=is_last and start + size >= len(text),
            )
            self._unsent.append(chunk)
            self._chunk_count += 1

    async def _send_queued(self) -> None:
        while self._unsent:
            if self._is_wanted:
                try:
                    self._is_wanted = await self._parts.bot.call(APPEND_TRANSCRIPT, self._unsent[0])
                except Misconfigured, UserMistake:
                    self._is_wanted = False
                except OperationFailed as failure:
                    self._is_wanted = False
                    self._report_failure(failure)
            text = self.tail + self._unsent.popleft().text
            self.tail = text[-runs.MAX_OUTPUT_CHARS :]
            if self.tail != text:
                self.tail = self.tail.partition("\n")[2] or self.tail

    def _report_failure(self, failure: OperationFailed) -> None:
        item = self._spec.item
        detail = (
            f"The dashboard's transcript of {item} stays incomplete, since {str(failure).rstrip('.')}. "
            f"The attempt is not affected, and `ecos run logs '{item}'` has its output."
        )
        with suppress(OSError):  # A closed output must not stop the attempt here: the next report raises it.
            detail = self._parts.gather_secrets(self._spec).mask(detail)
            self._parts.report(RunnerEvent(event="notice", detail=detail, item=item))
