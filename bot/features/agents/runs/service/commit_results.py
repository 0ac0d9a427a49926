"""Converts the results of a runner's tests to the form in which they are stored."""

from collections.abc import Iterable

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.vocabulary import IssueId, RepoId
from bot.github.writes.marker import hash_text
from bot.record.text import Text
from bot.runner_api import pins as types
from bot.state.feature_tables.merge_tests import UncheckedCommand
from bot.state.feature_tables.merges import LibraryPin
from bot.state.feature_tables.pull_tests import (
    CommitResult,
    UsedUnmergedLibrary,
)


def build_commit_result(
    calls: Calls, caller: Caller, item: IssueId, passed: types.PassedTests | None
) -> tuple[CommitResult | None, list[Text]]:
    """Convert a runner's test result for ``item`` to the form in which it is stored, and the texts that it needs."""
    if passed is None:
        return None, []
    unchecked, texts = build_unchecked_commands(calls, item, passed.unchecked_commands)
    siblings = [sibling for sibling in passed.siblings if sibling.id in caller.sees]
    result = CommitResult(
        commit=passed.commit,
        base=passed.base,
        profile=caller.holder.agent,
        siblings=tuple({RepoId(sibling.id): sibling.commit for sibling in siblings}.items()),
        unmerged_libraries=tuple(filter(None, map(_build_unmerged_library, siblings))),
        only_in_workspace=passed.only_in_workspace,
        has_old_failures=passed.has_old_failures,
        unchecked_commands=unchecked,
        commands_digest=passed.commands_digest,
        has_wrapper=passed.has_wrapper,
        is_remote=not caller.for_terminal,
    )
    return result, texts


def build_unchecked_commands(
    calls: Calls, item: IssueId, commands: Iterable[str]
) -> tuple[tuple[UncheckedCommand, ...], list[Text]]:
    """Return ``commands`` as the log has them, and their words as texts that are erased with ``item``."""
    texts = [calls.build_text(command, item) for command in commands]
    return tuple(UncheckedCommand(hash_text(text.content), text.id) for text in texts), texts


def _build_unmerged_library(sibling: types.SiblingCommit) -> UsedUnmergedLibrary | None:
    package = sibling.stands_in_for
    if package is None:
        return None
    repo = RepoId(sibling.id)
    pin = LibraryPin(repo, package.toolchain, package.package, package.kind, is_indirect=package.is_indirect)
    return UsedUnmergedLibrary(pin, tuple(IssueId(repo, number) for number in sibling.pull_requests))
