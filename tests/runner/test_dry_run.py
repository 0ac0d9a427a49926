"""What ``ecos run --dry-run`` says when nothing can start."""

from contextlib import nullcontext

import pytest

from bot.basics.errors import Misconfigured
from bot.cli.agents import run
from bot.lab.runs.lab import PROFILE
from bot.runner_api.operations import SET
from bot.runner_api.run_listing import Set

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


async def test_idle_dry_run_names_only_the_missing_program(machine, monkeypatch):
    await machine.parts.bot.call(SET, Set(PROFILE, paused=True))
    machine.configure(command=("no-such-agent",))
    shown = []
    monkeypatch.setattr(run, "open_runner_parts", lambda *_: nullcontext(machine.parts))
    monkeypatch.setattr(run, "show_result", lambda *result: shown.append(result))
    options = run.Options(**run.run_command.make_context("run", ["--dry-run", "--folder", "unused"]).params)

    with pytest.raises(Misconfigured, match="no-such-agent"):
        await run._show_dry_run({}, options, machine.parts.profile)

    assert shown == []
