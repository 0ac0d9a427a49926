"""Reads from the words of people and agents what is meant to be published, and under which names."""

import re
from copy import replace
from dataclasses import dataclass

from bot.runner.git.litter import AGENT_SETTINGS_PATTERN

_MODES_PATTERN = re.compile(r"chmod|ex[eé]cutable|exec(?:ute)? (?:bit|permission)|file mode", re.IGNORECASE)
_LINE_ENDS_PATTERN = re.compile(
    r"\b(?:(?:cr)?lf|eol|dos2unix|unix2dos|line[ -]?(?:end(?:ing)?|break|terminator|separator)s?|end[ _-]of[ _-]lines?"
    r"|(?:unix|windows|dos)[ -](?:newline|format|style|ending)s?|carriage returns?"
    r"|(?:fin|saut)s? de lignes?|retours? (?:chariot|à la ligne))\b|\^M|\\r\b|\\r\\n",
    re.IGNORECASE,
)


@dataclass(frozen=True, slots=True)
class WorkIntent:
    """What was said about the first work, or about one repair. Its texts are as the agent wrote them."""

    turn: int = 0
    """The number of the repair, or 0 for the first work. The name is stored on the runner's disk."""
    subject: str = ""
    """The subject for the commit: from the agent's summary, or else from its first own commit."""
    title: str = ""
    """The title for the pull request."""
    restarts_checks: bool = False
    """Whether a commit is pushed even without a change. A check that is only run again would get the old title."""
    changes_line_ends: bool = False
    changes_modes: bool = False
    named_files: tuple[str, ...] = ()
    """The files of coding agents that were named, and so are no litter."""

    def add_words(self, words: str) -> WorkIntent:
        """Return the intent after ``words``, which are of the task or of the agent's summary."""
        named_files = {*self.named_files, *AGENT_SETTINGS_PATTERN.findall(words.replace("\\", "/"))}
        return replace(
            self,
            changes_line_ends=self.changes_line_ends or bool(_LINE_ENDS_PATTERN.search(words)),
            changes_modes=self.changes_modes or bool(_MODES_PATTERN.search(words)),
            named_files=tuple(sorted(named_files)),
        )
