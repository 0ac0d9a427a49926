"""Writes check runs. An existing check run on the same commit is edited, so that none of its former texts
stays readable.

GitHub can only add annotations to a run. When the annotations change, a new run is created, and GitHub shows
the newest run of each name. With a user's token, a commit status is written in place of the check run.

https://docs.github.com/rest/checks/runs
"""

import json
from collections.abc import Mapping
from copy import replace
from enum import StrEnum
from hashlib import sha256
from typing import Any

from msgspec import field
from msgspec.structs import asdict, astuple

from bot.basics.errors import BrokenInvariant
from bot.basics.record import Record
from bot.basics.vocabulary import RepoId
from bot.github.objects import GitHubShape, ObjectWithId, parse_shape
from bot.github.port import Call
from bot.github.writes.classify import CallSuccess, PermanentRefusal, RetryLater, postpone_or_give_up, send_and_classify
from bot.github.writes.commit_status import CommitStatus, find_up_to_date_status, write_commit_status
from bot.github.writes.own_comments import build_repository_path
from bot.github.writes.retry_timing import compute_settle_time
from bot.github.writes.task import FinalCheckResult, SettleResult, WritePerformed, WriteResult, WriteTask
from bot.record.detail import CheckKept, Details

DEPENDENCIES_CHECK_NAME = "ecos / dependencies"
"""The name of the check that a pull request may have to pass before it merges."""
TESTS_CHECK_NAME = "ecos / tests"
"""The name of the check with the result of ecos's own test of a pull request."""
MAX_ANNOTATIONS_PER_REQUEST = 50
"""The greatest number of annotations that GitHub accepts in one request."""
MAX_SUMMARY_BYTES = 65_535
"""GitHub counts bytes, although its documentation speaks of characters (github/docs#35252)."""
MAX_TITLE_LENGTH = 255
MAX_ANNOTATION_MESSAGE_LENGTH = 16_000
"""The greatest number of characters in an annotation's message. GitHub accepts 64 KB."""
MAX_REMEMBERED_CHECK_RUNS = 50
"""The greatest number of former check runs whose ids are remembered."""


class Conclusion(StrEnum):
    SUCCESS = "success"
    NEUTRAL = "neutral"
    FAILURE = "failure"


class Annotation(Record):
    """A remark of a check run on a line of the file ``path``, which need not exist."""

    path: str
    line: int
    title: str
    message: str
    level: str = "warning"


class Button(Record):
    """A button on a check run. GitHub accepts three for each run, with texts of up to 20, 20 and 40 characters."""

    identifier: str
    label: str
    description: str


class CheckRun(Record):
    """The check run that ecos wants to show on ``commit``, with what is needed to write it."""

    name: str
    commit: str
    conclusion: Conclusion
    title: str
    summary: str
    annotations: tuple[Annotation, ...] = ()
    buttons: tuple[Button, ...] = ()
    known: CheckKept | None = None
    """The last run that ecos made for this check, which may be on another commit."""
    cleared: str = ""
    """The text that replaces the summary of the former runs if they name something that is now hidden.
    Otherwise it is empty.
    """
    hidden: tuple[RepoId, ...] = ()
    """The repositories that are hidden from the readers, as in ``CheckKept``."""
    details: Details = field(default_factory=Details)
    """Further details for the receipt."""
    status: CommitStatus | None = None
    """The commit status that is written in place of the check run, if any."""
    is_running: bool = False
    """Whether it has no ``conclusion`` yet."""
    abandoned: CheckRun | None = None
    """The end of the run on an earlier commit that GitHub still shows as running. It is written first."""
    earlier_digest: str = ""
    """The digest that an earlier version of ecos gave the same content in other words. It still counts."""

    def convert_to_commit_status(self, description: str, address: str) -> CheckRun:
        """Return a copy that is written as a commit status, with ``description`` and a link to ``address``."""
        status = CommitStatus.build(self.name, description, address, fails=self.conclusion is Conclusion.FAILURE)
        return replace(self, status=replace(status, state="pending") if self.is_running else status)

    def compute_digest(self) -> str:
        """Return a digest of the check's whole content."""
        if self.earlier_digest:
            return self.earlier_digest
        scalar_fields = (self.name, self.commit, self.conclusion, self.title, self.summary)
        annotations_and_buttons = (*map(astuple, self.annotations), *map(astuple, self.buttons))
        return _compute_json_digest(
            (*scalar_fields, *annotations_and_buttons, *(astuple(self.status) if self.status else ()))
        )

    def find_editable_run_id(self) -> int | None:
        """Return the id of the existing check run to edit, or None if a new run is needed.

        For a commit status, return the id of the existing status that says the same.
        """
        last_run = self.known
        if last_run is None or (last_run.commit, last_run.notes) != (self.commit, self._digest_uneditable_parts()):
            return None
        return last_run.run

    def list_superseded_run_ids(self) -> tuple[int, ...]:
        """Return the ids of the former check runs, which are not edited to show the new result."""
        if self.known is None or self.status is not None:
            return ()
        return self.known.older if self.find_editable_run_id() else (*self.known.older, self.known.run)

    def build_receipt_detail(self, run_id: int) -> CheckKept:
        """Return the detail for the receipt once the check is written as the run ``run_id``."""
        older = () if self.cleared else self.list_superseded_run_ids()[-MAX_REMEMBERED_CHECK_RUNS:]
        return CheckKept(run_id, self.commit, self._digest_uneditable_parts(), older, self.hidden)

    def _digest_uneditable_parts(self) -> str:
        """Return a digest of what cannot be edited on GitHub: the annotations, or a whole commit status."""
        if self.status is not None:
            return _compute_json_digest(astuple(self.status))
        return _compute_json_digest([*map(astuple, self.annotations)]) if self.annotations else ""


