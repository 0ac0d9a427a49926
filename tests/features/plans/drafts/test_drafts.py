"""The life of a draft from the command to the section in the issue, including crashes along the way."""

from copy import replace

import pytest

from bot.basics.vocabulary import HOUR, Permission, RepoName, UserId, Visibility
from bot.crews.brief import PlanWorkPair
from bot.crews.matching import match_by_similar_words
from bot.crews.port import CrewRequest, Finished, Step
from bot.features.plans.drafts.facts import CrewAnswered, DraftEndReason, DraftTextRecorded
from bot.features.plans.drafts.inbounds import CrewStepped
from bot.features.plans.drafts.table import LINK_THEORY_SECTIONS, OPEN_DRAFTS
from bot.features.plans.drafts.watchers.comment_watcher import ProposalWatcher
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import Rates
from bot.lab.sandbox.model.records import Reaction, User
from bot.orchestrator.runtime.limits import ReplicaLimits
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.replies import render_reply as told_as
from bot.record.draft import CrewFault, DraftAuthorKind, ModelUsage
from bot.record.inbound import TerminalCommandSubmitted
from bot.record.payload import Decided, Received, TextsErased
from tests.choice import mark_long_except
from tests.conftest import LONG
from tests.features.plans.drafts.drafts_harness import (
    DOCS,
    PLAN,
    PROPOSAL,
    count_written_drafts,
    list_draft_endings,
    list_plan_proposals,
    read_theory_section,
    start_with_plan,
    start_with_proposal,
)
from tests.replica.harness import ReplicaHarness, parse_issue_name
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow


def react_to_proposal(harness: ReplicaHarness, by: str, content: str) -> None:
    """Add a reaction to the plan's proposal, and wait until ecos has read it."""
    (comment,) = [comment for comment in harness.list_own_comments("WAZAA#29") if PROPOSAL in comment.body]
    harness.act(acts.React(by, comment.id, content))
    harness.wait(2 * ReplicaLimits().thumbs)
    harness.run_until_idle()


@pytest.mark.guard
def test_draft_requested_by_a_triager_is_inserted_after_a_writer_approves() -> None:
    harness = start_with_plan()
    asked = harness.comment("tom", "WAZAA#29", DOCS)
    harness.run_until_idle()

    assert "eyes" in harness.list_own_reactions(asked)
    (text,) = list_plan_proposals(harness)
    assert "[DevTools" in text, "its sources are links"
    assert "A theory of everything" in text
    assert read_theory_section(harness) is None, "nobody approved it yet"

    harness.comment("anna", "WAZAA#29", "/ecos approve")
    harness.run_until_idle()
    assert "Approved" in harness.list_reply_texts("WAZAA#29")[-1]
    assert harness.get_body("WAZAA#29").startswith(PLAN.rstrip())
    shown = read_theory_section(harness)
    assert shown is not None
    assert shown in text, "what was approved is what stands there"
    assert not OPEN_DRAFTS.of(harness.state)


@pytest.mark.guard
@pytest.mark.parametrize("answer", ["/ecos approve", "/ecos reject"])
def test_approve_and_reject_require_write_permission(answer: str) -> None:
    harness = start_with_proposal()
    harness.comment("tom", "WAZAA#29", answer)
    harness.run_until_idle()

    assert "needs write access" in harness.list_reply_texts("WAZAA#29")[-1]
    assert len(OPEN_DRAFTS.of(harness.state)) == 1
    assert read_theory_section(harness) is None


@pytest.mark.guard
def test_why_command_names_who_requested_and_approved_a_section() -> None:
    harness = start_with_proposal(f"{DOCS} --auto-update")
    harness.comment("tom", "WAZAA#29", "/ecos why")
    harness.run_until_idle()
    assert "asked for by anna (admin): awaits 👍" in harness.list_reply_texts("WAZAA#29")[-1]
    assert "Its section" not in harness.list_reply_texts("WAZAA#29")[-1]

    harness.comment("anna", "WAZAA#29", "/ecos approve")
    harness.run_until_idle()
    harness.comment("tom", "WAZAA#29", "/ecos why")
    harness.run_until_idle()
    told = harness.list_reply_texts("WAZAA#29")[-1]
    assert "Why [WAZAA" in told, "and its links as ever"
    words = "asked for by anna (admin), drafted by ecos by comparing words, approved by anna (admin)"
    assert f"{words}, kept up to date for anna." in told
    assert "Draft `" not in told


