"""Tells whether a person could read the warnings of a merge on GitHub before they asked for it.

A comment of ecos that shows warnings has a hidden line with their keys. So the thread itself is the record, also
after a restore.
"""

import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from hashlib import sha256

from bot.basics.vocabulary import CommentId, Instant, IssueId
from bot.features.pulls.merging.outside.announcing import list_problem_keys
from bot.features.pulls.merging.remote.remote_repository import find_remote_repository
from bot.features.pulls.merging.request.pin_choice import digest_side_effects
from bot.features.pulls.merging.testing.tested_texts import list_test_doubts
from bot.findings.finding import Finding
from bot.findings.kinds import FindingKind
from bot.github.changes import ChangedComment, ListEndpoint
from bot.github.objects import to_actor, to_instant
from bot.github.pulls import Send
from bot.orchestrator.say.audience import Audience
from bot.record.inbound import CommentWritten
from bot.state.feature_tables.merges import MergeCause, OutsideDependent, RequestedPull
from bot.state.model import State

_MARK = re.compile(r"^<!-- ecos:warned((?: [0-9a-f]{12})+) -->\r?$", re.MULTILINE)
_CODE_BLOCK = re.compile(r"^(`{3,})[^`\n]*\n.*?^\1", re.MULTILINE | re.DOTALL)
_KINDS_WITHOUT_OWN_KEY = (
    # The merge waits for these, so nobody merges despite them.
    FindingKind.RERUN_LATER,
    FindingKind.RERUN_DUE,
    # A request covers these in detail, so their keys come from its pull requests.
    FindingKind.NEW_SOURCE,
    FindingKind.OUTSIDE_DEPENDENTS,
)
MAX_NAMED_CHECKS = 5
"""The number of checks that the macro ``check_names`` shows."""
_FAILED_CHECK = "failed-check"
_SILENT_CHECK = "check-without-result"
_BRANCH_CHECK = "check-of-dependency"
_WARNING_BY_CAUSE = {
    MergeCause.CHECKS_FAILED: _FAILED_CHECK,
    MergeCause.CHECKS_UNFINISHED: _FAILED_CHECK,
    MergeCause.WORKFLOW_INVALID: _FAILED_CHECK,
    MergeCause.CHECKS_RUNNING: _SILENT_CHECK,
    MergeCause.CHECKS_MISSING: _SILENT_CHECK,
    MergeCause.CHECKS_SKIPPED: _SILENT_CHECK,
}


def list_warning_keys(pulls: Sequence[RequestedPull], findings: Iterable[Finding], audience: Audience) -> set[str]:
    """Return a key for each warning of a list. One about a pull request is new again with each commit."""
    heads = {requested.pull: requested.head for requested in pulls}
    warnings = [
        (finding.item, _identify(finding))
        for finding in findings
        if finding.item and finding.kind not in _KINDS_WITHOUT_OWN_KEY
    ]
    for requested in pulls:
        if digest := digest_side_effects(requested, audience.state):
            warnings.append((requested.pull, digest))
        if requested.announced_test.gap and not (requested.despite_checks or requested.is_ruled_out):
            warnings += ((requested.pull, key) for key in requested.announced_test.gap.keys)
        if not requested.is_ruled_out:
            warnings += ((requested.pull, warning) for warning in _list_unawaited_checks(requested))
    keys = {_make_item_key(item, heads.get(item), warning) for item, warning in warnings}
    users = (user for requested in pulls if not requested.despite_checks for user in requested.outside_users)
    return keys | list_user_warning_keys(users, audience)


def _list_unawaited_checks(requested: RequestedPull) -> Iterator[str]:
    """Yield a warning for each check that the merge does without, and one if ecos has no test either."""
    checks = requested.unawaited
    if checks is None:
        return
    unstarted = checks.unstarted.names if checks.unstarted else ()
    yield from (f"{_FAILED_CHECK} {name}" for name in checks.failed)
    yield from (f"{_SILENT_CHECK} {name}" for name in (*unstarted, *checks.without_result, *checks.retired))
    yield from (f"{_BRANCH_CHECK} {name}" for name in checks.of_dependencies)
    if checks.has_unseen:
        yield "unseen-check"
    if checks.without_ci and requested.announced_test.untested:
        yield "no-test"


