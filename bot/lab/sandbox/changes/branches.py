"""Deletes branches, and closes or retargets the pull requests that use them."""

from contextlib import suppress
from copy import replace

from bot.basics.vocabulary import Instant
from bot.lab.sandbox.changes.change import By, Change, Effect, Happening
from bot.lab.sandbox.changes.issues import change_base, close_item
from bot.lab.sandbox.changes.tell import about
from bot.lab.sandbox.model.commits import is_default
from bot.lab.sandbox.model.records import Issue, Ref, Stamp
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.commit import describe_deletion
from bot.lab.sandbox.shapes.pull import branch_of


def delete_head(store: Store, by: By, pull: Issue, now: Instant) -> Change:
    """Delete the branch of a pull request. If that was merged, those into the branch get its base."""
    branch = branch_of(pull)
    new_base = None if pull.merged_at is None else branch.into
    return delete_branch(store, Stamp(by.user, now), branch.ref, new_base)


def delete_branch(store: Store, stamp: Stamp, ref: Ref, new_base: str | None = None) -> Change:
    """Delete a branch, and close the pull requests from it and into it. Raises Refusal(422)."""
    if is_default(store, ref):
        raise Refusal(422, "Cannot delete the default branch")
    if ref not in store.tips:
        raise Refusal(422, "Reference does not exist")
    happenings: tuple[Happening, ...] = ()
    if ref.fork is None:
        last = replace(store.commits[store.tips[ref]], author=stamp)
        payload = describe_deletion(store, ref.name, last)
        happenings = about(store, store.repositories[ref.repo], ("push", None), stamp.by, payload)
    store = replace(store, tips=store.tips.delete(ref))
    for pull in sorted(store.issues_in(ref.repo), key=lambda item: item.id):
        if pull.open and pull.branch and ref in (pull.branch.ref, Ref(ref.repo, pull.branch.into)):
            change = _retarget_or_close(store, stamp, pull, None if pull.branch.ref == ref else new_base)
            store = change.store
            happenings += change.happened
    login = store.users[stamp.by].login
    return Change(store, Effect("branch-deleted", ref.repo, ref.repo, None, ref.name, login), happenings)


def _retarget_or_close(store: Store, stamp: Stamp, pull: Issue, new_base: str | None) -> Change:
    if new_base is not None:
        with suppress(Refusal):  # that base is gone too, or has a pull request from this branch
            return change_base(store, By(stamp.by), pull, stamp.at, new_base)
    return close_item(store, By(stamp.by), pull, stamp.at, "completed")
