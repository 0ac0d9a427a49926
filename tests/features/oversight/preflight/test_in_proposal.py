"""A proposal's comment gets the findings of the preflight, and loses no tick or approval by that."""

from copy import replace
from unittest.mock import AsyncMock

import pytest

from bot.basics.vocabulary import HOUR, Language
from bot.features.oversight.preflight.in_draft.texts import render_preflight
from bot.features.oversight.preflight.reported import select_rows
from bot.features.oversight.preflight.tools.thread_checks import ThreadChecks
from bot.features.plans.drafts.comment_notes import WriteDraftCommentNote, read_note
from bot.record.clients import ApiTokenGrant
from bot.record.plain import to_plain
from bot.runner_api.jobs import OfferedProfile, ReportJob, TakeJob
from bot.runner_api.preflight.jobs import BaseState, BaseTestResult, MachineCheckInput, MachineReport
from bot.runner_api.preflight.report import BaseTest, ExpectedCommands, Preflight, PreflightObstacle, Problem
from bot.runner_api.runs import Next
from tests.features.agents.claims.harness import AgentHarness
from tests.features.agents.split.split_harness import HERE, SplitHarness
from tests.lab.sandbox.client import START
from tests.runner_calls import EVERYBODY
from tests.text.words_of_0_6 import EDITING_HELP, write_as_0_6

NAME = "gerivdb/WAZAA"
PRIVATE = "/home/ada"
GRANTED = ApiTokenGrant("ada", agent=True, takes_all_jobs=True)
BASE = BaseState(BaseTest("kilo", NAME, "main"), "first commit")
RESULTS = {
    "preflight": MachineReport(commands=(ExpectedCommands("kilo", NAME, (), ("make",)),), bases=(BASE,)),
    "base_test": BaseTestResult(replace(BASE, test=replace(BASE.test, outcome="failed"))),
}


class Thread(AgentHarness, SplitHarness):
    """A replica that writes preflights into proposals. While ``held`` is a list, its webhooks go there."""

    held = None

    def _attach_services(self, services):
        super()._attach_services(services)
        self.board = services.calls.ports.job_board
        self.board.draft_checker = ThreadChecks(services.preflight, services.runner.access, services.calls.ports)

    def receive(self, webhook):
        if self.held is None:
            super().receive(webhook)
        else:
            self.held.append(webhook)

    def deliver_held(self):
        for webhook in self.held:
            super().receive(webhook)
        self.held = None
        self.run_until_idle()

    def advance(self):
        self.step()
        assert self.now < START + HOUR, "what the test waits for does not happen"

    def split(self, by="anna"):
        self.edit_body("anna", HERE, "- [ ] Weigh the sacks\n- [ ] Print a receipt\n")
        self.wait(2_000).comment(by, HERE, "/ecos split")
        while not self.list_reply_texts(HERE):
            self.advance()
        return self

    def run_remote_runner(self):
        """Ask for work and do jobs for half a minute. Return the kinds of those jobs."""
        kinds = set()
        for _ in range(10):
            self.run(self.request(GRANTED, Next("kilo", "far", EVERYBODY, slot=9)))
            request = TakeJob(
                runner="far", profiles=(OfferedProfile(name="kilo", works_for=EVERYBODY, kinds=(*RESULTS,)),)
            )
            if job := self.run(self.request(GRANTED, request)).job:
                kinds.add(job.kind)
                report = ReportJob(lease=job.lease, result=to_plain(RESULTS[job.kind]), is_last=True)
                self.run(self.request(GRANTED, report))
            self.wait(3_000)
        return kinds

    def edit_proposal(self, old, new):
        self.edit_comment("anna", self.proposal().id, self.proposal().body.replace(old, new))

    @property
    def note(self):
        return read_note(self.proposal().body)


@pytest.mark.parametrize("language", Language)
def test_nothing_that_a_runner_has_written_is_quoted(language):
    findings = tuple(PreflightObstacle(problem, subject, PRIVATE) for problem in Problem for subject in (NAME, PRIVATE))
    report = select_rows(MachineReport(findings=findings), MachineCheckInput((NAME,), test_bases=True), "ada")
    tests = tuple(
        BaseTest(PRIVATE, repository, PRIVATE, outcome, detail=PRIVATE, log=PRIVATE, uncovered_folders=(PRIVATE,))
        for outcome in (None, "passed", "failed", "not-run", "no-test")
        for repository in (NAME, PRIVATE)
    )

    assert "ada" not in render_preflight(Preflight((NAME,), findings=report.findings, base_tests=tests), language)


@pytest.mark.parametrize("language", Language)
def test_each_problem_has_its_own_sentence(language):
    findings = tuple(PreflightObstacle(problem, NAME) for problem in Problem)

    lines = render_preflight(Preflight((NAME,), findings=findings), language).splitlines()

    sentences = [line for line in lines if line.startswith("- ") and line.endswith((".", "`"))]
    assert len(sentences) == len(Problem)
    assert sum("⚠️" not in sentence for sentence in sentences) == sum(finding.is_advice for finding in findings)


