"""Defines the possible arguments of commands, and parses them.

All commands are parsed in the same way, in comments and on the terminal. A command's spec in the catalogue
only lists the slots that the command has.
"""

import re
import unicodedata
from collections.abc import Container, Iterable, Mapping, Sequence
from copy import replace
from datetime import date
from difflib import get_close_matches
from enum import Enum

from msgspec import Struct, field

from bot.basics.vocabulary import DraftId, Duration
from bot.commands.command import CommandMistake, CommandText
from bot.commands.times import parse_duration
from bot.commands.words import CommandWord
from bot.record.draft import DraftPurpose
from bot.record.message import MistakeKind
from bot.record.policy import AGENT_NAME_PATTERN
from bot.text.lazy_pattern import compile_lazily
from bot.text.mentions import ItemMention, parse_single_item_reference
from bot.text.phrases import RELATION_PHRASES
from bot.text.relations import DirectedRelation, GrammarSettings, list_canonical_relation_words, normalize_words


class ArgumentSlot(Enum):
    """A kind of argument that a command can take. The value shows how it is written."""

    TARGET = "<item>"
    RELATION = "as <relation>"
    SOURCE = "from <item>"
    DURATION = "for <hours>h|<days>d"
    TOPIC = "<command>"
    TRACE = "<delivery or action>"
    PURPOSE = "--link-theory"
    ISSUE = "--issue <item>"
    AUTO = "--auto-update"
    STOP = "--stop"
    TICK = "--tick"
    TOGETHER = "--together|--no-together"
    SINCE = "--since <YYYY-MM-DD>|<days>d"
    AGENT = "--agent <profile>"
    DRAFT = "<draft>"
    REASON = "<reason>"
    WHAT = "<what>"
    LABEL = "--label <name>"
    WITHOUT_LABEL = "--without-label <name>"


SLOTS_BY_KEYWORD = {
    "as": ArgumentSlot.RELATION,
    "from": ArgumentSlot.SOURCE,
    "for": ArgumentSlot.DURATION,
    "issue": ArgumentSlot.ISSUE,
    "auto-update": ArgumentSlot.AUTO,
    "since": ArgumentSlot.SINCE,
    "agent": ArgumentSlot.AGENT,
    "stop": ArgumentSlot.STOP,
    "tick": ArgumentSlot.TICK,
    "together": ArgumentSlot.TOGETHER,
    "no-together": ArgumentSlot.TOGETHER,
    "label": ArgumentSlot.LABEL,
    "without-label": ArgumentSlot.WITHOUT_LABEL,
    **{purpose.value: ArgumentSlot.PURPOSE for purpose in DraftPurpose if purpose is not DraftPurpose.SPLIT},
}
"""The slot that each keyword introduces. A keyword is bare or an option: ``as uses``, ``--as uses``, ``--as=uses``."""

_FLAG_SLOTS = (ArgumentSlot.PURPOSE, ArgumentSlot.AUTO, ArgumentSlot.STOP, ArgumentSlot.TICK, ArgumentSlot.TOGETHER)
_REPEATABLE_SLOTS = (ArgumentSlot.LABEL, ArgumentSlot.WITHOUT_LABEL)
_PURPOSES_WITHOUT_MODEL = (DraftPurpose.FINDINGS, DraftPurpose.BIBLIOGRAPHY)

MAX_RELATION_WORDS = 5
"""The maximum number of words in the name of a relation, as in ``is based on top of``."""
MAX_COMMAND_NAME_WORDS = 3
"""The maximum number of words in the name of a command, as in ``assign to me``."""
_KELVIN_SIGN = "\u212a"
"""A lookalike that becomes a plain ``k`` in lower case."""
_LEADING_IS_PATTERN = compile_lazily(r"^(?:is|est) ")

