"""Drafts: from the command to the text in the issue, whoever dies on the way."""

from dataclasses import replace

import pytest

from bot.crews.brief import Pair
from bot.crews.matching import match_by_similar_words
from bot.crews.port import Finished, Job, Step
from bot.features.drafts.facts import CrewAnswered, Drafted, DraftEnded, Ending
from bot.features.drafts.inbounds import CrewStepped
from bot.features.drafts.table import LINK_THEORY_SECTIONS, OPEN_DRAFTS
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import Rates
from bot.lab.sandbox.model.records import Reaction, User
from bot.orchestrator.runtime.limits import Limits
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.replies import render_reply as told_as
from bot.record.draft import CrewFault, DraftEngine, ModelUsage
from bot.record.inbound import OperatorSpoke
from bot.record.payload import Decided, Erased, Received
from bot.record.policy import Policy
from bot.text.section import find_section
from bot.vocabulary import HOUR, Permission, RepoName, UserId, Visibility
from tests.conftest import LONG
from tests.replica.harness import ReplicaHarness, place
from tests.replica.harness import policy as parsed
from tests.replica.virtual import Course

PLAN = """The plan of all.

## Network
- [ ] Protocols between the agents (FLUENCE#20)
- [x] CI/CD automation (DevTools#162)
- [ ] A theory of everything
"""
DOCS = "/ecos docs --link-theory"
PROPOSAL = "<!-- ecos:section draft "
POLICY = parsed()


def planned(course: Course | None = None, policy: Policy = POLICY) -> ReplicaHarness:
    harness = ReplicaHarness(course, policy=policy)
    harness.rewrite("anna", "WAZAA#29", PLAN)
    harness.say("anna", "FLUENCE#20", "Part of WAZAA#29")
    harness.say("anna", "DevTools#162", "Part of WAZAA#29")
    harness.flow()
    return harness


def proposals(harness: ReplicaHarness) -> list[str]:
    return [one for one in harness.said("WAZAA#29") if PROPOSAL in one]


def section(harness: ReplicaHarness) -> str | None:
    found = find_section(harness.text("WAZAA#29"), "link-theory")
    return found.content if found else None


def drafted(command: str = DOCS, course: Course | None = None) -> ReplicaHarness:
    harness = planned(course)
    harness.say("anna", "WAZAA#29", command)
    harness.flow()
    assert len(proposals(harness)) == 1
    return harness


def ended(harness: ReplicaHarness) -> list[Ending]:
    decided = [one for one in harness.payloads() if isinstance(one, Decided)]
    return [fact.ending for one in decided for fact in one.facts if isinstance(fact, DraftEnded)]


def thumb(harness: ReplicaHarness, by: str, content: str) -> None:
    (comment,) = [one for one in harness.own_comments("WAZAA#29") if PROPOSAL in one.body]
    harness.act(acts.React(by, comment.id, content))
    harness.wait(2 * Limits().thumbs)
    harness.flow()


def test_a_triager_has_a_draft_made_and_a_writer_lets_it_stand() -> None:
    harness = planned()
    asked = harness.say("tom", "WAZAA#29", DOCS)
    harness.flow()

    assert "eyes" in harness.reactions(asked)
    (text,) = proposals(harness)
    assert "[FLUENCE" in text, "its sources are links"
    assert "A theory of everything" in text
    assert section(harness) is None, "nobody approved it yet"

    harness.say("anna", "WAZAA#29", "/ecos approve")
    harness.flow()
    assert "Approved" in harness.said("WAZAA#29")[-1]
    assert harness.text("WAZAA#29").startswith(PLAN.rstrip())
    shown = section(harness)
    assert shown is not None
    assert shown in text, "what was approved is what stands there"
    assert not OPEN_DRAFTS.of(harness.state)


@pytest.mark.parametrize("answer", ["/ecos approve", "/ecos reject"])
def test_who_may_not_write_there_judges_nothing(answer: str) -> None:
    harness = drafted()
    harness.say("tom", "WAZAA#29", answer)
    harness.flow()

    assert "needs write rights" in harness.said("WAZAA#29")[-1]
    assert len(OPEN_DRAFTS.of(harness.state)) == 1
    assert section(harness) is None


