"""Prints the diagram of roles in ``docs/dev/consensus.md``: ``python -m tests.consensus.roles_diagram``."""

import sys

from bot.consensus.raft.automaton import ROLE_TRANSITIONS, Role

_HEAD = """\
<!-- Written by `python -m tests.consensus.roles_diagram`; a test fails when it is stale. -->
```mermaid
stateDiagram-v2
"""


def automaton_markdown() -> str:
    """Every role and every transition, as Mermaid."""
    roles = "".join(f'    state "{role}" as {_name(role)}\n' for role in Role)
    ways = "".join(
        f"    {_name(before)} --> {_name(after)}: {why}\n"
        for (before, why), after in ROLE_TRANSITIONS.items()
    )
    return f"{_HEAD}{roles}    [*] --> {_name(Role.FOLLOWER)}\n{ways}```\n"


def _name(role: Role) -> str:
    """Mermaid does not allow a hyphen in a name."""
    return role.name.lower()


if __name__ == "__main__":
    sys.stdout.write(automaton_markdown())
