"""Sets up the work that a story is about. Each function returns the world, and the plan or pull request to follow."""

from copy import replace

from bot.basics.vocabulary import Permission
from bot.lab.sandbox import acts
from bot.runner_api import runs
from tests.features.agents.recurring_changes.harness import OrderHarness
from tests.features.agents.runs.batch_harness import BatchHarness
from tests.features.agents.runs.head_tests.harness import POLICY
from tests.features.agents.runs.joint_harness import API
from tests.features.agents.runs.run_harness import WAZAA, RunHarness
from tests.features.oversight.awareness.next_step.world_harness import World
from tests.features.pulls.merging.desk import MERGE_ENABLED_POLICY, build_store

AUTHOR = "tom"


def start_plan(repositories=(API,), *, is_joint=True, is_chain=False):
    """Start a plan with an issue in each of ``repositories``. In a chain, each depends on the one before it."""
    bot = RunHarness(policy=MERGE_ENABLED_POLICY, store=build_store(), needs_label=True)
    for repository in repositories[1:]:
        bot.issues.append(bot.part(repo=repository, body=f"Depends on gerivdb/{bot.issues[-1]}" if is_chain else ""))
    bot.comment_and_settle("anna", bot.plan, "/ecos track")
    bot.comment_and_settle("anna", bot.plan, f"/ecos run {'--together' if is_joint else '--no-together'}")
    return World(bot), bot.plan


def start_batch(count=1, *, is_script=True):
    """Start a plan whose proposal has the same issue for ``count`` repositories."""
    bot = BatchHarness(count, is_script=is_script, home=API, policy=MERGE_ENABLED_POLICY)
    return World(bot, is_script=is_script), bot.plan


def start_copies(count=1):
    """Start the first round of an order to copy a file into ``count`` repositories."""
    bot = OrderHarness(changes={f"shop-{number}": "new" for number in range(count)}, policy=MERGE_ENABLED_POLICY)
    bot.ask(runs.Enroll(bot.profile))
    return World(bot, profile=bot.profile, is_script=True), bot.plan


def start_persons_pull(flaw=None, *, is_tested_early=True, has_issue=False):
    """Start the pull request of a person who may write."""
    bot = RunHarness(policy=replace(POLICY, test_pull_requests=is_tested_early), store=build_store(), needs_label=True)
    bot.act(acts.SetRole("anna", WAZAA, AUTHOR, Permission.WRITE))
    world = World(bot)
    world.issues = [bot.issue] if has_issue else []
    world.rest(1)
    return world, world.open_pull(API, f"Closes gerivdb/{bot.issue}" if has_issue else "", flaw=flaw, by=AUTHOR)
