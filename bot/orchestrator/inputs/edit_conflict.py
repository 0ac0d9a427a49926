"""Finds a person's edit that a write of ecos has overwritten.

GitHub has no conditional write. So every edit of a body that ecos writes to is stored, with GitHub's time. An edit is
lost if it is the last one by a person, and a later write of ecos left an older text. It is restored only if the webhook
of that write also names it as the replaced text. That field alone proves nothing; but without it, a person may have
reverted to the older text in an edit whose webhook is late.
"""

from collections.abc import Iterator, Mapping
from operator import attrgetter

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, TextId, UserId
from bot.record.action import Restore
from bot.record.fact import ItemBodyTextSeen
from bot.record.inbound import Inbound, ItemChange, ItemSnapshot, ItemWritten
from bot.state.maintained_aspects import maintains_part_of_body
from bot.state.model import State
from bot.text.markdown.blocks import normalize_newlines

TextContents = Mapping[TextId, str]


def list_body_edits(inbound: Inbound, state: State, own_user: UserId) -> tuple[ItemBodyTextSeen, ...]:
    """Return the facts that record the edit of a body which ``inbound`` reports, if the edit must be stored.

    The first edit of an item is preceded by a fact for the body that was known before.
    """
    if not isinstance(inbound, ItemWritten):
        return ()
    if inbound.moved_from is not None:
        # ecos may take its section out of the body that was transferred
        return (ItemBodyTextSeen(inbound.item.id, inbound.item.body, inbound.item.updated_at),)
    if inbound.change is not ItemChange.EDITED:
        return ()
    if inbound.relayed:  # it counts as a person's edit right after the one that it is based on
        edited_at = Instant(inbound.item.updated_at + 1)
        return (ItemBodyTextSeen(inbound.item.id, inbound.item.body, edited_at, replaced=inbound.replaced),)
    item = inbound.item
    is_own_edit = inbound.source.sender.id == own_user
    known_item = state.items.get(item.id)
    has_stored_edits = item.id in state.body_edits
    is_maintained = has_stored_edits or maintains_part_of_body(item.id, state)
    if known_item is None or not (is_own_edit or (is_maintained and inbound.rewritten)):
        return ()
    edit = ItemBodyTextSeen(item.id, item.body, item.updated_at, is_own_edit, inbound.replaced if is_own_edit else None)
    if has_stored_edits:
        return (edit,)
    # if a webhook newer than this edit has shown that body already, the order of the two is unknown
    is_known_body_older = known_item.updated_at <= item.updated_at
    earlier_body = ItemBodyTextSeen(
        item.id, known_item.body, item.created_at if is_known_body_older else item.updated_at
    )
    return earlier_body, edit


def keep_first_body(known_item: ItemSnapshot, state: State) -> Iterator[ItemBodyTextSeen]:
    """Yield the fact that stores the known body before another replaces it, if ecos writes there and has stored none.

    Another event, such as a comment, may show an edit before the edit's own webhook arrives. A write of ecos may
    still rest on the body from before.
    """
    if known_item.id not in state.body_edits and maintains_part_of_body(known_item.id, state):
        yield ItemBodyTextSeen(known_item.id, known_item.body, known_item.created_at)


def list_texts_to_compare(inbound: Inbound, state: State, own_user: UserId) -> Iterator[TextId]:
    """Yield the texts that must be read to find out whether an edit was lost."""
    if not (new_edits := list_body_edits(inbound, state, own_user)):
        return
    item = new_edits[0].item
    text_ids = [text for edit in (*state.body_edits.get(item, ()), *new_edits) for text in (edit.text, edit.replaced)]
    text_ids += [text for restore in state.restored_edits.get(item, ()) for text in (restore.text, restore.over)]
    yield from (text for text in text_ids if text is not None)


class _BodyEdit(Record):
    """One edit of a body, together with the content of its texts."""

    seen: ItemBodyTextSeen
    words: str | None
    """The body after the edit. It is None if the text was erased, and then matches nothing."""
    replaced: str | None
    """The body that the edit replaced, or None if that is unknown or erased."""

    @property
    def at(self) -> Instant:
        """GitHub's time of the edit."""
        return self.seen.at


def find_lost_edits(inbound: Inbound, state: State, own_user: UserId, contents: TextContents) -> tuple[Restore, ...]:
    """Return the actions that restore people's overwritten edits, or mention them in the thread.

    The edit that ``inbound`` reports is considered together with the stored edits.
    """
    if not (new_edits := list_body_edits(inbound, state, own_user)):
        return ()
    item = new_edits[0].item
    edits = [
        _BodyEdit(
            body_seen,
            _get_normalized_content(body_seen.text, contents),
            body_seen.replaced and _get_normalized_content(body_seen.replaced, contents),
        )
        for body_seen in sorted((*state.body_edits.get(item, ()), *new_edits), key=attrgetter("at"))
    ]
    own_edits = [edit for edit in edits if edit.seen.ours and not edit.seen.planned]
    planned = [(edit.replaced, edit.words) for edit in edits if edit.seen.planned]
    if not own_edits or (own_edits[-1].replaced, own_edits[-1].words) in planned:
        return ()
    current_words = own_edits[-1].words
    last_write_time = own_edits[-1].at
    human_edits = [edit for edit in edits if not edit.seen.ours and edit.at <= last_write_time]
    if current_words is None or all(edit.words != current_words for edit in human_edits):
        return ()  # the edit that ecos read before it wrote is not known yet
    earlier_restores = state.restored_edits.get(item, ())
    deliberate_restores = _list_deliberate_restores(earlier_restores, contents)
    suspects = _drop_writes_of_line_edits(own_edits, edits)
    overwritten_edit = _find_overwritten_edit(current_words, human_edits, suspects, deliberate_restores)
    superseded_edit = (
        _find_superseded_lost_edit(human_edits, suspects, deliberate_restores) if overwritten_edit is None else None
    )
    restores = []
    if superseded_edit is not None:
        # ``over`` is its own text, so that it is never put back; the thread gets a notice unless the text is still
        # there
        restores.append(Restore(item, superseded_edit.seen.text, superseded_edit.seen.text))
    lost_edit = overwritten_edit or human_edits[-1]
    # An edit of lines is dated back, so its time does not say that it came before ecos's last known write.
    may_be_lost = overwritten_edit is not None or not lost_edit.seen.is_line_edit
    if may_be_lost and lost_edit.words not in (None, current_words):
        crossed = any(current_words == text for _, text in deliberate_restores)
        over = own_edits[-1].seen.text
        doubted = overwritten_edit is None
        edited_at = lost_edit.seen.at if doubted else None
        restores.append(Restore(item, lost_edit.seen.text, over, crossed, doubted, edited_at))
    return tuple(
        restore for restore in restores if not any(_is_same_restore(restore, decided) for decided in earlier_restores)
    )


