"""A bot that gets SIGKILL between any two steps of a reply still posts exactly one reply after its restart."""

from pathlib import Path
from signal import SIGKILL

import pytest

from bot.lab.sandbox.wire import Observer
from bot.log.reader import LedgerReader
from tests.cli.living import LiveSandbox, open_live_sandbox
from tests.end_to_end.process import load_state_from_ledger, run_delaying_proxy, run_quick_bot, wait_until

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
LATER = [pytest.param(step, marks=pytest.mark.long) for step in ("received", "decided", "attempting", "done")]
STEPS = ("written", *LATER)
"""``written``: GitHub has the comment, and its answer never arrives."""


def list_command_entry_kinds(life: LiveSandbox) -> list[str]:
    """Return the kinds of the log entries that belong to the webhook of the command's comment."""
    with LedgerReader(life.settings().ledger_path) as history:
        entries = [record.entry for record in history.read()]
    hook = [entry.key for entry in entries if entry.kind == "received" and b"comment-written" in entry.payload]
    return [entry.kind for entry in entries if hook and entry.key == hook[0]]


def is_finished_and_idle(life: LiveSandbox) -> bool:
    state = load_state_from_ledger(life)
    return (
        life.box.idle() and "done" in list_command_entry_kinds(life) and not state.waiting_causes and not state.outbox
    )


def replies(life: LiveSandbox) -> list[str]:
    return [body for body in life.comments() if "<!-- ecos:reply" in body]


@pytest.mark.parametrize("step", STEPS)
async def test_reply_is_posted_exactly_once_after_sigkill_at_any_step(
    step: str, tmp_path: Path, observer: Observer | None
) -> None:
    async with open_live_sandbox(tmp_path, observer) as life:
        async with run_delaying_proxy(life.box.url) as slow, run_quick_bot(life, slow.url) as first:
            if step != "written":
                slow.open.set()
            await wait_until(lambda: bool(load_state_from_ledger(life).installations), first)
            life.say("anna", "/ecos help")
            if step == "written":
                await slow.arrived.wait()
            else:
                await wait_until(lambda: step in list_command_entry_kinds(life), first)
            first.send_signal(SIGKILL)
            await first.wait()

        async with run_quick_bot(life, life.box.url) as second:
            await wait_until(lambda: is_finished_and_idle(life), second)

        assert len(replies(life)) == 1
        assert list_command_entry_kinds(life).count("decided") == 1
