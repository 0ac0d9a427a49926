"""In a checkout, ``12`` and ``#12`` mean that repository's issue. Most commands import this, so it imports little."""

import re
from collections.abc import Mapping

from bot.config.saved import merge_settings_file
from bot.errors import Misconfigured

ITEM_PARAMETERS = ("item", "plan", "issue", "subject", "blocker", "pull", "pull_request")
"""The names of the arguments and options that take an item."""
NUMBER = re.compile(r"#?([1-9][0-9]{0,6})")
"""Eight digits may be the name of a draft."""


def complete_item(words: str, environment: Mapping[str, str]) -> str:
    """Put the repository of the checkout before a bare number. All other words, and all outside a checkout, stay."""
    number = NUMBER.fullmatch(words.strip())
    if number is None:
        return words
    from bot.cli.client.targets import of_checkout  # noqa: PLC0415

    try:
        checkout = of_checkout(find_github_host(environment))
    except Misconfigured:
        return words
    return f"{checkout.name}#{number[1]}" if checkout.repo else words


def find_github_host(environment: Mapping[str, str]) -> str:
    """Find the host of the configured GitHub's pages. Raises Misconfigured."""
    from bot.config.settings import read_settings  # noqa: PLC0415

    api = merge_settings_file(environment).get("ECOS_GITHUB_API_URL", "")
    return read_settings({"ECOS_GITHUB_API_URL": api}, complete=False).github_host
