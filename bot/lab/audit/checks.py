"""The checks of pull requests at the end of a story, and what is expected of them."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from bot.lab.audit.journal_file import read
from bot.lab.audit.logbook import Place
from bot.lab.sandbox.model.check_records import CheckRun, CommitStatus, Output
from bot.lab.sandbox.model.merging import missing_on
from bot.lab.sandbox.model.store import Store


@dataclass(frozen=True, slots=True)
class Pull:
    """``checks``, ``statuses``: those of the newest commit; ``blocked``: why it cannot be merged, empty if it can.

    ``open``: once it is merged or closed, ecos leaves its checks as they are.
    """

    checks: tuple[CheckRun, ...]
    blocked: str
    open: bool
    statuses: tuple[CommitStatus, ...]


def pulls_of(store: Store) -> Mapping[Place, Pull]:
    found: dict[Place, Pull] = {}
    for at, item in store.issues.items():
        if item.branch is not None:
            head = item.branch.head
            lacking = ", ".join(f"{one.check} is {one.why}" for one in missing_on(store, item.branch))
            blocked = lacking if item.open else "it is not open"
            found[at.repo, at.number] = Pull(store.checks_of(head), blocked, item.open, store.statuses_of(head))
    return found


def words_of(run: CheckRun) -> str:
    """All that people can read in a check."""
    output, notes = run.output, run.output.annotations
    texts = [output.title, output.summary, output.text]
    texts += [part for one in notes for part in (one.title, one.message, one.raw_details)]
    return "\n".join(text for text in texts if text)


def judge_check(wanted: Mapping[str, Any], pull: Pull | None, *, negative: bool) -> str | None:
    """What was found instead, or None. A commit status counts as a check, and is a success in place of neutral."""
    runs = () if pull is None else (*pull.checks, *map(_as_run, pull.statuses))
    if pull is not None and pull.statuses and wanted.get("is") == "neutral":
        wanted = {**wanted, "is": "success"}
    fits = [run for run in runs if _fits(run, wanted)]
    if bool(fits) is not negative:
        return None
    shown = fits or runs
    return "there is " + (" and ".join(map(_shown, shown)) or "no check on its newest commit")


def _as_run(status: CommitStatus) -> CheckRun:
    at = status.id, status.repo, status.sha, 0, status.context, status.at
    return CheckRun(*at, conclusion=status.state, output=Output(status.description))


def _fits(run: CheckRun, wanted: Mapping[str, Any]) -> bool:
    text = words_of(run)
    both = f"{text}\n{read(text)}"
    return (
        wanted.get("name") in (None, run.name)
        and wanted.get("is") in (None, run.conclusion or run.status)
        and wanted.get("contains", "") in both
        and ("lacks" not in wanted or wanted["lacks"] not in both)
    )


def _shown(run: CheckRun) -> str:
    return f"{run.name} ({run.conclusion or run.status}): {words_of(run)[:200]!r}"


def judge_mergeable(pull: Pull | None, *, negative: bool) -> str | None:
    if pull is None:
        return "it is no pull request"
    if negative:
        return None if pull.blocked else "nothing blocks it"
    return pull.blocked or None
