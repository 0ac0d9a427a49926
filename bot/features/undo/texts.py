"""The replies when nothing was taken back."""

from collections import Counter
from collections.abc import Iterator
from typing import ClassVar

from bot.orchestrator.say.audience import Audience, MessageRenderer, other_end
from bot.orchestrator.say.reversal import Act
from bot.orchestrator.say.wording import listed, sentence, unlinking
from bot.record.kind import kind
from bot.record.message import Message
from bot.text.templates import Markdown, Texts
from bot.vocabulary import IssueId


@kind("nothing-undone")
class NothingUndone(Message):
    """``late``: what was meant, if it is too old. ``others``: what can be taken back at ``item`` instead."""

    failed: ClassVar[bool] = True

    item: IssueId
    late: Act | None = None
    others: tuple[Act, ...] = ()


TEXTS = Texts(__file__)


def _nothing(message: NothingUndone, audience: Audience) -> str:
    say = TEXTS[audience.language]
    if message.late is not None:
        link = message.late.link
        return say.late(by_hand=unlinking(link, audience) if link else "", what=message.late.what)
    if message.others:
        rows = [*_choices(message.others, message.item, audience)]
        return say.others(rows=[*map(Markdown, listed(rows, audience))])
    return say.nothing()


def _choices(acts: tuple[Act, ...], item: IssueId, audience: Audience) -> Iterator[Markdown]:
    """The command for each of ``acts``, and what it is about. The other item is named only where it is needed."""
    say, count = TEXTS[audience.language], Counter(act.what for act in acts)
    for act in acts:
        command = f"/ecos undo {act.what}"
        if act.link is not None and count[act.what] > 1:
            command += f" {audience.short(other_end(act.link, item))}"
        yield say.choice(command=command, link=sentence(act.link, audience) if act.link else "")


WORDINGS = (MessageRenderer(NothingUndone, _nothing),)
