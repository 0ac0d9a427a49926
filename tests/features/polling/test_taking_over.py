"""The data folder of a token goes on with an App, or with another token."""

from dataclasses import replace

import pytest

from bot.errors import Misconfigured
from bot.features.claims.tools.arguments import Claim, Context, Discovered, Note
from bot.lab.sandbox import acts
from bot.orchestrator.runtime.limits import SLOW_POLLING, PollingSettings
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.silence import get_silence_end
from bot.state.imports import is_synthetic_installation
from bot.vocabulary import HOUR, Permission
from tests.features.polling.harness import PollingHarness
from tests.features.polling.test_own_writes import (
    CHORE,
    FLUENCE,
    LINKS,
    PLAN,
    WAZAA,
    WORK,
    WithAgents,
    busy,
    roll_up,
)
from tests.replica.harness import policy


@pytest.mark.parametrize("polling", [PollingSettings(), SLOW_POLLING], ids=["polling", "webhooks"])
def test_an_app_keeps_everything_and_the_roll_up(polling: PollingSettings) -> None:
    harness = WithAgents()
    harness.say("tom", CHORE, WORK)
    harness.say("anna", "ECOYSTEM#236", "/ecos mute")
    harness.call("ada", Claim("DevTools#162"))
    harness.call("ada", Note("DevTools#162", "Half done"))
    harness.call("ada", Discovered("A flaky test"))
    harness.catch_up().catch_up()
    old, links, written = roll_up(harness), harness.links(), len([*harness.deeds()])

    harness.restart(None, polling).catch_up()
    assert not any(map(is_synthetic_installation, harness.state.installations))
    assert [*harness.deeds()][written:] == []
    assert harness.links(confirmed=False) == links > LINKS
    assert harness.id("DevTools#162") in CLAIMS.of(harness.state)
    assert get_silence_end(harness.id("ECOYSTEM#236"), harness.state) > harness.now
    assert harness.call("ada", Context("DevTools#162"))["notes"][0]["text"] == "Half done"
    assert harness.call("ada", Context(CHORE))["decisions"][0]["by"] == "tom"
    assert harness.heard_from("anna") == ["CommentWritten"], "only her `/ecos mute`"

    harness.edit("anna", old.id, f"{old.body}\n\nUses Extension#1")
    harness.say("anna", "DevTools#163", "Hello")
    harness.act(acts.CloseIssue("anna", FLUENCE, 20))
    harness.catch_up().catch_up()
    assert roll_up(harness).id == old.id
    assert "Extension" not in roll_up(harness).body
    assert harness.links(confirmed=False) == links
    assert harness.state.items[harness.id("DevTools#163")].author.bot
    assert (harness.labels(CHORE), harness.warnings) == ([], [])


def test_an_app_with_only_the_ledger_keeps_the_roll_up_and_its_seal() -> None:
    harness = busy()
    old, harness.own_writes = roll_up(harness), None
    harness.restart(None)
    for where in ("ECOYSTEM#236", "DevTools#162"):
        harness.say("anna", where, "Part of WAZAA#29")
        harness.catch_up().catch_up()
        assert (roll_up(harness).id, where[:8] in roll_up(harness).body) == (old.id, True)
    reader = PollingHarness(store=harness.world.store, policy=policy(master_issues=[]))
    assert old.id not in {origin.comment for origin in reader.state.statements}


def test_an_app_keeps_an_adoption_by_command() -> None:
    harness = PollingHarness("anna", policy=policy(adopted=[]))
    harness.say("anna", PLAN, "/ecos adopt")
    harness.catch_up().restart(None).say("tom", CHORE, WORK)
    assert harness.catch_up().labels(CHORE) == ["blocked"]
    assert len(harness.shown(PLAN)) == 1


@pytest.mark.long
def test_an_app_that_is_not_installed_yet_waits_and_loses_nothing() -> None:
    harness = busy()
    harness.act(acts.Uninstall("anna", "gerivdb"))
    harness.restart(None)
    (warning,) = harness.warnings
    assert "the App has no repository of gerivdb" in warning
    assert harness.links() == LINKS
    assert harness.restart("anna").links() == LINKS, "the token can go on"
    harness.restart(None).act(acts.Install("anna", "gerivdb"))
    harness.wait(HOUR).flow()
    assert harness.warnings[-1] == "the survey has succeeded, and polling begins"
    assert not any(map(is_synthetic_installation, harness.state.installations))
    assert harness.links() == LINKS


def test_a_token_is_refused_in_the_folder_of_an_app() -> None:
    with pytest.raises(Misconfigured, match="data folder of an App"):
        busy().restart(None).restart("anna")


def test_the_token_of_another_account_goes_on_with_the_roll_up() -> None:
    harness = busy()
    old = roll_up(harness)
    store = harness.world.store
    rita = store.logins["rita"]
    roles = {(repo, rita): Permission.WRITE for repo in store.repositories}
    harness.world.store = replace(store, roles=store.roles.update(roles))
    harness.restart("rita").act(acts.CloseIssue("tom", WAZAA, 31))
    harness.catch_up().catch_up()
    assert roll_up(harness).id == old.id
    assert "1 of 1 done" in roll_up(harness).body
    assert harness.heard_from("anna") == harness.heard_from("rita") == []


def test_the_token_of_an_account_that_may_not_push_loses_and_writes_nothing() -> None:
    harness = busy()
    harness.say("tom", CHORE, "/ecos claim")
    claims, items = CLAIMS.of(harness.catch_up().state), len(harness.state.items)
    harness.say("tom", PLAN, "/ecos status")
    harness.course, since = replace(harness.course, token="ghp_rita"), harness.now
    harness.die()
    harness.wait(10 * 60_000)
    (warning,) = harness.warnings
    assert "the token of rita is refused, since it may not push to any repository" in warning
    assert {request.method for request in harness.requests(since)} == {"GET"}
    assert len(harness.state.items) == items
    assert set(CLAIMS.of(harness.restart("anna").state)) == set(claims) != set()
