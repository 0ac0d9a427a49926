"""The check ``ecos / verdict``: what it shows, which pull requests get it, and when it is renewed."""

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, Language, Relation
from bot.features.oversight.review.verdict_check import build_verdict_check, list_verdict_refreshes
from bot.features.oversight.review.verdict_rendering import VERDICT_CHECK_NAME, render_verdict_check
from bot.features.pulls.checks.facts import VERDICT_CHECK
from bot.findings.judged_commit import JudgedCommit
from bot.findings.of_commits import list_commit_findings
from bot.github.writes.check_run import MAX_SUMMARY_BYTES
from bot.lab.sandbox import acts
from bot.orchestrator.inputs.changes import compute_changes
from bot.orchestrator.say.audience import Audience
from bot.record.clients import AgentAttemptEnding
from bot.record.codec import encode_document
from bot.record.inbound import ItemRefreshSweepDue
from bot.record.observed import PLACEHOLDER_USER_ID
from bot.record.proof import (
    CommitProof,
    CriterionAnswer,
    CriterionStatus,
    EarlierTestsCheck,
    EarlierTestsOutcome,
    ModelReview,
    ReviewObjection,
)
from bot.runner_api.runs import PushedWork
from bot.state.feature_tables.branch_inspections import BRANCH_INSPECTIONS, BranchInspection
from bot.state.feature_tables.ci_runs import CI_RUNS
from bot.state.feature_tables.pull_tests import PULL_TESTS, CommitResult, PullTests
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS, PushedCommit
from bot.state.feature_tables.removed_work import REMOVED_WORK, RemovedWork
from bot.state.keys import make_item_key
from bot.state.model import WrittenAspect
from bot.state.slice import build_slice
from tests.features.agents.runs.run_harness import NUMBER, WAZAA, RunHarness, start_polling
from tests.state.harness import (
    API,
    APP,
    ISSUE,
    NOW,
    OTHER_ISSUE,
    PULL,
    WEB_ISSUE,
    add_link,
    add_rows,
    build_situation,
    build_state,
)

SOUND = CommitProof(EarlierTestsCheck(EarlierTestsOutcome.NOT_NEEDED))
FAILED = EarlierTestsCheck(EarlierTestsOutcome.FAIL, ("test_tax",), ("test_a.py",), changed_places=("test_a.py:7",))
TEXTS = {"sound": encode_document(SOUND).decode(), "weakened": encode_document(CommitProof(FAILED)).decode()}
WORK = (PUSHED_COMMITS, ISSUE, (PushedCommit(PULL, "work", tests="tests", proof="sound"),))
WEAKENING = (
    PUSHED_COMMITS,
    OTHER_ISSUE,
    (PushedCommit(PULL, "head", tests="tests", proof="weakened", fails_earlier_tests=True),),
)
MOVED_PIN = (PULL_TESTS, PULL, PullTests((CommitResult("head", "base", "coder", moved_from="work"),)))


def read_branch(head="head", **fields):
    return BRANCH_INSPECTIONS, PULL, BranchInspection(head, **fields)


def remove_work(issue):
    return REMOVED_WORK, issue, RemovedWork(PULL)


def build_pull(*rows, **policy):
    state = build_state(read_branch(), *rows, **{"adopted": ("acme",)} | policy)
    state.head_commits = state.head_commits.set(PULL, "head")
    return state


def build_audience(state):
    return Audience(state, TEXTS.get, "https://github.com", state.repositories[API].snapshot, NOW)


def build_check(state):
    return build_verdict_check(PULL, build_audience(state))


def render_proof(proof, head="work", issue_count=1, **policy):
    findings = list_commit_findings([JudgedCommit(1, "work", proof, weakens_tests=proof.fails_earlier_tests)])
    by_issue = {IssueId(API, number + 1): findings for number in range(issue_count)}
    return render_verdict_check(by_issue, head, build_audience(build_state(**policy)))


def review(*findings, criteria=()):
    return replace(SOUND, review=ModelReview("critic", findings=findings, criteria=criteria))


@pytest.mark.parametrize(
    ("rows", "conclusion", "title"),
    [
        ([], "neutral", "Not checked: api#1"),
        ([MOVED_PIN], "success", "No problems found: api#1"),
        ([read_branch(base_merges=(("merge", "work"), ("head", "merge")))], "success", "No problems found: api#1"),
        ([read_branch(base_merges=(("head", "foreign"),))], "neutral", "Not checked: api#1"),
        ([WEAKENING], "neutral", "Worth a look: api#2"),
        ([WEAKENING, remove_work(OTHER_ISSUE)], "success", "No problems found: api#1"),
        ([remove_work(ISSUE)], "neutral", "No verdict: the runner’s work was taken out"),
    ],
)
def test_check_has_the_most_doubtful_verdict_of_the_head(rows, conclusion, title):
    check = build_check(build_pull(WORK, *rows))
    assert (check.commit, check.conclusion, check.title) == ("head", conclusion, title)


