"""The story ``showcase``: the pages that visitors are sent to, and how it is loaded for them."""

import shlex
from collections.abc import Iterable
from dataclasses import replace

from bot.lab.audit.teamwork import issue_named
from bot.lab.demo.cast import Cast
from bot.lab.demo.invitation import called, page_of
from bot.lab.demo.theatre import Theatre
from bot.lab.sandbox.stage import newest_of_the_app
from bot.lab.sandbox.store import Store
from bot.lab.sandbox.story import StoryAct
from bot.lab.sandbox.tour import Stop, Tour
from bot.record.comment import anchor

PLAN = Stop(
    "plan",
    "The roll-up of the master issue WAZAA#29",
    "What is done, what waits for what, and what can start.",
)
GATE = Stop(
    "gate",
    "A pull request that cannot merge yet",
    "Merge FLUENCE#47, which it waits for, and its check passes.",
)
DRAFT = Stop(
    "draft",
    "A draft that compares a plan with its issues",
    "Approve it with the thumbs-up button, and it becomes part of the description.",
)
DASHBOARD = Stop(
    "dashboard",
    "The dashboard",
    "Five master issues with forecasts, and the agents at work. Sign in as gerivdb to see all pages.",
)
COMMANDS = ("status WAZAA#29", "ready", "brief")


def invitation(stage: Theatre) -> str:
    url, ecos = stage.box.url, shlex.quote(called())
    lines = [f"Look at  {url}/try/{PLAN.name}", f"         {PLAN.title}. {PLAN.hint}", ""]
    lines.append("Three things to try:")
    addresses = (f"{url}/try/{GATE.name}", f"{url}/try/{DRAFT.name}", stage.run.dashboard)
    for nth, (stop, address) in enumerate(zip((GATE, DRAFT, DASHBOARD), addresses, strict=True)):
        lines += (f"  {nth + 1}. {stop.title}: {address}", f"     {stop.hint}")
    typed = "; ".join(f"{ecos} {shlex.join(one.split())}" for one in COMMANDS)
    return "\n".join((
        *lines,
        "",
        f"In another terminal:  {typed}",
        "",
        "This GitHub is simulated, its issues are invented, and its date is 6 November 2025.",
    ))  # fmt: skip


async def load(stage: Theatre, acts: Iterable[StoryAct]) -> None:
    """Let ecos import the repositories, play the acts, and open the pages."""
    stage.world.tour = Tour(loading=True)
    cast = Cast(stage)
    await stage.rest()
    for act in acts:
        await cast.perform(act)
        await stage.rest()
    store = stage.world.store
    stops = (
        replace(PLAN, address=_comment(store, "gerivdb/WAZAA#29")),
        replace(GATE, address=page_of(store, issue_named(store, "gerivdb/KIVA#58")) + "#checks"),
        replace(DRAFT, address=_comment(store, "gerivdb/Extension#1")),
        replace(DASHBOARD, address=stage.run.dashboard or ""),
    )
    stage.world.tour = Tour(stops)
    stage.clock.run()


def _comment(store: Store, name: str) -> str:
    """The address of the App's newest comment there."""
    item = issue_named(store, name)
    newest = newest_of_the_app(store, item.at)
    return page_of(store, item) + (anchor(newest) if newest else "")
