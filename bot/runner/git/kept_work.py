"""Says where work stays that was not published."""

from collections.abc import Mapping
from pathlib import Path

from bot.config.variables import is_in_sandbox


def describe_kept_work(subject: str, location: Path | str, environment: Mapping[str, str]) -> str:
    """Return the sentence that ``subject`` stays in ``location``. A practice deletes that with its whole folder."""
    if is_in_sandbox(environment):
        return f"{subject} is deleted when the sandbox ends. Until then it is in {location}"
    return f"{subject} is kept in {location}"
