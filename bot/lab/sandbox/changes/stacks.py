"""GitHub's own stacks: chains of pull requests, each based on the branch of the one below it."""

from collections.abc import Iterable
from copy import replace

from bot.basics.vocabulary import Instant, IssueId
from bot.lab.sandbox.changes.change import By, Change, Effect, EffectKind, Happening
from bot.lab.sandbox.changes.code import MergeOptions, close_named, merge_pull
from bot.lab.sandbox.changes.issues import change_base
from bot.lab.sandbox.changes.tell import about_item
from bot.lab.sandbox.model.commits import is_default
from bot.lab.sandbox.model.records import Issue, Ref, Stamp
from bot.lab.sandbox.model.refusal import invalid, unfit
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.pull import branch_of


def create_stack(store: Store, by: By, top: Issue) -> Change:
    """Make a stack of ``top`` and the open pull requests below it. Raises Refusal(422)."""
    if not top.open:
        raise invalid("PullRequest", "state")
    pulls = [top]
    while (below := store.open_from(Ref(top.at.repo, branch_of(pulls[0]).into))) and below[0] not in pulls:
        pulls.insert(0, below[0])
    if len(pulls) < 2 or any(branch_of(pull).fork for pull in pulls):
        raise unfit("Stack", "A stack needs a pull request that is based on another one of the same repository")
    store = _set_stack(store, pulls, tuple(pull.at.number for pull in pulls))
    stacked = (store.issues[pull.at] for pull in pulls)
    happenings = tuple(event for pull in stacked for event in about_item(store, pull, "stacked", by.user))
    return Change(store, _build_effect("stacked", store, by, top), happenings)


def dissolve_stack(store: Store, by: By, pull: Issue) -> Change:
    """Take the open pull requests out of the stack of ``pull``. GitHub has no webhook for that. Raises Refusal(422)."""
    if not branch_of(pull).stack:
        raise invalid("PullRequest", "stack")
    return Change(_set_stack(store, _list_open_pulls(store, pull), ()), _build_effect("unstacked", store, by, pull))


def merge_stack(store: Store, by: By, pull: Issue, now: Instant, options: MergeOptions) -> Change:
    """Merge ``pull`` with those below it. The next one above it gets their base. Raises Refusal.

    A squash or a rebase takes them one by one. Otherwise they share one merge commit.
    """
    if not pull.open:
        raise invalid("PullRequest", "state")
    pulls = _list_open_pulls(store, pull)
    base = branch_of(pulls[0]).into
    merged_count = pulls.index(pull) + 1
    happenings: tuple[Happening, ...] = ()
    for position, member in enumerate(pulls[: merged_count + 1]):
        change = change_base(store, by, store.issues[member.at], now, base)
        happenings += change.happened
        if member.at == pull.at or (position < merged_count and options.method != "merge"):
            change = merge_pull(change.store, by, change.store.issues[member.at], now, options)
            happenings += change.happened
        store = change.store
    for member in pulls[:merged_count]:
        if store.issues[member.at].merged_at is None:
            store, happened = _share_merge(store, Stamp(by.user, now), store.issues[member.at], store.issues[pull.at])
            happenings += happened
    return Change(store, _build_effect("issue-merged", store, by, pull), happenings)


def _share_merge(store: Store, stamp: Stamp, lower: Issue, top: Issue) -> tuple[Store, tuple[Happening, ...]]:
    """Mark ``lower`` as merged by the merge commit of ``top``, which has brought its commits."""
    branch = replace(branch_of(lower), merged=branch_of(top).merged)
    now = stamp.at
    after = replace(lower, open=False, closed_at=now, closed_by=stamp.by, merged_at=now, updated_at=now, branch=branch)
    store = store.with_issue(after)
    happenings = about_item(store, after, "closed", stamp.by)
    if not is_default(store, Ref(lower.at.repo, branch.into)):
        return store, happenings
    store, closings = close_named(store, stamp, after, ())
    return store, happenings + closings


def _list_open_pulls(store: Store, pull: Issue) -> list[Issue]:
    """List the open pull requests in the stack of ``pull``, from the bottom to the top."""
    members = (store.issues[IssueId(pull.at.repo, number)] for number in branch_of(pull).stack)
    return [member for member in members if member.open]


def _set_stack(store: Store, pulls: Iterable[Issue], stack: tuple[int, ...]) -> Store:
    for pull in pulls:
        store = store.with_issue(replace(pull, branch=replace(branch_of(pull), stack=stack)))
    return store


def _build_effect(kind: EffectKind, store: Store, by: By, pull: Issue) -> Effect:
    return Effect(kind, pull.id, pull.at.repo, pull.at.number, "", store.users[by.user].login)
