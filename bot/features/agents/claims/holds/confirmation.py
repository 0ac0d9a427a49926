"""Closes an issue as completed that needs no change: once a person has confirmed that, or in a batch at once.

Its question stays open until the issue is closed, so no agent starts meanwhile, and a refused write hides nothing.
"""

from bot.basics.vocabulary import IssueId, ItemState, TextId
from bot.github.port import Call
from bot.github.writes.own_comments import build_thread_path
from bot.github.writes.task import WriteTask
from bot.orchestrator.act.issue_state import define_state_write
from bot.orchestrator.act.write_kind import WriteKind
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action
from bot.record.kind import kind
from bot.state.feature_tables.batches import find_accepted_no_change
from bot.state.feature_tables.holds import find_unconfirmed_no_change
from bot.state.feature_tables.shared_runs import has_state


@kind("close-unchanged")
class CloseUnchanged(Action):
    """The action that closes ``item``, which by ``question`` needs no change."""

    item: IssueId
    question: TextId

    @classmethod
    def define_write(cls) -> WriteKind[CloseUnchanged]:
        return define_state_write(
            cls,
            is_due=_is_still_unconfirmed,
            describe=lambda action, log: f"close {log.format_item(action.item)}, which needs no change",
        )


def _is_still_unconfirmed(action: CloseUnchanged, audience: Audience) -> bool:
    """Return whether nobody has answered the question or closed the issue since."""
    question = find_unconfirmed_no_change(action.item, audience.state)
    return question is not None and question.text == action.question


@kind("close-needless-pull")
class CloseNeedlessPull(Action):
    """The action that closes the pull request ``item``, since the script of ``issue`` now changes nothing."""

    item: IssueId
    issue: IssueId

    @classmethod
    def define_write(cls) -> WriteKind[CloseNeedlessPull]:
        return define_state_write(
            cls,
            is_due=_is_still_needless,
            describe=lambda action, log: f"close {log.format_item(action.item)}, whose script now changes nothing",
            build_call=_build_close_pull_call,
        )


def _is_still_needless(action: CloseNeedlessPull, audience: Audience) -> bool:
    state = audience.state
    return find_accepted_no_change(action.issue, state) is not None and has_state(action.item, ItemState.OPEN, state)


def _build_close_pull_call(task: WriteTask) -> Call:
    return Call(task.installation, "PATCH", build_thread_path(task), body={"state": "closed"})
