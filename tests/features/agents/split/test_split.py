"""`/ecos split` from the command to the filed issues, and how a split is undone."""

import re
from copy import replace

import pytest

from bot.basics.vocabulary import Duration, FactId, Language, Permission, RepoName, Visibility
from bot.crews.port import Finished
from bot.crews.split_draft import LeftOut, SplitDraft
from bot.features.agents.claims.barriers import find_policy_barrier, list_agent_issues
from bot.features.agents.split.line_tracking import match_moved_lines
from bot.features.agents.split_drafts import comment
from bot.features.agents.split_drafts.facts import SPLITS
from bot.lab.sandbox import acts, faults
from bot.orchestrator.runtime.limits import ReplicaLimits
from bot.record.draft import CrewFault, DraftAuthorKind
from bot.state.feature_tables.approvals import MIN_TIME_FROM_EDIT_TO_APPROVAL, find_current_approval
from bot.work.plan import compute_progress
from bot.work.reasons import WorkStatus
from bot.work.status import build_work_for_readers
from tests.features.agents.split.split_harness import (
    BODY,
    FIRST,
    HERE,
    PLAN,
    WAZAA,
    SplitHarness,
    long,
    start_with_crew_answer,
    start_with_split_proposal,
)
from tests.features.upkeep.polling.harness import PollingHarness
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow


@pytest.mark.guard
def test_split_proposal_is_unaffected_by_a_transient_failure_to_read_the_authors_permission() -> None:
    world = SplitHarness()
    plan = world.create_issue("anna", "WAZAA", "Speed", "- [ ] Load tests")
    world.run_until_idle()
    failing = faults.Rule(faults.ErrorStatus(502), "GET", "/anna/permission", times=2)
    world.world.faults = faults.FaultSchedule(rules=(failing,))

    world.comment("tom", plan, "/ecos split")
    world.wait(Duration(10_000)).run_until_idle()

    proposal = world.list_reply_texts(plan)[-1]
    assert "N1 `Load tests`" in proposal
    assert "approve-text" not in proposal


def test_split_proposes_no_issue_for_a_line_that_references_an_unlinked_issue() -> None:
    world = SplitHarness()
    world.edit_body("anna", HERE, "- [ ] DevTools#162\n- [ ] Load tests\n")
    assert "Link removed" in world.tell("/ecos unlink DevTools#162")

    proposal = world.tell("/ecos split")

    assert re.findall(r"- \[.\] N\d (.*)", proposal) == ["`Load tests`"]


def test_filed_issues_keep_their_label_if_its_webhook_comes_before_that_of_their_opening(monkeypatch) -> None:
    world = start_with_split_proposal()
    deliver = world.receive
    openings = []

    def hold_back_openings(webhook):
        is_opening = (webhook.event, webhook.action) == ("issues", "opened")
        (openings.append if is_opening else deliver)(webhook)

    monkeypatch.setattr(world, "receive", hold_back_openings)
    world.comment("anna", HERE, "/ecos approve")
    world.wait(Duration(20_000))
    assert openings
    monkeypatch.undo()
    for webhook in openings:
        deliver(webhook)
    world.run_until_idle()

    assert {issue.at for issue in world.filed()} <= set(list_agent_issues(world.state))


