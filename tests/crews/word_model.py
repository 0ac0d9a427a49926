"""A fake model for the tests' provider, which answers each agent by comparing the words in the prompt.

The fake reads only what a real model reads: the data block and the earlier answers.
"""

import json
import re
from collections.abc import Sequence
from typing import Any, cast

from bot.basics.vocabulary import FactId, IssueId, ItemState, Language, Relation, RepoId, Visibility
from bot.crews.answers import Match, Matching, PairReview, Part, Review, parse_matched_pairs, serialize_answer
from bot.crews.brief import Brief, PlanLineKind, PlanWorkPair, TheoryFact, WorkFact
from bot.crews.llm.server_quirks import ChatMessage
from bot.crews.matching import match_by_similar_words
from bot.crews.prompt_data import DATA_BLOCK_END, DATA_BLOCK_START
from bot.crews.serialization import MalformedJson
from bot.record.draft import DraftPurpose
from bot.text.relations import RELATION_WORDS, get_canonical_relation_word

_PLACEHOLDER_ITEM = IssueId(RepoId(0), 0)
"""Stands in for every item id. Prompts do not say which item a fact is about, and no answer depends on that."""
_RELATIONS_BY_WORD = {
    get_canonical_relation_word(relation, inverse): (relation, inverse)
    for relation, inverse in [(row[0], row[1]) for row in RELATION_WORDS] + [(Relation.RELATES, True)]
}


def answer_prompt(part: Part, messages: Sequence[ChatMessage]) -> tuple[str, int, int]:
    """Return the answer of the agent ``part``, and 0 for both token counts.

    Raises ``MalformedJson`` if the prompt lacks the data that the agent needs.
    """
    prompt = "\n".join(message["content"] for message in messages)
    similar_pairs = match_by_similar_words(_parse_brief(parse_data_block(prompt)))
    if part is Part.MATCHING:
        return serialize_answer(_build_matching(similar_pairs)), 0, 0
    matchings = [block for name, block in extract_answer_blocks(prompt).items() if name.startswith(Part.MATCHING)]
    if not matchings:
        raise MalformedJson("$: expected the matcher's answer in the prompt, found none")
    return serialize_answer(_build_review(parse_matched_pairs(matchings[-1]), similar_pairs)), 0, 0


def _build_matching(pairs: Sequence[PlanWorkPair]) -> Matching:
    """Return the matcher's answer, which groups ``pairs`` by their line of the plan."""
    items = dict.fromkeys(pair.theory for pair in pairs)
    return Matching(tuple(Match(item, tuple(p.work for p in pairs if p.theory == item)) for item in items))


def _build_review(pairs: frozenset[PlanWorkPair], similar_pairs: Sequence[PlanWorkPair]) -> Review:
    """Return the reviewer's answer, which confirms the pairs that are among ``similar_pairs`` and rejects the
    others.
    """
    return Review(
        tuple(
            PairReview(pair.theory, (pair.work,), (), "")
            if pair in similar_pairs
            else PairReview(pair.theory, (), (pair.work,), "They are not called alike.")
            for pair in sorted(pairs)
        )
    )


def _parse_brief(data: dict[str, Any]) -> Brief:
    """Rebuild a brief from a prompt's data block, with placeholders for the fields that prompts leave out."""
    return Brief(
        purpose=DraftPurpose.LINK_THEORY,
        target=_PLACEHOLDER_ITEM,
        ref=data["target"]["ref"],
        title=data["target"]["title"],
        visibility=Visibility.PUBLIC,
        language=Language.ENGLISH,
        theory=tuple(map(_parse_theory_fact, data["theory"])),
        work=tuple(map(_parse_work_fact, data["work"])),
    )


def _parse_theory_fact(row: dict[str, Any]) -> TheoryFact:
    return TheoryFact(
        id=FactId(row["id"]),
        kind=PlanLineKind(row["kind"]),
        words=row["words"],
        ticked=row["ticked"],
        refers=tuple(row["refers"]),
        under=row["under"],
    )


def _parse_work_fact(row: dict[str, Any]) -> WorkFact:
    is_unlinked = row["relation"] == "none"
    relation, inverse = (Relation.RELATES, False) if is_unlinked else _RELATIONS_BY_WORD[row["relation"]]
    return WorkFact(
        id=FactId(row["id"]),
        item=_PLACEHOLDER_ITEM,
        ref=row["ref"],
        title=row["title"],
        state=ItemState(row["state"]),
        relation=relation,
        inverse=inverse,
        visibility=Visibility.PUBLIC,
        pull_request=row["pull_request"],
        body=row["body"],
        is_unlinked=is_unlinked,
    )


def extract_answer_blocks(prompt: str) -> dict[str, str]:
    """Return the answers in ``prompt`` by the names of their steps. If a name occurs twice, the last one counts."""
    blocks = re.findall(r"<<<ANSWER ([a-z0-9-]+)>>>\n([^<>]*)\n<<<END OF ANSWER>>>", prompt, re.ASCII)
    return dict(blocks)


def parse_data_block(text: str) -> dict[str, Any]:
    """Return the contents of the first data block in a prompt. Raises :class:`MalformedJson` if there is none.

    The first block is the real one, because a task's own text comes before any answer of a model.
    """
    _, opening, rest = text.partition(DATA_BLOCK_START)
    json_data, closing, _ = rest.partition(DATA_BLOCK_END)
    if not opening or not closing:
        raise MalformedJson("$: expected a data block, found none")
    try:
        return cast("dict[str, Any]", json.loads(json_data))
    except ValueError, RecursionError:
        raise MalformedJson("$: expected a data block of JSON, found something else") from None
