"""Writes check runs. A run on the same commit is edited, so that none of its former texts stays readable.

GitHub can only add annotations to a run. When they change, a new run is made, and GitHub shows the newest of a name.
With a user's token, a commit status is written in its place.

https://docs.github.com/rest/checks/runs
"""

import json
from collections.abc import Mapping
from dataclasses import asdict, astuple, dataclass, field, replace
from enum import StrEnum
from hashlib import sha256
from typing import Any

from bot.errors import BrokenInvariant
from bot.github.objects import Named, Shape, parse
from bot.github.port import Call
from bot.github.writes.classify import Denied, Later, Success, ask, failure
from bot.github.writes.commit_status import CommitStatus, shown_status, write_status
from bot.github.writes.own_comments import repository_path
from bot.github.writes.repetition import settle_at
from bot.github.writes.task import Performed, Result, Settled, Settlement, Task
from bot.record.detail import CheckKept, Details
from bot.vocabulary import RepoId

DEPENDENCIES = "ecos / dependencies"
"""The name of the check that a pull request may have to pass before it merges."""
MOST_ANNOTATIONS = 50
"""GitHub's limit for one request."""
MOST_TEXT = 65_535
MOST_TITLE = 255
MOST_MESSAGE = 16_000
"""Characters of an annotation: GitHub takes 64 KB."""
MOST_OLDER = 50
"""Former runs that are remembered."""


class Conclusion(StrEnum):
    SUCCESS = "success"
    NEUTRAL = "neutral"
    FAILURE = "failure"


@dataclass(frozen=True, slots=True)
class Annotation:
    """A remark on a line of ``path``, which need not exist."""

    path: str
    line: int
    title: str
    message: str
    level: str = "warning"


@dataclass(frozen=True, slots=True)
class Button:
    """GitHub takes three for each run, with texts of 20, 20 and 40 characters."""

    identifier: str
    label: str
    description: str


@dataclass(frozen=True, slots=True)
class CheckRun:
    """What a check says about ``commit``.

    ``known``: the last run that ecos made for it, maybe on another commit. ``cleared``: the text that replaces that of
    its former runs if they name something now hidden; else empty. ``hidden`` as in ``CheckKept``. ``details``: further
    details for the receipt. ``status``: what is written in place of the run.
    """

    name: str
    commit: str
    conclusion: Conclusion
    title: str
    summary: str
    annotations: tuple[Annotation, ...] = ()
    buttons: tuple[Button, ...] = ()
    known: CheckKept | None = None
    cleared: str = ""
    hidden: tuple[RepoId, ...] = ()
    details: Details = field(default_factory=Details)
    status: CommitStatus | None = None

    def as_status(self, description: str, address: str) -> "CheckRun":
        fails = self.conclusion is Conclusion.FAILURE
        return replace(self, status=CommitStatus.of(self.name, description, address, fails=fails))

    def digest(self) -> str:
        """A digest of the check's whole content."""
        plain = (self.name, self.commit, self.conclusion, self.title, self.summary)
        more = (*map(astuple, self.annotations), *map(astuple, self.buttons))
        return _digest((*plain, *more, *(astuple(self.status) if self.status else ())))

    def edited(self) -> int | None:
        """The run to edit; ``None`` if a new one is needed. Of a status: the one that says the same."""
        known = self.known
        if known is None or (known.commit, known.notes) != (self.commit, self._notes()):
            return None
        return known.run

    def replaced(self) -> tuple[int, ...]:
        """The former runs, which stay as they are."""
        if self.known is None or self.status is not None:
            return ()
        return self.known.older if self.edited() else (*self.known.older, self.known.run)

    def kept(self, run: int) -> CheckKept:
        """The receipt's detail once the check is written as ``run``."""
        older = () if self.cleared else self.replaced()[-MOST_OLDER:]
        return CheckKept(run, self.commit, self._notes(), older, self.hidden)

    def _notes(self) -> str:
        """A digest of what cannot be edited."""
        if self.status is not None:
            return _digest(astuple(self.status))
        return _digest([*map(astuple, self.annotations)]) if self.annotations else ""


