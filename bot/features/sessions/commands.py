"""How `/ecos session` is written: one verb, and options in any order, with or without dashes."""

import re
from typing import Any

from bot.commands.arguments import ArgumentParser, ArgumentSlot, suggest_similar_word
from bot.commands.canonical import CanonicalWords, format_reference, format_remark_argument
from bot.commands.command import Command, Remark
from bot.commands.row import CommandGroup, CommandSpec
from bot.commands.words import Word
from bot.frozen import dataclass
from bot.record.message import MistakeKind
from bot.record.session import NoteKind, SessionId
from bot.text.mentions import Mention
from bot.vocabulary import Permission

CREATE = "create-distributed"
RESTORE = "restore-from-events"
NOTING = tuple(one.value for one in NoteKind)
ASKING = ("show", "list", RESTORE)
_VERBS = (CREATE, "join", "close", *NOTING, *ASKING)
_SHORT = {"create": CREATE, "restore": RESTORE}
_VALUES = {"replicas": "<n>", "sync-strategy": "<strategy>", "timestamp": "<time>"}
_VERBS_OF = {
    "replicas": {CREATE},
    "sync_strategy": {CREATE},
    "timestamp": {"show", RESTORE},
    "id": {*_VERBS} - {CREATE, "list"},
}
_ID = re.compile(r"[0-9a-f]{8}")
_QUOTED = re.compile(r"""["“”„«'‘’]\s*(.*?)\s*["“”»'’]""")


@dataclass(frozen=True, slots=True)
class Session(Command):
    """The values of options are as they were typed."""

    verb: str = "show"
    issue: Mention | None = None
    id: SessionId | None = None
    replicas: str | None = None
    sync_strategy: str | None = None
    timestamp: str | None = None
    text: Remark | None = None


def _read(filling: ArgumentParser) -> Session:
    values: dict[str, Any] = {}
    written: dict[str, Word] = {}
    while filling.at < len(filling.words):
        word = filling.words[filling.at]
        found = _take(filling, word)
        if found.keys() & values.keys():
            raise filling.build_error(MistakeKind.TOO_MANY_ARGUMENTS, word)
        values |= found
        written |= dict.fromkeys(found, word)
    command = Session(issue=filling.filled.issue, **values)
    for name, word in written.items():
        if command.verb not in _VERBS_OF.get(name, _VERBS):
            raise filling.build_error(MistakeKind.TOO_MANY_ARGUMENTS, word)
    if command.verb == RESTORE and command.timestamp is None:
        raise filling.build_error(
            MistakeKind.MISSING_ARGUMENT, written["verb"], "--timestamp <time>"
        )
    return command


def _take(filling: ArgumentParser, word: Word) -> dict[str, object]:
    """The fields that ``word`` and its value give. An issue goes into its slot."""
    name = word.text.lower().removesuffix(":")
    name = _SHORT.get(name, name)
    is_reference = "#" in name or "/" in name
    if not is_reference:
        filling.at += 1
    if is_reference or name == "issue":
        filling.parse_named_argument(ArgumentSlot.ISSUE, word)
        return {}
    if name in _VERBS:
        return {"verb": name, "text": _text(filling) if name in NOTING else None}
    if _ID.fullmatch(name):
        return {"id": name}
    if name not in _VALUES:
        near = suggest_similar_word(name, (*_VERBS, *_SHORT, *_VALUES, "issue"))
        raise filling.build_error(MistakeKind.UNKNOWN_OPTION, word, near)
    if filling.at == len(filling.words):
        raise filling.build_error(MistakeKind.MISSING_ARGUMENT, word, f"--{name} {_VALUES[name]}")
    filling.at += 1
    return {name.replace("-", "_"): filling.words[filling.at - 1].text}


def _text(filling: ArgumentParser) -> Remark | None:
    """The rest of the line as it was typed, without ``--issue <item>`` at either end, and without quotes around it."""
    words = filling.words[filling.at :]
    line = filling.line
    if words and _is_issue(words[0]):
        _take(filling, words[0])
        words = filling.words[filling.at :]
    if len(words) > 2 and _is_issue(words[-2]):
        words = words[:-2]
    if not words:
        return None
    filling.at += len(words)
    start = words[0].start - line.start
    end = words[-1].end - line.start
    if len(words) == 1 and (quoted := _QUOTED.fullmatch(line.words, start, end)):
        start, end = quoted.span(1)
    elif line.words.startswith(words[-1].stop, end):
        end += len(words[-1].stop)
    return Remark(line.words[start:end], line.start + start, line.start + end)


def _is_issue(word: Word) -> bool:
    return word.option and word.text.lower() == "issue"


def _words(command: Session) -> CanonicalWords:
    issue = format_reference(command.issue) if command.issue else None
    values = zip(_VALUES, (command.replicas, command.sync_strategy, command.timestamp), strict=True)
    options = (f'--{name} "{value}"' for name, value in values if value is not None)
    return (issue, command.id, *options, f"--{command.verb}", *format_remark_argument(command.text))


ROW = CommandSpec(
    value=Session,
    group=CommandGroup.WORK,
    permission=Permission.TRIAGE,
    acting=True,
    only_asks=lambda command: command.verb in ASKING,
    has_more=True,
    slots=(ArgumentSlot.ISSUE,),
    build=lambda _: Session(),
    read=_read,
    words=_words,
    usage="/ecos session [--issue <item>] [<id>] [--create-distributed|--join|--note <text>|--show|--list|--close]",
    examples=(
        "/ecos session --create-distributed --replicas 3 --issue WAZAA#29",
        "/ecos session --create-distributed --sync-strategy strong",
        "/ecos session --finding The cache is never cleared.",
        "/ecos session todo Clear the cache",
        "/ecos session --show 1f0c7a2e",
        "/ecos session --restore-from-events --timestamp 2025-11-05T20:00:00Z",
    ),
)
