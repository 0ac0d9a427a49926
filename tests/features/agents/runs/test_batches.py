"""One entry of a proposal gives an issue in each repository, which a script or an agent does."""

import re
from collections import Counter
from copy import replace
from html import unescape

import pytest

from bot.basics.vocabulary import Language, RepoName
from bot.crews.port import Finished
from bot.crews.split_draft import SplitDraft
from bot.features.agents.runs.comment.feature import render_run_comment
from bot.features.agents.runs.turn import TurnCause
from bot.features.agents.split.editing import write_fields
from bot.features.agents.split_drafts.comment import parse_split_draft
from bot.features.agents.split_drafts.facts import SplitPart, list_awaited_parts
from bot.features.oversight.preflight.write_limit import check_write_limit
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultSchedule
from bot.record.clients import AgentAttemptEnding
from bot.record.draft import DraftAuthorKind
from bot.runner_api import runs
from bot.runner_api.agent_tools import Ask
from bot.state.feature_tables.batches import BATCH_ISSUES
from tests.dashboard.visitor import Visitor
from tests.features.agents.claims.harness import MINUTE, AgentHarness
from tests.features.agents.runs.batch_harness import BatchHarness
from tests.features.agents.runs.joint_harness import get_short_item_name
from tests.features.agents.runs.run_harness import PROFILE
from tests.features.agents.split.split_harness import FIRST, start_with_crew_answer
from tests.features.oversight.awareness.needs_harness import find_turn, read_needs, read_stage, view
from tests.runner_calls import EVERYBODY

pytestmark = pytest.mark.slow


@pytest.mark.guard
def test_script_and_agent_take_only_their_own_issues():
    harness = BatchHarness(1)
    harness.approve()
    harness.tell("/ecos run")
    harness.ask(runs.Enroll("other"))
    for profile, is_script in (("other", False), ("other", True), (PROFILE, False)):
        assert harness.ask(runs.Next(profile, "desk", EVERYBODY, is_script=is_script)).job is None
    assert find_turn(harness, "shop-0#1").cause is TurnCause.NO_SCRIPT
    harness.tell("/ecos run", harness.issue)

    job = harness.job()

    assert (job.item, harness.next(2).job) == ("gerivdb/shop-0#1", None)
    assert harness.end(job, AgentAttemptEnding.CRASHED).asked
    assert "agent" not in render_run_comment(harness.get_item_id("shop-0#1"), view(harness))
    harness.act(acts.AddLabel("anna", RepoName("gerivdb", "shop-0"), 1, "agent-ready"))
    harness.tell("Do it by hand.", "shop-0#1")
    assert harness.next().job is None
    assert harness.ask(runs.Next("other", "desk", EVERYBODY, plan=harness.plan)).job


@pytest.mark.guard
def test_public_issue_hides_its_private_plan_and_merges_with_it():
    harness = BatchHarness(2)
    assert "will be shown in `gerivdb/shop-0`, `gerivdb/shop-1`" in harness.proposal
    harness.approve()
    jobs = []
    for _ in range(2):
        jobs.append(harness.job())
        harness.join(jobs[-1])
    harness.tell("/ecos why", "shop-0#1")
    harness.tell("/ecos status", "shop-0#1")

    comments = [
        comment.body for item in ("shop-0#1", *harness.pulls.values()) for comment in harness.list_own_comments(item)
    ]
    assert re.fullmatch(r"ecos/plan-[0-9a-f]{6}", jobs[0].joint.branch)
    assert "vault" not in repr((jobs, comments)).lower()
    assert harness.get_body("shop-0#1").rpartition("<!--")[0].strip() == "Add a security policy\n\n---\nFiled by ecos."
    assert len(harness.ask(ListMerge(harness.plan)).pulls) == 2


@pytest.mark.guard
@pytest.mark.parametrize("text", ["Copy gerivdb/Vault", "Use the same policy as in vault"])
def test_private_name_is_not_filed_in_a_public_repository(text):
    harness = BatchHarness(2, text=text)

    assert "Edit this before you approve" in harness.proposal
    assert "may not be shown" in harness.approve()
    assert not harness.list_filed()


