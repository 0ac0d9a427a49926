"""Fetches the pages of the simulated GitHub that show a pull request's checks."""

from bot.lab.sandbox.web import site
from bot.lab.sandbox.wire import Request
from bot.lab.sandbox.world import World
from tests.lab.sandbox.client import START

PAGE = "/gerivdb/WAZAA/pull/30"


def get(world: World, path: str = f"{PAGE}/thread") -> str:
    return site.respond(world, Request("GET", path), START).body.decode()
