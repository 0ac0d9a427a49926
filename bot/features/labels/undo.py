"""Undoes the label: ecos removes it until another text or a command states that the item waits."""

from collections.abc import Iterator

from bot.orchestrator.inputs.command_answer import CommandAnswer, Speaker
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.orchestrator.say.log_text import LogDescription, format_provenance
from bot.orchestrator.say.reversal import UndoableAct, UndoHandler
from bot.record.action import BLOCKED_LABEL
from bot.record.fact import Fact
from bot.record.kind import kind
from bot.record.link import Link, Provenance
from bot.record.message import Message
from bot.state import graph
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.state.visibility import may_readers_know
from bot.text.templates import Texts
from bot.vocabulary import Index, Instant, IssueId, Relation
from bot.work.status import build_work_for_readers

TEXTS = Texts(__file__)


@kind("label-declined")
class LabelDeclined(Fact):
    """A person undid the label of ``item``: its current dependencies no longer lead to a label."""

    item: IssueId
    provenance: Provenance


@kind("label-removed")
class LabelRemoved(Message):
    """ecos removes ``label`` from ``item``."""

    item: IssueId
    label: str


def _blockers(item: IssueId, state: State) -> list[Link]:
    """The links that may have led to the label of ``item``, oldest first."""
    found = (
        link
        for link in state.list_links_in_effect(item)
        if link.source == item
        and link.relation is Relation.DEPENDS_ON
        and state.links[link].may_cause_blocked_label
        and may_readers_know(state, link.target.repo, item.repo)
    )
    return sorted(found, key=lambda link: state.links[link].began_at)


def _added(item: IssueId, known: State) -> Iterator[UndoableAct]:
    own = known.own.get((item, BLOCKED_LABEL))
    blockers = _blockers(item, known)
    if own is None or own.text is None or not blockers:
        return
    # An unresolved reference would keep the label; only a correction of its text ends that.
    if not build_work_for_readers(known, item.repo).list_unresolved_references(item):
        yield UndoableAct(item, "label", own.at, blockers[-1])


def _take_back(act: UndoableAct, speaker: Speaker, situation: Situation) -> CommandAnswer:
    label = situation.known.own[act.item, BLOCKED_LABEL].text
    assert label is not None, "only a label that ecos added is taken back"
    return CommandAnswer(
        LabelRemoved(act.item, label), (LabelDeclined(act.item, speaker.provenance),)
    )


def _decline(branch: State, fact: LabelDeclined, index: Index, now: Instant) -> None:
    for link in branch.links_of.get(fact.item, ()):
        if link.source == fact.item and link.relation is Relation.DEPENDS_ON:
            graph.record_label_undone(branch, link, index)


def _removed(message: LabelRemoved, audience: Audience) -> str:
    name = audience.render_item_link(message.item)
    return TEXTS[audience.language].removed(label=message.label, name=name)


REVERSAL = UndoHandler(_added, _take_back)
FOLDS = (Fold(LabelDeclined, _decline),)
WORDINGS = (MessageRenderer(LabelRemoved, _removed),)
SENTENCES = (
    LogDescription(
        LabelDeclined,
        lambda fact, log: (
            f"{format_provenance(fact.provenance)} had ecos remove its label from {log.format_item(fact.item)}"
        ),
    ),
)
