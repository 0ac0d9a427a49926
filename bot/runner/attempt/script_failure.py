"""Describes why a script's attempt has failed, for the question that a person gets on GitHub."""

import re
from collections.abc import Iterable
from pathlib import Path

from bot.basics.vocabulary import Language
from bot.runner.agents.log import list_filled_lines, read_log_sources
from bot.runner.parts import RunnerParts
from bot.runner.result import AttemptResult
from bot.runner.testing.wording import take_last_lines
from bot.runner_api.runs import MAX_CAUSE_CHARS, MAX_NAMED_TESTS, AttemptSpec, ScriptFailure
from bot.text.hidden_text import strip_invisible_characters
from bot.text.templates import Markdown, MessageTemplates

_TEXTS = MessageTemplates(__file__)
_MAX_OUTPUT_LINES = 15
_FOLDERS_PATTERN = re.compile(
    r"""
      (?<=["']) ~?/ (?:[^/\n"']+/)+
    | \b[A-Za-z]:(?!//)[\\/]+ (?:[^\\/\n"':<>|]+[\\/]+)*
    | (?<![\w./\\]) (?:file://|~)? (?:/|\\+) (?:[^\s\\/"':<>|]+(?:/|\\+))+
    """,
    re.VERBOSE,
)
"""Matches the folders of an absolute path: in quotes, on a drive of Windows, or else without a space."""


def describe_script_failure(parts: RunnerParts, spec: AttemptSpec, result: AttemptResult) -> ScriptFailure:
    """Return the cause of ``result``, without secrets and without this machine's folders. Raises OSError."""
    home = parts.environment.get("USERPROFILE") or parts.environment.get("HOME", "")

    def clean(text: str) -> str:
        masked = parts.gather_secrets(spec).mask(strip_invisible_characters(text))
        return hide_folders(masked, (parts.folder.root, Path(home)))

    lines = list_filled_lines(clean(result.printed))
    # A secret must be masked before a template may cut it.
    cleaned = result._replace(detail=clean(result.detail), subject=clean(result.subject))
    # A bot that knows no reverts would refuse the names.
    failed_tests = result.failed_tests[: MAX_NAMED_TESTS + 1] if spec.revert else ()
    return ScriptFailure(
        detail=word_cause(cleaned, Language(spec.language))[:MAX_CAUSE_CHARS],
        exit_code=result.exit_code,
        output=take_last_lines("\n".join(lines[-_MAX_OUTPUT_LINES:]), MAX_CAUSE_CHARS),
        sources=read_log_sources(parts.folder.get_issue_files(spec.item).log),
        failed_tests=tuple(clean(name)[:MAX_CAUSE_CHARS] for name in failed_tests),
    )


def word_cause(result: AttemptResult, language: Language) -> str:
    """Say in plain text why the attempt has failed. A French text quotes what exists only in English."""
    say = _TEXTS[language]
    cause = result.cause or result.ending.value
    return str(say.script_cause(cause=cause, subject=Markdown(result.subject), detail=Markdown(result.detail)))


def hide_folders(text: str, known_folders: Iterable[Path]) -> str:
    """Leave only the file's name of each absolute path in ``text``. ``known_folders`` may have spaces."""
    for folder in known_folders:
        if folder.name:
            text = text.replace(str(folder), "~").replace(folder.as_posix(), "~")
    return _FOLDERS_PATTERN.sub("…/", text)
