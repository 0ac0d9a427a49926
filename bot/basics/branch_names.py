"""Says which names of branches ecos can use."""

import re

BRANCH_PREFIX = "ecos/"
"""How the name of each branch of a runner begins."""

_UNUSABLE_NAME_PATTERN = re.compile(
    r'[\x00-\x20\x7f~^:?*\[\\<>|"]|\.\.|@\{|//|(^|/)\.|\.lock(/|$)|^[-/]|[/.]$|^@?$|^HEAD$'
)


def is_usable_branch_name(name: str) -> bool:
    """Return whether ``git check-ref-format --branch`` accepts ``name``, and Windows can keep it as a file."""
    return not _UNUSABLE_NAME_PATTERN.search(name)
