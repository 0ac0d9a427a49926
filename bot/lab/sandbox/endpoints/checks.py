"""Check runs, with GitHub's limits (https://docs.github.com/rest/checks/runs)."""

from collections.abc import Mapping
from copy import replace
from typing import Any

from bot.basics.vocabulary import Instant
from bot.lab.sandbox.call import Call, Outcome, changed
from bot.lab.sandbox.caller import AsInstallation
from bot.lab.sandbox.changes import checks
from bot.lab.sandbox.model.check_records import CONCLUSIONS, Annotation, Button, CheckRun, Output
from bot.lab.sandbox.model.commits import found
from bot.lab.sandbox.model.refusal import Refusal, invalid, not_found
from bot.lab.sandbox.paging import paged
from bot.lab.sandbox.shapes.checks import annotation, check_run
from bot.lab.sandbox.shapes.timestamps import instant

FIELDS = "actions completed_at conclusion details_url external_id name output started_at status"
MOST_ANNOTATIONS, MOST_BUTTONS, MOST_TEXT = 50, 3, 65_535
STATUSES = ("queued", "in_progress", "completed")
LEVELS = ("notice", "warning", "failure")
_LABEL, _DESCRIPTION = 20, 40
_Body = Mapping[str, Any]


def _wrong(message: str) -> Refusal:
    return Refusal(422, f"Invalid request.\n\n{message}")


def _text(given: _Body, name: str, most: int | None = None) -> str | None:
    value = given.get(name)
    if value is not None and not isinstance(value, str):
        raise _wrong(f"For 'properties/{name}', {value!r} is not a string.")
    if value is not None and most is not None and len(value) > most:
        raise _wrong(f"Only {most} characters are allowed; {len(value)} were supplied.")
    return value


def _needed(given: _Body, name: str, most: int | None = None) -> str:
    value = _text(given, name, most)
    if value is None:
        raise _wrong(f'"{name}" wasn\'t supplied.')
    return value


def _line(given: _Body, name: str) -> int | None:
    value = given.get(name)
    if value is not None and (type(value) is not int or value < 0):
        raise _wrong(f"For 'properties/{name}', {value!r} is not an integer.")
    return value


def _one_of(given: _Body, name: str, known: tuple[str, ...]) -> str | None:
    value = _text(given, name)
    if value is not None and value not in known:
        raise _wrong(f"For 'properties/{name}', {value} is not a member of {[*known]}.")
    return value


def _time(given: _Body, name: str) -> Instant | None:
    value = _text(given, name)
    try:
        return None if value is None else instant(value)
    except ValueError:
        raise _wrong(f"For 'properties/{name}', {value} is not a date-time.") from None


def _rows(given: _Body, name: str, most: int) -> list[_Body] | None:
    rows = given.get(name)
    if rows is None:
        return None
    if not isinstance(rows, list) or not all(isinstance(row, dict) for row in rows):
        raise _wrong(f"For 'properties/{name}', {rows!r} is not an array of objects.")
    if len(rows) > most:
        raise _wrong(f"No more than {most} items are allowed; {len(rows)} were supplied.")
    return rows


def _annotation(row: _Body) -> Annotation:
    start, end = _line(row, "start_line"), _line(row, "end_line")
    level = _one_of(row, "annotation_level", LEVELS)
    if start is None or end is None or level is None:
        raise _wrong("An annotation needs start_line, end_line and annotation_level.")
    return Annotation(
        _needed(row, "path"), start, end, level, _needed(row, "message"), _text(row, "title"),
        _text(row, "raw_details"), _line(row, "start_column"), _line(row, "end_column"),
    )  # fmt: skip


def _output(given: _Body, before: Output) -> Output:
    """New annotations are added to those that the run has."""
    output = given.get("output")
    if output is None:
        return before
    if not isinstance(output, dict):
        raise _wrong("For 'properties/output', it is not an object.")
    rows = _rows(output, "annotations", MOST_ANNOTATIONS) or ()
    title = _text(output, "title") if before.title else _needed(output, "title")
    summary = _needed(output, "summary", MOST_TEXT)
    if len(summary.encode(errors="replace")) > MOST_TEXT:
        raise invalid("CheckRun", "summary", "custom")
    return Output(
        title or before.title,
        summary,
        _text(output, "text", MOST_TEXT),
        (*before.annotations, *map(_annotation, rows)),
    )


