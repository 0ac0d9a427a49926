"""The hidden line that gives the origin ``agent`` to a text which the runner posts with a person's account.

It needs no key, since it can only lower the trust in a text.
"""

import re

_MARK = re.compile(r"^<!-- ecos-run:agent [0-9a-f]+ -->", re.MULTILINE)


def write_agent_mark(digest: str) -> str:
    """Return the line. With ``digest``, the runner recognises what it has posted."""
    return f"<!-- ecos-run:agent {digest} -->"


def has_agent_mark(text: str) -> bool:
    return _MARK.search(text) is not None
