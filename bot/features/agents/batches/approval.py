"""Checks the copies and the order of a draft, which people may have edited. Pure."""

import re
from collections.abc import Collection, Iterator, Sequence

from bot.basics.record import Record, replace
from bot.basics.vocabulary import IssueId, RepoId
from bot.features.agents.batches.copy_names import parse_source
from bot.features.agents.batches.notes import read_warned_repositories
from bot.features.agents.batches.recurring_change_block import parse_recurring_change_block
from bot.features.agents.split_drafts.comment import WrittenIssue
from bot.features.agents.split_drafts.names import (
    list_destination_repos,
    resolve_repository_field,
    resolve_repository_name,
    split_repository_field,
)
from bot.features.agents.split_drafts.texts import SplitMistake
from bot.orchestrator.say.audience import Audience
from bot.record.draft import MAX_CHOSEN_REPOSITORIES, PERIOD_BY_WORD, RepeatPeriod
from bot.record.policy import AGENT_NAME_PATTERN
from bot.record.previews import COPY_PROFILE, CopySource, CopyTask
from bot.state.visibility import may_show_code

_COPY_VERSION = re.compile(r"[0-9a-f]{0,64}")


class ProposedRecurringChange(Record):
    """What a draft asks to have repeated."""

    period: RepeatPeriod
    script: str
    copy: CopySource | None
    repos: tuple[RepoId, ...]
    changes: tuple[tuple[RepoId, str], ...] = ()
    """The digests of the changes that the draft's look has found."""


def is_script_name(name: str) -> bool:
    return bool(AGENT_NAME_PATTERN.fullmatch(name)) and name != COPY_PROFILE


def resolve_source(words: str, audience: Audience) -> CopySource | None:
    """Return the source that ``words`` name, or None if there is none whose files the readers may see."""
    written = parse_source(words)
    repo = resolve_repository_name(written.repository, audience) if written else None
    if written is None or repo is None or audience.state.repositories[repo].installation is None:
        return None
    return CopySource(repo, written.path, written.commit) if audience.may_read_code(repo) else None


def read_copy_task(issue: WrittenIssue, audience: Audience) -> CopyTask | None:
    source = resolve_source(issue.copy, audience)
    return CopyTask(source, issue.overwrite) if source else None


def leave_repos_to_overwrites(issues: Sequence[WrittenIssue], audience: Audience) -> Iterator[WrittenIssue]:
    """Yield the ticked ``issues``, with each copy only in its own entry if that is ticked, so that it is made once."""
    overwritten = {
        (issue.copy, resolve_repository_name(name, audience))
        for issue in issues
        if issue.copy and issue.overwrite
        for name in split_repository_field(issue.repository)
    }
    for issue in issues:
        names = split_repository_field(issue.repository)
        left = [name for name in names if (issue.copy, resolve_repository_name(name, audience)) not in overwritten]
        if issue.overwrite or len(left) == len(names):
            yield issue
        elif left:
            yield replace(issue, repository=", ".join(left))


def find_copy_mistakes(issue: WrittenIssue, repos: Sequence[RepoId], audience: Audience) -> Iterator[SplitMistake]:
    """Yield what keeps the copy of ``issue`` from being made in ``repos``."""
    if not (issue.copy or issue.overwrite):
        return
    source = resolve_source(issue.copy, audience)
    is_well_formed = _COPY_VERSION.fullmatch(issue.overwrite) and not (issue.script or issue.is_manual)
    if source is None or not source.commit or not is_well_formed:
        yield SplitMistake(issue.key, "copy")
    else:
        yield from _find_unfit_targets(issue.key, source, repos, audience)


def _find_unfit_targets(
    key: str, source: CopySource, repos: Collection[RepoId], audience: Audience
) -> Iterator[SplitMistake]:
    for repo in repos:
        if repo == source.repo or not may_show_code(audience.state, source.repo, repo):
            yield SplitMistake(key, "copy-target", repo=repo)


def read_recurring_change(
    draft: str, plan: IssueId, audience: Audience
) -> ProposedRecurringChange | SplitMistake | None:
    """Return the order that the text ``draft`` asks for, or what is wrong with it, or None if it has none."""
    written = parse_recurring_change_block(draft)
    if written is None:
        return None
    warned = resolve_repository_field(" ".join(read_warned_repositories(draft)), audience)
    destinations = list_destination_repos(plan, audience, warned)
    named = [resolve_repository_name(name, audience) for name in split_repository_field(written.repository)]
    repos = tuple(dict.fromkeys(repo for repo in named if repo is not None))
    period = PERIOD_BY_WORD.get(written.period.casefold())
    source = resolve_source(written.copy, audience)
    has_one_way = (source is not None and not written.script) if written.copy else is_script_name(written.script)
    has_repos = 0 < len(repos) <= MAX_CHOSEN_REPOSITORIES and all(repo in destinations for repo in named)
    if period is None or not (has_one_way and has_repos):
        return SplitMistake("", "order")
    if source and (mistake := next(_find_unfit_targets("", source, repos, audience), None)):
        return mistake
    return ProposedRecurringChange(period, written.script, source, repos)
