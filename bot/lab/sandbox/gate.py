"""Checks whether a call is allowed: who calls, what they can see, and which right is missing."""

from bot.basics.record import replace
from bot.basics.vocabulary import RepoName
from bot.lab.sandbox.call import Call, Outcome, can_see, check_running, reaches
from bot.lab.sandbox.caller import AsApp, AsInstallation, AsNobody, AsUser
from bot.lab.sandbox.endpoints.comments import comment_at
from bot.lab.sandbox.model.records import Repository, User
from bot.lab.sandbox.model.refusal import Refusal, RepositoryBlocked, not_found
from bot.lab.sandbox.permits import OWN, allow
from bot.lab.sandbox.routes import Need, Route

_STRENGTH = {"read": 1, "write": 2, "admin": 3}


def run(route: Route, call: Call) -> Outcome:
    """The handler's outcome. Raises Refusal if GitHub would refuse."""
    _check_caller(route, call)
    if "owner" in call.args and "repo" in call.args:
        repo = _repository(call)
        call = replace(call, found=repo)
        _check_rights(route, call, repo)
    _check_fields(route, call)
    return route.handler(call)


def _check_fields(route: Route, call: Call) -> None:
    """GitHub ignores what it does not know. Here that is an error: it may be something that only the sandbox lacks."""
    given = {*call.query} - {"page", "per_page"} if route.method == "GET" else {*call.body}
    lacking = sorted(given - {*route.takes.split()})
    if lacking:
        message = f"The sandbox does not have {', '.join(lacking)} in {route.method} {route.path}"
        errors = tuple({"resource": "Sandbox", "field": one, "code": "custom"} for one in lacking)
        raise Refusal(422, message, errors=errors)


def _check_caller(route: Route, call: Call) -> None:
    match call.caller:
        case AsApp() if route.caller == "token":
            raise Refusal(403, "Resource not accessible by integration")
        case AsInstallation() | AsUser() if route.caller == "app":
            raise Refusal(401, "A JSON web token could not be decoded")
        case AsInstallation(token):
            check_running(call.store.installations[token.installation])
        case AsNobody() if route.caller not in ("nobody", "either") and not _reads(route):
            raise Refusal(401, "Requires authentication")
        case AsApp() | AsUser() | AsNobody():
            pass


def _reads(route: Route) -> bool:
    """Whether it only shows what everybody can see of a public repository."""
    return (route.method, "{owner}" in route.path) == ("GET", True) and (
        "/collaborators" not in route.path and route.caller != "app"
    )


def _repository(call: Call) -> Repository:
    """Raises Refusal: 404 if the repository does not exist or is hidden from the caller, 301 after a rename."""
    name = RepoName(call.args["owner"], call.args["repo"])
    repo = call.store.repository_named(name)
    seen = isinstance(call.caller, AsApp) or (repo is not None and can_see(call.store, call.caller, repo))
    if repo is None or not seen:
        raise not_found()
    if repo.block_reason:
        raise RepositoryBlocked(repo.block_reason)
    if call.store.full_name(repo).casefold() != name.casefold():
        rest = call.path.split("/", 4)[4:]
        url = "/".join([f"{call.store.links.api}/repositories/{repo.id}", *rest])
        raise Refusal(301, "Moved Permanently", {"location": url})
    if not repo.has_pull_requests and call.path.split("/")[4:5] == ["pulls"]:
        raise not_found()
    return repo


def _wrote(call: Call, user: User) -> bool:
    """Whether the comment or item of the path is this person's."""
    text = comment_at(call) if "comment_id" in call.args else call.issue()
    return text.author == user.id


def _has_permission(call: Call, need: Need) -> bool:
    if not isinstance(call.caller, AsInstallation):
        return True
    held = call.caller.token.permissions
    return any(_STRENGTH.get(held.get(name, ""), 0) >= _STRENGTH[least] for name, least in need)


def _check_rights(route: Route, call: Call, repo: Repository) -> None:
    """A person's token has the rights of that person. Any token can read public repositories; everything else needs
    a token for the repository.
    """
    if isinstance(call.caller, AsApp):
        return
    if isinstance(call.caller, AsUser):
        if route.act is not None:
            user = call.store.users[call.caller.user]
            allow(call.store, user, repo, route.act, route.act in OWN and _wrote(call, user))
        return
    reading = _reads(route)
    if reading and repo.visibility.value == "public":
        return
    accepted = {"x-accepted-github-permissions": "; ".join(f"{n}={a}" for n, a in route.need)}
    if not reaches(call.store, call.caller, repo) or not _has_permission(call, route.need):
        raise Refusal(403, "Resource not accessible by integration", accepted)
    if repo.archived and not reading and route.method != "GET":
        raise Refusal(403, "Repository was archived so is read-only.")
