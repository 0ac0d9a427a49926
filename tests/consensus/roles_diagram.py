"""Prints the diagram of Raft roles for ``docs/dev/consensus.md``. Run it as ``python -m
tests.consensus.roles_diagram``.
"""

import sys

from bot.consensus.raft.roles import ROLE_TRANSITIONS, RaftRole

_HEAD = """\
<!-- Written by `python -m tests.consensus.roles_diagram`; a test fails when it is stale. -->
```mermaid
stateDiagram-v2
"""


def render_roles_diagram() -> str:
    """Render every role and every transition as a Mermaid state diagram."""
    roles = "".join(f'    state "{role}" as {_format_state_name(role)}\n' for role in RaftRole)
    transitions = "".join(
        f"    {_format_state_name(before)} --> {_format_state_name(after)}: {reason}\n"
        for (before, reason), after in ROLE_TRANSITIONS.items()
    )
    return f"{_HEAD}{roles}    [*] --> {_format_state_name(RaftRole.FOLLOWER)}\n{transitions}```\n"


def _format_state_name(role: RaftRole) -> str:
    """Return the name of ``role`` for Mermaid, which does not allow hyphens in names."""
    return role.name.lower()


if __name__ == "__main__":
    sys.stdout.write(render_roles_diagram())