def _drop_writes_of_line_edits(own_edits: list[_BodyEdit], edits: list[_BodyEdit]) -> list[_BodyEdit]:
    """Return ``own_edits`` without those that made an edit of lines and replaced just the text that it was meant for.

    Each edit of lines excuses one write. Another one with the same texts may have overwritten a person's revert.
    """
    unexplained = [*own_edits]
    for line_edit in (edit for edit in edits if edit.seen.is_line_edit):
        texts = line_edit.replaced, line_edit.words
        if write := next((write for write in unexplained if (write.replaced, write.words) == texts), None):
            unexplained.remove(write)
    return unexplained


def _find_overwritten_edit(
    current_words: str,
    human_edits: list[_BodyEdit],
    own_edits: list[_BodyEdit],
    deliberate_restores: list[tuple[str | None, str | None]],
) -> _BodyEdit | None:
    """Return the newest edit by a person, if a write of ecos reports replacing it and the body now differs from it.

    GitHub's times are in seconds, so several edits may tie for the newest. An edit that ecos replaced in
    order to restore another edit is ignored.
    """
    newest = [edit for edit in human_edits if edit.at == human_edits[-1].at]
    is_tied = any(edit.words == current_words for edit in newest)
    replaced_words = {
        write.replaced
        for write in own_edits
        if write.at >= newest[-1].at and not (is_tied and (write.replaced, write.words) in deliberate_restores)
    }
    # Restoring what a restore has just replaced on purpose would make ecos undo its own writes in a loop.
    replaced_words -= {over for over, text in deliberate_restores if is_tied and text == current_words}
    overwritten = [edit for edit in newest if edit.words != current_words and edit.words in replaced_words - {None}]
    return overwritten[-1] if overwritten else None


def _find_superseded_lost_edit(
    human_edits: list[_BodyEdit], own_edits: list[_BodyEdit], deliberate_restores: list[tuple[str | None, str | None]]
) -> _BodyEdit | None:
    """Return an edit that ecos overwrote with an older text, which somebody then edited before the first
    webhook came.
    """
    restored_words = {text for _, text in deliberate_restores}
    writes = [write for write in own_edits if (write.replaced, write.words) not in deliberate_restores]
    for position, edit in enumerate(human_edits[:-1]):
        older_words = {earlier.words for earlier in human_edits[:position]}
        words_not_lost = {None, *restored_words, *(later.words for later in human_edits[position + 1 :])}
        if edit.words not in words_not_lost and any(
            write.at >= edit.at and write.replaced == edit.words != write.words and write.words in older_words
            for write in writes
        ):
            return edit
    return None


def _list_deliberate_restores(
    restores: tuple[Restore, ...], contents: TextContents
) -> list[tuple[str | None, str | None]]:
    """Return the restores that ecos made on purpose, each as a pair of the body before and the body after."""
    return [
        (_get_normalized_content(restore.over, contents), _get_normalized_content(restore.text, contents))
        for restore in restores
        if not restore.doubted
    ]


def _is_same_restore(candidate: Restore, decided: Restore) -> bool:
    """Return whether the restore ``candidate`` repeats the earlier restore ``decided``.

    For a doubted restore, the thread gets one notice for each edit.
    """
    if (candidate.text, candidate.doubted) != (decided.text, decided.doubted):
        return False
    if candidate.doubted:
        return decided.edited_at in (None, candidate.edited_at)
    return candidate.over == decided.over


def is_latest_human_text(restore: Restore, state: State) -> bool:
    """Return whether ``restore.text`` is still the last text that a person wrote in the item's body."""
    human_edits = [edit for edit in state.body_edits.get(restore.item, ()) if not edit.ours]
    return bool(human_edits) and human_edits[-1].text == restore.text


def is_superseded(restore: Restore, state: State) -> bool:
    """Tell whether a person edited the body in a later second than the edit that ``restore`` would put back."""
    human_edits = [edit for edit in state.body_edits.get(restore.item, ()) if not edit.ours]
    times = [edit.at for edit in human_edits if edit.text == restore.text]
    return bool(times) and human_edits[-1].at > times[-1]


def _get_normalized_content(text: TextId | None, contents: TextContents) -> str | None:
    """Return the content of ``text`` with normalized line ends, or None if it was erased. No text counts as empty."""
    if text is None:
        return ""
    return normalize_newlines(contents[text]) if text in contents else None
