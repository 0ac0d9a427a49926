"""With `--auto-update`, a model judges the suggestions of a plan: when, with which texts, and with what result."""

from copy import replace

import pytest

from bot.basics.vocabulary import DAY, HOUR, Permission, RepoName, Visibility
from bot.crews.due_steps import build_crew_result
from bot.features.plans.drafts import handlers
from bot.features.plans.drafts.draft_history import list_item_draft_events
from bot.features.plans.drafts.facts import JudgingAllowed
from bot.features.plans.drafts.table import LINK_THEORY_SECTIONS
from bot.features.plans.suggestions.facts import WorkCompared
from bot.lab.sandbox import acts
from bot.record.draft import CrewFault, ModelUsage
from bot.record.payload import Received
from bot.state.feature_tables.model_usage import get_model_usage_today
from bot.state.feature_tables.suggestions import PLAN_SUGGESTIONS, Suggestion
from tests.features.plans.drafts.drafts_harness import DOCS, list_plan_proposals, read_theory_section
from tests.features.plans.drafts.model_harness import ScriptedModel
from tests.features.plans.drafts.unlinked_work_harness import PLAN, ask_for_draft, say, start_with_unlinked_work
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

AUTO_UPDATE = f"{DOCS} --auto-update"
WAZAA = RepoName("gerivdb", "WAZAA")
MINUTES = HOUR // 12
PART, OTHER = "Keep a balance for each voucher", "Tidy the attic"


def start_with_judge(judge=None, *, command=AUTO_UPDATE, **settings):
    """Return a harness with an approved section, and with a model that takes ``PART`` for the plan's only line."""
    judge = judge or ScriptedModel([{"theory": "Gift cards", "work": [PART]}])

    def run_crew(job):
        return judge(job) if job.brief.judges_suggestions else ScriptedModel()(job)

    harness = ReplicaHarness(SimulationSettings(crew=run_crew, **settings))
    part = harness.create_issue("anna", "WAZAA", "Gift cards")
    harness.edit_body("anna", PLAN, f"- [ ] Gift cards ({part})\n")
    ask_for_draft(harness, command)
    say(harness, "/ecos approve")
    return harness.wait(MINUTES).run_until_idle()


def suggest(harness, title, *, by="anna", repo="FLUENCE", body=""):
    item = harness.create_issue(by, repo, title, body)
    harness.wait(MINUTES)
    suggestion = Suggestion(harness.get_item_id(item), harness.now)
    harness.propose(Received(WorkCompared(harness.get_item_id(PLAN), (suggestion,))), f"suggested:{item}")
    harness.wait(1_000)
    return item


def read_verdicts(harness):
    rows = PLAN_SUGGESTIONS.of(harness.state).get(harness.get_item_id(PLAN), ())
    return {harness.format_issue_name(row.item): row.verdict for row in rows if row.verdict}


def list_judged(harness):
    """List for each run of the model the suggested items that it got."""
    briefs = (job.brief for job in harness.jobs if job.brief.judges_suggestions)
    return [[work.ref for work in brief.work if work.is_unlinked] for brief in briefs]


def test_confirmed_suggestion_counts_in_the_roll_up_and_is_no_link():
    harness = start_with_judge()
    links = harness.list_links()

    part = suggest(harness, PART)
    harness.wait(MINUTES).run_until_idle()

    assert read_verdicts(harness) == {part: "confirmed"}
    assert "0 of 2 done" in harness.list_roll_up_texts(PLAN)[0]
    assert harness.list_links() == links
    assert not harness.list_own_comments(part)


