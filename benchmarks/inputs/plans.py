"""The plans that ``ecos run`` works through, in four repositories of the lab."""

from copy import replace
from dataclasses import dataclass

from benchmarks.servers.unpaced_bot import ENDLESS, UNPACED
from bot.lab.audit.teamwork import ref_named
from bot.lab.demo.run import Variant
from bot.lab.runs.lab import OWNER, REVIEWER, USER, Lab, Runner, shop
from bot.lab.sandbox import acts
from bot.lab.sandbox.limits import Limits
from bot.lab.sandbox.stories.ecosystem import SeedItem
from bot.lab.sandbox.stories.story import Story

SLOTS = 8
WITHOUT_PACING = Variant(timeouts=UNPACED, allowance=Limits(ENDLESS, None, None))
REPOSITORIES = ("api", "db", "web", "docs")
PLAN, START = f"{OWNER}/api#1", f"{OWNER}/api#2"
"""The first layer waits for ``START``. The time runs from when the person closes it."""


@dataclass(frozen=True, slots=True)
class Task:
    item: str
    seconds: float
    blockers: tuple[str, ...]


def make_story(tasks: list[Task], **policy: object) -> Story:
    """Make the repositories with their issues. ``policy``: more keys of ``ecosystem.yml``."""
    items = {
        PLAN: SeedItem(1, USER, "The plan", "", False),
        START: SeedItem(2, USER, "Approve the plan", "", False, assignees=(REVIEWER,)),
    }
    for task in tasks:
        body = f"Part-Of: {PLAN}\nDepends-On: {', '.join(task.blockers)}"
        items[task.item] = SeedItem(ref_named(task.item).number, USER, "A task", body, False)
    story = shop(*REPOSITORIES, policy={"master_issues": [PLAN], **policy})
    repositories = tuple(
        replace(repo, items=tuple(items[one] for one in items if ref_named(one).repo == repo.name))
        for repo in story.ecosystem.repositories
    )
    return replace(story, ecosystem=replace(story.ecosystem, repositories=repositories))


async def start_plan(lab: Lab, runner: Runner) -> int:
    """Close ``START`` once the runner is idle. Return the length of the journal before that."""
    await lab.until(lambda: any(event["event"] == "idle" for event in runner.events), runner)
    length, start = len(lab.stage.world.journal), ref_named(START)
    lab.act(acts.CloseIssue(REVIEWER, start.repo, start.number))
    return length
