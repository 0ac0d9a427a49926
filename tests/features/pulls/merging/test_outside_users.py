"""A library's users outside a plan, in comments, the terminal and the dashboard. The tests play the runner."""

import re
from copy import replace

import pytest

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import RepoName
from bot.features.pulls.merging.request.arguments import ListMerge, RequestMerge, ShownPull
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.commits import tip
from bot.messaging.tokens import OPERATOR_GRANT
from bot.record.merge_tests import RepositoryPattern
from bot.record.plain import from_plain, to_plain
from bot.runner_api.jobs import OfferedProfile, ReportJob, TakeJob
from bot.runner_api.merge_tests import DependentTestJob, ReportDependentTest, ReportedFiles
from bot.runner_api.preflight.report import PreflightRequest, Problem
from bot.runner_api.runs import Enroll
from tests.dashboard.night_harness import NightHarness, Work
from tests.dashboard.visitor import Visitor
from tests.features.agents.runs.joint_harness import API
from tests.features.pulls.merging.desk import FIRST, MergeHarness
from tests.features.pulls.merging.pages_harness import locate
from tests.runner_calls import EVERYBODY

pytestmark = [pytest.mark.slow]

BY_HAND = "DevTools#901"
FOLLOWER_WORDS = "first tests"
UNREAD_WORDS = "has not read the manifests"


class UserDesk(MergeHarness):
    """A merge harness in which ``user`` follows the first repository, and only it has a test command."""

    def __init__(self, user):
        super().__init__()
        self.course = replace(self.course, limits=replace(self.course.limits, finds_plan_files=True))
        self.crash_and_restart()
        self.act(acts.WriteFile("anna", RepoName("gerivdb", "DevTools"), "pyproject.toml", '[project]\nname = "tools"'))
        requirement = "tools @ git+https://github.com/gerivdb/DevTools"
        self.act(acts.WriteFile("anna", RepoName("gerivdb", user), "requirements.txt", requirement))
        self.end_checks()
        self.settle()
        self.ask(Enroll("tester"))
        patterns = (RepositoryPattern(f"*/{user.lower()}", has_tests=True),)
        profile = OfferedProfile(
            name="tester", works_for=EVERYBODY, kinds=("merge_test", "user_test"), patterns=patterns
        )
        self.job_request = TakeJob(runner="laptop", profiles=(profile,))
        self.ask(self.job_request)

    def write(self, command):
        self.comment("anna", self.plan, command)
        self.settle()

    def report_failure(self):
        leased = self.ask(self.job_request).job
        job = from_plain(DependentTestJob, leased.order.content)
        (head,) = job.heads
        store = self.world.store
        files = (
            ReportedFiles(job.user.id, (tip(store, job.user.id),)),
            ReportedFiles(head.repository_id, (tip(store, head.repository_id), head.commit)),
        )
        result = to_plain(ReportDependentTest("failed", files, new_failures=("test_vat",)))
        assert self.ask(ReportJob(lease=leased.lease, result=result, is_last=True)).is_recorded
        self.settle()


@pytest.mark.guard
def test_failing_user_stops_the_merge_until_a_list_or_the_thread_has_named_it():
    desk = UserDesk("Extension")
    earlier_list = desk.list_shown()
    desk.write("/ecos merge")
    assert "ecos first tests `Extension`" in desk.read_thread()

    desk.report_failure()

    assert desk.list_merged() == []
    assert "`Extension` fails with this change. Newly failing: `test_vat`." in desk.read_last_comment()
    with pytest.raises(UserMistake, match="has changed since it was listed"):
        desk.ask(RequestMerge(desk.plan, earlier_list))
    desk.comment_and_settle("anna", FIRST, "/ecos merge")
    assert "Nothing is merged yet" in desk.read_last_comment(FIRST)
    desk.write("/ecos merge")
    assert len(desk.list_merged()) == 3


@pytest.mark.guard
def test_private_user_stops_each_public_request_and_only_the_operator_sees_it():
    desk = UserDesk("Vault")
    for _ in range(2):
        desk.write("/ecos merge")
        desk.report_failure()
    desk.write("/ecos plan")

    assert desk.list_merged() == []
    pages = [str(Visitor(desk, "rita").json(locate(kind, desk))) for kind in ("review", "merge")]
    for text in (desk.read_thread(), desk.read_thread(FIRST), *pages):
        assert not re.search("Vault|test_vat|outside this|ecos:warned", text)
    assert "`Vault` fails" in desk.ask(ListMerge(desk.plan)).warnings[0].note
    desk.merge()
    assert len(desk.list_merged()) == 3


@pytest.mark.parametrize("by_comment", [True, False])
def test_one_step_proposes_an_issue_for_a_user_whose_first_was_dropped(by_comment):
    desk = UserDesk("Extension")
    dropped = desk.create_issue("anna", "Extension", "Follow", f"Part of gerivdb/{desk.plan}")
    desk.do(acts.CloseIssue, dropped, completed=False)
    desk.write("/ecos plan")
    findings = desk.ask(PreflightRequest(desk.plan, test_bases=False)).findings
    assert [row.detail for row in findings if row.problem is Problem.OUTSIDE_DEPENDENTS] == ["`gerivdb/Extension`"]

    if by_comment:
        desk.write(re.search("/ecos split [^`]+", desk.read_last_comment())[0])
    else:
        anna = Visitor(desk, "anna")
        form = re.search('value="([^"]+)"><input[^>]+"repositories" value="([^"]+)"', anna.html(locate("review", desk)))
        anna.post("/actions/split", item=form[1], repositories=form[2])
        desk.settle()

    assert f"repository: Extension\nskills:\nneeds: {desk.issues[0]}\n" in desk.read_thread()
    desk.write("/ecos approve")
    warnings = desk.ask(ListMerge(desk.plan)).warnings
    assert [row.title for row in warnings] == ["Adapt to the new `DevTools`", "Work"]
    assert "ecos split" not in warnings[1].note


