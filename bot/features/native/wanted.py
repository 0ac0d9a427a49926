"""Which links GitHub should show as sub-issues and dependencies, and which relations there to remove.

Pure. Only links that people with the right stated in words are mirrored, between two issues of one owner, and only if
the readers of each end may know of the other. GitHub has no "A or B". A new relation notifies people, so none is made
between closed issues. ecos removes only what it made itself.
"""

from collections.abc import Callable
from dataclasses import replace

from bot.features.native.facts import Mirror, MirrorEnded
from bot.features.native.relation import link_of
from bot.github.writes.task import Performed, Task
from bot.orchestrator.inputs.adoption import is_adopted
from bot.orchestrator.say.audience import Audience
from bot.record.detail import Details
from bot.record.link import Link, MirrorEnd
from bot.state import places
from bot.state.cycles import SuccessorFunction, closes_cycle, make_successor_function
from bot.state.model import Repository, State
from bot.state.native import MIRRORED_RELATIONS, NO_NATIVE_RELATION
from bot.state.visibility import may_readers_know
from bot.vocabulary import IssueId, ItemKind, ItemState, Relation
from bot.work.status import build_work_for_readers

_SETTLED = {MirrorEnd.MADE, MirrorEnd.THEIRS}


def due(link: Link, state: State) -> bool:
    """Whether something must be done about ``link`` on GitHub. A link that could not be mirrored stays due, unless it
    waits for a free slot.
    """
    record = state.links.get(link)
    if record is None or record.native.by is not None or _homes(link, state) is None:
        return False
    if wanted(link, state):
        return record.native.end not in {*_SETTLED, MirrorEnd.FULL}
    return record.native.is_made_by_ecos


def reverses(link: Link, before: State, after: State) -> bool:
    """Whether a write that was due, and may be running, must be undone. The state shows it only after its receipt."""
    return (
        due(link, before)
        and _homes(link, after) is not None
        and wanted(link, before) is not wanted(link, after)
    )


def wanted(link: Link, state: State) -> bool:
    """Whether GitHub should show ``link``."""
    ends = (link.source.repo, link.target.repo)
    return all(is_adopted(repo, state) for repo in ends) and _fit(link, state)


def would(link: Link, state: State) -> bool:
    """Whether ecos would make the relation for ``link`` if it were adopted at both ends: it is missing and possible."""
    if not _fit(link, state) or _has_parent(link, state):
        return False
    native = state.links[link].native
    return native.by is None and not closes_cycle(link, _steps(link, state))


def _has_parent(link: Link, state: State) -> bool:
    """Whether a person has made the source a sub-issue of any issue: there is only one parent, and it stays."""
    seen = _seen(link, state)
    return any(
        one.relation is link.relation is Relation.PART_OF
        and one.source == link.source
        and state.links[one].native.by is not None
        and seen(one.target)
        for one in state.links_of.get(link.source, ())
    )


def _fit(link: Link, state: State) -> bool:
    """Whether GitHub can show ``link``, and its readers may see it."""
    record = state.links.get(link)
    homes = _homes(link, state)
    if (
        link.relation not in MIRRORED_RELATIONS
        or record is None
        or homes is None
        or not record.is_confirmed_by_text_or_command
    ):
        return False
    first, second = (home.snapshot for home in homes)
    return (
        first.owner == second.owner
        and not record.is_alternative
        and (record.native.is_made_by_ecos or not _is_closed(link, state))
        and may_readers_know(state, first.id, second.id)
        and may_readers_know(state, second.id, first.id)
        and not any(_is_pull_request(end, state) for end in (link.source, link.target))
        and not _waits_for_its_whole(link, state)
    )


def _is_closed(link: Link, state: State) -> bool:
    """Whether both ends are closed. An end that is not known yet counts like the other one."""
    known = [state.items[end] for end in (link.source, link.target) if end in state.items]
    return bool(known) and all(one.state is not ItemState.OPEN for one in known)


def _waits_for_its_whole(link: Link, state: State) -> bool:
    if link.relation is not Relation.DEPENDS_ON:
        return False
    return link.target in build_work_for_readers(state, link.source.repo).find_ancestors(
        link.source
    )


def worded(task: Task, action: Mirror, audience: Audience) -> Task:
    """``task`` with whether the relation should exist, and the target's repository."""
    target = audience.state.repositories.get(action.link.target.repo)
    name = target.snapshot.name if target else None
    return replace(task, other=name, present=wanted(action.link, audience.state))


