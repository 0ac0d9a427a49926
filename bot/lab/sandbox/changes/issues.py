"""Issues and pull requests: opened, edited, closed, reopened, deleted, transferred."""

from copy import replace
from dataclasses import dataclass, field

from bot.basics.vocabulary import Instant, IssueId, ItemKind, RepoId
from bot.lab.sandbox.changes.change import By, Change, Effect, EffectKind
from bot.lab.sandbox.changes.tell import about, about_item
from bot.lab.sandbox.model.branches import NewBranch, aimed, check_reopening, with_branch
from bot.lab.sandbox.model.records import BODY_LIMIT, Issue, Repository, StateReason
from bot.lab.sandbox.model.refusal import invalid, unfit
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.issue import issue
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.repository import repository


@dataclass(frozen=True, slots=True)
class NewItem:
    """``number`` is set only if a story asks for one; labels must exist. Only a pull request has a ``branch``."""

    repo: RepoId
    title: str
    body: str | None = None
    kind: ItemKind = ItemKind.ISSUE
    number: int | None = None
    labels: tuple[int, ...] = ()
    branch: NewBranch = field(default_factory=NewBranch)


def _effect(kind: EffectKind, item: Issue, content: str, by: str) -> Effect:
    return Effect(kind, item.id, item.at.repo, item.at.number, content, by)


def check_body(resource: str, body: str | None) -> None:
    if body is not None and len(body) > BODY_LIMIT:
        raise invalid(resource, "body", "too_long")


def open_item(store: Store, by: By, draft: NewItem, now: Instant) -> Change:
    if not draft.title.strip():
        raise invalid("Issue", "title", "missing_field")
    check_body("Issue", draft.body)
    number = draft.number or store.last_numbers.get(draft.repo, 0) + 1
    at = IssueId(draft.repo, number)
    if at in store.issues or at in store.moved:
        raise invalid("Issue", "number", "already_exists")
    store, fresh = store.fresh()
    item = Issue(
        fresh, at, draft.kind, draft.title, draft.body, by.user, now, now,
        labels=draft.labels, via_app=by.app,
    )  # fmt: skip
    if item.kind is ItemKind.PULL_REQUEST:
        store, item = with_branch(store, item, draft.branch)
    store = store.with_issue(item)
    effect = _effect("issue-opened", item, item.body or "", store.users[by.user].login)
    return Change(store, effect, about_item(store, item, "opened", by.user))


def edit_item(store: Store, by: By, item: Issue, now: Instant, new: tuple[str, str | None]) -> Change:
    """``new``: the title and body afterwards. There is no event if neither changes."""
    title, body = new
    if not title.strip():
        raise invalid("Issue", "title", "missing_field")
    check_body("Issue", body)
    changes: Json = {}
    if title != item.title:
        changes["title"] = {"from": item.title}
    if body != item.body:
        changes["body"] = {"from": item.body or ""}
    login = store.users[by.user].login
    effect = _effect("issue-edited", item, body or "", login)
    if not changes:
        return Change(store, effect)
    after = replace(item, title=title, body=body, updated_at=now)
    store = store.with_issue(after)
    return Change(store, effect, about_item(store, after, "edited", by.user, {"changes": changes}))


def change_base(store: Store, by: By, item: Issue, now: Instant, into: str) -> Change:
    """There is no event if that is the base already."""
    before = item.branch
    if before is None:
        raise unfit("Issue", "Only a pull request has a base")
    effect = _effect("issue-edited", item, item.body or "", store.users[by.user].login)
    if into == before.into:
        return Change(store, effect)
    if not item.open:
        raise unfit("PullRequest", "Cannot change the base branch of a closed pull request.")
    after = replace(item, branch=aimed(store, item, before, into), updated_at=now)
    store = store.with_issue(after)
    changes = {"base": {"ref": {"from": before.into}, "sha": {"from": before.base}}}
    return Change(store, effect, about_item(store, after, "edited", by.user, {"changes": changes}))


def close_item(store: Store, by: By, item: Issue, now: Instant, reason: StateReason) -> Change:
    state_reason = reason if item.kind is ItemKind.ISSUE else None
    effect = _effect("issue-closed", item, state_reason or "", store.users[by.user].login)
    if not item.open:
        return Change(store, effect)
    after = replace(item, open=False, reason=state_reason, closed_at=now, closed_by=by.user, updated_at=now)
    store = store.with_issue(after)
    return Change(store, effect, about_item(store, after, "closed", by.user))


def reopen_item(store: Store, by: By, item: Issue, now: Instant) -> Change:
    if item.merged_at is not None:
        raise invalid("PullRequest", "state")
    effect = _effect("issue-reopened", item, "", store.users[by.user].login)
    if item.open:
        return Change(store, effect)
    state_reason: StateReason | None = "reopened" if item.kind is ItemKind.ISSUE else None
    after = replace(item, open=True, reason=state_reason, closed_at=None, closed_by=None, updated_at=now)
    if item.branch is not None:
        check_reopening(store, item.branch)
        after = replace(after, branch=aimed(store, item, item.branch, item.branch.into))
    store = store.with_issue(after)
    return Change(store, effect, about_item(store, after, "reopened", by.user))


def set_lock(store: Store, by: By, item: Issue, now: Instant, *, is_locked: bool) -> Change:
    effect = _effect("issue-locked" if is_locked else "issue-unlocked", item, "", store.users[by.user].login)
    if item.is_locked == is_locked:
        return Change(store, effect)
    after = replace(item, is_locked=is_locked, updated_at=now)
    store = store.with_issue(after)
    return Change(store, effect, about_item(store, after, "locked" if is_locked else "unlocked", by.user))


def delete_item(store: Store, by: By, item: Issue) -> Change:
    happenings = about_item(store, item, "deleted", by.user)
    effect = _effect("issue-deleted", item, "", store.users[by.user].login)
    for comment in store.comments_on(item.at):
        store = store.without_comment(comment)
    store = replace(store, relations=store.relations.without(item.at))
    return Change(store.without_issue(item, None), effect, happenings)


def transfer_item(store: Store, by: By, item: Issue, now: Instant, to: Repository) -> Change:
    """The issue gets a new number and id there. It keeps its comments and relations, but not its labels."""
    old_repo = store.repositories[item.at.repo]
    old_shape = issue(store, item)
    store, fresh = store.fresh()
    at = IssueId(to.id, store.last_numbers.get(to.id, 0) + 1)
    new = replace(item, id=fresh, at=at, labels=(), updated_at=now)
    thread = store.comments_on(item.at)
    for comment in thread:
        store = store.without_comment(comment)
    store = store.without_issue(item, at).with_issue(new)
    store = replace(store, relations=store.relations.moved(item.at, at))
    for comment in thread:
        store = store.with_comment(replace(comment, on=at))
    left: Json = {"new_issue": issue(store, new), "new_repository": repository(store, to)}
    came: Json = {"old_issue": old_shape, "old_repository": repository(store, old_repo)}
    gone = {"issue": old_shape, "changes": left}
    happenings = about(store, old_repo, ("issues", "transferred"), by.user, gone)
    opened = about_item(store, new, "opened", by.user, {"changes": came})
    effect = Effect("issue-transferred", new.id, to.id, at.number, str(at), store.users[by.user].login)
    return Change(store, effect, (*happenings, *opened))
