"""Shortens the bodies of proposed issues, so that a draft loses no issue for its summary. Pure."""

import re
from collections.abc import Container, Iterator, Sequence
from copy import replace

from bot.crews.brief import Brief
from bot.crews.split_draft import ProposedIssue
from bot.features.agents.split_drafts.comment import WrittenIssue
from bot.features.agents.split_drafts.names import resolve_repository_name
from bot.features.agents.split_drafts.text_check import TextChecker
from bot.features.agents.split_drafts.wording import read_rendered_markdown
from bot.features.plans.drafts.comment_check import find_text_flaw
from bot.orchestrator.say.audience import Audience

_BODY_LIMITS = (1_600, 1_200, 900, 700, 500, 300, 150, 0)
"""The lengths that are tried in turn, in code points."""


def remove_flawed_lines(issue: ProposedIssue, brief: Brief, audience: Audience) -> ProposedIssue:
    """Return an issue that ecos made from the plan, without the lines that a body may not have.

    Its passages still have them.
    """
    repo = resolve_repository_name(issue.repository, audience)
    if repo is None or not issue.passages:
        return issue
    readers = replace(audience, where=audience.state.repositories[repo].snapshot)
    checker = TextChecker(brief, audience, lambda _text, _repo: False, by_model=False)

    def is_sound(text: str) -> bool:
        return not (find_text_flaw(text) or any(checker.find_flaws(text, readers)))

    if is_sound(issue.body):
        return issue
    return replace(issue, body="\n".join(filter(is_sound, issue.body.split("\n"))))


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
