"""Plays a whole night of agents in the process: ``Visitor(night := play_night(), "anna").html(night.path)``."""

from copy import replace
from dataclasses import dataclass, field

from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.record.proof import (
    CommitProof,
    CriterionAnswer,
    CriterionStatus,
    EarlierTestsCheck,
    EarlierTestsOutcome,
    ModelReview,
    ReviewObjection,
    SuiteCounts,
)
from bot.runner_api import runs
from bot.runner_api.pins import PassedTests
from bot.text.criteria import list_criteria
from tests.features.agents.runs.joint_harness import API, WEB, get_short_item_name
from tests.features.agents.runs.plan_review_harness import PlanHarness
from tests.features.agents.runs.review_harness import begin_review, report_review
from tests.features.agents.runs.run_harness import PROFILE
from tests.features.pulls.merging.desk import MERGE_ENABLED_POLICY, build_store
from tests.replica.harness import parse_issue_name

SOUND = EarlierTestsCheck(EarlierTestsOutcome.NOT_NEEDED, after=SuiteCounts(41))
WEAKENED = EarlierTestsCheck(EarlierTestsOutcome.FAIL, ("test_vat",), ("test_shop.py",))
STUB = ReviewObjection("The export only raises NotImplementedError.", "export.py:2")


@dataclass(frozen=True)
class Work:
    """An issue, and what its agent and its reviewer make of it."""

    title: str
    repo: str = API
    files: dict[str, str] = field(default_factory=dict)
    body: str = "## Acceptance criteria\n\n- [ ] It has a test"
    summary: str = "Done, with a test."
    check: EarlierTestsCheck = SOUND
    findings: tuple[ReviewObjection, ...] = ()
    diff_digest: str = ""
    tests: tuple[str, ...] = ("make test",)
    source_authors: tuple[str, ...] = ()
    """With any, the work is a copy."""


class NightHarness(PlanHarness):
    """A joint run. Each issue takes 5 minutes and 0.40 USD, and its review 1 minute and 0.10 USD.

    The first of ``works`` must be in the repository ``API``. ``path`` is the address of the review.
    """

    def __init__(self, works, policy=MERGE_ENABLED_POLICY, store=None):
        self.first_work = works[0]
        self.works = {}
        super().__init__(policy=policy, store=store or build_store())
        self.issues += [self.open_issue(work) for work in works[1:]]
        self.path = f"/review/gerivdb/{self.plan.replace('#', '/')}"

    def part(self, **more):
        return super().part(**more) if self.works else self.open_issue(self.first_work)

    def open_issue(self, work):
        body = f"Part of gerivdb/{self.plan}\n\n{work.body}"
        issue = self.create_issue("anna", work.repo, work.title, body)
        self.works[issue] = work
        return issue

    def do_next_issue(self, siblings=()):
        job = self.job()
        work = self.works[get_short_item_name(job)]
        begin_review(self, job, seconds=300, dollars=0.4)
        report_review(self, job, 60, 0.1)
        pull = self.get_item_id(self.join(job, reports=False, files=work.files))
        criteria = list_criteria(work.title, work.body)
        answers = tuple(CriterionAnswer(text, CriterionStatus.MET) for text in criteria)
        review = ModelReview(PROFILE, None, answers, work.findings, seconds=60, dollars=0.1)
        branch = self.world.store.issues[pull].branch
        passed = PassedTests(commit=branch.head, base=branch.base, siblings=siblings)
        pushed = runs.PushedWork(
            branch=job.joint.branch,
            commit=branch.head,
            summary=work.summary,
            tests=work.tests,
            proof=CommitProof(
                work.check,
                "41 passed in 0.52s",
                review,
                diff_digest=work.diff_digest,
                overwritten_paths=() if work.source_authors else None,
                source_authors=work.source_authors,
            ),
        )
        self.end(
            job,
            AgentAttemptEnding.PULL_REQUEST,
            seconds=300,
            dollars=0.4,
            pull_request=pull.number,
            delivered=pushed,
            passed=passed if siblings else None,
        )
        self.settle()

    def end_checks(self, conclusion="success"):
        for pull in map(parse_issue_name, self.pulls.values()):
            self.act(acts.EndWorkflow("anna", pull.repo, "tests", conclusion, pull.number))
        self.settle()


def list_works(count=12):
    """List issues in two repositories. The last but one weakens a test, and the last is a stub."""
    works = [Work(f"Step {index + 1}", (API, WEB)[index % 2]) for index in range(count)]
    return [*works[:-2], replace(works[-2], check=WEAKENED), replace(works[-1], findings=(STUB,))]


def play_night(works=None, **more):
    night = NightHarness(works or list_works(), **more)
    for _ in night.issues:
        night.do_next_issue()
    return night
