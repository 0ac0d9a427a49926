"""``run``: ``ecos run`` works through a random plan with scripted agents. All times are measured outside of ecos."""

import asyncio
import tempfile
from collections import Counter
from itertools import pairwise
from pathlib import Path
from random import Random
from typing import Any

import structlog

from benchmarks.harness.report import Measures, Rows, percentile
from benchmarks.harness.size import Size
from benchmarks.inputs.plans import PLAN, REPOSITORIES, SLOTS, START, WITHOUT_PACING, Task, make_story, start_plan
from benchmarks.reviews import draw_tasks, measure_reviews
from bot.lab.git_hosting.git_server import PUSHED
from bot.lab.runs.lab import OWNER, Event, Lab, run_lab
from bot.lab.runs.plan import out_of_sequence
from bot.lab.runs.scripts import Step
from bot.lab.sandbox.journal import Acted, Entry, Requested
from bot.system.clock import wall_clock
from bot.system.event_loop import new_event_loop

DEPTH = 10
TOGETHER, SEPARATE = "together", "separate"


def graph(seed: int, size: Size) -> list[Task]:
    """In layers of equal size. An issue waits for one of the layer before, and for up to two more of any before."""
    dice, depth = Random(seed), min(DEPTH, size.planned // 3)
    layers: list[list[str]] = [[] for _ in range(depth)]
    tasks = []
    for nth in range(size.planned):
        item, level = f"{OWNER}/{dice.choice(REPOSITORIES)}#{nth + 3}", nth * depth // size.planned
        blockers = {START}
        if earlier := [one for layer in layers[:level] for one in layer]:
            blockers = {dice.choice(layers[level - 1]), *dice.sample(earlier, dice.randint(0, 2))}
        layers[level].append(item)
        tasks.append(Task(item, dice.uniform(5, 10) * size.tempo, tuple(sorted(blockers))))
    return tasks


def bound(tasks: list[Task]) -> float:
    """No schedule is shorter than the critical path, or than all work divided by the slots."""
    ends = {START: 0.0}
    for task in tasks:
        ends[task.item] = max(ends[one] for one in task.blockers) + task.seconds
    return max(*ends.values(), sum(task.seconds for task in tasks) / SLOTS)


def run(size: Size) -> dict[str, Any]:
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger("critical"))
    rows = Rows()
    for seed in range(size.repetitions):
        with (
            tempfile.TemporaryDirectory(prefix="bench-", dir=size.folder) as folder,
            asyncio.Runner(loop_factory=new_event_loop) as loop,
        ):
            loop.run(_work_through(Path(folder, "at-once"), graph(seed, size), rows))
            tasks = draw_tasks(seed, size)
            for row, together in ((TOGETHER, True), (SEPARATE, False)):
                measuring = measure_reviews(Path(folder, row), tasks, together=together)
                rows.add(row, loop.run(measuring))
    tables = {"ecos": rows.table(["time", "writes", TOGETHER, SEPARATE]), "floor": rows.table(["bound"])}
    ratios = {
        "time to bound": rows.ratio("time", "bound", "s"),
        "together to separate": rows.ratio(TOGETHER, SEPARATE, "s"),
    }
    return {"name": "run", "issues": size.planned, "peers": {}, "ratios": ratios, **tables}


async def _work_through(folder: Path, tasks: list[Task], rows: Rows) -> None:
    async with run_lab(folder, make_story(tasks), WITHOUT_PACING) as lab:
        for task in tasks:
            lab.scripts.set(task.item, Step(seconds=task.seconds))
        journal = lab.stage.world.journal
        async with lab.runner(PLAN, "--slots", str(SLOTS)) as runner:
            before = await start_plan(lab, runner)
            await lab.until(lambda: lab.is_closed(*(task.item for task in tasks)), runner)
        ahead = lab.stage.clock() - wall_clock()
        await lab.stage.rest()
        wrong = [*lab.faults(), *(one for task in tasks for one in out_of_sequence(lab, task.item))]
        wrong += [one.item for one in tasks if len(lab.scripts.starts(one.item)) != 1]
        if wrong:
            raise SystemExit(f"not done once and in order: {wrong}")
        rows.add("time", _times(lab, tasks, runner.events, ahead))
        rows.add("writes", _writes(journal[before:], len(tasks)))
        rows.add("bound", {"s": bound(tasks)})


def _times(lab: Lab, tasks: list[Task], events: list[Event], ahead: int) -> Measures:
    """A slot has work while an issue is ready, or its agent runs. The sandbox's clock is ``ahead`` by so many ms."""
    closed = {one: ((lab.issue(one).closed_at or 0) - ahead) / 1000 for one in (START, *(t.item for t in tasks))}
    ready = {task.item: max(closed[one] for one in task.blockers) for task in tasks}
    began = {task.item: lab.scripts.starts(task.item)[0].at / 1000 for task in tasks}
    ended = {task.item: began[task.item] + task.seconds for task in tasks}
    wanted, slot_time = 0, 0.0
    changes = sorted([*((at, 1) for at in ready.values()), *((at, -1) for at in ended.values())])
    for (at, change), (until, _) in pairwise(changes):
        wanted += change
        slot_time += min(SLOTS, wanted) * (until - at)
    free: dict[int, float] = {}
    delays = []
    for event in events:
        if event["event"] == "ended":
            free[event["slot"]] = event["at"] / 1000
        elif event["event"] == "started":
            delays.append(began[event["item"]] - max(ready[event["item"]], free.get(event["slot"], 0)))
    delays.sort()
    return {
        "s": max(closed.values()) - closed[START],
        "utilization_percent": 100 * sum(task.seconds for task in tasks) / slot_time,
        "ready_to_start_p50_s": percentile(delays, 0.5),
        "ready_to_start_max_s": delays[-1],
        "exit_to_merge_p50_s": percentile(sorted(closed[one] - ended[one] for one in ended), 0.5),
    }


def _writes(journal: list[Entry], issues: int) -> Measures:
    """For each issue, by kind. The runner's count too, and so do writes that change nothing."""
    kinds: Counter[str] = Counter()
    for entry in journal:
        if isinstance(entry, Acted) and entry.act == PUSHED:
            kinds["git push"] += 1
        elif isinstance(entry, Requested) and entry.method != "GET":
            if entry.effect is not None:
                kinds[entry.effect.kind] += 1
            elif entry.path != "/graphql":
                kinds["without effect"] += 1
    del kinds["token-minted"]
    return {"per_issue": kinds.total() / issues} | {kind: n / issues for kind, n in kinds.items()}