def test_split_without_a_model_files_one_linked_issue_per_open_line() -> None:
    world = start_with_split_proposal()
    text = world.list_reply_texts(HERE)[-1]
    assert "No model was used: ecos proposes one issue for each open task" in text
    assert "- [x] N1 `Load tests by anna`\n- [x] N2 `Latency report" in text
    assert "```mermaid" in text
    assert (world.filed(), world.counts()) == ([], (5, 4))

    world.change(
        ("N3 `Alerts on slow agents`", "N3 `Page on slow agents`"),
        ("WAZAA\nskills:\nneeds:\nlines: 6", "flu\nskills: Rust\nneeds: N1, N2\nlines: 6"),
        ("[x] N1", "[ ] N1"),
    )
    report = world.tell("/ecos approve")

    assert [(world.format_issue_name(issue.at), issue.title) for issue in world.filed()] == [
        ("WAZAA#32", "Latency report (requires FLUENCE#20)"),
        ("FLUENCE#21", "Page on slow agents"),
    ]
    assert "It does not wait for N1, which was not ticked." in report
    assert {
        ("WAZAA#32", "part-of", HERE),
        ("FLUENCE#21", "part-of", HERE),
        ("WAZAA#32", "depends-on", "FLUENCE#20"),
        ("FLUENCE#21", "depends-on", "WAZAA#32"),
    } <= world.list_links()
    new = world.get_item_id("FLUENCE#21")
    assert {"skill:rust", "agent-ready", "blocked"} == {*world.list_labels("FLUENCE#21")}
    assert find_current_approval(new, world.state) is not None
    assert find_policy_barrier(new, world.state) is None
    assert build_work_for_readers(world.state, None).get_status(new) is WorkStatus.BLOCKED
    assert world.counts() == (3, 2)
    assert "Alerts on slow agents" not in world.list_roll_up_texts(HERE)[0]
    assert "comes from draft" in world.tell("/ecos why", where="FLUENCE#21")

    world.edit_body("anna", HERE, "News.\n\n" + PLAN.replace("Alerts on", "Loud alerts on"))
    again = comment.parse_split_draft(world.tell("/ecos split"))
    assert [issue.title for issue in again.issues] == ["Load tests by anna"]
    world.tell("/ecos approve")
    assert "Nothing to propose" in world.tell("/ecos split")
    assert world.counts() == (4, 1)


def test_undo_split_closes_untouched_issues_and_their_lines_can_be_split_again() -> None:
    world = start_with_split_proposal("".join(f"- [ ] Task {name}\n" for name in "abcde"))
    world.react("anna", world.proposal().id, "+1")
    world.wait(2 * ReplicaLimits().thumbs)
    world.run_until_idle()
    world.comment("rita", "WAZAA#32", "I have a question.")
    world.edit_body("anna", "WAZAA#33", f"{world.get_body('WAZAA#33')}\nMore.")
    world.comment("anna", "WAZAA#34", "/ecos claim")
    world.comment("renobot", "WAZAA#35", "Welcome!")
    assert "needs write access" in world.tell("/ecos undo split", by="tom")

    report = world.tell("/ecos undo")

    assert [issue.open for issue in world.filed()] == [True, True, True, False, False]
    assert (report.count("stays"), report.count("is closed as not planned")) == (3, 2)
    assert world.counts() == (3, 2)
    again = comment.parse_split_draft(world.tell("/ecos split"))
    assert [issue.title for issue in again.issues] == ["Task d", "Task e"]


def test_undo_split_keeps_issues_that_were_labelled_reopened_or_linked() -> None:
    world = start_with_split_proposal("".join(f"- [ ] Task {name}\n" for name in "abcde"))
    world.change(("skills:\nneeds:\nlines: 5", "skills: Go\nneeds: N4\nlines: 5"))
    world.tell("/ecos approve")
    world.act(acts.AddLabel("anna", WAZAA, 32, "urgent"))
    world.act(acts.CloseIssue("anna", WAZAA, 33))
    world.act(acts.ReopenIssue("anna", WAZAA, 33))
    world.tell("/ecos link WAZAA#34 as depends-on", where="FLUENCE#20")

    world.tell("/ecos undo split")

    assert [issue.open for issue in world.filed()] == [True, True, True, False, False]


def test_undo_split_keeps_issues_that_were_renamed_or_assigned_unknown_to_ecos() -> None:
    world = start_with_split_proposal()
    world.tell("/ecos approve")
    world.act(acts.EditIssue("anna", WAZAA, 32, title="Load tests at night"))
    world.act(acts.Assign("anna", WAZAA, 33, "anna"))
    assert world.world.due_webhooks(world.now), "these webhooks are lost"

    world.tell("/ecos undo split")

    assert [issue.open for issue in world.filed()] == [True, True, False]


