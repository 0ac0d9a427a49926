"""``ecos merge`` against a running bot, from the offer to turn it on to the merged pull request."""

import asyncio
import io
from copy import replace

import pytest

from bot.app.lifecycle import run_replica
from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import HOUR, IssueId
from bot.cli.main import main
from bot.cli.plans.merge import is_same_list
from bot.config.settings import read_settings
from bot.config.user_token import build_user_auth
from bot.features.pulls.merging.policy_key import turn_on_merging
from bot.features.pulls.merging.request.arguments import MergeList, MergeListRow
from bot.lab.sandbox import acts, shell
from bot.lab.sandbox.world import World
from bot.record.merge_tests import MergeTestRegistration, are_all_agents_wrapped
from bot.state.feature_tables.merges import MERGE_REQUESTS
from bot.state.feature_tables.uses import MANIFEST_SUMMARIES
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
            wrapped = (MergeTestRegistration("kilo", (), has_wrapper=True),)
            with monkeypatch.context() as patch:
                patch.setattr("bot.cli.plans.merge.list_local_registrations", lambda *_: wrapped)
                assert await merge("\n") == 1
            assert "can act as you" not in capfd.readouterr().err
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


@pytest.mark.slow
@pytest.mark.anyio
async def test_large_merge_is_listed_without_github_and_asks_again_only_if_github_differs(tmp_path, monkeypatch, capfd):
    monkeypatch.setattr("bot.features.pulls.merging.tools.stored_listing.MAX_UNPACED_PULLS", 0)
    store = build_seeded_store(STORY)
    file = tmp_path / "ecosystem.yml"
    file.write_text("owners: [gerivdb]\nmerge: true\n")
    world = World(replace(store, user_tokens=store.user_tokens.set("ghp_a", store.logins["anna"])))
    pull, commented = (IssueId(store.repository_named(WAZAA).id, number) for number in (40, 41))
    for item in (pull, commented):
        world.act(
            acts.OpenPull("anna", WAZAA, "Work", "", item.number, {f"{item.number}.py": "1"}), wall_clock() - HOUR
        )
    world.act(acts.Comment("anna", WAZAA, 41, "This breaks the import."), wall_clock() - HOUR)

    async def merge(item, typed):
        monkeypatch.setattr("sys.stdin", Keyboard(typed))
        capfd.readouterr()
        await asyncio.to_thread(main, ("merge", f"WAZAA#{item.number}"), variables)
        return "".join(capfd.readouterr())

    async with shell.running(world, None, tmp_path / "journal.jsonl", wall_clock) as box:
        variables = build_bot_environment(tmp_path / "data", box.api_url)
        del (variables["ECOS_APP_ID"], variables["ECOS_PRIVATE_KEY"], variables["ECOS_WEBHOOK_SECRET"])
        variables |= {"ECOS_POLL": "yes", "GH_TOKEN": "ghp_a", "ECOS_ECOSYSTEM": str(file)}
        settings = replace(read_settings(variables), user=build_user_auth("github.com", variables), crews=None)
        async with run_replica(settings) as replica:
            bot = replica.bot
            while len(bot.state.head_commits) < 2 or pull.repo not in MANIFEST_SUMMARIES.of(bot.state):  # noqa: ASYNC110
                await asyncio.sleep(0.05)
            printed = await merge(commented, "y\nn\n")
            assert printed.count("WAZAA#41 at") == printed.count("Merge 1 pull request") == 2
            assert printed.count("This breaks the import") == 1
            assert not MERGE_REQUESTS.of(bot.state)

            printed = await merge(pull, "y\n")
    assert "now compares this list" in printed
    assert printed.count("Merge 1 pull request") == 1
    assert box.world.store.issues[pull].merged_at


ROW = MergeListRow(item="acme/api#2", title="Work", url="", head="5d1c0aa1", base="main", stage="", note="")
STORED_LIST = MergeList("acme/api#1", True, True, (ROW,), (), (), is_running=False, is_stored=True)


@pytest.mark.parametrize(
    ("changes", "is_same"),
    [
        ({"is_stored": False, "listed_at": 5}, True),
        ({"pulls": (replace(ROW, head="5d1c0aa2"),)}, False),
        ({"pulls": (replace(ROW, base="release"),)}, False),
        ({"pulls": (replace(ROW, branch_update="ecos merges its base into it."),)}, False),
        ({"pulls": (ROW, replace(ROW, item="acme/web#2"))}, False),
        ({"left_out": (replace(ROW, item="acme/web#2", note="waits."),)}, False),
        ({"warnings": (replace(ROW, note="has an unanswered comment."),)}, False),
    ],
)
def test_answer_to_a_stored_list_holds_only_if_github_gives_the_same_list(changes, is_same):
    assert is_same_list(STORED_LIST, replace(STORED_LIST, **changes)) is is_same


@pytest.mark.parametrize(
    ("other", "are_wrapped"),
    [
        ({"has_wrapper": True}, True),
        ({"has_wrapper": False, "is_script": True}, True),
        ({"has_wrapper": False}, False),
        ({"has_wrapper": None}, False),
        ({"has_wrapper": True, "is_remote": True}, False),
    ],
)
def test_agents_count_as_wrapped_only_if_that_is_known_of_each(other, are_wrapped):
    registrations = (MergeTestRegistration("kilo", (), has_wrapper=True), MergeTestRegistration("other", (), **other))

    assert are_all_agents_wrapped(registrations) == are_wrapped
