"""Guesses: links that a text may mean, and that count only once somebody confirms them. Pure."""

from collections.abc import Iterable, Iterator

from bot.orchestrator.say.audience import other_end
from bot.record.link import Link
from bot.state.model import Proof, State
from bot.vocabulary import Relation
from bot.work.pulls import has_pull_as_parent


def guesses(mentions: Iterable[Link], state: State) -> dict[Link, Proof]:
    """The guesses in the texts that prove ``mentions``, each with its words, unless the link is known."""
    found: dict[Link, Proof] = {}
    for mention in mentions:
        if mention.relation is not Relation.RELATES:
            continue
        for link, proof in _guessed(mention, state):
            if link not in state.links and not has_pull_as_parent(link, state):
                found.setdefault(link, proof)
    return found


def _guessed(mention: Link, state: State) -> Iterator[tuple[Link, Proof]]:
    for proof in state.links[mention].active_proofs:
        item = proof.origin.item
        statement = state.statements.get(proof.origin)
        if not statement:
            continue
        for one in statement.evidence:
            if one.link == mention and one.guess is not None:
                yield one.guess.make_link(item, other_end(mention, item)), proof