@long
def test_docs_lines_adds_the_numbers_of_filed_issues_to_the_plan() -> None:
    world = start_with_split_proposal()
    for command in ("approve", "docs --lines", "approve"):
        world.tell(f"/ecos {command}")

    assert "- [ ] Alerts on slow agents (#34)\n" in world.get_body(HERE)
    assert world.counts() == (4, 1)


@long
@pytest.mark.parametrize(
    ("old", "new", "reply"),
    [
        ("repository: WAZAA", "repository: Nowhere", "N1, `Nowhere`: Its repository must be"),
        ("repository: WAZAA", "repository: Vault", "N1, `Vault`: Its repository must be"),
        ("needs:\n", "needs: N1\n", "N1: Its dependencies form a cycle"),
        ("needs:\n", "needs: WAZAA#999\n", "N1, `WAZAA#999`: That is neither a key"),
        ("needs:\n", "needs: N2, #30, N9\n", ":\n\n- N1, `N9`: That is neither a key"),
        ("Do this line", "See WAZAA#999. Do this line", "N1: It needs or cites something unknown"),
        ("needs:\n", "neds: N2\n", "N1, `neds: N2`: That field is unknown"),
        ("Do this line", "```\ncode\n```\nDo this line", "N1: I cannot read it"),
        ("Do this line", "Ask @rita. Do this line", "N1: It would notify somebody"),
        ("lines: 4", "lines: 1", "N1, `1`: Its lines must be"),
        ("- [x] N1", "- [x] One more\n- [x] N1", "A ticked line must begin with a key"),
    ],
)
def test_invalid_edit_of_a_split_proposal_files_nothing_until_corrected(old: str, new: str, reply: str) -> None:
    world = start_with_split_proposal()
    world.change((old, new))
    assert reply in world.tell("/ecos approve")
    assert not world.filed()

    world.change((new, old))
    world.tell("/ecos approve")
    assert len(world.filed()) == 3


def test_split_approver_must_have_seen_the_last_edit_and_needs_write_access_to_each_repository() -> None:
    world = start_with_split_proposal()
    world.act(acts.SetRole("anna", WAZAA, "tom", Permission.WRITE))
    world.change(("repository: WAZAA", "repository: FLUENCE"))
    reply = world.tell("/ecos approve", by="tom")
    assert "N1: You may not write in its repository" in reply
    assert "Somebody else edited it" in reply

    world.wait(MIN_TIME_FROM_EDIT_TO_APPROVAL)
    world.change(("[x] N1", "[ ] N1"), by="tom")
    world.tell("/ecos approve", by="tom")
    assert [issue.at.repo for issue in world.filed()] == [world.get_item_id(HERE).repo] * 2


def test_split_files_nothing_for_a_changed_plan_a_prose_plan_or_a_pull_request() -> None:
    world = start_with_split_proposal()
    world.edit_body("anna", HERE, "Only prose.")
    assert "the plan has changed" in world.tell("/ecos approve")
    assert "Do all that the plan asks for" in world.tell("/ecos split")
    assert "Only an open issue" in world.tell("/ecos split WAZAA#30")
    assert not world.filed()


def test_split_requested_in_the_approving_comment_proposes_no_duplicates() -> None:
    world = start_with_split_proposal()

    assert "Nothing to propose" in world.tell("/ecos approve\n/ecos split")
    assert len(world.filed()) == 3


@long
def test_split_files_lines_that_reference_unknown_issues() -> None:
    lines = ["Support PKCS#11", "Fix the crash, see rust-lang/rust#123", "Retry (see #999)"]
    world = start_with_split_proposal("".join(f"- [ ] {line}\n" for line in lines))
    world.tell("/ecos approve")

    assert [issue.title for issue in world.filed()] == lines