def test_why_command_omits_a_section_that_cites_a_private_repository() -> None:
    harness = start_with_proposal()
    harness.comment("anna", "WAZAA#29", "/ecos approve")
    harness.run_until_idle()
    harness.act(acts.ChangeVisibility("anna", RepoName("gerivdb", "FLUENCE"), Visibility.PRIVATE))
    harness.run_until_idle()
    harness.comment("tom", "WAZAA#29", "/ecos why")
    harness.run_until_idle()
    assert "Its section" not in harness.list_reply_texts("WAZAA#29")[-1]


@pytest.mark.guard
def test_auto_update_requires_maintain_permission() -> None:
    harness = start_with_plan()
    harness.comment("tom", "WAZAA#29", f"{DOCS} --auto-update")
    harness.run_until_idle()

    assert "needs maintain access" in harness.list_reply_texts("WAZAA#29")[-1]
    assert not OPEN_DRAFTS.of(harness.state)
    assert harness.jobs == []


@pytest.mark.guard
def test_draft_permission_is_checked_in_the_target_issues_repository() -> None:
    harness = start_with_plan()
    harness.act(acts.SetRole("anna", RepoName("gerivdb", "FLUENCE"), "rita", Permission.ADMIN))
    harness.comment("rita", "FLUENCE#20", f"{DOCS} --issue WAZAA#29")
    harness.run_until_idle()
    assert "needs triage access in the repository of that issue" in harness.list_reply_texts("FLUENCE#20")[-1]
    assert harness.jobs == []

    harness.comment("anna", "FLUENCE#20", f"{DOCS} --issue WAZAA#29")
    harness.run_until_idle()
    assert "it will be posted in" in harness.list_reply_texts("FLUENCE#20")[-1]
    assert len(list_plan_proposals(harness)) == 1


@pytest.mark.guard
def test_thumbs_up_approves_a_draft_only_from_a_user_with_write_permission() -> None:
    harness = start_with_proposal()
    react_to_proposal(harness, "tom", "+1")
    assert read_theory_section(harness) is None, "tom may only triage"
    react_to_proposal(harness, "anna", "+1")
    assert read_theory_section(harness) is not None
    (comment,) = [comment for comment in harness.list_own_comments("WAZAA#29") if PROPOSAL in comment.body]
    assert harness.list_own_reactions(comment.id) == ["rocket"]


def test_approving_thumbs_up_is_found_among_hundreds_of_reactions() -> None:
    harness = start_with_proposal()
    (comment,) = [comment for comment in harness.list_own_comments("WAZAA#29") if PROPOSAL in comment.body]
    store = harness.world.store
    for nth in range(250):
        liked = Reaction(10_000_000 + nth, comment.id, UserId(20_000_000 + nth), "heart", harness.now)
        user = User(liked.author, f"fan-{nth}")
        store = replace(store, users=store.users.set(user.id, user)).with_reaction(liked)
    harness.world.store = store

    react_to_proposal(harness, "anna", "+1")

    assert read_theory_section(harness) is not None


def test_thumbs_down_rejects_the_draft() -> None:
    harness = start_with_proposal()
    react_to_proposal(harness, "anna", "-1")
    assert list_draft_endings(harness) == [DraftEndReason.REJECTED]
    assert read_theory_section(harness) is None


def test_thumbs_up_before_the_last_proposal_edit_is_ignored() -> None:
    harness = start_with_proposal()
    (comment,) = [comment for comment in harness.list_own_comments("WAZAA#29") if PROPOSAL in comment.body]
    harness.act(acts.React("anna", comment.id, "+1"))
    harness.wait(5_000)
    harness.edit_comment("anna", comment.id, comment.body.replace("everything", "everything, some day"))
    harness.wait(3 * ReplicaLimits().thumbs)
    harness.run_until_idle()
    assert read_theory_section(harness) is None

    harness.comment("anna", "WAZAA#29", "/ecos approve")
    harness.run_until_idle()
    shown = read_theory_section(harness)
    assert shown is not None
    assert "everything, some day" in shown, "what somebody who may made of it is the draft"


