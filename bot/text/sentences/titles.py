"""Recognizes the titles of issues that are no work: discussions, and lists that a bot keeps up to date."""

import re

from bot.text.relations import folded, unaccented

_DISCUSSION = "rfc|request for comments|discussion|discuss|brainstorm(?:ing)?|debat|a discuter"
_DISCUSSION_TAG = re.compile(
    rf"^\W*(?:\[[^]]*\] ?)?(?:{_DISCUSSION}) ?(?::|[—–-] )|(?:\[|(?<!\w)\()(?:{_DISCUSSION})[)\]]",
    re.IGNORECASE,
)
"""Matches "RFC: ..." and "[Discussion]", but not "Follow RFC 3339" or "Discussion page is slow"."""
_LIST_NAME = re.compile(
    r"\W*(?:(?!(?:the|in|on|of|to|for|fix) )\w+ ){0,2}"
    r"(?:dashboard|digest|tracker|backlog|leaderboard|tableau de bord(?: des? \w+)?"
    r"|(?:daily|weekly|monthly) (?:\w+ ){0,2}(?:report|status|summary|metrics)"
    r"|rapport (?:quotidien|hebdomadaire|mensuel))[\W\d]*"
)
"""Matches "Dependency Dashboard" and "Weekly report 2026-12", but not "Crash in dashboard"."""


def announces_discussion(title: str) -> bool:
    """Whether ``title`` has a tag that marks its issue as a discussion."""
    return bool(_DISCUSSION_TAG.search(unaccented(title)))


def names_standing_list(title: str) -> bool:
    """Whether ``title`` is only the name of a dashboard or of a periodic report."""
    return bool(_LIST_NAME.fullmatch(folded(title)))
