"""Runs all checks."""

from collections.abc import Iterator

from bot.cli.checkup.design import plans, replicas, work
from bot.cli.checkup.design.model import Finding, Level, Setup
from bot.state.agents import all_agents
from bot.state.repo_settings import masters
from bot.state.sessions import SESSIONS

_CHECKS = (
    ("trust", replicas.trust, "One party or one machine runs ecos."),
    ("deadlines", work.deadlines, "The deadlines leave time for the retries."),
    (
        "single-points",
        work.single_points,
        "Agents, issues and crews do not all depend on one person or token.",
    ),
    ("circles", plans.master_circles, "No master issue waits for itself."),
    ("queues", work.queues, "Each queue has a worker, and no reader of events is far behind."),
    ("sessions", plans.sessions, "No open session contradicts its strategy."),
)
THEORY = {
    "tolerance": "Raft decides by majority: 2f + 1 members survive f crashes (Ongaro and Ousterhout, 2014).",
    "trust": "With PBFT, 3f + 1 replicas survive f that lie (Castro and Liskov, 1999). Raft survives no lie.",
    "deadlines": "A caller that gives up before the last retry gets an error for something that may still be done.",
    "circles": "Work can be finished in some order only if the graph of what waits for what has no cycle.",
    "sessions": "While replicas are cut off, a session can accept all notes or keep one order, not both (CAP).",
}


def scope(setup: Setup) -> dict[str, int]:
    """How many of each thing the checks looked at."""
    state = setup.state
    counts = {
        "master_issues": len(masters(state)),
        "links": len(state.links),
        "agents": len([*all_agents(state)]),
        "tokens": len(setup.tokens),
        "open_sessions": sum(one.closed is None for one in SESSIONS.of(state).values()),
    }
    replicas = len(setup.group.machines) if setup.group else 1
    return {"replicas": replicas or 1} | {noun: count for noun, count in counts.items() if count}


def validate(setup: Setup) -> Iterator[Finding]:
    """A check is ok only if it found nothing and left nothing unchecked."""
    yield from replicas.replicas(setup)
    for name, check, fine in _CHECKS:
        yield from [*check(setup)] or [Finding(name, fine, level=Level.OK)]
