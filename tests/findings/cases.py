"""Has one case for each kind of finding: what a runner or a person does to bring it about."""

import asyncio
from copy import replace

from bot.basics.vocabulary import Language, Permission, RepoName
from bot.crews.port import Finished
from bot.crews.split_draft import ProposedIssue, SplitDraft
from bot.features.agents.runs.head_tests.arguments import AskForHeadTest
from bot.findings.kinds import FindingKind
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.lab.sandbox.model.commits import tip
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.orchestrator.runtime.limits import ReplicaLimits
from bot.record.clients import AgentAttemptEnding
from bot.record.draft import DraftAuthorKind
from bot.record.previews import COPY_PROFILE, CopySource, CopyTask
from bot.record.proof import (
    BaseComparison,
    BrokenFile,
    CommitProof,
    CriterionAnswer,
    CriterionStatus,
    EarlierTestsOutcome,
    FileCheck,
    FileFault,
    ModelReview,
    ReviewFailure,
    ReviewObjection,
    SuiteCounts,
    UnpublishedChange,
    UnpublishedReason,
)
from bot.runner_api.agent_tools import Ask
from bot.state.feature_tables.run_requests import RUN_REQUESTS, RunRequest
from bot.work.manual_steps import MANUAL_STEP_LABEL
from tests.features.agents.runs.head_tests.harness import FAILING, report, take_job
from tests.features.agents.runs.joint_harness import API, WEB
from tests.features.agents.runs.run_harness import PROFILE, WAZAA
from tests.features.pulls.merging.desk import MERGE_ENABLED_POLICY
from tests.features.pulls.merging.pins_harness import NEW_SOURCE, make_rehearsal, store_rehearsal
from tests.findings.harness import SOUND, WEAKENED, Night
from tests.replica.harness import parse_issue_name
from tests.replica.virtual import SimulationSettings

OBJECTION = ReviewObjection("It deletes all saved_patterns.", "store.py:3")
BROKEN_FILE = BrokenFile("data/tax_rates.yml", FileFault.DOES_NOT_PARSE, 3, "found a tab")
QUESTION = "Round half_even, or up?"
PLAN_FEEDBACK = "Weigh everything in kilos"
LATER_PART = "Print the labels"


def start_night(kind, language=Language.ENGLISH):
    """Return a night in ``language`` that has a finding of this ``kind``, and no other warning."""
    night = Night(replace(MERGE_ENABLED_POLICY, language=language), course=_SETTINGS.get(kind))
    night.comment_and_settle("anna", night.plan, "/ecos track")
    CASES[kind](night)
    return night


def check_with(**fields):
    return CommitProof(replace(SOUND.earlier_tests, **fields))


def compare_with_base(**fields):
    return replace(SOUND, comparison=BaseComparison(**fields))


def review_with(**fields):
    return replace(SOUND, review=ModelReview("critic", **fields))


def check_files(**fields):
    return replace(SOUND, files=FileCheck(**fields))


def leave_unpublished(reason):
    return replace(SOUND, unpublished=(UnpublishedChange("tax_table.py", reason),))


def push(proof, **options):
    return lambda night: night.push(proof, **options)


def repair_unrecorded_work(night):
    job = night.job()
    night.pull = night.join(job, reports=False)
    night.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=parse_issue_name(night.pull).number)
    night.settle()
    night.repair(SOUND)


def push_by_hand(night):
    night.push(SOUND)
    night.act_and_settle(acts.Push, "anna", night.pull, {"by_hand.py": "pass"})
    night.repair(SOUND)


def break_test_by_hand(night):
    night.push(SOUND)
    night.act_and_settle(acts.Push, "anna", night.pull, {"by_hand.py": "pass"})
    take_job(night)
    assert night.ask(AskForHeadTest(night.pull))
    report(night, take_job(night), FAILING)
    night.settle()


def repair_reviewed_work(night):
    night.push(review_with())
    night.repair(SOUND)


def ask_for_changes(night):
    night.push(SOUND)
    night.comment_and_settle("anna", night.pull, "/ecos repair")


