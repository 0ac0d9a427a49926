"""The dependencies that an item's texts state and that lead to no link. Pure.

A pull request's texts are parsed again here, so that a dependency lost before linking cannot let it merge too early.
"""

import re
from collections.abc import Iterator
from enum import StrEnum

from bot.frozen import dataclass
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.text_parsing import without_notes
from bot.orchestrator.say.audience import Audience
from bot.record.link import Link, Origin
from bot.state.feature_tables.agents import is_unregistered_bot
from bot.state.model import State
from bot.text.links import read_links
from bot.text.markdown.reader import read
from bot.text.mentions import Mention
from bot.text.relations import Grammar
from bot.vocabulary import IssueId, Permission, Relation, TextId
from bot.work.references import BlockerReference

_MAY_WAIT = re.compile(
    r"^.*?(?:d[eé]pend|block|bloqu|need|besoin|requi|n[eé]cessit|wait|attend|stack|top of|based on|after|apr[eè]s).*",
    re.IGNORECASE | re.MULTILINE,
)
"""Matches the lines that are still read past the length limit of a text."""


class Cause(StrEnum):
    """``UNKNOWN`` is the same for what is hidden and what does not exist."""

    UNKNOWN = "unknown"
    FOREIGN = "foreign"
    """It belongs to another owner, and was not found in a public repository within the limits."""
    ADDRESS = "address"
    WORDS = "words"
    """The value of a label, which looks like no reference."""
    LATE = "late"
    """The item exists, but the text was read before it did, or by an earlier version of ecos."""
    CUT = "cut"
    """It comes after the point up to which the text is read."""
    LOST = "lost"
    """An upstream item is no longer public."""


@dataclass(frozen=True, slots=True)
class Unresolved:
    """``words`` in ``line`` (from 1) of the text at ``origin``. ``meant``: a suggested correction.

    ``inverse``: they name an item that waits for the pull request, which only causes a warning.
    """

    origin: Origin
    line: int
    words: str
    cause: Cause
    meant: str | None = None
    inverse: bool = False


def texts_of(item: IssueId, state: State) -> dict[Origin, TextId]:
    """The description of ``item``, and the comments that state a dependency and have the right to."""
    known = state.items.get(item)
    found = {Origin(item): known.body} if known is not None and known.body else {}
    origins = state.origins_of.get(item, ()) if known else ()
    for origin in origins:
        statement = state.statements[origin]
        counts = statement.provenance.right.covers(Permission.TRIAGE) or (
            known and statement.provenance.by == known.author.id
        )
        if not origin.comment and statement.text and known and known.is_open_pull:
            found[origin] = statement.text  # a bot may have edited it since
        if origin.comment and statement.waits and statement.text and counts:
            found[origin] = statement.text
    return found


def unresolved(item: IssueId, audience: Audience) -> Iterator[Unresolved]:
    state = audience.state
    if state.app is None:
        return
    grammar = name_lookup.grammar_of(state, state.app, audience.where)
    for origin, text in texts_of(item, state).items():
        if source := audience.words(text):
            by_bot = not origin.comment and is_unregistered_bot(
                state.items[item].author, item.repo, state
            )
            yield from _in_text(
                without_notes(source) if by_bot else source, origin, grammar, audience
            )


def find_inherited(pull: IssueId, audience: Audience) -> Iterator[Unresolved]:
    """Yield the unresolved references that hold ``pull`` from the texts of other items, such as an issue it closes."""
    for reference in audience.work.list_unresolved_merge_references(pull):
        if reference.origin.item != pull:
            yield locate_reference(reference, audience)


def locate_reference(reference: BlockerReference, audience: Audience) -> Unresolved:
    """Look up the words of ``reference`` and their line."""
    span = reference.words
    source = audience.words(span.text) or ""
    line = source.count("\n", 0, span.start) + 1
    return Unresolved(reference.origin, line, source[span.start : span.end], Cause.UNKNOWN)


def _in_text(
    source: str, origin: Origin, grammar: Grammar, audience: Audience
) -> Iterator[Unresolved]:
    document = read(source)
    statements = read_links(document, grammar, description=not origin.comment)

    def at(start: int, end: int, cause: Cause, meant: str | None, *, inverse: bool) -> Unresolved:
        line = source.count("\n", 0, start) + 1
        return Unresolved(
            origin=origin,
            line=line,
            words=source[start:end],
            cause=cause,
            meant=meant,
            inverse=inverse,
        )

    found: dict[int, Unresolved] = {}
    for one in statements.unread:
        why = _cause_of(source[one.start : one.end], shaped=one.shaped)
        found[one.start] = at(one.start, one.end, why, one.meant, inverse=one.inverse)
    for claim in statements.claims:
        named = claim.mention
        if claim.relation is Relation.DEPENDS_ON and not (claim.inverse and origin.comment):
            cause = _cause(named, origin, audience)
            if cause is not None and (claim.waits or cause is Cause.UNKNOWN):
                found[named.start] = at(named.start, named.end, cause, None, inverse=claim.inverse)
    yield from (found[start] for start in sorted(found))
    if _states_more(source, document.read_to, grammar):
        yield at(document.read_to, document.read_to, Cause.CUT, None, inverse=False)


def _states_more(source: str, read_to: int, grammar: Grammar) -> bool:
    rest = "\n\n".join(_MAY_WAIT.findall(source, read_to)) if read_to < len(source) else ""
    if not rest:
        return False
    document = read(rest)
    statements = read_links(document, grammar)
    return (
        document.read_to < len(rest)
        or bool(statements.unread)
        or any(one.waits for one in statements.claims)
    )


def _cause_of(words: str, *, shaped: bool) -> Cause:
    if not shaped:
        return Cause.WORDS
    return Cause.ADDRESS if "://" in words or words.startswith("www.") else Cause.UNKNOWN


def _cause(mention: Mention, origin: Origin, audience: Audience) -> Cause | None:
    """``None`` if the text proves a dependency on that item, even one that somebody overruled."""
    state = audience.state
    found = name_lookup.look_up(mention, audience.where, state)
    if found is None or found[1] not in state.items or not audience.readable(found[1]):
        return (
            Cause.FOREIGN if name_lookup.foreign(mention, audience.where, state) else Cause.UNKNOWN
        )
    record = state.links.get(Link(origin.item, Relation.DEPENDS_ON, found[1]))
    proved = record is not None and any(one.origin == origin for one in record.proofs)
    return None if proved or found[1] == origin.item else Cause.LATE
