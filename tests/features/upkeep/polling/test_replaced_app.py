"""An installation is gone without a webhook, as after ``ecos setup --replace`` or an uninstall while ecos polls."""

from copy import replace

import pytest

from bot.basics.persistent_map import Map
from bot.basics.vocabulary import HOUR
from bot.cli.client.service import explain_why_nobody_is_served
from bot.github.port import NoToken
from bot.lab.sandbox import acts
from bot.lab.sandbox.direct import Port
from bot.orchestrator.runtime.limits import SLOW_POLLING, PollingSettings
from bot.runner_api.agent_tools import Claim, Context, Note
from tests.features.upkeep.polling.own_writes_harness import CHORE, WORK, PollingAgentHarness

pytestmark = pytest.mark.slow
PACES = pytest.mark.parametrize("polling", [PollingSettings(), SLOW_POLLING], ids=["polling", "webhooks"])
NOTED = "DevTools#162"


@pytest.fixture
def refusals(monkeypatch):
    """The calls for which GitHub has refused a token."""
    refused, send = [], Port.send

    def send_and_note(github, call, now):
        if isinstance(outcome := send(github, call, now), NoToken):
            refused.append(call)
        return outcome

    monkeypatch.setattr(Port, "send", send_and_note)
    return refused


def start_with_a_note(polling):
    harness = PollingAgentHarness().restart(None, polling)
    harness.call("ada", Claim(NOTED))
    harness.call("ada", Note(NOTED, "Half done"))
    return harness.catch_up()


def lose_installations(harness):
    """Remove all installations without a webhook, since a new App has none."""
    harness.world.store = replace(harness.world.store, installations=Map())


def install_app(harness):
    for owner in ("gerivdb", "partner"):
        harness.act(acts.Install("anna", owner))


def assert_work_goes_on(harness, refusals):
    assert set(harness.state.installations) <= set(harness.world.store.installations)
    assert harness.call("ada", Context(NOTED))["notes"][0]["text"] == "Half done"
    refusals.clear()
    harness.comment("tom", CHORE, WORK)
    harness.wait(2 * HOUR).run_until_idle()
    assert (harness.list_labels(CHORE), refusals) == (["blocked"], [])


@PACES
def test_new_installation_replaces_the_old_one_of_its_account(polling, refusals):
    harness = start_with_a_note(polling)
    lose_installations(harness)
    install_app(harness)

    harness.restart(None, polling).catch_up()

    assert harness.warnings == []
    assert_work_goes_on(harness, refusals)


@PACES
def test_ecos_says_once_to_install_the_app_and_asks_for_no_token_until_then(polling, refusals):
    harness = start_with_a_note(polling)
    lose_installations(harness)

    harness.restart(None, polling).catch_up()
    refusals.clear()
    harness.wait(2 * HOUR)

    assert refusals == []
    assert [warning.partition(" there")[0] for warning in harness.warnings] == [
        f"the App is not installed for {owner}: install it" for owner in ("gerivdb", "partner")
    ]
    assert "install the App" in explain_why_nobody_is_served(harness.state, {})
    install_app(harness)
    harness.wait(HOUR).run_until_idle()
    assert_work_goes_on(harness, refusals)