def start_repair(night):
    ask_for_changes(night)
    night.job()
    night.settle()


def answer_without_change(night):
    ask_for_changes(night)
    night.end(night.job(), AgentAttemptEnding.REPLIED, reply="A list keeps the sort_order.")
    night.settle()


def push_library_and_user(night):
    """Push the work on an issue, and on another in ``WEB`` that depends on it."""
    night.add(WEB, night.issue)
    night.settle()
    night.push(SOUND)
    night.push(SOUND)


def change_dependency(night):
    push_library_and_user(night)
    night.pull = night.pulls[API]
    night.repair(SOUND)


def push_unrelated_works(night):
    night.add(WEB)
    night.settle()
    night.push(SOUND)
    night.push(SOUND)


def fail_build(night):
    """Let a check fail that is no workflow, so that ecos cannot run it again."""
    pull = parse_issue_name(night.pull)
    night.act(acts.SetStatus("anna", pull.repo, "build", "failure", pull.number))
    night.settle()


def pass_build(night):
    pull = parse_issue_name(night.pull)
    night.act(acts.SetStatus("anna", pull.repo, "build", "success", pull.number))
    night.settle()


def fail_own_build(night):
    push_unrelated_works(night)
    fail_build(night)


def fail_build_without_dependency(night):
    push_library_and_user(night)
    fail_build(night)


def merge_dependency_of_failed_build(night):
    fail_build_without_dependency(night)
    night.finish(acts.MergePull, API)
    night.settle()


def lose_webhook_of_command(night):
    night.push(SOUND)
    night.world.faults = FaultSchedule(drop_next=1)
    night.comment("anna", night.pull, "/ecos repair")
    night.wait(2_000)


def drop_issue_in_title(night):
    night.push(SOUND)
    dropped = night.create_issue("anna", API, "An index")
    night.issues.append(dropped)
    title = f"An index (#{parse_issue_name(dropped).number})"
    night.act(acts.OpenPull("anna", WAZAA, title, f"Part of gerivdb/{night.plan}", 900, {"index": "1"}))
    night.settle()
    night.act_and_settle(acts.CloseIssue, "anna", dropped, False)


def revert_earlier_work(night):
    night.act(acts.OpenPull("anna", WAZAA, "An index", f"Part of gerivdb/{night.plan}", 100, {"index": "1"}))
    night.act(acts.MergePull("anna", WAZAA, 100))
    night.push(SOUND)
    night.act(acts.OpenPull("anna", WAZAA, "No index", "Reverts #100", 900, {"index": ""}))
    night.settle()


def try_pins_with_new_source(night):
    push_library_and_user(night)
    library = night.get_item_id(night.pulls[API])
    test_install = make_rehearsal(old_pins_pass=True, library=library, changes=(NEW_SOURCE,))
    store_rehearsal(night.state, test_install, night.get_item_id(night.pull), library)
    # A row that is put into the state wakes no worker.
    night.act_and_settle(acts.AddLabel, "anna", night.pull, "reviewed")


def change_library_with_user(night):
    night.act(acts.WriteFile("anna", WAZAA, "pyproject.toml", '[project]\nname = "tools"'))
    requirement = f"tools @ git+https://github.com/{WAZAA}"
    night.act(acts.WriteFile("anna", RepoName("gerivdb", WEB), "requirements.txt", requirement))
    night.settle()
    night.push(SOUND)


def change_source_of_copy(night):
    source = RepoName("gerivdb", WEB)
    night.act(acts.WriteFile("anna", source, "check.sh", "exit 0"))
    night.settle()
    repo = night.state.resolve_repository_name(source).snapshot.id
    task = CopyTask(CopySource(repo, "check.sh", tip(night.world.store, repo)))
    night.act(acts.WriteFile("anna", source, "check.sh", "exit 1"))
    night.push(SOUND)
    request = RunRequest(DASHBOARD_OPERATOR, COPY_PROFILE, is_script=True, copy=task)
    RUN_REQUESTS.put(night.state, night.get_item_id(night.issue), request, 1)
    night.comment_and_settle("anna", night.pull, "/ecos status")


