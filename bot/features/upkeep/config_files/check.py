"""Writes the check ``ecos / configuration`` on pull requests that change a configuration file.

Only GitHub knows which files a pull request changes. So the files are read when the check is due, once for
each commit.
"""

from collections.abc import Iterator
from copy import replace
from typing import Any

from bot.basics.record import Record
from bot.basics.vocabulary import Language
from bot.config.document import ConfigMistake
from bot.config.repository_file import ParsedConfigFile, parse_config_file
from bot.github.files.contents import build_contents_call, decode_file_contents
from bot.github.objects import GitHubShape, parse_shape
from bot.github.port import Call
from bot.github.writes.check_run import (
    MAX_ANNOTATIONS_PER_REQUEST,
    Annotation,
    CheckRun,
    Conclusion,
    settle_check_run,
    write_check_run,
)
from bot.github.writes.classify import (
    CallSuccess,
    PermanentRefusal,
    RetryLater,
    fetch_pages_and_classify,
    postpone_or_give_up,
    send_and_classify,
)
from bot.github.writes.own_comments import build_repository_path
from bot.github.writes.task import FinalCheckResult, SettleResult, WritePerformed, WriteResult, WriteTask
from bot.orchestrator.inputs import adoption
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.incoming_text import is_imported
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action, Aspect, RefreshItemAspect
from bot.record.detail import CheckKept
from bot.record.inbound import CheckRerunOrActionRequested, Inbound
from bot.record.policy import CONFIG_FILE_PATHS, OWNER_CONFIG_REPOSITORY, Alias, FileKind
from bot.state import table
from bot.state.model import State
from bot.state.repo_settings import list_overriding_aliases
from bot.text.templates import Markdown, MessageTemplates

CONFIG_CHECK = Aspect("configuration-check")
CHECK_NAME = "ecos / configuration"
TEXTS = MessageTemplates(__file__)
_UNAVAILABLE_FILE_STATUSES = (403, 404, 410, 451)
"""The HTTP statuses that mean that a file does not exist, or that ecos may not read it.

``ecos doctor`` reports the latter.
"""


class ConfigCheckWriteInput(Record):
    """What is needed to read and check the configuration files of a pull request."""

    commit: str
    """The head commit of the pull request."""
    language: Language
    taken: dict[FileKind, tuple[Alias, ...]]
    """For each kind of file that the repository can have, the aliases that take precedence over those in that file."""
    known: CheckKept | None
    """What ecos has stored about the check that it wrote before, if any."""
    files: str | None
    """The URL of the commit's files if the check is written as a commit status, or else None."""


