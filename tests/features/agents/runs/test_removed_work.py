"""ecos notices work that a person takes out of a runner's pull request, and does not count its issue as done."""

from copy import replace

import pytest

from bot.basics.vocabulary import DAY, Language
from bot.features.agents.runs.removals.reopening import is_reopening_due
from bot.features.agents.runs.turns.texts import render_turn
from bot.features.pulls.merging.guards.stored_facts import collect_pull_facts
from bot.features.pulls.merging.request.arguments import ListMerge, RequestMerge, ShownPull
from bot.features.pulls.merging.request.candidate import MergeCandidate
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.lab.sandbox.model.commits import found, tip
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.record.clients import AgentAttemptEnding
from bot.record.proof import CommitProof, EarlierTestsCheck, EarlierTestsOutcome
from bot.runner_api import runs
from bot.state.feature_tables.landings import OWN_MERGES, OwnMerge
from bot.state.feature_tables.merges import MergeRequest, RequestedPull
from bot.state.feature_tables.pushed_commits import map_weakening_commits
from bot.state.feature_tables.removed_work import list_removed_issues
from bot.state.feature_tables.shared_runs import find_joined_pull
from bot.text.issue_commits import WHOLE_REPAIR_LINE
from tests.features.agents.runs.joint_harness import API, WEB, JointHarness, get_short_item_name
from tests.features.agents.runs.run_harness import WAZAA
from tests.features.oversight.awareness.needs_harness import find_turn, read_needs, view
from tests.features.pulls.merging.desk import MERGE_ENABLED_POLICY, build_store
from tests.features.pulls.merging.merging_harness import wait_for_merge_call
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow

PULL = "WAZAA#200"
TABLE = "create table users\ncommit\n"
INDEX = "add an index on names\nanalyze it\ncommit\n"


class Morning(JointHarness):
    """A joint pull request with the commits of ``issue`` and then ``index``, which both change the file "db"."""

    def __init__(self, index_text=TABLE + INDEX, index_proof=None, **more):
        super().__init__(**{"policy": MERGE_ENABLED_POLICY, "store": build_store()} | more)
        job = self.job()
        self.body = f"Closes #{job.number}"
        self.act(acts.OpenPull("anna", WAZAA, "Plan", self.body, 200, {"db": TABLE}, head=job.joint.branch))
        self.table_commit = self.amend_head(f"Table\n\nEcos-Issue: {job.number}")
        self.index = self.add(API)
        self.report(job)
        job = self.job()
        self.index_message = f"Index\n\nEcos-Issue: {job.number}"
        self.index_commit = self.push({"db": index_text}, self.index_message)
        self.edit_body("anna", PULL, f"{self.body}\nCloses #{job.number}")
        self.report(job, proof=index_proof)

    @property
    def branch(self):
        return self.world.store.issues[self.get_item_id(PULL)].branch

    def amend_head(self, message, **more):
        store = self.world.store
        commit = replace(store.commits[self.branch.head], message=message, **more)
        self.world.store = replace(store, commits=store.commits.set(commit.sha, commit))
        return commit.sha

    def show_head(self, commit):
        pull = self.world.store.issues[self.get_item_id(PULL)]
        self.world.store = self.world.store.with_issue(replace(pull, branch=replace(pull.branch, head=commit)))

    def push(self, files, message="By hand", onto=None):
        """Push a commit, by force if it is made ``onto`` an earlier one."""
        ref = self.branch.ref
        parent = onto or self.branch.head
        # The simulator derives a commit's id from its parent's, so each push gets a parent of its own.
        self.commits += 1
        store = self.world.store
        twin = replace(found(store, store.repositories[ref.repo], parent), sha=f"f{self.commits:039x}")
        self.world.store = replace(store, commits=store.commits.set(twin.sha, twin))
        self.show_head(twin.sha)
        self.act(acts.Push("anna", WAZAA, 200, files))
        return self.amend_head(message, parent=parent)

    def merge_base(self, files):
        """Push a merge of the default branch, which results in ``files``."""
        self.push(files)
        base = tip(self.world.store, self.branch.ref.repo)
        self.amend_head("Merge main", merges=base)
        pull = self.world.store.issues[self.get_item_id(PULL)]
        self.world.store = self.world.store.with_issue(replace(pull, branch=replace(pull.branch, base=base)))

    def report(self, job, commit=None, proof=None):
        work = runs.PushedWork(branch=job.joint.branch, commit=commit or self.branch.head, summary="Done.", proof=proof)
        self.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=200, delivered=work)
        self.settle()

    def revert(self, text=TABLE):
        return self.push({"db": text}, f'Revert "Index"\n\nThis reverts commit {self.index_commit}.')

    def list_removed(self):
        self.settle()
        return [*map(self.format_issue_name, list_removed_issues(self.get_item_id(PULL), self.state))]

    def request_merge(self):
        listed = self.ask(ListMerge(self.plan))
        self.ask(RequestMerge(self.plan, tuple(ShownPull(row.item, row.head, row.base) for row in listed.pulls)))
        self.settle()
        return listed

    def read_merge_note(self):
        return self.ask(ListMerge(self.plan, only_request=True)).request[0].note


