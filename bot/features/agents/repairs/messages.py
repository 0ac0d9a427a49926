"""Defines the replies to a request for a repair."""

from typing import ClassVar

from bot.basics.vocabulary import IssueId, ItemKind, ItemState
from bot.features.agents.repairs.persons_pulls import (
    add_merge_reminder,
)
from bot.orchestrator.say.audience import Audience
from bot.record.kind import kind
from bot.record.message import Message
from bot.state.feature_tables.claims import find_closing_items
from bot.state.model import State
from bot.text.templates import MessageTemplates
from bot.work.status import is_open_issue_in_served_repo

TEXTS = MessageTemplates(__file__)


@kind("repair-refused")
class RepairRefused(Message):
    """The refusal of ``/ecos repair``: ``item`` is no pull request that an agent may repair, and has none in
    its repository.
    """

    failed: ClassVar[bool] = True

    item: IssueId

    def render(self, audience: Audience) -> str:
        name = audience.render_item_link(self.item) if audience.can_see_item(self.item) else ""
        pulls = list_candidate_pulls(self.item, audience.state) if name else []
        item = audience.state.items.get(self.item) if name else None
        if item and item.kind is ItemKind.PULL_REQUEST and not item.is_open_pull:
            return TEXTS[audience.language].too_late(name=name, is_merged=item.state is ItemState.MERGED)
        if len(pulls) == 1 and is_open_issue_in_served_repo(self.item, audience.state):
            return TEXTS[audience.language].too_early(name=name)
        return add_merge_reminder(TEXTS[audience.language].refused(name=name), pulls, audience)


@kind("repair-waits")
class RepairWaits(Message):
    """The reply that the repair was recorded, but has to wait since the time or money of the issue ``item``
    is used up.
    """

    item: IssueId

    def render(self, audience: Audience) -> str:
        name = audience.render_item_link(self.item) if audience.can_see_item(self.item) else ""
        return TEXTS[audience.language].waits(name=name)


@kind("repair-stops-merge")
class RepairStopsMerge(Message):
    """The reply that the repair was recorded, and stops the request to merge its pull request."""

    def render(self, audience: Audience) -> str:
        return TEXTS[audience.language].stops_merge()


@kind("remark-noted")
class FeedbackNoted(Message):
    """The reply that feedback goes to the next agent of the issue ``item``, before more of its work is published."""

    item: IssueId
    is_at_work: bool
    """Whether an attempt runs, whose work that agent will go on from."""
    is_being_tested: bool = False
    """Whether that attempt is only to run the tests again."""

    def render(self, audience: Audience) -> str:
        name = audience.render_item_link(self.item) if audience.can_see_item(self.item) else ""
        return TEXTS[audience.language].noted(
            name=name, is_at_work=self.is_at_work, is_being_tested=self.is_being_tested
        )


@kind("script-runs-again")
class ScriptRunsAgain(Message):
    """The reply on the terminal that the repair was recorded, and that a script does it and no agent."""

    def render(self, audience: Audience) -> str:
        return TEXTS[audience.language].script_runs_again()


def list_candidate_pulls(item: IssueId, state: State) -> list[IssueId]:
    """Return ``item`` itself, followed by the pull requests of its repository that close it.

    Other repositories are left out, since the speaker's permissions are known only for the repository of
    ``item``.
    """
    return [item, *sorted(pull for pull in find_closing_items(item, state) if pull.repo == item.repo)]
