"""Parses and formats `/ecos session`, which takes one verb and options in any order, with or without dashes."""

import re
from typing import Any

from bot.basics.vocabulary import Permission
from bot.commands.arguments import ArgumentParser, ArgumentSlot, suggest_similar_word
from bot.commands.canonical import CanonicalWords, format_feedback_argument, format_reference
from bot.commands.command import Command, CommandText
from bot.commands.command_spec import CommandGroup, CommandSpec
from bot.commands.words import CommandWord
from bot.record.message import MistakeKind
from bot.record.session import NoteKind, SessionId
from bot.text.mentions import ItemMention

CREATE_VERB = "create-distributed"
RESTORE_VERB = "restore-from-events"
NOTE_VERBS = tuple(note_kind.value for note_kind in NoteKind)
READ_ONLY_VERBS = ("show", "list", RESTORE_VERB)
_VERBS = (CREATE_VERB, "join", "close", *NOTE_VERBS, *READ_ONLY_VERBS)
_VERB_ALIASES = {"create": CREATE_VERB, "restore": RESTORE_VERB}
_OPTION_PLACEHOLDERS = {"replicas": "<n>", "sync-strategy": "<strategy>", "timestamp": "<time>"}
"""The options that take a value, each with the placeholder that error messages show for it."""
_ALLOWED_VERBS_BY_OPTION = {
    "replicas": {CREATE_VERB},
    "sync_strategy": {CREATE_VERB},
    "timestamp": {"show", RESTORE_VERB},
    "id": {*_VERBS} - {CREATE_VERB, "list"},
}
_SESSION_ID_PATTERN = re.compile(r"[0-9a-f]{8}")
_QUOTED_TEXT_PATTERN = re.compile(r"""["“”„«'‘’]\s*(.*?)\s*["“”»'’]""")


class Session(Command):
    """The parsed command `/ecos session`. The values of its options are kept as they were typed."""

    verb: str = "show"
    issue: ItemMention | None = None
    id: SessionId | None = None
    replicas: str | None = None
    sync_strategy: str | None = None
    timestamp: str | None = None
    text: CommandText | None = None


def _parse_session_command(filling: ArgumentParser) -> Session:
    """Parse the words after `/ecos session`, and refuse options that are repeated or do not go with the verb."""
    values: dict[str, Any] = {}
    words_by_field: dict[str, CommandWord] = {}
    while filling.at < len(filling.words):
        word = filling.words[filling.at]
        fields = _parse_argument(filling, word)
        if fields.keys() & values.keys():
            raise filling.build_error(MistakeKind.TOO_MANY_ARGUMENTS, word)
        values |= fields
        words_by_field |= dict.fromkeys(fields, word)
    command = Session(issue=filling.filled.issue, **values)
    for name, word in words_by_field.items():
        if command.verb not in _ALLOWED_VERBS_BY_OPTION.get(name, _VERBS):
            raise filling.build_error(MistakeKind.TOO_MANY_ARGUMENTS, word)
    if command.verb == RESTORE_VERB and command.timestamp is None:
        raise filling.build_error(MistakeKind.MISSING_ARGUMENT, words_by_field["verb"], "--timestamp <time>")
    return command


def _parse_argument(filling: ArgumentParser, word: CommandWord) -> dict[str, object]:
    """Consume ``word`` and its value, and return the fields of the command that they set.

    An issue is not returned, but put into its slot of ``filling``.
    """
    name = word.text.lower().removesuffix(":")
    name = _VERB_ALIASES.get(name, name)
    is_reference = "#" in name or "/" in name
    if not is_reference:
        filling.at += 1
    if is_reference or name == "issue":
        filling.parse_named_argument(ArgumentSlot.ISSUE, word)
        return {}
    if name in _VERBS:
        return {"verb": name, "text": _parse_note_text(filling) if name in NOTE_VERBS else None}
    if _SESSION_ID_PATTERN.fullmatch(name):
        return {"id": name}
    if name not in _OPTION_PLACEHOLDERS:
        suggestion = suggest_similar_word(name, (*_VERBS, *_VERB_ALIASES, *_OPTION_PLACEHOLDERS, "issue"))
        raise filling.build_error(MistakeKind.UNKNOWN_OPTION, word, suggestion)
    if filling.at == len(filling.words):
        raise filling.build_error(MistakeKind.MISSING_ARGUMENT, word, f"--{name} {_OPTION_PLACEHOLDERS[name]}")
    filling.at += 1
    return {name.replace("-", "_"): filling.words[filling.at - 1].text}


def _parse_note_text(filling: ArgumentParser) -> CommandText | None:
    """Consume the rest of the line as the text of a note, as it was typed.

    An ``--issue <item>`` at either end, and quotes around the text, are not part of it.
    """
    words = filling.words[filling.at :]
    line = filling.line
    if words and _is_issue_option(words[0]):
        _parse_argument(filling, words[0])
        words = filling.words[filling.at :]
    if len(words) > 2 and _is_issue_option(words[-2]):
        words = words[:-2]
    if not words:
        return None
    filling.at += len(words)
    start = words[0].start - line.start
    end = words[-1].end - line.start
    if len(words) == 1 and (quoted := _QUOTED_TEXT_PATTERN.fullmatch(line.words, start, end)):
        start, end = quoted.span(1)
    elif line.words.startswith(words[-1].stop, end):
        end += len(words[-1].stop)
    return CommandText(line.words[start:end], line.start + start, line.start + end)


def _is_issue_option(word: CommandWord) -> bool:
    return word.option and word.text.lower() == "issue"


def _format_command_arguments(command: Session) -> CanonicalWords:
    """Return the words with which ``command`` is written after `/ecos session`."""
    issue = format_reference(command.issue) if command.issue else None
    values = zip(_OPTION_PLACEHOLDERS, (command.replicas, command.sync_strategy, command.timestamp), strict=True)
    options = (f'--{name} "{value}"' for name, value in values if value is not None)
    return (issue, command.id, *options, f"--{command.verb}", *format_feedback_argument(command.text))


COMMAND_SPEC = CommandSpec(
    value=Session,
    group=CommandGroup.WORK,
    permission=Permission.TRIAGE,
    acting=True,
    only_asks=lambda command: command.verb in READ_ONLY_VERBS,
    has_more=True,
    slots=(ArgumentSlot.ISSUE,),
    build=lambda _: Session(),
    read=_parse_session_command,
    words=_format_command_arguments,
    usage="/ecos session [--issue <item>] [<id>] [--create-distributed|--join|--note <text>|--show|--list|--close]",
    examples=(
        "/ecos session --create-distributed --replicas 3 --issue acme/api#29",
        "/ecos session --create-distributed --sync-strategy strong",
        "/ecos session --finding The cache is never cleared.",
        "/ecos session todo Clear the cache",
        "/ecos session --show 1f0c7a2e",
        "/ecos session --restore-from-events --timestamp 2025-11-05T20:00:00Z",
    ),
)
