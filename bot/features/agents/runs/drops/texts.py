"""Says what a drop does, for the terminal and for the reply to ``/ecos drop``."""

from collections.abc import Iterable, Iterator
from functools import partial

from bot.basics.vocabulary import IssueId, ItemState, Language
from bot.features.agents.recurring_changes.texts import format_end_command, list_visible_recurring_changes
from bot.features.agents.runs.drops.facts import DropEffects, PlanEffects
from bot.orchestrator.say.audience import Audience
from bot.record.kind import kind
from bot.record.message import Message
from bot.state.views import get_issue_ref
from bot.text.templates import Markdown, MessageTemplates
from bot.work.endings import is_dropped
from bot.work.unlinking import list_unlink_commands

TEXTS = MessageTemplates(__file__)


@kind("drop-answered")
class DropAnswered(Message):
    """The reply to ``/ecos drop``: a refusal, a request to confirm, or what ecos has begun to do."""

    effects: DropEffects
    has_begun: bool = False

    def render(self, audience: Audience) -> str:
        effects = self.effects
        paragraphs = [*describe_effects(effects, audience, audience.language)]
        if not (effects.is_refused or self.has_begun) and audience.can_see_item(effects.item):
            name = str(get_issue_ref(audience.state, effects.item))
            paragraphs.insert(0, TEXTS[audience.language].confirm(name=name))
        return "\n\n".join(paragraphs)


def describe_effects(effects: DropEffects, audience: Audience, language: Language) -> Iterator[str]:
    """Yield the sentences that say what a drop does, or why it is refused. Hidden items are not named."""
    say = TEXTS[language]

    name_items = partial(_name_items, audience=audience)
    issue = name_items([effects.item])
    pull = name_items([effects.pull])
    if effects.refusal:
        yield say.refused(why=effects.refusal.value, issue=issue, pull=pull)
        return
    if effects.plan:
        yield from _describe_plan_effects(effects, effects.plan, audience, language)
        return
    if names := name_items(effects.built_on_it):
        yield say.built_on_it(issue=issue, names=names)
    if names := name_items(effects.waiting_for_it):
        waiting = filter(audience.can_see_item, effects.waiting_for_it)
        unlinks = list_unlink_commands(waiting, audience.work, audience.render_short_name, effects.item)
        yield say.waiting_for_it(issue=issue, names=names, unlinks=unlinks)
    yield say.closes_issue(
        issue=issue, is_closed=_is_closed(effects.item, audience) and is_dropped(effects.item, audience.state)
    )
    if pull:
        yield say.reverts(pull=pull)
    if names := name_items(effects.pulls_to_close):
        yield say.closes_pulls(names=names)


def _describe_plan_effects(
    effects: DropEffects, whole: PlanEffects, audience: Audience, language: Language
) -> Iterator[str]:
    say = TEXTS[language]
    plan = _name_items([effects.item], audience)
    if whole.forbidden:
        repos = filter(audience.can_name_repo, whole.forbidden)
        yield say.lacks_access(plan=plan, names=Markdown(", ").join(map(audience.render_repo_name, repos)))
        return
    repository = audience.state.repositories.get(effects.item.repo)
    is_archived = repository is not None and repository.snapshot.archived
    yield say.closes_plan(plan=plan, is_archived=is_archived, is_filing=bool(whole.filing_in))
    if names := _name_items((part.issue for part in whole.parts), audience):
        yield say.closes_parts(names=names)
    if names := _name_items(effects.list_all_pulls_to_close(), audience):
        yield say.closes_plan_pulls(names=names)
    if names := _name_items(whole.pulls_of_people, audience):
        yield say.leaves_pulls(names=names)
    if names := _name_items(effects.waiting_for_it, audience):
        yield say.waiting_for_it(issue=plan, names=names, unlinks=())
    for first_round, order in list_visible_recurring_changes(audience):
        if effects.item in (first_round, order.last_round) and not order.has_ended:
            yield say.still_recurs(period=order.period.value, command=format_end_command(first_round, audience))


def _name_items(items: Iterable[IssueId | None], audience: Audience) -> Markdown:
    visible = (item for item in items if item and audience.can_see_item(item))
    return Markdown(", ").join(map(audience.render_item_link, visible))


def _is_closed(issue: IssueId, audience: Audience) -> bool:
    return audience.get_item_state(issue) is ItemState.CLOSED
