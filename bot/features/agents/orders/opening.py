"""Opens the master issue of a round on GitHub, exactly once."""

from copy import replace

from bot.basics.vocabulary import DraftId, Index, Instant, IssueId
from bot.features.agents.orders.choice import build_round_mark
from bot.features.agents.orders.texts import TEXTS
from bot.features.agents.proposals.comment import parse_proposal
from bot.github.writes.marker import append_marker
from bot.github.writes.new_issue import IssueFiled, NewIssue, close_duplicate_issues, file_issue
from bot.github.writes.task import WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import format_day
from bot.record.action import Action
from bot.record.kind import kind
from bot.record.payload import Done
from bot.state.feature_tables.orders import ORDERS, Order
from bot.state.feature_tables.plans import TRACKED_MASTERS
from bot.state.model import State
from bot.state.pending import PendingAction


@kind("open-round")
class OpenRound(Action):
    """The action that opens the master issue of the round ``draft``. The number of ``item`` is 0."""

    item: IssueId
    draft: DraftId

    @classmethod
    def define_write(cls) -> WriteKind[OpenRound]:
        return WriteKind(
            action=cls,
            target=make_item_target("round"),
            priority=WritePriority.ONCE,
            late_write_harm=LateWriteHarm.TWIN,
            perform=file_issue,
            settle=close_duplicate_issues,
            describe=lambda action, log: (
                f"open the master issue of a round in {log.format_repository(action.item.repo)}"
            ),
            render=_attach_title_and_body,
        )

    def fold_done(self, branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
        """Make the new issue a master issue, and that of its round. Any later, it would look like an agent's issue."""
        if (filed := done.details.get(IssueFiled)) is None:
            return
        master = IssueId(self.item.repo, filed.number)
        TRACKED_MASTERS.put(branch, master, True, index)
        if (found := _find_order(self, branch)) is not None:
            plan, order = found
            assert order.new_round is not None
            new_round = replace(order.new_round, master=master)
            ORDERS.put(branch, plan, replace(order, new_round=new_round), index)


def _find_order(action: OpenRound, state: State) -> tuple[IssueId, Order] | None:
    """Return the order that waits for ``action``, with its plan, or None if that order has ended."""
    orders = ORDERS.of(state).items()
    return next((row for row in orders if row[1].new_round and row[1].new_round.draft == action.draft), None)


def _attach_title_and_body(task: WriteTask, action: OpenRound, audience: Audience) -> WriteTask:
    if (found := _find_order(action, audience.state)) is None:
        return task
    plan, order = found
    assert order.new_round is not None
    assert order.report is not None
    entries = parse_proposal(audience.words(order.new_round.proposal) or "").issues
    if not entries:
        return task
    # The name is written as code. A link between master issues would have ecos propose updates about each other.
    name = str(audience.render_short_name(plan)) if audience.can_see_item(plan) else ""
    body = TEXTS[audience.language].master_issue(name=name, login=order.by.login, period=order.period.value)
    title = f"{entries[0].title} ({format_day(order.report.at)})"
    return replace(task, write_input=NewIssue(title), text=append_marker(str(body), build_round_mark(plan, order)))
