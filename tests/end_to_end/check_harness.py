"""A story with a waiting pull request, and the environment that GitHub Actions gives to ``ecos check``."""

from typing import Any

from bot.basics.vocabulary import RepoName
from bot.system.clock import wall_clock
from tests.cli.living import LiveSandbox
from tests.lab.sandbox.client import Client

KIVA = RepoName("gerivdb", "KIVA")
STORY = """
name: waiting
ecosystem:
  app: ecos
  owners: {gerivdb: {}}
  users: {anna: {}, rita: {}}
  repositories:
    gerivdb/KIVA:
      visibility: public
      roles: {anna: admin, rita: read}
      issues:
        - number: 12
          by: rita
          title: A change
          pull: true
          body: "Depends-On: WAZAA#31\\nDepends-On: WAZA#31\\nDepends-On: Vault#1\\n\\nBlocked by FLUENCE#20. Fixes #11"
        - {number: 11, by: anna, title: A wish}
        - {number: 13, by: anna, title: Alone, pull: true}
    gerivdb/WAZAA:
      visibility: public
      roles: {anna: admin}
      issues:
        - {number: 31, by: anna, title: "100% @rita\\n::error::x", pull: true, body: "Depends on: KIVA#12"}
    gerivdb/FLUENCE:
      visibility: public
      roles: {anna: admin}
      issues:
        - {number: 20, by: anna, title: Streams}
        - {number: 21, by: anna, title: Rivers}
    gerivdb/Vault:
      visibility: private
      roles: {anna: admin}
      issues:
        - {number: 1, by: anna, title: Secret}
acts:
  - {at: 2025-03-02T09:00:00Z, by: anna, comment: "WAZAA#31", body: hello}
expect: []
"""


def build_token_environment(life: LiveSandbox, **narrow: Any) -> dict[str, str]:
    """Return the environment variables by which a GitHub Actions runner passes a token to a step."""
    client = Client(life.world, wall_clock()).signed_in(**narrow)
    return {"GITHUB_TOKEN": client.token, "GITHUB_API_URL": life.box.api_url}
