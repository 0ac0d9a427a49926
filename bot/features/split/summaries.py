"""Shortens the bodies of proposed issues, so that all issues fit into one comment. Pure."""

import re
from collections.abc import Container, Iterator, Sequence
from dataclasses import replace

from bot.features.split.comment import WrittenIssue
from bot.features.split.wording import read_rendered_markdown

_BODY_LIMITS = (1_600, 1_200, 900, 700, 500, 300, 150, 0)
"""The lengths that are tried in turn, in code points."""


def list_shorter_forms(
    issues: Sequence[WrittenIssue], keys_with_copy: Container[str]
) -> Iterator[Sequence[WrittenIssue]]:
    """Yield ``issues`` with ever shorter bodies. Those that get no copy of their passages are shortened last."""
    for shortens_all in (False, True):
        for limit in _BODY_LIMITS:
            issues = [
                replace(issue, body=_shorten_body(issue.body, limit))
                if shortens_all or issue.key in keys_with_copy
                else issue
                for issue in issues
            ]
            yield issues


def _shorten_body(body: str, limit: int) -> str:
    """Return the beginning of ``body``. It never ends inside code, whose words would then be live."""
    if len(body) <= limit:
        return body
    body = re.split("```|~~~", re.sub(r"\S*\Z", "", body[:limit]))[0]
    while "`" in body and "`" in read_rendered_markdown(body)[0]:
        body = body.rpartition("`")[0]
    return f"{body.rstrip()} …".lstrip()
