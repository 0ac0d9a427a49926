"""The story ``showcase``: the pages that visitors are sent to, and how it is loaded for them."""

from collections.abc import Sequence
from copy import replace

from bot.basics.errors import Misconfigured
from bot.crews.install_check import check_crewai
from bot.crews.settings import EXTRACTIVE, CrewSettings
from bot.lab.audit.teamwork import issue_named
from bot.lab.demo.cast import Cast
from bot.lab.demo.invitation import page_of
from bot.lab.demo.run import DemoRun
from bot.lab.examples.guided_plan import VISITOR, GuidedPlan
from bot.lab.git_hosting.repositories import OLDEST_GIT
from bot.lab.runs.lab import build_lab
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.stage import newest_of_the_app
from bot.lab.sandbox.stories.story import StoryAct
from bot.lab.sandbox.tour import Stop, Tour
from bot.record.comment import build_comment_anchor
from bot.runner.git.program import check_git_version
from bot.system.terminal import format_program_invocation, shell_quote

START = Stop(
    "start",
    "A plan that waits for your approval",
    f"Sign in as {VISITOR}, approve it, answer an agent's question, review the plan, and merge it.",
)
PLAN = Stop("plan", "The progress of the plan WAZAA#29", "What is done, what waits for what, and what can start.")
GATE = Stop("gate", "A blocked pull request", "Merge FLUENCE#47, which it waits for, and its check passes.")
DRAFT = Stop(
    "draft", "A draft to approve", "It compares a plan with its issues. A thumbs-up adds it to the description."
)
DASHBOARD = Stop(
    "dashboard", "The dashboard", "Forecasts for five plans, and agents at work. Sign in as gerivdb for more."
)
BATCH_SENTENCE = "add a security policy to all my repositories"
NO_GIT = (
    "No agents work in this demo, because that needs git {}.{} or newer on the PATH.\n"
    "Install git and start the demo again, to take a plan from a sentence to its merge.\n"
).format(*OLDEST_GIT)
WITH_MODEL = "  Your model reads the prose, and says what is implemented and what is missing.\n"
WITHOUT_MODEL = (
    "  This compares only tasks. A model also reads the prose, and says what is\n"
    "  implemented or missing. Start with ECOS_LLM: docs/reference/models.md.\n"
)


def invitation(stage: DemoRun) -> str:
    """Return one screen that says what to try. Without git, it leaves out all work of agents."""
    url, ecos = f"{stage.box.url}/try", format_program_invocation()
    path = (
        f"1. Open {url}/{START.name}, sign in as {VISITOR}, and press Approve.\n"
        "   An agent has split one sentence into three issues, in three repositories.\n"
        "2. Answer an agent's question. Then press Review the pull requests.\n"
        "3. ecos flags one. Click the number of line 3 in limits.py, and send feedback.\n"
        "4. When the agent has fixed it, press Merge. ecos updates a dependency too.\n"
        f"   {ecos} status {shell_quote('Gateway#10')}    # names each step for the terminal\n"
    )
    batch = (
        "- Change all 22 repositories. Then approve, review and merge on the dashboard:\n"
        f'    {ecos} split "{BATCH_SENTENCE}" --no-plan\n'
    )
    return (
        f"{path if stage.git else NO_GIT}"
        "More to try, with the commands in another terminal:\n"
        f"    {ecos} status {shell_quote('DevTools#162')}    # suggests an issue to link to this plan\n"
        f"{batch if stage.git else ''}"
        f"- Comment `/ecos ready` on WAZAA#29: {url}/{PLAN.name}\n"
        "- Close the plan FLUENCE#20, and ecos proposes an update in WAZAA#29.\n"
        "- Find which work implements the plan in WAZAA#29, and what is missing:\n"
        f"    {ecos} docs --link-theory --issue {shell_quote('WAZAA#29')}\n"
        f"{describe_draft(stage.bot.settings.crews)}\n"
        + "".join(f"{stop.title}: {url}/{stop.name}\n" for stop in (GATE, DRAFT))
        + f"{DASHBOARD.title}: {stage.run.dashboard}\n"
        "GitHub is simulated, at 6 November 2025. Issues are invented, agents scripted."
    )


def describe_draft(crews: CrewSettings | None) -> str:
    """Say what a draft compares, which depends on whether a model can be asked."""
    if crews is None or crews.model.name == EXTRACTIVE:
        return WITHOUT_MODEL
    if problem := check_crewai(crews):
        return f"  This compares only tasks until your model can be asked.\n  {problem}.\n"
    return WITH_MODEL


def has_git() -> bool:
    """Tell whether a git is installed that is new enough to serve the demo's repositories."""
    try:
        check_git_version(OLDEST_GIT)
    except Misconfigured:
        return False
    return True


async def load(stage: DemoRun, acts: Sequence[StoryAct]) -> GuidedPlan | None:
    """Let ecos import the repositories, play the acts, and return the plan for the visitor, which needs git.

    The last act asks for a draft. Drafts can take seconds, so the other pages open before.
    """
    world, cast = stage.world, Cast(stage)
    world.tour = Tour(loading=True)
    guided = GuidedPlan(build_lab(stage, VISITOR)) if stage.git else None
    if guided:
        guided.prepare()
    await stage.rest()
    for act in acts[:-1]:
        await cast.perform(act)
        await stage.rest()
    await cast.perform(acts[-1])
    held = page_of(world.store, issue_named(world.store, "gerivdb/KIVA#58"))
    plan = replace(PLAN, address=_comment(world.store, "gerivdb/WAZAA#29"))
    gate = replace(GATE, address=f"{held}#checks")
    dashboard = replace(DASHBOARD, address=stage.run.dashboard)
    start = [START] if guided else []
    world.tour = Tour((*start, plan, gate, DRAFT, dashboard))
    await stage.rest()
    draft = replace(DRAFT, address=_comment(world.store, "gerivdb/KIVA#48"))
    stage.clock.run()
    if guided:
        await guided.propose()
        draft_id = guided.find_draft()
        page = f"/drafts/{draft_id}" if draft_id else "/"
        start = [replace(START, address=f"{stage.run.dashboard}/sign-in?next={page}")]
    world.tour = Tour((*start, plan, gate, draft, dashboard))
    return guided


def _comment(store: Store, name: str) -> str:
    """The address of the App's newest comment there."""
    item = issue_named(store, name)
    newest = newest_of_the_app(store, item.at)
    return page_of(store, item) + (build_comment_anchor(newest) if newest else "")