def ask(night, words):
    job = night.job()
    assert night.call(PROFILE, Ask(job.item, words, job.token))["ok"]
    night.end(job, AgentAttemptEnding.ASKED)
    night.settle()


def ask_during_repair(night):
    night.push(SOUND)
    fail_build(night)
    ask(night, QUESTION)
    pass_build(night)


def add_later_part(night):
    night.push(SOUND)
    night.issues.append(night.create_issue("anna", API, LATER_PART, f"Part of gerivdb/{night.plan}"))
    night.settle()


def find_part_done(night):
    add_later_part(night)
    ask(night, "Already done: print_label() does it.")


def add_manual_step(night):
    add_later_part(night)
    night.act_and_settle(acts.AddLabel, "anna", night.issues[-1], MANUAL_STEP_LABEL)


def comment_on_work(night):
    night.push(SOUND)
    night.comment_and_settle("anna", night.pull, "Rename net_weight first.")


def refuse_review_comments(night):
    night.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(404), "GET", "/reviews", times=1_000),))
    night.push(SOUND)


def object_to_plan(night):
    night.add_dropped_issue()
    night.push(review_with())
    night.take()
    night.report(ModelReview(PROFILE, findings=(OBJECTION,)))
    night.settle()


def wish(night):
    night.push(SOUND)
    night.comment_and_settle("anna", night.plan, f"/ecos repair {PLAN_FEEDBACK}")


def wish_without_rights_everywhere(night):
    push_unrelated_works(night)
    night.act(acts.SetRole("anna", RepoName("gerivdb", WEB), "tom", Permission.READ))
    night.comment_and_settle("tom", night.plan, f"/ecos repair {PLAN_FEEDBACK}")
    night.push(SOUND)


def take_work_out(night):
    table = "create table users\n"
    night.push(SOUND, files={"db": table})
    night.add(API)
    night.settle()
    night.push(SOUND, files={"db": f"{table}add an index on names\nanalyze it\n"})
    night.edit_body("anna", night.pull, night.bodies[night.pull][0])
    night.act_and_settle(acts.Push, "anna", night.pull, {"db": table})
    night.push(SOUND)  # What is left is tested again.


def propose_issue(job):
    issue = ProposedIssue(
        "N1", API, "Convert old weights", "Convert them.\n\n- A test shows it.", (), (), PLAN_FEEDBACK, ()
    )
    return (), Finished((), DraftAuthorKind.CREW, proposal=SplitDraft((issue,), ()))


def never_answer(job):
    return asyncio.Future()


