"""A server prints the dashboard's key only to a terminal."""

import sys

import pytest

from bot.cli.output.dashboard import describe_dashboard_address
from bot.config.dashboard import AnonymousAccess, DashboardSettings


@pytest.mark.parametrize("access", AnonymousAccess)
@pytest.mark.parametrize("is_terminal", [True, False])
def test_terminal_gets_the_key_and_a_log_the_command_that_prints_it(monkeypatch, access, is_terminal):
    monkeypatch.setattr(sys.stdout, "isatty", lambda: is_terminal)

    text = describe_dashboard_address(DashboardSettings(0, open=access), "http://localhost:8040", "5ec2e7")

    assert text.startswith("http://localhost:8040")
    assert ("5ec2e7" in text, "`ecos status --dashboard`" in text) == (is_terminal, not is_terminal)


def test_dashboard_without_a_key_has_only_its_address():
    assert describe_dashboard_address(DashboardSettings(0), "http://localhost:8040", "") == "http://localhost:8040"
