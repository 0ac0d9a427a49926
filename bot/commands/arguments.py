"""The possible arguments of commands, and how they are parsed.

All commands are parsed in the same way, in comments and on the terminal: a row of the catalogue only lists the slots of
its command.
"""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import date
from difflib import get_close_matches
from enum import Enum

from bot.commands.command import Mistake, Remark
from bot.commands.words import Word
from bot.frozen import dataclass, field
from bot.record.draft import DraftPurpose
from bot.record.message import MistakeKind
from bot.text.mentions import Mention, read_reference
from bot.text.phrases import PHRASES
from bot.text.relations import Grammar, RelationWord, canonical_words, folded
from bot.vocabulary import DAY, HOUR, DraftId, Duration


class Slot(Enum):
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
    SINCE = "--since <YYYY-MM-DD>|<days>d"
    DRAFT = "<draft>"
    REASON = "<reason>"
    WHAT = "<what>"
    LABEL = "--label <name>"
    WITHOUT_LABEL = "--without-label <name>"


KEYWORDS = {
    "as": Slot.RELATION,
    "from": Slot.SOURCE,
    "for": Slot.DURATION,
    "issue": Slot.ISSUE,
    "auto-update": Slot.AUTO,
    "since": Slot.SINCE,
    "stop": Slot.STOP,
    "tick": Slot.TICK,
    "label": Slot.LABEL,
    "without-label": Slot.WITHOUT_LABEL,
    **{
        purpose.value: Slot.PURPOSE for purpose in DraftPurpose if purpose is not DraftPurpose.SPLIT
    },
}
"""Written bare or as an option: ``as uses``, ``--as uses``, ``--as=uses``."""

_REPEATED = (Slot.LABEL, Slot.WITHOUT_LABEL)

RELATION_WORDS = 5
"""The most words of a relation: ``is based on top of``."""
NAME_WORDS = 3
"""The most words of a command's name: ``assign to me``."""
_COPULA = re.compile(r"^(?:is|est) ")

_NEAR = 40
"""The longest word, in code points, for which a similar one is suggested."""
DURATION = re.compile(
    r"(?P<count>[1-9][0-9]{0,2}) ?(?:(?P<hours>h|hours?|heures?)|(?P<days>d|days?|j|jours?)|(?:w|weeks?|semaines?))",
    re.ASCII | re.IGNORECASE,
)
_WHAT = re.compile(r"[^\W\d_][\w-]{0,39}")
_DRAFT = re.compile(r"[0-9a-f]{8}", re.ASCII)
_TRACE = re.compile(r"[\w.:-]{1,100}", re.ASCII)


@dataclass(slots=True)
class Arguments:
    target: Mention | None = None
    relation: RelationWord | None = None
    source: Mention | None = None
    duration: Duration | None = None
    topic: str | None = None
    trace: str | None = None
    purpose: DraftPurpose | None = None
    issue: Mention | None = None
    auto: bool | None = None
    stop: bool | None = None
    tick: bool | None = None
    since: date | Duration | None = None
    draft: DraftId | None = None
    what: str | None = None
    reason: Remark | None = None
    label: tuple[str, ...] | None = None
    without_label: tuple[str, ...] | None = None

    def slots(self) -> frozenset[Slot]:
        """The slots that are filled."""
        return frozenset(slot for slot in Slot if getattr(self, slot.name.lower()) is not None)


class Refusal(Exception):
    """Raised for words that cannot be parsed; contains the mistake, which the parser returns as a value."""

    def __init__(self, mistake: Mistake) -> None:
        super().__init__(mistake.kind)
        self.mistake = mistake


def likeness(word: str, known: Iterable[str]) -> str | None:
    """The known word that was perhaps meant, if one is similar enough."""
    near = get_close_matches(word.lower(), sorted(known), n=1) if len(word) <= _NEAR else []
    return near[0] if near else None


def name_at(words: Sequence[Word], names: Mapping[str, str]) -> tuple[str, int] | None:
    """The command that ``words`` begin with, and the number of words in its name."""
    for count in range(min(NAME_WORDS, len(words)), 0, -1):
        phrase = " ".join(word.text for word in words[:count]).rstrip(":,")
        if phrase.isascii() and phrase.lower() in names:
            return names[phrase.lower()], count
    return None


def relation_at(words: Sequence[Word], grammar: Grammar) -> tuple[RelationWord, int] | None:
    """The relation that ``words`` begin with, and the number of words in its name."""
    for count in range(min(RELATION_WORDS, len(words)), 0, -1):
        phrase = folded(" ".join(word.text for word in words[:count]).rstrip(":"))
        for key in (phrase, _COPULA.sub("", phrase)):
            if known := grammar.words.get(key) or PHRASES.get(key):
                return known, count
    return None


