"""The end of the version of GitHub's API that ecos uses: first announced in headers, then answered with 410.

https://docs.github.com/rest/about-the-rest-api/api-versions (RFC 9745, RFC 8594)
"""

from datetime import UTC, datetime, timedelta
from email.utils import parsedate_to_datetime

from bot.github.port import Answer

ENDED = "GitHub ended the version of its API that ecos uses: update ecos"
NOTICE = timedelta(days=180)
"""How long before the end ecos warns. GitHub announces it two years ahead, when there may be no newer ecos yet."""
_OF_THE_ITEM = ("deleted", "disabled")
"""Words in a 410 about an issue, or about the issues of a repository."""


def announced(answer: Answer) -> str | None:
    """A sentence about the end, if ``answer`` announces it for a day that is near by GitHub's clock."""
    if "sunset" not in answer.headers:
        return None
    end = _date(answer.headers["sunset"])
    now = _date(answer.headers.get("date"))
    if end is None or (now is not None and end - now > NOTICE):
        return None
    return f"GitHub will end the version of its API that ecos uses on {end:%Y-%m-%d}: update ecos before that"


def ended(answer: Answer) -> bool:
    """Whether a 410 is about the version of the API, and not about what was asked for."""
    if answer.status != 410:
        return False
    explanation = answer.body.get("message") if isinstance(answer.body, dict) else None
    message = explanation.lower() if isinstance(explanation, str) else ""
    if any(word in message for word in _OF_THE_ITEM):
        return False
    end = _date(answer.headers.get("sunset"))
    now = _date(answer.headers.get("date"))
    return "version" in message or (end is not None and now is not None and end <= now)


def _date(text: str | None) -> datetime | None:
    """An HTTP date, in UTC; ``None`` for anything else."""
    try:
        read = parsedate_to_datetime(text or "")
    except (ValueError, OverflowError):
        return None
    return read if read.tzinfo else read.replace(tzinfo=UTC)
