"""Which unlinked items a comparison of plan and work gives to its crew, and how the draft shows them."""

import pytest

from bot.basics.vocabulary import DAY, HOUR, IssueRef, RepoName
from bot.crews.prompt_data import render_data_block
from bot.features.plans.drafts.writers import theory_runner
from bot.features.plans.suggestions import candidate_authors
from bot.lab.sandbox import acts
from tests.features.plans.drafts.approved_text_harness import find_proposal_comment
from tests.features.plans.drafts.drafts_harness import DOCS, count_written_drafts, read_theory_section
from tests.features.plans.drafts.sections import strip_markup
from tests.features.plans.drafts.unlinked_work_harness import (
    ISSUE,
    PLAN,
    PULL,
    TASKS,
    ask_for_draft,
    list_candidates,
    open_pull,
    say,
    start_with_unlinked_work,
)
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow

WAZAA = RepoName("gerivdb", "WAZAA")


def test_draft_lists_the_found_items_unfolded_with_their_passages_and_says_what_was_searched():
    proposal = ask_for_draft(start_with_unlinked_work())

    unfolded = strip_markup(proposal.partition("<details>")[0])
    assert f"- 🔗 {PULL} “Send invoices by mail as PDF” (merged) as implementing this issue, for “Send" in unfolded
    assert f"- 🔗 {ISSUE} “Store the gift cards” (open) as a sub-issue, for “Store gift cards”" in unfolded
    assert "With the approval of this section, these count as work of this issue" in unfolded
    assert "a deleted 🔗 line links nothing" in proposal
    assert "- “Print a logo”\n\nSearched 9 issues and pull requests in 6 repositories" in unfolded


@pytest.mark.guard
def test_outsiders_item_is_a_candidate_only_once_it_is_merged():
    harness = start_with_unlinked_work()
    issue = harness.create_issue("stranger", "WAZAA", "Print a logo")
    readers_issue = harness.create_issue("rita", "WAZAA", "Print a logo, please")
    still_open = open_pull(harness, "stranger", "WAZAA", "Print the logo")
    merged = open_pull(harness, "stranger", "WAZAA", "Print our own logo", merged=True)

    say(harness, f"Is {issue} spam?")

    ask_for_draft(harness)

    names = {work.ref for work in harness.jobs[-1].brief.work}
    assert {merged, "WAZAA#31"} <= names
    assert names.isdisjoint((issue, readers_issue, still_open))


@pytest.mark.guard
def test_author_whose_rights_were_not_looked_up_counts_as_an_outsider(monkeypatch):
    monkeypatch.setattr(candidate_authors, "MAX_RIGHTS_LOOKUPS", 0)
    harness = start_with_unlinked_work()

    ask_for_draft(harness)

    assert list_candidates(harness) == [PULL]


