"""A plan with a pull request in each of many repositories."""

from bot.basics.vocabulary import RepoName
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from tests.features.pulls.merging.desk import MergeHarness, build_store
from tests.replica.harness import ECOSYSTEM


def build_wide_store(names):
    rows = "".join(f"    gerivdb/{name}: {{visibility: public, roles: {{anna: admin}}}}\n" for name in names)
    return build_store(story=ECOSYSTEM.replace("  repositories:\n", f"  repositories:\n{rows}", 1))


class WideHarness(MergeHarness):
    """Beside the three pull requests that depend on each other, the plan has ``free`` ones."""

    def __init__(self, count=2, **more):
        names = [f"shop-{number}" for number in range(count)]
        super().__init__(store=build_wide_store(names), **more)
        self.free = [f"{name}#2" for name in names]
        for name in names:
            self.create_issue("anna", name, "A part", f"Part of gerivdb/{self.plan}")
            self.act(acts.OpenPull("anna", RepoName("gerivdb", name), "Work", "Closes #1", 2, {"a.py": "1"}))
        self.settle()

    def read_last_comment(self, item=None):
        return super().read_last_comment(item).replace("\\", "")

    def fail(self, path, method="*"):
        self.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(502), method, path, times=10**6),))
