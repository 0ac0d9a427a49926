"""Takes a plan from its split to its merge, with polling, a personal token, real git and a pinned submodule."""

import asyncio
from contextlib import aclosing
from copy import replace
from unittest.mock import patch

from bot.basics.vocabulary import PinStage
from bot.features.agents.runs.operations import TOGETHER
from bot.features.plans.drafts.table import list_open_drafts
from bot.lab.demo.polling import PollAs
from bot.lab.demo.rest import asleep
from bot.lab.demo.run import Variant
from bot.lab.runs.ci import ScriptedCi
from bot.lab.runs.lab import PROFILE, shop
from bot.lab.runs.person import name_of
from bot.lab.runs.submodules import SETUP_COMMAND, add_submodule, read_pins
from bot.lab.sandbox.model.commits import tip
from bot.record.draft import DraftPurpose
from bot.runner.jobs import loop
from bot.runner.slots import AgentRunner
from bot.runner_api import runs
from bot.runner_api.operations import TAKE_JOB
from bot.state.feature_tables.accounts import get_profile_account
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.merges import MERGE_REQUESTS
from bot.state.feature_tables.pin_test_installs import is_test_install_due
from bot.state.feature_tables.pull_tests import find_pin_stage
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS
from bot.state.feature_tables.repair_causes import list_flaw_names
from tests.runner.machine import CODE_SHARING_POLICY, open_machine
from tests.runner.sweep.network import Network
from tests.runner.sweep.outcome import build_agent_script, describe_work
from tests.runner_calls import EVERYBODY

PLAN = "shop/api#1"
PLAN_TEXT = """\
## Phase 1
- [ ] api: Create cards
  Give each card a code.

## Phase 2
- [ ] api: Redeem cards
  Take the amount off the price.

## Phase 3
- [ ] web: Sell a card
  Add a button.
"""
ISSUES = ("shop/api#2", "shop/api#3", "shop/web#1")
LIBRARY_PULL = "shop/api#4"
TEST_COMMAND = ("sh", "-c", "test ! -e issue-1.txt || test -e api/issue-3.txt")
"""The work in the app passes only with that in the library."""
READ_OF_AWAITED_RUN = "bot GET /actions/runs/{run_id}"
"""The bot sends this only while a pull request waits for CI."""
MAX_IDLE_GLANCES = 1_000
"""A step has stalled after this many glances at which nothing was at work."""


