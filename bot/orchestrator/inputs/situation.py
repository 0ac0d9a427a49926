"""Everything that a decision may read, frozen: made on the leader after gathering, and from the log in replays."""

from collections.abc import Mapping

from bot.commands.added import added
from bot.commands.command import Mistake
from bot.commands.parser import Placed
from bot.frozen import dataclass, field, replace
from bot.orchestrator.inputs import edit_conflict
from bot.orchestrator.inputs.incoming_text import IncomingText, incoming_texts, item_of, place_of
from bot.orchestrator.inputs.name_lookup import grammar_of
from bot.orchestrator.inputs.pull_clues import PullClues, list_titles, read_clues
from bot.record.action import Restore
from bot.record.fact import Fact
from bot.record.inbound import Inbound
from bot.record.message import MistakeKind
from bot.record.observed import AppSeen, Observed
from bot.state.fold.facts import apply_fact
from bot.state.model import State
from bot.state.repo_settings import find_master_issues
from bot.text.entries import Outline
from bot.text.escape import QUOTE_LIMIT
from bot.text.links import LinkStatement, Unread
from bot.text.mentions import Mention
from bot.text.relations import Grammar
from bot.vocabulary import Index, Instant, ItemKind, Permission, RepoId, TextId, UserId


@dataclass(frozen=True, slots=True)
class ParsedText:
    """What one text says: a pure function of the text, the policy's words and the known names.

    ``whole`` is false for a text that is too long to be read to its end. ``outline``: the work that a description
    lists. ``unread``: the text states a dependency on something that is not a mention.
    """

    claims: tuple[LinkStatement, ...] = ()
    placed: tuple[Placed, ...] = ()
    whole: bool = True
    outline: Outline | None = None
    unread: bool = False
    unknown_blockers: tuple[Unread, ...] = ()
    """The unread dependencies that block the text's item."""

    @property
    def has_order(self) -> bool:
        """Whether the text orders the work of a plan. That counts only if its writer has the right."""
        return self.outline is not None and bool(self.outline.order)

    @property
    def awaited(self) -> list[Mention]:
        """The stated dependencies of the text's item and of its entries."""
        entries = self.outline.entries if self.outline and self.claims else ()
        own = (one.mention for one in self.claims if one.waits)
        return [*own, *(one for entry in entries for one in entry.requires)]


SILENT = ParsedText()
"""The result for a text without links or commands."""
_NO_KEYS: frozenset[str] = frozenset()


@dataclass(frozen=True, slots=True)
class TextRequest:
    """The texts that a decision needs.

    ``texts`` are fetched from the side table. ``parse``: the texts to parse, each with a known text; if both are equal,
    parsing is skipped. ``spoken``: the texts with their authors. ``plans``: texts that may list work. ``mute``: texts
    of bots, which state no link. ``bodies``: descriptions. ``pulls``: descriptions of pull requests, in which even a
    bot can state dependencies and closed issues.
    """

    texts: tuple[TextId, ...]
    parse: tuple[tuple[TextId, TextId | None], ...]
    grammar: Grammar
    spoken: "tuple[IncomingText, ...]" = ()
    plans: tuple[TextId, ...] = ()
    mute: tuple[TextId, ...] = ()
    bodies: tuple[TextId, ...] = ()
    pulls: tuple[TextId, ...] = ()

    def asks_as(self, other: "TextRequest | None") -> bool:
        """Whether both ask for the same texts, and have them parsed alike."""
        mine = (self.texts, self.parse, self.grammar, self.plans)
        return other is not None and mine == (other.texts, other.parse, other.grammar, other.plans)


@dataclass(frozen=True, slots=True)
class ParsedTexts:
    """Erased texts are missing from ``contents`` and have no reading. ``look``: what was asked for."""

    contents: Mapping[TextId, str]
    readings: Mapping[TextId, ParsedText]
    look: TextRequest | None = None


@dataclass(frozen=True, slots=True)
class ReadText:
    """What is new in a text: its links if its words changed, and the commands that its writer added.

    ``stands`` is false if a newer version is known: then only commands count. ``keys``: the keys of all commands in the
    text, whoever wrote them.
    """

    incoming: IncomingText
    reading: ParsedText
    stands: bool = True
    keys: frozenset[str] = frozenset()
    is_known: bool = False
    """The state has these very words already, as when an import was faster than their webhook."""


