"""Plays one seed: agents do two plans at night, and in the morning a person has them merged amid mishaps.
On some mornings, the person then takes one of them back.

The seed fixes the set-up and the kinds of mishaps. Their exact moments also depend on the speed of the machine.
"""

import asyncio
import json
import re
import time
from collections import Counter
from contextlib import suppress
from copy import replace
from functools import partial
from random import Random

from bot.basics.errors import Outage
from bot.features.agents.runs.operations import TOGETHER
from bot.features.pulls.merging.workers.write import MergePull
from bot.lab.demo.polling import PACE, PollAs
from bot.lab.demo.rest import asleep
from bot.lab.demo.run import Variant
from bot.lab.demo.timeouts import TIMEOUTS
from bot.lab.runs.lab import PROFILE, STILL_S, shop
from bot.lab.runs.submodules import SETUP_COMMAND, add_submodule
from bot.orchestrator.jobs.job import JobView, Readiness
from bot.record.reverts import REVERT_PROFILE
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner.agents.profiles import load_script
from bot.runner.git.workspaces import WorkspaceStore
from bot.runner.slots import AgentRunner
from bot.runner_api import runs
from bot.runner_api.operations import ENROLL
from bot.state.feature_tables.accounts import get_profile_account
from bot.state.feature_tables.merges import MERGE_REQUESTS
from bot.system.tasks import cancel_and_wait
from bot.toolchains.project_command import place_in_root
from tests.runner.machine import open_machine
from tests.runner.mornings.actions import Actions
from tests.runner.mornings.branch_oracle import BranchOracle
from tests.runner.mornings.direct_reads import read_without_http
from tests.runner.mornings.habits import draw_habits
from tests.runner.mornings.hosting import DEFAULT_BRANCH, Hosting
from tests.runner.mornings.mishaps import MISHAPS, REMOVING_MISHAPS, People
from tests.runner.mornings.oracle import Oracle
from tests.runner.mornings.project import (
    LIBRARY,
    LINT_FILE,
    LINT_SCRIPT,
    PLANS,
    REPOSITORIES,
    TEST_SCRIPT,
    UNSTEADY_SCRIPT,
    build_agent_script,
    build_first_commit,
    draw_health,
    draw_tasks,
)
from tests.runner.mornings.revert_oracle import RevertOracle
from tests.runner.mornings.user import User
from tests.runner.sweep.network import GIT_PUSH, Network, Way
from tests.runner_calls import EVERYBODY

MAX_ROUNDS = 10
"""How often the user comes back to see what ecos says."""
GLANCE_SECONDS = 0.04
BUSY_GLANCE_SECONDS = 0.7
LEAP_MS = 8_000
CALM_LEAPS = 4
"""After so many leaps of the clock without a change, it is the user's turn."""
MAX_WAITING_LEAPS = 16
"""The same while a request to merge waits."""
FAULTS = (*["lost answer"] * 3, "kill of the bot", "kill of the runner")
_POLLING = replace(PACE, active=15_000, quiet=15_000, repositories=600_000)
_TIMEOUTS = replace(TIMEOUTS, polling=_POLLING, loop=replace(TIMEOUTS.loop, roll_up_gap=600_000))
"""Frequent polls and roll-ups would take most of the time."""


