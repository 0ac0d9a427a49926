"""Says what a revert does, for the terminal, the dashboard and the reply to ``/ecos revert``."""

from collections.abc import Iterable, Iterator
from itertools import groupby

from bot.basics.vocabulary import IssueId, Language
from bot.features.agents.reverts.facts import RepositoryRevert, RevertList
from bot.features.agents.reverts.reverted_work import (
    list_items_to_reopen,
    list_plans_to_revert_again,
    list_restoring_plans,
)
from bot.orchestrator.say.audience import Audience
from bot.record.kind import kind
from bot.record.message import Message
from bot.state.feature_tables.pull_tests import get_pull_tests
from bot.state.views import get_issue_ref
from bot.text.templates import Markdown, MessageTemplates
from bot.work.revert_states import find_revert_plan, list_restored_issues

TEXTS = MessageTemplates(__file__)
MAX_NAMED_TAGS = 10


@kind("revert-answered")
class RevertAnswered(Message):
    """The reply to ``/ecos revert``: a refusal, a request to confirm, or what ecos has begun to do."""

    listed: RevertList
    has_begun: bool = False

    def render(self, audience: Audience) -> str:
        listed = self.listed
        language = audience.language
        if self.has_begun:
            # The person may have confirmed without a look at the list, and must still learn what stays.
            begun = TEXTS[language].begun(pulls=_name_items(listed.list_pulls(), audience))
            return "\n\n".join((begun, *_describe_what_stays(listed, audience, language)))
        steps = describe_steps(listed, audience, language)
        numbered = "\n".join(f"{position}. {step}" for position, step in enumerate(steps, start=1))
        paragraphs = [numbered, *describe_effects(listed, audience, language)]
        if not listed.refusal and audience.can_see_item(listed.item):
            paragraphs.insert(0, TEXTS[language].confirm(name=str(get_issue_ref(audience.state, listed.item))))
        return "\n\n".join(filter(None, paragraphs))


@kind("revert-opened")
class RevertOpened(Message):
    """Tells the thread of the reverted item which plan reverts it, or that none could be opened."""

    master: IssueId | None

    def render(self, audience: Audience) -> str:
        say = TEXTS[audience.language]
        return say.opened(plan=_name_items([self.master], audience)) if self.master else say.not_opened()


@kind("work-reverted")
class WorkReverted(Message):
    """Tells the thread of an issue that it counts as dropped, since the issue ``revert`` has taken its last work."""

    revert: IssueId
    is_back: bool = False
    """Whether ``revert`` has instead brought the work back, by reverting the revert of it."""
    item: IssueId | None = None
    """The issue or plan that now counts as dropped."""

    def render(self, audience: Audience) -> str:
        say = TEXTS[audience.language]
        revert = _name_items([self.revert], audience)
        item = self.item
        if self.is_back:
            return say.work_is_back(revert=revert)
        is_plan = item is not None and bool(audience.work.find_child_work_items(item))
        revert_plan = _name_items([find_revert_plan(self.revert, audience.work)], audience) if is_plan else ""
        others = _name_items(list_items_to_reopen(item, audience.work) if item else (), audience)
        return say.reverted(revert=revert_plan or revert, is_plan=is_plan, others=others)


def describe_steps(listed: RevertList, audience: Audience, language: Language) -> list[Markdown]:
    """Describe the pull request that each repository gets, in the sequence of their merges."""
    return [
        TEXTS[language].step(
            repository=audience.render_repo_name(part.repo),
            base=part.task.base,
            pulls=Markdown(", ").join(
                audience.render_item_link(pull) + audience.render_title(pull) for pull in part.list_pulls()
            ),
        )
        for part in _list_visible_parts(listed, audience)
    ]


def describe_effects(listed: RevertList, audience: Audience, language: Language) -> Iterator[Markdown]:
    """Yield the sentences that say what else a revert does and leaves, or why it is refused."""
    say = TEXTS[language]
    if listed.refusal:
        forbidden = filter(audience.can_name_repo, listed.forbidden)
        yield say.refused(
            why=listed.refusal.value,
            item=_name_items([listed.item], audience),
            names=Markdown(", ").join(map(audience.render_repo_name, forbidden)),
        )
    else:
        yield say.opens_pulls(count=len(listed.parts), has_moved_pins=_has_moved_pins(listed, audience))
    if names := _name_items(listed.list_issues(), audience):
        yield say.drops_issues(names=names)
    if names := _name_items(list_restored_issues(listed.list_issues(), audience.state), audience):
        yield say.restores_issues(names=names)
    yield from _describe_what_stays(listed, audience, language)
    if plans := _name_items(list_restoring_plans(listed, audience.work), audience):
        yield say.being_restored(plans=plans)
    if reverts := list_plans_to_revert_again(listed, audience.work):
        full_names = [str(get_issue_ref(audience.state, revert)) for revert in reverts]
        yield say.restore(names=full_names, in_thread=audience.where is not None)


def _has_moved_pins(listed: RevertList, audience: Audience) -> bool:
    pulls = filter(audience.can_see_item, listed.list_pulls())
    return any(result.moved_pins for pull in pulls for result in get_pull_tests(pull, audience.state).results)


def _describe_what_stays(listed: RevertList, audience: Audience, language: Language) -> Iterator[Markdown]:
    say = TEXTS[language]
    if names := _name_items(listed.built_on_it, audience):
        yield say.built_on_it(names=names)
    if names := _name_items(listed.open_work, audience):
        yield say.open_work(names=names)
    for reason, group in groupby(sorted(listed.staying, key=lambda row: row.reason), key=lambda row: row.reason):
        rows = [*group]
        if names := _name_items((row.pull for row in rows), audience):
            plans = (find_revert_plan(row.revert, audience.work) for row in rows if row.revert)
            reverts = _name_items(dict.fromkeys(plans), audience)
            yield say.stays(why=reason.value, names=names, reverts=reverts)
    for part in _list_visible_parts(listed, audience):
        repository = audience.render_repo_name(part.repo)
        if part.other_branch:
            yield say.branch_keeps(repository=repository, branch=part.other_branch, base=part.task.base)
        if part.tags:
            tags = part.tags[:MAX_NAMED_TAGS]
            yield say.tags_stay(repository=repository, tags=tags, other_count=len(part.tags) - len(tags))
        if part.may_have_more_tags:
            yield say.tags_unknown(repository=repository, commit=part.task.changes[-1].after)
    if not listed.refusal:
        yield say.outside_git()


def _list_visible_parts(listed: RevertList, audience: Audience) -> list[RepositoryRevert]:
    return [part for part in listed.parts if audience.can_name_repo(part.repo)]


def _name_items(items: Iterable[IssueId | None], audience: Audience) -> Markdown:
    visible = (item for item in items if item and audience.can_see_item(item))
    return Markdown(", ").join(map(audience.render_item_link, visible))