@pytest.mark.guard
def test_section_that_updates_itself_sends_no_unlinked_item_to_the_model():
    harness = start_with_unlinked_work()
    ask_for_draft(harness, f"{DOCS} --auto-update")
    say(harness, "/ecos approve")

    harness.create_issue("anna", "WAZAA", "Print a logo")
    say(harness, "Compare DevTools#162.")
    part = harness.create_issue("anna", "WAZAA", "Choose the paper", "Part of #29")
    harness.wait(HOUR // 6).run_until_idle()

    update = harness.jobs[-1]
    assert update.automatic
    assert {work.ref for work in update.brief.work} == {ISSUE, PULL, part}
    assert "🔗" not in read_theory_section(harness)
    assert "Each voucher keeps its balance" in read_theory_section(harness)


def test_candidates_begin_with_the_plans_matches_and_what_it_and_its_work_mention(monkeypatch):
    monkeypatch.setattr(theory_runner, "MAX_CANDIDATES", 4)
    harness = start_with_unlinked_work()
    harness.create_issue("anna", "WAZAA", "Print the logs")
    harness.create_issue("anna", "WAZAA", "Choose the paper", "Part of #29\n\nSee DevTools#162.")
    say(harness, "Compare Extension#1.")

    ask_for_draft(harness)

    assert list_candidates(harness) == [ISSUE, PULL, "Extension#1", "DevTools#162"]


def test_own_work_parents_blockers_and_dropped_items_are_no_candidates():
    harness = start_with_unlinked_work()
    part = harness.create_issue("anna", "WAZAA", "Choose the paper", "Part of #29")
    parts_pull = open_pull(harness, "anna", "WAZAA", "Take thick paper", f"Closes {part}")
    dropped = open_pull(harness, "anna", "WAZAA", "Print a logo in gold")
    harness.act(acts.CloseIssue("anna", WAZAA, parse_issue_name(dropped).number))
    by_title = open_pull(harness, "anna", "WAZAA", "Fold the paper (#29)")
    say(harness, "/ecos part of ECOYSTEM#236\n/ecos blocked by DevTools#162")

    ask_for_draft(harness)

    candidates = set(list_candidates(harness))
    assert {by_title, ISSUE} <= candidates
    assert candidates.isdisjoint((PLAN, part, parts_pull, dropped, "ECOYSTEM#236", "DevTools#162"))


@pytest.mark.parametrize("removal", ["unlink", "undo link", "on GitHub"])
def test_item_that_a_person_has_unlinked_is_not_proposed_again(removal):
    harness = start_with_unlinked_work()
    if removal == "on GitHub":
        for act in (acts.AddSubIssue, acts.RemoveSubIssue):
            harness.act(act("anna", RepoName("gerivdb", "FLUENCE"), 21, IssueRef(WAZAA, 29)))
            harness.run_until_idle().wait(2_000)
    else:
        say(harness, f"/ecos part of {PLAN}", ISSUE)
        say(harness, f"/ecos {removal} {PLAN}", ISSUE)

    proposal = ask_for_draft(harness)

    assert ISSUE not in strip_markup(proposal)
    assert f"🔗 {PULL}" in strip_markup(proposal)
    assert "Left out 1 that somebody has unlinked." in proposal


def test_former_blocker_is_still_a_candidate():
    harness = start_with_unlinked_work()
    say(harness, f"/ecos blocked by {ISSUE}")
    say(harness, f"/ecos unlink {ISSUE}")

    assert f"🔗 {ISSUE}" in strip_markup(ask_for_draft(harness))


def test_change_of_an_item_that_was_found_in_vain_leaves_the_draft_and_the_section_alone():
    harness = start_with_unlinked_work()
    say(harness, f"/ecos part of {PLAN}", ISSUE)
    say(harness, f"/ecos implements {PLAN}", PULL)
    ask_for_draft(harness, f"{DOCS} --auto-update")
    assert "WAZAA#31" in list_candidates(harness)

    harness.act(acts.CloseIssue("anna", WAZAA, 31))
    assert "Approved" in say(harness, "/ecos approve")
    harness.act(acts.DeleteRepository("anna", RepoName("gerivdb", "Extension")))
    harness.wait(HOUR).run_until_idle()

    assert count_written_drafts(harness) == 1
    assert "Each voucher keeps its balance" in read_theory_section(harness)


def test_without_a_model_a_line_gets_one_similar_item_whose_command_links_it():
    harness = start_with_unlinked_work(has_model=False)
    harness.create_issue("anna", "WAZAA", "Send late invoices by post")

    proposal = strip_markup(ask_for_draft(harness))
    say(harness, "/ecos approve")

    command = f"/ecos link {PULL} implements {PLAN}"
    assert f"mail”\n  - Perhaps {PULL} “Send invoices by mail as PDF” (merged). To link it: `{command}`\n- " in proposal
    assert "- “Print a logo”\n\n" in proposal
    assert harness.list_links() == set()
    say(harness, command)
    assert harness.list_links() == {(PULL, "implements", PLAN)}


def tick(harness, proposal, title):
    """Tick the box of the offered item that has ``title``."""
    (row,) = (row for row in proposal.splitlines() if row.startswith("- [ ]") and title in row)
    comment = find_proposal_comment(harness)
    harness.edit_comment("anna", comment.id, comment.body.replace(row, row.replace("[ ]", "[x]")))
    harness.run_until_idle().wait(2_000)


def test_without_a_model_the_approval_links_only_the_ticked_items_and_keeps_no_list():
    harness = start_with_unlinked_work(has_model=False)
    other = harness.create_issue("anna", "WAZAA", "Mail the cards")
    proposal = ask_for_draft(harness, f"{DOCS} --auto-update")
    assert [row.split()[4] for row in strip_markup(proposal).splitlines() if row.startswith("- [ ] 🔗")] == [
        PULL,
        ISSUE,
        other,
    ]

    tick(harness, proposal, "Store the gift cards")
    say(harness, "/ecos approve")

    assert harness.list_links() == {(ISSUE, "part-of", PLAN)}
    section = strip_markup(read_theory_section(harness))
    assert "Likely work" not in section
    assert other not in section
    assert f"Perhaps {ISSUE}" not in section


def test_without_a_model_a_line_with_a_good_candidate_is_no_gap_in_the_draft_or_its_update():
    harness = start_with_unlinked_work(has_model=False)
    line = "Support finds a customer's order history without asking a developer"
    harness.edit_body("anna", PLAN, f"## Tasks\n- [ ] {line}\n- [ ] Print a logo\n")
    pull = open_pull(harness, "anna", "WAZAA", "feat(admin): searchable order history table with paging", merged=True)
    gaps = "**No work identified**\n\n- “Print a logo”\n\n"

    proposal = strip_markup(ask_for_draft(harness, f"{DOCS} --auto-update"))
    assert gaps in proposal
    assert f"Perhaps {pull}" in proposal

    say(harness, "/ecos approve")
    part = harness.create_issue("anna", "WAZAA", "Choose the paper", "Part of #29")
    harness.wait(HOUR // 6).run_until_idle()

    section = strip_markup(read_theory_section(harness))
    assert part in section
    assert gaps in section
    assert "**To check: unlinked work has similar words**\n\n- “Support finds" in section


def test_without_a_model_a_deleted_candidate_leaves_a_gap():
    harness = start_with_unlinked_work(has_model=False)
    ask_for_draft(harness)
    comment = find_proposal_comment(harness)
    kept_lines = [line for line in comment.body.splitlines() if not line.startswith("- [ ] 🔗 [FLUENCE")]
    harness.edit_comment("anna", comment.id, "\n".join(kept_lines))
    harness.run_until_idle().wait(2_000)

    say(harness, "/ecos approve")

    section = strip_markup(read_theory_section(harness))
    assert "**No work identified**\n\n- “Store gift cards”\n- “Print a logo”" in section
    assert f"Perhaps {PULL}" in section
    assert harness.list_links() == set()


def test_without_a_model_a_plan_in_prose_gets_likely_work_to_tick():
    harness = start_with_unlinked_work(has_model=False)
    harness.edit_body("anna", PLAN, "Customers should get their invoices by mail, and nobody should print them.")

    tick(harness, ask_for_draft(harness), "Send invoices by mail as PDF")
    say(harness, "/ecos approve")

    assert harness.list_links() == {(PULL, "implements", PLAN)}


@pytest.mark.parametrize("citation", ["(see #31)", "like in #31", "(voir #31)", "(cf. WAZAA#31)"])
def test_item_that_a_line_only_cites_is_no_disagreement_and_no_unplanned_work(citation):
    harness = start_with_unlinked_work(has_model=False)
    harness.edit_body("anna", PLAN, f"## Tasks\n- [x] Do a chore {citation}\n- [x] #32 Send invoices {citation}\n")

    proposal = strip_markup(ask_for_draft(harness))

    assert f"“Do a chore {citation}” (ticked)" in proposal
    assert "1 line of the plan names its issue and agrees" in proposal
    assert "still open." not in proposal.replace("0 still open.", "")


@pytest.mark.parametrize(
    ("policy", "language"),
    [({}, "that of the theory"), ({"language": "en"}, "English"), ({"language": "fr"}, "French")],
)
def test_model_writes_in_the_plans_language_unless_one_is_set(policy, language):
    harness = start_with_unlinked_work(**policy)
    harness.edit_body("anna", PLAN, TASKS.replace("Print a logo", "Imprimer un logo"))

    ask_for_draft(harness)

    assert f'"language":"{language}"' in render_data_block(harness.jobs[-1].brief)


def list_offered_items(proposal):
    return [row.split()[4] for row in strip_markup(proposal).splitlines() if row.startswith("- [ ] 🔗")]


def test_without_a_model_an_item_is_offered_only_with_evidence():
    harness = start_with_unlinked_work(has_model=False)
    harness.wait(30 * DAY)
    by_chance = harness.create_issue("tom", "WAZAA", "Rotate the keys", "They store a logo, and mail the staff.")
    off_topic = harness.create_issue("tom", "WAZAA", "Log in by a token", "It is in the store, and comes by mail.")
    on_topic = harness.create_issue("tom", "WAZAA", "Crash in the backup job when old gift cards expire at midnight")
    say(harness, f"Compare {off_topic} and {on_topic}.")

    offered = list_offered_items(ask_for_draft(harness))

    assert {by_chance, off_topic} < set(list_candidates(harness))
    assert offered == [PULL, ISSUE, on_topic]


def test_without_a_model_a_closed_plan_is_offered_what_matches_it():
    harness = start_with_unlinked_work(has_model=False)
    harness.edit_body("anna", PLAN, "We send invoices by mail as PDF.")
    harness.act(acts.CloseIssue("anna", WAZAA, 29))

    assert list_offered_items(ask_for_draft(harness.run_until_idle())) == [PULL]


def test_without_a_model_linked_work_is_not_offered_too():
    harness = start_with_unlinked_work(has_model=False)
    by_title = open_pull(harness, "anna", "WAZAA", "Send late invoices by post (#29)", merged=True)

    assert strip_markup(ask_for_draft(harness)).count(by_title) == 1


@pytest.mark.parametrize(
    "aside",
    [
        "## Related existing issues\n\n| Issue | Verdict |\n|---|---|\n| **{}** store old gift cards | independent |",
        "## Issues liées\n- {} : store old gift cards",
        "**Related:** {}",
    ],
)
def test_without_a_model_an_item_that_the_plan_lists_as_related_is_not_offered(aside):
    harness = start_with_unlinked_work(has_model=False)
    harness.edit_body("anna", PLAN, f"We learn from {ISSUE}.\n\n{TASKS}\n{aside.format(ISSUE)}\n")

    proposal = ask_for_draft(harness)

    assert list_offered_items(proposal) == [PULL]
    assert "Perhaps [FLUENCE" not in proposal


def test_without_a_model_a_mention_offers_neither_earlier_work_nor_that_of_another_plan():
    harness = start_with_unlinked_work(has_model=False)
    title = "Crash in the nightly {} job when old paper bags tear at midnight"
    earlier = harness.create_issue("tom", "WAZAA", title.format("backup"))
    harness.act(acts.CloseIssue("anna", WAZAA, parse_issue_name(earlier).number))
    harness.wait(30 * DAY)
    plan = harness.create_issue("anna", "WAZAA", "Packing", "- [ ] Order paper bags from a local shop\n")
    harness.wait(30 * DAY)
    other_plan = harness.create_issue("tom", "WAZAA", "Stability")
    others = harness.create_issue("tom", "WAZAA", title.format("export"), f"Part of {other_plan}")
    free = harness.create_issue("tom", "WAZAA", title.format("import"))
    say(harness, f"Compare {earlier}, {others} and {free}.", plan)

    proposal = say(harness, DOCS, plan)

    assert list_offered_items(proposal) == [free]


def test_without_a_model_an_offered_item_without_a_line_says_how_it_was_found():
    harness = start_with_unlinked_work(has_model=False)
    harness.edit_body("anna", PLAN, "We send invoices by mail as PDF.")

    assert "(merged) as implementing this issue, found by its words\n" in ask_for_draft(harness)


def test_without_a_model_a_task_is_no_gap_while_an_offered_item_has_its_words():
    harness = start_with_unlinked_work(has_model=False)
    harness.edit_body("anna", PLAN, "Each user gets sensible defaults and vi keys.\n\n- [ ] tmux module\n")
    issue = harness.create_issue("anna", "WAZAA", "tmux: sensible defaults and vi keys", "A module for the home.")

    proposal = strip_markup(ask_for_draft(harness))

    assert f"- “tmux module”\n  - Perhaps {issue}" in proposal
    assert "No work identified" not in proposal


def test_draft_names_a_matching_item_of_an_outsider_by_its_number_alone_with_a_command_that_links_it():
    harness = start_with_unlinked_work(has_model=False)
    issue = harness.create_issue("stranger", "WAZAA", "Print a gold logo")
    number = f"#{parse_issue_name(issue).number}"

    proposal = ask_for_draft(harness)

    command = f"/ecos link {number} as implemented-by"
    assert f"Left out 1 matching item of an outsider: `{number}`. To count one as work: `{command}`" in proposal
    assert "gold" not in proposal
    say(harness, command)
    assert harness.list_links() == {(issue, "implements", PLAN)}


def test_ticked_item_is_the_work_of_its_task_also_if_the_text_was_edited():
    harness = start_with_unlinked_work(has_model=False)
    tick(harness, ask_for_draft(harness), "Send invoices by mail as PDF")
    comment = find_proposal_comment(harness)
    harness.edit_comment("anna", comment.id, comment.body.replace("No work identified", "Still to file"))
    harness.run_until_idle().wait(2_000)

    say(harness, "/ecos approve")

    assert "1 of 3 done" in "".join(harness.wait(HOUR).run_until_idle().list_roll_up_texts(PLAN))
    assert harness.list_links() == {(PULL, "implements", PLAN)}


def test_without_a_model_a_pull_request_for_an_issue_of_the_plan_is_the_work_of_no_other_task():
    harness = start_with_unlinked_work(has_model=False)
    pull = open_pull(harness, "anna", "WAZAA", "Print a logo on vouchers")
    say(harness, f"/ecos part of {PLAN}", ISSUE)
    say(harness, f"/ecos implements {PLAN}\n/ecos implements {ISSUE}", pull)

    assert pull not in strip_markup(ask_for_draft(harness))


def test_without_a_model_an_item_that_only_cites_the_plans_work_is_not_offered():
    harness = start_with_unlinked_work(has_model=False)
    part = harness.create_issue("anna", "WAZAA", "Choose the paper", "Part of #29")
    harness.wait(30 * DAY)
    title = "Crash in the nightly {} job when old gift cards expire at midnight"
    citing = harness.create_issue("tom", "WAZAA", title.format("backup"), f"Compare {part}.")
    named = harness.create_issue("tom", "WAZAA", title.format("export"))
    say(harness, f"Compare {named}.", part)

    offered = list_offered_items(ask_for_draft(harness))

    assert named in offered
    assert citing not in offered
    assert citing in list_candidates(harness)


def test_summary_does_not_say_that_words_found_the_work_which_a_person_confirmed_for_a_task():
    harness = start_with_unlinked_work(has_model=False).wait(HOUR)
    say(harness, f"/ecos confirm {PULL}")

    summary = strip_markup(say(harness, "/ecos docs --summary"))

    assert PULL in summary
    assert "“Send invoices by mail”" in summary
    assert "found by its words" not in summary