async def check_run(task: Task) -> Result:
    """Write the check, unless an earlier attempt did."""
    run = _run(task)
    run_ids_to_clear = run.replaced() if run.cleared else ()
    for older in run_ids_to_clear:
        output = {"title": run.title, "summary": run.cleared, "text": ""}
        cleared = await ask(task, _edit(task, older, {"output": output}))
        if isinstance(cleared, Later):
            return failure(task, cleared)
    if task.tries.uncertain:
        seen = await _newest(task)
        if not isinstance(seen, Success):
            return failure(task, seen)
        if seen.body is not None:
            return _done(task, seen.body, seen, already=True)
    elif run.status is not None and (same := run.edited()) is not None:
        details = run.details | Details(run.kept(same))
        return Performed(0, text=run.digest(), as_of=task.as_of, already=True, details=details)
    written = await _write(task)
    if not isinstance(written, Success):
        return failure(task, written)
    return _done(task, written.body, written, already=False)


async def settle_check_run(task: Task) -> Settlement:
    """Write the check again if an older write took effect after it."""
    seen = await _newest(task)
    if not isinstance(seen, Success):
        return failure(task, seen)
    if seen.body is not None:
        return Settled()
    written = await _write(task)
    if not isinstance(written, Success):
        return failure(task, written)
    return Settled(rewritten=True, text=_run(task).digest(), as_of=task.as_of)


class _Run(Named):
    external_id: object = None


class _Runs(Shape):
    check_runs: list[_Run]


async def _newest(task: Task) -> Success | Denied | Later:
    """The id of the newest run of this name, if it has the wanted content."""
    run = _run(task)
    if run.status is not None:
        return await shown_status(task, run.commit, run.status)

    def read(body: Any) -> int | None:
        listed = parse(body, _Runs, "check runs").check_runs
        ids = [other.id for other in listed if other.external_id == run.digest()]
        return max(ids, default=None)

    path = f"{repository_path(task)}/commits/{run.commit}/check-runs"
    query = (("check_name", run.name), ("filter", "latest"))
    seen = await ask(task, Call(task.installation, "GET", path, query), read)
    if isinstance(seen, Denied) and seen.status == 422:
        # A list that lags behind does not know a new commit yet. If the commit is gone, the write is refused.
        return Success(seen.status, None, seen.at, seen.request_id)
    return seen


async def _write(task: Task) -> Success | Denied | Later:
    """Edit the run or make a new one, with all annotations. Returns its id."""
    run = _run(task)
    if run.status is not None:
        return await write_status(task, run.commit, run.status)
    known = run.edited()
    output = {"title": run.title[:MOST_TITLE], "summary": run.summary[:MOST_TEXT]}
    body: dict[str, Any] = {
        "name": run.name,
        "external_id": run.digest(),
        "conclusion": run.conclusion.value,
        "output": output,
        "actions": [asdict(one) for one in run.buttons],
    }
    if known is not None:
        edited = await ask(task, _edit(task, known, body), _read)
        if not (isinstance(edited, Denied) and edited.status == 404):
            return edited
    notes = [_annotation(one) for one in run.annotations]
    first = notes[:MOST_ANNOTATIONS]
    rest = notes[MOST_ANNOTATIONS:]
    # The external id says that the run is complete, so it is sent with the last annotations.
    body |= {"head_sha": run.commit, "output": output | {"annotations": first}}
    body["external_id"] = "" if rest else run.digest()
    path = f"{repository_path(task)}/check-runs"
    made = await ask(task, Call(task.installation, "POST", path, body=body), _read)
    while rest and isinstance(made, Success):
        first = rest[:MOST_ANNOTATIONS]
        rest = rest[MOST_ANNOTATIONS:]
        more = {
            "output": output | {"annotations": first},
            "external_id": "" if rest else run.digest(),
        }
        made = await ask(task, _edit(task, made.body, more), _read)
    return made


def _edit(task: Task, run: int, body: Mapping[str, Any]) -> Call:
    path = f"{repository_path(task)}/check-runs/{run}"
    return Call(task.installation, "PATCH", path, body=body)


def _annotation(note: Annotation) -> dict[str, Any]:
    return {
        "path": note.path,
        "start_line": note.line,
        "end_line": note.line,
        "annotation_level": note.level,
        "title": note.title[:MOST_TITLE],
        "message": note.message[:MOST_MESSAGE],
    }


def _read(body: Any) -> int:
    return parse(body, Named, "a check run").id


def _done(task: Task, run: int, heard: Success, *, already: bool) -> Performed:
    return Performed(
        heard.status,
        text=_run(task).digest(),
        as_of=task.as_of,
        already=already,
        request_id=heard.request_id,
        settle_at=settle_at(task, heard.at),
        details=_run(task).details | Details(_run(task).kept(run)),
    )


def _run(task: Task) -> CheckRun:
    if not isinstance(task.plan, CheckRun):
        raise BrokenInvariant(f"{task.id} is no check")
    return task.plan


def _digest(value: object) -> str:
    return sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()[:20]