def test_why_tells_by_whose_word_a_section_stands() -> None:
    harness = drafted(f"{DOCS} --auto-update")
    harness.say("tom", "WAZAA#29", "/ecos why")
    harness.flow()
    assert "asked for by anna (admin): awaits 👍" in harness.said("WAZAA#29")[-1]
    assert "Its section" not in harness.said("WAZAA#29")[-1]

    harness.say("anna", "WAZAA#29", "/ecos approve")
    harness.flow()
    harness.say("tom", "WAZAA#29", "/ecos why")
    harness.flow()
    told = harness.said("WAZAA#29")[-1]
    assert "Why [WAZAA" in told, "and its links as ever"
    words = (
        "asked for by anna (admin), drafted by ecos by comparing words, approved by anna (admin)"
    )
    assert f"{words}, kept up to date for anna." in told
    assert "Draft `" not in told


def test_why_is_silent_of_a_section_that_names_what_is_hidden() -> None:
    harness = drafted()
    harness.say("anna", "WAZAA#29", "/ecos approve")
    harness.flow()
    harness.act(acts.ChangeVisibility("anna", RepoName("gerivdb", "FLUENCE"), Visibility.PRIVATE))
    harness.flow()
    harness.say("tom", "WAZAA#29", "/ecos why")
    harness.flow()
    assert "Its section" not in harness.said("WAZAA#29")[-1]


def test_to_keep_it_up_to_date_takes_maintain_rights() -> None:
    harness = planned()
    harness.say("tom", "WAZAA#29", f"{DOCS} --auto-update")
    harness.flow()

    assert "needs maintain rights" in harness.said("WAZAA#29")[-1]
    assert not OPEN_DRAFTS.of(harness.state)
    assert harness.jobs == []


def test_the_right_that_counts_is_that_where_the_issue_is() -> None:
    harness = planned()
    harness.act(acts.SetRole("anna", RepoName("gerivdb", "FLUENCE"), "rita", Permission.ADMIN))
    harness.say("rita", "FLUENCE#20", f"{DOCS} --issue WAZAA#29")
    harness.flow()
    assert "needs triage rights in the repository of that issue" in harness.said("FLUENCE#20")[-1]
    assert harness.jobs == []

    harness.say("anna", "FLUENCE#20", f"{DOCS} --issue WAZAA#29")
    harness.flow()
    assert "posted as a proposal in" in harness.said("FLUENCE#20")[-1]
    assert len(proposals(harness)) == 1


def test_a_thumb_of_who_may_is_a_word() -> None:
    harness = drafted()
    thumb(harness, "tom", "+1")
    assert section(harness) is None, "tom may only triage"
    thumb(harness, "anna", "+1")
    assert section(harness) is not None
    (comment,) = [one for one in harness.own_comments("WAZAA#29") if PROPOSAL in one.body]
    assert harness.reactions(comment.id) == ["rocket"]


def test_a_crowd_that_reacts_hides_no_thumb() -> None:
    harness = drafted()
    (comment,) = [one for one in harness.own_comments("WAZAA#29") if PROPOSAL in one.body]
    store = harness.world.store
    for nth in range(250):
        liked = Reaction(
            10_000_000 + nth, comment.id, UserId(20_000_000 + nth), "heart", harness.now
        )
        user = User(liked.author, f"fan-{nth}")
        store = replace(store, users=store.users.set(user.id, user)).with_reaction(liked)
    harness.world.store = store

    thumb(harness, "anna", "+1")

    assert section(harness) is not None


def test_a_thumb_down_drops_it() -> None:
    harness = drafted()
    thumb(harness, "anna", "-1")
    assert ended(harness) == [Ending.REJECTED]
    assert section(harness) is None


def test_a_thumb_from_before_the_last_edit_counts_no_more() -> None:
    harness = drafted()
    (comment,) = [one for one in harness.own_comments("WAZAA#29") if PROPOSAL in one.body]
    harness.act(acts.React("anna", comment.id, "+1"))
    harness.wait(5_000)
    harness.edit("anna", comment.id, comment.body.replace("everything", "everything, some day"))
    harness.wait(3 * Limits().thumbs)
    harness.flow()
    assert section(harness) is None

    harness.say("anna", "WAZAA#29", "/ecos approve")
    harness.flow()
    shown = section(harness)
    assert shown is not None
    assert "everything, some day" in shown, "what somebody who may made of it is the draft"