@long
def test_line_similar_to_a_linked_issue_is_proposed_unticked() -> None:
    world = SplitHarness()
    world.comment("anna", "FLUENCE#20", f"Part of {HERE}")
    world.edit_body("anna", HERE, "- [ ] Design the network protocols\n- [ ] Write a manual")

    text = world.tell("/ecos split")

    assert "- [x] N1 `Write a manual`\n- [ ] N2 `Design the network protocols`" in text
    assert "has similar words" in text


@long
def test_issue_is_not_filed_when_github_refuses_to_create_its_blocker() -> None:
    world = start_with_split_proposal()
    world.change(("repository: WAZAA", "repository: FLUENCE"), ("needs: FLUENCE#20", "needs: N1"))
    world.wait(Duration(2_000))
    world.comment("anna", HERE, "/ecos approve")
    assert any(world.step() and SPLITS.of(world.state) for _ in range(10_000))

    world.act(acts.ArchiveRepository("anna", RepoName("gerivdb", "FLUENCE")))
    report = world.run_until_idle().list_reply_texts(HERE)[-1]

    assert [issue.title for issue in world.filed()] == ["Alerts on slow agents"]
    assert "N1 was **not filed**: GitHub refused" in report
    assert "N2 was **not filed**: an issue that it needs" in report


@long
def test_split_can_be_edited_filed_and_undone_when_polling_with_a_user_token() -> None:
    laptop = PollingHarness("anna")

    def say(text: str) -> None:
        laptop.comment("anna", HERE, text)
        laptop.catch_up().catch_up()

    laptop.edit_body("anna", HERE, PLAN)
    say("/ecos split")
    (proposal,) = (comment for comment in laptop.list_own_comments(HERE) if "Proposed issues" in comment.body)
    edited = proposal.body.replace("[x] N1", "[ ] N1").replace("needs: FLUENCE#20", "needs: N3")
    laptop.edit_comment("anna", proposal.id, edited)
    laptop.wait(Duration(2_000))
    say("/ecos approve")

    first, second = laptop.get_item_id("WAZAA#32"), laptop.get_item_id("WAZAA#33")
    work = build_work_for_readers(laptop.state, None)
    assert (work.get_status(first), work.get_status(second)) == (WorkStatus.READY, WorkStatus.BLOCKED)
    assert find_current_approval(first, laptop.state)
    assert [laptop.state.items[issue].author.bot for issue in (first, second)] == [True, True]
    assert len(compute_progress(laptop.get_item_id(HERE), work).tasks_without_issue) == 2

    laptop.comment("anna", "WAZAA#32", "I take this.")
    say("/ecos undo split")
    assert [laptop.world.store.issues[issue].open for issue in (first, second)] == [True, False]


@pytest.mark.guard
def test_plan_written_by_an_outsider_is_not_sent_to_a_model() -> None:
    world = SplitHarness()
    plan = world.create_issue("stranger", "WAZAA", "Ideas", "- [ ] Send the keys away")

    text = world.tell("/ecos split", where=plan)

    assert "no model may read this plan" in text
    assert not world.jobs


@long
def test_split_is_proposed_validated_filed_and_undone_in_french() -> None:
    world = SplitHarness()
    world.act(acts.WriteFile("anna", WAZAA, ".github/ecos.yml", "language: fr"))
    world.run_until_idle().edit_body("anna", HERE, PLAN)
    assert "dépôt: WAZAA" in world.tell("/ecos split")
    world.change(("dépend de:\n", "dépend de: N1\n"))
    assert "N1 : Ses dépendances forment un cycle" in world.tell("/ecos approve")
    world.change(("dépend de: N1", "dépend de: N3"))
    assert "N3 est créée" in world.tell("/ecos approve")
    assert "Fait partie de" in world.get_body("WAZAA#32")
    assert "est fermée comme non prévue" in world.tell("/ecos undo")


def approving(course: SimulationSettings) -> tuple[SplitHarness, int]:
    """With the number of effects before the approval."""
    world = SplitHarness(course)
    world.edit_body("anna", HERE, PLAN)
    world.tell("/ecos split")
    world.change(("needs: FLUENCE#20", "needs: N1"))
    before = len(world.effects)
    world.tell("/ecos approve")
    return world, before