async def write_check_run(task: WriteTask) -> WriteResult:
    """Write the task's check run, unless an earlier attempt already did."""
    run = _get_check_run(task)
    run_ids_to_clear = run.list_superseded_run_ids() if run.cleared else ()
    for older in run_ids_to_clear:
        output = {"title": run.title, "summary": run.cleared, "text": ""}
        cleared = await send_and_classify(task, _build_edit_call(task, older, {"output": output}))
        if isinstance(cleared, RetryLater):
            return postpone_or_give_up(task, cleared)
    if run.abandoned:
        ended = await _edit_or_create_run(replace(task, write_input=run.abandoned))
        if isinstance(ended, RetryLater):
            return postpone_or_give_up(task, ended)
    if task.tries.uncertain:
        lookup = await _find_up_to_date_run(task)
        if not isinstance(lookup, CallSuccess):
            return postpone_or_give_up(task, lookup)
        if lookup.body is not None:
            return _build_performed_result(task, lookup.body, lookup, already=True)
    elif run.status is not None and (same_status_id := run.find_editable_run_id()) is not None:
        details = run.details | Details(run.build_receipt_detail(same_status_id))
        return WritePerformed(0, text=run.compute_digest(), as_of=task.as_of, already=True, details=details)
    written = await _edit_or_create_run(task)
    if not isinstance(written, CallSuccess):
        return postpone_or_give_up(task, written)
    return _build_performed_result(task, written.body, written, already=False)


async def settle_check_run(task: WriteTask) -> SettleResult:
    """Write the check run again if an older write took effect after it."""
    if (
        task.write_input is None
    ):  # No check is wanted any more, for example since the pull request was merged meanwhile.
        return FinalCheckResult()
    lookup = await _find_up_to_date_run(task)
    if not isinstance(lookup, CallSuccess):
        return postpone_or_give_up(task, lookup)
    if lookup.body is not None:
        return FinalCheckResult()
    written = await _edit_or_create_run(task)
    if not isinstance(written, CallSuccess):
        return postpone_or_give_up(task, written)
    return FinalCheckResult(rewritten=True, text=_get_check_run(task).compute_digest(), as_of=task.as_of)


class _ListedCheckRun(ObjectWithId):
    external_id: object = None


class _CheckRunPage(GitHubShape):
    check_runs: list[_ListedCheckRun]


