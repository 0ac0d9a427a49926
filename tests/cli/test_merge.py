"""``ecos merge`` against a running bot, from the offer to turn it on to the merged pull request."""

import asyncio
import io
from dataclasses import replace

import pytest

from bot.app.lifecycle import run_replica
from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import HOUR, IssueId
from bot.cli.main import main
from bot.config.settings import read_settings
from bot.config.user_token import build_user_auth
from bot.features.pulls.merging.policy_key import turn_on_merging
from bot.lab.sandbox import acts, shell
from bot.lab.sandbox.world import World
from bot.state.feature_tables.merges import MERGE_REQUESTS
from bot.system.clock import wall_clock
from tests.cli.living import STORY, WAZAA, build_bot_environment
from tests.features.pulls.merging.pins_harness import make_rehearsal, store_rehearsal
from tests.replica.harness import build_seeded_store


class Keyboard(io.StringIO):
    def isatty(self):
        return True


@pytest.mark.slow
@pytest.mark.anyio
async def test_first_merge_command_offers_to_enable_merging_and_merges_after_consent(tmp_path, monkeypatch, capfd):
    store, file = build_seeded_store(STORY), tmp_path / "ecosystem.yml"
    world = World(replace(store, user_tokens=store.user_tokens.set("ghp_a", store.logins["anna"])))
    world.act(acts.OpenPull("anna", WAZAA, "Work", "", 40, {"a.py": "1"}), wall_clock() - HOUR)
    pull = IssueId(store.repository_named(WAZAA).id, 40)
    file.write_text("owners: [gerivdb]\n")

    async def merge(typed, *options):
        monkeypatch.setattr("sys.stdin", Keyboard(typed))
        capfd.readouterr()
        return await asyncio.to_thread(main, ("merge", "WAZAA#40", *options), variables)

    async with shell.running(world, None, tmp_path / "journal.jsonl", wall_clock) as box:
        variables = build_bot_environment(tmp_path / "data", box.api_url)
        del (variables["ECOS_APP_ID"], variables["ECOS_PRIVATE_KEY"], variables["ECOS_WEBHOOK_SECRET"])
        variables |= {"ECOS_POLL": "yes", "GH_TOKEN": "ghp_a", "ECOS_ECOSYSTEM": str(file)}
        settings = replace(read_settings(variables), user=build_user_auth("github.com", variables), crews=None)
        async with run_replica(settings) as replica:
            while pull not in replica.bot.state.items:  # noqa: ASYNC110 nothing signals it
                await asyncio.sleep(0.05)
            assert await merge("y\n", "--yes") == 1
            assert await merge("\n") == 1
            assert "can act as you" in capfd.readouterr().err
            assert "merge" not in file.read_text()
            assert await merge("y\n\n") == 1
            assert box.world.store.issues[pull].open
            assert await merge("y\n", "--json") == 0
            printed = capfd.readouterr().out
    assert '"stage": "merged"' in printed
    assert box.world.store.issues[pull].merged_at


@pytest.mark.parametrize(
    ("before", "after"),
    [
        (b"owners: [acme]", b"owners: [acme]\nmerge: true\n"),
        (b"merge: false # later\r\nowners: [acme]\r\n", b"merge: true # later\r\nowners: [acme]\r\n"),
    ],
)
def test_enabling_merging_preserves_rest_of_policy_file(tmp_path, before, after):
    file = tmp_path / "ecosystem.yml"
    file.write_bytes(before)
    turn_on_merging(file)
    assert file.read_bytes() == after


def test_enabling_merging_fails_and_leaves_flow_style_yaml_policy_unchanged(tmp_path):
    file = tmp_path / "ecosystem.yml"
    file.write_text("{owners: [acme]}")
    with pytest.raises(Misconfigured, match="yourself"):
        turn_on_merging(file)
    assert file.read_text() == "{owners: [acme]}"


@pytest.mark.slow
@pytest.mark.anyio
async def test_merge_command_asks_whether_to_wait_for_a_release(tmp_path, monkeypatch, capfd):
    store = build_seeded_store(STORY)
    file = tmp_path / "ecosystem.yml"
    file.write_text("owners: [gerivdb]\nmerge: true\n")
    world = World(replace(store, user_tokens=store.user_tokens.set("ghp_a", store.logins["anna"])))
    world.act(acts.OpenPull("anna", WAZAA, "Work", "", 40, {"a.py": "1"}), wall_clock() - HOUR)
    pull = IssueId(store.repository_named(WAZAA).id, 40)
    library = IssueId(pull.repo, 41)
    world.act(acts.OpenPull("anna", WAZAA, "Library", "", 41, {"b.py": "1"}), wall_clock() - HOUR)

    async with shell.running(world, None, tmp_path / "journal.jsonl", wall_clock) as box:
        variables = build_bot_environment(tmp_path / "data", box.api_url)
        del (variables["ECOS_APP_ID"], variables["ECOS_PRIVATE_KEY"], variables["ECOS_WEBHOOK_SECRET"])
        variables |= {"ECOS_POLL": "yes", "GH_TOKEN": "ghp_a", "ECOS_ECOSYSTEM": str(file)}
        settings = replace(read_settings(variables), user=build_user_auth("github.com", variables), crews=None)
        async with run_replica(settings) as replica:
            while not {pull, library} <= {*replica.bot.state.items}:  # noqa: ASYNC110 nothing signals it
                await asyncio.sleep(0.05)
            assert await asyncio.to_thread(main, ("merge", "WAZAA#41", "--yes"), variables) == 0
            while replica.bot.state.items[library].is_open_pull:  # noqa: ASYNC110 nothing signals it
                await asyncio.sleep(0.05)
            store_rehearsal(replica.bot.state, make_rehearsal(old_pins_pass=True, library=library), pull, library)
            monkeypatch.setattr("sys.stdin", Keyboard("y\ny\n"))
            merging = asyncio.create_task(asyncio.to_thread(main, ("merge", "WAZAA#40"), variables))
            while not (pull in MERGE_REQUESTS.of(replica.bot.state) or merging.done()):  # noqa: ASYNC110 nothing signals it
                await asyncio.sleep(0.05)
            await asyncio.to_thread(main, ("merge", "WAZAA#40", "--cancel"), variables)
            await merging
            assert MERGE_REQUESTS.of(replica.bot.state)[pull].pulls[0].awaits_pins
    printed = capfd.readouterr().out
    assert printed.index("that version stays") < printed.index("will wait until you release")