@pytest.mark.slow
def test_proposal_says_that_no_runner_is_there_until_one_has_tested_the_base():
    thread = Thread().split().wait(10_000)
    assert "No runner is connected" in thread.note
    assert not thread.board.posted

    thread.run_remote_runner()

    assert "No runner" not in thread.note
    assert f"`{NAME}` fails on the base branch" in thread.note
    assert len(thread.list_reply_texts(HERE)) == 1


@pytest.mark.guard
def test_split_by_somebody_who_cannot_approve_runs_no_tests():
    assert Thread().split(by="tom").run_remote_runner() == {"preflight"}


@pytest.mark.guard
def test_public_proposal_tells_nothing_of_a_private_part_of_its_plan():
    thread = Thread()
    thread.create_issue("anna", "Vault", "Keys", f"Part of gerivdb/{HERE}")
    thread.create_issue("anna", "ECOYSTEM", "Locks", f"Part of gerivdb/{HERE}")

    thread.split().run_remote_runner()

    assert "No running agent may work in `gerivdb/ECOYSTEM`" in thread.note
    assert "Vault" not in thread.proposal().body
    assert thread.get_item_id("ECOYSTEM#1").repo in thread.state.posted_replies[thread.get_item_id(HERE)][-1].names


@pytest.mark.slow
@pytest.mark.parametrize("delay_ms", [0, 5_000], ids=["before the receipt", "after it"])
def test_approval_from_before_the_note_counts(delay_ms):
    thread = Thread().split()
    thread.held = []
    thread.wait(1_000).comment("anna", HERE, "/ecos approve")
    while thread.note is None:
        thread.advance()

    thread.wait(delay_ms).deliver_held()

    assert len(thread.filed()) == 2


@pytest.mark.guard
def test_note_does_not_hide_an_edit_that_came_after_the_approval():
    thread = Thread().split()
    thread.held = []
    thread.edit_proposal("[x] N2", "[ ] N2")
    thread.wait(2_000).comment("anna", HERE, "/ecos approve")
    thread.wait(2_000).edit_proposal("[ ] N2", "[x] N2")
    assert thread.wait(90_000).note

    thread.deliver_held()

    assert not thread.filed()


@pytest.mark.slow
@pytest.mark.parametrize("is_attempted", [False, True], ids=["before ecos reads", "before ecos writes"])
def test_tick_that_crosses_the_note_is_kept(is_attempted):
    thread = Thread().split()
    while not any(
        isinstance(pending.action, WriteDraftCommentNote) and pending.attempting == is_attempted
        for pending in thread.state.outbox.values()
    ):
        thread.advance()
    thread.held = []

    thread.edit_proposal("[x] N2", "[ ] N2")
    thread.wait(1_000).deliver_held()

    assert thread.wait(60_000).note
    assert "[ ] N2" in thread.proposal().body
    thread.tell("/ecos approve")
    assert len(thread.filed()) == 1


@pytest.mark.slow
def test_draft_in_the_words_of_0_6_keeps_its_note_and_is_edited_approved_and_undone(monkeypatch):
    with write_as_0_6(monkeypatch):
        thread = Thread().split().wait(60_000)
    posted = thread.proposal()
    assert EDITING_HELP in posted.body
    assert "all the same" in thread.note

    thread.crash_and_restart()
    assert thread.wait(10 * 60_000).proposal().body == posted.body

    thread.edit_comment("anna", posted.id, posted.body.replace("[x] N2", "[ ] N2"))
    thread.wait(60_000).tell("/ecos approve")
    assert len(thread.filed()) == 1
    assert "/ecos approve" not in thread.world.store.comments[posted.id].body

    thread.tell("/ecos undo split")
    assert "is closed as not planned" in thread.list_reply_texts(HERE)[-1]


@pytest.mark.slow
def test_proposal_from_before_an_upgrade_is_left_alone():
    thread = Thread()
    thread.board.draft_checker = None
    thread.split().wait(2 * HOUR).crash_and_restart()

    assert thread.wait(60_000).note is None


@pytest.mark.slow
@pytest.mark.parametrize(("failure_count", "check_count"), [(1, 2), (9, 4)])
def test_check_that_github_has_failed_is_repeated_a_few_times(monkeypatch, failure_count, check_count):
    failed = Preflight((NAME,), findings=(PreflightObstacle(Problem.NOT_CHECKED, NAME),))
    check_plan = AsyncMock(side_effect=[*[failed] * failure_count, Preflight((NAME,))])
    monkeypatch.setattr(ThreadChecks, "check_plan", check_plan)

    thread = Thread().split().wait(60_000)

    assert check_plan.await_count == check_count
    assert ("Not all could be checked" in thread.note) is (failure_count >= check_count)


@pytest.mark.slow
def test_proposal_says_where_the_night_ends_until_that_step_is_unticked():
    thread = Thread()
    plan = (
        "## Phase 1\n- [ ] Weigh sacks\n## Phase 2\n- [ ] Seal the scale (manual)\n## Phase 3\n- [ ] Print receipts\n"
    )
    thread.edit_body("anna", HERE, plan)
    thread.wait(2_000).comment("anna", HERE, "/ecos split")
    thread.wait(20_000)
    assert "stop at `N2`, a manual task: no agent begins N3 until" in thread.note

    thread.edit_proposal("[x] N2", "[ ] N2")
    thread.wait(60_000)

    assert "Agents will stop" not in thread.note
