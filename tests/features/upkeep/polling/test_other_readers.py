"""How other processes read the comments that ``ecos serve`` wrote with Anna's token: a scan, ``ecos check``,
and an App.
"""

import asyncio
import json
from collections.abc import Callable
from copy import replace
from pathlib import Path

import pytest

from bot.app.lifecycle import Running, run_replica
from bot.basics.vocabulary import CommentId, Duration, RepoName
from bot.config.folder import get_own_writes_path, list_private_files
from bot.config.settings import read_settings
from bot.config.user_token import build_user_auth
from bot.github.own.seal import append_seal
from bot.lab.sandbox import acts
from bot.orchestrator.runtime.limits import PollingSettings, ReplicaLimits
from bot.state.imports import is_synthetic_installation
from bot.system.clock import wall_clock
from tests.cli.living import LONG_TIMEOUTS, LiveSandbox, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.end_to_end.process import ecos
from tests.lab.sandbox.client import person

pytestmark = pytest.mark.anyio
API = RepoName("octo", "api")
SOON = Duration(200)
QUICK = replace(LONG_TIMEOUTS, polling=PollingSettings(active=SOON, quiet=SOON), loop=ReplicaLimits(roll_up_gap=SOON))
STORY = """
name: own
ecosystem:
  app: ecos
  owners: {octo: {}}
  users: {anna: {}}
  repositories:
    octo/api:
      visibility: public
      roles: {anna: admin}
      issues:
        - {number: 1, by: anna, title: Plan}
        - {number: 2, by: anna, title: Change, pull: true}
        - {numbers: 3-4, by: anna, title: Work}
acts:
  - {at: 2025-03-02T09:00:00Z, by: anna, comment: "api#1", body: hello}
expect: []
"""


async def until(replica: Running, holds: Callable[[], object]) -> None:
    while not holds():
        if replica.has_ended:
            await replica.wait_for_failure()
        await asyncio.sleep(0.02)


def written(life: LiveSandbox, marker: str) -> list[str]:
    return [comment.body for comment in life.world.store.comments.values() if marker in comment.body]


def say(life: LiveSandbox, number: int, text: str) -> CommentId:
    effect = life.world.act(acts.Comment("anna", API, number, text), wall_clock())
    life.box.touched()
    return CommentId(effect.id)


@pytest.mark.long
async def test_scan_check_and_app_do_not_attribute_ecos_comments_to_the_token_owner(tmp_path: Path) -> None:
    policy = tmp_path / "ecosystem.yml"
    policy.write_text("{owners: [octo], adopted: [octo], master_issues: [octo/api#1]}")
    async with open_live_sandbox(tmp_path, story=STORY) as life:
        person(life.world, "anna")
        life.environment["ECOS_ECOSYSTEM"] = str(policy)
        hers = {"GITHUB_TOKEN": "ghp_anna", "ECOS_GITHUB_API_URL": life.box.api_url}
        unset = {"ECOS_APP_ID": "", "ECOS_PRIVATE_KEY": "", "ECOS_POLL": "yes"}
        settings = read_settings(life.environment | unset)
        settings = replace(settings, user=build_user_auth(settings.github_host, hers))
        async with run_replica(settings, QUICK) as replica:
            await settled_without_webhooks(replica)
            command = say(life, 2, "/ecos link #1 as implements\n/ecos link #3 as depends-on")
            await until(replica, lambda: written(life, "ecos:links") and written(life, "ecos:reply"))
            await settled_without_webhooks(replica)
        assert get_own_writes_path(settings.data_dir) in list_private_files(settings.data_dir)

        life.world.act(acts.DeleteComment("anna", command), wall_clock())  # `check` would run it
        say(life, 2, append_seal("Depends on #3", "", b"another key", wall_clock(), "issues/2/comments"))
        elsewhere = hers | {"ECOS_DATA_DIR": str(tmp_path / "scan")}
        _, scanned, _ = await ecos(elsewhere, "scan", "octo", "--json")
        assert json.loads(scanned)["links"] == []
        _, checked, _ = await ecos(elsewhere, "check", "octo/api#2", "--level", "gate", "--json")
        assert json.loads(checked)["passed"], checked

        async with run_bot_in_sandbox(life, QUICK) as replica:
            await until(replica, lambda: not any(map(is_synthetic_installation, replica.bot.state.installations)))
            say(life, 4, "Part of #1")
            await until(replica, lambda: any("api/issues/4" in body for body in written(life, "ecos:links")))
            await wait_until_bot_idle(life, replica)
        assert len(written(life, "ecos:links")) == 1


async def settled_without_webhooks(replica: Running) -> None:
    def is_quiet() -> bool:
        state = replica.bot.state
        return bool(state.items) and not (state.imports or state.waiting_causes or state.outbox)

    await until(replica, is_quiet)
