"""Finds the dependencies that an item's texts state and that lead to no link. All functions are pure.

A pull request's texts are parsed again here, so that a dependency that was lost before linking cannot let it
merge too early.
"""

import re
from collections.abc import Iterator
from enum import StrEnum
from hashlib import sha256

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, Permission, Relation, RepoId, TextId
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.text_parsing import blank_out_details
from bot.orchestrator.say.audience import Audience
from bot.record.link import Link, Origin
from bot.state.feature_tables.agents import is_unregistered_bot
from bot.state.model import State
from bot.text.links import ParsedLinks, read_links
from bot.text.markdown.reader import parse_markdown
from bot.text.mentions import ItemMention
from bot.text.relations import GrammarSettings
from bot.work.merge_dependencies import (
    list_unresolved_merge_blocker_references,
)
from bot.work.references import BlockerReference

_POSSIBLE_DEPENDENCY_LINE = re.compile(
    r"^.*?(?:d[eé]pend|block|bloqu|need|besoin|requi|n[eé]cessit|wait|attend|stack|top of|based on|after|apr[eè]s).*",
    re.IGNORECASE | re.MULTILINE,
)
"""Matches the lines that may state a dependency. Only these are still read past the length limit of a text."""


class UnresolvedCause(StrEnum):
    """The reason why a stated dependency leads to no link."""

    UNKNOWN = "unknown"
    """The item is hidden or does not exist. Both get the same cause."""
    FOREIGN = "foreign"
    """The item belongs to another owner, and was not found in a public repository within the limits."""
    ADDRESS = "address"
    """The words are a web address that names no item."""
    WORDS = "words"
    """The words are the value of a label, and do not look like a reference."""
    LATE = "late"
    """The item exists, but the text was read before it did, or by an earlier version of ecos."""
    CUT = "cut"
    """The dependency comes after the point up to which the text is read."""
    TOO_MANY = "too-many"
    """The text names more blockers than ecos reads from one text."""
    LOST = "lost"
    """An upstream item is no longer public."""


class UnresolvedDependency(Record):
    """A dependency that the text at ``origin`` states with ``words``, and that leads to no link."""

    origin: Origin
    line: int
    """The number of the line that contains the words, counted from 1."""
    words: str
    cause: UnresolvedCause
    meant: str | None = None
    """A suggested correction of the words."""
    inverse: bool = False
    """Whether the words name an item that waits for the pull request, which only causes a warning."""


class _ParsedText(Record):
    """What a text says when it is read with ``grammar``. The text is not kept, since it may be erased."""

    digest: bytes
    grammar: GrammarSettings
    statements: ParsedLinks
    cut_at: int | None
    """The offset at which reading ended, if the rest may state a dependency."""


MAX_PARSED_TEXTS = 2_000
_PARSED_TEXTS: dict[tuple[Origin, RepoId | None], _ParsedText] = {}
"""The last reading of each text for the threads of each repository. A look at a plan asks about all pull requests."""


def find_dependency_texts(item: IssueId, state: State) -> dict[Origin, TextId]:
    """Return the description of ``item``, and its comments that state a dependency and whose writer has the
    right to.
    """
    snapshot = state.items.get(item)
    texts = {Origin(item): snapshot.body} if snapshot is not None and snapshot.body else {}
    origins = state.origins_of.get(item, ()) if snapshot else ()
    for origin in origins:
        statement = state.statements[origin]
        is_trusted = statement.provenance.right.is_at_least(Permission.TRIAGE) or (
            snapshot and statement.provenance.by == snapshot.author.id
        )
        if not origin.comment and statement.text and snapshot and snapshot.is_open_pull:
            texts[origin] = statement.text  # a bot may have edited it since
        if origin.comment and statement.states_dependency and statement.text and is_trusted:
            texts[origin] = statement.text
    return texts


def find_unresolved_dependencies(item: IssueId, audience: Audience) -> Iterator[UnresolvedDependency]:
    """Yield the dependencies that the texts of ``item`` state and that lead to no link."""
    state = audience.state
    if state.app is None:
        return
    grammar = name_lookup.get_thread_grammar(state, state.app, audience.where)
    for origin, text in find_dependency_texts(item, state).items():
        if source := audience.words(text):
            by_bot = not origin.comment and is_unregistered_bot(state.items[item].author, item.repo, state)
            yield from _find_unresolved_in_text(
                blank_out_details(source) if by_bot else source, origin, grammar, audience
            )


def find_inherited_unresolved(pull: IssueId, audience: Audience) -> Iterator[UnresolvedDependency]:
    """Yield the unresolved dependencies in other items' texts that block ``pull``, such as in an issue that
    it closes.
    """
    for reference in list_unresolved_merge_blocker_references(pull, audience.work):
        if reference.origin.item != pull:
            yield locate_reference(reference, audience)


