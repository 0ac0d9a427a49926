"""Finds a person's edit that a write of ecos has overwritten.

GitHub has no conditional write. So every edit of a body that ecos writes to is stored, with GitHub's time. An edit is
lost if it is the last one by a person, and a later write of ecos left an older text. It is restored only if the webhook
of that write also names it as the replaced text. That field alone proves nothing; but without it, a person may have
reverted to the older text in an edit whose webhook is late.
"""

from collections.abc import Iterator, Mapping
from operator import attrgetter

from bot.frozen import dataclass
from bot.record.action import Restore
from bot.record.fact import BodySeen
from bot.record.inbound import Inbound, ItemChange, ItemWritten
from bot.state.kept import maintains_part_of_body
from bot.state.model import State
from bot.text.markdown.blocks import with_plain_ends
from bot.vocabulary import Instant, TextId, UserId

Contents = Mapping[TextId, str]


def seen(inbound: Inbound, known: State, me: UserId) -> tuple[BodySeen, ...]:
    """The edit that ``inbound`` reports. The first edit of an item is preceded by the body known before."""
    if not isinstance(inbound, ItemWritten):
        return ()
    if inbound.moved_from is not None:
        # ecos may take its section out of the body that was transferred
        return (BodySeen(inbound.item.id, inbound.item.body, inbound.item.updated_at),)
    if inbound.change is not ItemChange.EDITED:
        return ()
    if inbound.relayed:  # it counts as a person's edit right after the one that it is based on
        return (BodySeen(inbound.item.id, inbound.item.body, Instant(inbound.item.updated_at + 1)),)
    item = inbound.item
    ours = inbound.source.sender.id == me
    before = known.items.get(item.id)
    noted = item.id in known.bodies
    written = noted or maintains_part_of_body(item.id, known)
    if before is None or not (ours or (written and inbound.rewritten)):
        return ()
    edit = BodySeen(item.id, item.body, item.updated_at, ours, inbound.replaced if ours else None)
    if noted:
        return (edit,)
    # if a webhook newer than this edit has shown that body already, the order of the two is unknown
    older = before.updated_at <= item.updated_at
    first = BodySeen(item.id, before.body, item.created_at if older else item.updated_at)
    return first, edit


def texts(inbound: Inbound, known: State, me: UserId) -> Iterator[TextId]:
    """The texts that must be read to find out whether an edit was lost."""
    if not (news := seen(inbound, known, me)):
        return
    item = news[0].item
    named = [
        text for one in (*known.bodies.get(item, ()), *news) for text in (one.text, one.replaced)
    ]
    named += [text for one in known.restores.get(item, ()) for text in (one.text, one.over)]
    yield from (text for text in named if text is not None)


@dataclass(frozen=True, slots=True)
class _Edit:
    """An edit with its words; ``None`` for erased ones, which match nothing."""

    seen: BodySeen
    words: str | None
    replaced: str | None

    @property
    def at(self) -> Instant:
        return self.seen.at


def lost(inbound: Inbound, known: State, me: UserId, contents: Contents) -> tuple[Restore, ...]:
    """The edits to put back, or to mention in the thread, once ``inbound`` is known too."""
    if not (news := seen(inbound, known, me)):
        return ()
    item = news[0].item
    edits = [
        _Edit(one, _words(one.text, contents), one.replaced and _words(one.replaced, contents))
        for one in sorted((*known.bodies.get(item, ()), *news), key=attrgetter("at"))
    ]
    ours = [one for one in edits if one.seen.ours and not one.seen.planned]
    planned = [(one.replaced, one.words) for one in edits if one.seen.planned]
    if not ours or (ours[-1].replaced, ours[-1].words) in planned:
        return ()
    stands = ours[-1].words
    at = ours[-1].at
    people = [one for one in edits if not one.seen.ours and one.at <= at]
    if stands is None or all(one.words != stands for one in people):
        return ()  # the edit that ecos read before it wrote is not known yet
    before = known.restores.get(item, ())
    put = _meant(before, contents)
    found = _replaced(stands, people, ours, put)
    passed = _passed_over(people, ours, put) if found is None else None
    wanted = []
    if passed is not None:
        # ``over`` is its own text, so that it is never put back; the thread gets a notice unless the text is still
        # there
        wanted.append(Restore(item, passed.seen.text, passed.seen.text))
    gone = found or people[-1]
    if gone.words not in (None, stands):
        crossed = any(stands == text for _, text in put)
        over = ours[-1].seen.text
        wanted.append(Restore(item, gone.seen.text, over, crossed, doubted=found is None))
    return tuple(one for one in wanted if not any(_same(one, decided) for decided in before))


def _replaced(
    stands: str, people: list[_Edit], ours: list[_Edit], put: list[tuple[str | None, str | None]]
) -> _Edit | None:
    """The newest edit by ``people``, if a write of ecos reports replacing it and the body now differs.

    GitHub's times are in seconds, so there may be ties. An edit that ecos replaced to restore another is ignored.
    """
    newest = [one for one in people if one.at == people[-1].at]
    tied = any(one.words == stands for one in newest)
    edits = {
        one.replaced
        for one in ours
        if one.at >= newest[-1].at and not (tied and (one.replaced, one.words) in put)
    }
    # Restoring what a restore has just replaced on purpose would make ecos undo its own writes in a loop.
    edits -= {over for over, text in put if tied and text == stands}
    found = [one for one in newest if one.words != stands and one.words in edits - {None}]
    return found[-1] if found else None


def _passed_over(
    people: list[_Edit], ours: list[_Edit], put: list[tuple[str | None, str | None]]
) -> _Edit | None:
    """An edit that ecos overwrote with an older text, which somebody then edited before the first webhook came."""
    kept = {text for _, text in put}
    writes = [one for one in ours if (one.replaced, one.words) not in put]
    for nth, edit in enumerate(people[:-1]):
        older = {one.words for one in people[:nth]}
        again = {None, *kept, *(one.words for one in people[nth + 1 :])}
        if edit.words not in again and any(
            one.at >= edit.at and one.replaced == edit.words != one.words and one.words in older
            for one in writes
        ):
            return edit
    return None


def _meant(
    restores: tuple[Restore, ...], contents: Contents
) -> list[tuple[str | None, str | None]]:
    """The restores that ecos made on purpose, as the words before and after."""
    return [
        (_words(one.over, contents), _words(one.text, contents))
        for one in restores
        if not one.doubted
    ]


def _same(wanted: Restore, decided: Restore) -> bool:
    """Whether ``wanted`` repeats ``decided``. For a doubted restore, the thread gets one notice for each edit."""
    if (wanted.text, wanted.doubted) != (decided.text, decided.doubted):
        return False
    return wanted.doubted or wanted.over == decided.over


def stands(restore: Restore, state: State) -> bool:
    """Whether ``restore.text`` is still the last text that a person wrote there."""
    people = [one for one in state.bodies.get(restore.item, ()) if not one.is_made_by_ecos]
    return bool(people) and people[-1].text == restore.text


def is_superseded(restore: Restore, state: State) -> bool:
    """Tell whether a person edited the body in a later second than the edit that ``restore`` would put back."""
    people = [edit for edit in state.bodies.get(restore.item, ()) if not edit.ours]
    times = [edit.at for edit in people if edit.text == restore.text]
    return bool(times) and people[-1].at > times[-1]


def _words(text: TextId | None, contents: Contents) -> str | None:
    """The text with normalized line ends; ``None`` if it was erased."""
    if text is None:
        return ""
    return with_plain_ends(contents[text]) if text in contents else None
