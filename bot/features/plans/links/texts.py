"""The replies to the commands about links."""

from collections.abc import Callable
from typing import ClassVar

from bot.basics.vocabulary import IssueId, Language, Relation
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.suggestions import read_passage
from bot.orchestrator.say.wording import (
    render_link_command,
    render_link_sentence,
    render_native_relation,
    render_unlink_command,
)
from bot.record.kind import kind
from bot.record.link import Link
from bot.record.message import Message
from bot.record.text import Span
from bot.state.cycles import ACYCLIC_RELATIONS, find_cycle_through_link, make_successor_function
from bot.state.feature_tables.plans import PASSAGE_WORK
from bot.state.model import State
from bot.text.templates import Markdown, MessageTemplates
from bot.work.linking import choose_work_link
from bot.work.suggestions import is_work_of

TEXTS = MessageTemplates(__file__)

MAX_NAMED_CYCLE_ITEMS = 12
"""The most items of a cycle that are named."""
_WORK_RELATIONS = (Relation.PART_OF, Relation.IMPLEMENTS)


@kind("link-confirmed")
class LinkConfirmed(Message):
    """The reply that confirms that two items are linked."""

    link: Link
    news: bool = True
    """False if the two items were linked already."""

    def render(self, audience: Audience) -> str:
        link = self.link
        say = TEXTS[audience.language]
        ends = render_link_sentence(link, audience)
        cycle = render_cycle_notice(
            link, audience.state, audience.can_see_item, audience.render_item_link, audience.language
        )
        if not self.news:
            return say.already_linked(ends=ends, circle=cycle)
        undo = render_unlink_command(link, audience) if audience.where is None else ""  # a thread has `/ecos undo`
        linked = say.linked(ends=_render_link_with_task(link, audience), undo=undo, circle=cycle)
        return "\n\n".join(filter(None, (linked, _render_hint_on_related_item(link, audience))))


@kind("unlink-confirmed")
class UnlinkConfirmed(Message):
    """The reply that says which links were removed, and which were not."""

    links: tuple[Link, ...]
    """The links that were removed."""
    stays: tuple[Link, ...] = ()
    """The links that the command meant, but that somebody else made on GitHub itself."""
    others: tuple[Link, ...] = ()
    """All links between the two items, if the command matched none of them."""
    stated_elsewhere: tuple[Link, ...] = ()
    """The links that ``/ecos undo`` left in place, since another thread states them too."""

    def render(self, audience: Audience) -> str:
        return _render_unlink_confirmed(self, audience)


@kind("link-stated-elsewhere")
class LinkStatedElsewhere(Message):
    """The reply that says that ``/ecos undo`` leaves ``link`` in place, since another thread states it too."""

    failed: ClassVar[bool] = True

    link: Link

    def render(self, audience: Audience) -> str:
        return _render_link_stated_elsewhere(self.link, audience)


@kind("link-again")
class LinkAgain(Message):
    """The reply to ``/ecos undo`` after ``/ecos unlink``, which shows how to state ``links`` again."""

    failed: ClassVar[bool] = True

    links: tuple[Link, ...]

    def render(self, audience: Audience) -> str:
        return TEXTS[audience.language].link_again(rows=[render_link_command(link, audience) for link in self.links])


@kind("parent-refused")
class ParentRefused(Message):
    """The reply that says that ``link`` was not made, since it would make a pull request the parent of an issue."""

    failed: ClassVar[bool] = True

    link: Link

    def render(self, audience: Audience) -> str:
        instead = Link(self.link.target, Relation.IMPLEMENTS, self.link.source)
        return TEXTS[audience.language].parent_refused(command=render_link_command(instead, audience))


@kind("mentions-confirmed")
class MentionsConfirmed(Message):
    """The reply to ``/ecos confirm``, which lists the links that are now confirmed."""

    links: tuple[Link, ...]

    def render(self, audience: Audience) -> str:
        confirmed = TEXTS[audience.language].confirmed(ends=_render_link_list(self.links, audience))
        return "\n\n".join((confirmed, *_render_undo_hints(self.links, audience)))