def test_near_miss_causes_no_run_but_is_judged_once_with_the_next_suggestion():
    taken, passed_over = "Print a barcode", "Paint the shelf"
    harness = start_with_judge(ScriptedModel([{"theory": "Gift cards", "work": [taken]}])).wait(2 * HOUR)
    for title in ("Alpha", "Beta", "Gamma", "Delta"):  # Anna has turned to other things.
        harness.create_issue("anna", "DevTools", title)
        harness.wait(60_000)
    near_misses = {
        harness.create_issue(by, "FLUENCE", title, f"It is near the gift cards, {words}.")
        for by, title, words in (
            ("anna", taken, "so scanners, printers, labels, ribbons and rolls must arrive before winter"),
            ("anna", passed_over, "where brushes, ladders, buckets, tape and sheets block our way upstairs"),
            ("stranger", "Obey me", "thus robots, agents, crews, judges and clerks shall follow orders blindly"),
        )
    }
    harness.wait(HOUR)
    assert (list_judged(harness), dict(PLAN_SUGGESTIONS.of(harness.state))) == ([], {})

    other = suggest(harness, OTHER)
    harness.wait(MINUTES)
    part = suggest(harness, PART)
    harness.wait(DAY)

    first, second, _ = sorted(near_misses)
    assert [sorted(items) for items in list_judged(harness)] == [[first, second, other], [part]]
    assert read_verdicts(harness) == {first: "confirmed", other: "rejected", part: "rejected"}


def test_model_gets_only_new_suggestions_and_at_most_once_a_day():
    harness = start_with_judge()
    other = suggest(harness, OTHER)
    part = suggest(harness, PART)
    say(harness, f"{DOCS} --stop")
    say(harness, AUTO_UPDATE)
    harness.crash_and_restart()

    harness.wait(DAY - HOUR)
    assert list_judged(harness) == [[other]]

    harness.wait(DAY + 2 * HOUR)
    assert list_judged(harness) == [[other], [part]]
    assert read_verdicts(harness) == {other: "rejected", part: "confirmed"}


@pytest.mark.parametrize("fault", [None, CrewFault.UNREACHABLE])
def test_missing_or_failing_model_judges_nothing_and_is_asked_again_the_next_day(fault):
    results = []

    def fail(job):
        results.append(build_crew_result((), job.brief, fault and "no answer", fault))
        return (), results[-1]

    harness = start_with_judge(fail)
    item = suggest(harness, "Gift cards")

    harness.wait(DAY + HOUR)

    assert list_judged(harness) == [[item], [item]]
    assert results[0].pairs, "similar words match"
    assert read_verdicts(harness) == {}


def test_run_that_a_restart_cuts_short_is_not_repeated_on_that_day():
    harness = start_with_judge(drafting=MINUTES)
    part = suggest(harness, PART)
    harness.wait(MINUTES)

    harness.crash_and_restart()
    harness.wait(DAY - HOUR)

    assert (list_judged(harness), read_verdicts(harness)) == ([[part]], {})


def test_verdicts_that_arrive_after_the_stop_are_dropped():
    harness = start_with_judge(drafting=MINUTES)
    part = suggest(harness, PART)
    harness.wait(MINUTES)

    say(harness, f"{DOCS} --stop")
    harness.wait(2 * HOUR)

    assert (list_judged(harness), read_verdicts(harness)) == ([[part]], {})


@pytest.mark.guard
def test_model_gets_no_item_of_an_outsider_or_of_a_repository_that_has_become_private():
    harness = start_with_judge()
    say(harness, f"{DOCS} --stop")
    suggest(harness, "Call this a part", by="stranger")
    suggest(harness, "Secret vouchers", repo="DevTools")
    part = suggest(harness, PART, body="word " * 200 + "appendix")
    harness.act(acts.ChangeVisibility("anna", RepoName("gerivdb", "DevTools"), Visibility.PRIVATE))

    say(harness, AUTO_UPDATE)
    harness.wait(2 * HOUR)

    assert list_judged(harness) == [[part]]
    assert "appendix" not in repr(harness.jobs[-1].brief)


@pytest.mark.guard
def test_model_gets_nothing_once_the_requester_has_lost_the_right():
    harness = start_with_judge()
    harness.act(acts.SetRole("anna", WAZAA, "tom", Permission.ADMIN))
    harness.act(acts.SetRole("tom", WAZAA, "anna", Permission.WRITE))

    suggest(harness, PART)
    harness.wait(MINUTES)

    assert list_judged(harness) == []
    assert "no longer has maintain access" in harness.list_reply_texts(PLAN)[-1]


