"""An App from a manifest: two pages, a code that works once and for an hour, and a key that signs in."""

import json
import re
from html import unescape
from typing import Any
from urllib.parse import parse_qs, urlencode, urlsplit

import pytest

from bot.basics.vocabulary import Instant
from bot.lab.sandbox.endpoints.apps import CODE_LIFE_MS
from bot.lab.sandbox.web import registering
from bot.lab.sandbox.wire import Request, Response
from bot.lab.sandbox.world import World
from tests.lab.sandbox.client import START, Client, app_jwt, events

pytestmark = pytest.mark.slow

MANIFEST = {
    "name": "mine",
    "url": "https://ecos.example",
    "redirect_url": "http://127.0.0.1:8027/created",
    "hook_attributes": {"url": "https://ecos.example/webhooks"},
    "default_permissions": {"issues": "write"},
    "default_events": ["issues"],
}


def post(world: World, path: str, form: dict[str, str], **query: str) -> Response:
    request = Request("POST", path, query, body=urlencode(form).encode())
    return registering.respond(world, request, START)


def confirm(world: World, account: str = "", **changed: Any) -> Response:
    path = f"/organizations/{account}/settings/apps/new" if account else "/settings/apps/new"
    return post(world, path, {"manifest": json.dumps(MANIFEST | changed)}, state="s")


def fields(page: Response) -> dict[str, str]:
    found = re.findall(r'name="(\w+)" value="([^"]*)"', page.body.decode())
    return {name: unescape(value) for name, value in found}


def code(world: World, **changed: str) -> str:
    answer = post(world, registering.CREATE, fields(confirm(world)) | changed)
    assert answer.status == 303, answer.body
    back = urlsplit(answer.headers["location"])
    told = parse_qs(back.query)
    assert (back.netloc, back.path, told["state"]) == ("127.0.0.1:8027", "/created", ["s"])
    return told["code"][0]


def test_the_code_gives_the_app_with_its_key_once(world: World, client: Client) -> None:
    path = f"/app-manifests/{code(world)}/conversions"
    made = client.json("POST", path)

    signed = Client(world, START, app_jwt(START, made["pem"], iss=str(made["id"])))
    assert signed.json("GET", "/app")["slug"] == "mine"
    assert signed.json("GET", "/app/hook/config")["url"] == "https://ecos.example/webhooks"
    assert signed.json("GET", "/app/installations") == []
    assert client.status("POST", path) == 404


def test_a_code_lasts_an_hour(world: World, client: Client) -> None:
    path = f"/app-manifests/{code(world)}/conversions"
    client.now = Instant(START + CODE_LIFE_MS)

    assert client.status("POST", path) == 404


def test_a_name_that_somebody_has_can_be_changed_on_the_page(world: World) -> None:
    page = fields(confirm(world, "gerivdb"))
    taken = post(world, registering.CREATE, page | {"name": "Anna"})

    assert taken.status == 422
    assert "Name is already taken" in taken.body.decode()
    assert fields(taken) == page
    assert post(world, registering.CREATE, fields(taken)).status == 303


def test_what_github_refuses_is_refused(world: World) -> None:
    assert confirm(world, default_events=["installation"]).status == 422
    assert confirm(world, redirect_url=None).status == 422
    assert confirm(world, "nobody-here").status == 200  # who may is checked when the App is made
    assert post(world, "/settings/apps/new", {"manifest": "{"}).status == 422


def test_it_is_installed_on_a_page(world: World, client: Client) -> None:
    client.json("POST", f"/app-manifests/{code(world)}/conversions")
    events(world, START)
    page = "/apps/mine/installations/new"

    assert post(world, page, {"account": "gerivdb"}).status == 303
    assert events(world, START) == [("installation", "created")]
    shown = registering.respond(world, Request("GET", page), START).body.decode()
    assert re.search(r"gerivdb</span>\s*<span class=\"quiet\">installed", shown)
