"""Opens the master issue of an occurrence on GitHub, exactly once."""

from copy import replace

from bot.basics.vocabulary import DraftId, Index, Instant, IssueId
from bot.features.agents.recurring_changes.choice import build_occurrence_mark
from bot.features.agents.recurring_changes.texts import TEXTS
from bot.features.agents.split_drafts.comment import parse_split_draft
from bot.github.writes.marker import append_marker
from bot.github.writes.new_issue import IssueFiled, NewIssue, close_duplicate_issues, file_issue
from bot.github.writes.task import WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import format_day
from bot.record.action import Action
from bot.record.kind import kind
from bot.record.payload import Done
from bot.state.feature_tables.plans import TRACKED_MASTERS
from bot.state.feature_tables.recurring_changes import RECURRING_CHANGES, RecurringChange
from bot.state.model import State
from bot.state.pending import PendingAction


@kind("open-round")
class OpenOccurrence(Action):
    """The action that opens the master issue of the occurrence ``draft``. The number of ``item`` is 0."""

    item: IssueId
    draft: DraftId

    @classmethod
    def define_write(cls) -> WriteKind[OpenOccurrence]:
        return WriteKind(
            action=cls,
            target=make_item_target("round"),
            priority=WritePriority.ONCE,
            late_write_harm=LateWriteHarm.TWIN,
            perform=file_issue,
            settle=close_duplicate_issues,
            describe=lambda action, log: (
                f"open the master issue of a recurring change in {log.format_repository(action.item.repo)}"
            ),
            render=_attach_title_and_body,
        )

    def fold_done(self, branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
        """Make the new issue a master issue, and that of its round. Any later, it would look like an agent's issue."""
        if (filed := done.details.get(IssueFiled)) is None:
            return
        master = IssueId(self.item.repo, filed.number)
        TRACKED_MASTERS.put(branch, master, True, index)
        if (found := _find_recurring_change(self, branch)) is not None:
            plan, recurring_change = found
            assert recurring_change.new_round is not None
            new_occurrence = replace(recurring_change.new_round, master=master)
            RECURRING_CHANGES.put(branch, plan, replace(recurring_change, new_round=new_occurrence), index)


def _find_recurring_change(action: OpenOccurrence, state: State) -> tuple[IssueId, RecurringChange] | None:
    """Return the order that waits for ``action``, with its plan, or None if that order has ended."""
    recurring_changes = RECURRING_CHANGES.of(state).items()
    return next((row for row in recurring_changes if row[1].new_round and row[1].new_round.draft == action.draft), None)


def _attach_title_and_body(task: WriteTask, action: OpenOccurrence, audience: Audience) -> WriteTask:
    if (found := _find_recurring_change(action, audience.state)) is None:
        return task
    plan, recurring_change = found
    assert recurring_change.new_round is not None
    assert recurring_change.report is not None
    entries = parse_split_draft(audience.words(recurring_change.new_round.proposal) or "").issues
    if not entries:
        return task
    # The name is written as code. A link between master issues would have ecos propose updates about each other.
    name = str(audience.render_short_name(plan)) if audience.can_see_item(plan) else ""
    body = TEXTS[audience.language].master_issue(
        name=name, login=recurring_change.by.login, period=recurring_change.period.value
    )
    title = f"{entries[0].title} ({format_day(recurring_change.report.at)})"
    return replace(
        task, write_input=NewIssue(title), text=append_marker(str(body), build_occurrence_mark(plan, recurring_change))
    )