@pytest.mark.guard
def test_issue_is_out_exactly_while_later_commits_have_undone_its_work():
    morning = Morning()
    for text, is_removed in [
        (TABLE + "analyze it\n", False),
        (TABLE, True),
        (TABLE + "drop the old view\n", True),
        (TABLE + INDEX, False),
        (TABLE + "quite another way\n", False),
        (TABLE, True),
    ]:
        morning.push({"db": text})
        assert morning.list_removed() == [morning.index] * is_removed, text
        assert (find_joined_pull(morning.get_item_id(morning.index), morning.state) is None) == is_removed


def test_force_push_takes_out_only_the_work_that_its_files_lack():
    morning = Morning()
    base = morning.branch.base
    table = morning.table_commit
    message = morning.index_message
    for onto, files, text, removed in [
        (table, {"other": "mine"}, "Reset", [morning.index]),
        (table, {"db": TABLE + "quite another way\n"}, message, []),
        (table, {"db": TABLE + "a repair\n"}, f"Repair: {message}", [morning.index]),
        (table, {"db": TABLE + "quite another way\n"}, "Index", []),
        (base, {"db": TABLE}, f"Squash\n\n{message}", [morning.index]),
        (base, {"db": TABLE + INDEX}, "Squash", []),
        (base, {"moved": TABLE + INDEX}, "Squash and rename", []),
        (base, {"db": TABLE + INDEX.replace("names", "name").replace("yze", "yse")}, "Edit", []),
        (base, {"db": INDEX}, message, [morning.issue]),
    ]:
        morning.push(files, text, onto)
        assert morning.list_removed() == removed, (files, text)


def test_work_that_a_later_issue_has_replaced_is_not_lost():
    morning = Morning(index_text="all anew\n")
    morning.push({"other": "mine"})
    assert morning.list_removed() == []
    morning.push({"db": "all anew\n"}, "Squash", morning.branch.base)
    assert morning.list_removed() == []


def test_work_that_the_base_has_got_is_not_lost():
    morning = Morning()
    morning.act(acts.WriteFile("anna", WAZAA, "db", TABLE + INDEX))
    morning.act(acts.Push("anna", WAZAA, 200, {"other": "mine"}, rebase=True))
    assert morning.list_removed() == []


@pytest.mark.parametrize("resolver", ["person", "issue", "index"])
@pytest.mark.parametrize(("resolution", "is_removed"), [("both ways\n", False), ("their way\n", True)])
def test_resolved_conflict_loses_work_only_if_it_takes_the_side_of_the_base(resolver, resolution, is_removed):
    morning = Morning()
    morning.act(acts.WriteFile("anna", WAZAA, "db", "their way\n"))
    if resolver != "person":
        morning.comment_and_settle("anna", getattr(morning, resolver), "/ecos repair")
        job = morning.job()
    morning.merge_base({"db": TABLE + resolution})
    if resolver != "person":
        morning.report(job)
    assert morning.list_removed() == [morning.index] * is_removed


