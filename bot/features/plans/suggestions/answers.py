"""Handles a person's acceptance or rejection of a suggested link, from the dashboard's form to the state."""

from bot.basics.record import Record, replace
from bot.basics.vocabulary import Index, Instant, IssueId, Permission
from bot.orchestrator.inputs.command_answer import build_submitter_provenance
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import get_other_end
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import Actor, FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.link import Link, Provenance
from bot.record.link_facts import LinkAddedByCommand
from bot.record.log_text import LogFormatter, format_provenance, name_actor
from bot.record.message import MistakeKind, MistakeNoted
from bot.state.feature_tables.unlinked_pairs import record_unlinking, was_unlinked
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.state.visibility import may_link_items


class SuggestionAnswer(Record):
    """A person's decision to accept or reject a suggested link between two items."""

    item: IssueId
    other: IssueId
    accepted: bool
    at: Instant

    @property
    def pair(self) -> frozenset[IssueId]:
        """The two items, regardless of the direction of the link."""
        return frozenset((self.item, self.other))


@kind("suggestion-answered")
class SuggestionAnswered(FeatureInbound):
    """The event that a person accepted or rejected a suggested link on the dashboard."""

    item: IssueId
    """The end of ``link`` in whose repository the person's permission is checked."""
    link: Link
    accepted: bool
    by: Actor

    def describe(self, log: LogFormatter) -> str:
        return f"on the dashboard, {name_actor(self.by)} {_describe_answer(self, log)}"


@kind("suggestion-judged")
class SuggestionJudged(Fact):
    """The fact that a person with the necessary permission accepted or rejected a suggested link."""

    link: Link
    accepted: bool
    provenance: Provenance

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        answer = SuggestionAnswer(self.link.source, self.link.target, self.accepted, now)
        SUGGESTION_ANSWERS.put(branch, " ".join(_list_item_keys(self.link)), answer, index)
        if not self.accepted:
            record_unlinking(branch, self.link, None)  # Older decisions have not read this row.

    def describe(self, log: LogFormatter) -> str:
        return f"{format_provenance(self.provenance)} {_describe_answer(self, log)}"


def _update_transferred_item(answer: SuggestionAnswer, old_id: IssueId, new_id: IssueId) -> SuggestionAnswer:
    """Return ``answer`` with the ID of a transferred item replaced by its new ID."""
    if answer.item == old_id:
        return replace(answer, item=new_id)
    return replace(answer, other=new_id) if answer.other == old_id else answer


SUGGESTION_ANSWERS = FeatureTable(
    "verdicts", str, SuggestionAnswer, lambda _, answer: answer.item, moved=_update_transferred_item
)
"""The latest answer about each pair of items. An answer keeps its key when one of its items is transferred."""


class RefusedPairs:
    """The pairs of items that ecos does not suggest, because a person has rejected or unlinked them."""

    def __init__(self, state: State) -> None:
        self._state = state
        self._rejected_pairs = {answer.pair for answer in SUGGESTION_ANSWERS.of(state).values() if not answer.accepted}

    def has_pair(self, item: IssueId, other: IssueId) -> bool:
        return frozenset((item, other)) in self._rejected_pairs or was_unlinked(item, other, self._state)


def decide_suggestion_answer(inbound: Inbound, situation: Situation) -> Decision:
    """Record a person's answer about a suggestion, and declare the link if they accepted it.

    The answer is refused if the two items may not be linked, or if the person lacks triage permission.
    """
    if not isinstance(inbound, SuggestionAnswered):
        return EMPTY_DECISION
    item = inbound.item
    link = inbound.link
    actor = inbound.by
    provenance = build_submitter_provenance(actor, item.repo, situation)
    if not may_link_items(situation.known, item, get_other_end(link, item)):
        return Decision((TerminalCommandAnswered((MistakeNoted(MistakeKind.NO_SUCH_ITEM),)),))
    if not provenance.right.is_at_least(Permission.TRIAGE):
        refusal = MistakeNoted(MistakeKind.NOT_PERMITTED, None, "link", "triage")
        return Decision((TerminalCommandAnswered((refusal,)),))
    answer_fact = SuggestionJudged(link, inbound.accepted, provenance)
    link_facts = (LinkAddedByCommand(link, None, provenance, situation.now),) if inbound.accepted else ()
    return Decision((answer_fact, *link_facts, TerminalCommandAnswered(())))


def _list_item_keys(link: Link) -> list[str]:
    """Return the state keys of both ends of ``link``, sorted."""
    return sorted(map(make_item_key, (link.source, link.target)))


def _describe_answer(answer: SuggestionAnswered | SuggestionJudged, log: LogFormatter) -> str:
    return f"{'accepted' if answer.accepted else 'rejected'} the suggestion {log.format_link(answer.link)}"


DECISION_NEEDS = DecisionNeeds(
    keys=lambda inbound, _: _list_item_keys(inbound.link) if isinstance(inbound, SuggestionAnswered) else (),
    people=lambda inbound, _: (inbound.by,) if isinstance(inbound, SuggestionAnswered) else (),
)
"""Declares what the decision on an answer needs: both items of the link, and the permission of the person."""
