"""Describes each repository's commands for the preflight's card: their results, their editor, and an agent's answer."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from bot.dashboard.starting.command_forms import format_form_key, list_edited_commands
from bot.features.preflight.report import (
    BaseTest,
    CommandLines,
    CommandOffer,
    CommandSearch,
    PlannedCommands,
    Preflight,
)
from bot.features.preflight.texts import describe_base_test, describe_command_outcome, describe_search
from bot.vocabulary import Language


@dataclass(frozen=True, slots=True, kw_only=True)
class ResultRow:
    """One command with its result on the default branch."""

    command: str
    is_set_up: bool
    outcome: str
    words: str
    output: str


@dataclass(frozen=True, slots=True, kw_only=True)
class SearchRow:
    """An agent's search for commands."""

    words: str
    is_running: bool
    note: str
    """The agent's own words."""
    lines: CommandLines
    version: str


@dataclass(frozen=True, slots=True, kw_only=True)
class RepositoryRow:
    """The commands with which one profile tests one repository."""

    key: str
    repository: str
    profile: str
    base: str
    """The sentence on the test of the default branch, if there is such a test."""
    has_problem: bool
    needs_mending: bool
    """Whether the repository has no test command, or one that fails."""
    results: Sequence[ResultRow]
    lines: CommandLines
    """What the editor has."""
    version: str
    is_edited: bool = False
    profile_file: str
    search: SearchRow | None
    addition: CommandOffer | None
    """The further commands that ecos finds, if the repository has some already."""


def list_repository_rows(
    preflight: Preflight, searches: Sequence[CommandSearch], additions: Sequence[CommandOffer], language: Language
) -> list[RepositoryRow]:
    by_key = {(search.profile, search.repository): search for search in searches}
    offers = {name: offer for offer in additions for name in offer.commands}
    return [
        _build_row(
            planned,
            preflight.find_base_test(planned),
            search=by_key.get((planned.profile, planned.repository)),
            addition=offers.get(planned.repository),
            language=language,
        )
        for planned in preflight.commands
    ]


def restore_edited_commands(rows: Sequence[RepositoryRow], form: Mapping[str, str]) -> list[RepositoryRow]:
    """Return ``rows`` with what the operator has typed and could not save."""
    typed = {format_form_key(change.profile, change.repository): change.typed for change in list_edited_commands(form)}
    return [
        row if typed.get(row.key, row.lines) == row.lines else replace(row, lines=typed[row.key], is_edited=True)
        for row in rows
    ]


def _build_row(
    planned: PlannedCommands,
    test: BaseTest | None,
    *,
    search: CommandSearch | None,
    addition: CommandOffer | None,
    language: Language,
) -> RepositoryRow:
    results = [
        ResultRow(
            command=result.command,
            is_set_up=result.is_set_up,
            outcome=result.outcome.value,
            words=describe_command_outcome(result, language),
            output=result.output,
        )
        for result in (test.commands if test else ())
    ]
    return RepositoryRow(
        key=format_form_key(planned.profile, planned.repository),
        repository=planned.repository,
        profile=planned.profile,
        base=describe_base_test(test, language) if test else "",
        has_problem=bool(test and test.has_problem),
        needs_mending=not planned.test or bool(test and test.outcome not in (None, "passed")),
        results=results,
        lines=planned.lines,
        version=planned.lines.compute_version(),
        profile_file=planned.profile_file,
        search=_build_search_row(search, language) if search else None,
        addition=addition,
    )


def _build_search_row(search: CommandSearch, language: Language) -> SearchRow:
    return SearchRow(
        words=describe_search(search, language),
        is_running=search.is_running,
        note=search.note,
        lines=search.lines,
        version=search.lines.compute_version(),
    )