def test_repair_that_undoes_its_issue_takes_it_out():
    morning = Morning()
    morning.comment_and_settle("anna", morning.index, "/ecos repair take this out")
    job = morning.job()
    morning.push({"db": TABLE}, f"Repair: {morning.index_message}")
    morning.report(job)
    assert morning.list_removed() == [morning.index]


def repair(morning, files):
    """Have a repair push ``files``. ecos reads the branch before the runner has reported the push."""
    morning.comment_and_settle("anna", morning.index, "/ecos repair do it another way")
    job = morning.job()
    morning.push(files, f"Take another way\n\nEcos-Issue: {job.number}")
    morning.settle()
    morning.report(job)


@pytest.mark.guard
def test_repair_that_replaces_its_issues_work_in_other_files_is_that_work():
    morning = Morning()
    repair(morning, {"db": TABLE, "cache": "keep the names\nin memory\n"})
    assert morning.list_removed() == []
    assert "taken out" not in str(morning.ask(ListMerge(morning.plan)).warnings)

    morning.push({"db": TABLE, "cache": "keep the names\nin memory\n"}, "Squash", morning.branch.base)
    assert morning.list_removed() == []
    morning.push({"db": TABLE, "other": "mine"}, "Reset", morning.table_commit)
    assert morning.list_removed() == [morning.index]


def test_two_repairs_can_replace_the_work_and_a_person_can_take_that_out():
    morning = Morning()
    repair(morning, {"cache": "keep the names\n"})
    repair(morning, {"db": TABLE})
    assert morning.list_removed() == []
    morning.push({"cache": None, "other": "mine"})
    assert morning.list_removed() == [morning.index]


@pytest.mark.guard
def test_repair_does_not_stand_for_the_work_that_a_person_takes_out():
    morning = Morning()
    repair(morning, {"notes": "about the index\n"})
    morning.push({"db": TABLE})
    assert morning.list_removed() == [morning.index]


@pytest.mark.guard
def test_repair_of_the_whole_pull_request_replaces_no_work_by_changing_that_of_another_issue():
    morning = Morning(index_text=TABLE)
    view = morning.add(API)
    morning.settle()
    job = morning.job()
    morning.push({"view": "a view\n"}, f"View\n\nEcos-Issue: {job.number}")
    morning.edit_body("anna", PULL, f"{morning.body}\nCloses #{job.number}")
    morning.report(job)
    morning.comment_and_settle("anna", view, "/ecos repair")
    job = morning.job()
    morning.push({"view": None, "db": TABLE + "a column\n"}, f"Mend\n\nEcos-Issue: {job.number}\n{WHOLE_REPAIR_LINE}")
    morning.report(job)
    assert morning.list_removed() == [view]


def test_head_that_github_shows_late_is_no_loss_of_work():
    morning = Morning()
    morning.push({"other": "mine"})
    morning.show_head(morning.table_commit)
    assert morning.list_removed() == []


def test_revert_before_the_runner_reports_its_push_is_noticed():
    morning = Morning()
    third = morning.add(API)
    morning.settle()
    job = morning.job()
    commit = morning.push({"db": TABLE + INDEX + "a view\n"})
    morning.push({"db": TABLE + INDEX})
    morning.settle()
    morning.report(job, commit)
    assert morning.list_removed() == [third]


