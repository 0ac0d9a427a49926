"""Decides whether an agent may push a repair to a pull request that a person has opened.

Such a pull request needs no issue: the claim, the attempts and the questions of its repair are its own.
"""

from collections.abc import Iterable
from enum import StrEnum
from typing import ClassVar

from bot.basics.vocabulary import IssueId, Language, Permission
from bot.features.pulls.merging.remote.remote_repository import find_remote_repository
from bot.github.port import Call, Outcome
from bot.github.pulls import Send
from bot.orchestrator.decide.writer_trust import is_known_untrusted
from bot.orchestrator.inputs.decision_needs import GatherRequest, GatherSources, ask_github
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.record.detail import FeatureDetail
from bot.record.kind import kind
from bot.record.message import Message
from bot.state.base_branches import is_base_or_default
from bot.state.feature_tables.merges import is_awaiting_merge
from bot.state.model import State
from bot.text.templates import MessageTemplates

TEXTS = MessageTemplates(__file__)


class PushObstacle(StrEnum):
    """A reason why no agent repairs a person's pull request."""

    NO_RIGHT = "no-right"
    BY_AGENT = "by-agent"
    EDITED = "edited"
    """The command was added to a comment, or changed in it."""
    CLOSED = "closed"
    FORK = "fork"
    OUTSIDER = "outsider"
    DEFAULT_BRANCH = "default-branch"
    """The pull request comes from the default branch, or from the base."""
    PROTECTED_BRANCH = "protected-branch"
    UNAPPROVED = "unapproved"
    """A bot has edited the description."""


@kind("persons-pull-seen")
class PersonsPullSeen(FeatureDetail):
    """What GitHub shows of the person's pull request ``item`` when somebody asks for its repair."""

    item: IssueId
    obstacle: PushObstacle | None


@kind("push-refused")
class PushRefused(Message):
    """The refusal to repair the person's pull request ``item``."""

    failed: ClassVar[bool] = True

    item: IssueId
    obstacle: PushObstacle

    def render(self, audience: Audience) -> str:
        name = audience.render_item_link(self.item) if audience.can_see_item(self.item) else ""
        refusal = explain_obstacle(self.obstacle, name, audience.language)
        return add_merge_reminder(refusal, [self.item] if name else [], audience)


def find_request_obstacle(
    pull: IssueId, right: Permission, situation: Situation, *, by_agent: bool = False, is_edit: bool = False
) -> PushObstacle | None:
    """Return why somebody with ``right`` gets no repair of the person's ``pull``, or None if they get one."""
    if by_agent:
        return PushObstacle.BY_AGENT
    if not right.is_at_least(Permission.WRITE):
        return PushObstacle.NO_RIGHT
    if is_edit:
        return PushObstacle.EDITED
    obstacles = {seen.item: seen.obstacle for seen in situation.observed.details.get_all(PersonsPullSeen)}
    if obstacle := obstacles.get(pull, PushObstacle.CLOSED):
        return obstacle
    return PushObstacle.UNAPPROVED if is_known_untrusted(pull, situation.known, None, trust_agents=False) else None


async def gather_sighting(pull: IssueId, request: GatherRequest, sources: GatherSources) -> PersonsPullSeen:
    """Ask GitHub about ``pull`` for the decision on a request to repair it. Raises Outage."""

    async def send(call: Call) -> Outcome:
        return (await ask_github(sources, (call,), request.own))[0]

    return PersonsPullSeen(pull, await fetch_push_obstacle(pull, request.state, send))


async def fetch_push_obstacle(pull: IssueId, state: State, send: Send) -> PushObstacle | None:
    """Ask GitHub what forbids to run the code of ``pull``, or to push to its branch. Raises Outage."""
    remote = find_remote_repository(pull.repo, state, send)
    shown = await remote.fetch_pull(pull.number) if remote else None
    if remote is None or shown is None or shown.state != "open":
        return PushObstacle.CLOSED
    if not (shown.is_from_own_repository and shown.head and shown.base and shown.base.repo):
        return PushObstacle.FORK
    if not await remote.may_write(state.items[pull].author):
        return PushObstacle.OUTSIDER
    if is_base_or_default(shown.head.ref, shown.base.repo.default_branch or "", pull.repo, state):
        return PushObstacle.DEFAULT_BRANCH
    return PushObstacle.PROTECTED_BRANCH if await remote.is_protected(shown.head.ref) else None


def explain_obstacle(obstacle: PushObstacle, name: str, language: Language) -> str:
    """Say why no agent repairs the pull request ``name``, and what to do instead."""
    return TEXTS[language].push_refused(name=name, obstacle=obstacle.value)


def add_merge_reminder(refusal: str, pulls: Iterable[IssueId], audience: Audience) -> str:
    """Add how to stop the merge of ``pulls``, if one is requested. A refused repair does not stop it."""
    if any(is_awaiting_merge(pull, audience.state) for pull in pulls):
        return f"{refusal} {TEXTS[audience.language].still_merging()}"
    return refusal
