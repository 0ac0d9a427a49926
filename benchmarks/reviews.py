"""A part of ``run``: a person looks only now and then, and merges all that is there.

Work takes real time. Once nothing more can be done before the next look, the rest of that wait is only counted.
"""

import time
from pathlib import Path
from random import Random

from benchmarks.harness.report import Measures
from benchmarks.harness.size import Size
from benchmarks.inputs.plans import PLAN, REPOSITORIES, SLOTS, START, WITHOUT_PACING, Task, make_story, start_plan
from bot.lab.runs.lab import OWNER, Lab, Runner, run_lab
from bot.lab.runs.scripts import Step
from bot.lab.sandbox.model.records import Issue
from bot.record.clients import AgentAttemptEnding

DEPTH = 6
AGENT_SECONDS = 10.0
INTERVAL = 20
"""Between two looks, in times of an agent for one issue."""
GLANCE_SECONDS = 0.1


def draw_tasks(seed: int, size: Size) -> list[Task]:
    """Draw layers of issues. Each waits for one of the layer before, and for up to two more of any before.

    No issue waits for a later repository than its own, so the repositories have no cycle.
    """
    dice = Random(seed)
    depth = min(DEPTH, size.reviewed // 2)
    layers: list[list[tuple[int, str]]] = [[] for _ in range(depth)]
    tasks = []
    for index in range(size.reviewed):
        level = index * depth // size.reviewed
        rank = len(layers[level]) % len(REPOSITORIES)
        item = f"{OWNER}/{REPOSITORIES[rank]}#{index + 3}"
        allowed = [[name for other, name in layer if other <= rank] for layer in layers[:level]]
        blockers = {START}
        if allowed:
            earlier = [name for layer in allowed for name in layer]
            blockers = {dice.choice(allowed[-1]), *dice.choices(earlier, k=dice.randint(0, 2))}
        layers[level].append((rank, item))
        tasks.append(Task(item, AGENT_SECONDS * size.tempo, tuple(sorted(blockers))))
    return tasks


async def measure_reviews(folder: Path, tasks: list[Task], *, together: bool) -> Measures:
    """Measure the time from the start of the plan until its last issue is closed."""
    issues = [task.item for task in tasks]
    interval = INTERVAL * tasks[0].seconds
    story = make_story(tasks, merge=True, share_code=[[f"{OWNER}/*"]])
    async with run_lab(folder, story, WITHOUT_PACING) as lab:
        lab.person.merges = False
        for task in tasks:
            lab.scripts.set(task.item, Step(seconds=task.seconds))
        options = ["--together"] if together else []
        async with lab.runner(PLAN, "--slots", str(SLOTS), *options) as runner:
            await start_plan(lab, runner)
            began, skipped, rounds = time.monotonic(), 0.0, 0
            while not lab.is_closed(*issues):
                left = interval - (time.monotonic() - began + skipped) % interval
                skipped += await _wait_for_next_look(lab, runner, tasks, left, together=together)
                if not _list_open_pulls(lab):
                    continue
                rounds += 1
                if rounds > len(issues):
                    raise SystemExit(f"the plan is not merged after {len(issues)} rounds")
                if together:
                    await _merge_plan(lab, runner)
                else:
                    _merge_each(lab)
            real_seconds = time.monotonic() - began
        wrong = [*lab.faults(), *(issue for issue in issues if len(lab.scripts.starts(issue)) != 1)]
        if wrong:
            raise SystemExit(f"not done once: {wrong}")
        pulls = {pull.at for pulls in lab.pulls().values() for pull in pulls}
    return {"s": real_seconds + skipped, "real_s": real_seconds, "rounds": rounds, "pull_requests": len(pulls)}


async def _wait_for_next_look(lab: Lab, runner: Runner, tasks: list[Task], seconds: float, *, together: bool) -> float:
    """Let the agents work for ``seconds``. Return the seconds that were left when they had nothing more to do."""
    due = time.monotonic() + seconds
    possible = {task.item for task in tasks if together or lab.is_closed(*task.blockers)}

    def is_over() -> bool:
        delivered = {event["item"] for event in runner.events if event.get("ending") == AgentAttemptEnding.PULL_REQUEST}
        return possible <= delivered or time.monotonic() >= due

    await lab.until(is_over, runner, glance=GLANCE_SECONDS)
    return max(0.0, due - time.monotonic())


def _list_open_pulls(lab: Lab) -> list[Issue]:
    return [item for item in lab.stage.world.store.issues.values() if item.branch and item.open]


def _merge_each(lab: Lab) -> None:
    """Merge on GitHub, which takes no time."""
    lab.person.merges = True
    lab.person.act()
    lab.person.merges = False


async def _merge_plan(lab: Lab, runner: Runner) -> None:
    async with lab.command("merge", PLAN, "--yes") as merging:
        await lab.until(merging.done, runner, glance=GLANCE_SECONDS)