@kind("suggestions-linked")
class SuggestionsLinked(Message):
    """The reply to ``/ecos confirm``, which lists the links that were made from suggestions."""

    links: tuple[Link, ...]
    refused: tuple[Link, ...] = ()
    """The links at neither end of which the writer may link."""
    waiting: int = 0
    """The number of suggestions that were not listed when the command was written."""

    def render(self, audience: Audience) -> str:
        say = TEXTS[audience.language]
        sentences = [_render_link_with_task(link, audience) for link in self.links]
        parts = [say.suggestions_linked(rows=sentences)] if sentences else []
        parts.append(_render_hint_on_tasks(self.links, audience))
        parts += _render_undo_hints(self.links, audience)
        parts += (say.suggestion_refused(ends=_render_suggested_link(link, audience)) for link in self.refused)
        parts.append(say.still_waiting(count=self.waiting))
        return "\n\n".join(filter(None, parts))


@kind("suggestions-rejected")
class SuggestionsRejected(Message):
    """The reply to ``/ecos unlink``, which says that ``links`` will not be suggested again."""

    links: tuple[Link, ...]
    removed: tuple[Link, ...] = ()
    """The links between the same items that the command has removed too."""

    def render(self, audience: Audience) -> str:
        say = TEXTS[audience.language]
        lines: list[str] = [say.suggestion_rejected(ends=_render_suggested_link(link, audience)) for link in self.links]
        if self.removed:
            lines.append(_render_unlink_confirmed(UnlinkConfirmed(self.removed), audience))
        return "\n".join(lines)


@kind("no-suggestion-listed")
class NoSuggestionListed(Message):
    """The reply to ``/ecos confirm`` without an item, if the roll-up of ``item`` listed nothing to confirm."""

    failed: ClassVar[bool] = True

    item: IssueId
    waiting: int = 0
    """The number of suggestions that were not listed when the command was written."""

    def render(self, audience: Audience) -> str:
        say = TEXTS[audience.language]
        return say.no_suggestion(name=audience.render_item_link(self.item), waiting=self.waiting)


@kind("not-suggested")
class NotSuggested(Message):
    """The reply to ``/ecos confirm`` for an item that is not suggested for ``plan``, as an outsider's never is."""

    failed: ClassVar[bool] = True

    item: IssueId
    plan: IssueId

    def render(self, audience: Audience) -> str:
        return TEXTS[audience.language].not_suggested(
            item=audience.render_item_without_backlink(self.item),
            plan=audience.render_item_without_backlink(self.plan),
            command=_render_work_command(self.item, self.plan, audience),
        )


def _render_work_command(item: IssueId, plan: IssueId, audience: Audience) -> str:
    """Return the command that makes ``item`` work of ``plan``, or "" if that would close a cycle or change nothing."""
    work = audience.work
    if item not in audience.state.items or is_work_of(item, plan, work) or is_work_of(plan, item, work):
        return ""
    return render_link_command(choose_work_link(item, plan, work), audience)


def _render_hint_on_related_item(link: Link, audience: Audience) -> Markdown:
    """Say that a plan does not count an item to which it merely relates, which `/ecos link #3` may have meant."""
    masters = audience.work.masters
    is_from_plan = link.relation is Relation.RELATES and link.source in masters and link.target not in masters
    command = _render_work_command(link.target, link.source, audience) if is_from_plan else ""
    return TEXTS[audience.language].not_counted(command=command) if command else Markdown()


def _list_passages_of_work(link: Link, state: State) -> list[Span]:
    """List the passages of a plan for which a person has made the work ``link``."""
    rows = PASSAGE_WORK.of(state).get(link.target, ()) if link.relation in _WORK_RELATIONS else ()
    return [row.passage for row in rows if row.item == link.source]


def _render_link_with_task(link: Link, audience: Audience) -> Markdown:
    """Render ``link``, and for the plan's own readers the task that it is for."""
    ends = render_link_sentence(link, audience)
    passages = _list_passages_of_work(link, audience.state)
    may_quote = audience.where is None or audience.where.id == link.target.repo
    task = read_passage(passages[-1], link.target, audience) if passages and may_quote else None
    return TEXTS[audience.language].for_task(ends=ends, task=task) if task else ends


