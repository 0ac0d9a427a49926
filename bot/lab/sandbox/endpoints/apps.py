"""The App itself: its registration, installations and tokens, and the repositories that an installation covers."""

import base64
import hashlib
from copy import replace
from typing import Any, cast

from bot.basics.persistent_map import Map
from bot.basics.vocabulary import InstallationId, Instant, RepoId, UserId
from bot.lab.sandbox.call import Call, Outcome, check_running
from bot.lab.sandbox.caller import AsInstallation
from bot.lab.sandbox.changes.change import Effect
from bot.lab.sandbox.model.records import Access, App, Installation, Permissions, Token, User
from bot.lab.sandbox.model.refusal import Refusal, invalid, not_found
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.paging import paged
from bot.lab.sandbox.shapes import app as shapes
from bot.lab.sandbox.shapes.repository import repository
from bot.lab.sandbox.stories.seed import new_key, public_half

TOKEN_LIFE_MS = 3_600_000
_STRENGTH = {"read": 1, "write": 2, "admin": 3}


def show_app(call: Call) -> Outcome:
    return Outcome(200, shapes.integration(call.store))


def show_hook(call: Call) -> Outcome:
    return Outcome(200, shapes.hook(call.store))


def list_installations(call: Call) -> Outcome:
    found = sorted(call.store.installations.values(), key=lambda one: one.id)
    return paged(call, found, lambda one: shapes.installation(call.store, one))


def _installation(call: Call) -> Installation:
    one = call.store.installations.get(InstallationId(call.number("installation_id")))
    if one is None:
        raise not_found()
    return one


def show_installation(call: Call) -> Outcome:
    return Outcome(200, shapes.installation(call.store, _installation(call)))


def installation_of_repository(call: Call) -> Outcome:
    one = call.store.installation_for(call.repo)
    if one is None:
        raise not_found()
    return Outcome(200, shapes.installation(call.store, one))


def mint_token(call: Call) -> Outcome:
    """A token for the installation, narrowed to the repositories and permissions asked for."""
    one = _installation(call)
    check_running(one)
    repos = _narrowed(call, one)
    granted = _granted(call.store.app.permissions, call.body.get("permissions"))
    store, fresh = call.store.fresh()
    made = Token(
        _text(store, fresh), one.id, one.repositories if repos is None else repos, granted,
        Instant(call.now + TOKEN_LIFE_MS),
    )  # fmt: skip
    store = replace(store, tokens=store.tokens.set(made.text, made))
    effect = Effect("token-minted", fresh)
    return Outcome(201, shapes.token(store, made, repos is not None), store, effect)


def _narrowed(call: Call, one: Installation) -> frozenset[RepoId] | None:
    names, ids = call.names("repositories", "name"), call.body.get("repository_ids")
    if ids is not None and not (isinstance(ids, list) and all(type(one) is int for one in ids)):
        raise invalid("Installation", "repository_ids")
    if names is None and ids is None:
        return None
    covered = call.store.covered(one)
    by_name = {repo.name.casefold(): repo.id for repo in covered}
    known = {repo.id for repo in covered}
    wanted = {by_name.get(name.casefold()) for name in names or ()} | set(ids or ())
    if not wanted or not wanted <= known:
        raise Refusal(422, "There is at least one repository that does not exist or is not "
                           "accessible to the parent installation.")  # fmt: skip
    return frozenset(cast(set[RepoId], wanted))


def _granted(held: Permissions, asked: Any) -> Permissions:
    """GitHub gives all that the App has unless some are named; clients send an empty object for that."""
    if not asked:
        return held
    if not isinstance(asked, dict):
        raise Refusal(422, "The permissions must be an object.")
    for name, access in asked.items():
        if _STRENGTH.get(access, 9) > _STRENGTH.get(held.get(name, ""), 0):
            raise Refusal(422, "The permissions requested are not granted to this installation.")
    granted: dict[str, Access] = {"metadata": "read", **asked}
    return granted


def _text(store: Store, number: int) -> str:
    """About 400 characters, in the stateless format, so that nothing depends on a length of forty."""
    seeds = (f"{store.app.webhook_secret}/{number}/{part}".encode() for part in range(5))
    noise = b"".join(hashlib.sha512(seed).digest() for seed in seeds)
    return f"ghs_{store.app.id}_{base64.urlsafe_b64encode(noise).decode().rstrip('=')}"


def list_reached(call: Call) -> Outcome:
    """``GET /installation/repositories``: those that this token covers."""
    if not isinstance(call.caller, AsInstallation):
        raise Refusal(403, "Resource not accessible by integration")
    token = call.caller.token
    covered = call.store.covered(call.store.installations[token.installation])
    reached = [r for r in covered if token.repositories is None or r.id in token.repositories]
    page = paged(call, reached, lambda repo: repository(call.store, repo))
    body = {
        "total_count": len(reached),
        "repository_selection": "all" if token.repositories is None else "selected",
        "repositories": page.body,
    }
    return replace(page, body=body)


# Registers an App from a manifest: the pages make it and hand out a code, which the App's owner exchanges for its key.
#
# https://docs.github.com/apps/sharing-github-apps/registering-a-github-app-from-a-manifest

CODE_LIFE_MS = 3_600_000


def convert(call: Call) -> Outcome:
    """The new App with its key and secrets, once. It takes the place of the one App that this GitHub has.

    Like any new App it is installed nowhere. Its key is new each time, so no seed determines this answer.
    """
    made = call.store.registered.get(call.args["code"])
    if made is None or call.now >= made.created_at + CODE_LIFE_MS:
        raise not_found()
    store, number = call.store.fresh()
    store, user = _bot_account(store, made)
    pem = new_key()
    app = replace(made, id=number, user=user, public_key=public_half(pem), webhook_secret=_secret(pem, "hook"))
    store = replace(store, app=app, registered=Map(), installations=Map(), tokens=Map())
    shown = shapes.integration(store) | {
        "client_secret": app.client_secret,
        "webhook_secret": app.webhook_secret,
        "pem": pem,
    }
    return Outcome(201, shown, store)


def _bot_account(store: Store, made: App) -> tuple[Store, UserId]:
    login = f"{made.slug}[bot]"
    known = store.user_named(login)
    if known is not None:
        return store, known.id
    store, fresh = store.fresh()
    return store.with_user(User(UserId(fresh), login, "Bot")), UserId(fresh)


def _secret(pem: str, what: str) -> str:
    return hashlib.sha256(f"{what}/{pem}".encode()).hexdigest()[:40]