@dataclass(frozen=True, slots=True)
class Situation:
    """``known`` is the slice of the state that ``based_on`` names. ``heard``: the new texts, body first, that have or
    had links or commands.

    ``kept``: new text id → the known one with the same words, so that equal texts stay one text. ``lost``: people's
    edits that a write of ecos overwrote.
    """

    cause: str
    observed: Observed
    known: State
    heard: tuple[ReadText, ...] = ()
    kept: Mapping[TextId, TextId] = field(default_factory=dict)
    lost: tuple[Restore, ...] = ()
    pulls: tuple[PullClues, ...] = ()
    """The pull requests whose issues must be inferred anew."""

    @property
    def now(self) -> Instant:
        return self.observed.at

    @property
    def me(self) -> UserId:
        return self.observed.app.user

    def right(self, user: UserId, repo: RepoId) -> Permission:
        """The right of ``user`` in ``repo``, as GitHub said while gathering; none if it was not asked."""
        for seen in self.observed.permissions:
            if seen.user == user and seen.repo == repo:
                return seen.permission
        return Permission.NONE

    def after(self, facts: tuple[Fact, ...]) -> "Situation":
        """With the facts applied, as the fold will apply them once they are committed."""
        branch = self.known.create_branch()
        for fact in facts:
            apply_fact(branch, fact, Index(self.known.applied + 1), self.now)
        return replace(self, known=branch)


def look_at(inbound: Inbound, known: State, app: AppSeen) -> TextRequest:
    """The texts that are needed to find out what is new in ``inbound``."""
    spoken = incoming_texts(inbound, known, app.user)
    read = {*_titles(inbound, known), *edit_conflict.texts(inbound, known, app.user)}
    read.update(list_titles(inbound, known))
    parse: list[tuple[TextId, TextId | None]] = []
    plans = tuple([one.text for one in spoken if one.text and _may_be_plan(one, inbound, known)])
    mute = tuple([one.text for one in spoken if one.text and one.mute])
    bodies = tuple([one.text for one in spoken if one.text and not one.origin.comment])
    pulls = tuple([one.text for one in spoken if one.text and _is_of_pull(one, inbound, known)])
    for incoming in spoken:
        read.update((incoming.text, incoming.before, incoming.replaced, incoming.bot_text))
        if incoming.text is not None and (not incoming.mute or incoming.text in (*plans, *pulls)):
            parse.append((incoming.text, _settled(incoming)))
        if incoming.replaced is not None and not incoming.mute:
            parse.append((incoming.replaced, None))
    words = grammar_of(known, app, place_of(inbound, known)[0])
    return TextRequest(
        texts=tuple(sorted(filter(None, read))),
        parse=tuple(parse),
        grammar=words,
        spoken=spoken,
        plans=plans,
        mute=mute,
        bodies=bodies,
        pulls=pulls,
    )


def _may_be_plan(text: IncomingText, inbound: Inbound, known: State) -> bool:
    """Whether ``text`` is the description of an issue or master issue. A pull request's checkboxes are a form."""
    if text.origin.comment:
        return False
    item = item_of(inbound) or known.items.get(text.origin.item)
    return item is not None and (
        item.kind is ItemKind.ISSUE or item.id in find_master_issues(known)
    )


def _is_of_pull(text: IncomingText, inbound: Inbound, known: State) -> bool:
    if text.origin.comment:
        return False
    item = item_of(inbound) or known.items.get(text.origin.item)
    return item is not None and item.kind is ItemKind.PULL_REQUEST


def freeze(
    cause: str, inbound: Inbound, observed: Observed, known: State, looked: ParsedTexts
) -> Situation | None:
    """The situation of ``inbound``; ``None`` if the state changed and ``looked`` does not fit: then gather again."""
    look = look_at(inbound, known, observed.app)
    if look.texts and not look.asks_as(looked.look):
        return None  # a text or a name came, went or was hidden while the texts were read
    return situation_of(cause, inbound, observed, known, replace(looked, look=look))


def situation_of(
    cause: str, inbound: Inbound, observed: Observed, known: State, looked: ParsedTexts
) -> Situation:
    """:func:`freeze` for a state that has not changed since ``looked``."""
    spoken = looked.look.spoken if looked.look else ()
    heard = []
    same = _same(*_titles(inbound, known), looked.contents)
    for incoming in spoken:
        if incoming.before is not None:
            same |= _same(incoming.text, incoming.before, looked.contents)
        if (one := hear(incoming, looked, observed)) is not None:
            heard.append(one)
    lost = edit_conflict.lost(inbound, known, observed.app.user, looked.contents)
    pulls = read_clues(inbound, known, looked.contents, looked.look.grammar) if looked.look else ()
    return Situation(
        cause=cause,
        observed=observed,
        known=known,
        heard=tuple(heard),
        kept=same,
        lost=lost,
        pulls=tuple(pulls),
    )


def _same(
    new: TextId | None, old: TextId | None, contents: Mapping[TextId, str]
) -> dict[TextId, TextId]:
    """``new`` → ``old``, if both have the same words."""
    if new is None or old is None or new not in contents:
        return {}
    return {new: old} if contents[new] == contents.get(old) else {}


