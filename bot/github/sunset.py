"""Detects the end of the version of GitHub's API that ecos uses. GitHub first announces it in headers, and
later answers with 410.

https://docs.github.com/rest/about-the-rest-api/api-versions (RFC 9745, RFC 8594)
"""

from datetime import timedelta

from bot.github.port import GitHubAnswer
from bot.system.http_date import parse_http_date

API_VERSION_ENDED_MESSAGE = "GitHub ended the version of its API that ecos uses: update ecos"
SUNSET_WARNING_PERIOD = timedelta(days=180)
"""How long before the end of the API's version ecos warns. GitHub announces the end two years ahead, when
there may be no newer ecos yet.
"""
_ITEM_GONE_WORDS = ("deleted", "disabled")
"""Words that show that a 410 is about an issue, or about the issues of a repository."""


def build_sunset_warning(answer: GitHubAnswer) -> str | None:
    """Return a warning if ``answer`` announces the end of the API's version for a day that is near by
    GitHub's clock, or None.
    """
    if "sunset" not in answer.headers:
        return None
    end = parse_http_date(answer.headers["sunset"])
    now = parse_http_date(answer.headers.get("date"))
    if end is None or (now is not None and end - now > SUNSET_WARNING_PERIOD):
        return None
    return f"GitHub will end the version of its API that ecos uses on {end:%Y-%m-%d}: update ecos before that"


def is_api_version_ended(answer: GitHubAnswer) -> bool:
    """Return whether ``answer`` is a 410 about the version of the API, and not about what was asked for."""
    if answer.status != 410:
        return False
    explanation = answer.body.get("message") if isinstance(answer.body, dict) else None
    message = explanation.lower() if isinstance(explanation, str) else ""
    if any(word in message for word in _ITEM_GONE_WORDS):
        return False
    end = parse_http_date(answer.headers.get("sunset"))
    now = parse_http_date(answer.headers.get("date"))
    return "version" in message or (end is not None and now is not None and end <= now)
