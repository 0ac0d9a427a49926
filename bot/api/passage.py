"""A text on its way to an agent, with who wrote it. ``Caller.passage`` and ``Caller.passages`` make them."""

from dataclasses import dataclass
from typing import Literal, TypedDict

from bot.text.hidden import with_quotes_marked, without_hidden, without_invisible

TextOrigin = Literal["maintainer", "agent", "outsider"]
"""A person with triage rights, an agent, or anybody else."""


_LEAST_TRUSTED_FIRST: tuple[TextOrigin, ...] = ("outsider", "agent", "maintainer")


def least_trusted(*origins: TextOrigin) -> TextOrigin:
    return min(origins, key=_LEAST_TRUSTED_FIRST.index)


class PassageRow(TypedDict):
    """``text`` is null if the agent may not read it."""

    by: str
    origin: TextOrigin
    text: str | None


@dataclass(frozen=True, slots=True)
class Passage:
    """``source``: as it was written; ``None`` if it was erased. ``markdown``: it is no title, name or path.

    ``approved_by``: the person who vouched for it as it is now.
    """

    source: str | None
    by: str
    origin: TextOrigin
    readable: bool
    markdown: bool = True
    approved_by: str | None = None

    def cleaned(self) -> str | None:
        """Without what people do not see, even if it is not ``readable``. Give it only together with ``origin``."""
        if self.source is None:
            return None
        if not self.markdown:  # GitHub prints all of it, as it does code
            return without_invisible(self.source)
        visible = without_hidden(self.source)
        return with_quotes_marked(visible) if self.readable else visible

    def text(self) -> str | None:
        return self.cleaned() if self.readable else None

    def row(self, *, untrusted: bool = False) -> PassageRow:
        """``untrusted``: with its text, whoever wrote it."""
        text = self.cleaned() if untrusted else self.text()
        return {"by": self.by, "origin": self.origin, "text": text}
