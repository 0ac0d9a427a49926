"""A sample plan, and a harness that requests, edits and approves its split."""

import pytest

from bot.basics.vocabulary import Duration, FactId, RepoName
from bot.crews.port import CrewRequest, Finished, Step
from bot.crews.split_draft import ProposedIssue
from bot.lab.sandbox.model.records import Comment, Issue
from bot.record.policy import Policy
from bot.work.count import count_plan
from bot.work.plan import compute_progress
from bot.work.status import build_work_for_readers
from tests.replica.harness import ReplicaHarness, build_test_policy
from tests.replica.virtual import SimulationSettings

PLAN = """We need to know how fast agents are.

- [x] Consensus
- [ ] Load tests by @anna
- [ ] Latency report (requires FLUENCE#20)
- [ ] Alerts on slow agents
- [ ] DevTools#162
"""
HERE = "WAZAA#29"
WAZAA = RepoName("gerivdb", "WAZAA")
POLICY = build_test_policy()
long = pytest.mark.long


class SplitHarness(ReplicaHarness):
    """A replica harness with shortcuts for requesting, editing and approving a split of ``HERE``."""

    def tell(self, text: str, by: str = "anna", where: str = HERE) -> str:
        """Post a comment, wait until ecos is idle, and return its last reply in that thread."""
        self.wait(Duration(2_000))
        self.comment(by, where, text)
        self.run_until_idle()
        return self.list_reply_texts(where)[-1]

    def proposal(self) -> Comment:
        """Return the newest proposal comment on the plan."""
        return [comment for comment in self.list_own_comments(HERE) if "ecos:section draft" in comment.body][-1]

    def change(self, *pairs: tuple[str, str], by: str = "anna") -> None:
        """Edit the newest proposal, replacing the first occurrence of each old text with the new text."""
        proposal = self.proposal()
        text = proposal.body
        for old, new in pairs:
            assert old in text
            text = text.replace(old, new, 1)
        self.wait(Duration(2_000))
        self.edit_comment(by, proposal.id, text)
        self.run_until_idle()

    def filed(self) -> list[Issue]:
        """Return the issues that ecos has opened, oldest first."""
        store = self.world.store
        own = (issue for issue in store.issues.values() if issue.author == store.app.user)
        return sorted(own, key=lambda issue: issue.id)

    def counts(self) -> tuple[int, int]:
        """Return the plan's total number of pieces of work, and how many of them have no issue or pull request."""
        plan, work = self.get_item_id(HERE), build_work_for_readers(self.state, None)
        return count_plan(plan, work).total, len(compute_progress(plan, work).tasks_without_issue)


def start_with_split_proposal(plan: str = PLAN, rules: Policy = POLICY) -> SplitHarness:
    """Return a harness in which ecos has proposed a split of ``plan`` without a model."""
    world = SplitHarness(policy=rules)
    world.edit_body("anna", HERE, plan)
    world.tell("/ecos split", by="tom")
    return world


BODY = "Run many agents.\n\n- It prints the rate of `a < b`."
FIRST = ProposedIssue("N1", "flu", "Measure load", BODY, (), (), "how fast agents", (FactId("T1"),))


def start_with_crew_answer(finished: Finished, plan: str = PLAN) -> SplitHarness:
    """Return a harness in which a split of ``plan`` was requested and the crew answered with ``finished``."""

    def crew(job: CrewRequest) -> tuple[tuple[Step, ...], Finished]:
        return (), finished

    world = SplitHarness(SimulationSettings(crew=crew))
    world.edit_body("anna", HERE, plan)
    world.tell("/ecos split")
    return world