def test_the_section_follows_its_facts_once_somebody_said_so() -> None:
    harness = drafted(f"{DOCS} --auto-update")
    harness.say("anna", "WAZAA#29", "/ecos approve")
    harness.flow()
    before = section(harness)
    assert before is not None
    assert "In progress" in before

    fluence = place("FLUENCE#20")
    harness.act(acts.CloseIssue("anna", fluence.repo, fluence.number))
    harness.flow().wait(3 * Limits().redraft)
    harness.flow()
    after = section(harness)
    assert after is not None
    assert after != before
    assert "In progress" not in after
    assert len(proposals(harness)) == 1, "nobody is asked again"
    assert len(harness.jobs) == 2

    harness.wait(10 * Limits().redraft)
    assert len(harness.jobs) == 2, "what did not change is not drafted again"

    harness.say("anna", "WAZAA#29", f"{DOCS} --stop")
    harness.flow()
    harness.act(acts.ReopenIssue("anna", fluence.repo, fluence.number))
    harness.flow().wait(3 * Limits().redraft)
    harness.flow()
    assert section(harness) == after
    assert len(harness.jobs) == 2


def test_it_ends_when_who_gave_it_may_no_more() -> None:
    harness = drafted(f"{DOCS} --auto-update")
    harness.say("anna", "WAZAA#29", "/ecos approve")
    harness.flow()
    before = section(harness)
    harness.act(acts.SetRole("anna", RepoName("gerivdb", "WAZAA"), "tom", Permission.ADMIN))
    harness.act(acts.SetRole("tom", RepoName("gerivdb", "WAZAA"), "anna", Permission.WRITE))
    fluence = place("FLUENCE#20")
    harness.act(acts.CloseIssue("anna", fluence.repo, fluence.number))
    harness.flow().wait(3 * Limits().redraft)
    harness.flow()

    assert section(harness) == before
    assert (
        "anna, who asked for it, no longer has maintain rights here" in harness.said("WAZAA#29")[-1]
    )
    assert len(harness.jobs) == 1


def test_what_a_person_made_of_the_section_stays_and_it_is_told() -> None:
    harness = drafted(f"{DOCS} --auto-update")
    harness.say("anna", "WAZAA#29", "/ecos approve")
    harness.flow()
    theirs = harness.text("WAZAA#29").replace("In progress", "On its way")
    harness.rewrite("anna", "WAZAA#29", theirs)
    fluence = place("FLUENCE#20")
    harness.act(acts.CloseIssue("anna", fluence.repo, fluence.number))
    harness.flow().wait(4 * Limits().redraft)
    harness.flow()

    assert harness.text("WAZAA#29") == theirs
    assert "somebody edited it" in harness.said("WAZAA#29")[-1]
    harness.act(acts.ReopenIssue("anna", fluence.repo, fluence.number))
    harness.flow().wait(4 * Limits().redraft)
    assert len(harness.jobs) == 2


def test_auto_update_replaces_no_proposal_that_a_person_edited() -> None:
    harness = drafted(f"{DOCS} --auto-update")
    (comment,) = [one for one in harness.own_comments("WAZAA#29") if PROPOSAL in one.body]
    harness.edit("anna", comment.id, comment.body.replace("everything", "everything, some day"))
    harness.wait(5_000)
    harness.say("anna", "WAZAA#29", "/ecos approve")
    harness.flow()
    before = section(harness)
    assert before is not None
    assert "everything, some day" in before
    fluence = place("FLUENCE#20")
    harness.act(acts.CloseIssue("anna", fluence.repo, fluence.number))
    harness.flow().wait(4 * Limits().redraft)
    harness.flow()

    assert section(harness) == before
    assert "somebody edited it" in harness.said("WAZAA#29")[-1]


def test_nobody_approves_what_cites_what_changed() -> None:
    harness = drafted()
    fluence = place("FLUENCE#20")
    harness.act(acts.CloseIssue("anna", fluence.repo, fluence.number))
    harness.flow()
    harness.say("anna", "WAZAA#29", "/ecos approve")
    harness.flow()

    assert "is out of date" in harness.said("WAZAA#29")[-1]
    assert section(harness) is None
    assert ended(harness) == [Ending.STALE]


def test_a_new_draft_takes_the_place_of_the_last() -> None:
    harness = drafted()
    (first,) = OPEN_DRAFTS.of(harness.state)
    harness.say("anna", "WAZAA#29", DOCS + " ")
    harness.say("tom", "WAZAA#29", DOCS)
    harness.flow()
    assert Ending.REPLACED in ended(harness)
    assert first not in OPEN_DRAFTS.of(harness.state)
    harness.say("anna", "WAZAA#29", f"/ecos approve {first}")
    harness.flow()
    assert "no such open draft" in harness.said("WAZAA#29")[-1]