_SETTINGS = {
    FindingKind.PLAN_FEEDBACK_WITH_PLANNER: SimulationSettings(crew=never_answer, may_have_model=True),
    FindingKind.PLAN_FEEDBACK_PROPOSED: SimulationSettings(crew=propose_issue, may_have_model=True),
    FindingKind.OUTSIDE_DEPENDENTS: SimulationSettings(limits=ReplicaLimits(finds_plan_files=True)),
}
_UNSETTLED = CriterionAnswer("Rounds to cents", CriterionStatus.CANNOT_TELL, reason="No test has half_cents.")
CASES = {
    FindingKind.NEW_FAILURES: break_test_by_hand,
    FindingKind.EARLIER_TESTS_FAIL: push(WEAKENED),
    FindingKind.FAILURES_IGNORED: push(check_with(ignored_failures=("test_vat",))),
    FindingKind.FEWER_TESTS: push(
        check_with(changed_files=("test_shop.py",), before=SuiteCounts(3), after=SuiteCounts(2))
    ),
    FindingKind.REVIEWER_OBJECTS: push(review_with(findings=(OBJECTION,))),
    FindingKind.BROKEN_FILES: push(check_files(broken=(BROKEN_FILE,), broken_count=1, agent_reason="A template.")),
    FindingKind.UNCHECKED_FILES: push(check_files(unchecked=("all_prices.json",), unchecked_count=1)),
    FindingKind.DOCUMENTS_HOLD: push(CommitProof(files=FileCheck(1, changes_only_documents=True)), tests=()),
    FindingKind.IDLE_COMMANDS: push(compare_with_base(idle_commands=("ruff check",), failed_commands=("ruff check",))),
    FindingKind.EXITED_WITH_ERROR: push(replace(SOUND, broke_off=True)),
    FindingKind.UNPUBLISHED_WORK: push(leave_unpublished(UnpublishedReason.STASHED)),
    FindingKind.LOCAL_CHANGES_LOST: push(replace(SOUND, overwritten_paths=("hooks/pre_commit",))),
    FindingKind.UNCOVERED_FOLDERS: push(replace(SOUND, uncovered_folders=("web_shop",))),
    FindingKind.NO_RECORD: repair_unrecorded_work,
    FindingKind.UNTESTED_COMMITS: push_by_hand,
    FindingKind.NO_TEST_COMMAND: push(CommitProof(), tests=()),
    FindingKind.HAD_NO_TEST: push(check_with(had_no_test=True)),
    FindingKind.UNCHECKED_COMMANDS: push(compare_with_base(unchecked_commands=("make",))),
    FindingKind.ONLY_IN_WORKSPACE: push(SOUND, only_in_workspace=True),
    FindingKind.EARLIER_TESTS_UNKNOWN: push(check_with(outcome=EarlierTestsOutcome.TURNED_OFF)),
    FindingKind.NOT_REVIEWED: push(review_with(failure=ReviewFailure.BAD_ANSWER)),
    FindingKind.REVIEW_OUTDATED: repair_reviewed_work,
    FindingKind.REVIEWER_CANNOT_TELL: push(review_with(criteria=(_UNSETTLED,))),
    FindingKind.TESTS_HOLD: push(SOUND),
    FindingKind.OLD_FAILURES: push(compare_with_base(old_failures=("test_vat",), old_failure_count=1)),
    FindingKind.FIXED: push(compare_with_base(mended=("test_vat",), mended_count=1)),
    FindingKind.FLAKY: push(compare_with_base(unsteady=("test_clock",))),
    FindingKind.ADDS_NO_TEST: push(check_with(adds_no_test=True)),
    FindingKind.REVIEWER_AGREES: push(review_with()),
    FindingKind.NO_REVIEWER: push(SOUND),
    FindingKind.UNPUBLISHED_BY_PRODUCTS: push(leave_unpublished(UnpublishedReason.BY_PRODUCT)),
    FindingKind.REPAIR_RUNS: start_repair,
    FindingKind.CHANGES_REQUESTED: ask_for_changes,
    FindingKind.RETEST_DUE: change_dependency,
    FindingKind.REPAIR_DUE: fail_own_build,
    FindingKind.RERUN_LATER: fail_build_without_dependency,
    FindingKind.RERUN_DUE: merge_dependency_of_failed_build,
    FindingKind.UNREAD_COMMAND: lose_webhook_of_command,
    FindingKind.SEEMS_DROPPED: drop_issue_in_title,
    FindingKind.BUILDS_ON_REVERT: revert_earlier_work,
    FindingKind.NEW_SOURCE: try_pins_with_new_source,
    FindingKind.COPY_OUTDATED: change_source_of_copy,
    FindingKind.OUTSIDE_DEPENDENTS: change_library_with_user,
    FindingKind.QUESTION: ask_during_repair,
    FindingKind.NO_CHANGE: find_part_done,
    FindingKind.UNANSWERED: comment_on_work,
    FindingKind.UNREAD_COMMENTS: refuse_review_comments,
    FindingKind.ANSWERED_UNCHANGED: answer_without_change,
    FindingKind.PLAN_REVIEWER_OBJECTS: object_to_plan,
    FindingKind.PLAN_FEEDBACK_WITH_PLANNER: wish,
    FindingKind.PLAN_FEEDBACK_PROPOSED: wish,
    FindingKind.PLAN_FEEDBACK_UNANSWERED: wish_without_rights_everywhere,
    FindingKind.WORK_REMOVED: take_work_out,
    FindingKind.MISSING: add_later_part,
    FindingKind.MANUAL_STEP: add_manual_step,
}
