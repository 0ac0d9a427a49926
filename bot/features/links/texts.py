"""The replies to the commands about links."""

from collections.abc import Callable
from typing import ClassVar

from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.orchestrator.say.wording import (
    render_link_command,
    render_link_sentence,
    render_native_relation,
    render_unlink_command,
)
from bot.record.kind import kind
from bot.record.link import Link
from bot.record.message import Message
from bot.state.cycles import ACYCLIC_RELATIONS, find_cycle_through_link, make_successor_function
from bot.state.model import State
from bot.text.templates import Markdown, Texts
from bot.vocabulary import IssueId, Language, Relation

TEXTS = Texts(__file__)

LONGEST_CYCLE = 12
"""The most items of a cycle that are named."""


@kind("link-confirmed")
class LinkConfirmed(Message):
    """``news`` is false if the two were linked already."""

    link: Link
    news: bool = True


@kind("unlink-confirmed")
class UnlinkConfirmed(Message):
    """``links`` were removed. ``stays``: links that were meant, but that somebody else made on GitHub itself.

    ``others``: if none was meant, all links between the two items.
    """

    links: tuple[Link, ...]
    stays: tuple[Link, ...] = ()
    others: tuple[Link, ...] = ()


@kind("link-stated-elsewhere")
class LinkStatedElsewhere(Message):
    """``/ecos undo`` leaves ``link``, since another thread states it too."""

    failed: ClassVar[bool] = True

    link: Link


@kind("link-again")
class LinkAgain(Message):
    """``/ecos undo`` after ``/ecos unlink``: how to state ``links`` again."""

    failed: ClassVar[bool] = True

    links: tuple[Link, ...]


@kind("parent-refused")
class ParentRefused(Message):
    """``link`` was not made, since it would make a pull request the parent of an issue."""

    failed: ClassVar[bool] = True

    link: Link


@kind("mentions-confirmed")
class MentionsConfirmed(Message):
    links: tuple[Link, ...]


def _linked(message: LinkConfirmed, audience: Audience) -> str:
    link = message.link
    say = TEXTS[audience.language]
    ends = render_link_sentence(link, audience)
    cycle = cycle_notice(
        link, audience.state, audience.can_see_item, audience.render_item_link, audience.language
    )
    if not message.news:
        return say.already_linked(ends=ends, circle=cycle)
    undo = (
        render_unlink_command(link, audience) if audience.where is None else ""
    )  # a thread has `/ecos undo`
    return say.linked(ends=ends, undo=undo, circle=cycle)


def cycle_notice(
    link: Link,
    state: State,
    sees: Callable[[IssueId], bool],
    name: Callable[[IssueId], Markdown],
    language: Language = Language.ENGLISH,
) -> Markdown:
    """The sentence on the cycle that ``link`` closes through visible items, after a space; or nothing."""
    record = state.links.get(link)
    steps = make_successor_function(state, link.relation)
    if link.relation not in ACYCLIC_RELATIONS or record is None or not record.is_confirmed:
        return Markdown()
    path = find_cycle_through_link(link, lambda item: filter(sees, steps(item)))
    if path is None:
        return Markdown()
    names = [name(item) for item in path[:LONGEST_CYCLE]]
    if len(path) > LONGEST_CYCLE:
        names += [Markdown("…"), name(link.source)]
    return Markdown(" ") + TEXTS[language].circle(names=Markdown(" → ").join(names))


def _unlinked(message: UnlinkConfirmed, audience: Audience) -> str:
    """What was removed, what was not, and how to remove that."""
    say = TEXTS[audience.language]
    gone = tuple(link for link in message.links if link not in message.stays)
    lines: list[str] = []
    if gone:
        known = (audience.state.links.get(link) for link in gone)
        written = any(record is not None and record.proofs for record in known)
        lines.append(say.unlinked(ends=_sentences(gone, audience), still_written=written))
    lines += [
        say.stays(taken=link in message.links, **_made_on_github(link, audience))
        for link in message.stays
    ]
    if message.others:
        lines.append(say.wrong_direction())
        lines += [_other(link, audience) for link in message.others]
    return "\n".join(lines)


def _other(link: Link, audience: Audience) -> str:
    record = audience.state.links.get(link)
    say = TEXTS[audience.language]
    if record is not None and record.declaration is None and not record.active_proofs:
        return say.other_native(**_made_on_github(link, audience))
    return say.other(
        ends=render_link_sentence(link, audience), undo=render_unlink_command(link, audience)
    )


def _made_on_github(link: Link, audience: Audience) -> dict[str, Markdown]:
    """What the reply says about a relation that somebody else made on GitHub, which no command removes."""
    return {
        "ends": render_link_sentence(link, audience),
        "native": render_native_relation(link, audience),
        "name": audience.render_item_link(link.source),
    }


def _sentences(links: tuple[Link, ...], audience: Audience) -> Markdown:
    return Markdown("; ").join(render_link_sentence(link, audience) for link in links)


def _render_refused_parent(message: ParentRefused, audience: Audience) -> str:
    instead = Link(message.link.target, Relation.IMPLEMENTS, message.link.source)
    return TEXTS[audience.language].parent_refused(command=render_link_command(instead, audience))


WORDINGS = (
    MessageRenderer(ParentRefused, _render_refused_parent),
    MessageRenderer(LinkConfirmed, _linked),
    MessageRenderer(UnlinkConfirmed, _unlinked),
    MessageRenderer(
        LinkStatedElsewhere,
        lambda message, audience: TEXTS[audience.language].stated_elsewhere(
            ends=render_link_sentence(message.link, audience),
            undo=render_unlink_command(message.link, audience),
        ),
    ),
    MessageRenderer(
        LinkAgain,
        lambda message, audience: TEXTS[audience.language].link_again(
            rows=[render_link_command(link, audience) for link in message.links]
        ),
    ),
    MessageRenderer(
        MentionsConfirmed,
        lambda message, audience: TEXTS[audience.language].confirmed(
            ends=_sentences(message.links, audience)
        ),
    ),
)
