"""What the tests' provider answers each agent: it compares words, from the prompt alone.

It reads only what any model reads: the data block, and the earlier answers.
"""

from collections.abc import Sequence
from typing import Any

from bot.crews.answers import (
    Match,
    Matching,
    PairReview,
    Part,
    Review,
    extract_answer_blocks,
    parse_matched_pairs,
    serialize_answer,
)
from bot.crews.brief import Brief, Pair, Theory, TheoryFact, WorkFact
from bot.crews.matching import match_by_similar_words
from bot.crews.model_client import ChatMessage
from bot.crews.prompt_data import parse_data_block
from bot.crews.strict_json import MalformedJson
from bot.record.draft import DraftPurpose
from bot.text.relations import RELATION_WORDS, get_canonical_word
from bot.vocabulary import FactId, IssueId, ItemState, Language, Relation, RepoId, Visibility

_NOBODY = IssueId(RepoId(0), 0)
"""A placeholder: prompts do not say which item a fact is, and no answer depends on it."""
_RELATIONS = {
    get_canonical_word(relation, inverse): (relation, inverse)
    for relation, inverse in [(row[0], row[1]) for row in RELATION_WORDS]
    + [(Relation.RELATES, True)]
}


def answer(part: Part, messages: Sequence[ChatMessage]) -> tuple[str, int, int]:
    """The answer of ``part``, with 0 tokens. Raises :class:`MalformedJson` if the prompt lacks what it needs."""
    prompt = "\n".join(one["content"] for one in messages)
    found = match_by_similar_words(_brief(parse_data_block(prompt)))
    if part is Part.MATCHING:
        return serialize_answer(_matching(found)), 0, 0
    matchings = [
        block
        for name, block in extract_answer_blocks(prompt).items()
        if name.startswith(Part.MATCHING)
    ]
    if not matchings:
        raise MalformedJson("$: expected the matcher's answer in the prompt, found none")
    return serialize_answer(_review(parse_matched_pairs(matchings[-1]), found)), 0, 0


def _matching(found: Sequence[Pair]) -> Matching:
    items = dict.fromkeys(pair.theory for pair in found)
    return Matching(
        tuple(Match(item, tuple(p.work for p in found if p.theory == item)) for item in items)
    )


def _review(pairs: frozenset[Pair], found: Sequence[Pair]) -> Review:
    """Confirms the pairs that this model finds itself."""
    return Review(
        tuple(
            PairReview(pair.theory, (pair.work,), (), "")
            if pair in found
            else PairReview(pair.theory, (), (pair.work,), "They are not called alike.")
            for pair in sorted(pairs)
        )
    )


def _brief(data: dict[str, Any]) -> Brief:
    return Brief(
        purpose=DraftPurpose.LINK_THEORY,
        target=_NOBODY,
        ref=data["target"]["ref"],
        title=data["target"]["title"],
        visibility=Visibility.PUBLIC,
        language=Language.ENGLISH,
        theory=tuple(map(_theory, data["theory"])),
        work=tuple(map(_work, data["work"])),
    )


def _theory(row: dict[str, Any]) -> TheoryFact:
    return TheoryFact(
        id=FactId(row["id"]),
        kind=Theory(row["kind"]),
        words=row["words"],
        ticked=row["ticked"],
        refers=tuple(row["refers"]),
        under=row["under"],
    )


def _work(row: dict[str, Any]) -> WorkFact:
    relation, inverse = _RELATIONS[row["relation"]]
    return WorkFact(
        id=FactId(row["id"]),
        item=_NOBODY,
        ref=row["ref"],
        title=row["title"],
        state=ItemState(row["state"]),
        relation=relation,
        inverse=inverse,
        visibility=Visibility.PUBLIC,
        pull_request=row["pull_request"],
        body=row["body"],
    )
