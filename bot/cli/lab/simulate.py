"""``ecos simulate``: runs a group of replicas on virtual time, with all kinds of faults drawn from one seed."""

import logging
from math import isfinite
from typing import Any

import click
import structlog

from bot.cli.output.formatting import show_result
from bot.cli.terminal import json_option
from bot.consensus.pbft import committee
from bot.lab.simulation.ecos.run import EcosSimulation
from bot.lab.simulation.gossip.run import GossipRun
from bot.lab.simulation.options import LARGEST, SMALLEST, drawn
from bot.lab.simulation.pbft import setup
from bot.lab.simulation.pbft.run import PbftRun
from bot.lab.simulation.run import Run, Simulation


class MinutesParamType(click.FloatRange):
    """A click parameter type that accepts only a finite number of minutes."""

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> float:
        minutes = float(super().convert(value, param, ctx))
        if not isfinite(minutes):
            self.fail(f"{minutes} is not a number of minutes.", param, ctx)
        return minutes


class Replicas(click.IntRange):
    """A click parameter type for the number of replicas. PBFT needs more replicas than the other simulations."""

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> int:
        size = int(click.INT.convert(value, param, ctx))
        minimum = committee.MIN_REPLICAS
        maximum = committee.MAX_REPLICAS
        if ctx and ctx.params.get("above") == PBFT and not minimum <= size <= maximum:
            self.fail(f"PBFT needs {minimum} to {maximum} replicas, not {size}.", param, ctx)
        return int(super().convert(size, param, ctx))


PBFT = "pbft"
SIMULATIONS_BY_NAME: dict[str, type[EcosSimulation | Run | GossipRun]] = {
    "ecos": EcosSimulation,
    "registers": Run,
    "gossip": GossipRun,
}
"""The simulation class for each value of ``--above`` except ``pbft``."""


@click.command("simulate")
@click.option("--seed", type=int, required=True, help="The same seed gives the same run.")
@click.option(
    "--minutes",
    type=MinutesParamType(0.1),
    default=1.0,
    show_default=True,
    help="How long the faults last, in minutes of virtual time.",
)
@click.option(
    "--replicas",
    type=Replicas(SMALLEST, LARGEST),
    help="The number of replicas. Without this option, the seed decides.",
)
@click.option(
    "--above",
    type=click.Choice([*SIMULATIONS_BY_NAME, PBFT]),
    default="ecos",
    help="What the replicas run.",
    show_default=True,
    is_eager=True,
)
@click.option("--trace", is_flag=True, help="Show the whole run, not only the end of a failed one.")
@json_option()
def simulate_command(seed: int, minutes: float, replicas: int | None, above: str, trace: bool) -> int:
    """Simulate a group of replicas while network, disks, clocks, processes and GitHub fail.

    The replicas run all of ecos, with people on GitHub and an admin who adds, removes and restarts members; or only
    registers, which put more load on the log. After the given minutes of virtual time the faults end, and a majority
    must make progress. With `--above gossip` they run only gossip, and all must end with the same updates. With
    `--above pbft`, 4 to 7 replicas and an executor run PBFT, and fewer than a third of the replicas lie. Exit code 1: a
    promise did not hold; the events that led to it are printed first.
    """
    quiet_logger = structlog.make_filtering_bound_logger(logging.CRITICAL)
    # Replicas log every failure, and here failures are intended.
    structlog.configure(wrapper_class=quiet_logger)
    seconds = round(minutes * 60)
    simulation: Simulation = (
        PbftRun(setup.drawn(seed, replicas, seconds), whole=trace)
        if above == PBFT
        else SIMULATIONS_BY_NAME[above](drawn(seed, replicas, seconds), whole=trace)
    )
    outcome = simulation.build_result()
    events = outcome.story if trace or not outcome.has_passed else ()
    violations = [{"check": violation.check, "message": violation.found} for violation in outcome.violations]
    figures = {"seed": seed, "counts": dict(outcome.counts), "digest": outcome.digest}
    result = {"passed": outcome.has_passed, **figures, "violations": violations, "trace": events}
    show_result(result, (*events, *outcome.lines(above)))
    return 0 if outcome.has_passed else 1
