"""GitHub's pages on which somebody registers an App from a manifest, and installs it."""

import hashlib
import json
import re
from collections.abc import Mapping
from copy import replace
from typing import Any
from urllib.parse import urlencode, urlsplit

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Instant, UserId
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.records import App, User
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.web import forms, pages, site
from bot.lab.sandbox.wire import Request, Response
from bot.lab.sandbox.world import World

OPEN = ("/settings/apps/new", "/organizations/")
"""The form with the manifest comes from a page of the App's future owner. It changes nothing yet."""
CREATE = "/settings/apps/create"
PATHS = ("/settings/apps/new", "/organizations/{account}/settings/apps/new", CREATE, "/apps/{slug}/installations/new")
LONGEST_NAME = 34
_ALWAYS_SENT = {"installation", "installation_repositories"}


def respond(world: World, request: Request, now: Instant) -> Response:
    """A mistake in the manifest is a page that says so."""
    view = pages.View(world.store, world.journal, now)
    form = forms.fields_of(request.body)
    try:
        match request.method, request.path:
            case "POST", path if path.endswith("/settings/apps/new"):
                return _confirm(view, request, form)
            case "POST", path if path == CREATE:
                return _create(world, view, form)
            case "POST", path if path.endswith("/installations/new"):
                world.act(acts.Install(form.get("account", ""), form.get("account", "")), now)
                return Response(303, {"location": path}, b"")
            case "GET" | "HEAD", path if path == f"/apps/{world.store.app.slug}/installations/new":
                return _page(pages.installing(view))
        raise Refusal(404, "Not Found")
    except UserMistake as wrong:
        status = wrong.status if isinstance(wrong, Refusal) else 422
        return _page(pages.mistake(view, str(wrong)), status)


def _page(text: str, status: int = 200, headers: Mapping[str, str] | None = None) -> Response:
    usual = {"content-type": "text/html; charset=utf-8", "content-security-policy": site.POLICY}
    return Response(status, usual | dict(headers or {}), text.encode())


def _confirm(view: pages.View, request: Request, form: Mapping[str, str]) -> Response:
    """Show what the App asks for. Its name may still be changed, since each exists only once on GitHub."""
    manifest = _manifest(form)
    account = re.sub("/?(?:organizations/)?(.*?)/?settings/apps/new", r"\1", request.path)
    fields = {"account": account, "state": request.query.get("state", "")}
    return _confirming(view, manifest, fields, 200)


def _confirming(view: pages.View, manifest: Mapping[str, Any], fields: dict[str, str], status: int) -> Response:
    # Browsers hold a redirect after a form to the policy of the form's page.
    back = urlsplit(manifest["redirect_url"])
    policy = site.POLICY.replace("form-action", f"form-action {back.scheme}://{back.netloc}")
    shown = pages.registering(view, manifest, fields | {"manifest": json.dumps(manifest)})
    return _page(shown, status, {"content-security-policy": policy})


def _create(world: World, view: pages.View, form: Mapping[str, str]) -> Response:
    manifest, name = _manifest(form), form.get("name", "").strip()
    slug = re.sub("[^a-z0-9]+", "-", name.casefold()).strip("-")
    owner = _owner(world.store, form.get("account", ""))
    holder = world.store.user_named(slug)
    if not slug or len(name) > LONGEST_NAME or (holder is not None and holder.id != owner.id):
        wrong = view.with_mistake("Name is already taken" if holder else "Name is missing or too long")
        fields = {"account": form.get("account", ""), "state": form.get("state", "")}
        return _confirming(wrong, manifest, fields, 422)
    hook = manifest["hook_attributes"]
    made = App(
        0, slug, owner.id, UserId(0), "", "", manifest.get("default_permissions", {}),
        tuple(manifest.get("default_events", ())), view.now,
        hook["url"] if hook.get("active", True) else None,
        tuple(manifest.get("callback_urls", ())),
    )  # fmt: skip
    number = len(world.journal) + len(world.store.registered)
    code = hashlib.sha256(f"{slug}/{view.now}/{number}".encode()).hexdigest()[:40]
    world.store = replace(world.store, registered=world.store.registered.set(code, made))
    query = urlencode({"code": code, "state": form.get("state", "")})
    return Response(303, {"location": f"{manifest['redirect_url']}?{query}"}, b"")


def _owner(store: Store, account: str) -> User:
    """The named organization; without a name, the first person stands for who is signed in."""
    if account:
        found = store.user_named(account)
        if found is None or found.kind != "Organization":
            raise Refusal(404, "Not Found")
        return found
    return next(user for user in store.users.values() if user.kind == "User")


def _manifest(form: Mapping[str, str]) -> Mapping[str, Any]:
    try:
        document = json.loads(form.get("manifest", ""))
    except ValueError:
        raise UserMistake("The manifest is no JSON.") from None
    match document:
        case {"url": str(), "redirect_url": str(), "hook_attributes": {"url": str()}}:
            pass
        case _:
            raise UserMistake("The manifest lacks url, redirect_url or hook_attributes.")
    if refused := _ALWAYS_SENT & set(document.get("default_events", ())):
        raise UserMistake(f"Default events unsupported: {', '.join(sorted(refused))}")
    manifest: Mapping[str, Any] = document
    return manifest
