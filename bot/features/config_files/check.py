"""The check ``ecos / configuration`` on pull requests that change a configuration file.

Only GitHub knows which files a pull request changes, so they are read when the check is due: once for each commit.
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from bot.config.repository_file import FileRead, read_file
from bot.frozen import dataclass
from bot.github.files.contents import contents_call, read_body
from bot.github.objects import Shape, parse
from bot.github.port import Call
from bot.github.writes.check_run import (
    MOST_ANNOTATIONS,
    Annotation,
    CheckRun,
    Conclusion,
    check_run,
    settle_check_run,
)
from bot.github.writes.classify import Denied, Later, Success, ask, ask_all, failure
from bot.github.writes.own_comments import repository_path
from bot.github.writes.task import Performed, Result, Settled, Settlement, Task
from bot.orchestrator.inputs import adoption
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.incoming_text import is_imported
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action, Aspect, Refresh
from bot.record.detail import CheckKept
from bot.record.inbound import CheckAsked, Inbound
from bot.record.policy import CONFIG_FILE_PATHS, OWNER_CONFIG_REPOSITORY, Alias, FileKind
from bot.state import table
from bot.state.model import State
from bot.state.repo_settings import list_overriding_aliases
from bot.text.templates import Markdown, Texts
from bot.vocabulary import Language

CHECK = Aspect("configuration-check")
NAME = "ecos / configuration"
TEXTS = Texts(__file__)
_NOT_SHOWN = (403, 404, 410, 451)
"""The file does not exist, or ecos may not read it; ``ecos doctor`` reports the latter."""


@dataclass(frozen=True, slots=True)
class ToRead:
    """The head commit, and for each possible file the aliases that take precedence over its own.

    ``files``: the address of the commit's files, if the check is a commit status.
    """

    commit: str
    language: Language
    taken: dict[FileKind, tuple[Alias, ...]]
    known: CheckKept | None
    files: str | None


def due(inbound: Inbound, before: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """Refresh each pull request with a new commit, or whose checks somebody re-runs.

    Imported pull requests wait for their next commit: an account may have thousands.
    """
    heads = changes.after.heads
    known = changes.before.heads
    items = {
        item
        for item in table.find_changed_keys(known, heads)
        if item in known or not is_imported(inbound)
    }
    if isinstance(inbound, CheckAsked):
        items |= {item for item, head in heads.items() if head == inbound.commit}
    for item in sorted(items):
        if item in heads and adoption.is_adopted(item.repo, changes.after):
            yield Refresh(item, CHECK)


def worded(task: Task, action: Refresh, audience: Audience) -> Task:
    """``task`` with what to read, if the pull request is still open."""
    state = audience.state
    where = audience.where
    commit = state.heads.get(action.item)
    if commit is None or where is None or not adoption.is_adopted(action.item.repo, state):
        return task
    own = state.own.get((action.item, CHECK))
    kinds = [FileKind.REPOSITORY]
    if where.name.name.casefold() == OWNER_CONFIG_REPOSITORY:
        kinds.append(FileKind.OWNER)
    taken = {
        kind: tuple(
            row
            for row in list_overriding_aliases(state, where, kind)
            if (home := state.resolve_repository_name(row.repo))
            and audience.can_name_repo(home.snapshot.id)
        )
        for kind in kinds
    }
    known = own.details.get(CheckKept) if own else None
    files = (
        f"{audience.pages}/{where.name}/blob/{commit}" if audience.uses_commit_statuses else None
    )
    return replace(task, plan=ToRead(commit, audience.language, taken, known, files))


def idle(task: Task, state: State) -> Performed | None:
    """The receipt if there is no commit to check."""
    return None if task.plan else Performed(0, as_of=task.as_of, already=True)


async def check(task: Task) -> Result:
    """Write the check, if the pull request changes a configuration file."""
    run = await _run(task)
    match run:
        case CheckRun():
            return await check_run(replace(task, plan=run))
        case None:
            return Performed(200, as_of=task.as_of, already=True)
        case _:
            return failure(task, run)


async def settle(task: Task) -> Settlement:
    """Write the check again if an older write took effect after it."""
    run = await _run(task) if task.plan else None
    match run:
        case CheckRun():
            return await settle_check_run(replace(task, plan=run))
        case None:
            return Settled()
        case _:
            return failure(task, run)


async def _run(task: Task) -> CheckRun | Denied | Later | None:
    """The check as it should be; ``None`` if the pull request changes none of the files."""
    plan = task.plan
    assert isinstance(plan, ToRead), "without a commit nothing is checked"
    found: dict[str, FileRead] = {}
    for kind, taken in plan.taken.items():
        call = contents_call(task.installation, task.repo, CONFIG_FILE_PATHS[kind], plan.commit)
        seen = await ask(task, call, read_body)
        if isinstance(seen, Denied) and seen.status in _NOT_SHOWN:
            continue
        if not isinstance(seen, Success):
            return seen
        if seen.body is not None:
            found[CONFIG_FILE_PATHS[kind]] = read_file(seen.body, kind, task.repo, taken)
    if not found:
        return None
    path = f"{repository_path(task)}/pulls/{task.action.item.number}/files"
    changed = await ask_all(
        task, Call(task.installation, "GET", path, (("per_page", "100"),)), _names
    )
    if not isinstance(changed, Success):
        return changed
    return _report({path: one for path, one in found.items() if path in changed.body}, plan)


class _File(Shape):
    filename: str


def _names(body: Any) -> list[str]:
    return [file.filename for file in parse(body, list[_File], "files")]


def _report(found: dict[str, FileRead], plan: ToRead) -> CheckRun | None:
    if not found:
        return None
    say = TEXTS[plan.language]
    notes = [
        Annotation(path, one.line, str(title), one.words, level)
        for path, read in found.items()
        for one, title, level in (
            *((one, say.mistake(), "failure") for one in read.mistakes),
            *((one, say.doubt(), "warning") for one in read.doubts),
        )
    ]
    wrong = sum(len(read.mistakes) for read in found.values())
    paths = Markdown(", ").join(Markdown(f"`{path}`") for path in found)
    run = CheckRun(
        name=NAME,
        commit=plan.commit,
        conclusion=Conclusion.FAILURE if wrong else Conclusion.SUCCESS,
        title=str(say.wrong(count=wrong) if wrong else say.right()),
        summary=str(say.summary(paths=paths, wrong=wrong, most=MOST_ANNOTATIONS)),
        annotations=tuple(notes[:MOST_ANNOTATIONS]),  # one request, whatever the file contains
        known=plan.known,
    )
    if plan.files is None:
        return run
    first = min(notes, key=lambda note: note.level != "failure", default=None)
    if first is None:
        return run.as_status(run.title, f"{plan.files}/{next(iter(found))}")
    description = say.status(
        title=Markdown(run.title), line=first.line, why=Markdown(first.message)
    )
    return run.as_status(str(description), f"{plan.files}/{first.path}#L{first.line}")