_MAX_LENGTH_FOR_SUGGESTION = 40
"""The length, in code points, of the longest word for which a similar one is suggested."""
_WHAT_SLOT_PATTERN = compile_lazily(r"[^\W\d_][\w-]{0,39}")
_DRAFT_ID_PATTERN = compile_lazily(r"[0-9a-f]{8}", re.ASCII)
_TRACE_ID_PATTERN = compile_lazily(r"[\w.:-]{1,100}", re.ASCII)


class ParsedArguments(Struct):
    """The parsed arguments of one command, with a field for each slot. A slot that is not filled is None."""

    target: ItemMention | None = None
    relation: DirectedRelation | None = None
    source: ItemMention | None = None
    duration: Duration | None = None
    topic: str | None = None
    trace: str | None = None
    purpose: DraftPurpose | None = None
    issue: ItemMention | None = None
    auto: bool | None = None
    stop: bool | None = None
    tick: bool | None = None
    together: bool | None = None
    since: date | Duration | None = None
    agent: str | None = None
    draft: DraftId | None = None
    what: str | None = None
    reason: CommandText | None = None
    label: tuple[str, ...] | None = None
    without_label: tuple[str, ...] | None = None

    def get_filled_slots(self) -> frozenset[ArgumentSlot]:
        """Return the slots that are filled."""
        return frozenset(slot for slot in ArgumentSlot if getattr(self, slot.name.lower()) is not None)


class CommandSyntaxError(Exception):
    """Raised for words that cannot be parsed. It contains the mistake, which the parser returns as a value."""

    def __init__(self, mistake: CommandMistake) -> None:
        super().__init__(mistake.kind)
        self.mistake = mistake


def suggest_similar_word(word: str, candidates: Iterable[str], *, min_similarity: float = 0.6) -> str | None:
    """Return the candidate that was perhaps meant by ``word``, or None if none is similar enough."""
    if len(word) > _MAX_LENGTH_FOR_SUGGESTION:
        return None
    matches = get_close_matches(word.lower(), sorted(candidates), n=1, cutoff=min_similarity)
    return matches[0] if matches else None


def match_command_name(words: Sequence[CommandWord], names: Container[str]) -> tuple[str, int] | None:
    """Return the longest of ``names`` that ``words`` begin with and its number of words, or None if there is none."""
    for count in range(min(MAX_COMMAND_NAME_WORDS, len(words)), 0, -1):
        phrase = " ".join(word.text for word in words[:count]).rstrip(":,")
        name = unicodedata.normalize("NFC", phrase.lower())
        if name in names and _KELVIN_SIGN not in phrase:
            return name, count
    return None


def match_relation(words: Sequence[CommandWord], grammar: GrammarSettings) -> tuple[DirectedRelation, int] | None:
    """Return the relation that ``words`` begin with and the number of words in its name, or None if there is none."""
    for count in range(min(MAX_RELATION_WORDS, len(words)), 0, -1):
        phrase = normalize_words(" ".join(word.text for word in words[:count]).rstrip(":"))
        for key in (phrase, _LEADING_IS_PATTERN.sub("", phrase)):
            if relation := grammar.words.get(key) or RELATION_PHRASES.get(key):
                return relation, count
    return None


