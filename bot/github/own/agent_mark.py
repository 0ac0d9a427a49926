"""Writes and detects the hidden line that marks a text as an agent's when the runner posts it with a person's account.

Such a text gets the origin ``agent``. The mark needs no key, since it can only lower the trust in a text.
"""

import re

_MARK = re.compile(r"^<!-- ecos-run:agent [0-9a-f]+ -->", re.MULTILINE)


def render_agent_mark(digest: str) -> str:
    """Return the hidden line that marks a text as an agent's. By its ``digest`` the runner recognises what it
    has posted.
    """
    return f"<!-- ecos-run:agent {digest} -->"


def has_agent_mark(text: str) -> bool:
    return _MARK.search(text) is not None
