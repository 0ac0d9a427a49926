"""GitHub's web flow for signing in to an App. In place of a password, the visitor picks a user."""

import json
import re
from base64 import urlsafe_b64encode
from copy import replace
from hashlib import sha256
from urllib.parse import urlencode

from bot.basics.vocabulary import Instant, Permission
from bot.lab.sandbox.model.records import Authorization
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.web import forms, pages
from bot.lab.sandbox.wire import Request, Response
from bot.lab.sandbox.world import World

PATH = "/login/oauth/{step}"
CODE_LIFE_MS = 600_000
_HTML = {"content-type": "text/html; charset=utf-8"}
_LOCAL = re.compile(r"http://(127\.0\.0\.1|localhost):[0-9]+/[\w/.-]*", re.ASCII)
"""The callbacks of an App that registered none."""


def admins(store: Store) -> tuple[str, ...]:
    """The logins with the highest role that anybody has."""
    top = max(store.roles.values(), key=lambda role: role.value, default=Permission.ADMIN)
    users = {user for (_, user), role in store.roles.items() if role is top}
    return tuple(sorted(store.users[user].login.casefold() for user in users))


def respond(world: World, request: Request, now: Instant) -> Response:
    if (request.method, request.path) == ("POST", PATH.format(step="access_token")):
        body = _exchange(world, {**request.query, **forms.fields_of(request.body)}, now)
        if "json" in request.headers.get("accept", ""):
            return Response(200, {"content-type": "application/json"}, json.dumps(body).encode())
        return Response(200, {"content-type": "application/x-www-form-urlencoded"}, urlencode(body).encode())
    store, query = world.store, request.query
    view, back = pages.View(store, world.journal, now), query.get("redirect_uri", "")
    if request.path != PATH.format(step="authorize") or query.get("client_id") != store.app.client_id:
        return Response(404, _HTML, pages.mistake(view, "No App has this client_id.").encode())
    if not (back in store.app.callbacks if store.app.callbacks else _LOCAL.fullmatch(back)):
        words = "The App has no such callback URL. To change it, repeat ecos setup with --dashboard URL --replace."
        return Response(400, _HTML, pages.mistake(view, words).encode())
    if "code_challenge" in query and query.get("code_challenge_method") != "S256":
        return Response(400, _HTML, pages.mistake(view, "code_challenge_method must be S256.").encode())
    user = store.user_named(query.get("as", ""))
    if user is None or user.kind != "User":
        return Response(200, _HTML, pages.authorizing(view, urlencode(query)).encode())
    nth = len(store.authorized), len(store.user_tokens)
    code = sha256(f"{store.app.client_secret}/{now}/{nth}".encode()).hexdigest()[:20]
    made = Authorization(user.id, back, query.get("code_challenge", ""), now)
    world.store = replace(store, authorized=store.authorized.set(code, made))
    answer = urlencode({"code": code, "state": query.get("state", "")})
    return Response(302, {"location": f"{back}?{answer}"}, b"")


def _exchange(world: World, form: dict[str, str], now: Instant) -> dict[str, str]:
    """As on GitHub, errors have the status 200."""
    store, app, code = world.store, world.store.app, form.get("code", "")
    if (form.get("client_id"), form.get("client_secret")) != (app.client_id, app.client_secret):
        return {"error": "incorrect_client_credentials"}
    made, proof = store.authorized.get(code), sha256(form.get("code_verifier", "").encode())
    challenge = urlsafe_b64encode(proof.digest()).decode().rstrip("=")
    if made is None or now >= made.at + CODE_LIFE_MS or made.challenge not in ("", challenge):
        return {"error": "bad_verification_code"}
    if form.get("redirect_uri", made.callback) != made.callback:
        return {"error": "redirect_uri_mismatch"}
    token = f"ghu_{sha256(f'{app.client_secret}/{code}'.encode()).hexdigest()[:36]}"
    tokens = store.user_tokens.set(token, made.user)
    world.store = replace(store, authorized=store.authorized.delete(code), user_tokens=tokens)
    return {"access_token": token, "token_type": "bearer", "scope": ""}