@dataclass(slots=True)
class Filling:
    """One pass over the words of one command, which are written in ``line``.

    ``topics``: the commands, by each of their names. ``object_at``: where ``B`` would be in ``A depends on B``.
    """

    command: str
    slots: frozenset[Slot]
    topics: Mapping[str, str]
    grammar: Grammar
    words: Sequence[Word]
    line: Remark
    at: int = 0
    object_at: int | None = None
    filled: Arguments = field(default_factory=Arguments)

    def run(self) -> Arguments:
        """Fill the slots. Raises :class:`Refusal` at the first word that fits none."""
        while self.at < len(self.words):
            word = self.words[self.at]
            slot = KEYWORDS.get(word.text.lower())
            if slot is not None and slot in self.slots:
                self.at += 1
                self.take_named(slot, word)
            elif word.option:
                options = [name for name, named in KEYWORDS.items() if named in self.slots]
                raise self.refusal(MistakeKind.UNKNOWN_OPTION, word, likeness(word.text, options))
            elif not self.take_issue():
                self._take_bare(word)
        if self.filled.tick:
            self.filled.purpose = DraftPurpose.LINES
        return self.filled

    def refusal(self, kind: MistakeKind, word: Word, suggestion: str | None = None) -> Refusal:
        return Refusal(Mistake(kind, word.start, word.end, self.command, suggestion))

    def take_named(self, slot: Slot, keyword: Word) -> None:
        if slot in self.filled.slots() and slot not in _REPEATED:
            raise self.refusal(MistakeKind.TOO_MANY_ARGUMENTS, keyword)
        if slot in (Slot.PURPOSE, Slot.AUTO, Slot.STOP, Slot.TICK):
            self._take_flag(slot, keyword)
            return
        if self.at == len(self.words):
            raise self.refusal(MistakeKind.MISSING_ARGUMENT, keyword, slot.value)
        word = self.words[self.at]
        if slot in _REPEATED:
            self.at += 1
            field_name = slot.name.lower()
            setattr(self.filled, field_name, (*(getattr(self.filled, field_name) or ()), word.text))
        elif slot is Slot.DURATION:
            self.filled.duration = self._duration()
            if self.filled.duration is None:
                raise self.refusal(MistakeKind.BAD_DURATION, word)
        elif slot is Slot.RELATION:
            self.filled.relation = self._relation()
            if self.filled.relation is None:
                near = self._near_relation(word)
                raise self.refusal(MistakeKind.UNKNOWN_RELATION, word, near)
        elif slot is Slot.SINCE:
            self.filled.since = self._since(keyword, word)
        elif slot is Slot.ISSUE:
            self.filled.issue = self._named_item(word)
        else:
            self.filled.source = self._named_item(word)

    def _take_flag(self, slot: Slot, keyword: Word) -> None:
        """Parse an option without a value."""
        if {slot, *self.filled.slots()} >= {Slot.AUTO, Slot.STOP}:
            raise self.refusal(MistakeKind.TOO_MANY_ARGUMENTS, keyword)
        if slot is Slot.PURPOSE:
            self.filled.purpose = DraftPurpose(keyword.text.lower())
        elif slot is Slot.AUTO:
            self.filled.auto = True
        elif slot is Slot.TICK:
            self.filled.tick = True
        else:
            self.filled.stop = True
        if self.filled.tick and (self.filled.auto or self.filled.purpose):
            raise self.refusal(MistakeKind.TOO_MANY_ARGUMENTS, keyword)

    def take_issue(self) -> bool:
        """Whether the next word is an item that stands for ``--issue <item>``."""
        bare = Slot.ISSUE in self.slots and Slot.TARGET not in self.slots
        if bare and self.filled.issue is None and (item := self._item()):
            self.filled.issue = item
            return True
        return False

    def take_target(self) -> None:
        """Take the next word as the target if it is an item. Raises :class:`Refusal` if only a bare number is left."""
        if not (rest := self.words[self.at :]):
            return
        self.filled.target = self._item()
        if self.filled.target or not rest[-1].text.isdigit():
            return
        if len(rest) == 1 or (len(rest) == 2 and rest[0].text.casefold() in self.grammar.aliases):
            raise self._bad_reference(rest[0])

    def take_rest(self) -> Remark | None:
        """Take the rest of the line as it was typed."""
        if self.at == len(self.words):
            return None
        start = self.words[self.at].start
        self.at = len(self.words)
        return Remark(self.line.words[start - self.line.start :], start, self.line.end)

    def _named_item(self, word: Word) -> Mention:
        item = self._item()
        if item is None:
            raise self._bad_reference(word)
        return item

    def _take_bare(self, word: Word) -> None:
        untold = self.filled.target is None and self.filled.trace is None
        if Slot.TARGET in self.slots and untold and (item := self._item()):
            self.filled.target = item
        elif self.at == self.object_at and self.filled.source is None:
            self.filled.source, self.filled.target = self.filled.target, self._named_item(word)
        elif (
            Slot.RELATION in self.slots
            and not self.filled.relation
            and (relation := self._relation())
        ):
            self.filled.relation = relation
        elif (
            Slot.DURATION in self.slots
            and not self.filled.duration
            and (duration := self._duration())
        ):
            self.filled.duration = duration
        elif Slot.WHAT in self.slots and _WHAT.fullmatch(word.text.lower()):
            if self.filled.what is not None:
                raise self.refusal(MistakeKind.TOO_MANY_ARGUMENTS, word)
            self.filled.what = word.text.lower()
            self.at += 1
        elif Slot.TOPIC in self.slots and self.filled.topic is None:
            self.filled.topic = self._topic(word)
        elif (
            Slot.DRAFT in self.slots
            and self.filled.draft is None
            and _DRAFT.fullmatch(word.text.lower())
        ):
            self.filled.draft = DraftId(word.text.lower())
            self.at += 1
        elif Slot.REASON in self.slots:
            words = " ".join(one.text + one.stop for one in self.words[self.at :])
            self.filled.reason = Remark(words, word.start, self.words[-1].end)
            self.at = len(self.words)
        elif Slot.DRAFT in self.slots and self.filled.draft is None:
            raise self.refusal(MistakeKind.BAD_DRAFT, word)
        elif Slot.TRACE in self.slots and untold and _TRACE.fullmatch(word.text):
            self.filled.trace = word.text
            self.at += 1
        else:
            raise self._unfit(word, untold)

    def _unfit(self, word: Word, untold: bool) -> Refusal:
        unrelated = Slot.RELATION in self.slots and not self.filled.relation
        if unrelated and (near := self._near_relation(word)):
            return self.refusal(MistakeKind.UNKNOWN_RELATION, word, near)
        if Slot.TARGET in self.slots and untold:
            return self._bad_reference(word)
        return self.refusal(MistakeKind.TOO_MANY_ARGUMENTS, word)

    def _duration(self) -> Duration | None:
        """``2d``, or ``2 days`` in two words."""
        for count in (2, 1):
            words = self.words[self.at : self.at + count]
            match = DURATION.fullmatch(" ".join(one.text for one in words))
            if match is not None:
                self.at += count
                amount = int(match["count"])
                if match["hours"]:
                    return Duration(amount * HOUR)
                if match["days"]:
                    return Duration(amount * DAY)
                return Duration(amount * 7 * DAY)
        return None

    def _since(self, keyword: Word, word: Word) -> date | Duration:
        if all(one.text.lower() != DraftPurpose.CHANGELOG for one in self.words):
            raise self.refusal(MistakeKind.TOO_MANY_ARGUMENTS, keyword)
        if duration := self._duration():
            return duration
        self.at += 1
        try:
            return date.fromisoformat(word.text)
        except ValueError:
            raise self.refusal(MistakeKind.BAD_DURATION, word, "YYYY-MM-DD") from None

    def _topic(self, word: Word) -> str:
        found = name_at(self.words[self.at :], self.topics)
        if found is None:
            near = likeness(word.text, self.topics)
            raise self.refusal(MistakeKind.UNKNOWN_COMMAND, word, near)
        topic, word_count = found
        self.at += word_count
        return topic

    def _item(self) -> Mention | None:
        """The item named here, in one word, or in two if the first is an alias."""
        first = self.words[self.at]
        text = first.text.replace("`", "").strip("<>,;:*")
        if text.casefold() in self.grammar.aliases and self.at + 1 < len(self.words):
            second = self.words[self.at + 1]
            found = read_reference(text + second.text.strip(",;:"), first.start, self.grammar)
            if found is not None:
                self.at += 2
                return replace(found, end=second.end)
        found = read_reference(text, first.start, self.grammar)
        if found is not None:
            self.at += 1
            return replace(found, end=first.end)
        return None

    def _relation(self) -> RelationWord | None:
        """The relation named here, in one or more words."""
        found = relation_at(self.words[self.at :], self.grammar)
        if found is None:
            return None
        relation, word_count = found
        self.at += word_count
        self.object_at = self.at if self.filled.target else None
        return relation

    def _near_relation(self, word: Word) -> str | None:
        known = {*canonical_words(), *(one.replace(" ", "-") for one in self.grammar.words)}
        return likeness(folded(word.text).replace(" ", "-"), known)

    def _bad_reference(self, word: Word) -> Refusal:
        meant = f"#{int(word.text)}" if re.fullmatch(r"[1-9][0-9]{0,9}", word.text) else None
        after = self.words[self.at + 1 : self.at + 2]
        if after and after[0].text.isdigit() and word.text.casefold() in self.grammar.aliases:
            meant = f"{word.text}#{after[0].text}"
        if after and after[0].text.startswith("#"):  # a name and a number, in two words
            word = replace(word, end=after[0].end)
        return self.refusal(MistakeKind.BAD_REFERENCE, word, meant)
