"""Pure rules for which links GitHub should show as sub-issues and dependencies, and which relations to remove there.

A link is mirrored only if people with the necessary right stated it in words, it joins two issues of one
owner, and the readers of each end may know of the other. GitHub cannot express "A or B". A new relation
notifies people, so none is made between closed issues. ecos removes only what it made itself.
"""

from collections.abc import Callable
from copy import replace

from bot.basics.vocabulary import IssueId, ItemKind, ItemState, Relation
from bot.features.plans.native.facts import MirrorEnded, MirrorLink
from bot.features.plans.native.relation import get_mirrored_link
from bot.github.writes.task import WritePerformed, WriteTask
from bot.orchestrator.inputs.adoption import is_adopted
from bot.orchestrator.say.audience import Audience
from bot.record.detail import Details
from bot.record.link import Link, MirrorEnd
from bot.state import relation_limits
from bot.state.cycles import SuccessorFunction, closes_cycle, make_successor_function
from bot.state.feature_tables.batches import BATCH_ISSUES
from bot.state.model import Repository, State
from bot.state.native_relations import MIRRORED_RELATIONS, NO_NATIVE_RELATION
from bot.state.visibility import may_readers_know
from bot.work.status import build_work_for_readers

_MIRRORED_RESULTS = {MirrorEnd.MADE, MirrorEnd.THEIRS}
"""The results of a mirror action after which the relation exists on GitHub."""


def is_mirror_due(link: Link, state: State) -> bool:
    """Return whether ecos has to create or remove the native relation for ``link``.

    A link that could not be mirrored stays due, unless it waits for a free slot.
    """
    record = state.links.get(link)
    if record is None or record.native.by is not None or _find_writable_repositories(link, state) is None:
        return False
    if should_mirror(link, state):
        return record.native.end not in {*_MIRRORED_RESULTS, MirrorEnd.FULL}
    return record.native.is_made_by_ecos


def must_reverse_pending_write(link: Link, before: State, after: State) -> bool:
    """Return whether a write that was due for ``link``, and may be running, must be undone after a change of the state.

    The state shows the effect of such a write only after its receipt.
    """
    return (
        is_mirror_due(link, before)
        and _find_writable_repositories(link, after) is not None
        and should_mirror(link, before) is not should_mirror(link, after)
    )


def should_mirror(link: Link, state: State) -> bool:
    """Return whether GitHub should show ``link`` as a native relation."""
    repos = (link.source.repo, link.target.repo)
    return all(is_adopted(repo, state) for repo in repos) and _can_mirror(link, state)


def would_mirror_if_adopted(link: Link, state: State) -> bool:
    """Return whether ecos would create the relation for ``link`` if it were adopted at both ends.

    That is so if the relation is missing and possible.
    """
    if not _can_mirror(link, state) or _has_parent_set_by_person(link, state):
        return False
    native = state.links[link].native
    return native.by is None and not closes_cycle(link, _make_successor_function(link, state))


def _has_parent_set_by_person(link: Link, state: State) -> bool:
    """Return whether ``link`` is a part-of link whose source a person has made a sub-issue of any issue.

    An issue has only one parent, and ecos does not replace it.
    """
    is_visible = _make_visibility_test(link, state)
    return any(
        other_link.relation is link.relation is Relation.PART_OF
        and other_link.source == link.source
        and state.links[other_link].native.by is not None
        and is_visible(other_link.target)
        for other_link in state.links_of.get(link.source, ())
    )


def _can_mirror(link: Link, state: State) -> bool:
    """Return whether GitHub can show ``link`` as a native relation, and the readers of both ends may see it."""
    record = state.links.get(link)
    repositories = _find_writable_repositories(link, state)
    if (
        link.relation not in MIRRORED_RELATIONS
        or record is None
        or repositories is None
        or not record.is_confirmed_by_text_or_command
    ):
        return False
    first, second = (repository.snapshot for repository in repositories)
    return (
        first.owner == second.owner
        and not record.is_alternative
        # A batch may have more issues than a parent can, and each relation is one more write.
        and not (link.relation is Relation.PART_OF and link.source in BATCH_ISSUES.of(state))
        and (record.native.is_made_by_ecos or not _are_both_ends_closed(link, state))
        and may_readers_know(state, first.id, second.id)
        and may_readers_know(state, second.id, first.id)
        and not any(_is_pull_request(end, state) for end in (link.source, link.target))
        and not _depends_on_own_ancestor(link, state)
    )


def _are_both_ends_closed(link: Link, state: State) -> bool:
    """Return whether both ends of ``link`` are closed. An end that is not known yet counts like the other one."""
    known_items = [state.items[end] for end in (link.source, link.target) if end in state.items]
    return bool(known_items) and all(item.state is not ItemState.OPEN for item in known_items)


def _depends_on_own_ancestor(link: Link, state: State) -> bool:
    """Return whether ``link`` makes an item depend on an item that it is part of, directly or indirectly."""
    if link.relation is not Relation.DEPENDS_ON:
        return False
    return link.target in build_work_for_readers(state, link.source.repo).find_ancestors(link.source)


def prepare_mirror_task(task: WriteTask, action: MirrorLink, audience: Audience) -> WriteTask:
    """Return ``task`` completed with whether the relation should exist, and with the name of the target's
    repository.
    """
    target = audience.state.repositories.get(action.link.target.repo)
    name = target.snapshot.name if target else None
    return replace(task, other=name, present=should_mirror(action.link, audience.state))