@long
def test_split_files_each_issue_once_with_its_links_despite_crashes() -> None:
    calm, before = approving(SimulationSettings())
    for at in range(before, len(calm.effects), 2):
        world, _ = approving(SimulationSettings(crashes=frozenset({at, at + 5})))

        assert world.crashes
        assert [issue.title for issue in world.filed()] == [issue.title for issue in calm.filed()]
        assert world.list_links() == calm.list_links()
        assert sum("is filed as" in reply for reply in world.list_reply_texts(HERE)) == 1
        assert all(find_current_approval(issue.at, world.state) for issue in world.filed())


def comment_while_github_fails(world: SplitHarness, method: str, path: str, *texts: str) -> None:
    """Post ``texts`` ten seconds apart, while GitHub fails each request with ``method`` to ``path``."""
    failing = faults.Rule(faults.ErrorStatus(502), method, path, times=10_000)
    world.world.faults = faults.FaultSchedule(rules=(failing,))
    for text in texts:
        world.wait(Duration(10_000))
        world.comment("anna", HERE, text)
    world.wait(Duration(10_000))
    world.world.faults = faults.FaultSchedule()


def test_approving_a_split_while_the_last_one_is_being_filed_does_not_replace_it() -> None:
    world = start_with_split_proposal("- [ ] Task a\n- [ ] Task b\n")
    world.change(("[x] N2", "[ ] N2"))

    comment_while_github_fails(world, "POST", "/issues$", "/ecos approve", "/ecos split", "/ecos approve")
    assert not world.filed()

    world.wait(Duration(600_000)).run_until_idle()
    assert [issue.title for issue in world.filed()] == ["Task a"]
    world.tell("/ecos approve")
    assert [issue.title for issue in world.filed()] == ["Task a", "Task b"]


def test_approval_of_a_split_is_refused_while_the_last_one_is_being_undone() -> None:
    world = start_with_split_proposal("- [ ] Task a\n- [ ] Task b\n")
    world.change(("[x] N2", "[ ] N2"))
    world.tell("/ecos approve")
    world.tell("/ecos split")

    comment_while_github_fails(world, "PATCH", "/issues/32$", "/ecos undo split", "/ecos approve")

    assert "still being filed or undone" in world.list_reply_texts(HERE)[-1]
    assert [issue.title for issue in world.filed()] == ["Task a"]


@long
def test_undo_while_a_split_is_being_filed_leaves_no_issue_open() -> None:
    world = start_with_split_proposal()
    world.wait(Duration(2_000))
    world.comment("anna", HERE, "/ecos approve")
    assert any(world.step() and world.filed() for _ in range(10_000))

    world.comment("anna", HERE, "/ecos undo split")
    world.run_until_idle()

    assert not any(issue.open for issue in world.filed())
    assert world.counts() == (5, 4)


@long
def test_split_proposal_names_the_model_and_explains_omitted_issues_and_lines() -> None:
    wrong = replace(FIRST, key="N2", title="Ask @rita", lines=(FactId("T2"),))
    marker = replace(FIRST, key="N3", title="Keys", body=f"{BODY}\n\n```\n<!-- a -->\n```")
    proposal = SplitDraft((FIRST, wrong, marker), (LeftOut(FactId("T3"), "Too vague"),))
    world = start_with_crew_answer(Finished((), DraftAuthorKind.CREW, proposal=proposal, model="openai/small"))

    text = world.list_reply_texts(HERE)[-1]
    assert "Written by the model `openai/small`" in text
    assert "N2: It would notify somebody" in text
    assert "N3: It has HTML" in text
    assert "`Alerts on slow agents`. The model's reason: `Too vague`" in text
    assert "rita" not in text
    world.tell("/ecos approve")
    (new,) = world.filed()
    assert world.get_body(world.format_issue_name(new.at)).startswith(f"{BODY}\n\n---\nPart of gerivdb/{HERE}.")