@pytest.mark.guard
def test_public_repository_of_which_the_proposal_did_not_warn_is_refused():
    harness = BatchHarness(2)
    [proposal] = (comment for comment in harness.list_own_comments(harness.plan) if "repository: " in comment.body)
    harness.edit_comment("anna", proposal.id, proposal.body.replace("repository: ", "repository: WAZAA, "))

    assert "N1, `WAZAA`: Its repository" in harness.approve()


@pytest.mark.parametrize("is_script", [True, False])
def test_first_goes_alone_and_one_without_change_leaves_its_place(is_script):
    harness = BatchHarness(is_script=is_script)
    harness.approve()
    answers = harness.ask_at_once(*map(harness.build_next_request, (1, 2, 3)))
    [first] = (answer.job for answer in answers if answer.job)
    assert find_turn(harness, "shop-4#1").cause is TurnCause.FIRST_AHEAD
    issue = get_short_item_name(first)

    assert harness.call(PROFILE, Ask(first.item, "Already done: it is there.", first.token))["ok"]
    assert harness.get_item_id(issue) not in {entry.item for entry in read_needs(harness)}
    harness.end(first, AgentAttemptEnding.ASKED)
    harness.settle()

    assert (harness.standing(issue), harness.list_own_comments(issue)) == ("done", [])
    second = harness.job()
    assert harness.next(2).job is None
    harness.join(second)
    assert all(harness.next(slot).job for slot in (1, 2, 3))


@pytest.mark.guard
def test_rest_waits_after_three_alike_failures_until_an_answer():
    harness = BatchHarness(6)
    harness.approve()
    for ending in ("crashed", "tests-failed", "crashed", "crashed"):
        harness.end(harness.job(), AgentAttemptEnding(ending))

    assert "failed in three repositories" in harness.next().message
    assert find_turn(harness, "shop-5#1").cause is TurnCause.FAILED_ALIKE
    harness.tell("It is fixed.", "shop-0#1")
    harness.join(harness.job())
    assert all(harness.next(slot).job for slot in (1, 2))


@pytest.mark.parametrize("path", [pytest.param("collaborators", marks=pytest.mark.guard), "issues"])
def test_failing_repository_is_named_and_can_be_split_again(path):
    harness = BatchHarness(3)
    harness.fail(f"/repos/gerivdb/shop-0/{path}")
    harness.approve()
    harness.wait(3 * MINUTE)

    assert harness.list_filed() == ["shop-1#1", "shop-2#1"]
    assert "**not filed** in shop-0" in harness.read_last_reply()
    harness.world.faults = FaultSchedule()
    assert "repository: shop-0\n" in harness.tell("/ecos split --repository shop-* --no-plan")
    assert "N1 is filed as" in harness.approve()


@pytest.mark.long
def test_batch_is_reviewed_without_a_failed_script_and_a_repository_that_keeps_failing():
    harness = BatchHarness(3)
    harness.approve()
    pull = harness.join(harness.job())
    harness.end(harness.job(), AgentAttemptEnding.CRASHED)
    for _ in range(3):
        harness.wait(10 * MINUTE)
        harness.end(harness.job(), AgentAttemptEnding.CLONE_FAILED)

    assert (harness.get_item_id(pull),) in [entry.pulls for entry in read_needs(harness)]
    assert read_stage(harness).condition == "review"


def test_batch_whose_runner_has_left_asks_for_a_runner_and_not_for_a_review():
    harness = BatchHarness(2)
    harness.approve()
    harness.join(harness.job())
    harness.wait(10 * MINUTE)

    assert find_turn(harness, "shop-1#1").cause is TurnCause.NO_SCRIPT
    assert not any(entry.pulls for entry in read_needs(harness))
    assert read_stage(harness).condition == "stands-still"


def test_restart_still_counts_the_pull_request_of_a_batch():
    harness = BatchHarness(1)
    harness.approve()
    harness.job()
    harness.settle()
    harness.crash_and_restart()
    harness.settle()

    spent = sum(
        row.most - row.left for row in harness.replica._pacer.list_allowances(harness.now) if "content" in row.limit
    )
    assert spent == sum(map(len, harness.state.write_times.values())) + 1