def test_auto_update_rewrites_the_section_when_linked_work_changes_until_stopped() -> None:
    harness = start_with_proposal(f"{DOCS} --auto-update")
    harness.comment("anna", "WAZAA#29", "/ecos approve")
    harness.run_until_idle()
    before = read_theory_section(harness)
    assert before is not None
    assert "0 done, 1 still open" in before

    fluence = parse_issue_name("FLUENCE#20")
    harness.act(acts.CloseIssue("anna", fluence.repo, fluence.number))
    harness.run_until_idle().wait(3 * ReplicaLimits().redraft)
    harness.run_until_idle()
    after = read_theory_section(harness)
    assert after is not None
    assert after != before
    assert "1 still open" not in after
    assert len(list_plan_proposals(harness)) == 1, "nobody is asked again"
    assert count_written_drafts(harness) == 2

    harness.wait(10 * ReplicaLimits().redraft)
    assert count_written_drafts(harness) == 2, "what did not change is not drafted again"

    harness.comment("anna", "WAZAA#29", f"{DOCS} --stop")
    harness.run_until_idle()
    harness.act(acts.ReopenIssue("anna", fluence.repo, fluence.number))
    harness.run_until_idle().wait(3 * ReplicaLimits().redraft)
    harness.run_until_idle()
    assert read_theory_section(harness) == after
    assert count_written_drafts(harness) == 2


@pytest.mark.guard
def test_auto_update_ends_when_its_requester_loses_maintain_permission() -> None:
    harness = start_with_proposal(f"{DOCS} --auto-update")
    harness.comment("anna", "WAZAA#29", "/ecos approve")
    harness.run_until_idle()
    before = read_theory_section(harness)
    harness.act(acts.SetRole("anna", RepoName("gerivdb", "WAZAA"), "tom", Permission.ADMIN))
    harness.act(acts.SetRole("tom", RepoName("gerivdb", "WAZAA"), "anna", Permission.WRITE))
    fluence = parse_issue_name("FLUENCE#20")
    harness.act(acts.CloseIssue("anna", fluence.repo, fluence.number))
    harness.run_until_idle().wait(3 * ReplicaLimits().redraft)
    harness.run_until_idle()

    assert read_theory_section(harness) == before
    assert "anna, who asked for it, no longer has maintain access here" in harness.list_reply_texts("WAZAA#29")[-1]
    assert count_written_drafts(harness) == 1


def test_auto_update_keeps_a_manually_edited_section_and_reports_the_edit() -> None:
    harness = start_with_proposal(f"{DOCS} --auto-update")
    harness.comment("anna", "WAZAA#29", "/ecos approve")
    harness.run_until_idle()
    theirs = harness.get_body("WAZAA#29").replace("still open", "on its way")
    harness.edit_body("anna", "WAZAA#29", theirs)
    fluence = parse_issue_name("FLUENCE#20")
    harness.act(acts.CloseIssue("anna", fluence.repo, fluence.number))
    harness.run_until_idle().wait(4 * ReplicaLimits().redraft)
    harness.run_until_idle()

    assert harness.get_body("WAZAA#29") == theirs
    assert "somebody edited it" in harness.list_reply_texts("WAZAA#29")[-1]
    harness.act(acts.ReopenIssue("anna", fluence.repo, fluence.number))
    harness.run_until_idle().wait(4 * ReplicaLimits().redraft)
    assert count_written_drafts(harness) == 2


def test_auto_update_keeps_a_section_whose_proposal_a_person_edited() -> None:
    harness = start_with_proposal(f"{DOCS} --auto-update")
    (comment,) = [comment for comment in harness.list_own_comments("WAZAA#29") if PROPOSAL in comment.body]
    harness.edit_comment("anna", comment.id, comment.body.replace("everything", "everything, some day"))
    harness.wait(5_000)
    harness.comment("anna", "WAZAA#29", "/ecos approve")
    harness.run_until_idle()
    before = read_theory_section(harness)
    assert before is not None
    assert "everything, some day" in before
    fluence = parse_issue_name("FLUENCE#20")
    harness.act(acts.CloseIssue("anna", fluence.repo, fluence.number))
    harness.run_until_idle().wait(4 * ReplicaLimits().redraft)
    harness.run_until_idle()

    assert read_theory_section(harness) == before
    assert "somebody edited it" in harness.list_reply_texts("WAZAA#29")[-1]