def build_receipt_without_call(task: WriteTask, state: State) -> WritePerformed | None:
    """Return the receipt of a mirror task that needs no call to GitHub, or ``None`` if it needs one.

    No call is needed if the relation is as it should be, or if it cannot be made.
    """
    link = get_mirrored_link(task)
    receipt = WritePerformed(status=0, as_of=task.as_of, already=True)
    record = state.links.get(link)
    is_uncertain = task.tries.uncertain
    if record is not None and record.native.by is not None:
        return receipt
    if not task.present:
        ours = record is not None and record.native.is_made_by_ecos
        return None if ours or is_uncertain else receipt
    assert record is not None, "what is not kept is not wanted"
    if record.native.end in _MIRRORED_RESULTS and not is_uncertain:
        return receipt
    if is_uncertain:
        return None
    if closes_cycle(link, _make_successor_function(link, state)):
        return replace(receipt, details=Details(MirrorEnded(MirrorEnd.CIRCLE)))
    # A link that waited for a slot is tried without this check, since a slot has become free.
    if record.native.end is not MirrorEnd.FULL and _is_relation_limit_reached(link, state):
        return replace(receipt, details=Details(MirrorEnded(MirrorEnd.FULL)))
    return None


def _is_relation_limit_reached(link: Link, state: State) -> bool:
    """Return whether GitHub has no free slot for ``link``, by ecos's count or because GitHub said so before.

    For dependencies only the count decides, since GitHub's answer may have been about the other end.
    """
    if any(relation_limits.count_free_slots(link, end, state) == 0 for end in relation_limits.list_limited_ends(link)):
        return True
    waiting_links = relation_limits.find_links_waiting_for_slot(link, link.target, state)
    return link.relation is Relation.PART_OF and any(
        should_mirror(waiting_link, state) and not _has_parent_set_by_person(waiting_link, state)
        for waiting_link in waiting_links
    )


def collect_refusal_inputs(action: MirrorLink, state: State) -> tuple[object, ...]:
    """Return the parts of the state, besides both ends of the link, on which a refusal by GitHub may depend."""
    link = action.link
    return (
        _fingerprint_statements(link, state),
        _fingerprint_neighboring_relations(link, state),
        _has_unexplained_refusal(link, state),
    )


def _has_unexplained_refusal(link: Link, state: State) -> bool:
    """Return whether an older ecos stored a refusal without GitHub's message. Such a refusal may have been
    temporary.
    """
    native = state.links[link].native if link in state.links else NO_NATIVE_RELATION
    return native.end is MirrorEnd.REFUSED and not native.refusal


def _fingerprint_statements(link: Link, state: State) -> object:
    """Return a value that identifies the texts and commands that state ``link``.

    The value changes if somebody states the link again, so that mirroring is then tried again.
    """
    record = state.links.get(link)
    return record and (record.declaration, record.vouched, [proof.words.text for proof in record.active_proofs])


def _fingerprint_neighboring_relations(link: Link, state: State) -> object:
    """Return a value that describes GitHub's other relations of the same kind at both ends, existing or removed.

    They matter since GitHub allows one parent, 8 levels and no cycles. Relations with the same target do not
    matter.
    """
    if _find_writable_repositories(link, state) is None:
        return None
    is_visible = _make_visibility_test(link, state)
    other_links = {*state.links_of.get(link.source, ()), *state.links_of.get(link.target, ())} - {link}
    native_records = ((other_link, state.links[other_link].native) for other_link in sorted(other_links))
    return [
        (other_link, native.heard_at, native.by is not None or native.is_made_by_ecos)
        for other_link, native in native_records
        if other_link.relation is link.relation
        and other_link.target != link.target
        and (native.heard_at or native.is_made_by_ecos)
        and is_visible(other_link.source)
        and is_visible(other_link.target)
    ]


def _make_successor_function(link: Link, state: State) -> SuccessorFunction:
    """Return a function that gives the visible items to which an item has links of the same relation as ``link``."""
    successors = make_successor_function(state, link.relation)
    is_visible = _make_visibility_test(link, state)
    return lambda item: filter(is_visible, successors(item))


def _make_visibility_test(link: Link, state: State) -> Callable[[IssueId], bool]:
    """Return a test for whether the readers of both ends of ``link`` may know of an item.

    Hidden items must not affect what is mirrored.
    """

    def is_visible(item: IssueId) -> bool:
        return all(may_readers_know(state, item.repo, end.repo) for end in (link.source, link.target))

    return is_visible


def _find_writable_repositories(link: Link, state: State) -> tuple[Repository, Repository] | None:
    """Return the repositories of both ends of ``link``, or ``None`` unless ecos may write in both."""
    candidates = (state.repositories.get(end.repo) for end in (link.source, link.target))
    writable = tuple(
        repository
        for repository in candidates
        if repository is not None and repository.installation is not None
        if not repository.snapshot.archived and not repository.is_out_of_reach
    )
    return (writable[0], writable[1]) if len(writable) == 2 else None


def _is_pull_request(item: IssueId, state: State) -> bool:
    """Return whether ``item`` is known to be a pull request, for which GitHub has no native relations.

    Unknown items are tried as issues, and GitHub may refuse them.
    """
    snapshot = state.items.get(item)
    return snapshot is not None and snapshot.kind is ItemKind.PULL_REQUEST
