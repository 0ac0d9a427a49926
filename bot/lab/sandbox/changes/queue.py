"""The merge queue: each pull request is merged provisionally behind those before it, and for good once its
checks passed.
"""

from copy import replace

from bot.basics.vocabulary import Instant, RepoId
from bot.lab.sandbox.changes.change import By, Change, Effect, EffectKind, Happening
from bot.lab.sandbox.changes.code import brought, merged
from bot.lab.sandbox.changes.tell import about
from bot.lab.sandbox.model.check_records import Queued
from bot.lab.sandbox.model.commits import Draft, commit, tip
from bot.lab.sandbox.model.merging import check_mergeable, check_plan, missing
from bot.lab.sandbox.model.records import Issue, Repository, Stamp
from bot.lab.sandbox.model.refusal import invalid, unfit
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.commit import commit as commit_shape
from bot.lab.sandbox.shapes.pull import branch_of


def _changed(store: Store, by: By, item: Issue, queue: tuple[Queued, ...]) -> Change:
    kind: EffectKind = "queued" if any(one.pull == item.at for one in queue) else "unqueued"
    login = store.users[by.user].login
    effect = Effect(kind, item.id, item.at.repo, item.at.number, "", login)
    return Change(replace(store, queues=store.queues.set(item.at.repo, queue)), effect)


def require(store: Store, by: By, repo: Repository, *, off: bool) -> Change:
    """Add or remove the rule that only the queue merges into the default branch."""
    check_plan(store, repo.id)
    repositories = store.repositories.set(repo.id, replace(repo, needs_merge_queue=not off))
    kind: EffectKind = "queue-not-required" if off else "queue-required"
    effect = Effect(kind, repo.id, repo.id, None, "", store.users[by.user].login)
    return Change(replace(store, repositories=repositories), effect)


def add(store: Store, by: By, item: Issue) -> Change:
    """Raises Refusal if the pull request could not be merged by itself."""
    queue, head = store.queues.get(item.at.repo, ()), branch_of(item).head
    if not item.open or any(one.pull == item.at for one in queue):
        raise invalid("PullRequest", "state")
    default = store.default_branch(item.at.repo)
    if branch_of(item).into != default:
        raise unfit("PullRequest", f"Only {default} has a merge queue")
    check_mergeable(store, branch_of(item))
    return _changed(store, by, item, (*queue, Queued(item.at, head, by.user)))


def remove(store: Store, by: By, item: Issue) -> Change:
    """:func:`settle` tells the App."""
    queue = store.queues.get(item.at.repo, ())
    left = tuple(replace(one, given_up=True) if one.pull == item.at else one for one in queue)
    if left == queue:
        raise invalid("PullRequest", "state")
    return replace(_changed(store, by, item, left), effect=_unqueued(store, by, item))


def _unqueued(store: Store, by: By, item: Issue) -> Effect:
    login = store.users[by.user].login
    return Effect("unqueued", item.id, item.at.repo, item.at.number, "", login)


def settle(store: Store, now: Instant) -> tuple[Store, tuple[Happening, ...]]:
    """Continue every queue after any change: build what has a new base, drop what failed, merge what passed."""
    happenings: tuple[Happening, ...] = ()
    for repo, queue in store.queues.items():
        if queue:
            store, more = _settled(store, repo, now)
            happenings += more
    return store, happenings


def _settled(store: Store, repo: RepoId, now: Instant) -> tuple[Store, tuple[Happening, ...]]:
    happenings: tuple[Happening, ...] = ()
    kept: list[Queued] = []
    base = tip(store, repo)
    for one in store.queues[repo]:
        item = store.issues.get(one.pull)
        if item is None or not _stays(one, item, store.default_branch(repo)):
            happenings += _happenings(store, one, "destroyed", "dequeued")
            continue
        if one.base != base:
            happenings += _happenings(store, one, "destroyed", "invalidated")
            store, one = _built(store, one, item, base, now)  # noqa: PLW2901
            happenings += _happenings(store, one, "checks_requested")
        lacking = missing(store, repo, one.group)
        if any(each.why == "failing" for each in lacking):
            happenings += _happenings(store, one, "destroyed", "dequeued")
        elif lacking or kept:
            kept.append(one)
            base = one.group
        else:
            store, more = merged(store, Stamp(one.by, now), item, store.commits[one.group])
            happenings += (*more, *_happenings(store, one, "destroyed", "merged"))
            base = one.group
    return replace(store, queues=store.queues.set(repo, tuple(kept))), happenings


def _stays(one: Queued, item: Issue, default: str) -> bool:
    branch = branch_of(item)
    return item.open and not one.given_up and (branch.head, branch.into) == (one.head, default)


def _built(store: Store, one: Queued, item: Issue, base: str, now: Instant) -> tuple[Store, Queued]:
    name = f"gh-readonly-queue/{branch_of(item).into}/pr-{item.at.number}-{base}"
    message = f"Merge pull request #{item.at.number}"
    draft = Draft(item.at.repo, base, name, f"{one.head}/{name}", brought(store, item), message)
    store, made = commit(store, Stamp(one.by, now), draft)
    return store, replace(one, base=base, group=made.sha)


def _happenings(store: Store, one: Queued, action: str, reason: str = "") -> tuple[Happening, ...]:
    """Nothing for what was never built."""
    made = store.commits.get(one.group)
    if made is None:
        return ()
    repo = store.repositories[one.pull.repo]
    group = {
        "head_sha": one.group,
        "head_ref": f"refs/heads/gh-readonly-queue/{repo.default_branch}/pr-{one.pull.number}-{one.base}",
        "base_sha": one.base,
        "base_ref": f"refs/heads/{repo.default_branch}",
        "head_commit": commit_shape(store, made),
    }
    payload = {"merge_group": group} | ({"reason": reason} if reason else {})
    return about(store, repo, ("merge_group", action), one.by, payload)