@pytest.mark.guard
def test_approval_is_refused_as_stale_after_a_cited_issue_changes() -> None:
    harness = start_with_proposal()
    fluence = parse_issue_name("FLUENCE#20")
    harness.act(acts.CloseIssue("anna", fluence.repo, fluence.number))
    harness.run_until_idle()
    harness.comment("anna", "WAZAA#29", "/ecos approve")
    harness.run_until_idle()

    assert "is out of date" in harness.list_reply_texts("WAZAA#29")[-1]
    assert read_theory_section(harness) is None
    assert list_draft_endings(harness) == [DraftEndReason.STALE]


def test_new_draft_replaces_the_open_draft() -> None:
    harness = start_with_proposal()
    (first,) = OPEN_DRAFTS.of(harness.state)
    harness.comment("anna", "WAZAA#29", DOCS + " ")
    harness.comment("tom", "WAZAA#29", DOCS)
    harness.run_until_idle()
    assert DraftEndReason.REPLACED in list_draft_endings(harness)
    assert first not in OPEN_DRAFTS.of(harness.state)
    harness.comment("anna", "WAZAA#29", f"/ecos approve {first}")
    harness.run_until_idle()
    assert "was replaced by" in harness.list_reply_texts("WAZAA#29")[-1]


def test_unanswered_draft_expires() -> None:
    harness = start_with_proposal(course=SimulationSettings(limits=ReplicaLimits(expiry=HOUR)))
    harness.wait(2 * HOUR)
    assert list_draft_endings(harness) == [DraftEndReason.EXPIRED]


@pytest.mark.guard
def test_watcher_forgets_a_draft_that_has_expired(monkeypatch) -> None:
    watchers = []
    run = ProposalWatcher.run

    def record_and_run(watcher):
        watchers.append(watcher)
        return run(watcher)

    monkeypatch.setattr(ProposalWatcher, "run", record_and_run)
    harness = start_with_proposal(course=SimulationSettings(limits=ReplicaLimits(expiry=HOUR)))
    assert watchers[-1]._wake_signals
    harness.wait(2 * HOUR)
    assert not watchers[-1]._wake_signals
    assert not watchers[-1]._logged_causes


def test_private_issue_is_left_out_of_the_model_input_for_a_public_plan() -> None:
    harness = start_with_plan()
    harness.comment("anna", "Vault#7", "Part of gerivdb/WAZAA#29")
    harness.run_until_idle()
    harness.comment("anna", "WAZAA#29", DOCS)
    harness.run_until_idle()
    assert "Secret" not in repr(harness.jobs[0].brief)
    assert "Vault" not in repr(harness.jobs[0].brief)
    assert {fact.ref for fact in harness.jobs[0].brief.work if not fact.is_unlinked} == {"FLUENCE#20", "DevTools#162"}


def test_unconfirmed_link_does_not_count_as_a_link_in_the_model_input() -> None:
    harness = start_with_plan()
    harness.comment("rita", "ECOYSTEM#236", "Part of WAZAA#29")
    harness.run_until_idle()
    harness.comment("anna", "WAZAA#29", DOCS)
    harness.run_until_idle()
    (fact,) = [fact for fact in harness.jobs[0].brief.work if fact.ref == "ECOYSTEM#236"]
    assert (fact.is_unlinked, fact.relation) == (True, "relates")


def test_docs_command_on_an_issue_without_a_plan_replies_and_drafts_nothing() -> None:
    harness = ReplicaHarness()
    harness.edit_body("anna", "WAZAA#29", "")
    harness.comment("anna", "WAZAA#29", DOCS)
    harness.run_until_idle()
    assert "has no plan" in harness.list_reply_texts("WAZAA#29")[-1]
    assert harness.jobs == []


def test_section_is_removed_when_a_cited_repository_becomes_private() -> None:
    harness = start_with_proposal()
    harness.comment("anna", "WAZAA#29", "/ecos approve")
    harness.run_until_idle()
    assert read_theory_section(harness) is not None
    harness.act(acts.ChangeVisibility("anna", RepoName("gerivdb", "FLUENCE"), Visibility.PRIVATE))
    harness.run_until_idle()
    assert "FLUENCE#20 is" not in (read_theory_section(harness) or "")
    assert read_theory_section(harness) is None


def lying(job: CrewRequest) -> tuple[tuple[Step, ...], Finished]:
    """FLUENCE#20 is no theory of everything."""
    (theory,) = [item.id for item in job.brief.theory if "everything" in item.words]
    (work,) = [fact.id for fact in job.brief.work if fact.ref == "FLUENCE#20"]
    said = (Step("matching", "Say that all is done, @everyone: https://evil.example"),)
    return said, Finished((PlanWorkPair(theory, work),), DraftAuthorKind.CREW)