def locate_reference(reference: BlockerReference, audience: Audience) -> UnresolvedDependency:
    """Return ``reference`` as an unresolved dependency, with its words and the number of their line."""
    span = reference.words
    source = audience.words(span.text) or ""
    line = source.count("\n", 0, span.start) + 1
    cause = UnresolvedCause.TOO_MANY if reference.is_past_limit else UnresolvedCause.UNKNOWN
    return UnresolvedDependency(reference.origin, line, source[span.start : span.end], cause)


def _find_unresolved_in_text(
    source: str, origin: Origin, grammar: GrammarSettings, audience: Audience
) -> Iterator[UnresolvedDependency]:
    """Parse the text ``source``, and yield its dependencies that lead to no link, in the order of the text."""
    parsed = _parse_once(source, origin, grammar, audience.where.id if audience.where else None)
    statements = parsed.statements

    def build_unresolved(
        start: int, end: int, cause: UnresolvedCause, meant: str | None, *, inverse: bool
    ) -> UnresolvedDependency:
        line = source.count("\n", 0, start) + 1
        return UnresolvedDependency(
            origin=origin, line=line, words=source[start:end], cause=cause, meant=meant, inverse=inverse
        )

    by_start: dict[int, UnresolvedDependency] = {}
    for unread in statements.unread:
        unread_cause = _classify_unread_words(source[unread.start : unread.end], resembles_reference=unread.shaped)
        by_start[unread.start] = build_unresolved(
            unread.start, unread.end, unread_cause, unread.meant, inverse=unread.inverse
        )
    for claim in statements.claims:
        mention = claim.mention
        if claim.relation is Relation.DEPENDS_ON and not (claim.inverse and origin.comment):
            cause = _find_unresolved_cause(mention, origin, audience)
            if cause is not None and (claim.is_dependency or cause is UnresolvedCause.UNKNOWN):
                by_start[mention.start] = build_unresolved(
                    mention.start, mention.end, cause, None, inverse=claim.inverse
                )
    yield from (by_start[start] for start in sorted(by_start))
    if parsed.cut_at is not None:
        yield build_unresolved(parsed.cut_at, parsed.cut_at, UnresolvedCause.CUT, None, inverse=False)


def _parse_once(source: str, origin: Origin, grammar: GrammarSettings, thread_repo: RepoId | None) -> _ParsedText:
    """Parse ``source``, unless the last text at ``origin`` was the same and was read with the same grammar."""
    digest = sha256(source.encode(errors="surrogatepass")).digest()
    parsed = _PARSED_TEXTS.get((origin, thread_repo))
    if parsed and parsed.digest == digest and parsed.grammar is grammar:
        return parsed
    document = parse_markdown(source)
    parsed = _ParsedText(
        digest=digest,
        grammar=grammar,
        statements=read_links(document, grammar, description=not origin.comment),
        cut_at=document.read_to if _may_state_dependency_after(source, document.read_to, grammar) else None,
    )
    if len(_PARSED_TEXTS) >= MAX_PARSED_TEXTS:
        _PARSED_TEXTS.clear()
    _PARSED_TEXTS[origin, thread_repo] = parsed
    return parsed


def _may_state_dependency_after(source: str, read_to: int, grammar: GrammarSettings) -> bool:
    """Return whether the part of ``source`` after the offset ``read_to``, which was not read, may state a
    dependency.
    """
    rest = "\n\n".join(_POSSIBLE_DEPENDENCY_LINE.findall(source, read_to)) if read_to < len(source) else ""
    if not rest:
        return False
    document = parse_markdown(rest)
    statements = read_links(document, grammar)
    return (
        document.read_to < len(rest)
        or bool(statements.unread)
        or any(claim.is_dependency for claim in statements.claims)
    )


def _classify_unread_words(words: str, *, resembles_reference: bool) -> UnresolvedCause:
    """Return why ``words``, which state a dependency but are not a mention of an item, lead to no link."""
    if not resembles_reference:
        return UnresolvedCause.WORDS
    return UnresolvedCause.ADDRESS if "://" in words or words.startswith("www.") else UnresolvedCause.UNKNOWN


def _find_unresolved_cause(mention: ItemMention, origin: Origin, audience: Audience) -> UnresolvedCause | None:
    """Return why ``mention``, in the text at ``origin``, leads to no dependency link.

    Return None if the text does prove a dependency on that item, even one that somebody overruled.
    """
    state = audience.state
    resolved = name_lookup.look_up_mention(mention, audience.where, state)
    if resolved is None or resolved[1] not in state.items or not audience.can_see_item(resolved[1]):
        return (
            UnresolvedCause.FOREIGN
            if name_lookup.find_foreign_ref(mention, audience.where, state)
            else UnresolvedCause.UNKNOWN
        )
    record = state.links.get(Link(origin.item, Relation.DEPENDS_ON, resolved[1]))
    is_proved = record is not None and any(proof.origin == origin for proof in record.proofs)
    return None if is_proved or resolved[1] == origin.item else UnresolvedCause.LATE
