"""Stores an agent's summary of its work until that work is published, also across a restart."""

import codecs
from contextlib import suppress
from pathlib import Path

from bot.config.lenient_text import decode_leniently
from bot.system.files import is_link, remove_file
from bot.system.private_files import make_private_folder
from bot.text.agent_reports import (
    AgentReport,
    NamedSummary,
    find_reason_for_changed_tests,
    read_agent_report,
    split_off_names,
)

_MAX_SUMMARY_BYTES = 200_000


class SummaryStore:
    """The files that hold the summary of the latest agent that worked on an issue.

    ``folder`` is the folder of the issue's ``LaunchSpec``.
    """

    def __init__(self, folder: Path) -> None:
        self.file = folder / "files" / "summary.md"
        """The file into which the agent is asked to write its summary."""
        self._message_file = folder / "final-message"
        self._repair_number_file = folder / "summary-turn"
        self._decisions_file = folder / "earlier-decisions"
        self._reason_file = folder / "earlier-reason"

    def begin(self, repair_number: int, *, continues_work: bool = False) -> None:
        """Delete the last summary, and record the number of the repair that the next summary will describe, or 0.

        If the next agent ``continues_work`` of earlier ones, their decisions and their reason for changing tests are
        kept, since they are about that work.
        """
        make_private_folder(self._repair_number_file.parent)
        decisions = self.read_report(repair_number).decisions if continues_work else ()
        reason = self.read_reason_for_changed_tests(repair_number) if continues_work else ""
        remove_file(self._reason_file)
        if reason:
            self._reason_file.write_bytes(reason.encode(errors="replace"))
        remove_file(self._decisions_file)  # The agent may have put a link there.
        self._decisions_file.write_bytes(AgentReport(decisions, "").to_text().encode())
        remove_file(self._message_file)
        self._repair_number_file.write_text(str(repair_number), "ascii")
        with suppress(OSError):  # the agent made a folder there, or a container owns it
            remove_file(self.file)

    def save_message(self, message: str) -> None:
        """Save the agent's final message, which serves as the summary if the agent wrote no summary file."""
        self._message_file.write_bytes(message.encode(errors="replace"))

    def read_text(self, repair_number: int) -> str:
        """Return the summary of a repair, or for 0 of the first work. It is empty if no agent had to run."""
        return self.read_with_names(repair_number).text

    def read_with_names(self, repair_number: int) -> NamedSummary:
        """Return the summary, and apart from it the subject and the title that it proposes."""
        if _read_file(self._repair_number_file) != str(repair_number):
            return NamedSummary("", "", "")
        written = split_off_names(_read_file(self.file))
        said = split_off_names(_read_file(self._message_file))
        return NamedSummary(written.subject or said.subject, written.title or said.title, written.text or said.text)

    def read_report(self, repair_number: int) -> AgentReport:
        """Return the summary with the decisions of all agents that did its work."""
        if _read_file(self._repair_number_file) != str(repair_number):
            return AgentReport((), "")
        return read_agent_report(f"{_read_file(self._decisions_file)}\n\n{self.read_text(repair_number)}".strip())

    def read_reason_for_changed_tests(self, repair_number: int) -> str:
        """Return why tests were changed, in the words of the last agent that has said so."""
        if _read_file(self._repair_number_file) != str(repair_number):
            return ""
        return find_reason_for_changed_tests(self.read_text(repair_number)) or _read_file(self._reason_file)


def _read_file(path: Path) -> str:
    """Read at most ``_MAX_SUMMARY_BYTES`` of a regular file. Return an empty text for a link or on an error."""
    with suppress(OSError):
        # A link could lead to a file that the agent's wrapper hides from it.
        if path.is_file() and not is_link(path):
            with path.open("rb") as file:
                return decode_agent_text(file.read(_MAX_SUMMARY_BYTES)).strip()
    return ""


def decode_agent_text(data: bytes) -> str:
    """Decode UTF-8, or what Windows PowerShell writes: UTF-16 and the Western code page."""
    if data.startswith(codecs.BOM_UTF16_LE):
        return data.decode("utf-16", "replace")
    if b"\0" in data:
        return decode_leniently(data)
    try:
        decoder = codecs.getincrementaldecoder("utf-8-sig")()
        return decoder.decode(data, final=len(data) < _MAX_SUMMARY_BYTES)
    except UnicodeDecodeError:
        return data.decode("cp1252", "replace")