class ArgumentParser(Struct):
    """Parses the words after a command's name into its arguments, in one pass."""

    command: str
    slots: frozenset[ArgumentSlot]
    topics: Mapping[str, str]
    """The name of each command, by each of its spellings."""
    grammar: GrammarSettings
    words: Sequence[CommandWord]
    line: CommandText
    """The line in which the words are written."""
    at: int = 0
    """The index of the next word to parse."""
    object_at: int | None = None
    """The index at which ``B`` would be in ``A depends on B``."""
    filled: ParsedArguments = field(default_factory=ParsedArguments)
    """The arguments that were parsed so far."""

    def parse_arguments(self) -> ParsedArguments:
        """Fill the slots and return the arguments. Raises :class:`CommandSyntaxError` at the first word that
        fits no slot.
        """
        while self.at < len(self.words):
            word = self.words[self.at]
            slot = SLOTS_BY_KEYWORD.get(word.text.lower())
            if slot is not None and slot in self.slots:
                self.at += 1
                self.parse_named_argument(slot, word)
            elif word.option:
                options = [name for name, keyword_slot in SLOTS_BY_KEYWORD.items() if keyword_slot in self.slots]
                raise self.build_error(MistakeKind.UNKNOWN_OPTION, word, suggest_similar_word(word.text, options))
            elif not self.try_parse_bare_issue():
                self._parse_positional_argument(word)
        if self.filled.tick:
            self.filled.purpose = DraftPurpose.LINES
        self._refuse_needless_agent()
        return self.filled

    def _refuse_needless_agent(self) -> None:
        """Refuse ``--agent`` beside an option for which no model writes anything."""
        filled = self.filled
        if filled.agent and (filled.tick or filled.stop or filled.purpose in _PURPOSES_WITHOUT_MODEL):
            keyword = next(word for word in self.words if word.text.lower() == "agent")
            raise self.build_error(MistakeKind.TOO_MANY_ARGUMENTS, keyword)

    def build_error(self, kind: MistakeKind, word: CommandWord, suggestion: str | None = None) -> CommandSyntaxError:
        return CommandSyntaxError(CommandMistake(kind, word.start, word.end, self.command, suggestion))

    def parse_named_argument(self, slot: ArgumentSlot, keyword: CommandWord) -> None:
        """Fill ``slot`` from the value after ``keyword``, or set it if it is a flag."""
        if slot in self.filled.get_filled_slots() and slot not in _REPEATABLE_SLOTS:
            raise self.build_error(MistakeKind.TOO_MANY_ARGUMENTS, keyword)
        if slot in _FLAG_SLOTS:
            self._parse_flag(slot, keyword)
            return
        if self.at == len(self.words):
            raise self.build_error(MistakeKind.MISSING_ARGUMENT, keyword, slot.value)
        word = self.words[self.at]
        if slot in _REPEATABLE_SLOTS:
            self.at += 1
            field_name = slot.name.lower()
            setattr(self.filled, field_name, (*(getattr(self.filled, field_name) or ()), word.text))
        elif slot is ArgumentSlot.DURATION:
            self.filled.duration = self._try_parse_duration()
            if self.filled.duration is None:
                raise self.build_error(MistakeKind.BAD_DURATION, word)
        elif slot is ArgumentSlot.RELATION:
            self.filled.relation = self._try_parse_relation()
            if self.filled.relation is None:
                suggestion = self._suggest_relation(word)
                raise self.build_error(MistakeKind.UNKNOWN_RELATION, word, suggestion)
        elif slot is ArgumentSlot.SINCE:
            self.filled.since = self._parse_since_value(keyword, word)
        elif slot is ArgumentSlot.AGENT:
            if word.option or not AGENT_NAME_PATTERN.fullmatch(word.text.lower()):
                raise self.build_error(MistakeKind.MISSING_ARGUMENT, keyword, slot.value)
            self.at += 1
            self.filled.agent = word.text.lower()
        elif slot is ArgumentSlot.ISSUE:
            self.filled.issue = self._parse_required_item(word)
        else:
            self.filled.source = self._parse_required_item(word)

    def _parse_flag(self, slot: ArgumentSlot, keyword: CommandWord) -> None:
        """Parse an option without a value."""
        if {slot, *self.filled.get_filled_slots()} >= {ArgumentSlot.AUTO, ArgumentSlot.STOP}:
            raise self.build_error(MistakeKind.TOO_MANY_ARGUMENTS, keyword)
        if slot is ArgumentSlot.PURPOSE:
            self.filled.purpose = DraftPurpose(keyword.text.lower())
        elif slot is ArgumentSlot.AUTO:
            self.filled.auto = True
        elif slot is ArgumentSlot.TICK:
            self.filled.tick = True
        elif slot is ArgumentSlot.TOGETHER:
            self.filled.together = keyword.text.lower() == "together"
        else:
            self.filled.stop = True
        if self.filled.tick and (self.filled.auto or self.filled.purpose):
            raise self.build_error(MistakeKind.TOO_MANY_ARGUMENTS, keyword)

    def try_parse_bare_issue(self) -> bool:
        """Consume the next word if it is an item that stands for ``--issue <item>``, and return whether it was."""
        allows_bare_issue = ArgumentSlot.ISSUE in self.slots and ArgumentSlot.TARGET not in self.slots
        if allows_bare_issue and self.filled.issue is None and (item := self._try_parse_item()):
            self.filled.issue = item
            return True
        return False

    def parse_optional_target(self) -> None:
        """Consume the next word as the target if it is an item.

        Raises :class:`CommandSyntaxError` if only a number without ``#`` is left.
        """
        if not (rest := self.words[self.at :]):
            return
        self.filled.target = self._try_parse_item()
        if self.filled.target or not rest[-1].text.isdigit():
            return
        if len(rest) == 1 or (len(rest) == 2 and rest[0].text.casefold() in self.grammar.aliases):
            raise self._build_bad_reference_error(rest[0])

    def consume_rest_of_line(self) -> CommandText | None:
        """Consume the rest of the line and return it as it was typed, or None if no word is left."""
        if self.at == len(self.words):
            return None
        start = self.words[self.at].start
        self.at = len(self.words)
        return CommandText(self.line.words[start - self.line.start :], start, self.line.end)

    def parse_item_after(self, keyword: CommandWord) -> ItemMention:
        """Consume the item that must follow ``keyword``. Raises :class:`CommandSyntaxError`."""
        if self.at == len(self.words):
            raise self.build_error(MistakeKind.MISSING_ARGUMENT, keyword, ArgumentSlot.TARGET.value)
        return self._parse_required_item(self.words[self.at])

    def _parse_required_item(self, word: CommandWord) -> ItemMention:
        item = self._try_parse_item()
        if item is None:
            raise self._build_bad_reference_error(word)
        return item

    def _parse_positional_argument(self, word: CommandWord) -> None:
        """Put ``word``, which no keyword introduces, into the first free slot that it fits."""
        lacks_target = self.filled.target is None and self.filled.trace is None
        if ArgumentSlot.TARGET in self.slots and lacks_target and (item := self._try_parse_item()):
            self.filled.target = item
        elif self.at == self.object_at and self.filled.source is None:
            self.filled.source, self.filled.target = (self.filled.target, self._parse_required_item(word))
        elif (
            ArgumentSlot.RELATION in self.slots
            and not self.filled.relation
            and (relation := self._try_parse_relation())
        ):
            self.filled.relation = relation
        elif (
            ArgumentSlot.DURATION in self.slots
            and not self.filled.duration
            and (duration := self._try_parse_duration())
        ):
            self.filled.duration = duration
        elif ArgumentSlot.WHAT in self.slots and _WHAT_SLOT_PATTERN.fullmatch(word.text.lower()):
            if self.filled.what is not None:
                raise self.build_error(MistakeKind.TOO_MANY_ARGUMENTS, word)
            self.filled.what = word.text.lower()
            self.at += 1
        elif ArgumentSlot.TOPIC in self.slots and self.filled.topic is None:
            self.filled.topic = self._parse_help_topic(word)
        elif (
            ArgumentSlot.DRAFT in self.slots
            and self.filled.draft is None
            and _DRAFT_ID_PATTERN.fullmatch(word.text.lower())
        ):
            self.filled.draft = DraftId(word.text.lower())
            self.at += 1
        elif ArgumentSlot.REASON in self.slots:
            words = " ".join(reason_word.text + reason_word.stop for reason_word in self.words[self.at :])
            self.filled.reason = CommandText(words, word.start, self.words[-1].end)
            self.at = len(self.words)
        elif ArgumentSlot.DRAFT in self.slots and self.filled.draft is None:
            raise self.build_error(MistakeKind.BAD_DRAFT, word)
        elif ArgumentSlot.TRACE in self.slots and lacks_target and _TRACE_ID_PATTERN.fullmatch(word.text):
            self.filled.trace = word.text
            self.at += 1
        else:
            raise self._build_unexpected_word_error(word, lacks_target)

    def _build_unexpected_word_error(self, word: CommandWord, lacks_target: bool) -> CommandSyntaxError:
        lacks_relation = ArgumentSlot.RELATION in self.slots and not self.filled.relation
        if lacks_relation and (suggestion := self._suggest_relation(word)):
            return self.build_error(MistakeKind.UNKNOWN_RELATION, word, suggestion)
        if ArgumentSlot.TARGET in self.slots and lacks_target:
            return self._build_bad_reference_error(word)
        return self.build_error(MistakeKind.TOO_MANY_ARGUMENTS, word)

    def _try_parse_duration(self) -> Duration | None:
        """Consume a duration such as ``2d`` or ``2 days`` and return it, or return None if none comes next."""
        for count in (2, 1):
            words = self.words[self.at : self.at + count]
            if duration := parse_duration(" ".join(word.text for word in words)):
                self.at += count
                return duration
        return None

    def _parse_since_value(self, keyword: CommandWord, word: CommandWord) -> date | Duration:
        """Consume the value of ``--since``, which is a duration or a date. Only a changelog may have this option."""
        if all(other.text.lower() != DraftPurpose.CHANGELOG for other in self.words):
            raise self.build_error(MistakeKind.TOO_MANY_ARGUMENTS, keyword)
        if duration := self._try_parse_duration():
            return duration
        self.at += 1
        try:
            return date.fromisoformat(word.text)
        except ValueError:
            raise self.build_error(MistakeKind.BAD_DURATION, word, "YYYY-MM-DD") from None

    def _parse_help_topic(self, word: CommandWord) -> str:
        match = match_command_name(self.words[self.at :], self.topics)
        if match is None:
            raise self.build_error(MistakeKind.UNKNOWN_COMMAND, word)
        spelling, word_count = match
        self.at += word_count
        return self.topics[spelling]

    def _try_parse_item(self) -> ItemMention | None:
        """Consume a reference to an item and return it, or return None if none comes next.

        The reference is one word, or two words if the first is an alias.
        """
        first = self.words[self.at]
        text = first.text.replace("`", "").strip("<>,;:*")
        if text.casefold() in self.grammar.aliases and self.at + 1 < len(self.words):
            second = self.words[self.at + 1]
            mention = parse_single_item_reference(text + second.text.strip(",;:"), first.start, self.grammar)
            if mention is not None:
                self.at += 2
                return replace(mention, end=second.end)
        mention = parse_single_item_reference(text, first.start, self.grammar)
        if mention is not None:
            self.at += 1
            return replace(mention, end=first.end)
        return None

    def _try_parse_relation(self) -> DirectedRelation | None:
        """Consume the one or more words of a relation and return it, or return None if none comes next."""
        match = match_relation(self.words[self.at :], self.grammar)
        if match is None:
            return None
        relation, word_count = match
        self.at += word_count
        self.object_at = self.at if self.filled.target else None
        return relation

    def _suggest_relation(self, word: CommandWord) -> str | None:
        candidates = {*list_canonical_relation_words(), *(phrase.replace(" ", "-") for phrase in self.grammar.words)}
        return suggest_similar_word(normalize_words(word.text).replace(" ", "-"), candidates)

    def _build_bad_reference_error(self, word: CommandWord) -> CommandSyntaxError:
        suggestion = f"#{int(word.text)}" if re.fullmatch(r"[1-9][0-9]{0,9}", word.text) else None
        next_words = self.words[self.at + 1 : self.at + 2]
        if next_words and next_words[0].text.isdigit() and word.text.casefold() in self.grammar.aliases:
            suggestion = f"{word.text}#{next_words[0].text}"
        if next_words and next_words[0].text.startswith("#"):  # a name and a number, in two words
            word = replace(word, end=next_words[0].end)
        return self.build_error(MistakeKind.BAD_REFERENCE, word, suggestion)
