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
    assert ("\napi#1" if is_terminal else " acme/api#1") in shown
    assert "taken" not in shown.lower()


def test_ready_omits_states_without_items_from_its_headline():
    result = RESULT | {"counts": {"ready": 0, "taken": 1, "blocked": 0}}

    assert work._format_counts(result) == "0 ready, 1 in progress"


@pytest.mark.parametrize(("other", "first"), [("acme/api#1", "web#2"), ("octo/api#1", "acme/web#2")])
def test_terminal_ends_with_the_command_for_the_first_issue_and_names_owners_only_if_they_differ(
    ecos, monkeypatch, other, first
):
    ready = [{"item": "acme/web#2", "title": "Icons", "why": "blocks 2"}]
    taken = [{"item": other, "status": "claimed", "holder": "ada"}]
    result = RESULT | {"counts": {"ready": 1, "taken": 1}, "ready": ready, "taken": taken}
    monkeypatch.setattr(work, "_call_tool", lambda *_: result)
    monkeypatch.setattr(work, "is_stdout_terminal", lambda: True)

    shown = ecos("ready").out

    assert "claimed by ada" in shown
    assert f"\n{first} " in shown
    assert shown.endswith("`ecos run 'acme/web#2'`\n")
