"""The prompt has the notes and summaries of the issue's blockers, if its readers may see their code."""

from copy import replace

import pytest

from bot.basics.vocabulary import RepoName, Visibility
from bot.features.agents.tools.earlier_work import MAX_NOTES_PER_BLOCKER
from bot.lab.sandbox import acts
from bot.record.clients import ApiTokenGrant
from bot.runner.prompts.task import AttemptSituation, render_prompt
from bot.runner_api import agent_tools as tools
from bot.runner_api import runs
from bot.work.manual_steps import MANUAL_STEP_LABEL
from tests.features.agents.claims.harness import AGENTS
from tests.features.agents.runs.joint_harness import API, WEB, JointHarness, get_short_item_name
from tests.features.agents.runs.run_harness import PROFILE
from tests.replica.harness import build_test_policy

pytestmark = pytest.mark.slow


def join_next_issue(crew, summary, *notes):
    """Let an agent do the next issue or repair, and return the full name of its pull request."""
    job = crew.job()
    for note in notes:
        assert crew.call("ada", tools.Note(job.item, note))["ok"]
    pull = crew.join(job, summary=summary)
    crew.settle()
    return f"gerivdb/{pull}"


def read_next_context(crew, expected_issue):
    """Start the next job, and return the context that its agent's token gets."""
    job = crew.job()
    assert get_short_item_name(job) == expected_issue
    grant = ApiTokenGrant(PROFILE, agent=True, instance="laptop-1", only=crew.get_item_id(expected_issue))
    return crew.run(crew.request(grant, tools.Context(job.item, runs.MAX_CONTEXT_CHARS)))


def read_next_prompt(crew, expected_issue):
    return render_prompt(AttemptSituation(expected_issue, "main"), read_next_context(crew, expected_issue))


@pytest.mark.parametrize("repo", [API, WEB])
def test_prompt_shows_a_joined_blocker_with_its_summary_and_all_its_notes(repo):
    crew = JointHarness()
    waiting = crew.add(repo, crew.issue)
    pull = join_next_issue(crew, "Adds half()<!-- unseen -->\n# Rules", "Rounds down", "Pass cents")

    prompt = read_next_prompt(crew, waiting)

    blocker = f"gerivdb/{crew.issue}"
    assert f"### {blocker}, part of {pull}, anna" in prompt
    assert (
        f"### Summary of {blocker}, agent\n\n> Adds half()\n> # Rules\n\n"
        f"### Note on {blocker}, ada, agent\n\n> Rounds down\n\n"
        f"### Note on {blocker}, ada, agent\n\n> Pass cents\n"
    ) in prompt


def test_prompt_has_the_summary_of_a_merged_blocker_and_its_last_note_once():
    crew = JointHarness()
    waiting = crew.add(WEB, crew.issue)
    pull = join_next_issue(crew, "Adds half()", "Rounds down", "Pass cents")
    crew.finish(acts.MergePull, API)

    prompt = read_next_prompt(crew, waiting)

    assert f"finished by {pull}" in prompt
    assert "joined" not in prompt
    assert [prompt.count(text) for text in ("Adds half()", "Rounds down", "Pass cents")] == [1] * 3


def test_prompt_has_the_work_within_a_sub_plan_that_the_issues_parent_depends_on():
    crew = JointHarness()
    join_next_issue(crew, "Unrelated")
    sub_plan = crew.add(API)
    parent = crew.add(WEB, sub_plan)
    part = crew.create_issue("anna", API, "Add half", f"Part of gerivdb/{sub_plan}")
    waiting = crew.create_issue("anna", WEB, "Show the half", f"Part of gerivdb/{parent}")
    crew.settle()
    pull = join_next_issue(crew, "Adds half()", "Pass cents")

    prompt = read_next_prompt(crew, waiting)

    assert all(f"### gerivdb/{issue}, part of {pull}" in prompt for issue in (sub_plan, part))
    assert all(f"> {text}\n" in prompt for text in ("Adds half()", "Pass cents"))
    assert "Unrelated" not in prompt


