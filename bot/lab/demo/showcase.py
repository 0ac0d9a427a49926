"""The story ``showcase``: the pages that visitors are sent to, and how it is loaded for them."""

from collections.abc import Sequence
from dataclasses import replace

from bot.lab.audit.teamwork import issue_named
from bot.lab.demo.cast import Cast
from bot.lab.demo.invitation import page_of
from bot.lab.demo.run import DemoRun
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.stage import newest_of_the_app
from bot.lab.sandbox.stories.story import StoryAct
from bot.lab.sandbox.tour import Stop, Tour
from bot.record.comment import build_comment_anchor
from bot.system.terminal import format_program_invocation

PLAN = Stop(
    "plan",
    "The roll-up of the master issue WAZAA#29",
    "What is done, what waits for what, and what can start.",
)
GATE = Stop(
    "gate",
    "A pull request that is held",
    "Merge FLUENCE#47, which it waits for, and its check passes.",
)
DRAFT = Stop(
    "draft",
    "A draft to approve",
    "It compares a plan with its issues. A thumbs-up adds it to the description.",
)
DASHBOARD = Stop(
    "dashboard",
    "The dashboard",
    "Forecasts for five plans, and agents at work. Sign in as gerivdb for more.",
)
COMMANDS = ("status 'WAZAA#29'", "ready", "brief")


def invitation(stage: DemoRun) -> str:
    url, ecos = f"{stage.box.url}/try", format_program_invocation()
    return (
        f"Look at  {url}/{PLAN.name}\n"
        f"         {PLAN.title}, on a simulated GitHub.\n"
        "         Its issues are invented, and its date is 6 November 2025.\n\n"
        "Three things to try:\n"
        f"  1. {GATE.title}: {url}/{GATE.name}\n     {GATE.hint}\n"
        f"  2. {DRAFT.title}: {url}/{DRAFT.name}\n     {DRAFT.hint}\n"
        f"  3. {DASHBOARD.title}: {stage.run.dashboard}\n     {DASHBOARD.hint}\n\n"
        f"In another terminal:\n  {'; '.join(f'{ecos} {one}' for one in COMMANDS)}\n"
    )


async def load(stage: DemoRun, acts: Sequence[StoryAct]) -> None:
    """Let ecos import the repositories, and play the acts.

    The last one asks for the draft. Its crew takes seconds to start, so the other pages open before.
    """
    world, cast = stage.world, Cast(stage)
    world.tour = Tour(loading=True)
    await stage.rest()
    for act in acts[:-1]:
        await cast.perform(act)
        await stage.rest()
    await cast.perform(acts[-1])
    held = page_of(world.store, issue_named(world.store, "gerivdb/KIVA#58"))
    plan = replace(PLAN, address=_comment(world.store, "gerivdb/WAZAA#29"))
    gate = replace(GATE, address=f"{held}#checks")
    dashboard = replace(DASHBOARD, address=stage.run.dashboard)
    world.tour = Tour((plan, gate, DRAFT, dashboard))
    await stage.rest()
    draft = replace(DRAFT, address=_comment(world.store, "gerivdb/KIVA#48"))
    world.tour = Tour((plan, gate, draft, dashboard))
    stage.clock.run()


def _comment(store: Store, name: str) -> str:
    """The address of the App's newest comment there."""
    item = issue_named(store, name)
    newest = newest_of_the_app(store, item.at)
    return page_of(store, item) + (build_comment_anchor(newest) if newest else "")