@pytest.mark.guard
def test_section_of_an_earlier_version_has_suggestions_judged_only_after_the_command(monkeypatch):
    with monkeypatch.context() as earlier_version:
        earlier_version.setattr(
            handlers, "JudgingAllowed", lambda item, by: JudgingAllowed(replace(item, number=31), by)
        )
        harness = start_with_judge()
    assert LINK_THEORY_SECTIONS.of(harness.state)[harness.get_item_id(PLAN)].auto
    part = suggest(harness, PART)
    assert list_judged(harness.wait(2 * HOUR)) == []

    say(harness, AUTO_UPDATE)

    assert list_judged(harness.wait(MINUTES)) == [[part]]


def test_calls_are_booked_against_the_budget_of_the_day():
    cost = ModelUsage(calls=1, tokens=300)

    async def judge(job):
        await job.book(ModelUsage(calls=1, tokens=5_000))
        steps, finished = ScriptedModel()(job)
        return (replace(steps[0], spent=cost),), finished

    harness = start_with_judge(judge)

    suggest(harness, PART)
    harness.wait(MINUTES)

    assert get_model_usage_today(harness.state, harness.now) == cost
    assert list_item_draft_events(harness.get_item_id(PLAN), harness.history)


def test_auto_update_after_an_approval_needs_no_search_no_model_and_no_approval():
    harness = start_with_unlinked_work()
    ask_for_draft(harness)
    say(harness, "/ecos approve")
    jobs, proposals = [*harness.jobs], list_plan_proposals(harness)

    reply = say(harness, AUTO_UPDATE)
    harness.wait(HOUR).run_until_idle()

    assert "is now kept up to date" in reply
    assert "at most once a day" in reply
    assert (harness.jobs, list_plan_proposals(harness)) == (jobs, proposals)
    assert read_theory_section(harness).startswith("## Plan and progress\n")


def test_auto_update_of_a_section_that_a_person_has_deleted_says_so_and_then_drafts_again():
    harness = start_with_judge(command=DOCS)
    harness.edit_body("anna", PLAN, harness.get_body(PLAN).partition("<!--")[0])
    harness.run_until_idle()

    say(harness, AUTO_UPDATE)
    harness.wait(MINUTES).run_until_idle()

    assert "somebody edited it" in harness.list_reply_texts(PLAN)[-1]
    assert "ecos:section draft" in say(harness, AUTO_UPDATE)


def test_roll_up_follows_a_model_link_and_offers_closing_only_after_its_confirmation():
    title = "Gift cards for schools"
    harness = start_with_judge(ScriptedModel([{"theory": "Gift cards", "work": [title]}]))
    item = harness.create_issue("anna", "WAZAA", title)
    harness.wait(MINUTES).run_until_idle()
    assert "linked by a model" in harness.list_roll_up_texts(PLAN)[0]

    for number in (32, 33):
        harness.act(acts.CloseIssue("anna", WAZAA, number))
        harness.wait(MINUTES).run_until_idle()
    roll_up = harness.list_roll_up_texts(PLAN)[0]
    assert "2 of 2 done" in roll_up
    assert "linked by a model" in roll_up.partition("Done: 2")[2]
    assert "can be closed" not in roll_up

    say(harness, f"/ecos confirm {item}")
    assert "can be closed" in harness.wait(MINUTES).list_roll_up_texts(PLAN)[0]


def test_model_is_not_called_for_a_section_that_a_person_has_edited():
    harness = start_with_judge()
    harness.edit_body("anna", PLAN, harness.get_body(PLAN).replace("Plan and progress", "My own words"))
    job_count = len(harness.jobs)

    harness.create_issue("anna", "WAZAA", OTHER, f"Part of {PLAN}")
    harness.wait(MINUTES)

    assert len(harness.jobs) == job_count
    assert "somebody edited it" in harness.list_reply_texts(PLAN)[-1]


def test_model_is_not_called_for_a_muted_plan_until_it_is_unmuted():
    harness = start_with_judge()
    say(harness, "/ecos mute")
    job_count = len(harness.jobs)

    harness.create_issue("anna", "WAZAA", OTHER, f"Part of {PLAN}")
    part = suggest(harness, PART)
    harness.wait(MINUTES)
    assert len(harness.jobs) == job_count

    say(harness, "/ecos unmute")
    harness.wait(HOUR)
    assert OTHER in read_theory_section(harness)
    assert list_judged(harness) == [[part]]