def test_reverted_issue_waits_for_a_person_and_what_builds_on_it_is_tested_again():
    morning = Morning()
    page = morning.add(WEB, morning.index)
    morning.settle()
    dependent_pull = morning.join(morning.job())
    later = morning.add(WEB, page)
    morning.comment_and_settle("anna", morning.index, "/ecos repair sort it")

    morning.revert(TABLE + "analyze it\n")
    morning.settle()

    assert morning.get_item_id(morning.index) in [entry.item for entry in read_needs(morning)]
    for language in Language:
        advice = render_turn(find_turn(morning, morning.index), view(morning), language)
        assert "`ecos drop '" in advice
        assert "`ecos release '" in advice
    for issue, pull in ((morning.issue, PULL), (page, dependent_pull)):
        job = morning.job()
        assert (get_short_item_name(job), job.needs_repair) == (issue, ("dependency-changed",))
        morning.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=parse_issue_name(pull).number)
        morning.settle()
    assert morning.next().job is None
    assert (morning.standing(morning.index), morning.standing(later)) == ("on hold", "blocked")
    morning.check_board()

    morning.comment_and_settle("anna", morning.index, "/ecos release")
    job = morning.job()
    assert (get_short_item_name(job), job.repair_number) == (morning.index, 0)
    assert job.joint.removed_commits == (morning.index_commit,)


@pytest.mark.parametrize(
    "method", ["squash", *(pytest.param(name, marks=pytest.mark.long) for name in ("merge", "rebase"))]
)
def test_merge_right_after_a_revert_names_the_issue_and_waits_for_the_description(method):
    morning = Morning(polls=True)
    store = morning.world.store
    repo = replace(store.repositories[morning.get_item_id(PULL).repo], merge_methods=(method,))
    morning.world.store = replace(store, repositories=store.repositories.set(repo.id, repo))
    morning.revert()

    listed = morning.request_merge()

    assert [row.item for row in listed.warnings if "taken out" in row.note] == [f"gerivdb/{morning.index}"]
    warned = [row.item for row in morning.ask(ListMerge(morning.plan)).warnings]
    assert warned.count(f"gerivdb/{morning.index}") == 1
    assert "Delete the `Closes` line" in morning.read_merge_note()
    morning.edit_body("anna", PULL, morning.body)
    morning.wait(600_000)
    assert (morning.is_open(morning.issue), morning.is_open(morning.index)) == (False, True)
    assert (
        f"#{morning.get_item_id(morning.index).number}"
        not in morning.world.store.commits[morning.branch.merged].message
    )


@pytest.mark.guard
def test_library_waits_while_its_dependent_would_close_an_issue_without_work():
    morning = Morning()
    body = f"Part of gerivdb/{morning.plan}\n\nBlocks gerivdb/{PULL}"
    morning.act(acts.OpenPull("anna", WAZAA, "Library", body, 300, {"library": "1"}))
    morning.revert()
    morning.settle()

    assert len(morning.request_merge().pulls) == 2
    morning.wait(300_000)

    assert morning.is_open("WAZAA#300")


@pytest.mark.guard
def test_merge_waits_while_ecos_has_not_read_the_head():
    morning = Morning()
    requested = RequestedPull(morning.get_item_id(PULL), morning.revert(), "main")
    request = MergeRequest(DASHBOARD_OPERATOR, morning.now, (requested,))
    assert collect_pull_facts(MergeCandidate(request, requested, view(morning), morning.now)).is_head_unread


def test_warning_says_that_the_merge_waits_only_while_the_description_closes_the_issue():
    morning = Morning()
    morning.revert()
    morning.settle()
    assert "The merge waits" in str(morning.ask(ListMerge(morning.plan)).warnings)
    morning.edit_body("anna", PULL, morning.body)
    morning.settle()
    warnings = str(morning.ask(ListMerge(morning.plan)).warnings)
    assert "taken out" in warnings
    assert "The merge waits" not in warnings


def test_merge_by_hand_right_after_a_revert_closes_only_the_issue_with_work():
    morning = Morning(polls=True)
    morning.revert()
    morning.edit_body("anna", PULL, "Nothing to close.")
    morning.act_and_settle(acts.MergePull, "anna", PULL)
    morning.settle()
    assert (morning.is_open(morning.issue), morning.is_open(morning.index)) == (False, True)
    comments = morning.world.store.comments_on(morning.get_item_id(morning.index))
    assert not any("closing" in comment.body for comment in comments)