@long
def test_no_issue_is_proposed_for_a_repository_with_issues_disabled():
    here = replace(FIRST, key="N2", title="Page somebody", repository="WAZAA")
    finished = Finished((), DraftAuthorKind.CREW, proposal=SplitDraft((FIRST, here), ()))
    world = SplitHarness(SimulationSettings(crew=lambda _: ((), finished)))
    store, repo = world.world.store, world.get_item_id("FLUENCE#20").repo
    turned_off = replace(store.repositories[repo], has_issues=False)
    world.world.store = replace(store, repositories=store.repositories.set(repo, turned_off))
    world.edit_body("anna", HERE, PLAN)

    proposal = comment.parse_split_draft(world.tell("/ecos split"))

    assert [issue.title for issue in proposal.issues] == ["Page somebody"]


@long
def test_dependency_stated_in_a_plan_line_is_linked_even_if_the_model_omits_it() -> None:
    proposal = SplitDraft((replace(FIRST, lines=(FactId("T2"),)),), ())
    world = start_with_crew_answer(Finished((), DraftAuthorKind.CREW, proposal=proposal))
    world.tell("/ecos approve")

    assert ("FLUENCE#21", "depends-on", "FLUENCE#20") in world.list_links()


@long
def test_split_of_an_outsiders_prose_plan_asks_for_text_approval() -> None:
    world = SplitHarness()
    plan = world.create_issue("stranger", "WAZAA", "A wish", "Sell gift cards.")

    assert "/ecos approve-text" in world.tell("/ecos split", where=plan)


def test_split_proposal_is_withdrawn_when_a_target_repository_becomes_private() -> None:
    world = start_with_crew_answer(Finished((), DraftAuthorKind.CREW, proposal=SplitDraft((FIRST,), ())))

    world.act(acts.ChangeVisibility("anna", RepoName("gerivdb", "FLUENCE"), Visibility.PRIVATE))

    assert not any("Measure load" in reply for reply in world.run_until_idle().list_reply_texts(HERE))


@long
@pytest.mark.parametrize(
    ("finished", "why"),
    [
        (Finished((), DraftAuthorKind.TEMPLATE, fault=CrewFault.LATE), "took too long"),
        (
            Finished((), DraftAuthorKind.CREW, proposal=SplitDraft((replace(FIRST, repository="x"),), ())),
            "no issue that can be filed",
        ),
    ],
)
def test_split_falls_back_to_one_issue_per_line_and_says_why_when_the_model_fails(finished: Finished, why: str) -> None:
    text = start_with_crew_answer(finished).list_reply_texts(HERE)[-1]

    assert "No model was used: ecos proposes one issue for each open task" in text
    assert why in text
    assert len(comment.parse_split_draft(text).issues) == 3


@pytest.mark.parametrize("language", Language)
def test_proposed_issue_round_trips_through_the_proposal_comment(language: Language) -> None:
    body = "Run:\n\n````sh\n### N2\n- [x] N3 no\n````\n\nneeds: nothing"
    issue = comment.WrittenIssue("N1", "`a` and ``b``", "api", ("c++",), ("N2", "web#3"), ("4",), body)
    row = comment.render_checklist_row(issue, ticked=True)
    block = comment.render_issue_block(issue, ["For: x"], language)
    text = f"{row}\n\n{block}"

    assert comment.parse_split_draft(text.replace("\n", "\r\n")) == comment.Read((issue,), frozenset(), ())


def test_plan_lines_are_tracked_when_moved_or_reworded_but_not_when_replaced() -> None:
    before = "- [ ] Load tests\n- [ ] Latency report\n- [ ] Alerts\n"
    after = "- [ ] Backups\n- [ ] Weekly latency report\n- [x] Load tests\n"
    starts = {before.index(word) for word in ("Load", "Latency", "Alerts")}

    assert dict(match_moved_lines(before, after, starts)) == {
        before.index("Load"): after.index("Load"),
        before.index("Latency"): after.index("Weekly"),
    }
