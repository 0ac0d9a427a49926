"""A person's answer to a suggestion, from the form to the state."""

from bot.frozen import dataclass, replace
from bot.orchestrator.inputs.command_answer import build_submitter_provenance
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import get_other_end
from bot.orchestrator.say.log_text import LogDescription, LogFormatter, format_provenance
from bot.record.fact import OperatorAnswered
from bot.record.inbound import Actor, FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.link import Link, LinkDeclared, Provenance
from bot.record.message import MistakeKind, MistakeNoted
from bot.state.fold.facts import Fold
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.state.visibility import may_link_items
from bot.vocabulary import Index, Instant, IssueId, Permission


@dataclass(frozen=True, slots=True)
class Verdict:
    item: IssueId
    other: IssueId
    accepted: bool
    at: Instant

    @property
    def pair(self) -> frozenset[IssueId]:
        return frozenset((self.item, self.other))


@kind("suggestion-answered")
class SuggestionAnswered(FeatureInbound):
    """``item``: the end of ``link`` in whose repository the person's right counts."""

    item: IssueId
    link: Link
    accepted: bool
    by: Actor


@kind("suggestion-judged")
class SuggestionJudged(Fact):
    link: Link
    accepted: bool
    provenance: Provenance


def _moved(verdict: Verdict, item: IssueId, to: IssueId) -> Verdict:
    if verdict.item == item:
        return replace(verdict, item=to)
    return replace(verdict, other=to) if verdict.other == item else verdict


VERDICTS = FeatureTable("verdicts", str, Verdict, lambda _, one: one.item, moved=_moved)
"""The last verdict on each pair of items. Its key stays when one of them is transferred."""


def judge(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, SuggestionAnswered):
        return EMPTY_DECISION
    item = inbound.item
    link = inbound.link
    by = inbound.by
    provenance = build_submitter_provenance(by, item.repo, situation)
    if not may_link_items(situation.known, item, get_other_end(link, item)):
        return Decision((OperatorAnswered((MistakeNoted(MistakeKind.NO_SUCH_ITEM),)),))
    if not provenance.right.is_at_least(Permission.TRIAGE):
        refused = MistakeNoted(MistakeKind.NOT_PERMITTED, None, "link", "triage")
        return Decision((OperatorAnswered((refused,)),))
    judged = SuggestionJudged(link, inbound.accepted, provenance)
    declared = (LinkDeclared(link, None, provenance, situation.now),) if inbound.accepted else ()
    return Decision((judged, *declared, OperatorAnswered(())))


def _keys(link: Link) -> list[str]:
    return sorted(map(make_item_key, (link.source, link.target)))


def _keep(branch: State, fact: SuggestionJudged, index: Index, now: Instant) -> None:
    verdict = Verdict(fact.link.source, fact.link.target, fact.accepted, now)
    VERDICTS.put(branch, " ".join(_keys(fact.link)), verdict, index)


def _describe(verdict: SuggestionAnswered | SuggestionJudged, log: LogFormatter) -> str:
    return f"{'accepted' if verdict.accepted else 'rejected'} the suggestion {log.format_link(verdict.link)}"


NEEDS = DecisionNeeds(
    keys=lambda one, _: _keys(one.link) if isinstance(one, SuggestionAnswered) else (),
    people=lambda one, _: (one.by,) if isinstance(one, SuggestionAnswered) else (),
)
FOLDS = (Fold(SuggestionJudged, _keep),)
SENTENCES = (
    LogDescription(
        SuggestionAnswered,
        lambda one, log: f"on the dashboard, {one.by.login} {_describe(one, log)}",
    ),
    LogDescription(
        SuggestionJudged,
        lambda one, log: f"{format_provenance(one.provenance)} {_describe(one, log)}",
    ),
)