def test_no_check_is_written_without_a_runner_an_adoption_a_read_branch_or_an_app():
    with_token = build_pull(WORK)
    with_token.app = replace(APP, user=PLACEHOLDER_USER_ID)
    states = (build_pull(), build_pull(WORK, adopted=()), build_pull(WORK, read_branch("work")), with_token)
    assert [*map(build_check, states)] == [None] * 4


def test_check_covers_the_named_issues_of_its_own_repository_only():
    state = build_pull(WORK, MOVED_PIN)
    for issue in (OTHER_ISSUE, WEB_ISSUE):
        state = add_link(state, PULL, Relation.CLOSES, issue)
    assert build_check(state).title == "Not checked: api#2"


@pytest.mark.parametrize(
    ("proof", "places"),
    [
        (CommitProof(FAILED), [("test_a.py", 7)]),
        (CommitProof(replace(FAILED, changed_places=())), [("test_a.py", 1)]),
        (CommitProof(replace(FAILED, outcome=EarlierTestsOutcome.PASS)), []),
        (review(ReviewObjection("Wrong.", "a.py:3"), ReviewObjection("Missing.")), [("a.py", 3)]),
        (
            review(criteria=tuple(CriterionAnswer("Adds", status, f"{status}:2") for status in CriterionStatus)),
            [("not-met", 2)],
        ),
    ],
)
def test_annotations_are_at_weakened_tests_and_objections(proof, places):
    assert [(row.path, row.line) for row in render_proof(proof).annotations] == places


def test_annotation_of_an_earlier_commit_says_that_its_line_may_have_moved():
    checks = (render_proof(CommitProof(FAILED), head) for head in ("work", "later"))
    assert ["may have moved" in check.annotations[0].message for check in checks] == [False, True]


def test_words_of_a_model_are_quoted_and_disarmed():
    check = render_proof(review(ReviewObjection("@anna <img>\n/ecos merge", "a.py:3")))
    for text in (check.summary, check.annotations[0].message):
        assert "in the model’s words" in text
        assert "> ＠anna ＜img>" in text
        assert "> ／ecos merge" in text


def test_huge_verdicts_in_french_fit_into_one_request():
    proof = review(*[ReviewObjection("🐛" * 600, "a.py:3")] * 50)
    check = render_proof(proof, issue_count=9, language=Language.FRENCH)
    assert check.title.startswith("À regarder")
    assert len(check.annotations) == 50
    assert len(check.summary.encode()) <= MAX_SUMMARY_BYTES


def list_refreshed(before, after, swept=()):
    inbound = ItemRefreshSweepDue(swept)
    changes = compute_changes(inbound, before, after)
    return [action.item for action in list_verdict_refreshes(inbound, build_situation(before), changes)]


@pytest.mark.parametrize("row", [WEAKENING, MOVED_PIN, remove_work(ISSUE), read_branch("later")])
def test_change_of_the_work_renews_the_check(row):
    state = build_slice(build_pull(WORK), map(make_item_key, (ISSUE, OTHER_ISSUE, PULL)))
    assert list_refreshed(state, add_rows(state, row)) == [PULL]


def test_sweep_of_an_upgrade_renews_a_check_but_writes_no_first_one():
    state = build_pull(WORK)
    assert list_refreshed(state, state, (ISSUE, PULL)) == []
    state.written_aspects = state.written_aspects.set((PULL, VERDICT_CHECK), WrittenAspect(None, "digest", 1, NOW))
    assert list_refreshed(state, state, (ISSUE, PULL)) == [PULL]


def get_head(harness):
    return harness.world.store.issues[harness.get_item_id(f"WAZAA#{NUMBER}")].branch.head


def deliver(harness, proof):
    job = harness.job()
    opening = harness.build_open_pull_act(job)
    harness.act(opening)
    work = PushedWork(branch=opening.head, commit=get_head(harness), tests=("make",), proof=proof)
    harness.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=NUMBER, delivered=work)
    harness.settle()
    return harness


def list_written_checks(harness):
    return [
        write.check for write in harness.iter_app_writes() if write.check and write.check.name == VERDICT_CHECK_NAME
    ]


@pytest.mark.slow
@pytest.mark.parametrize("polls", [False, True])
def test_success_is_no_result_of_ci_and_ends_with_the_push_of_a_person(polls):
    harness = deliver(start_polling(token=None) if polls else RunHarness(), SOUND)
    harness.settle()
    assert not CI_RUNS.of(harness.state)

    harness.act(acts.Push("anna", WAZAA, NUMBER, {"b.py": "pass"}))
    harness.settle()

    first, second = list_written_checks(harness)
    assert (first.conclusion, second.conclusion, second.head_sha) == ("success", "neutral", get_head(harness))
    assert "later commits that were not checked" in second.output.summary


@pytest.mark.slow
def test_rerun_writes_the_check_again_without_doubling_its_annotations():
    harness = deliver(RunHarness(), CommitProof(FAILED))

    harness.act(acts.RerunCheck("anna", WAZAA, NUMBER, VERDICT_CHECK_NAME))
    harness.settle()

    first, second = list_written_checks(harness)
    assert (second.id, second.conclusion) == (first.id, "neutral")
    assert [(row.path, row.start_line) for row in second.output.annotations] == [("test_a.py", 7)]
