"""Plays all that moves beside ecos and its user: a runner with its agent, and CI."""

from copy import replace
from enum import Enum, auto
from itertools import count

from bot.lab.sandbox import acts
from bot.lab.sandbox.model.check_records import NEVER_STARTED
from bot.lab.sandbox.model.commits import changes, tip
from bot.lab.sandbox.model.merging import conflicts
from bot.record.clients import AgentAttemptEnding
from bot.record.merge_tests import RepositoryPattern
from bot.record.plain import from_plain, to_plain
from bot.record.proof import ModelReview, ReviewObjection
from bot.runner_api import runs
from bot.runner_api.agent_tools import Ask
from bot.runner_api.jobs import OfferedProfile, ReportJob, TakeJob
from bot.runner_api.merge_tests import MergeTestJob, ReportedFiles, ReportMergeTest
from tests.features.agents.runs.head_tests.harness import FAILING, SOUND
from tests.features.agents.runs.joint_harness import get_short_item_name
from tests.features.agents.runs.run_harness import PROFILE
from tests.replica.harness import parse_issue_name
from tests.runner_calls import EVERYBODY

TICK_MS = 12_000
"""A runner that is silent for 20 seconds counts as gone, and reading the views takes some."""
OBJECTION = ReviewObjection("The export only raises NotImplementedError.", "export.py:2")


class Flaw(Enum):
    """What goes wrong with one attempt, or with one commit of a person."""

    FAILING_TEST = auto()
    FAILING_CI = auto()
    OBJECTION = auto()
    QUESTION = auto()
    CRASH = auto()


