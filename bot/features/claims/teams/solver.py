"""A script for the crews' interpreter: answers each line of JSON with an optimal assignment.

It imports neither CrewAI nor ecos, and gets only numbers. It exits at the end of its input, or after the idle timeout
in its argument, in seconds.
"""

import json
import os
import sys
from threading import Timer

import numpy as np
from scipy.optimize import linear_sum_assignment


def solve(gains: list[list[int]], capacities: list[int], loads: list[int]) -> list[tuple[int, int]]:
    """Pairs of task and worker with the highest sum of gains, each less the load that its worker had before.

    A gain of 0 forbids the pair. A worker has a column for each task that it can take. One that leaves a column unused
    has no use for more, so large capacities start with about twice what a greedy assignment uses.
    """
    gain = np.array(gains, dtype=float)
    tasks = np.flatnonzero(gain.any(axis=1))
    gain = gain[tasks]
    most = np.minimum(capacities, np.count_nonzero(gain, axis=0))
    used = np.zeros_like(most)
    before = np.array(loads)
    for row in gain:
        used[np.argmax((row - before - used) * (used < most))] += 1
    columns = np.minimum(most, 2 * used + len(tasks) // len(most) + 1)
    while True:
        owner = np.repeat(np.arange(len(most)), columns)
        load = np.concatenate([np.arange(n) + had for n, had in zip(columns, loads, strict=True)])
        cost = gain.take(owner, axis=1)
        np.minimum(np.subtract(load, cost, out=cost), 0, out=cost)
        if len(owner) < len(tasks):  # scipy would transpose it, and ranks in columns are slow
            cost = np.pad(cost, ((0, 0), (0, len(tasks) - len(owner))))
        rows, chosen = linear_sum_assignment(cost)
        allowed = cost[rows, chosen] < 0
        workers = owner[chosen[allowed]]
        short = (np.bincount(workers, minlength=len(most)) == columns) & (columns < most)
        if not short.any():
            return list(zip(tasks[rows[allowed]].tolist(), workers.tolist(), strict=True))
        columns = np.where(short, np.minimum(most, 4 * columns), columns)


def _next_line(timeout: float) -> str:
    idle = Timer(timeout, os._exit, [0])
    idle.start()
    try:
        return sys.stdin.readline()
    finally:
        idle.cancel()


if __name__ == "__main__":
    while line := _next_line(float(sys.argv[1])):
        sys.stdout.write(json.dumps(solve(*json.loads(line))) + "\n")
        sys.stdout.flush()
