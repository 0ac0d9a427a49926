"""Why an entry of a plan names something that only looks like an item."""

import re

from bot.text.markdown.document import Line
from bot.text.mentions import sightings
from bot.text.relations import Grammar
from bot.text.roles import JOINED, Role, role_at
from bot.text.sentences.lookalikes import Lookalike, lookalikes

_WITH_REPOSITORY = re.compile(r"\w#[0-9]")
_UNKNOWN = re.compile(r"(?!(?i:pr|issue|[cf])#)[\w./-]+#[0-9]+")


def find_unknown_roles(line: Line, source: str, grammar: Grammar) -> set[Role]:
    """Find the roles of references such as ``ap#1``, whose repository is mistyped or hidden."""
    found = set[Role]()
    if not _WITH_REPOSITORY.search(line.text):
        return found
    group_begin = 0
    previous_end = None
    for seen in lookalikes(line, source, grammar, sightings(line, source, grammar)):
        if previous_end is None or not JOINED.fullmatch(line.text[previous_end : seen.begin]):
            group_begin = seen.begin
        previous_end = seen.end
        words = line.text[seen.begin : seen.end]
        if isinstance(seen, Lookalike) and _UNKNOWN.fullmatch(words):
            found.add(role_at(line.text, group_begin, seen.end, grammar))
    return found