def _button(row: _Body) -> Button:
    label, described = _needed(row, "label", _LABEL), _needed(row, "description", _DESCRIPTION)
    return Button(label, described, _needed(row, "identifier", _LABEL))


def _written(call: Call, run: CheckRun) -> CheckRun:
    """The run with what the body says. A conclusion ends it, and without one it cannot end."""
    given = call.body
    conclusion = _one_of(given, "conclusion", CONCLUSIONS)
    status = _one_of(given, "status", STATUSES)
    if conclusion is None and status == "completed":
        raise _wrong("A completed check run needs a conclusion.")
    if conclusion is not None:
        status = "completed"
    if status is not None:
        ended = (_time(given, "completed_at") or call.now) if conclusion else None
        run = replace(run, status=status, conclusion=conclusion, completed_at=ended)
    buttons = _rows(given, "actions", MOST_BUTTONS)
    return replace(
        run,
        name=_text(given, "name") or run.name,
        details_url=_text(given, "details_url") or run.details_url,
        external_id=_text(given, "external_id") or run.external_id,
        started_at=_time(given, "started_at") or run.started_at,
        output=_output(given, run.output),
        actions=run.actions if buttons is None else tuple(map(_button, buttons)),
    )


def _check_app(call: Call) -> None:
    if not isinstance(call.caller, AsInstallation):
        raise Refusal(403, "You must authenticate via a GitHub App.")


def create(call: Call) -> Outcome:
    _check_app(call)
    name, sha = _needed(call.body, "name"), _needed(call.body, "head_sha")
    known = found(call.store, call.repo, sha)
    if known is None or known.sha != sha:
        raise Refusal(422, f"No commit found for SHA: {sha}")
    draft = CheckRun(0, call.repo.id, sha, call.store.app.id, name, call.now)
    made = checks.create(call.store, call.by, _written(call, draft))
    return changed(made, 201, check_run(made.store, made.store.checks[made.effect.id]))


def _run(call: Call) -> CheckRun:
    one = call.store.checks.get(call.number("check_run_id"))
    if one is None or one.repo != call.repo.id:
        raise not_found()
    return one


def show(call: Call) -> Outcome:
    return Outcome(200, check_run(call.store, _run(call)))


def update(call: Call) -> Outcome:
    _check_app(call)
    before = _run(call)
    if before.app != call.store.app.id:
        raise Refusal(403, f"Invalid app_id `{call.store.app.id}`")
    made = checks.update(call.store, call.by, _written(call, before))
    return changed(made, 200, check_run(made.store, made.store.checks[before.id]))


def rerequest(call: Call) -> Outcome:
    return changed(checks.rerequest(call.store, call.by, _run(call)), 201, {})


def list_annotations(call: Call) -> Outcome:
    run = _run(call)
    return paged(call, run.output.annotations, lambda one: annotation(call.store, run, one))


def list_of_commit(call: Call) -> Outcome:
    """The newest run of each name, or all of them with ``filter=all``."""
    store, query = call.listed, call.query
    commit = found(store, call.repo, call.args["ref"])
    if commit is None:
        raise Refusal(422, f"No commit found for SHA: {call.args['ref']}")
    if query.get("filter", "latest") == "all":
        runs = tuple(store.checks[one] for one in store.checked.get(commit.sha, ()))
    else:
        runs = store.checks_of(commit.sha)
    wanted = [
        run
        for run in reversed(runs)
        if run.name == query.get("check_name", run.name)
        and run.status == query.get("status", run.status)
        and str(run.app) == query.get("app_id", str(run.app))
    ]
    page = paged(call, wanted, lambda one: check_run(store, one))
    return replace(page, body={"total_count": len(wanted), "check_runs": page.body})
