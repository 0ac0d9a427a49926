"""The terminal's advice leads to a command that works there."""

from types import SimpleNamespace

import pytest

from bot.runner_api import runs
from bot.runner_api.run_listing import ProfileRow

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(("profile", "is_script"), [("ecos-copy", True), ("kilo", False)])
def test_run_status_says_that_ecos_up_starts_an_idle_script(profile, is_script, ecos, monkeypatch):
    usage = {"running": 0, "attempts": 1, "seconds": 0, "dollars": 0, "paused": None, "paused_until": None}
    row = ProfileRow(name=profile, limits=runs.ProfileLimits(), is_asking=False, **usage)
    monkeypatch.setattr("bot.cli.client.remote.call_operation", lambda *_: SimpleNamespace(profiles=[row], runs=[]))

    printed = ecos("run", "status").out

    assert ("`ecos up` starts" in printed, "not connected" in printed) == (is_script, not is_script)


def test_close_names_the_commands_that_close_a_plan(ecos):
    assert "`ecos merge ITEM`" in ecos("close", "WAZAA#29").err


def test_reject_says_how_to_close_the_issue(ecos, monkeypatch):
    monkeypatch.setattr("bot.cli.plans.comment_commands.send_to_running_bot", lambda *_: {"ok": True, "message": ""})

    assert "ecos drop ITEM" in ecos("reject").out


@pytest.mark.parametrize("option", [("--script", "fix"), ("--copy", "WAZAA:hook"), ("--no-plan",)])
def test_refusal_of_one_word_names_the_option_that_was_typed(option, ecos, monkeypatch):
    monkeypatch.setattr("bot.cli.plans.split_command.check_script", lambda *_: None)

    assert f"{option[0]} needs one sentence of several words" in ecos("split", "fix", *option).err
