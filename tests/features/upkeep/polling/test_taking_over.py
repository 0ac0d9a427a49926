"""A data folder that was used with a user's token can be used further with an App, or with another token."""

from copy import replace

import pytest

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import HOUR, Permission
from bot.lab.sandbox import acts
from bot.orchestrator.runtime.limits import SLOW_POLLING, PollingSettings
from bot.runner_api.agent_tools import Claim, Context, Discovered, Note
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.silence import get_silence_end
from bot.state.imports import is_synthetic_installation
from tests.choice import mark_long_except
from tests.features.upkeep.polling.harness import PollingHarness
from tests.features.upkeep.polling.own_writes_harness import (
    CHORE,
    FLUENCE,
    LINKS,
    PLAN,
    WAZAA,
    WORK,
    PollingAgentHarness,
    find_roll_up_comment,
    start_with_each_kind_of_write,
)
from tests.replica.harness import build_test_policy

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    "polling", mark_long_except([PollingSettings(), SLOW_POLLING], SLOW_POLLING), ids=["polling", "webhooks"]
)
def test_switch_from_token_to_app_keeps_the_state_and_the_rollup_comment(polling: PollingSettings) -> None:
    harness = PollingAgentHarness()
    harness.comment("tom", CHORE, WORK)
    harness.comment("anna", "ECOYSTEM#236", "/ecos mute")
    harness.call("ada", Claim("DevTools#162"))
    harness.call("ada", Note("DevTools#162", "Half done"))
    harness.call("ada", Discovered("A flaky test"))
    harness.catch_up().catch_up()
    old, links, written = (find_roll_up_comment(harness), harness.list_links(), len([*harness.iter_app_writes()]))

    harness.restart(None, polling).catch_up()
    assert not any(map(is_synthetic_installation, harness.state.installations))
    assert [*harness.iter_app_writes()][written:] == []
    assert harness.list_links(confirmed=False) == links > LINKS
    assert harness.get_item_id("DevTools#162") in CLAIMS.of(harness.state)
    assert get_silence_end(harness.get_item_id("ECOYSTEM#236"), harness.state) > harness.now
    assert harness.call("ada", Context("DevTools#162"))["notes"][0]["text"] == "Half done"
    assert harness.call("ada", Context(CHORE))["decisions"][0]["by"] == "tom"
    assert harness.heard_from("anna") == ["CommentWritten"], "only her `/ecos mute`"

    harness.edit_comment("anna", old.id, f"{old.body}\n\nUses Extension#1")
    harness.comment("anna", "DevTools#163", "Hello")
    harness.act(acts.CloseIssue("anna", FLUENCE, 20))
    harness.catch_up().catch_up()
    assert find_roll_up_comment(harness).id == old.id
    assert "Extension" not in find_roll_up_comment(harness).body
    assert harness.list_links(confirmed=False) == links
    assert harness.state.items[harness.get_item_id("DevTools#163")].author.bot
    assert (harness.list_labels(CHORE), harness.warnings) == ([], [])


@pytest.mark.long
def test_switch_to_app_without_the_write_journal_keeps_the_rollup_and_its_signature() -> None:
    harness = start_with_each_kind_of_write()
    old, harness.own_writes = find_roll_up_comment(harness), None
    harness.restart(None)
    for where in ("ECOYSTEM#236", "DevTools#162"):
        harness.comment("anna", where, "Part of WAZAA#29")
        harness.catch_up().catch_up()
        assert (find_roll_up_comment(harness).id, where[:8] in find_roll_up_comment(harness).body) == (old.id, True)
    reader = PollingHarness(store=harness.world.store, policy=build_test_policy(master_issues=[]))
    assert old.id not in {origin.comment for origin in reader.state.statements}


def test_switch_from_token_to_app_keeps_the_effect_of_the_adopt_command() -> None:
    harness = PollingHarness("anna", policy=build_test_policy(adopted=[]))
    harness.comment("anna", PLAN, "/ecos adopt")
    harness.catch_up().restart(None).comment("tom", CHORE, WORK)
    assert harness.catch_up().list_labels(CHORE) == ["blocked"]
    assert len(harness.list_roll_up_texts(PLAN)) == 1


@pytest.mark.long
def test_switch_to_an_uninstalled_app_waits_for_the_installation_and_keeps_links() -> None:
    harness = start_with_each_kind_of_write()
    harness.act(acts.Uninstall("anna", "gerivdb"))
    harness.restart(None)
    (warning,) = harness.warnings
    assert "the App has no repository of gerivdb" in warning
    assert harness.list_links() == LINKS
    assert harness.restart("anna").list_links() == LINKS, "the token can go on"
    harness.restart(None).act(acts.Install("anna", "gerivdb"))
    harness.wait(HOUR).run_until_idle()
    assert harness.warnings[-1] == "the survey has succeeded, and polling begins"
    assert not any(map(is_synthetic_installation, harness.state.installations))
    assert harness.list_links() == LINKS


def test_user_token_is_refused_in_the_data_folder_of_an_app() -> None:
    with pytest.raises(Misconfigured, match="data folder of an App"):
        start_with_each_kind_of_write().restart(None).restart("anna")


def test_switch_to_another_users_token_keeps_updating_the_same_rollup() -> None:
    harness = start_with_each_kind_of_write()
    old = find_roll_up_comment(harness)
    store = harness.world.store
    rita = store.logins["rita"]
    roles = {(repo, rita): Permission.WRITE for repo in store.repositories}
    harness.world.store = replace(store, roles=store.roles.update(roles))
    harness.restart("rita").act(acts.CloseIssue("tom", WAZAA, 31))
    harness.catch_up().catch_up()
    assert find_roll_up_comment(harness).id == old.id
    assert "1 of 1 done" in find_roll_up_comment(harness).body
    assert harness.heard_from("anna") == harness.heard_from("rita") == []


def test_token_without_push_access_is_refused_without_writes_or_data_loss() -> None:
    harness = start_with_each_kind_of_write()
    harness.comment("tom", CHORE, "/ecos claim")
    claims, items = CLAIMS.of(harness.catch_up().state), len(harness.state.items)
    harness.comment("tom", PLAN, "/ecos status")
    harness.course, since = replace(harness.course, token="ghp_rita"), harness.now
    harness.crash_and_restart()
    harness.wait(10 * 60_000)
    (warning,) = harness.warnings
    assert "the token of rita is refused, since it may not push to any repository" in warning
    assert {request.method for request in harness.requests(since)} == {"GET"}
    assert len(harness.state.items) == items
    assert set(CLAIMS.of(harness.restart("anna").state)) == set(claims) != set()
