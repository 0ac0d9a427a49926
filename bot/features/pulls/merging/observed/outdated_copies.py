"""Finds the pull requests that copy a version which their source has replaced since the approval."""

from collections.abc import Iterable
from contextlib import suppress
from posixpath import dirname

from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueId
from bot.features.pulls.merging.observed.observed_findings import ObservedFinding
from bot.features.pulls.merging.remote.remote_repository import find_remote_repository
from bot.findings.kinds import FindingKind
from bot.github.pulls import Send
from bot.orchestrator.say.audience import Audience
from bot.record.previews import CopySource
from bot.state.base_branches import find_configured_base
from bot.state.feature_tables.run_requests import find_copy_task
from bot.state.model import State
from bot.work.pulls import list_issues_worked_on


async def fetch_copy_findings(pulls: Iterable[IssueId], audience: Audience, send: Send) -> list[ObservedFinding]:
    """Return a finding for each of ``pulls`` whose source has changed. Each source costs two requests."""
    state = audience.state
    pulls_by_source: dict[CopySource, list[IssueId]] = {}
    for pull in pulls:
        for issue in sorted(list_issues_worked_on(pull, state, with_inferred=True)):
            if (task := find_copy_task(issue, state)) and audience.may_read_code(task.source.repo):
                pulls_by_source.setdefault(task.source, []).append(pull)
    findings: list[ObservedFinding] = []
    for source, copying_pulls in pulls_by_source.items():
        with suppress(Outage):  # The merge does not need the source.
            if await _has_source_changed(source, state, send):
                findings += (ObservedFinding(pull, FindingKind.COPY_OUTDATED) for pull in copying_pulls)
    return findings


async def _has_source_changed(source: CopySource, state: State, send: Send) -> bool:
    """Return whether the base branch has other content at the path of ``source``, or none. Raises Outage."""
    remote = find_remote_repository(source.repo, state, send)
    if remote is None:
        return False
    approved = await remote.fetch_folder(dirname(source.path), source.commit)
    newest = await remote.fetch_folder(dirname(source.path), find_configured_base(state, source.repo))
    return source.path in approved and approved[source.path] != newest.get(source.path)
