"""Opens the master issue of a revert on GitHub, exactly once."""

from copy import replace

from bot.basics.vocabulary import DraftId, Index, Instant, IssueId
from bot.crews.split_draft import MAX_PROPOSED_TITLE_LENGTH
from bot.features.agents.reverts.facts import REVERT_PLANS, RevertPlan
from bot.features.agents.reverts.texts import TEXTS
from bot.github.writes.new_issue import IssueFiled, NewIssue, close_duplicate_issues, file_issue
from bot.github.writes.task import WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action
from bot.record.kind import kind
from bot.record.payload import Done
from bot.state.feature_tables.plans import TRACKED_MASTERS
from bot.state.model import State
from bot.state.pending import PendingAction
from bot.text.disarm import disarm_words
from bot.text.plain import to_plain_line
from bot.text.reverts import unwrap_revert_title
from bot.text.templates import Markdown
from bot.work.revert_states import find_revert_plan

_MAX_QUOTED_TITLE_CHARS = MAX_PROPOSED_TITLE_LENGTH - 20


@kind("open-revert")
class OpenRevert(Action):
    """The action that opens the master issue of the revert ``draft``. The number of ``item`` is 0."""

    item: IssueId
    draft: DraftId

    @classmethod
    def define_write(cls) -> WriteKind[OpenRevert]:
        return WriteKind(
            action=cls,
            target=make_item_target("revert"),
            priority=WritePriority.ONCE,
            late_write_harm=LateWriteHarm.TWIN,
            perform=file_issue,
            settle=close_duplicate_issues,
            describe=lambda action, log: (
                f"open the master issue of a revert in {log.format_repository(action.item.repo)}"
            ),
            render=_attach_title_and_body,
        )

    def fold_done(self, branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
        """Make the new issue a master issue, and that of its revert. Any later, it would look like an agent's issue."""
        if (filed := done.details.get(IssueFiled)) is None:
            return
        master = IssueId(self.item.repo, filed.number)
        TRACKED_MASTERS.put(branch, master, True, index)
        if found := _find_revert(self, branch):
            item, revert = found
            REVERT_PLANS.put(branch, item, replace(revert, master=master), index)


def _find_revert(action: OpenRevert, state: State) -> tuple[IssueId, RevertPlan] | None:
    """Return the reverted item of ``action``, with its revert."""
    return next((row for row in REVERT_PLANS.of(state).items() if row[1].draft == action.draft), None)


def _attach_title_and_body(task: WriteTask, action: OpenRevert, audience: Audience) -> WriteTask:
    if (found := _find_revert(action, audience.state)) is None:
        return task
    item, revert = found
    name = quoted_title = ""
    restores = False
    if audience.can_see_item(item):
        name = str(audience.render_short_name(item))
        # The issue of a revert has only numbers in its title.
        own_title = audience.get_title_text(find_revert_plan(item, audience.work))
        title_of_work, restores = unwrap_revert_title(own_title or "")
        quoted_title = disarm_words(to_plain_line(title_of_work, _MAX_QUOTED_TITLE_CHARS))
    say = TEXTS[audience.language]
    title = say.master_title(title=Markdown(quoted_title), restores=restores)
    # The name is written as code. A link would make the reverted work a part of this plan.
    body = say.master_body(name=name, login=revert.by.login, restores=restores)
    return replace(task, write_input=NewIssue(str(title)), text=str(body).strip())
