"""A message must not land on a row of a live display, such as the runner's table of slots."""

import io
import sys

import pytest
from rich.console import Console
from rich.live import Live

from bot.cli.output.formatting import print_safe_text


class Screen(io.TextIOWrapper):
    def isatty(self):
        return True


@pytest.mark.parametrize("err", [False, True])
def test_message_replaces_the_row_which_is_drawn_again_below_it(monkeypatch, err):
    screen = Screen(io.BytesIO(), encoding="utf-8", write_through=True)
    monkeypatch.setattr(sys, "stdout", screen)
    monkeypatch.setattr(sys, "stderr", screen)
    console = Console(file=screen, force_interactive=True, legacy_windows=False, _environ={"TERM": "xterm"})
    with Live("idle", console=console, auto_refresh=False) as live:
        live.refresh()
        print_safe_text("Warning", err=err)
        shown = screen.buffer.getvalue().decode()

    assert "idleWarning" not in shown
    assert shown.endswith("idle")
