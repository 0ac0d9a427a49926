"""Completes a bare ``12`` or ``#12`` to the issue of the repository whose git checkout is the current folder."""

import re
from collections.abc import Mapping

from bot.basics.errors import Misconfigured
from bot.cli.caller import CALLER
from bot.cli.client.targets import find_checkout_repository
from bot.config.settings import read_settings
from bot.config.settings_file import merge_settings_file

ITEM_PARAMETERS = ("item", "plan", "issue", "subject", "blocker", "pull", "pull_request")
"""The names of the arguments and options that take an item."""
BARE_NUMBER_PATTERN = re.compile(r"#?([1-9][0-9]{0,6})")
"""Matches an issue number without a repository. It allows seven digits, since eight digits may be the name of
a draft.
"""


def complete_item(reference: str, environment: Mapping[str, str]) -> str:
    """Return ``reference`` with the checkout's repository in front, if it is a bare issue number.

    Any other text is returned unchanged, and so is every text outside a checkout.
    """
    number = BARE_NUMBER_PATTERN.fullmatch(reference.strip())
    if number and (repository := find_checkout_name(environment)):
        return f"{repository}#{number[1]}"
    return reference


def find_checkout_name(environment: Mapping[str, str]) -> str:
    """Return ``owner/repo`` for the checkout in which the command was typed, or an empty text outside one."""
    if caller := CALLER.get():
        return caller.checkout
    try:
        checkout = find_checkout_repository(find_github_host(environment))
    except Misconfigured:
        return ""
    return str(checkout.name) if checkout.repo else ""


def find_github_host(environment: Mapping[str, str]) -> str:
    """Return the host name of the configured GitHub's web pages. Raises Misconfigured."""
    api = merge_settings_file(environment).get("ECOS_GITHUB_API_URL", "")
    return read_settings({"ECOS_GITHUB_API_URL": api}, complete=False).github_host