class WholePath:
    """One run. A person gives each command once: split, approve, one request for a change, and merge.

    Each kind of request for which ``is_chosen`` holds fails in ``way``: once after each command and each new commit.
    """

    def __init__(self, way=None, is_chosen=lambda _: False):
        self.network = Network(self._choose_fault)
        self._way = way
        self._is_chosen = is_chosen
        self._step = ""
        self._faults = set()
        self._events = []
        self._running = None
        self._has_asked_for_jobs = False

    def _choose_fault(self, kind):
        self._has_asked_for_jobs |= kind == f"rpc {TAKE_JOB.name}"
        fault = (kind, self._step, len(self._store.commits))
        if fault in self._faults or not self._is_chosen(kind):
            return None
        self._faults.add(fault)
        return self._way

    @property
    def _store(self):
        return self._lab.stage.world.store

    @property
    def _state(self):
        return self._lab.stage.run.bot.state

    async def play(self, folder):
        """Return a description of how the run has ended."""
        policy = {**CODE_SHARING_POLICY, "merge": True, "master_issues": [PLAN]}
        story = shop("api", "web", policy=policy)
        async with open_machine(folder, story, Variant(poll=PollAs.TOKEN)) as machine:
            await self._prepare(machine)
            self.network.connect(machine)
            parts = replace(machine.parts, report=self._events.append)
            limits = runs.ProfileLimits(attempts=1)
            runner = AgentRunner(parts, runs.Next(PROFILE, "laptop", EVERYBODY, plan=PLAN, limits=limits))
            async with aclosing(self.network):
                # Otherwise a pull request could take the number of an issue that is filed late.
                await self._split_and_approve()
                self._running = asyncio.create_task(runner.run())
                try:
                    with patch.object(loop, "POLL_INTERVAL_SECONDS", 0.2):
                        return await self._review_and_merge()
                finally:
                    runner.stop()
                    await self._running

    async def _prepare(self, machine):
        lab = self._lab = machine.lab
        self._library, self._app = sorted(self._store.repositories)
        add_submodule(lab, self._app, self._library)
        self._ci = ScriptedCi(lab)
        agent = ("sh", "-c", build_agent_script(lab))
        machine.configure(command=agent, output="claude", setup=(SETUP_COMMAND,), test=(TEST_COMMAND,))
        lab.open("api", "Sell gift cards", PLAN_TEXT)
        await lab.stage.rest()
        await machine.parts.bot.call(TOGETHER, runs.Together(PLAN))

    async def _split_and_approve(self):
        lab = self._lab
        lab.comment(PLAN, "/ecos split")
        await self._wait("split", self._is_proposal_shown)
        await self._let_time_pass()
        lab.comment(PLAN, "/ecos approve")
        await self._wait("filing", lambda: len(self._store.issues) > len(ISSUES))

    async def _review_and_merge(self):
        lab = self._lab
        # If CI answered at once, a race would decide whether this run has that request.
        self._ci.slow = set(ISSUES)
        await self._wait("run", lambda: READ_OF_AWAITED_RUN in self.network.kinds)
        self._ci.slow = set()
        await self._wait("run", lambda: self._is_ready_for_review(deliveries=3))
        lab.comment(LIBRARY_PULL, "/ecos repair Add a line.")
        await self._wait("repair", lambda: self._is_ready_for_review(deliveries=4))
        await self._let_time_pass()
        lab.comment(PLAN, "/ecos merge")
        await self._wait("merge", lambda: lab.is_closed(*ISSUES))
        # The report comes once ecos has read where the last merge has landed.
        plan = lab.issue(PLAN).at
        await self._wait("report", lambda: MERGE_REQUESTS.of(self._state)[plan].is_reported)
        await self._let_time_pass()
        return self._describe_end()

    def _is_proposal_shown(self):
        drafts = list_open_drafts(self._lab.issue(PLAN).at, self._state, DraftPurpose.SPLIT)
        return drafts and any("/ecos approve" in body for body in self._lab.comments(PLAN))

    def _is_ready_for_review(self, deliveries):
        state = self._state
        pulls = [item for item in self._store.issues.values() if item.branch]
        return (
            sum(map(len, PUSHED_COMMITS.of(state).values())) >= deliveries
            and all(state.head_commits.get(pull.at) == pull.branch.head for pull in pulls)
            and not any(list_flaw_names(pull.at, state) or is_test_install_due(pull.at, state) for pull in pulls)
        )

    async def _wait(self, step, condition):
        """Run CI until ``condition`` holds, and skip the waits while nothing is at work."""
        self._step = step
        for _ in range(MAX_IDLE_GLANCES):
            await asyncio.sleep(0.02 if step == "merge" else 0.3)
            while self._is_anything_at_work():
                assert not (self._running and self._running.done())
                await self._lab.stage.bot.mind()
                await asyncio.sleep(0.05)
            self._ci.run_jobs()
            assert not any(run.need for run in AGENT_RUNS.of(self._state).values())
            if condition():
                return
            # After a long leap the last poll looks outdated, and ecos merges nothing.
            self._lab.skip(2_000 if step == "merge" else 10_000)
            self._has_asked_for_jobs = False
        details = [event.detail for event in self._events if event.ending]
        raise AssertionError("\n".join((f"The {step} stalls.", *details, *self._lab.comments(PLAN)[-2:])))

    def _is_anything_at_work(self):
        if self._running and not self._has_asked_for_jobs:
            return True  # The runner asks by the real clock. If the lab's ran ahead, the bot would report it missing.
        stage = self._lab.stage
        pulls = (item for item in self._store.issues.values() if item.branch and item.open)
        pin_stages = {find_pin_stage(pull.at, pull.branch.head, self._state) for pull in pulls}
        assert PinStage.FAULT not in pin_stages, "a person is asked to look at the pin"
        has_attempt = bool(get_profile_account(PROFILE, self._state).running)
        return has_attempt or PinStage.DUE in pin_stages or not asleep(stage.bot, stage.box)

    async def _let_time_pass(self):
        self._lab.skip(20_000)
        await self._lab.stage.rest()

    def _count_comments(self, item):
        """Count the comments on ``item``, without the one table of attempts that an issue gets after a failure."""
        bodies = [comment.body for comment in self._store.comments_on(item)]
        return len(bodies) - any("<!-- ecos:run " in body for body in bodies)

    def _describe_end(self):
        lab = self._lab
        store = self._store
        pins = read_pins(lab, self._app, tip(store, self._app))
        items = {
            name_of(store, at): (item.title, item.open, bool(item.merged_at), self._count_comments(at))
            for at, item in store.issues.items()
        }
        return {
            **items,
            **{f"work on {issue}": describe_work(lab, issue) for issue in ISSUES},
            "plan": lab.issue(PLAN).body,
            "files": [lab.files("api"), lab.files("web")["issue-1.txt"]],
            "pins the merged library": pins == {"api": tip(store, self._library)},
            "forbidden": lab.faults(),
            "parked": [cause for cause, waiting in self._state.waiting_causes.items() if waiting.parked],
        }