class Morning:
    """One run. It prints what happens, which pytest shows after a failure."""

    def __init__(self, seed):
        self._counts = Counter()
        dice = self._dice = Random(seed)
        self._habits = draw_habits(seed)
        self._has_pin = dice.random() < 0.25
        self._poll = PollAs.TOKEN if dice.random() < 0.4 else None
        self._tasks = draw_tasks(dice)
        self._mishaps = [MISHAPS[seed % len(MISHAPS)], dice.choice(MISHAPS)]
        self._changes_until_mishap = dice.randrange(12)
        self._raced_merge = dice.randrange(12)
        """The number of merges before the one that a push overtakes. Most runs have fewer."""
        self._fault_dice = Random(dice.random())
        self._faults = [*FAULTS]
        dice.shuffle(self._faults)
        self._health = draw_health(dice)
        self._own_repository = dice.choice((None, *REPOSITORIES))
        """Where the user opens pull requests by hand."""
        self._may_lose_work = any(mishap in REMOVING_MISHAPS for mishap in self._mishaps)
        self._reverts_plan = seed % 4 < 2
        self._runners = {}
        """The task of each profile's runner."""
        self._is_morning = False
        self._progress = None

    def _note(self, what, detail=""):
        self._counts[what] += 1
        print(f"{what}: {detail}")

    async def play(self, folder):
        shared = [[f"shop/{name}" for name in REPOSITORIES]]
        policy = {"share_code": shared, "merge": True, "master_issues": PLANS, **self._habits.build_policy()}
        story = shop(*REPOSITORIES, policy=policy, merge_methods=self._habits.allowed_methods)
        print(f"{self._habits}, pin: {self._has_pin}, polling: {self._poll}, {self._health}")
        async with open_machine(folder, story, Variant(poll=self._poll, timeouts=_TIMEOUTS)) as machine:
            await self._prepare(machine)
            self._start_runner(PROFILE)
            try:
                await self._let_ecos_work()
                assert all(map(self._hosting.find_unmerged_pull, self._tasks))
                await self._merge_plans()
                if self._reverts_plan:
                    await self._revert_plan()
            finally:
                for running in self._runners.values():
                    await cancel_and_wait(running)
                self._print_comments()

    async def _prepare(self, machine):
        self._machine = machine
        lab = self._lab = machine.lab
        hosting = self._hosting = Hosting(lab)
        habits = self._habits
        agent_log = lab.folder / "agent-starts"
        agent_log.touch()
        reverts = RevertOracle(hosting, self._tasks, agent_log)
        self._oracle = Oracle(hosting, self._tasks, habits, BranchOracle(hosting, habits), reverts)
        self._people = People(hosting, self._oracle, self._dice)
        self._actions = Actions(hosting, habits.ci_ending)
        self._user = User(machine, self._people)
        if not self._poll:
            await read_without_http(lab.stage)
        has_ci = habits.ci_ending is not None
        # The revert of work that has mended a test would break that test, which no agent here can help.
        mending_tasks = () if self._reverts_plan else self._tasks
        for repository in REPOSITORIES:
            hosting.push_edit(repository, build_first_commit(repository, mending_tasks, self._health, has_ci=has_ci))
        steps = dict.fromkeys(("shop/web", "shop/cli"), RepositorySteps(siblings=("shop/api",)))
        if self._has_pin:
            add_submodule(lab, hosting.get_id("web"), hosting.get_id(LIBRARY))
            steps["shop/web"] = RepositorySteps(setup=place_in_root(SETUP_COMMAND))
        for repository, base in habits.bases.items():
            hosting.branch_off(repository, base)
            self._oracle.branches.default_tips[repository] = hosting.get_tip(repository, DEFAULT_BRANCH)
        work = build_agent_script(self._tasks, has_pin=self._has_pin)
        agent = ("sh", "-c", f'echo "$ECOS_ITEM" >> "{agent_log}"{work}')
        self._test_log = lab.folder / "test-runs"
        self._test_log.touch()
        unsteady = UNSTEADY_SCRIPT if self._health.has_unsteady_tests else ""
        scripts = {
            lab.folder / LINT_FILE: LINT_SCRIPT,
            lab.folder / "tests.sh": f'echo >> "{self._test_log}"{unsteady}{TEST_SCRIPT}',
        }
        for file, script in scripts.items():
            file.write_text(script)
        machine.configure(command=agent, test=[("sh", str(file)) for file in scripts], repositories=steps)
        for plan in PLANS:
            assert lab.open(LIBRARY, "A plan") == plan
        for task in self._tasks:
            blocker = f"Depends-On: {task.builds_on.issue}" if task.builds_on else ""
            lab.open(task.repository, f"Add {task.name}", f"Part-Of: {task.plan}\n{blocker}")
        began_at = time.monotonic()
        while len(lab.stage.run.bot.state.items) < len(hosting.store.issues):
            assert time.monotonic() < began_at + STILL_S, "ecos does not read the plans."
            if asleep(lab.stage.bot, lab.stage.box):
                lab.skip(LEAP_MS)
            await asyncio.sleep(GLANCE_SECONDS)
        for plan in PLANS:
            await machine.parts.bot.call(TOGETHER, runs.Together(plan))
        world = lab.stage.world
        world.handle = partial(self._watch_for_merge, world.handle)
        Network(self._choose_fault).connect(machine)

    def _start_runner(self, name):
        """Start the runner of the agent, or that of the built-in script for reverts, which has the same tests."""
        parts = self._machine.parts
        profile = parts.profile
        request = runs.Next(name, "laptop", EVERYBODY)
        if name == REVERT_PROFILE:
            script = load_script(name, {"XDG_CONFIG_HOME": str(self._lab.folder)})
            profile = replace(script, test=profile.test, repositories=profile.repositories)
            request = runs.Next(name, "laptop-2", EVERYBODY, is_script=True)
        workspaces = WorkspaceStore(parts.folder.work_folder, parts.pulls, parts.environment)
        parts = replace(parts, profile=profile, workspaces=workspaces, report=self._report)
        self._runners[name] = asyncio.create_task(AgentRunner(parts, request).run())

    def _report(self, event):
        if event.ending or event.event == "notice":
            print("  runner:", event.item or "", event.ending or "", event.detail)

    def _choose_fault(self, kind):
        """Let the next fault strike a write, which is done although its sender never hears of it."""
        is_write = kind == GIT_PUSH or re.match(r"(bot|runner) P(?!OST /graphql (?!mark))|rpc runs\.(end|report)", kind)
        if not (self._is_morning and self._faults and is_write):
            return None
        if self._fault_dice.random() > (0.05 if kind.startswith(("bot PO", "bot PA")) else 0.3):
            return None
        fault = self._faults.pop()
        self._note(fault, kind)
        if fault == "kill of the bot":
            self._lab.stage.bot.kill()
        elif fault == "kill of the runner":
            for running in self._runners.values():
                running.cancel()
        return Way.LOST

    def _watch_for_merge(self, handle, request, _):
        """Answer a request to GitHub, and let the oracle judge a merge or a deletion before anything else happens."""
        path = re.fullmatch(r"/repos/shop/(\w+)/pulls/(\d+)/merge", request.path)
        if request.method != "PUT" or path is None:
            self._notice_change()
            store = self._hosting.store
            answer = handle(request, self._lab.stage.clock())
            if self._hosting.store.tips is not store.tips:
                self._oracle.violations += self._oracle.branches.list_wrong_deletions(store)
            return answer
        repository, number = path.groups()
        name = f"shop/{repository}#{number}"
        was_open = self._lab.issue(name).open
        is_raced = was_open and self._counts["merge"] == self._raced_merge
        if is_raced:
            self._hosting.push_edit(repository, "bump core")
            # GitHub itself refuses a merge in the first moments after a push.
            self._lab.stage.clock.leap(self._lab.stage.clock() + LEAP_MS)
        before = self._hosting.test_fresh_clone(repository)
        answer = handle(request, self._lab.stage.clock())
        pull = self._lab.issue(name)
        if was_open and pull.merged_at:
            method = json.loads(request.body)["merge_method"]
            self._oracle.judge_merge(pull, before, method, was_raced=is_raced)
            # The server answers an error of the oracle with 500. Such a merge is not counted, which fails the run.
            self._note("merge", f"{name} by {method}")
            self._actions.notice_pushes()
            if self._habits.deletes_branches and self._dice.random() < 0.3:
                self._note("more work on a merged branch", name)
                self._people.go_on_with_merged_branch(pull)
            if is_raced:
                self._note("push after the last read", name)
                self._hosting.push_edit(repository, "mend defs/")
        return answer

    async def _merge_plans(self):
        if self._own_repository:
            self._people.open_own_pulls(self._own_repository)
            await self._let_ecos_work()
        if self._habits.is_quiet:
            self._actions.delete_all_checks()
        self._is_morning = True
        if self._changes_until_mishap == 0:
            self._play_mishap()
            await self._let_ecos_work()
        await self._follow_ecos_to_the_end()
        assert self._may_lose_work or not self._oracle.dropped, "Harmless work is left out."
        assert self._oracle.red_merge_count or not self._health.has_broken_tests, "Nothing is merged into a red base."
        assert not self._mishaps[1:], "Nobody has disturbed the merges."

    async def _revert_plan(self):
        """Take back a plan after an unrelated commit, with new faults."""
        reverts = self._oracle.reverts
        plan = self._dice.choice([plan for plan in PLANS if reverts.list_merged_tasks(plan)])
        self._mishaps.clear()
        self._raced_merge = None
        for repository in REPOSITORIES:
            self._hosting.push_edit(repository, "write ideas/unrelated 1")
        await self._let_ecos_work()
        await self._machine.parts.bot.call(ENROLL, runs.Enroll(REVERT_PROFILE))
        self._start_runner(REVERT_PROFILE)
        self._faults = self._dice.sample(FAULTS, k=len(FAULTS))
        reverts.expect_revert(plan)
        for _ in range(2):  # To ask twice must do no harm.
            with suppress(Outage):
                await self._user.ask_for_revert(plan)
            await self._let_ecos_work()
        assert await self._user.follow_revert(plan), "The revert has no plan."
        await self._follow_ecos_to_the_end()

    async def _follow_ecos_to_the_end(self):
        for _ in range(MAX_ROUNDS):
            with suppress(Outage):  # The bot was killed, and the user comes back later.
                await self._user.take_turn()
            await self._let_ecos_work()
            if self._oracle.is_finished():
                break
        assert self._oracle.is_finished(), "The plans stall."
        self._oracle.check_end()
        merged = [item for item in self._hosting.store.issues.values() if item.merged_at]
        assert len(merged) == self._counts["merge"], "The oracle has missed a merge."

    def _play_mishap(self):
        find_pull = self._hosting.find_unmerged_pull
        tasks = [task for task in self._tasks if task not in self._oracle.dropped and find_pull(task)]
        if tasks and self._mishaps:
            task = self._dice.choice(tasks)
            mishap = self._mishaps.pop(0)
            self._note(mishap.__name__.replace("_", " "), task.issue)
            mishap(self._people, task, find_pull(task))
        self._changes_until_mishap = self._dice.randint(1, 10)

    def _notice_change(self):
        """Count a change on GitHub, of a request or of the runner's work, and play a mishap that is due."""
        bot = self._lab.stage.bot
        store = self._hosting.store
        state = bot.run.bot.state
        attempts = self._list_attempts(state)
        test_runs = self._test_log.stat().st_size
        progress = (store.tips, store.issues, MERGE_REQUESTS.of(state), attempts, test_runs)
        if progress != self._progress:
            self._progress = progress
            self._leaps = 0
            self._changed_at = time.monotonic()
            self._changes_until_mishap -= self._is_morning
            self._oracle.judge_issues()
        # What comes between the last read and the merge is the exception, which has its own mishap.
        actions = (pending.action for pending in state.outbox.values())
        is_merging = any(isinstance(action, MergePull) and not action.is_draft for action in actions)
        if self._is_morning and self._changes_until_mishap <= 0 and bot.up and not is_merging:
            self._play_mishap()

    async def _let_ecos_work(self):
        """Skip waits until nothing happens without the user."""
        stage = self._lab.stage
        self._leaps = 0
        while True:
            await asyncio.sleep(GLANCE_SECONDS)
            await stage.bot.mind()
            for name, running in self._runners.items():
                if running.done():
                    assert running.cancelled(), running.result()
                    self._start_runner(name)
            self._actions.run_on_new_heads()
            self._notice_change()
            assert not self._oracle.violations, self._oracle.violations
            assert time.monotonic() < self._changed_at + STILL_S, "ecos is busy, but gets nowhere."
            if not asleep(stage.bot, stage.box):
                continue
            state = stage.run.bot.state
            if any(self._list_attempts(state)) or await self._has_chores():
                await asyncio.sleep(BUSY_GLANCE_SECONDS)
            elif asleep(stage.bot, stage.box) and stage.run.bot.state.applied_index == state.applied_index:
                is_waiting = any(not row.is_reported for row in MERGE_REQUESTS.of(state).values())
                if self._leaps >= (MAX_WAITING_LEAPS if is_waiting else CALM_LEAPS):
                    return
                self._leaps += 1
                self._lab.skip(LEAP_MS)

    def _list_attempts(self, state):
        return [get_profile_account(name, state).running for name in self._runners]

    async def _has_chores(self):
        bot = self._lab.stage.run.bot
        board = bot.calls.ports.job_board
        jobs = board.list_jobs(JobView(bot.state, bot.calls.ports.history.get_text, self._lab.stage.clock()))
        # A renewed verdict stays listed until the bot has read it, for which the clock must move.
        due = [job for job in jobs if job.kind in ("merge_test", "pin", "revert") and job.readiness is Readiness.READY]
        return bool(board.leases) or any(board.explain_wait(job) is None for job in due)

    def _print_comments(self):
        store = self._hosting.store
        for comment in sorted(store.comments.values(), key=lambda comment: comment.id):
            text = re.sub(r"\(http\S*\)|\\", "", " ".join(comment.body.split()))
            print(f"comment on {self._hosting.get_name(store.issues[comment.on])}: {text[:600]}")