def _render_hint_on_tasks(links: tuple[Link, ...], audience: Audience) -> Markdown:
    """Say how to tie new work to a task, if one of ``links`` is for none, and its plan has open tasks without work."""
    work = audience.work
    for link in links:
        if link.target not in work.masters or _list_passages_of_work(link, audience.state):
            continue
        entries = work.list_plan_work_entries(link.target)
        has_task = any(link.source in entry.items for entry in entries)
        if not has_task and any(entry.ticked is False and not entry.items for entry in entries):
            in_thread = audience.move_to_repo(link.target.repo)
            return TEXTS[audience.language].tie_to_task(
                item=audience.render_item_link(link.source), command=render_link_command(link, in_thread)
            )
    return Markdown()


def _render_undo_hints(links: tuple[Link, ...], audience: Audience) -> list[Markdown]:
    """Render how to remove each of ``links`` on the terminal. A thread has ``/ecos undo``."""
    say = TEXTS[audience.language]
    return [] if audience.where else [say.undo(command=render_unlink_command(link, audience)) for link in links]


def _render_suggested_link(link: Link, audience: Audience) -> Markdown:
    """Render a link that was not made. Its source gets no backlink."""
    return TEXTS[audience.language].suggested_link(
        item=audience.render_item_without_backlink(link.source), whole=audience.render_item_link(link.target)
    )


def render_cycle_notice(
    link: Link,
    state: State,
    is_visible: Callable[[IssueId], bool],
    render_name: Callable[[IssueId], Markdown],
    language: Language = Language.ENGLISH,
) -> Markdown:
    """Render a sentence, with a leading space, on the cycle that ``link`` closes through visible items.

    The result is empty if there is no such cycle.
    """
    record = state.links.get(link)
    steps = make_successor_function(state, link.relation)
    if link.relation not in ACYCLIC_RELATIONS or record is None or not record.is_confirmed:
        return Markdown()
    path = find_cycle_through_link(link, lambda item: filter(is_visible, steps(item)))
    if path is None:
        return Markdown()
    names = [render_name(item) for item in path[:MAX_NAMED_CYCLE_ITEMS]]
    if len(path) > MAX_NAMED_CYCLE_ITEMS:
        names += [Markdown("…"), render_name(link.source)]
    return Markdown(" ") + TEXTS[language].circle(names=Markdown(" → ").join(names))


def _render_unlink_confirmed(message: UnlinkConfirmed, audience: Audience) -> str:
    """Render which links were removed, which were not, and how to remove those."""
    say = TEXTS[audience.language]
    removed_links = tuple(link for link in message.links if link not in message.stays)
    lines: list[str] = []
    if removed_links:
        records = (audience.state.links.get(link) for link in removed_links)
        is_still_written = any(record is not None and record.proofs for record in records)
        lines.append(say.unlinked(ends=_render_link_list(removed_links, audience), still_written=is_still_written))
    lines += [
        say.stays(taken=link in message.links, **_build_native_link_arguments(link, audience)) for link in message.stays
    ]
    lines += [_render_link_stated_elsewhere(link, audience) for link in message.stated_elsewhere]
    if message.others:
        lines.append(say.wrong_direction())
        lines += [_render_unmatched_link(link, audience) for link in message.others]
    return "\n".join(lines)


def _render_link_stated_elsewhere(link: Link, audience: Audience) -> str:
    return TEXTS[audience.language].stated_elsewhere(
        ends=render_link_sentence(link, audience), undo=render_unlink_command(link, audience)
    )


def _render_unmatched_link(link: Link, audience: Audience) -> str:
    """Render the line on a link that ``/ecos unlink`` did not match, with how to remove it."""
    record = audience.state.links.get(link)
    say = TEXTS[audience.language]
    if record is not None and record.declaration is None and not record.active_proofs:
        return say.other_native(**_build_native_link_arguments(link, audience))
    return say.other(ends=render_link_sentence(link, audience), undo=render_unlink_command(link, audience))


def _build_native_link_arguments(link: Link, audience: Audience) -> dict[str, Markdown]:
    """Return the template arguments for a relation that somebody else made on GitHub, which no command removes."""
    return {
        "ends": render_link_sentence(link, audience),
        "native": render_native_relation(link, audience),
        "name": audience.render_item_link(link.source),
    }


def _render_link_list(links: tuple[Link, ...], audience: Audience) -> Markdown:
    return Markdown("; ").join(render_link_sentence(link, audience) for link in links)