def test_polling_bot_reopens_an_issue_that_github_closes_without_its_work():
    morning = Morning(polls=True)
    morning.revert()
    morning.act_and_settle(acts.MergePull, "anna", PULL)
    morning.settle()
    assert morning.standing(morning.index) == "on hold"


def test_issue_that_github_closes_without_its_work_is_reopened_once():
    morning = Morning()
    morning.revert()
    morning.act(acts.MergePull("anna", WAZAA, 200))
    morning.wait(20_000)
    assert morning.standing(morning.index) == "on hold"
    assert "I am reopening" in "".join(morning.list_reply_texts(morning.index))

    morning.act_and_settle(acts.CloseIssue, "anna", morning.index)
    assert not morning.is_open(morning.index)


@pytest.mark.parametrize("when", ["before the merge", "later", "at once", "at once as not planned"])
def test_issue_without_work_that_a_person_closes_stays_closed(when):
    morning = Morning()
    morning.revert()
    if when == "before the merge":
        morning.act_and_settle(acts.CloseIssue, "anna", morning.index)
        assert "taken out" not in str(morning.request_merge().warnings)
    else:
        morning.edit_body("anna", PULL, morning.body)
        morning.act(acts.MergePull("anna", WAZAA, 200))
        morning.wait(120_000 if when == "later" else 1_000)
        morning.act_and_settle(acts.CloseIssue, "anna", morning.index, "not planned" not in when)
    assert not morning.is_open(PULL)
    assert morning.list_reply_texts(morning.index) == []
    assert not morning.is_open(morning.index)


def test_issue_that_another_merge_closes_at_the_same_time_stays_closed():
    morning = Morning()
    morning.revert()
    closing = f"Closes #{morning.get_item_id(morning.index).number}"
    morning.act(acts.OpenPull("anna", WAZAA, "By hand", closing, 300, {"index": INDEX}))
    morning.settle()
    assert morning.standing(morning.index) == "in review"
    morning.act(acts.MergePull("anna", WAZAA, 300))
    morning.act_and_settle(acts.MergePull, "anna", PULL)
    assert not morning.is_open(morning.index)


def test_drop_that_an_agent_resolved_holds_although_it_kept_lines():
    morning = Morning()
    morning.comment_and_settle("anna", PULL, "/ecos repair")
    job = morning.job()
    message = f"Revert\n\nEcos-Dropped: {morning.get_item_id(morning.index).number}"
    morning.push({"db": TABLE + INDEX.replace("analyze it", "")}, message)
    morning.report(job)
    assert morning.list_removed() == [morning.index]


def test_issue_that_a_person_closes_together_with_its_pull_request_stays_closed():
    morning = Morning()
    morning.revert()
    morning.settle()
    morning.act(acts.CloseIssue("anna", WAZAA, 200))
    morning.act_and_settle(acts.CloseIssue, "anna", morning.index)
    assert not morning.is_open(morning.index)


def test_removed_work_blocks_running_dependents_and_not_those_that_have_joined():
    morning = Morning()
    page = morning.add(WEB, morning.index)
    link = morning.add(WEB, page)
    running = morning.add(WEB, link)
    morning.settle()
    morning.join(morning.job())
    morning.join(morning.job())
    morning.job()
    morning.revert()
    morning.settle()
    assert (morning.standing(link), morning.standing(running)) == ("in review", "blocked")


def test_only_messages_count_if_github_does_not_list_all_files():
    morning = Morning()
    morning.push({f"a{number}": "x" for number in range(300)})
    assert morning.list_removed() == []
    morning.revert()
    assert morning.list_removed() == [morning.index]


def test_reworded_revert_of_a_dropped_issue_lets_the_rest_merge_without_another_comparison():
    morning = Morning(polls=True)
    morning.act_and_settle(acts.CloseIssue, "anna", morning.index, False)
    morning.push({"db": TABLE}, "We need no index")
    assert morning.ask(ListMerge(morning.plan)).pulls
    morning.settle()
    morning.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(502), "GET", "/compare/", times=1_000),))
    assert morning.ask(ListMerge(morning.plan)).pulls


