"""Keeps the calls for which an issue's agents were refused a permission, until a question or a verdict shows them."""

from collections.abc import Iterable

from bot.basics.vocabulary import Language
from bot.findings.of_commits import get_refused_calls
from bot.record.clients import FEEDBACK_REASONS
from bot.runner.agents.log import add_to_log
from bot.runner.agents.output import MAX_REFUSED_CALLS, READERS_BY_FORMAT
from bot.runner.git.workspace import Workspace
from bot.runner.parts import RunnerParts
from bot.runner.publishing.pushed_work import sanitize_text
from bot.runner_api.runs import AttemptSpec
from bot.text.agent_reports import says_no_change_is_needed
from bot.text.templates import MessageTemplates

_TEXTS = MessageTemplates(__file__)
_MAX_FIRST_CALL_CHARS = 38
"""A list of questions shows only their first 120 characters, which must have room for the way out."""


class Refusals:
    """The refused calls of one issue of which no person was told yet."""

    def __init__(self, parts: RunnerParts, spec: AttemptSpec) -> None:
        self._parts = parts
        self._spec = spec
        self._files = parts.folder.get_issue_files(spec.item)

    @property
    def calls(self) -> tuple[str, ...]:
        return self._files.read_saved_attempt().refused_calls

    def record(self, workspace: Workspace, calls: Iterable[str]) -> None:
        """Add ``calls`` before the earlier ones, and name them in the issue's log."""
        if cleaned := [sanitize_text(self._parts, self._spec, workspace, call) for call in calls]:
            add_to_log(self._files.log, "\n".join(f"--- refused to the agent: {call}" for call in cleaned))
            self._files.update_attempt(refused_calls=_join_calls(cleaned, self.calls))

    def forget(self) -> None:
        self._files.update_attempt(refused_calls=())

    def add_note(self, words: str, *, do_tests_fail: bool = False) -> str:
        """Return an agent's ``words`` for a person, with what it was refused and how to allow that."""
        if not self.calls:
            return words
        profile = self._parts.profile
        first_call = _shorten_call(self.calls[0])
        note = _TEXTS[Language(self._spec.language)].refused(
            first_call=first_call,
            other_calls=[call for call in self.calls if call != first_call],
            is_shortened=first_call not in self.calls,
            profile=profile.name,
            arguments="" if profile.acp else READERS_BY_FORMAT[profile.output].granting_arguments,
            do_tests_fail=do_tests_fail,
        )
        # The bot knows the report that no change is needed by its first words.
        return f"{words}\n\n{note}" if says_no_change_is_needed(words) else f"{note}\n\n{words}".strip()

    def list_for_proof(self, *, is_edited: bool) -> tuple[str, ...] | None:
        """Return the refused calls of all work on the issue, or ``None`` if its published commits say just that.

        Those of earlier commits end with a change that a person has asked for, who could read them in the verdict.
        """
        spec = self._spec
        published = get_refused_calls([row for row in spec.judged_commits if row.issue == spec.number])
        is_made_up = is_edited and not FEEDBACK_REASONS.isdisjoint(spec.needs_repair)
        calls = _join_calls(() if is_made_up else published, self.calls)
        return None if calls == published else calls


def _shorten_call(call: str) -> str:
    """Return ``call`` without its middle if it is long. The tool's name begins it, and a file's name ends it."""
    if len(call) <= _MAX_FIRST_CALL_CHARS:
        return call
    start = call[: _MAX_FIRST_CALL_CHARS // 2 - 2]
    return f"{start}…{call[len(start) + 1 - _MAX_FIRST_CALL_CHARS :]}"


def _join_calls(first: Iterable[str], second: Iterable[str]) -> tuple[str, ...]:
    return tuple(dict.fromkeys((*first, *second)))[:MAX_REFUSED_CALLS]
