"""The plan that a visitor of ``ecos demo`` takes from its approval to its merge. Scripted agents do its issues."""

import asyncio
import os
import sys
from contextlib import AbstractAsyncContextManager
from dataclasses import dataclass, field
from math import inf
from pathlib import Path

from bot.config.folder import get_operator_token_path
from bot.features.drafts.table import list_open_drafts
from bot.features.runs import arguments as runs
from bot.features.runs.operations import ENROLL, SET, TOGETHER
from bot.lab.runs.ci import ScriptedCi
from bot.lab.runs.importing import run_tests
from bot.lab.runs.lab import PROFILE, Lab, Runner
from bot.lab.runs.person import name_of
from bot.lab.runs.scripts import Step
from bot.lab.runs.together import GLANCE_SECONDS, SKIPPED_MILLISECONDS
from bot.lab.sandbox import acts
from bot.record.draft import DraftPurpose
from bot.state.feature_tables.merges import list_pulls_awaiting_merge
from bot.state.feature_tables.run_requests import RUN_REQUESTS, RunRequest
from bot.system.tasks import cancel_and_wait
from bot.vocabulary import DraftId, IssueId, RepoId, RepoName

VISITOR = "gerivdb"
"""The account as which the visitor signs in. The runner has its token."""
REPOSITORY = RepoName(VISITOR, "Gateway")
TITLE = "Give each agent a daily budget"
DESCRIPTION = """\
One agent in a loop used the tokens of a whole week in one night.

## Phase 1
- [ ] Metrics: Count the tokens of each agent
  Add up the tokens of its requests, day by day.

## Phase 2
- [ ] Gateway: Refuse requests over the budget
  Answer with the status 429 until the next day.
- [ ] Docs: Explain the daily budget
  Say what an agent sees when its budget is used up.
"""
QUESTION = "Should an agent get a warning before its budget is used up?"
ASKING_TITLE = "Refuse requests over the budget"
"""The title of the issue whose agent asks the question."""
FILES_BY_TITLE = {
    "Count the tokens of each agent": {
        "usage.py": '''\
from collections import Counter


def count_tokens(requests):
    """Add up the tokens by agent and day."""
    totals = Counter()
    for agent, day, tokens in requests:
        totals[agent, day] += tokens
    return totals
''',
        "README.md": """\
# Metrics

    >>> from usage import count_tokens
    >>> count_tokens([("kiva", 1, 300), ("kiva", 1, 200), ("kiva", 2, 50)])
    Counter({('kiva', 1): 500, ('kiva', 2): 50})
""",
    },
    ASKING_TITLE: {
        "budget.py": '''\
DAILY_TOKENS = 2_000_000


def choose_status(used_today):
    """Return the HTTP status for an agent's next request."""
    return 429 if used_today >= DAILY_TOKENS else 200
''',
        "README.md": """\
# Gateway

    >>> from budget import DAILY_TOKENS, choose_status
    >>> choose_status(DAILY_TOKENS - 1), choose_status(DAILY_TOKENS)
    (200, 429)
""",
    },
    "Explain the daily budget": {
        "budget.md": """\
# The daily budget

Each agent may use two million tokens a day.
After that, the gateway answers with the status 429 until the next day.
"""
    },
}
"""What the agent writes for each issue of the plan. For any other issue, it writes a line into a text file."""
REVIEW_NOTE = {"REVIEW.md": "A real agent would make the requested change here.\n"}
WORK_SECONDS = 6
"""How long an agent works on an issue, so that the visitor sees it at work."""
TEST_ARGUMENTS = ("-B", "-m", "doctest", "README.md")
"""The tests of a repository are the examples in its README."""
DAILY_MINUTES = 240