class World:
    """The surroundings of the harness ``bot``. A runner's work ends only in ``work``, so views can be read meanwhile.

    Each attempt takes the next of ``flaws``, and has none once they are used up.
    """

    def __init__(self, bot, *, profile=PROFILE, is_script=False):
        self.bot = bot
        self.profile = profile
        self.is_script = is_script
        self.flaws = []
        self.issues = []
        self.dropped_issues = []
        self.has_runner = True
        self.has_ci = False
        self.can_ci_start = True
        self.has_unannounced_change = False
        """Whether a conflict or a lost right, of which GitHub sends no event, has not met a request to merge yet."""
        self._flaw_by_commit = {}
        self._ci_results = {}
        self._attempt = None
        self._tests = []
        self._numbers = count(200)
        self._pulls = []
        self._failed_attempts = 0

    def get_pull(self, name):
        return self.bot.world.store.issues[self.bot.get_item_id(name)]

    def list_pulls(self):
        """List the pull requests that the story has opened."""
        return [*self._pulls]

    def list_open_pulls(self):
        return [*filter(self.bot.is_open, self.list_pulls())]

    def list_merged_pulls(self):
        return [pull for pull in self.list_pulls() if self.get_pull(pull).merged_at]

    def list_heads(self):
        return tuple(self.get_pull(pull).branch.head for pull in self._pulls)

    def list_open_issues(self):
        """List the open issues that the runner has begun, or that a pull request closes."""
        return [*filter(self.bot.is_open, dict.fromkeys(self.issues))]

    @property
    def is_testing(self):
        return bool(self._tests)

    def get_flaw(self, pull):
        return self._flaw_by_commit.get(self.get_pull(pull).branch.head)

    def count_events(self):
        """Count what has happened besides steps: the commits with a flaw, the failed attempts and the merges."""
        return sum(map(bool, self._flaw_by_commit.values())) + self._failed_attempts + len(self.list_merged_pulls())

    def do(self, act, item, *more, by="anna", **named):
        ref = parse_issue_name(item)
        self.bot.act(act(by, ref.repo, ref.number, *more, **named))

    def open_pull(self, repository, body="", *, flaw=None, by="anna", head=None):
        number = next(self._numbers)
        pull = f"{repository}#{number}"
        repo = parse_issue_name(pull).repo
        self.bot.act(acts.OpenPull(by, repo, "Work", body, number, {f"{number}.py": "pass"}, head=head))
        self._pulls.append(pull)
        self._flaw_by_commit[self.get_pull(pull).branch.head] = flaw
        return pull

    def push(self, pull, flaw=None):
        """Push a commit that has only ``flaw``, and no conflict."""
        has_conflict = conflicts(self.bot.world.store, self.get_pull(pull).branch)
        self.do(acts.Push, pull, {f"{next(self._numbers)}.py": "pass"}, rebase=has_conflict)
        self._flaw_by_commit[self.get_pull(pull).branch.head] = flaw
        # What the last request has found holds only for its commits.
        self.has_unannounced_change |= self.bot.world.store.app.permissions["contents"] != "write"

    def cause_conflict(self, pull):
        branch = self.get_pull(pull).branch
        path = min(changes(self.bot.world.store, branch.base, branch.head))
        self.bot.act(acts.WriteFile("anna", parse_issue_name(pull).repo, path, str(next(self._numbers))))
        self.has_unannounced_change = True

    def drop_issue(self, issue):
        self.do(acts.CloseIssue, issue, completed=False)
        self.dropped_issues.append(issue)

    def set_contents_right(self, right):
        store = self.bot.world.store
        app = replace(store.app, permissions={**store.app.permissions, "contents": right})
        self.bot.world.store = replace(store, app=app)
        self.has_unannounced_change = True

    def let_ci_start(self):
        """Remove what kept CI from starting, and run its jobs again."""
        self.can_ci_start = True
        self._ci_results = {head: result for head, result in self._ci_results.items() if result != NEVER_STARTED}

    def rest(self, ticks=7):
        """Let ecos catch up. The runner takes work, and ends none."""
        for _ in range(ticks):
            self._run_ci()
            if self.has_runner:
                self._ask_for_work()
            self.bot.wait(TICK_MS)

    def work(self):
        """Let the runner end what it has taken, and ask for more."""
        if self.has_runner:
            self._ask_for_work()
            while self._tests:
                self._end_test(self._tests.pop(0))
            self._end_attempt()
        self.rest(1)

    def _run_ci(self):
        for pull in self.list_open_pulls() if self.has_ci else ():
            head = self.get_pull(pull).branch.head
            if head not in self._ci_results:
                result = "failure" if self.get_flaw(pull) is Flaw.FAILING_CI else "success"
                self._ci_results[head] = result if self.can_ci_start else NEVER_STARTED
                ref = parse_issue_name(pull)
                self.bot.act(acts.EndWorkflow("anna", ref.repo, "ci", self._ci_results[head], ref.number))

    def stop_runner(self):
        self.has_runner = False
        self._attempt = None
        self._tests = []

    def _ask_for_work(self):
        self._ask_for_attempt()
        self._ask_for_test()

    def _ask_for_attempt(self):
        bot = self.bot
        if self._attempt and (stop := bot.ask(runs.Beat(self.profile, self._attempt.token, 1)).stop):
            self._report(self._attempt, stop)
            self._attempt = None
        if self._attempt is None:
            request = runs.Next(
                profile=self.profile,
                runner="laptop",
                works_for=EVERYBODY,
                limits=runs.ProfileLimits(slots=1),
                is_script=self.is_script,
            )
            self._attempt = bot.ask(request).job
            if self._attempt and not self._attempt.is_persons_pull:
                self.issues.append(get_short_item_name(self._attempt))

    def _ask_for_test(self):
        bot = self.bot
        self._tests = [leased for leased in self._tests if bot.ask(ReportJob(lease=leased.lease)).may_go_on]
        offer = OfferedProfile(
            name=self.profile,
            works_for=EVERYBODY,
            kinds=("head_test", "merge_test"),
            patterns=(RepositoryPattern("*", has_tests=True),),
            is_script=self.is_script,
        )
        held = tuple(leased.lease for leased in self._tests)
        if leased := bot.ask(TakeJob(runner="laptop", profiles=(offer,), held=held)).job:
            self._tests.append(leased)

    def _end_test(self, leased):
        store = self.bot.world.store
        job = from_plain(MergeTestJob, leased.order.content)
        commits = {head.repository_id: [tip(store, head.repository_id)] for head in job.heads}
        for head in job.heads:
            commits[head.repository_id].append(head.commit)
        files = {repo: ReportedFiles(repo, tuple(merged)) for repo, merged in commits.items()}
        own = job.heads[-1]
        outcome = "failed" if self._flaw_by_commit.get(own.commit) is Flaw.FAILING_TEST else "passed"
        if conflicts(store, self.get_pull(job.pull_request).branch):
            outcome = "conflict"
        result = ReportMergeTest(
            profile=self.profile,
            pull_request=job.pull_request,
            order=job.order,
            outcome=outcome,
            files=files.pop(own.repository_id),
            siblings=tuple(files.values()),
            proof={"passed": SOUND, "failed": FAILING}.get(outcome),
        )
        self.bot.ask(ReportJob(lease=leased.lease, result=to_plain(result), is_last=True))

    def _end_attempt(self):
        job, self._attempt = self._attempt, None
        if job is None:
            return
        flaw = self.flaws.pop(0) if self.flaws else None
        self._failed_attempts += flaw in (Flaw.QUESTION, Flaw.CRASH)
        if flaw is Flaw.QUESTION and not self.is_script:
            self.bot.call(self.profile, Ask(job.item, "Which rate applies?", job.token))
            self._report(job, AgentAttemptEnding.ASKED)
        elif flaw in (Flaw.QUESTION, Flaw.CRASH):
            self._report(job, AgentAttemptEnding.CRASHED)
        else:
            self._deliver(job, flaw)

    def _deliver(self, job, flaw):
        repository = job.repository.partition("/")[2]
        number = job.pull_request or (job.joint and job.joint.pull_request)
        links = "\n\n".join((f"Closes #{job.number}", *(f"Depends-On: {need}" for need in job.depends_on)))
        if number:
            pull = f"{repository}#{number}"
            self.push(pull, flaw if job.repair_number else flaw or self.get_flaw(pull))
            if not job.repair_number:
                self.bot.edit_body("anna", pull, f"{self.bot.get_body(pull)}\n\n{links}")
        else:
            pull = self.open_pull(repository, links, flaw=flaw, head=self._name_branch(job))
        branch = self.get_pull(pull).branch
        review = ModelReview(self.profile, findings=(OBJECTION,) if flaw is Flaw.OBJECTION else ())
        work = runs.PushedWork(
            branch=branch.ref.name,
            commit=branch.head,
            summary="Done.",
            tests=("make test",),
            proof=replace(SOUND, review=None if self.is_script else review),
        )
        self._report(job, AgentAttemptEnding.PULL_REQUEST, pull_request=parse_issue_name(pull).number, delivered=work)

    def _name_branch(self, job):
        if job.joint is None:
            return f"ecos/{job.number}-work-{job.attempt}"
        earlier = sum(job.repository.endswith(pull.partition("#")[0]) for pull in self.list_pulls())
        return f"{job.joint.branch}-{earlier + 1}" if earlier else job.joint.branch

    def _report(self, job, ending, **more):
        self.bot.ask(runs.End(self.profile, job.token, ending, **more))