def list_due_config_checks(inbound: Inbound, before: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """Yield an action to refresh the check of each pull request that has a new commit, or whose checks
    somebody re-runs.

    Imported pull requests wait for their next commit, because an account may have thousands of them.
    """
    heads = changes.after.head_commits
    previous_heads = changes.before.head_commits
    items = {
        item
        for item in table.find_changed_keys(previous_heads, heads)
        if item in previous_heads or not is_imported(inbound)
    }
    if isinstance(inbound, CheckRerunOrActionRequested):
        items |= {item for item, head in heads.items() if head == inbound.commit}
    for item in sorted(items):
        if item in heads and adoption.is_adopted(item.repo, changes.after):
            yield RefreshItemAspect(item, CONFIG_CHECK)


def attach_check_input(task: WriteTask, action: RefreshItemAspect, audience: Audience) -> WriteTask:
    """Return ``task`` with the files to read and check, if the pull request is still open."""
    state = audience.state
    repository = audience.where
    commit = state.head_commits.get(action.item)
    if commit is None or repository is None or not adoption.is_adopted(action.item.repo, state):
        return task
    own_check = state.written_aspects.get((action.item, CONFIG_CHECK))
    kinds = [FileKind.REPOSITORY]
    if repository.name.name.casefold() == OWNER_CONFIG_REPOSITORY:
        kinds.append(FileKind.OWNER)
    overriding_aliases = {
        kind: tuple(
            alias
            for alias in list_overriding_aliases(state, repository, kind)
            if (aliased_repository := state.resolve_repository_name(alias.repo))
            and audience.can_name_repo(aliased_repository.snapshot.id)
        )
        for kind in kinds
    }
    previous_check = own_check.details.get(CheckKept) if own_check else None
    files_url = f"{audience.pages}/{repository.name}/blob/{commit}" if audience.uses_commit_statuses else None
    return replace(
        task,
        write_input=ConfigCheckWriteInput(commit, audience.language, overriding_aliases, previous_check, files_url),
    )


def skip_if_nothing_to_check(task: WriteTask, state: State) -> WritePerformed | None:
    """Return a receipt that needs no request if there is no commit to check, or None if there is one."""
    return None if task.write_input else WritePerformed(0, as_of=task.as_of, already=True)


async def write_config_check(task: WriteTask) -> WriteResult:
    """Write the check on GitHub, if the pull request changes a configuration file."""
    run = await _fetch_and_check_files(task)
    match run:
        case CheckRun():
            return await write_check_run(replace(task, write_input=run))
        case None:
            return WritePerformed(200, as_of=task.as_of, already=True)
        case _:
            return postpone_or_give_up(task, run)


async def settle_config_check(task: WriteTask) -> SettleResult:
    """Write the check again if an older write took effect after it."""
    run = await _fetch_and_check_files(task) if task.write_input else None
    match run:
        case CheckRun():
            return await settle_check_run(replace(task, write_input=run))
        case None:
            return FinalCheckResult()
        case _:
            return postpone_or_give_up(task, run)


async def _fetch_and_check_files(task: WriteTask) -> CheckRun | PermanentRefusal | RetryLater | None:
    """Read the configuration files of the pull request, and return the check run that it should show.

    The result is None if the pull request changes none of these files, and the failure if a request to GitHub
    fails.
    """
    write_input = task.write_input
    assert isinstance(write_input, ConfigCheckWriteInput), "without a commit nothing is checked"
    files_by_path: dict[str, ParsedConfigFile] = {}
    for kind, overriding_aliases in write_input.taken.items():
        call = build_contents_call(task.installation, task.repo, CONFIG_FILE_PATHS[kind], write_input.commit)
        response = await send_and_classify(task, call, decode_file_contents)
        if isinstance(response, PermanentRefusal) and response.status in _UNAVAILABLE_FILE_STATUSES:
            continue
        if not isinstance(response, CallSuccess):
            return response
        if response.body is not None:
            files_by_path[CONFIG_FILE_PATHS[kind]] = parse_config_file(
                response.body, kind, task.repo, overriding_aliases
            )
    if not files_by_path:
        return None
    path = f"{build_repository_path(task)}/pulls/{task.action.item.number}/files"
    changed_files = await fetch_pages_and_classify(
        task, Call(task.installation, "GET", path, (("per_page", "100"),)), _parse_file_names
    )
    if not isinstance(changed_files, CallSuccess):
        return changed_files
    return _build_check_run(
        {path: parsed_file for path, parsed_file in files_by_path.items() if path in changed_files.body}, write_input
    )


class _ChangedFile(GitHubShape):
    filename: str


def _parse_file_names(body: Any) -> list[str]:
    return [file.filename for file in parse_shape(body, list[_ChangedFile], "files")]


def explain_mistake(mistake: ConfigMistake, language: Language) -> str:
    """Say in plain text what is wrong, and how to correct it."""
    explanation = TEXTS[language].explanation(
        cause=mistake.cause, subject=Markdown(mistake.subject), keys=mistake.keys, detail=Markdown(mistake.words)
    )
    return str(explanation)


def _build_check_run(files_by_path: dict[str, ParsedConfigFile], write_input: ConfigCheckWriteInput) -> CheckRun | None:
    """Return the check run that reports the mistakes and doubts in these files, or None if there are no files."""
    if not files_by_path:
        return None
    texts = TEXTS[write_input.language]
    annotations = [
        Annotation(path, problem.line, str(title), explain_mistake(problem, write_input.language), level)
        for path, parsed_file in files_by_path.items()
        for problem, title, level in (
            *((problem, texts.mistake(), "failure") for problem in parsed_file.mistakes),
            *((problem, texts.doubt(), "warning") for problem in parsed_file.doubts),
        )
    ]
    mistake_count = sum(len(parsed_file.mistakes) for parsed_file in files_by_path.values())
    paths = Markdown(", ").join(Markdown(f"`{path}`") for path in files_by_path)
    run = CheckRun(
        name=CHECK_NAME,
        commit=write_input.commit,
        conclusion=Conclusion.FAILURE if mistake_count else Conclusion.SUCCESS,
        title=str(texts.wrong(count=mistake_count) if mistake_count else texts.right()),
        summary=str(texts.summary(paths=paths, wrong=mistake_count, most=MAX_ANNOTATIONS_PER_REQUEST)),
        annotations=tuple(annotations[:MAX_ANNOTATIONS_PER_REQUEST]),  # one request, whatever the file contains
        known=write_input.known,
    )
    if write_input.files is None:
        return run
    first_annotation = min(annotations, key=lambda annotation: annotation.level != "failure", default=None)
    if first_annotation is None:
        return run.convert_to_commit_status(run.title, f"{write_input.files}/{next(iter(files_by_path))}")
    description = texts.status(
        title=Markdown(run.title), line=first_annotation.line, why=Markdown(first_annotation.message)
    )
    return run.convert_to_commit_status(
        str(description), f"{write_input.files}/{first_annotation.path}#L{first_annotation.line}"
    )