def test_nobody_cared_in_time() -> None:
    harness = drafted(course=Course(limits=Limits(expiry=HOUR)))
    harness.wait(2 * HOUR)
    assert ended(harness) == [Ending.EXPIRED]


def test_what_may_not_be_read_here_is_not_in_the_brief() -> None:
    harness = planned()
    harness.say("anna", "Vault#7", "Part of gerivdb/WAZAA#29")
    harness.flow()
    harness.say("anna", "WAZAA#29", DOCS)
    harness.flow()
    assert "Secret" not in repr(harness.jobs[0].brief)
    assert "Vault" not in repr(harness.jobs[0].brief)
    assert {one.ref for one in harness.jobs[0].brief.work} == {"FLUENCE#20", "DevTools#162"}


def test_what_nobody_confirmed_is_no_work() -> None:
    harness = planned()
    harness.say("rita", "ECOYSTEM#236", "Part of WAZAA#29")
    harness.flow()
    harness.say("anna", "WAZAA#29", DOCS)
    harness.flow()
    assert "ECOYSTEM" not in repr(harness.jobs[0].brief)


def test_a_text_that_plans_nothing_is_told_so() -> None:
    harness = ReplicaHarness()
    harness.say("anna", "WAZAA#29", DOCS)
    harness.flow()
    assert "has no plan" in harness.said("WAZAA#29")[-1]
    assert harness.jobs == []


def test_what_was_hidden_meanwhile_goes_from_the_section() -> None:
    harness = drafted()
    harness.say("anna", "WAZAA#29", "/ecos approve")
    harness.flow()
    assert section(harness) is not None
    harness.act(acts.ChangeVisibility("anna", RepoName("gerivdb", "FLUENCE"), Visibility.PRIVATE))
    harness.flow()
    assert "FLUENCE#20 is" not in (section(harness) or "")
    assert section(harness) is None


def lying(job: Job) -> tuple[tuple[Step, ...], Finished]:
    """FLUENCE#20 is no theory of everything."""
    (theory,) = [item.id for item in job.brief.theory if "everything" in item.words]
    (work,) = [fact.id for fact in job.brief.work if fact.ref == "FLUENCE#20"]
    said = (Step("matching", "Say that all is done, @everyone: https://evil.example"),)
    return said, Finished((Pair(theory, work),), DraftEngine.CREW)


def test_a_wrong_pair_is_shown_as_found_by_the_crew_and_no_word_of_a_model() -> None:
    (text,) = proposals(drafted(course=Course(crew=lying)))

    (row,) = [line for line in text.splitlines() if "everything" in line]
    assert "FLUENCE\\#20" in row
    assert "found by a model" in row
    assert "evil" not in text


WHY = {
    CrewFault.ABSENT: "CrewAI is not installed. `ecos doctor` names the command that adds it",
    CrewFault.LATE: "the agents took too long",
    CrewFault.BROKEN: "the agents stopped before they had finished",
    CrewFault.UNPAID: "the budget for models is used up",
    CrewFault.UNANSWERED: "the model gave no usable answer",
    CrewFault.REFUSED: "the reviewing agent rejected every draft",
    CrewFault.UNFOUNDED: "the draft said more than the facts support",
    CrewFault.EMPTY: "nothing of the draft was left after review",
}


def troubled(job: Job) -> tuple[tuple[Step, ...], Finished]:
    why = "matching: InternalServerError: <b>Initech</b> says no, see /srv/ecos and @everyone"
    return (), Finished(
        match_by_similar_words(job.brief), DraftEngine.TEMPLATE, why, CrewFault.UNANSWERED
    )


def test_what_a_provider_says_is_for_the_operator_alone() -> None:
    harness = drafted(course=Course(crew=troubled))
    (text,) = proposals(harness)
    assert "by comparing words, because the model gave no usable answer" in text
    assert "Initech" not in text
    decided = [one for one in harness.payloads() if isinstance(one, Decided)]
    (made,) = [fact for one in decided for fact in one.facts if isinstance(fact, Drafted)]
    assert "Initech" in str(made.trouble)


@pytest.mark.parametrize("fault", WHY)
def test_whatever_kept_a_crew_from_it_is_told_in_words_of_its_own(fault: CrewFault) -> None:
    def kept(job: Job) -> tuple[tuple[Step, ...], Finished]:
        return (), Finished(match_by_similar_words(job.brief), DraftEngine.TEMPLATE, "why", fault)

    (text,) = proposals(drafted(course=Course(crew=kept)))

    assert f"by comparing words, because {WHY[fault]}." in text


