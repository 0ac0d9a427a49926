"""After the faults: a majority runs undisturbed, and must make progress within a limit of virtual time."""

from bot.consensus.quorum import NodeId
from bot.lab.simulation.checks import Violated
from bot.lab.simulation.clients import Clients
from bot.lab.simulation.dice import Dice
from bot.lab.simulation.group import Group
from bot.lab.simulation.roster import Roster, majority
from bot.lab.simulation.timeline import SECOND, Micros
from bot.lab.simulation.world import World
from bot.vocabulary import Index

_TIMEOUTS = 40
"""Until there is a leader, failed elections included."""
_TICKS_AN_ENTRY = 4
"""For a member that has to catch up on everything, one entry at a time."""


def core(world: World, group: Group, roster: Roster) -> set[NodeId]:
    """All members with an undamaged disk; or as few as are a majority of every configuration that may be in force.

    Configurations that members still believe in count too: until they know that a member was removed, they may need it.
    """
    whole = [one for one in group.replicas.values() if not one.damaged]
    possible = roster.possible(whole)
    believed = roster.believed(whole)
    members = frozenset[NodeId]().union(*(one.members for one in (*possible, *believed)))
    kept = {one.name for one in whole} & members
    if not all(majority(one, kept) for one in possible):
        raise Violated("simulation", f"nobody could recover: {possible} of {sorted(kept)}")
    needed = [one for one in (*possible, *believed) if majority(one, kept)]
    dice = Dice(world.options.seed, "core")
    if dice.chance(0.5):
        for name in dice.some(sorted(kept), len(kept), len(kept)):
            if all(majority(one, kept - {name}) for one in needed):
                kept.discard(name)
    return kept


def heal(world: World, group: Group, roster: Roster, clients: Clients) -> None:
    """Raises ``Violated`` when a member of the core has not applied a new proposal in time."""
    kept = core(world, group, roster)
    world.trace.note(f"faults end; {sorted(kept)} are whole, nobody else is")
    group.keep(kept)
    before, begun = clients.placed, world.timeline.now
    bound, dice = _bound(world), Dice(world.options.seed, "probes")
    goal = Index(0)
    while world.timeline.now < begun + bound:
        clients.probe(dice.choice(group.running))
        world.timeline.run(world.timeline.now + world.options.timeout // 4)
        if not goal and clients.placed > before:
            goal = clients.placed
        needed = kept & roster.now.members
        behind = [p.host.name for p in group.running if p.applied < goal and p.host.name in needed]
        if goal and not behind:
            world.counts["healed after ticks"] = (world.timeline.now - begun) // world.options.tick
            return
    raise Violated("liveness", f"after {bound / SECOND:.0f} s no new proposal at {behind or kept}")


def _bound(world: World) -> Micros:
    entries = len(world.checks.agreed)
    return _TIMEOUTS * world.options.timeout + _TICKS_AN_ENTRY * entries * world.options.tick
