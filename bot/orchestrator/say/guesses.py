"""Finds guesses, which are links that a text may mean and that count only once somebody confirms them.

All functions are pure.
"""

from collections.abc import Iterable, Iterator

from bot.basics.vocabulary import Relation
from bot.orchestrator.say.audience import get_other_end
from bot.record.link import Link
from bot.state.model import Proof, State
from bot.work.pulls import has_pull_as_parent


def find_guessed_links(mentions: Iterable[Link], state: State) -> dict[Link, Proof]:
    """Return the links that the texts behind ``mentions`` may mean, each with its words. Known links are left out."""
    proof_by_link: dict[Link, Proof] = {}
    for mention in mentions:
        if mention.relation is not Relation.RELATES:
            continue
        for link, proof in _list_guesses_for_mention(mention, state):
            if link not in state.links and not has_pull_as_parent(link, state):
                proof_by_link.setdefault(link, proof)
    return proof_by_link


def _list_guesses_for_mention(mention: Link, state: State) -> Iterator[tuple[Link, Proof]]:
    for proof in state.links[mention].active_proofs:
        item = proof.origin.item
        statement = state.statements.get(proof.origin)
        if not statement:
            continue
        for evidence in statement.evidence:
            if evidence.link == mention and evidence.guess is not None:
                yield evidence.guess.make_link(item, get_other_end(mention, item)), proof