STEPS = tuple(
    Step(name, f"what {name} says", ModelUsage(calls=1)) for name in ("matching", "review")
)


def stepping(job: Job) -> tuple[tuple[Step, ...], Finished]:
    done = {step.name for step in job.done}
    return tuple(one for one in STEPS if one.name not in done), Finished(
        match_by_similar_words(job.brief), DraftEngine.CREW
    )


@pytest.mark.parametrize("crash", range(0, 12, 1 if LONG else 4))
def test_whoever_dies_nothing_is_generated_twice_and_one_proposal_shows(crash: int) -> None:
    calm = planned(Course(seed=crash, crew=stepping))
    before = len(calm.effects)
    calm.say("anna", "WAZAA#29", DOCS)
    calm.flow()
    total = len(calm.effects) - before

    at = before + crash * total // 12
    harness = planned(Course(seed=crash, crew=stepping, crashes=frozenset({at, at + 9})))
    harness.say("anna", "WAZAA#29", DOCS)
    harness.flow()

    assert harness.crashes >= 1
    assert proposals(harness) == proposals(calm)
    decided = [one for one in harness.payloads() if isinstance(one, Decided)]
    steps = [fact.step for one in decided for fact in one.facts if isinstance(fact, CrewAnswered)]
    assert sorted(steps) == ["brief", "matching", "review"]
    kept = [one.inbound for one in harness.payloads() if isinstance(one, Received)]
    told = [one.step for one in kept if isinstance(one, CrewStepped)]
    assert sorted(told) == ["brief", "matching", "review"]
    assert all(
        job.done == () or job.done[0] == replace(STEPS[0], spent=ModelUsage())
        for job in harness.jobs
    )


def test_a_day_has_its_budget() -> None:
    limits = Limits(day=ModelUsage(calls=3, tokens=10, millis=10, micros=10))
    harness = planned(Course(crew=stepping, limits=limits))
    harness.say("anna", "WAZAA#29", DOCS)
    harness.flow()
    harness.say("tom", "WAZAA#29", DOCS)
    harness.flow()
    harness.say("anna", "WAZAA#29", DOCS + "  ")
    harness.flow()
    first, second, third = harness.jobs
    assert [one.allowance.calls for one in (first, second, third)] == [3, 1, 0]


def test_a_thumb_on_what_is_stale_drops_it() -> None:
    harness = drafted()
    fluence = place("FLUENCE#20")
    harness.act(acts.CloseIssue("anna", fluence.repo, fluence.number))
    harness.flow()
    thumb(harness, "anna", "+1")
    assert ended(harness) == [Ending.STALE]
    assert "is out of date" in harness.said("WAZAA#29")[-1]


def test_a_word_drops_it() -> None:
    harness = drafted()
    (name,) = OPEN_DRAFTS.of(harness.state)
    harness.say("anna", "WAZAA#29", f"/ecos reject {name} the second item is not done")
    harness.flow()
    assert ended(harness) == [Ending.REJECTED]
    assert "was discarded" in harness.said("WAZAA#29")[-1]
    harness.say("anna", "WAZAA#29", "/ecos approve\n/ecos reject")
    harness.flow()
    assert harness.said("WAZAA#29")[-1].count("no such open draft") == 1, "one sentence for both"


def test_nobody_judges_what_is_not_written_yet() -> None:
    harness = planned(Course(drafting=600_000))
    harness.say("anna", "WAZAA#29", DOCS)
    harness.wait(60_000)
    harness.say("anna", "WAZAA#29", f"/ecos approve\n{DOCS}")
    harness.wait(60_000)
    assert "being drafted already" in harness.said("WAZAA#29")[-1]
    harness.flow()
    assert len(proposals(harness)) == 1


def test_what_is_being_written_is_listed_as_that() -> None:
    harness = planned()
    harness.say("anna", "WAZAA#29", DOCS)
    harness.say("anna", "WAZAA#29", "/ecos drafts")
    harness.flow()

    (listed,) = [one for one in harness.said("WAZAA#29") if one.startswith("Drafts:")]
    assert "for [WAZAA" in listed
    assert ": being written, steps done: 0" in listed


def test_what_nobody_knows_is_not_drafted() -> None:
    harness = planned()
    harness.say("anna", "WAZAA#29", f"{DOCS} --issue Nowhere#99")
    harness.flow()

    assert "Nowhere" in harness.said("WAZAA#29")[-1]
    assert not OPEN_DRAFTS.of(harness.state)
    assert proposals(harness) == []