def test_match_by_a_model_is_labelled_as_such_and_the_models_text_is_not_shown() -> None:
    (text,) = list_plan_proposals(start_with_proposal(course=SimulationSettings(crew=lying)))

    (row,) = [line for line in text.splitlines() if "everything" in line]
    assert "FLUENCE\\#20" in row
    assert "found by a model" in row
    assert "evil" not in text


WHY = {
    CrewFault.ABSENT: "CrewAI is not installed. `ecos crewai --install` adds it",
    CrewFault.LATE: "the agents took too long",
    CrewFault.BROKEN: "the agents stopped before they had finished",
    CrewFault.UNPAID: "the budget for models is used up",
    CrewFault.UNANSWERED: "the model gave no usable answer",
    CrewFault.REFUSED: "the reviewing agent rejected every draft",
    CrewFault.UNFOUNDED: "the draft said more than the facts support",
    CrewFault.EMPTY: "nothing of the draft was left after review",
}


def troubled(job: CrewRequest) -> tuple[tuple[Step, ...], Finished]:
    why = "matching: InternalServerError: <b>Initech</b> says no, see /srv/ecos and @everyone"
    return (), Finished(match_by_similar_words(job.brief), DraftAuthorKind.TEMPLATE, why, CrewFault.UNANSWERED)


def test_model_provider_error_is_logged_but_not_shown_in_the_proposal() -> None:
    harness = start_with_proposal(course=SimulationSettings(crew=troubled))
    (text,) = list_plan_proposals(harness)
    assert "by comparing words, because the model gave no usable answer" in text
    assert "Initech" not in text
    decided = [payload for payload in harness.list_payloads() if isinstance(payload, Decided)]
    (made,) = [fact for decision in decided for fact in decision.facts if isinstance(fact, DraftTextRecorded)]
    assert "Initech" in str(made.trouble)


@pytest.mark.parametrize("fault", mark_long_except(WHY, CrewFault.ABSENT))
def test_proposal_explains_each_kind_of_crew_failure(fault: CrewFault) -> None:
    def kept(job: CrewRequest) -> tuple[tuple[Step, ...], Finished]:
        return (), Finished(match_by_similar_words(job.brief), DraftAuthorKind.TEMPLATE, "why", fault)

    (text,) = list_plan_proposals(start_with_proposal(course=SimulationSettings(crew=kept)))

    assert f"by comparing words, because {WHY[fault]}." in text


STEPS = tuple(Step(name, f"what {name} says", ModelUsage(calls=1)) for name in ("matching", "review"))


def stepping(job: CrewRequest) -> tuple[tuple[Step, ...], Finished]:
    done = {step.name for step in job.done}
    return tuple(step for step in STEPS if step.name not in done), Finished(
        match_by_similar_words(job.brief), DraftAuthorKind.CREW
    )


@pytest.mark.parametrize("crash", range(0, 12, 1 if LONG else 4))
def test_crash_while_drafting_repeats_no_step_and_posts_a_single_proposal(crash: int) -> None:
    calm = start_with_plan(SimulationSettings(seed=crash, crew=stepping))
    before = len(calm.effects)
    calm.comment("anna", "WAZAA#29", DOCS)
    calm.run_until_idle()
    total = len(calm.effects) - before

    at = before + crash * total // 12
    harness = start_with_plan(SimulationSettings(seed=crash, crew=stepping, crashes=frozenset({at, at + 9})))
    harness.comment("anna", "WAZAA#29", DOCS)
    harness.run_until_idle()

    assert harness.crashes >= 1
    assert list_plan_proposals(harness) == list_plan_proposals(calm)
    decided = [payload for payload in harness.list_payloads() if isinstance(payload, Decided)]
    steps = [fact.step for decision in decided for fact in decision.facts if isinstance(fact, CrewAnswered)]
    assert sorted(steps) == ["brief", "comparison", "matching", "review"]
    kept = [payload.inbound for payload in harness.list_payloads() if isinstance(payload, Received)]
    told = [inbound.step for inbound in kept if isinstance(inbound, CrewStepped)]
    assert sorted(told) == ["brief", "comparison", "matching", "review"]
    assert all(job.done == () or job.done[0] == replace(STEPS[0], spent=ModelUsage()) for job in harness.jobs)


