"""Reads the one file that an agent returns."""

from pathlib import Path

from bot.record.draft import CrewFault
from bot.record.readings import MAX_ANSWER_BYTES, ReadingResult
from bot.runner.agents.summary import decode_agent_text
from bot.system.files import is_link
from bot.system.small_files import read_small_file


def read_answer_file(path: Path, input_number: int) -> ReadingResult:
    """Return the text of the file at ``path``, or what is wrong with the file. Raises OSError."""
    # A link could lead to a file that the agent's wrapper hides from it.
    if not path.is_file() or is_link(path):
        detail = f"{path.name} was not written, or is no regular file"
        return ReadingResult(input_number, fault=CrewFault.NO_ANSWER_FILE, detail=detail)
    if (size := path.stat().st_size) > MAX_ANSWER_BYTES:
        detail = f"{path.name} has {size:,} bytes, and may have at most {MAX_ANSWER_BYTES:,}"
        return ReadingResult(input_number, fault=CrewFault.HUGE_ANSWER, detail=detail)
    return ReadingResult(input_number, decode_agent_text(read_small_file(path, MAX_ANSWER_BYTES)))
