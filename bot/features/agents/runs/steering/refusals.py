"""Defines and renders the refusals of ``/ecos run`` and ``/ecos close``. A success gets only a reaction."""

from enum import StrEnum
from typing import ClassVar

from bot.basics.vocabulary import IssueId
from bot.features.agents.split_drafts.texts import SplitMistake, render_split_problem
from bot.orchestrator.say.audience import Audience
from bot.record.kind import kind
from bot.record.message import Message
from bot.text.templates import MessageTemplates
from bot.work.manual_steps import MANUAL_STEP_LABEL

TEXTS = MessageTemplates(__file__)


class RefusalReason(StrEnum):
    """Why an item is not started or not closed. Each value is an entry of the macro ``refused``."""

    NO_NEW_COMMENT = "no-new-comment"
    NO_OPEN_ISSUE = "no-open-issue"
    NO_RIGHT = "no-right"
    NO_PLAN = "no-plan"
    MANUAL_STEP = "manual-step"
    PROPOSAL = "proposal"
    STOPPED = "stopped"
    UNSPLIT = "unsplit"
    TAKEN = "taken"
    NOT_MERGED = "not-merged"
    OPEN_WORK = "open-work"


@kind("steering-refused")
class SteeringRefused(Message):
    """Says what about ``item`` keeps a command from starting or closing anything."""

    failed: ClassVar[bool] = True

    item: IssueId
    reason: RefusalReason

    def render(self, audience: Audience) -> str:
        texts = TEXTS[audience.language]
        if not audience.can_see_item(self.item):
            return texts.unchanged()
        return texts.refused(
            why=self.reason.value,
            item=audience.render_item_link(self.item),
            name=str(audience.render_short_name(self.item)),
            manual_label=MANUAL_STEP_LABEL,
            in_thread=audience.where is not None,
        )


@kind("run-choice-refused")
class RunChoiceRefused(Message):
    """Says that nothing was started, since the plan cannot run as the person chose."""

    failed: ClassVar[bool] = True

    mistake: SplitMistake

    def render(self, audience: Audience) -> str:
        problem = render_split_problem("", self.mistake.what, self.mistake.item, audience)
        return f"{TEXTS[audience.language].unchanged()} {problem}"
