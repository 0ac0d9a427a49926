"""Lets ``/ecos undo`` remove the "blocked" label, until another text or a command states that the item waits."""

from collections.abc import Iterator

from bot.basics.vocabulary import Index, Instant, IssueId, Relation
from bot.orchestrator.inputs.command_answer import CommandAnswer, Speaker
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.undoable_acts import UndoableAct, UndoHandler
from bot.record.action import BLOCKED_LABEL
from bot.record.fact import Fact
from bot.record.kind import kind
from bot.record.link import Link, Provenance
from bot.record.log_text import LogFormatter, format_provenance
from bot.record.message import Message
from bot.state import graph
from bot.state.model import State
from bot.state.visibility import may_readers_know
from bot.text.templates import MessageTemplates
from bot.work.status import build_work_for_readers

TEXTS = MessageTemplates(__file__)


@kind("label-declined")
class LabelDeclined(Fact):
    """A person undid the label of ``item``: its current dependencies no longer lead to a label."""

    item: IssueId
    provenance: Provenance

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        for link in branch.links_of.get(self.item, ()):
            if link.source == self.item and link.relation is Relation.DEPENDS_ON:
                graph.record_label_undone(branch, link, index)

    def describe(self, log: LogFormatter) -> str:
        return f"{format_provenance(self.provenance)} had ecos remove its label from {log.format_item(self.item)}"


@kind("label-removed")
class LabelRemoved(Message):
    """The reply that says that ecos removes ``label`` from ``item``."""

    item: IssueId
    label: str

    def render(self, audience: Audience) -> str:
        name = audience.render_item_link(self.item)
        return TEXTS[audience.language].removed(label=self.label, name=name)


def _list_labelling_links(item: IssueId, state: State) -> list[Link]:
    """List the dependency links that may have led to the "blocked" label of ``item``, oldest first."""
    links = (
        link
        for link in state.list_links_in_effect(item)
        if link.source == item
        and link.relation is Relation.DEPENDS_ON
        and state.links[link].may_cause_blocked_label
        and may_readers_know(state, link.target.repo, item.repo)
    )
    return sorted(links, key=lambda link: state.links[link].began_at)


def _list_undoable_labels(item: IssueId, state: State) -> Iterator[UndoableAct]:
    """Yield the act of labelling ``item`` as blocked, if ecos did that and it can be undone."""
    own_label = state.written_aspects.get((item, BLOCKED_LABEL))
    blockers = _list_labelling_links(item, state)
    if own_label is None or own_label.text is None or not blockers:
        return
    # An unresolved reference would keep the label; only a correction of its text ends that.
    if not build_work_for_readers(state, item.repo).list_unresolved_blocker_references(item):
        yield UndoableAct(item, "label", own_label.at, blockers[-1])


def _undo_label(act: UndoableAct, speaker: Speaker, situation: Situation) -> CommandAnswer:
    label = situation.known.written_aspects[act.item, BLOCKED_LABEL].text
    assert label is not None, "only a label that ecos added is taken back"
    return CommandAnswer(LabelRemoved(act.item, label), (LabelDeclined(act.item, speaker.provenance),))


REVERSAL = UndoHandler(_list_undoable_labels, _undo_label)