def test_dashboard_gives_a_sentence_for_several_repositories_to_a_script():
    harness = AgentHarness()
    anna = Visitor(harness, "anna")
    form = {"text": "ask @bob for a <b> tag", "repositories": "WAZAA, FLUENCE", "no_plan": "yes", "do": "start"}
    shown = re.search(r'name="shown" value="(\w+)"', anna.post("/actions/new-plan", **form).text)[1]
    page = anna.post("/actions/new-plan", **form, shown=shown).headers["location"]
    harness.settle()

    html = anna.html(page)

    assert 'name="N1.script"' in html
    assert "Edit this before you approve" not in html
    text = view(harness).words(OPEN_DRAFTS.of(harness.state)[page.rpartition("/")[2]].body)
    [entry] = parse_split_draft(write_fields(text, {"N1.script": "tag"}, Language.FRENCH)).issues
    assert (entry.repository, entry.script) == ("WAZAA, FLUENCE", "tag")


def test_dashboard_names_the_nearest_language_and_keeps_a_search_as_it_was_typed():
    anna = Visitor(AgentHarness(), "anna")

    answer = anna.post("/actions/new-plan", text="use ruff", repositories="language:pyton, text:a, b")

    assert (answer.status_code, "<bdi>python</bdi>" in answer.text) == (400, True)
    assert 'value="language:pyton, text:"a, b""' in unescape(answer.text)


def test_planners_entry_for_two_repositories_waits_for_the_library():
    users = replace(FIRST, key="N2", repository="WAZAA, ECOYSTEM", title="Use the new rates", needs=("N1",), lines=())
    harness = start_with_crew_answer(Finished((), DraftAuthorKind.CREW, proposal=SplitDraft((FIRST, users), ())))

    harness.tell("/ecos approve")

    work = view(harness).work
    assert [len(work.find_blockers(issue)) for issue in BATCH_ISSUES.of(harness.state)] == [1, 1]


@pytest.mark.long
def test_two_hundred_issues_are_filed_with_one_write_each():
    harness = BatchHarness(200)
    before = len([*harness.iter_app_writes()])
    harness.approve()
    harness.wait(10 * MINUTE)
    assert len(harness.list_filed()) == 150  # GitHub takes no more in an hour.
    harness.wait(60 * MINUTE)

    assert len(harness.list_filed()) == 200
    assert "shop-199#1" in harness.read_last_reply()
    writes = Counter(write.kind for write in [*harness.iter_app_writes()][before:])
    assert writes.pop("issue-opened") == 200
    assert writes.pop("comment-edited") < 25  # The roll-up follows the filing.
    assert writes.total() < 10


def test_issue_of_a_batch_waits_for_its_own_repository_or_else_for_all():
    first = [SplitPart("N1.1", 1), SplitPart("N1.2", 2)]
    later = [SplitPart(key, repo, after=("N1",)) for key, repo in (("N2.1", 2), ("N2.2", 3), ("N3", 1))]

    assert [[*list_awaited_parts(part, first + later)] for part in later] == [first[1:], first, first]


@pytest.mark.parametrize(("issues", "minutes"), [(0, []), (22, []), (200, ["60"])])
def test_approval_says_how_long_the_limit_on_writes_holds_a_plan_back(issues, minutes):
    assert [finding.detail for finding in check_write_limit(issues)] == minutes


def test_issue_that_may_have_work_from_before_a_question_is_not_closed_as_unchanged():
    harness = BatchHarness(2, is_script=False)
    harness.approve()
    for words in ("I wrote it. Is the address right?", "Already done: it is there."):
        harness.tell("Go on.", "shop-0#1")
        job = harness.job(issue="shop-0#1")
        assert harness.call(PROFILE, Ask(job.item, words, job.token))["ok"]
        harness.end(job, AgentAttemptEnding.ASKED)
        harness.wait(MINUTE)

    assert find_turn(harness, "shop-0#1").cause is TurnCause.QUESTION


def test_refused_choice_says_which_word_matches_nothing():
    assert "word 2 after `--repository`" in BatchHarness(2).tell("/ecos split --repository shop-0,users:sohp --no-plan")


def test_public_proposal_warns_of_an_exception_without_telling_whether_it_is_private():
    harness = BatchHarness(2)
    for word in ("vault", "vualt"):
        harness.plan = harness.create_issue("anna", "shop-0", "Policy", f"Add it everywhere except in {word}")

        assert "An exception in the text names no repository" in harness.tell("/ecos split --no-plan")
