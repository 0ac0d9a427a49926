"""A runner with anna's token, in a repository where sam may write and tom may triage."""

from bot.basics.vocabulary import Permission
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.lab.sandbox import acts
from bot.orchestrator.runtime.limits import PollingSettings, ReplicaLimits
from bot.record.clients import AgentAttemptEnding
from bot.record.merge_tests import RepositoryPattern
from bot.runner.jobs.offered_profiles import ALL_KINDS
from bot.runner_api.consent import Account, WorksFor
from bot.runner_api.jobs import OfferedProfile, TakeJob
from tests.features.agents.runs.run_harness import PROFILE, WAZAA, RunHarness
from tests.features.oversight.awareness.needs_harness import read_needs, view
from tests.features.pulls.merging.desk import MERGE_ENABLED_POLICY, build_store
from tests.replica.harness import ECOSYSTEM
from tests.replica.virtual import SimulationSettings

LABEL = "agent-ready"
STORY = ECOSYSTEM.replace("    tom: {}\n", "    tom: {}\n    sam: {}\n")
POLLING = SimulationSettings(limits=ReplicaLimits(polling=PollingSettings()), token="ghp_anna")


class LaptopHarness(RunHarness):
    """``logins`` and ``includes_writers`` are what the profile adds under ``works_for``."""

    def __init__(self, logins=(), *, includes_writers=False, polls=False, policy=MERGE_ENABLED_POLICY, **more):
        self.polls = polls
        more |= {"course": POLLING} if polls else {}
        super().__init__(policy=policy, needs_label=True, store=build_store(story=STORY), **more)
        self.act(acts.SetRole("anna", WAZAA, "sam", Permission.WRITE))
        self.act(acts.WriteFile("anna", WAZAA, "other.py", "0"))
        self.works_for = WorksFor(self.get_account("anna"), tuple(logins), includes_writers)
        self.settle()

    def settle(self):
        self.wait(180_000 if self.polls else 10_000)

    def get_account(self, login):
        return next(Account(user.id, login) for user in self.world.store.users.values() if user.login == login)

    def build_next_request(self, slot=1, **more):
        return super().build_next_request(slot, **{"plan": None, "works_for": self.works_for} | more)

    def open_issue(self, by, *, labelled_by=None):
        issue = self.create_issue(by, "WAZAA", "List the beds", "Write them down.")
        self.settle()
        if labelled_by:
            self.act_and_settle(acts.AddLabel, labelled_by, issue, LABEL)
        return issue

    def open_pull(self, by, number=70):
        self.act(acts.OpenPull(by, WAZAA, "By hand", number=number, files={"a.py": "0"}, head=f"by-hand-{number}"))
        self.settle()
        return f"WAZAA#{number}"

    def start(self):
        """Return the issue on which an attempt starts, if one does. The attempt ends without using anything."""
        job = self.next().job
        if job:
            self.end(job, AgentAttemptEnding.STOPPED)
        return job and job.item.partition("/")[2]

    def ask_for_job(self):
        patterns = (RepositoryPattern("*", True, ""),)
        profile = OfferedProfile(name=PROFILE, kinds=ALL_KINDS, patterns=patterns, works_for=self.works_for)
        return self.ask(TakeJob(runner="up", profiles=(profile,))).job

    def stay_connected(self, seconds=16):
        """Call as a runner whose slots are busy, and return the first job that it gets."""
        for _ in range(seconds // 2):
            self.connect_runner()
            if job := self.ask_for_job():
                return job
            self.wait(2_000)
        return None

    def list_notices(self, item):
        comments = self.world.store.comments_on(self.get_item_id(item))
        return [comment.body for comment in comments if "This waits for" in comment.body]

    def describe_needs(self):
        return [describe_entry(entry, view(self)) for entry in read_needs(self) if "not-allowed" in entry.key]
