"""Repositories: renamed, made private, public or internal, archived, unarchived, transferred, deleted; and roles."""

from copy import replace

from bot.basics.vocabulary import Permission, RepoName, Visibility
from bot.lab.sandbox.changes.change import By, Change, Effect, EffectKind
from bot.lab.sandbox.changes.installations import moved
from bot.lab.sandbox.changes.issues import delete_item
from bot.lab.sandbox.changes.tell import about
from bot.lab.sandbox.model.records import Repository, User
from bot.lab.sandbox.model.refusal import invalid
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.user import folded, organization, simple_user


def _effect(store: Store, kind: EffectKind, repo: Repository, content: str, by: By) -> Effect:
    return Effect(kind, repo.id, repo.id, None, content, store.users[by.user].login)


def rename(store: Store, by: By, repo: Repository, name: str) -> Change:
    """The old name still leads here until another repository takes it."""
    taken = store.repository_named(RepoName(store.users[repo.owner].login, name))
    if taken is not None and taken.id != repo.id and taken.name.casefold() == name.casefold():
        raise invalid("Repository", "name", "already_exists")
    after = replace(repo, name=name)
    store = store.with_repository(after)
    changes = {"changes": {"repository": {"name": {"from": repo.name}}}}
    happenings = about(store, after, ("repository", "renamed"), by.user, changes)
    return Change(store, _effect(store, "repository-renamed", after, name, by), happenings)


def change_visibility(store: Store, by: By, repo: Repository, to: Visibility) -> Change:
    """A change to internal sends the same event as one to private: GitHub has no other."""
    effect = _effect(store, "repository-visibility", repo, to.value, by)
    if repo.visibility is to:
        return Change(store, effect)
    after = replace(repo, visibility=to)
    store = store.with_repository(after)
    action = "publicized" if to is Visibility.PUBLIC else "privatized"
    return Change(store, effect, about(store, after, ("repository", action), by.user, {}))


def set_topics(store: Store, by: By, repo: Repository, topics: tuple[str, ...]) -> Change:
    after = replace(repo, topics=topics)
    store = store.with_repository(after)
    changes = {"changes": {"topics": {"from": list(repo.topics)}}}
    happenings = about(store, after, ("repository", "edited"), by.user, changes)
    effect = _effect(store, "repository-topics", after, ", ".join(topics), by)
    return Change(store, effect, happenings)


def set_pull_requests(store: Store, by: By, repo: Repository, *, enabled: bool) -> Change:
    """GitHub documents no webhook for this setting, so none is sent."""
    after = replace(repo, has_pull_requests=enabled)
    effect = _effect(store, "repository-pull-requests", after, "on" if enabled else "off", by)
    return Change(store.with_repository(after), effect)


def archive(store: Store, by: By, repo: Repository) -> Change:
    return _archived(store, by, repo, ("archived", "repository-archived"))


def unarchive(store: Store, by: By, repo: Repository) -> Change:
    return _archived(store, by, repo, ("unarchived", "repository-unarchived"))


def _archived(store: Store, by: By, repo: Repository, words: tuple[str, EffectKind]) -> Change:
    action, kind = words
    after = replace(repo, archived=action == "archived")
    effect = _effect(store, kind, after, "", by)
    if after == repo:
        return Change(store, effect)
    store = store.with_repository(after)
    return Change(store, effect, about(store, after, ("repository", action), by.user, {}))


def transfer(store: Store, by: By, repo: Repository, to: User) -> Change:
    """The old name still leads there. Relations across owners stay as they are.

    The new owner's installation gets the event; the old owner's gets one that the repository was removed.
    """
    if store.repository_named(RepoName(to.login, repo.name)) is not None:
        raise invalid("Repository", "name", "already_exists")
    owner, before = store.users[repo.owner], store
    after = replace(repo, owner=to.id)
    store = store.with_repository(after)
    kind = "organization" if owner.kind == "Organization" else "user"
    shown = organization(store, owner) if kind == "organization" else simple_user(store, owner)
    changes = {"changes": {"owner": {"from": {kind: shown}}}}
    happenings = about(store, after, ("repository", "transferred"), by.user, changes)
    effect = _effect(store, "repository-transferred", after, str(store.full_name(after)), by)
    return Change(store, effect, (*happenings, *moved(before, store, by, repo)))


def delete(store: Store, by: By, repo: Repository) -> Change:
    happenings = about(store, repo, ("repository", "deleted"), by.user, {})
    effect = _effect(store, "repository-deleted", repo, repo.name, by)
    for item in tuple(store.issues_in(repo.id)):
        store = delete_item(store, by, item).store
    store = replace(store, repositories=store.repositories.delete(repo.id))
    return Change(store, effect, happenings)


def set_role(store: Store, by: By, repo: Repository, user: User, role: Permission) -> Change:
    """Sends the event ``member``, if the App subscribes to it."""
    before = store.roles.get((repo.id, user.id), Permission.NONE)
    store = replace(store, roles=store.roles.set((repo.id, user.id), role))
    effect = _effect(store, "role-set", repo, f"{user.login}: {role.name.lower()}", by)
    if role is before:
        return Change(store, effect)
    payload: Json = {"member": simple_user(store, user)}
    match before, role:
        case Permission.NONE, _:
            action = "added"
            given = {"permission": {"to": folded(role)}, "role_name": {"to": role.name.lower()}}
            payload["changes"] = given
        case _, Permission.NONE:
            action = "removed"
        case _:
            action, was = "edited", folded(before)
            step = {"from": was, "to": folded(role)}
            payload["changes"] = {"permission": step, "old_permission": {"from": was}}
    return Change(store, effect, about(store, repo, ("member", action), by.user, payload))
