"""Repositories, users, and what a user may do in a repository."""

from bot.basics.vocabulary import Permission, Visibility
from bot.lab.sandbox.call import Call, Outcome, can_see
from bot.lab.sandbox.caller import AsUser
from bot.lab.sandbox.changes.assignees import assignable
from bot.lab.sandbox.model.records import Repository, User
from bot.lab.sandbox.model.refusal import Refusal, invalid, not_found
from bot.lab.sandbox.model.rights import association, role_of
from bot.lab.sandbox.paging import paged
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.repository import full_repository, repository
from bot.lab.sandbox.shapes.user import collaborator, full_organization, public_user, simple_user


def show_repository(call: Call) -> Outcome:
    return Outcome(200, full_repository(call.store, call.repo) | _rights(call, call.repo))


def _rights(call: Call, repo: Repository) -> Json:
    """A person is told what they may do there."""
    if not isinstance(call.caller, AsUser):
        return {}
    user = call.store.users[call.caller.user]
    shown = collaborator(call.store, user, role_of(call.store, user, repo))
    return {"permissions": shown["user"]["permissions"]}


def show_user(call: Call) -> Outcome:
    user = call.store.user_named(call.args["username"])
    if user is None:
        raise not_found()
    return Outcome(200, public_user(call.store, user))


def show_caller(call: Call) -> Outcome:
    """``GET /user``: the person whose token it is."""
    if not isinstance(call.caller, AsUser):
        raise Refusal(403, "Resource not accessible by integration")
    return Outcome(200, public_user(call.store, call.store.users[call.caller.user]))


def show_organization(call: Call) -> Outcome:
    return Outcome(200, full_organization(call.store, _organization(call)))


def _organization(call: Call) -> User:
    found = call.store.user_named(call.args["org"])
    if found is None or found.kind != "Organization":
        raise not_found()
    return found


def list_own(call: Call) -> Outcome:
    """``GET /user/repos``: those in which the person has a role. Organizations have no members here."""
    if not isinstance(call.caller, AsUser):
        raise Refusal(403, "Resource not accessible by integration")
    user, store = call.listed.users[call.caller.user], call.listed
    wanted = {*call.query.get("affiliation", "owner,collaborator").upper().split(",")}
    if not wanted <= {"OWNER", "COLLABORATOR", "ORGANIZATION_MEMBER"}:
        raise invalid("Repository", "affiliation")
    found = [one for one in store.repositories.values() if association(store, user, one) in wanted]
    return _listed(call, found, "full_name")


def list_of_organization(call: Call) -> Outcome:
    """Those that the caller can see."""
    owned = _owned(call, _organization(call), "all")
    return _listed(call, [one for one in owned if can_see(call.store, call.caller, one)], "created")


def list_of_user(call: Call) -> Outcome:
    """Only public ones, even for their owner."""
    user = call.store.user_named(call.args["username"])
    if user is None:
        raise not_found()
    public = [one for one in _owned(call, user, "owner") if one.visibility is Visibility.PUBLIC]
    return _listed(call, public, "full_name")


def _owned(call: Call, owner: User, kind: str) -> list[Repository]:
    """``kind``: GitHub's default for ``type``, the only value that the sandbox has."""
    if call.query.get("type", kind) != kind:
        raise Refusal(422, f"The sandbox does not have type={call.query['type']} in {call.path}")
    return [one for one in call.listed.repositories.values() if one.owner == owner.id]


def _listed(call: Call, found: list[Repository], default: str) -> Outcome:
    """All dates of a repository are that of its creation here, so three of the four orders are the same."""
    store, sort_field = call.listed, call.query.get("sort", default)
    direction = call.query.get("direction", "asc" if sort_field == "full_name" else "desc")
    if sort_field not in ("created", "updated", "pushed", "full_name"):
        raise invalid("Repository", "sort")
    if direction not in ("asc", "desc"):
        raise invalid("Repository", "direction")
    if sort_field == "full_name":
        found.sort(key=lambda one: str(store.full_name(one)).casefold())
    else:
        found.sort(key=lambda one: (one.created_at, one.id))
    shown = found if direction == "asc" else found[::-1]
    return paged(call, shown, lambda one: repository(store, one) | _rights(call, one))


def list_collaborators(call: Call) -> Outcome:
    if not call.covers(Permission.WRITE):
        raise Refusal(403, "Must have push access to view repository collaborators.")
    store, repo = call.listed, call.repo
    found = assignable(store, repo)
    return paged(call, found, lambda one: collaborator(store, one, role_of(store, one, repo))["user"])


def list_assignees(call: Call) -> Outcome:
    found = assignable(call.listed, call.repo)
    return paged(call, found, lambda one: simple_user(call.listed, one))


def check_assignee(call: Call) -> Outcome:
    """204 if this person can be assigned."""
    user = call.store.user_named(call.args["assignee"])
    if user not in assignable(call.store, call.repo):
        raise not_found()
    return Outcome(204)


def show_permission(call: Call) -> Outcome:
    """``role_name`` is exact; anybody reads a public repository."""
    if not call.covers(Permission.WRITE):
        raise Refusal(403, "Must have push access to view collaborator permission.")
    user = call.store.user_named(call.args["username"])
    if user is None:
        raise not_found()
    return Outcome(200, collaborator(call.store, user, role_of(call.store, user, call.repo)))
