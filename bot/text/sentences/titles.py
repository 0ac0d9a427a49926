"""Recognizes the titles of issues that are not work to do: discussions, and lists that a bot keeps up to date."""

import re

from bot.text.lazy_pattern import compile_lazily
from bot.text.relations import normalize_words, strip_accents

_DISCUSSION_WORDS = "rfc|request for comments|discussion|discuss|brainstorm(?:ing)?|debat|a discuter"
_DISCUSSION_TAG = compile_lazily(
    rf"^\W*(?:\[[^]]*\] ?)?(?:{_DISCUSSION_WORDS}) ?(?::|[—–-] )|(?:\[|(?<!\w)\()(?:{_DISCUSSION_WORDS})[)\]]",
    re.IGNORECASE,
)
"""Matches "RFC: ..." and "[Discussion]", but not "Follow RFC 3339" or "Discussion page is slow"."""
_DASHBOARD_TITLE = compile_lazily(
    r"\W*(?:(?!(?:the|in|on|of|to|for|fix) )\w+ ){0,2}"
    r"(?:dashboard|digest|tracker|backlog|leaderboard|tableau de bord(?: des? \w+)?"
    r"|(?:daily|weekly|monthly) (?:\w+ ){0,2}(?:report|status|summary|metrics)"
    r"|rapport (?:quotidien|hebdomadaire|mensuel))[\W\d]*"
)
"""Matches "Dependency Dashboard" and "Weekly report 2026-12", but not "Crash in dashboard"."""


def is_discussion_title(title: str) -> bool:
    """Whether ``title`` has a tag that marks its issue as a discussion."""
    return bool(_DISCUSSION_TAG.search(strip_accents(title)))


def is_dashboard_title(title: str) -> bool:
    """Whether ``title`` is only the name of a dashboard or of a periodic report."""
    return bool(_DASHBOARD_TITLE.fullmatch(normalize_words(title)))
