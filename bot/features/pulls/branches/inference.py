"""Infers the issues that a maintainer's pull request implements, from its title or its branch and description."""

from collections.abc import Iterator
from operator import attrgetter

from bot.basics.vocabulary import Index, Instant, IssueId, ItemKind, Permission, Relation
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.pull_clues import PullClues
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.inputs.upstream import is_upstream
from bot.orchestrator.say.audience import get_other_end
from bot.record.inbound import Inbound, ItemSnapshot
from bot.record.link import InferredLink, InferredLinkClue, Link, Origin, Provenance
from bot.record.link_facts import LinksInferred
from bot.record.text import Span
from bot.state import graph
from bot.state.feature_tables.branches import BRANCHES
from bot.state.fold.facts import fold
from bot.state.model import State


def infer_links(inbound: Inbound, situation: Situation) -> Decision:
    """Record the inferred links of each pull request whose inferred links have changed."""
    facts = tuple(filter(None, (_infer_links_of_pull(clues, situation) for clues in situation.pulls)))
    return Decision(facts) if facts else EMPTY_DECISION


def _infer_links_of_pull(clues: PullClues, situation: Situation) -> LinksInferred | None:
    """Return the fact with the links inferred for one pull request, or ``None`` if there is nothing new to record."""
    state = situation.known
    pull = state.items.get(clues.pull.id)
    if pull is None or pull.title not in clues.titles:
        return None  # The title was erased, or a newer one is about to arrive.
    earlier_proofs = [*graph.find_inferred_proofs(state, pull.id)]
    earlier_rights = {proof.provenance.right for _, proof in earlier_proofs}
    current_right = situation.get_permission(pull.author.id, pull.id.repo)
    right = max((current_right, *earlier_rights), key=attrgetter("value"))
    inferences: tuple[InferredLink, ...] = ()
    if right.is_at_least(Permission.TRIAGE) or right is Permission.UNKNOWN:
        candidates = (*_infer_from_title(pull, clues, state), *_infer_from_branch(clues, state))
        inferences = tuple(inference for inference in candidates if _may_infer_link(inference.link, state))
    earlier_inferences = {(link, proof.words, proof.provenance.right) for link, proof in earlier_proofs}
    if earlier_inferences == {(inference.link, inference.words, right) for inference in inferences}:
        return None
    provenance = Provenance(pull.author.id, pull.author.login, right)
    return LinksInferred(pull.id, provenance, pull.updated_at, inferences)


def _infer_from_title(pull: ItemSnapshot, clues: PullClues, state: State) -> Iterator[InferredLink]:
    """Yield an "implements" link to each item that the pull request's title mentions."""
    repository = state.repositories[pull.id.repo].snapshot
    for mention in clues.titles[pull.title]:
        if resolved := name_lookup.look_up_mention(mention, repository, state):
            link = Link(pull.id, Relation.IMPLEMENTS, resolved[1])
            yield InferredLink(link, Span(pull.title, mention.start, mention.end), InferredLinkClue.TITLE)


def _infer_from_branch(clues: PullClues, state: State) -> Iterator[InferredLink]:
    """Yield an "implements" link to the issue whose number is in the branch name, if the description mentions
    it too.
    """
    pull = clues.pull.id
    branches = BRANCHES.of(state).get(pull)  # This decision may have fetched them.
    issue = IssueId(pull.repo, clues.branch_number or (branches.number if branches else 0))
    mention = state.links.get(Link(pull, Relation.RELATES, issue))
    if not mention:
        return
    for proof in mention.proofs:
        if proof.origin == Origin(pull):
            yield InferredLink(Link(pull, Relation.IMPLEMENTS, issue), proof.words, InferredLinkClue.BRANCH)


def _may_infer_link(link: Link, state: State) -> bool:
    """Return whether the link's target is an issue of the ecosystem to which the description states no relation.

    A plain mention does not count as a relation.
    """
    target = state.items.get(link.target)
    if target is None or target.kind is not ItemKind.ISSUE or is_upstream(target.id, state):
        return False
    description = state.statements.get(Origin(link.source))
    return all(
        evidence.link.relation is Relation.RELATES
        for evidence in (description.evidence if description else ())
        if get_other_end(evidence.link, link.source) == target.id
    )


@fold.register
def _fold_links_inferred(fact: LinksInferred, branch: State, index: Index, now: Instant) -> None:
    graph.replace_inferred_links(branch, fact, index)