def hear(
    incoming: IncomingText, looked: ParsedTexts, observed: Observed | None = None
) -> ReadText | None:
    """What is new in a text; ``None`` if nothing relevant is. ``observed`` is absent while it is being gathered."""
    reading = looked.readings.get(incoming.text, SILENT) if incoming.text else SILENT
    if incoming.unrecorded and reading == SILENT:
        return None
    contents = looked.contents
    placed = _commands(incoming, reading, looked)
    keys = frozenset(one.key for one in reading.placed) if reading.placed else _NO_KEYS
    stands = is_news(incoming, contents) and (
        observed is None or _same_words(incoming, contents) or not _overtaken(incoming, observed)
    )
    if not stands and not placed:
        return None
    claims = reading.claims if stands else ()
    if (claims, placed) != (reading.claims, reading.placed):
        reading = replace(reading, claims=claims, placed=placed)
    return ReadText(incoming, reading, stands, keys, _same_words(incoming, contents))


def _commands(
    incoming: IncomingText, reading: ParsedText, looked: ParsedTexts
) -> tuple[Placed, ...]:
    """The commands that the writer added; none for an edit if the text before it is unknown.

    An old line that only becomes a command because the text around it changed is reported as a mistake, since its
    writer expects an answer.
    """
    if not incoming.commands or not reading.placed:
        return ()
    if incoming.listed:  # Nobody knows who wrote which line, or when.
        unread = Mistake(MistakeKind.EDITED_UNREAD, 0, 0)
        return tuple(replace(placed, command=unread) for placed in reading.placed)
    if not incoming.edited:
        return reading.placed
    now = looked.contents.get(incoming.text) if incoming.text is not None else None
    before = looked.contents.get(incoming.replaced) if incoming.replaced is not None else None
    if now is None or before is None or incoming.replaced is None:
        return ()
    new = added(reading.placed, now, before)
    known = {one.key for one in looked.readings[incoming.replaced].placed}
    return tuple(
        one if one in new else replace(one, command=_not_added(one))
        for one in reading.placed
        if one in new or one.key not in known
    )


def _not_added(placed: Placed) -> Mistake:
    return Mistake(MistakeKind.NOT_ADDED, placed.start, min(placed.end, placed.start + QUOTE_LIMIT))


def is_news(incoming: IncomingText, contents: Mapping[TextId, str]) -> bool:
    """Whether the words at the origin changed, or their author. An erased text is never new."""
    if incoming.text is not None and incoming.text not in contents:
        return False
    if not _same_words(incoming, contents):
        return not incoming.late or _corrects_writer(incoming, contents)
    return incoming.owed or _reverts(incoming, contents)


def _corrects_writer(incoming: IncomingText, contents: Mapping[TextId, str]) -> bool:
    """Tell whether a late webhook shows that the known words, which passed for a person's, are a bot's."""
    bots_words = contents.get(incoming.bot_text) if incoming.bot_text else ""
    known_words = contents.get(incoming.before) if incoming.before else ""
    return incoming.displaced and bots_words == known_words


def _reverts(incoming: IncomingText, contents: Mapping[TextId, str]) -> bool:
    """Whether an edit reverted to the known words. It counts, so that the reverted edit's webhook is seen as late."""
    replaced = contents.get(incoming.replaced) if incoming.replaced is not None else None
    now = contents[incoming.text] if incoming.text is not None else ""
    return incoming.newer and replaced not in (None, now)


def _same_words(incoming: IncomingText, contents: Mapping[TextId, str]) -> bool:
    new = contents[incoming.text] if incoming.text is not None else ""
    old = contents.get(incoming.before, "") if incoming.before is not None else ""
    return new == old


def _overtaken(incoming: IncomingText, observed: Observed) -> bool:
    """Whether two changes had the same second, and GitHub still showed the text that was known before."""
    if incoming.origin.comment:
        return incoming.origin.comment == observed.overtaken
    return any(
        seen.item is not None
        and seen.item.id == incoming.origin.item
        and seen.item.body == incoming.before
        for seen in observed.items
    )


def _titles(inbound: Inbound, known: State) -> tuple[TextId | None, TextId | None]:
    """The item's title and the one that was there before, unless they are one text."""
    item = item_of(inbound)
    before = known.items.get(item.id) if item else None
    if item is None or before is None or item.title == before.title:
        return None, None
    return item.title, before.title


def _settled(incoming: IncomingText) -> TextId | None:
    """The known text that makes parsing ``incoming`` unnecessary if both are equal."""
    return None if incoming.commands or incoming.owed else incoming.before