async def _find_up_to_date_run(task: WriteTask) -> CallSuccess | PermanentRefusal | RetryLater:
    """Ask GitHub whether the newest check run of this name has the wanted content. The ``body`` of a success
    is its id if so, else None.
    """
    run = _get_check_run(task)
    if run.status is not None:
        return await find_up_to_date_status(task, run.commit, run.status)

    def find_matching_id(body: Any) -> int | None:
        check_runs = parse_shape(body, _CheckRunPage, "check runs").check_runs
        ids = [other.id for other in check_runs if other.external_id == run.compute_digest()]
        return max(ids, default=None)

    path = f"{build_repository_path(task)}/commits/{run.commit}/check-runs"
    query = (("check_name", run.name), ("filter", "latest"))
    lookup = await send_and_classify(task, Call(task.installation, "GET", path, query), find_matching_id)
    if isinstance(lookup, PermanentRefusal) and lookup.status == 422:
        # A list that lags behind does not know a new commit yet. If the commit is gone, the write is refused.
        return CallSuccess(lookup.status, None, lookup.at, lookup.request_id)
    return lookup


async def _edit_or_create_run(task: WriteTask) -> CallSuccess | PermanentRefusal | RetryLater:
    """Edit the check run or create a new one, with all annotations. The ``body`` of a success is the run's id."""
    run = _get_check_run(task)
    if run.status is not None:
        return await write_commit_status(task, run.commit, run.status)
    editable_id = run.find_editable_run_id()
    summary = run.summary.encode(errors="replace")[:MAX_SUMMARY_BYTES].decode(errors="ignore")
    output = {"title": run.title[:MAX_TITLE_LENGTH], "summary": summary}
    body: dict[str, Any] = {
        "name": run.name,
        "external_id": run.compute_digest(),
        **({"status": "in_progress"} if run.is_running else {"conclusion": run.conclusion.value}),
        "output": output,
        "actions": [asdict(button) for button in run.buttons],
    }
    if editable_id is not None:
        edited = await send_and_classify(task, _build_edit_call(task, editable_id, body), _parse_run_id)
        if not (isinstance(edited, PermanentRefusal) and edited.status == 404):
            return edited
    annotations = [_serialize_annotation(annotation) for annotation in run.annotations]
    batch = annotations[:MAX_ANNOTATIONS_PER_REQUEST]
    rest = annotations[MAX_ANNOTATIONS_PER_REQUEST:]
    # The external id says that the run is complete, so it is sent with the last annotations.
    body |= {"head_sha": run.commit, "output": output | {"annotations": batch}}
    body["external_id"] = "" if rest else run.compute_digest()
    path = f"{build_repository_path(task)}/check-runs"
    result = await send_and_classify(task, Call(task.installation, "POST", path, body=body), _parse_run_id)
    while rest and isinstance(result, CallSuccess):
        batch = rest[:MAX_ANNOTATIONS_PER_REQUEST]
        rest = rest[MAX_ANNOTATIONS_PER_REQUEST:]
        next_body = {"output": output | {"annotations": batch}, "external_id": "" if rest else run.compute_digest()}
        result = await send_and_classify(task, _build_edit_call(task, result.body, next_body), _parse_run_id)
    return result


def _build_edit_call(task: WriteTask, run_id: int, body: Mapping[str, Any]) -> Call:
    path = f"{build_repository_path(task)}/check-runs/{run_id}"
    return Call(task.installation, "PATCH", path, body=body)


def _serialize_annotation(annotation: Annotation) -> dict[str, Any]:
    return {
        "path": annotation.path,
        "start_line": annotation.line,
        "end_line": annotation.line,
        "annotation_level": annotation.level,
        "title": annotation.title[:MAX_TITLE_LENGTH],
        "message": annotation.message[:MAX_ANNOTATION_MESSAGE_LENGTH],
    }


def _parse_run_id(body: Any) -> int:
    return parse_shape(body, ObjectWithId, "a check run").id


def _build_performed_result(task: WriteTask, run_id: int, success: CallSuccess, *, already: bool) -> WritePerformed:
    return WritePerformed(
        success.status,
        text=_get_check_run(task).compute_digest(),
        as_of=task.as_of,
        already=already,
        request_id=success.request_id,
        settle_at=compute_settle_time(task, success.at),
        details=_get_check_run(task).details | Details(_get_check_run(task).build_receipt_detail(run_id)),
    )


def _get_check_run(task: WriteTask) -> CheckRun:
    if not isinstance(task.write_input, CheckRun):
        raise BrokenInvariant(f"{task.id} is no check")
    return task.write_input


def _compute_json_digest(value: object) -> str:
    return sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()[:20]
