"""The messages about splits, and their words."""

from collections.abc import Iterator
from typing import ClassVar

from bot.crews.proposal import BODY_LIMIT, MOST_DEPENDENCIES, MOST_ISSUES, TITLE_LIMIT
from bot.features.drafts.split.comment import field_names
from bot.features.drafts.split.facts import SPLITS, Part
from bot.frozen import dataclass
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.record.kind import kind
from bot.record.link import Link
from bot.record.message import Message
from bot.record.text import Span
from bot.text.escape import quoted
from bot.text.templates import Markdown, Texts
from bot.vocabulary import DraftId, IssueId

TEXTS = Texts(__file__)


@dataclass(frozen=True, slots=True)
class Mistake:
    """``what``: an entry of the macro ``problem``. ``key``: the issue's, if it has one. ``words``: the wrong value."""

    key: str
    what: str
    item: IssueId | None = None
    words: Span | None = None


@kind("split-refused")
class SplitRefused(Message):
    """The proposal stays open."""

    failed: ClassVar[bool] = True

    draft: DraftId
    mistakes: tuple[Mistake, ...]


@kind("split-not-begun")
class SplitNotBegun(Message):
    """The item is no open issue."""

    failed: ClassVar[bool] = True


@kind("split-wish-needs-model")
class WishNeedsModel(Message):
    """No model could read the words after the command. An open proposal stays."""

    failed: ClassVar[bool] = True


@kind("split-undoing")
class SplitUndoing(Message):
    """``filed``: the issues of the split of ``item`` so far."""

    draft: DraftId
    item: IssueId
    filed: tuple[IssueId, ...]
    only_links: bool = False


@kind("split-reported")
class SplitReported(Message):
    """What became of each part. ``untracked``: the plan is no master issue.

    ``links``: the dependencies between existing issues that were linked, or unlinked if it is ``undone``.
    """

    waits: ClassVar[bool] = True

    draft: DraftId
    parts: tuple[Part, ...]
    undone: bool = False
    untracked: bool = False
    links: tuple[Link, ...] = ()


def problem(
    key: str, what: str, item: IssueId | None, audience: Audience, words: Span | None = None
) -> Markdown:
    text = audience.words(words.text) if words else None
    return TEXTS[audience.language].problem(
        key=key,
        what=what,
        name=audience.render_item_link(item) if item else "",
        said=Markdown(quoted(text[words.start : words.end])) if words and text else "",
        fields=field_names(audience.language),
        most=MOST_DEPENDENCIES if what == "too-many-dependencies" else MOST_ISSUES,
        title=TITLE_LIMIT,
        body=BODY_LIMIT,
    )


def _refused(message: SplitRefused, audience: Audience) -> str:
    rows = [problem(one.key, one.what, one.item, audience, one.words) for one in message.mistakes]
    return TEXTS[audience.language].refused(draft=message.draft, rows=rows)


def _undoing(message: SplitUndoing, audience: Audience) -> str:
    names = Markdown(", ").join(map(audience.render_item_link, message.filed))
    return TEXTS[audience.language].undoing(
        draft=message.draft,
        names=names,
        name=audience.render_item_link(message.item),
        only_links=message.only_links,
    )


def _reported(message: SplitReported, audience: Audience) -> str:
    say = TEXTS[audience.language]
    filed = {one.key for one in message.parts if one.item}
    rows: list[Markdown] = []
    for part in message.parts:
        name = audience.render_item_link(part.item) if part.item else ""
        if message.undone:
            if name:
                rows.append(say.undone_part(name=name, closed=part.closed))
        elif name:
            rows.append(say.filed_part(key=part.key, name=name, unticked=", ".join(part.unticked)))
        else:
            rows.append(say.unfiled_part(key=part.key, waits=not filed.issuperset(part.after)))
    for link in message.links:
        if audience.can_see_item(link.source) and audience.can_see_item(link.target):
            waiting = audience.render_item_link(link.source)
            blocker = audience.render_item_link(link.target)
            rows.append(say.linked(waiting=waiting, blocker=blocker, undone=message.undone))
    return say.reported(
        draft=message.draft,
        rows=rows,
        undone=message.undone,
        any=bool(filed),
        links=bool(message.links),
        untracked=message.untracked,
    )


def reasons(item: IssueId, audience: Audience) -> Iterator[str]:
    """The last split of ``item``, and the split that it comes from."""
    say = TEXTS[audience.language]
    splits = SPLITS.of(audience.state)
    if (split := splits.get(item)) is not None:
        yield say.was_split(
            draft=split.draft,
            login=split.by.login,
            undone=split.undone.login if split.undone else "",
        )
    for plan in sorted(one for one in audience.work.find_parents(item) if one in splits):
        if any(part.item == item for part in splits[plan].parts):
            split = splits[plan]
            yield say.from_split(
                name=audience.render_item_link(plan), draft=split.draft, login=split.by.login
            )


WORDINGS = (
    MessageRenderer(SplitRefused, _refused),
    MessageRenderer(SplitNotBegun, lambda _, audience: TEXTS[audience.language].not_begun()),
    MessageRenderer(
        WishNeedsModel, lambda _, audience: TEXTS[audience.language].wish_needs_model()
    ),
    MessageRenderer(SplitUndoing, _undoing),
    MessageRenderer(SplitReported, _reported),
)
