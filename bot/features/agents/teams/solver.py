"""A script that answers each line of JSON on its input with an optimal assignment of tasks to workers.

It runs in the crews' Python interpreter, imports neither CrewAI nor ecos, and gets only numbers. It exits at
the end of its input, or after the idle timeout that its argument gives in seconds.
"""

import json
import os
import sys
from threading import Timer

import numpy as np
from scipy.optimize import linear_sum_assignment


def solve_assignment(gains: list[list[int]], capacities: list[int], loads: list[int]) -> list[tuple[int, int]]:
    """Return the pairs of task and worker that maximise the sum of the gains.

    Each gain is reduced by the load that its worker had before that task. A gain of 0 forbids the pair.

    In the cost matrix, a worker has one column for each task that it can take. A worker that leaves a column
    unused has no use for more. So a large capacity starts with about twice the columns that a greedy
    assignment uses.
    """
    gain = np.array(gains, dtype=float)
    tasks = np.flatnonzero(gain.any(axis=1))
    gain = gain[tasks]
    max_columns = np.minimum(capacities, np.count_nonzero(gain, axis=0))
    greedy_counts = np.zeros_like(max_columns)
    initial_loads = np.array(loads)
    for row in gain:
        greedy_counts[np.argmax((row - initial_loads - greedy_counts) * (greedy_counts < max_columns))] += 1
    columns = np.minimum(max_columns, 2 * greedy_counts + len(tasks) // len(max_columns) + 1)
    while True:
        worker_by_column = np.repeat(np.arange(len(max_columns)), columns)
        load = np.concatenate(
            [np.arange(column_count) + initial_load for column_count, initial_load in zip(columns, loads, strict=True)]
        )
        cost = gain.take(worker_by_column, axis=1)
        np.minimum(np.subtract(load, cost, out=cost), 0, out=cost)
        if len(worker_by_column) < len(tasks):  # scipy would transpose it, and ranks in columns are slow
            cost = np.pad(cost, ((0, 0), (0, len(tasks) - len(worker_by_column))))
        rows, chosen_columns = linear_sum_assignment(cost)
        allowed = cost[rows, chosen_columns] < 0
        workers = worker_by_column[chosen_columns[allowed]]
        needs_more_columns = (np.bincount(workers, minlength=len(max_columns)) == columns) & (columns < max_columns)
        if not needs_more_columns.any():
            return list(zip(tasks[rows[allowed]].tolist(), workers.tolist(), strict=True))
        columns = np.where(needs_more_columns, np.minimum(max_columns, 4 * columns), columns)


def _read_line_or_exit(timeout_seconds: float) -> str:
    """Read one line from standard input, and end the process if none arrives within the timeout."""
    idle_timer = Timer(timeout_seconds, os._exit, [0])
    idle_timer.start()
    try:
        return sys.stdin.readline()
    finally:
        idle_timer.cancel()


if __name__ == "__main__":
    while line := _read_line_or_exit(float(sys.argv[1])):
        sys.stdout.write(json.dumps(solve_assignment(*json.loads(line))) + "\n")
        sys.stdout.flush()
