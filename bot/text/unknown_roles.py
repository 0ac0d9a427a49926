"""Determines why an entry of a plan mentions a reference that only looks like an item."""

from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import VisibleLine
from bot.text.mention_roles import MENTION_SEPARATOR, MentionRole, classify_mention_role
from bot.text.mentions import find_line_mentions
from bot.text.relations import GrammarSettings
from bot.text.sentences.lookalikes import ReferenceLookalike, merge_mentions_with_lookalikes

_NAME_BEFORE_NUMBER = compile_lazily(r"\w#[0-9]")
_UNKNOWN_REFERENCE = compile_lazily(r"(?!(?i:pr|issue|[cf])#)[\w./-]+#[0-9]+")


def find_roles_of_unresolved_references(line: VisibleLine, source: str, grammar: GrammarSettings) -> set[MentionRole]:
    """Find the roles of references such as ``ap#1``, whose repository is mistyped or hidden."""
    found_roles = set[MentionRole]()
    if not _NAME_BEFORE_NUMBER.search(line.text):
        return found_roles
    group_begin = 0
    previous_end = None
    for reference in merge_mentions_with_lookalikes(line, source, grammar, find_line_mentions(line, source, grammar)):
        if previous_end is None or not MENTION_SEPARATOR.fullmatch(line.text[previous_end : reference.begin]):
            group_begin = reference.begin
        previous_end = reference.end
        words = line.text[reference.begin : reference.end]
        if isinstance(reference, ReferenceLookalike) and _UNKNOWN_REFERENCE.fullmatch(words):
            found_roles.add(classify_mention_role(line.text, group_begin, reference.end, grammar))
    return found_roles
