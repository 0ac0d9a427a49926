"""Offers once to have a runner test each push to a pull request."""

import re
from collections.abc import Mapping
from pathlib import Path

import click

from bot.basics.errors import Misconfigured, UserMistake
from bot.cli.output.formatting import print_safe_text
from bot.config.plain_text import NotTextError, decode_text
from bot.features.pulls.merging.policy_key import set_policy_flag
from bot.runner.agents.profiles import load_profile

KEY = "test_pull_requests"
_NOTICE = (
    "\necos can be your CI: on this machine, it tests each push to a pull request whose author has write access, "
    "and shows the result on GitHub as `ecos / tests`. No model is called. "
    "The token must be allowed to write commit statuses."
)


def offer_pull_request_tests(file: Path | None, agent: str, settings: Mapping[str, str]) -> None:
    """Ask whether to turn the key on, if ``agent`` has test commands. The answer goes into the policy ``file``."""
    if file is None or not _lacks_key(file) or not _has_test_commands(agent, settings):
        return
    print_safe_text(_NOTICE)
    try:
        set_policy_flag(file, KEY, is_on=click.confirm(f"Set `{KEY}: true` in {file}?"))
    except Misconfigured as error:
        print_safe_text(f"Your answer is not saved, since {error}")


def _lacks_key(file: Path) -> bool:
    try:
        return not re.search(rf"(?m)^{KEY}[ \t]*:", decode_text(file.read_bytes()))
    except OSError, NotTextError:
        return False  # The start says what is wrong with the file.


def _has_test_commands(agent: str, settings: Mapping[str, str]) -> bool:
    try:
        return any(pattern.has_tests for pattern in load_profile(agent, None, settings).list_test_patterns())
    except Misconfigured, UserMistake:
        return False
