"""``ecos doctor`` names the profiles that are paused."""

import pytest

from bot.runner_api.run_listing import Set
from tests.features.agents.runs.run_harness import PROFILE, RunHarness

pytestmark = pytest.mark.slow


def test_doctor_warns_of_a_paused_profile_until_it_is_resumed(ecos, monkeypatch):
    harness = RunHarness()
    monkeypatch.setattr("bot.cli.doctor.command.recover_state", lambda _: harness.state)
    warning = f"warn   profiles: {PROFILE} is paused.\n       Resume: `ecos run resume {PROFILE}`"

    harness.ask(Set(PROFILE, paused=True))
    assert warning in ecos("doctor").out

    harness.ask(Set(PROFILE, paused=False))
    assert "is paused" not in ecos("doctor").out