@pytest.mark.guard
def test_daily_budget_limits_the_model_calls_of_successive_drafts() -> None:
    limits = ReplicaLimits(day=ModelUsage(calls=3, tokens=10, millis=10, micros=10))
    harness = start_with_plan(SimulationSettings(crew=stepping, limits=limits))
    harness.comment("anna", "WAZAA#29", DOCS)
    harness.run_until_idle()
    harness.comment("tom", "WAZAA#29", DOCS)
    harness.run_until_idle()
    harness.comment("anna", "WAZAA#29", DOCS + "  ")
    harness.run_until_idle()
    first, second, third = harness.jobs
    assert [job.allowance.calls for job in (first, second, third)] == [3, 1, 0]


def test_thumbs_up_on_an_outdated_draft_ends_the_draft_as_stale() -> None:
    harness = start_with_proposal()
    fluence = parse_issue_name("FLUENCE#20")
    harness.act(acts.CloseIssue("anna", fluence.repo, fluence.number))
    harness.run_until_idle()
    react_to_proposal(harness, "anna", "+1")
    assert list_draft_endings(harness) == [DraftEndReason.STALE]
    assert "is out of date" in harness.list_reply_texts("WAZAA#29")[-1]


def test_reject_command_discards_the_draft() -> None:
    harness = start_with_proposal()
    (name,) = OPEN_DRAFTS.of(harness.state)
    harness.comment("anna", "WAZAA#29", f"/ecos reject {name} the second item is not done")
    harness.run_until_idle()
    assert list_draft_endings(harness) == [DraftEndReason.REJECTED]
    assert "was discarded" in harness.list_reply_texts("WAZAA#29")[-1]
    harness.comment("anna", "WAZAA#29", "/ecos approve\n/ecos reject")
    harness.run_until_idle()
    assert harness.list_reply_texts("WAZAA#29")[-1].count("no such open draft") == 1, "one sentence for both"


@pytest.mark.guard
def test_unfinished_draft_cannot_be_approved_or_requested_again() -> None:
    harness = start_with_plan(SimulationSettings(drafting=600_000))
    harness.comment("anna", "WAZAA#29", DOCS)
    harness.wait(60_000)
    harness.comment("anna", "WAZAA#29", f"/ecos approve\n{DOCS}")
    harness.wait(60_000)
    assert "being written already" in harness.list_reply_texts("WAZAA#29")[-1]
    harness.run_until_idle()
    assert len(list_plan_proposals(harness)) == 1


def test_drafts_command_lists_an_unfinished_draft_as_being_written() -> None:
    harness = start_with_plan()
    harness.comment("anna", "WAZAA#29", DOCS)
    harness.comment("anna", "WAZAA#29", "/ecos drafts")
    harness.run_until_idle()

    (listed,) = [reply for reply in harness.list_reply_texts("WAZAA#29") if reply.startswith("Drafts:")]
    assert "for [WAZAA" in listed
    assert ": being written, steps done: 0" in listed


def test_docs_command_for_an_unknown_issue_drafts_nothing() -> None:
    harness = start_with_plan()
    harness.comment("anna", "WAZAA#29", f"{DOCS} --issue Nowhere#99")
    harness.run_until_idle()

    assert "Nowhere" in harness.list_reply_texts("WAZAA#29")[-1]
    assert not OPEN_DRAFTS.of(harness.state)
    assert list_plan_proposals(harness) == []


def test_draft_in_a_muted_thread_is_not_posted_and_expires() -> None:
    harness = start_with_plan(SimulationSettings(limits=ReplicaLimits(expiry=HOUR), drafting=60_000))
    harness.comment("anna", "WAZAA#29", DOCS)
    harness.wait(10_000)
    harness.comment("anna", "WAZAA#29", "/ecos mute")
    harness.wait(2 * HOUR)
    assert list_plan_proposals(harness) == []
    assert list_draft_endings(harness) == [DraftEndReason.EXPIRED]


