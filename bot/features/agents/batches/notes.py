"""Tells the approver where the entries of a draft go, and reads back whom that has named. Pure."""

import re
from collections.abc import Iterator, Sequence

from bot.basics.vocabulary import IssueId, RepoId
from bot.features.agents.split_drafts.texts import TEXTS
from bot.features.agents.split_drafts.verified import CheckedIssue
from bot.orchestrator.say.audience import Audience
from bot.state.visibility import may_readers_know
from bot.text.escape import format_inline_code
from bot.text.templates import Markdown

_OTHER_READERS = re.compile(r"^⚠️ \*\*(.*)\*\*", re.MULTILINE)
"""Matches the macro ``other_readers`` in either language."""
_NAME = re.compile(r"`([\w./-]+)`")


def describe_reach(issues: Sequence[CheckedIssue], plan: IssueId, audience: Audience) -> Iterator[str]:
    """Yield a remark for each batch, and a warning for each entry whose readers do not see ``plan``."""
    say = TEXTS[audience.language]
    for checked in issues:
        if checked.further_repos:
            yield say.batch(key=checked.issue.key, count=len(checked.repos))
        yield from warn_of_other_readers(checked.issue.key, checked.repos, plan, audience)


def warn_of_other_readers(key: str, repos: Sequence[RepoId], plan: IssueId, audience: Audience) -> Iterator[str]:
    """Yield a warning if some readers of ``repos`` do not see ``plan``. An empty ``key`` stands for later rounds."""
    state = audience.state
    outside = (repo for repo in repos if not may_readers_know(state, plan.repo, repo))
    if names := ", ".join(format_inline_code(str(state.repositories[repo].snapshot.name)) for repo in outside):
        yield TEXTS[audience.language].other_readers(key=key, names=Markdown(names))


def read_warned_repositories(draft: str) -> tuple[str, ...]:
    """Return the repositories that these warnings name. No other one with such readers may get an issue."""
    return tuple(name for warning in _OTHER_READERS.findall(draft) for name in _NAME.findall(warning))
