"""A small world to act in, held to GitHub's description where that is at hand."""

import pytest

from bot.lab.sandbox.stories.story import parse_story
from bot.lab.sandbox.world import World
from tests.conformance.observer import GitHubObserver
from tests.lab.sandbox.client import Client, world_from

SMALL = """
name: small
ecosystem:
  app: ecos
  owners:
    gerivdb: {enterprise: geri}
    elsewhere: {kind: user, installed: false}
  users:
    anna: {}
    tom: {}
    rita: {}
    stranger: {}
    cousin: {enterprise: geri}
    renobot: {bot: true}
  repositories:
    gerivdb/WAZAA:
      visibility: public
      roles: {anna: admin, tom: triage, rita: read}
      issues:
        - {number: 29, by: anna, title: The plan, body: The plan of all.}
        - {number: 30, by: tom, title: A change, pull: true}
    gerivdb/Vault:
      visibility: private
      roles: {anna: admin}
      issues:
        - {number: 1, by: anna, title: Secret}
    gerivdb/Inner:
      visibility: internal
      roles: {anna: maintain}
    elsewhere/Open:
      visibility: public
      issues:
        - {number: 1, by: stranger, title: Abroad}
    elsewhere/Closed:
      visibility: private
acts:
  - {at: 2026-03-02T09:00:00Z, by: anna, comment: "WAZAA#29", body: hello}
expect: []
"""


@pytest.fixture
def world(observer: GitHubObserver | None) -> World:
    return world_from(parse_story(SMALL, "small.yml"), observer)


@pytest.fixture
def client(world: World) -> Client:
    return Client(world)
