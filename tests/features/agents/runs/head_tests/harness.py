"""A person's pull request, and a runner whose results the test chooses."""

from copy import replace

from bot.github.writes.check_run import TESTS_CHECK_NAME
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.commits import tip
from bot.record.merge_tests import RepositoryPattern
from bot.record.plain import from_plain, to_plain
from bot.record.proof import CommitProof, EarlierTestsCheck, EarlierTestsOutcome, FileCheck, NewFailures
from bot.runner_api.jobs import OfferedProfile, ReportJob, TakeJob
from bot.runner_api.merge_tests import MergeTestJob, ReportedFiles, ReportMergeTest
from tests.features.agents.runs.run_harness import PROFILE, WAZAA, RunHarness
from tests.features.pulls.merging.desk import MERGE_ENABLED_POLICY, build_store
from tests.runner_calls import EVERYBODY

POLICY = replace(MERGE_ENABLED_POLICY, test_pull_requests=True)
SOUND = CommitProof(EarlierTestsCheck(EarlierTestsOutcome.NOT_NEEDED), files=FileCheck(1))
FAILING = replace(SOUND, new_failures=NewFailures(tests=("test_vat",), count=1))
NUMBER = 70
PULL = f"WAZAA#{NUMBER}"


def list_shown_results(store):
    """Map each commit with ``ecos / tests`` to the state and the words that GitHub shows."""
    runs = (run for _, run in sorted(store.checks.items()) if run.name == TESTS_CHECK_NAME)
    statuses = (status for row in store.statuses.values() for status in row if status.context == TESTS_CHECK_NAME)
    shown = {run.head_sha: (run.conclusion or "pending", run.output.title) for run in runs}
    return shown | {status.sha: (status.state, status.description) for status in statuses}


def take_job(harness, *, has_tests=True, commands=""):
    """Ask for a job as a runner that stays, and return it if there is one."""
    patterns = (RepositoryPattern("*", has_tests, commands),)
    profile = OfferedProfile(name=PROFILE, works_for=EVERYBODY, kinds=("head_test", "merge_test"), patterns=patterns)
    return harness.ask(TakeJob(runner="up", profiles=(profile,))).job


def report(harness, leased, proof=SOUND, outcome="", **fields):
    """End the job ``leased``, and return whether its result counts."""
    job = from_plain(MergeTestJob, leased.order.content)
    head = job.heads[-1]
    result = ReportMergeTest(
        profile=PROFILE,
        pull_request=job.pull_request,
        order=job.order,
        outcome=outcome or ("failed" if proof.new_failures else "passed"),
        files=ReportedFiles(head.repository_id, (tip(harness.world.store, head.repository_id), head.commit)),
        proof=proof,
        **fields,
    )
    answer = harness.ask(ReportJob(lease=leased.lease, result=to_plain(result), is_last=True))
    harness.wait(4_000)
    return answer.is_recorded


class OwnPullHarness(RunHarness):
    """Time passes only in short steps, since a runner that stays silent counts as gone."""

    def __init__(self, policy=POLICY, store=None, **more):
        super().__init__(policy=policy, store=store or build_store(), **more)
        self.act(acts.WriteFile("anna", WAZAA, "other.py", "0"))
        self.settle()

    def open_pull(self, by="anna", **options):
        self.act(acts.OpenPull(by, WAZAA, "By hand", number=NUMBER, files={"a.py": "0"}, **options))
        self.wait(4_000)

    def push(self, text="1", pause=4_000):
        self.act(acts.Push("anna", WAZAA, NUMBER, {"a.py": text}))
        self.wait(pause)

    def change_base(self, base, number=NUMBER):
        self.act(acts.EditIssue("anna", WAZAA, number, base=base))
        self.wait(4_000)

    def add_side_branch(self):
        self.act(acts.OpenPull("anna", WAZAA, "Side", number=69, files={"s": "1"}, head="side"))
        self.act(acts.CloseIssue("anna", WAZAA, 69))
        self.wait(4_000)

    def press_rerun(self, by="anna", check=TESTS_CHECK_NAME):
        self.act(acts.RerunCheck(by, WAZAA, NUMBER, check=check))
        self.wait(4_000)

    def wait_with_runner(self, seconds, **options):
        """Let a runner ask for jobs, and return the first that it gets."""
        for _ in range(seconds // 2):
            if job := take_job(self, **options):
                return job
            self.wait(2_000)
        return None

    def tell(self, words, by="anna"):
        """Comment on the pull request, and return ecos's last reply."""
        self.comment(by, PULL, words)
        self.wait(8_000)
        return self.list_reply_texts(PULL)[-1]

    @property
    def head(self):
        return self.world.store.issues[self.get_item_id(PULL)].branch.head

    @property
    def shown(self):
        return list_shown_results(self.world.store)

    @property
    def is_merged(self):
        return bool(self.world.store.issues[self.get_item_id(PULL)].merged_at)
