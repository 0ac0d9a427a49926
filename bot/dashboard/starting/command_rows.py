"""Describes each repository's commands for the preflight's card: their results, their editor, and an agent's answer."""

from collections.abc import Mapping, Sequence
from copy import replace
from dataclasses import dataclass

from bot.basics.vocabulary import Language
from bot.dashboard.starting.command_forms import format_form_key, list_edited_commands
from bot.runner_api.preflight.report import (
    BaseTest,
    CommandLines,
    CommandResult,
    CommandSearch,
    ExpectedCommands,
    Preflight,
    ProposedCommands,
)
from bot.runner_api.preflight.texts import (
    describe_base_test,
    describe_command_outcome,
    describe_search,
    list_accepting_words,
)
from bot.system.terminal import shell_join


@dataclass(frozen=True, slots=True, kw_only=True)
class ResultRow:
    """One command with its result on the base branch."""

    command: str
    is_set_up: bool
    outcome: str
    words: str
    output: str
    is_explained: bool
    """Whether the sentence above it names the cause of its failure, so that its output tells nothing new."""


@dataclass(frozen=True, slots=True, kw_only=True)
class SearchRow:
    """An agent's search for commands."""

    words: str
    is_running: bool
    note: str
    """The agent's own words."""
    lines: CommandLines
    version: str
    accepting_command: str
    """What saves the lines on the agent's machine, if this page cannot."""


@dataclass(frozen=True, slots=True, kw_only=True)
class RepositoryRow:
    """The commands with which one profile tests one repository."""

    key: str
    repository: str
    profile: str
    base: str
    """The sentence on the test of the base branch, if there is such a test."""
    has_problem: bool
    needs_mending: bool
    """Whether the repository has no test command, or one that fails."""
    results: Sequence[ResultRow]
    lines: CommandLines
    """What the editor has."""
    version: str
    can_edit: bool
    """Whether the page can save commands for this profile, which only that of ``ecos up`` can."""
    can_search: bool
    """Whether the profile is an agent, which can look for commands."""
    is_edited: bool = False
    profile_file: str
    search: SearchRow | None
    addition: ProposedCommands | None
    """The further commands that ecos finds, if the repository has some already."""


def list_repository_rows(
    preflight: Preflight,
    searches: Sequence[CommandSearch],
    additions: Sequence[ProposedCommands],
    language: Language,
    *,
    can_edit: bool,
) -> list[RepositoryRow]:
    by_key = {(row.profile, row.repository): _build_search_row(row, language, can_edit=can_edit) for row in searches}
    # An answer stays readable when its runner has gone, and no check lists its commands.
    listed = {(expected.profile, expected.repository) for expected in preflight.commands}
    unlisted = [
        ExpectedCommands(*key, (), (), is_remote=True)
        for key in by_key
        if key not in listed and key[1] in preflight.repositories
    ]
    additions_by_name = {name: proposed for proposed in additions for name in proposed.commands}
    return [
        _build_row(
            expected,
            preflight.find_base_test(expected),
            search=by_key.get((expected.profile, expected.repository)),
            addition=None if expected.is_remote else additions_by_name.get(expected.repository),
            can_edit=can_edit and not expected.is_remote,
            can_search=expected.profile not in ("", *preflight.scripts),
            language=language,
        )
        for expected in (*preflight.commands, *unlisted)
    ]


def restore_edited_commands(rows: Sequence[RepositoryRow], form: Mapping[str, str]) -> list[RepositoryRow]:
    """Return ``rows`` with what the operator has typed and could not save."""
    typed = {format_form_key(change.profile, change.repository): change.typed for change in list_edited_commands(form)}
    return [
        row if typed.get(row.key, row.lines) == row.lines else replace(row, lines=typed[row.key], is_edited=True)
        for row in rows
    ]


def _build_row(
    expected: ExpectedCommands,
    test: BaseTest | None,
    *,
    search: SearchRow | None,
    addition: ProposedCommands | None,
    can_edit: bool,
    can_search: bool,
    language: Language,
) -> RepositoryRow:
    results = [_build_result_row(result, test, language) for result in test.commands] if test else []
    return RepositoryRow(
        key=format_form_key(expected.profile, expected.repository),
        repository=expected.repository,
        profile=expected.profile,
        base=describe_base_test(test, language) if test else "",
        has_problem=bool(test and test.has_problem),
        needs_mending=not expected.test or bool(test and test.outcome not in (None, "passed")),
        results=results,
        lines=expected.lines,
        version=expected.lines.compute_version(),
        can_edit=can_edit,
        can_search=can_search,
        profile_file=expected.profile_file,
        search=search,
        addition=addition,
    )


def _build_result_row(result: CommandResult, test: BaseTest, language: Language) -> ResultRow:
    is_explained = test.lacks_program_of(result)
    return ResultRow(
        command=result.command,
        is_set_up=result.is_set_up,
        outcome=result.outcome.value,
        words=describe_command_outcome(result, language, is_program_named=is_explained),
        output=result.output,
        is_explained=is_explained,
    )


def _build_search_row(search: CommandSearch, language: Language, *, can_edit: bool) -> SearchRow:
    is_from_here = can_edit and search.remote_profile is None
    return SearchRow(
        words=describe_search(search, language),
        is_running=search.is_running,
        note=search.note,
        lines=search.lines,
        version=search.lines.compute_version(),
        accepting_command="" if is_from_here else shell_join(("ecos", *list_accepting_words(search))),
    )
