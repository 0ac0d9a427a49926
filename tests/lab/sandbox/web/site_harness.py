"""Sends GET and POST requests to the web pages of the simulated GitHub."""

from urllib.parse import urlencode

from bot.basics.vocabulary import RepoName
from bot.lab.sandbox.web import site
from bot.lab.sandbox.wire import Request, Response
from bot.lab.sandbox.world import World
from tests.lab.sandbox.client import START

WAZAA = RepoName("gerivdb", "WAZAA")
PAGE = "/gerivdb/WAZAA/issues/29"


def get(world: World, path: str, **query: str) -> Response:
    return site.respond(world, Request("GET", path, query), START)


def post(world: World, path: str, **form: str) -> Response:
    return site.respond(world, Request("POST", path, body=urlencode(form).encode()), START)


def text(response: Response) -> str:
    return response.body.decode()
