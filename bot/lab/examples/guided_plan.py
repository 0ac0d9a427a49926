"""The plan that a visitor of ``ecos demo`` takes from a sentence to its merge, with a scripted agent."""

import asyncio
import sys
from dataclasses import dataclass, field
from math import inf

from bot.basics.errors import Outage
from bot.basics.vocabulary import DraftId, IssueId, RepoId
from bot.config.folder import get_operator_token_path
from bot.features.plans.drafts.table import list_open_drafts
from bot.lab.examples.example import (
    TEST_ARGUMENTS,
    Example,
    build_profile,
    commit_first_code,
    install_profile,
    load_example,
)
from bot.lab.runs.ci import ScriptedCi
from bot.lab.runs.importing import run_tests
from bot.lab.runs.lab import PROFILE, Lab
from bot.lab.runs.together import GLANCE_SECONDS, SKIPPED_MILLISECONDS
from bot.record.draft import DraftPurpose
from bot.runner_api import runs
from bot.runner_api.operations import ENROLL, SET
from bot.runner_api.run_listing import Set
from bot.state.feature_tables.merges import list_pulls_awaiting_merge

VISITOR = "gerivdb"
"""The account as which the visitor signs in. The runner has its token."""
DAILY_MINUTES = 240


@dataclass(slots=True)
class GuidedPlan:
    """Opens the plan, and then runs its agents and its CI. All that a person does is left to the visitor."""

    lab: Lab
    _plan: IssueId = field(init=False)
    _example: Example = field(default_factory=lambda: load_example("quota"))
    _variables: dict[str, str] = field(default_factory=dict)
    """The variables with which a command of ecos finds the scripted agent."""

    def prepare(self) -> None:
        """Give the repositories their code, and save the agent's profile."""
        lab = self.lab
        commit_first_code(self._example, lab.stage.world, VISITOR)
        lab.profiles[PROFILE] = build_profile(self._example, VISITOR, lab.folder) | {"reviewer": PROFILE}
        self._variables = install_profile(lab.profiles[PROFILE], lab.folder)
        self._variables["XDG_CONFIG_HOME"] = str(lab.folder / "config")
        self._variables["XDG_STATE_HOME"] = str(lab.folder / "state")

    async def propose(self) -> None:
        """Give the sentence to ``ecos split``, and wait for the agent's draft. Raises Outage."""
        lab = self.lab
        token = get_operator_token_path(lab.folder).read_text("utf-8").strip()
        operator = lab.stage.client(token)
        await operator.call(ENROLL, runs.Enroll(PROFILE))
        await operator.call(SET, Set(PROFILE, runs.ProfileLimits(daily_minutes=DAILY_MINUTES)))
        sentence = self._example["sentence"]
        async with lab.command("split", sentence, "--agent", PROFILE, "--yes", variables=self._variables) as split:
            exit_code, output = await asyncio.shield(split)
        if exit_code:
            raise Outage(f"the demo's sentence could not be split: {output}")
        self._plan = next(issue.at for issue in lab.stage.world.store.issues.values() if issue.title == sentence)

    def find_draft(self) -> DraftId | None:
        """Return the id of the split that waits for approval, if there is one."""
        state = self.lab.stage.run.bot.state
        return next(iter(list_open_drafts(self._plan, state, DraftPurpose.SPLIT)), None)

    async def serve(self) -> None:
        """Run ``ecos run`` and CI until this is cancelled. Raises Outage if the runner ends.

        No issue of the story has the label for agents, so the runner takes only what the visitor asks for.
        """
        lab = self.lab
        lab.timeout = inf
        lab.person.merges = False
        # CI leaves the commits of the story alone.
        results = dict.fromkeys(lab.stage.world.store.commits, "success")
        ci = ScriptedCi(lab, "test", self._test_commit, results=results, by=VISITOR)

        def play_background() -> None:
            ci.run_jobs()
            if list_pulls_awaiting_merge(lab.stage.run.bot.state):
                lab.skip(SKIPPED_MILLISECONDS)

        # With --child, the runner also ends if the demo is killed.
        async with lab.runner("--slots", "4", "--child", **self._variables) as runner:
            await lab.until(play_background, runner, glance=GLANCE_SECONDS)

    def _test_commit(self, repo: RepoId, commit: str) -> list[str]:
        if self.lab.stage.world.store.repositories[repo].name not in self._example["files"]:
            return []
        return run_tests(self.lab, repo, {repo: commit}, (sys.executable, *TEST_ARGUMENTS))
