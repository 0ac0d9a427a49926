"""The words of ``ecos ready``."""

import pytest

from bot.cli.agents import work

RESULT = {
    "ok": True,
    "counts": {"ready": 0, "taken": 1, "blocked": 2, "on_hold": 3},
    "ready": [],
    "taken": [{"item": "acme/api#1", "status": "claimed", "holder": "ada"}],
}


@pytest.mark.parametrize("is_terminal", [False, True])
def test_ready_says_in_progress_as_the_roll_up_does(ecos, monkeypatch, is_terminal):
    monkeypatch.setattr(work, "_call_tool", lambda *_: RESULT)
    monkeypatch.setattr(work, "is_stdout_terminal", lambda: is_terminal)

    shown = ecos("ready").out

    assert shown.startswith("0 ready, 1 in progress, 2 blocked, 3 on hold\n")
    assert "acme/api#1" in shown
    assert "taken" not in shown.lower()


def test_ready_omits_states_without_items_from_its_headline():
    result = RESULT | {"counts": {"ready": 0, "taken": 1, "blocked": 0}}

    assert work._format_counts(result) == "0 ready, 1 in progress"
