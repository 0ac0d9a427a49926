"""Records which pull requests a pull request says it reverts. ``bot.work.reverts`` says what follows from that."""

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId, Permission
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.pull_clues import RevertClue
from bot.orchestrator.inputs.situation import Situation
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.state.feature_tables.stated_reverts import STATED_REVERTS, StatedRevert
from bot.state.model import State


@kind("revert-stated")
class RevertStated(Fact):
    """The fact that says what ``pull`` reverts, by its own words. It replaces the earlier one."""

    pull: IssueId
    stated: StatedRevert

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if self.stated == StatedRevert():
            STATED_REVERTS.drop(branch, self.pull, index)
        else:
            STATED_REVERTS.put(branch, self.pull, self.stated, index)

    def describe(self, log: LogFormatter) -> str:
        names = ", ".join(log.format_item(IssueId(self.pull.repo, number)) for number in self.stated.numbers)
        remark = ", whatever an edit without triage access says" if self.stated.is_disputed else ""
        return f"{log.format_item(self.pull)} reverts {names or 'nothing'}{remark}"


@kind("earlier-revert-read")
class EarlierRevertRead(FeatureInbound):
    """The event that the texts which an earlier version has stored for the pull request ``item`` state a revert."""

    item: IssueId
    stated: StatedRevert

    def describe(self, log: LogFormatter) -> str:
        return f"the stored texts of {log.format_item(self.item)} state a revert"


def record_reverts(inbound: Inbound, situation: Situation) -> Decision:
    """Record what each pull request says it reverts, where that has changed."""
    state = situation.known
    if isinstance(inbound, EarlierRevertRead):
        is_news = inbound.item in state.items and inbound.item not in STATED_REVERTS.of(state)
        return Decision((RevertStated(inbound.item, inbound.stated),)) if is_news else EMPTY_DECISION
    facts = []
    for clues in situation.pulls:
        pull = state.items.get(clues.pull.id)
        if clues.revert is None or pull is None or pull.updated_at > clues.pull.updated_at:
            continue
        stored = STATED_REVERTS.of(state).get(pull.id, StatedRevert())
        stated = _choose_what_counts(clues.revert, stored, pull.id, situation)
        if stated != stored:
            facts.append(RevertStated(pull.id, stated))
    return Decision(tuple(facts)) if facts else EMPTY_DECISION


def _choose_what_counts(clue: RevertClue, stored: StatedRevert, pull: IssueId, situation: Situation) -> StatedRevert:
    """Return what ``pull`` reverts. Whoever merges it accepts its words, but its author can still edit them later."""
    if clue.stated.numbers == stored.numbers or not (clue.is_edited_after_merge or stored.is_disputed):
        return clue.stated
    rights = (situation.get_permission(editor.id, pull.repo) for editor in clue.possible_editors)
    if any(right.is_at_least(Permission.TRIAGE) or right is Permission.UNKNOWN for right in rights):
        return clue.stated
    return replace(stored, is_disputed=True)
