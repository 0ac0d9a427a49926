"""Tells an agent that starts again after an outage of its gateway what its earlier run has left."""

from collections.abc import Sequence

from bot.runner.agents.log import strip_control_characters
from bot.runner.prompts.quotes import format_block_quote

_MAX_LISTED_FILES = 50
_SECTION = """

## You were interrupted

An outage of the model's gateway cut off an earlier run on this very task. Its work is still here, and may be
unfinished. Look at it first, in a repository with `git status`, `git diff` and `git log`. It counts as yours: go on
from it, do not start over, and cover it in your final answer.
"""


def render_interruption_section(written_files: Sequence[str]) -> str:
    """Return the text that follows the agent's first prompt."""
    if not written_files:
        return _SECTION
    names = strip_control_characters("\n".join(written_files[:_MAX_LISTED_FILES]))
    return f"{_SECTION}\nThese files are among those that it wrote:\n\n{format_block_quote(names)}\n"
