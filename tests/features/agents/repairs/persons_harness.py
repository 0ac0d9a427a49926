"""A harness with a pull request that a person has opened, in which the test plays the runner."""

from copy import replace

from bot.basics.vocabulary import Permission
from bot.features.agents.runs.turns.finder import TurnFinder
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.runner_api import runs
from bot.work.status import build_work_for_readers
from tests.features.agents.runs.run_harness import NUMBER, WAZAA, RunHarness

PULL = f"WAZAA#{NUMBER}"
OPENING = acts.OpenPull("tom", WAZAA, "Mine", "", NUMBER, {"a.py": "1"}, head="tom/totals")


class Desk(RunHarness):
    """Tom, who may write, has opened ``PULL``. No issue has the label for agents."""

    def __init__(self, **opening):
        super().__init__(needs_label=True)
        self.set_role(Permission.WRITE)
        self.act(replace(OPENING, **opening))
        self.settle()
        self.pull = self.get_item_id(PULL)

    def set_role(self, role):
        self.act(acts.SetRole("anna", WAZAA, "tom", role))

    def build_next_request(self, slot=1, **more):
        return super().build_next_request(slot, **{"plan": None} | more)

    def request_repair(self, words=""):
        self.comment_and_settle("anna", PULL, f"/ecos repair {words}")

    def find_turn_cause(self):
        finder = TurnFinder(build_work_for_readers(self.state, None), self.collect_live_facts())
        return finder.find_turn(self.pull).cause if self.pull in finder.asked_work else None

    def push_repair(self, **more):
        """Ask for a repair, and let the runner push and report a commit for it."""
        self.request_repair()
        job = self.job()
        self.act_and_settle(acts.Push, "anna", PULL)
        work = runs.PushedWork(branch=job.branch, commit=self.state.head_commits[self.pull], summary="Mended it.")
        self.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=NUMBER, delivered=work, **more)
        self.settle()