@dataclass(slots=True)
class GuidedPlan:
    """Opens the plan, and then runs its agents and its CI. All that a person does is left to the visitor."""

    lab: Lab
    _plan: IssueId = field(init=False)
    _scripted: set[IssueId] = field(default_factory=set)

    async def propose(self) -> None:
        """Open the plan, choose that it runs together, and ask for its split. The proposal comes later."""
        lab = self.lab
        number = lab.act(acts.OpenIssue(VISITOR, REPOSITORY, TITLE, DESCRIPTION)).number
        name = f"{REPOSITORY}#{number}"
        self._plan = lab.issue(name).at
        lab.comment(name, "/ecos track", VISITOR)
        await lab.stage.rest()
        token = get_operator_token_path(lab.folder).read_text("utf-8").strip()
        operator = lab.stage.client(token)
        await operator.call(ENROLL, runs.Enroll(PROFILE))
        await operator.call(SET, runs.Set(PROFILE, runs.ProfileLimits(daily_minutes=DAILY_MINUTES)))
        await operator.call(TOGETHER, runs.Together(name, True))
        lab.comment(name, "/ecos split", VISITOR)

    def find_proposal(self) -> DraftId | None:
        """Return the id of the split that waits for approval, if there is one."""
        state = self.lab.stage.run.bot.state
        return next(iter(list_open_drafts(self._plan, state, DraftPurpose.SPLIT)), None)

    async def serve(self) -> None:
        """Run ``ecos run`` and CI until this is cancelled. Raises Outage if the runner ends."""
        lab = self.lab
        lab.timeout = inf
        lab.person.merges = False
        lab.profiles[PROFILE]["test"] = [Path(sys.executable).name, *TEST_ARGUMENTS]
        # CI leaves the commits of the story alone.
        results = dict.fromkeys(lab.stage.world.store.commits, "success")
        ci = ScriptedCi(lab, "test", self._test_commit, results=results, by=VISITOR)

        def play_background() -> None:
            self._write_scripts()
            ci.run_jobs()
            if list_pulls_awaiting_merge(lab.stage.run.bot.state):
                lab.skip(SKIPPED_MILLISECONDS)

        plan = name_of(lab.stage.world.store, self._plan)
        other_issues = asyncio.create_task(self._run_requested_issues())
        try:
            async with self._start_runner(plan) as runner:
                await lab.until(play_background, runner, glance=GLANCE_SECONDS)
        finally:
            await cancel_and_wait(other_issues)

    async def _run_requested_issues(self) -> None:
        """Run each other issue once at which the visitor presses Run.

        The demo's policy asks for no label, so a runner without a plan would take every ready issue.
        """
        served: set[tuple[IssueId, RunRequest]] = set()
        while True:
            requests = RUN_REQUESTS.of(self.lab.stage.run.bot.state)
            for issue, request in set(requests.items()) - served:
                served.add((issue, request))
                name = name_of(self.lab.stage.world.store, issue)
                async with self._start_runner(name, "--once") as runner:
                    await runner.process.wait()
            await asyncio.sleep(GLANCE_SECONDS)

    def _start_runner(self, *arguments: str) -> AbstractAsyncContextManager[Runner]:
        """Start ``ecos run`` so that it finds this Python by its name, and also ends if the demo is killed."""
        path = os.pathsep.join((str(Path(sys.executable).parent), *os.get_exec_path()))
        return self.lab.runner(*arguments, "--slots", "2", "--child", PATH=path)

    def _write_scripts(self) -> None:
        """Give each new issue of the plan its script. Its number is not known before it is filed."""
        store = self.lab.stage.world.store
        for issue in store.issues.values():
            files = FILES_BY_TITLE.get(issue.title)
            if files is None or issue.at in self._scripted:
                continue
            self._scripted.add(issue.at)
            steps = [
                Step(write=files, seconds=WORK_SECONDS),
                Step(write=files | REVIEW_NOTE, seconds=WORK_SECONDS),
                Step(seconds=WORK_SECONDS),
            ]
            if issue.title == ASKING_TITLE:
                steps.insert(0, Step(write={}, ask=QUESTION))
            self.lab.scripts.set(name_of(store, issue.at), *steps)

    def _test_commit(self, repo: RepoId, commit: str) -> list[str]:
        return run_tests(self.lab, repo, {repo: commit}, (sys.executable, *TEST_ARGUMENTS))