def list_named_check_keys(pulls: Iterable[RequestedPull]) -> set[str]:
    """Return the keys of the checks that the waits and stops of ``pulls`` name. ``--without-ci`` may follow at once."""
    keys = set()
    for requested in pulls:
        note = requested.note
        if note is None or note.cause not in _WARNING_BY_CAUSE:
            continue
        unstarted = note.unstarted.names if note.unstarted else ()
        warnings = (
            *(f"{_WARNING_BY_CAUSE[note.cause]} {name}" for name in note.started_names[:MAX_NAMED_CHECKS]),
            *(f"{_SILENT_CHECK} {name}" for name in unstarted[:MAX_NAMED_CHECKS]),
        )
        keys |= {_make_item_key(requested.pull, requested.head, warning) for warning in warnings}
    return keys


def list_stop_warning_keys(pulls: Iterable[RequestedPull], audience: Audience) -> set[str]:
    """Return the keys of the warnings that the report on the stops of ``pulls`` shows."""
    keys = set[str]()
    for requested in pulls:
        if (note := requested.note) is None:
            continue
        findings = list_test_doubts(requested.pull, note.commit, audience) if note.has_doubts else []
        if note.cause is MergeCause.TEST_FAILED and not note.users:
            findings.append(Finding(FindingKind.NEW_FAILURES))
        keys.update(_make_item_key(requested.pull, requested.head, _identify(finding)) for finding in findings)
        keys |= list_user_warning_keys(note.users, audience)
    return keys


def _identify(finding: Finding) -> str:
    return f"{finding.kind} {finding.version}"


def list_user_warning_keys(users: Iterable[OutsideDependent], audience: Audience) -> set[str]:
    return set(map(_make_key, list_problem_keys(users, audience.can_name_repo)))


def _make_item_key(item: IssueId, head: str | None, warning: str) -> str:
    return _make_key(f"{item.repo}#{item.number} {head} {warning}")


def _make_key(warning: str) -> str:
    return sha256(warning.encode()).hexdigest()[:12]


def render_warning_mark(keys: Collection[str]) -> str:
    return f"<!-- ecos:warned {' '.join(sorted(keys))} -->" if keys else ""


def read_warning_keys(body: str) -> set[str]:
    """Return the keys in a comment of ecos. Words that it quotes begin a line only in a code block."""
    return {key for keys in _MARK.findall(_CODE_BLOCK.sub("", body)) for key in keys.split()}


def was_readable_before(shown: ChangedComment, request: CommentId, requested_at: Instant) -> bool:
    """Return whether ``shown`` had its present text before the comment ``request``. GitHub's times are seconds."""
    changed_at = to_instant(shown.updated_at)
    is_unedited = shown.updated_at == shown.created_at
    return changed_at < requested_at or (changed_at == requested_at and is_unedited and shown.id < request)


async def fetch_shown_warnings(request: CommentWritten, state: State, send: Send) -> set[str]:
    """Fetch the keys of the warnings that the thread had before the comment ``request``. Raises Outage."""
    return {key for body in await fetch_earlier_own_comments(request, state, send) for key in read_warning_keys(body)}


async def fetch_earlier_own_comments(request: CommentWritten, state: State, send: Send) -> list[str]:
    """Fetch the texts that ecos's comments had before ``request`` in its thread, and still have. Raises Outage."""
    thread = request.item.id
    remote = find_remote_repository(thread.repo, state, send)
    if remote is None or state.app is None:
        return []
    endpoint = ListEndpoint("comments", f"issues/{thread.number}/comments", ChangedComment, size=100)
    return [
        comment.body or ""
        for comment in await remote.fetch_list(endpoint) or ()
        if to_actor(comment.user).id == state.app.user
        if was_readable_before(comment, request.comment.id, request.comment.created_at)
    ]