@pytest.mark.guard
def test_comment_merges_without_the_test_of_a_follower_only_once_the_thread_has_said_so():
    desk = UserDesk("Extension")
    desk.write("/ecos plan")
    assert "ecos first tests `Extension`" in desk.read_last_comment()
    without_commands = OfferedProfile(name="tester", works_for=EVERYBODY, kinds=("merge_test", "user_test"))
    desk.ask(TakeJob(runner="laptop", profiles=(without_commands,)))

    desk.write("/ecos merge")

    assert ("Not checked: `Extension`" in desk.read_last_comment(), desk.list_merged()) == (True, [])
    desk.write("/ecos merge")
    assert len(desk.list_merged()) == 3


@pytest.mark.parametrize(("path", "is_reached"), [("shop/vat.py", True), ("tests/test_vat.py", False)])
def test_list_and_review_name_a_follower_only_if_the_agent_changed_the_package(path, is_reached):
    night = NightHarness([Work("Count", files={path: "1"})])
    night.course = replace(night.course, limits=replace(night.course.limits, finds_plan_files=True))
    night.crash_and_restart()
    night.act(acts.WriteFile("anna", RepoName("gerivdb", API), "pyproject.toml", '[project]\nname = "tools"'))
    requirement = f"tools @ git+https://github.com/gerivdb/{API}"
    night.act(acts.WriteFile("anna", RepoName("gerivdb", "Extension"), "requirements.txt", requirement))
    night.wait(180_000)
    night.do_next_issue()
    night.end_checks()

    listed = night.run(night.request(OPERATOR_GRANT, ListMerge(night.plan)))

    assert any("Extension" in row.note for row in listed.warnings) is is_reached
    assert ("Extension" in Visitor(night, "anna").html(night.path)) is is_reached
    (row,) = listed.pulls
    if not is_reached:  # A list from before the files were read has announced more than this merge checks.
        earlier = ShownPull(row.item, row.head, row.base, row.tester, gap="")
        with pytest.raises(UserMistake, match="has changed since it was listed"):
            night.run(night.request(OPERATOR_GRANT, RequestMerge(night.plan, (earlier,))))


def open_pull_by_hand(desk, path):
    desk.act(acts.OpenPull("anna", RepoName("gerivdb", "DevTools"), "Tidy up", "", 901, {path: "1"}))
    desk.end_checks(BY_HAND)
    desk.settle()


def read_views(desk):
    """Return the warnings of the terminal's list, the review's page, and the reply to ``/ecos plan``."""
    warnings = " ".join(row.note for row in desk.ask(ListMerge(BY_HAND)).warnings)
    desk.comment_and_settle("anna", BY_HAND, "/ecos plan")
    return warnings, Visitor(desk, "anna").html("/review/gerivdb/DevTools/901"), desk.read_last_comment(BY_HAND)


def make_desk_with_doubt(words):
    """Return a desk on which a change of the first repository's package is listed with ``words``."""
    if words == FOLLOWER_WORDS:
        return UserDesk("Extension")
    desk = MergeHarness()
    desk.act(acts.WriteFile("anna", RepoName("gerivdb", "DevTools"), "pyproject.toml", '[project]\nname = "tools"'))
    unread = RepoName("gerivdb", "Extension")  # It is archived for as long as ecos reads manifests.
    desk.act(acts.ArchiveRepository("anna", unread))
    desk.settle()
    for reads_manifests in (True, False):
        desk.course = replace(desk.course, limits=replace(desk.course.limits, finds_plan_files=reads_manifests))
        desk.crash_and_restart()
        desk.settle()
    desk.act(acts.UnarchiveRepository("anna", unread))
    return desk


@pytest.mark.parametrize("words", [FOLLOWER_WORDS, UNREAD_WORDS])
def test_pull_of_a_person_that_reaches_no_user_merges_without_a_warning(words):
    desk = make_desk_with_doubt(words)
    open_pull_by_hand(desk, ".github/dependabot.yml")

    assert [words in view for view in read_views(desk)] == [False] * 3
    desk.comment_and_settle("anna", BY_HAND, "/ecos merge")

    assert (words in desk.read_thread(BY_HAND), desk.list_merged()) == (False, [BY_HAND])


@pytest.mark.parametrize("words", [FOLLOWER_WORDS, UNREAD_WORDS])
def test_second_commit_that_changes_code_brings_the_warning_back(words):
    desk = make_desk_with_doubt(words)
    open_pull_by_hand(desk, "tests/test_vat.py")
    assert [words in view for view in read_views(desk)] == [False] * 3

    desk.do(acts.Push, BY_HAND, {"vat.py": "2"})
    desk.end_checks(BY_HAND)
    desk.settle()

    assert [words in view for view in read_views(desk)] == [True] * 3
    desk.comment_and_settle("anna", BY_HAND, "/ecos merge")
    assert desk.read_thread(BY_HAND).count(words) == 2


def test_request_skips_the_test_of_a_follower_only_if_its_list_did():
    desk = UserDesk("Extension")
    open_pull_by_hand(desk, "README.md")
    (shown,) = desk.list_shown(BY_HAND)

    with pytest.raises(UserMistake, match="has changed since it was listed"):
        desk.ask(RequestMerge(BY_HAND, (replace(shown, gap=""),)))  # As listed while GitHub showed no files.
    desk.merge(BY_HAND)

    assert desk.list_merged() == [BY_HAND]