def nothing_to_do(task: Task, state: State) -> Performed | None:
    """The receipt of a mirror that needs no call: the relation is as it should be, or it cannot be made."""
    link = link_of(task)
    done = Performed(status=0, as_of=task.as_of, already=True)
    record = state.links.get(link)
    unsure = task.tries.uncertain
    if record is not None and record.native.by is not None:
        return done
    if not task.present:
        ours = record is not None and record.native.is_made_by_ecos
        return None if ours or unsure else done
    assert record is not None, "what is not kept is not wanted"
    if record.native.end in _SETTLED and not unsure:
        return done
    if unsure:
        return None
    if closes_cycle(link, _steps(link, state)):
        return replace(done, details=Details(MirrorEnded(MirrorEnd.CIRCLE)))
    # A link that waited for a slot is tried without this check, since a slot has become free.
    if record.native.end is not MirrorEnd.FULL and _is_full(link, state):
        return replace(done, details=Details(MirrorEnded(MirrorEnd.FULL)))
    return None


def _is_full(link: Link, state: State) -> bool:
    """Whether GitHub has no free slot for ``link``: by ecos's count, or because GitHub said so before.

    For dependencies only the count decides, since GitHub's answer may have been about the other end.
    """
    if any(
        places.count_free_slots(link, end, state) == 0 for end in places.list_limited_ends(link)
    ):
        return True
    waiting = places.find_links_waiting_for_slot(link, link.target, state)
    return link.relation is Relation.PART_OF and any(
        wanted(one, state) and not _has_parent(one, state) for one in waiting
    )


def grounds(action: Mirror, state: State) -> tuple[object, ...]:
    """What a refusal may depend on besides both ends."""
    link = action.link
    return _stamp(link, state), _beside(link, state), _is_unexplained(link, state)


def _is_unexplained(link: Link, state: State) -> bool:
    """Whether an older ecos stored a refusal without GitHub's message. It may have been a temporary one."""
    native = state.links[link].native if link in state.links else NO_NATIVE_RELATION
    return native.end is MirrorEnd.REFUSED and not native.refusal


def _stamp(link: Link, state: State) -> object:
    """The words and commands that state ``link``: if somebody states it again, it is tried again."""
    record = state.links.get(link)
    return record and (
        record.declaration,
        record.vouched,
        [one.words.text for one in record.active_proofs],
    )


def _beside(link: Link, state: State) -> object:
    """GitHub's other relations of this kind at both ends, existing or removed. They matter since it allows one parent,
    8 levels and no cycles. Relations with the same target do not.
    """
    if _homes(link, state) is None:
        return None
    seen = _seen(link, state)
    every = {*state.links_of.get(link.source, ()), *state.links_of.get(link.target, ())} - {link}
    known = ((one, state.links[one].native) for one in sorted(every))
    return [
        (one, native.heard_at, native.by is not None or native.is_made_by_ecos)
        for one, native in known
        if one.relation is link.relation
        and one.target != link.target
        and (native.heard_at or native.is_made_by_ecos)
        and seen(one.source)
        and seen(one.target)
    ]


def _steps(link: Link, state: State) -> SuccessorFunction:
    """The links of this relation as a step function, through visible items only."""
    steps = make_successor_function(state, link.relation)
    seen = _seen(link, state)
    return lambda item: filter(seen, steps(item))


def _seen(link: Link, state: State) -> Callable[[IssueId], bool]:
    """A test for whether the readers of both ends may know an item: hidden ones must not affect the result."""

    def seen(item: IssueId) -> bool:
        return all(
            may_readers_know(state, item.repo, end.repo) for end in (link.source, link.target)
        )

    return seen


def _homes(link: Link, state: State) -> tuple[Repository, Repository] | None:
    """Both repositories, if ecos may write in both."""
    found = (state.repositories.get(end.repo) for end in (link.source, link.target))
    homes = tuple(
        home
        for home in found
        if home is not None and home.installation is not None
        if not home.snapshot.archived and not home.is_out_of_reach
    )
    return (homes[0], homes[1]) if len(homes) == 2 else None


def _is_pull_request(item: IssueId, state: State) -> bool:
    """GitHub has no such relations for pull requests. Unknown items are tried as issues, and may be refused."""
    known = state.items.get(item)
    return known is not None and known.kind is ItemKind.PULL_REQUEST