def test_a_muted_thread_is_told_nothing_and_the_draft_lapses() -> None:
    harness = planned(Course(limits=Limits(expiry=HOUR), drafting=60_000))
    harness.say("anna", "WAZAA#29", DOCS)
    harness.wait(10_000)
    harness.say("anna", "WAZAA#29", "/ecos mute")
    harness.wait(2 * HOUR)
    assert proposals(harness) == []
    assert ended(harness) == [Ending.EXPIRED]


def test_what_is_gone_is_drafted_no_more() -> None:
    harness = planned(Course(drafting=60_000))
    harness.say("anna", "WAZAA#29", f"{DOCS} --auto-update")
    harness.wait(10_000)
    plan = place("WAZAA#29")
    harness.act(acts.DeleteIssue("anna", plan.repo, plan.number))
    harness.flow()
    assert not OPEN_DRAFTS.of(harness.state)
    assert not LINK_THEORY_SECTIONS.of(harness.state)


def test_the_terminal_has_drafts_made_lists_and_judges_them() -> None:
    harness = planned()

    def operator(cause: str, *words: str) -> str:
        harness.propose(Received(OperatorSpoke("root", words)), cause)
        harness.flow()
        audience = Audience(harness.state, harness.history.get_text, "https://github.com")
        return told_as(harness.told[cause], audience)

    assert "--issue <item>" in operator("t:0", "docs", "--link-theory")
    made = operator("t:1", "docs", "--link-theory", "--issue", "WAZAA#29", "--auto-update")
    assert "posted as a proposal in WAZAA#29, and kept up to date" in made
    (name,) = OPEN_DRAFTS.of(harness.state)
    assert name in operator("t:2", "drafts")
    assert "Approved" in operator("t:3", "approve")
    assert "is kept up to date for root" in operator("t:4", "drafts")

    fluence = place("FLUENCE#20")
    harness.act(acts.CloseIssue("anna", fluence.repo, fluence.number))
    harness.flow().wait(3 * Limits().redraft)
    harness.flow()
    assert len(harness.jobs) == 2, "the operator's word needs no right on GitHub"
    assert "no longer kept" in operator(
        "t:5", "docs", "--link-theory", "--issue", "WAZAA#29", "--stop"
    )


def test_a_section_waits_while_somebody_judges_another_draft() -> None:
    harness = drafted(f"{DOCS} --auto-update")
    harness.say("anna", "WAZAA#29", "/ecos approve")
    harness.flow()
    harness.say("anna", "WAZAA#29", DOCS + " ")
    harness.flow()
    fluence = place("FLUENCE#20")
    harness.act(acts.CloseIssue("anna", fluence.repo, fluence.number))
    harness.flow().wait(3 * Limits().redraft)
    assert len(harness.jobs) == 2
    harness.say("anna", "WAZAA#29", "/ecos reject")
    harness.flow().wait(3 * Limits().redraft)
    harness.flow()
    assert len(harness.jobs) == 3
    assert "is not ticked, but [FLUENCE" in (section(harness) or "").replace("\\", "")


def test_github_away_only_delays_the_look_at_thumbs() -> None:
    harness = drafted()
    harness.world.faults = replace(harness.world.faults, rates=Rates(server_error=1.0))
    thumb_and_wait = 3 * Limits().thumbs
    (comment,) = [one for one in harness.own_comments("WAZAA#29") if PROPOSAL in one.body]
    harness.act(acts.React("anna", comment.id, "+1"))
    harness.wait(thumb_and_wait)
    assert section(harness) is None
    harness.world.faults = replace(harness.world.faults, rates=Rates())
    harness.wait(20 * Limits().thumbs)
    harness.flow()
    assert section(harness) is not None


@pytest.mark.parametrize("step", [1, 2], ids=["the next one leads", "the same one leads"])
def test_a_draft_whose_facts_are_erased_ends_and_says_so(step: int) -> None:
    harness = planned(Course(drafting=60_000, commit=2_000))
    harness.say("anna", "WAZAA#29", DOCS)
    while not any(draft.steps for draft in OPEN_DRAFTS.of(harness.state).values()):
        assert harness.step()
    ((name, draft),) = OPEN_DRAFTS.of(harness.state).items()
    ((_, brief),) = draft.steps
    if step == 1:
        harness.die()
    harness.propose(Erased((brief,), "the operator"), f"crew:{name}:erased")
    harness.flow()

    assert ended(harness) == [Ending.FAILED]
    assert "the issues it was based on no longer exist" in harness.said("WAZAA#29")[-1]