@pytest.mark.guard
def test_repair_that_is_left_of_a_dropped_issue_keeps_the_pull_request_out():
    morning = Morning()
    morning.push({"more": "sorted\n"}, f"Repair: {morning.index_message}")
    morning.revert()
    morning.act_and_settle(acts.CloseIssue, "anna", morning.index, False)
    assert morning.list_removed() == [morning.index]
    assert not morning.ask(ListMerge(morning.plan)).pulls


def test_issue_is_not_reopened_where_ecos_is_no_longer_adopted():
    morning = Morning(policy=replace(MERGE_ENABLED_POLICY, adopted=()))
    morning.comment_and_settle("gerivdb", "WAZAA#29", "/ecos adopt")
    morning.revert()
    morning.comment_and_settle("gerivdb", "WAZAA#29", "/ecos adopt --stop")
    morning.act_and_settle(acts.MergePull, "anna", PULL)
    assert morning.list_removed() == [morning.index]
    assert not morning.is_open(morning.index)


def test_issue_that_a_merge_through_ecos_closed_without_its_work_is_reopened_without_an_adoption():
    morning = Morning(policy=replace(MERGE_ENABLED_POLICY, adopted=()))
    morning.push({"more": "1"}, f"Fixes #{morning.get_item_id(morning.index).number}")
    morning.revert()
    morning.edit_body("anna", PULL, morning.body)
    morning.settle()
    listed = morning.ask(ListMerge(morning.plan))
    morning.ask(RequestMerge(morning.plan, tuple(ShownPull(row.item, row.head, row.base) for row in listed.pulls)))
    wait_for_merge_call(morning)
    # Without git, the simulator does not read the messages of commits.
    morning.act_and_settle(acts.CloseIssue, "anna", morning.index)
    assert "I am reopening" in "".join(morning.list_reply_texts(morning.index))
    assert morning.is_open(morning.index)


@pytest.mark.guard
@pytest.mark.parametrize(("days", "is_due"), [(6, True), (8, False)])
def test_upgrade_reopens_no_issue_of_an_old_merge_without_an_adoption(days, is_due):
    morning = Morning(policy=replace(MERGE_ENABLED_POLICY, adopted=()))
    morning.revert()
    morning.act_and_settle(acts.MergePull, "anna", PULL)
    state = morning.state
    OWN_MERGES.put(state, morning.get_item_id(PULL), OwnMerge("commit", DASHBOARD_OPERATOR), None)

    assert is_reopening_due(morning.get_item_id(morning.index), state, state.recorded_at + days * DAY) is is_due


def test_merge_into_a_side_branch_closes_no_issue():
    morning = Morning()
    morning.act(acts.OpenPull("anna", WAZAA, "Side", "", 300, {"side": "1"}, head="side"))
    morning.act(acts.EditIssue("anna", WAZAA, 200, body="Nothing to close.", base="side"))
    morning.act_and_settle(acts.MergePull, "anna", PULL)
    assert morning.list_removed() == []
    assert morning.is_open(morning.issue)


@pytest.mark.long
def test_weakened_tests_of_work_that_was_taken_out_do_not_count_against_the_new_work():
    morning = Morning(index_proof=CommitProof(EarlierTestsCheck(EarlierTestsOutcome.FAIL)))
    assert [*map_weakening_commits(morning.get_item_id(PULL), morning.state)] == [morning.index_commit]
    morning.revert()
    morning.settle()
    assert not map_weakening_commits(morning.get_item_id(PULL), morning.state)

    morning.comment_and_settle("anna", morning.index, "/ecos release")
    while (job := morning.job()).repair_number:
        morning.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=200)
        morning.settle()
    morning.push({"db": TABLE + "another index\n"}, morning.index_message)
    morning.report(job)

    assert morning.list_removed() == []
    assert not map_weakening_commits(morning.get_item_id(PULL), morning.state)
