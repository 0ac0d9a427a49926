"""Defines the arguments with which ``ecos plan`` has a pull request tested."""

from bot.api.arguments import Arguments, Item


class AskForHeadTest(Arguments, frozen=True):
    """Have the pull request ``item`` tested if its verdict lacks that. The answer says whether a test will come."""

    item: Item
