"""Registers an App from a manifest: the pages make it and hand out a code, which the App's owner exchanges for its key.

https://docs.github.com/apps/sharing-github-apps/registering-a-github-app-from-a-manifest
"""

import hashlib
from dataclasses import replace

from immutables import Map

from bot.lab.sandbox.call import Call, Outcome
from bot.lab.sandbox.model.records import App, User
from bot.lab.sandbox.model.refusal import not_found
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes import app as shapes
from bot.lab.sandbox.stories.seed import new_key, public_half
from bot.vocabulary import UserId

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
    app = replace(
        made, id=number, user=user, public_key=public_half(pem), webhook_secret=_secret(pem, "hook")
    )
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