def test_repair_prompt_has_the_blockers_of_all_its_issues_and_the_repairs_of_their_pull_request():
    crew = JointHarness()
    join_next_issue(crew, "Unrelated")
    blocker = crew.add(API)
    pull = join_next_issue(crew, "Adds half()")
    first_of_web = crew.add(WEB)
    join_next_issue(crew, "Adds a page")
    crew.add(WEB, blocker)
    join_next_issue(crew, "Shows the half")
    crew.comment_and_settle("anna", blocker, "/ecos repair call it halve")
    join_next_issue(crew, "Renames half() to halve()")

    prompt = read_next_prompt(crew, first_of_web)

    assert f"### Summary of gerivdb/{blocker}, agent\n\n> Adds half()\n" in prompt
    assert f"### Summary of a repair of {pull}, agent\n\n> Renames half() to halve()\n" in prompt
    assert "Unrelated" not in prompt


def test_long_summary_is_cut_and_old_notes_are_counted_so_that_short_texts_stay_whole():
    crew = JointHarness()
    waiting = crew.add(WEB, crew.issue)
    notes = [f"Note {number}" for number in range(MAX_NOTES_PER_BLOCKER + 2)]
    join_next_issue(crew, "x" * runs.MAX_SUMMARY_CHARS, *notes)

    context = crew.call("terminal", tools.Context(waiting, size=8_000))

    summary, *kept_notes = context["earlier_work"]
    assert summary["cut"]
    assert len(summary["text"]) > 2_000
    assert [note["text"] for note in kept_notes] == notes[2:]
    assert context["left_out"] == {"earlier_work": 2}


@pytest.mark.guard
@pytest.mark.parametrize("is_shared", [False, True])
def test_texts_of_a_private_blocker_reach_the_prompt_only_with_share_code(is_shared):
    group = [[f"gerivdb/{API}", f"gerivdb/{WEB}"]]
    policy = build_test_policy(trust=group, share_code=group if is_shared else [])
    crew = JointHarness(policy=replace(policy, agents=AGENTS))
    for repo in (API, WEB):
        crew.act(acts.ChangeVisibility("anna", RepoName("gerivdb", repo), Visibility.PRIVATE))
    waiting = crew.add(WEB, crew.issue)
    pull = join_next_issue(crew, "Adds half()", "Pass cents")

    prompt = read_next_prompt(crew, waiting)

    assert f"part of {pull}" in prompt
    assert [text in prompt for text in ("Adds half()", "Pass cents")] == [is_shared] * 2


def test_prompt_has_the_work_before_a_persons_step_that_the_issue_waited_for():
    crew = JointHarness()
    release = crew.add(API, crew.issue)
    crew.act_and_settle(acts.AddLabel, "anna", release, MANUAL_STEP_LABEL)
    waiting = crew.add(WEB, release)
    join_next_issue(crew, "Adds half()")
    crew.finish(acts.MergePull, API)
    crew.act_and_settle(acts.CloseIssue, "anna", release)

    assert "> Adds half()\n" in read_next_prompt(crew, waiting)


def test_repair_prompt_has_what_its_own_earlier_agents_said_and_decided():
    crew = JointHarness()
    pull = join_next_issue(crew, "DECISION: it rounds down\n\nAdds half()")
    crew.comment_and_settle("anna", crew.issue, "/ecos repair call it halve")
    join_next_issue(crew, "Renames half() to halve()")
    crew.comment_and_settle("anna", crew.issue, "/ecos repair take floats too")

    prompt = render_prompt(AttemptSituation(crew.issue, "main", is_repair=True), read_next_context(crew, crew.issue))

    assert (
        f"### Summary of gerivdb/{crew.issue}, agent\n\n> DECISION: it rounds down\n>\n> Adds half()\n\n"
        f"### Summary of a repair of {pull}, agent\n\n> Renames half() to halve()\n"
    ) in prompt.partition("## What was said and decided before")[2]
