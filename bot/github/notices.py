"""What operators should know of GitHub's answers: what it refuses, and what it does not offer to ecos.

Older servers and emulators lack lists and features, and an installation may lack a permission. Only that stops working.
"""

import re
from collections import Counter
from collections.abc import Callable

from bot.github.port import Answer, Call, Outcome
from bot.github.sunset import announced
from bot.github.writes.classify import refusal

_FEATURES = (
    ("reactions", re.compile(r"/reactions(/\d+)?$")),
    ("sub-issues", re.compile(r"/sub_issues?$")),
    ("dependencies", re.compile(r"/dependencies/blocked_by(/\d+)?$")),
    ("pinned comments", re.compile(r"/comments/\d+/pin$")),
    ("roll-ups, which need the list of an issue's comments", re.compile(r"^GET .*/\d+/comments$")),
)
"""Each with the method and path of its calls."""
_NOTHING_THERE = ("not-found", "gone")


def without(what: str, problem: str) -> str:
    return f"seems not available: {what} ({problem}); everything else works"


class Notices:
    """``missing``: what is not offered at present, and what GitHub answered; ``warn`` is called once for each.

    ``refused``: how many reads and writes had no success, by reason. Reads that find nothing are usual, so they are not
    counted. ``ending``: what it says of the end of its API.
    """

    def __init__(self, warn: Callable[[str], None]) -> None:
        self.missing: dict[str, str] = {}
        self.refused: Counter[tuple[str, str]] = Counter()
        self.ending: str | None = None
        self._warn = warn
        self._known: set[str] = set()
        """Features that work, and announcements that were logged."""

    def note(self, what: str, problem: str | None) -> None:
        """``problem``: ``None`` if it is offered."""
        if problem is None:
            self.missing.pop(what, None)
        elif what not in self.missing:
            self.missing[what] = problem
            self._warn(without(what, problem))

    def hear(self, call: Call, outcome: Outcome) -> None:
        reason = refusal(outcome)
        if reason is not None and (call.writes or reason not in _NOTHING_THERE):
            self.refused["write" if call.writes else "read", reason] += 1
        self._learn_feature(call, outcome)
        ending = announced(outcome) if isinstance(outcome, Answer) else None
        if ending is not None and ending not in self._known:
            self._known.add(ending)
            self.ending = ending
            self._warn(ending)

    def _learn_feature(self, call: Call, outcome: Outcome) -> None:
        """Learn whether the server has a feature. Once a call of it succeeds, a 404 is about the item."""
        what = next(
            (name for name, path in _FEATURES if path.search(f"{call.method} {call.path}")), None
        )
        if what is None or what in self._known or not isinstance(outcome, Answer):
            return
        if outcome.status < 300:
            self._known.add(what)
            self.note(what, None)
        elif outcome.status == 404 and not _names_endpoint(outcome):
            self.note(
                what, "GitHub answered 404: this server lacks them, or one item or comment is gone"
            )


def _names_endpoint(answer: Answer) -> bool:
    """Whether the answer links to the documentation of the endpoint, so that only the item is missing."""
    link = answer.body.get("documentation_url") if isinstance(answer.body, dict) else None
    return isinstance(link, str) and "#" in link