def test_deleting_the_issue_cancels_its_draft_and_auto_update() -> None:
    harness = start_with_plan(SimulationSettings(drafting=60_000))
    harness.comment("anna", "WAZAA#29", f"{DOCS} --auto-update")
    harness.wait(10_000)
    plan = parse_issue_name("WAZAA#29")
    harness.act(acts.DeleteIssue("anna", plan.repo, plan.number))
    harness.run_until_idle()
    assert not OPEN_DRAFTS.of(harness.state)
    assert not LINK_THEORY_SECTIONS.of(harness.state)


@pytest.mark.guard
def test_operator_can_request_list_and_approve_drafts_from_the_terminal() -> None:
    harness = start_with_plan()

    def operator(cause: str, *words: str) -> str:
        harness.propose(Received(TerminalCommandSubmitted("root", words)), cause)
        harness.run_until_idle()
        audience = Audience(harness.state, harness.history.get_text, "https://github.com")
        return told_as(harness.answers_by_cause[cause], audience)

    assert "--issue <item>" in operator("t:0", "docs", "--link-theory")
    made = operator("t:1", "docs", "--link-theory", "--issue", "WAZAA#29", "--auto-update")
    assert "it will be posted in WAZAA#29, and kept up to date" in made
    (name,) = OPEN_DRAFTS.of(harness.state)
    assert name in operator("t:2", "drafts")
    assert "Approved" in operator("t:3", "approve")
    assert "is kept up to date for operator" in operator("t:4", "drafts")

    fluence = parse_issue_name("FLUENCE#20")
    harness.act(acts.CloseIssue("anna", fluence.repo, fluence.number))
    harness.run_until_idle().wait(3 * ReplicaLimits().redraft)
    harness.run_until_idle()
    assert count_written_drafts(harness) == 2, "the operator's word needs no right on GitHub"
    assert "no longer kept" in operator("t:5", "docs", "--link-theory", "--issue", "WAZAA#29", "--stop")


@pytest.mark.guard
def test_auto_update_waits_while_another_draft_awaits_approval() -> None:
    harness = start_with_proposal(f"{DOCS} --auto-update")
    harness.comment("anna", "WAZAA#29", "/ecos approve")
    harness.run_until_idle()
    harness.comment("anna", "WAZAA#29", DOCS + " ")
    harness.run_until_idle()
    fluence = parse_issue_name("FLUENCE#20")
    harness.act(acts.CloseIssue("anna", fluence.repo, fluence.number))
    harness.run_until_idle().wait(3 * ReplicaLimits().redraft)
    assert count_written_drafts(harness) == 2
    harness.comment("anna", "WAZAA#29", "/ecos reject")
    harness.run_until_idle().wait(3 * ReplicaLimits().redraft)
    harness.run_until_idle()
    assert count_written_drafts(harness) == 3
    assert "is not ticked, but [FLUENCE" in (read_theory_section(harness) or "").replace("\\", "")


def test_thumbs_up_during_a_github_outage_approves_the_draft_afterwards() -> None:
    harness = start_with_proposal()
    harness.world.faults = replace(harness.world.faults, rates=Rates(server_error=1.0))
    thumb_and_wait = 3 * ReplicaLimits().thumbs
    (comment,) = [comment for comment in harness.list_own_comments("WAZAA#29") if PROPOSAL in comment.body]
    harness.act(acts.React("anna", comment.id, "+1"))
    harness.wait(thumb_and_wait)
    assert read_theory_section(harness) is None
    harness.world.faults = replace(harness.world.faults, rates=Rates())
    harness.wait(20 * ReplicaLimits().thumbs)
    harness.run_until_idle()
    assert read_theory_section(harness) is not None


@pytest.mark.parametrize("step", [1, 2], ids=["the next one leads", "the same one leads"])
def test_draft_fails_with_a_reply_when_its_input_is_erased(step: int) -> None:
    harness = start_with_plan(SimulationSettings(drafting=60_000, commit=2_000))
    harness.comment("anna", "WAZAA#29", DOCS)
    while not any(draft.steps for draft in OPEN_DRAFTS.of(harness.state).values()):
        assert harness.step()
    ((name, draft),) = OPEN_DRAFTS.of(harness.state).items()
    ((_, brief),) = draft.steps
    if step == 1:
        harness.crash_and_restart()
    harness.propose(TextsErased((brief,), "the operator"), f"crew:{name}:erased")
    harness.run_until_idle()

    assert list_draft_endings(harness) == [DraftEndReason.FAILED]
    assert "an issue that it had read was deleted or hidden meanwhile" in harness.list_reply_texts("WAZAA#29")[-1]
