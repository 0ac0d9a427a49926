"""A gap that a person has approved is an open task of the plan, until a person gives it work or settles it."""

from copy import replace

import pytest

from bot.basics.vocabulary import HOUR, RepoName
from bot.crews.port import Finished
from bot.crews.split_draft import Passage, SplitDraft
from bot.lab.sandbox import acts
from bot.record.draft import DraftAuthorKind
from tests.features.agents.split.split_harness import FIRST
from tests.features.plans.drafts.approved_text_harness import find_proposal_comment
from tests.features.plans.drafts.drafts_harness import DOCS
from tests.features.plans.drafts.sections import strip_markup
from tests.features.plans.drafts.unlinked_work_harness import (
    ISSUE,
    PLAN,
    PULL,
    TASKS,
    ask_for_draft,
    say,
    start_with_unlinked_work,
)

pytestmark = pytest.mark.slow

DONE = "Send invoices by mail, every month."
GAP = "A customer can also hand a voucher on to a friend."
PROSE = f"{DONE}\n\n{GAP}\n"
GAP_ROW = f"- {GAP} *(gap)*"


def start_with_draft(command=DOCS, plan=PROSE):
    harness = start_with_unlinked_work()
    harness.course.crew.matches[1] = {"theory": "A customer can", "work": [], "missing": "Nothing transfers one."}
    harness.edit_body("anna", PLAN, plan)
    ask_for_draft(harness, command)
    return harness


def start_with_gap(command=DOCS, plan=PROSE):
    harness = start_with_draft(command, plan)
    say(harness, "/ecos approve")
    return harness


def read_roll_up(harness):
    return strip_markup(harness.wait(HOUR).run_until_idle().list_roll_up_texts(PLAN)[-1])


def edit_plan(harness, old, new):
    """Edit what people wrote in the plan, and leave its section."""
    body = harness.world.store.issues[harness.get_item_id(PLAN)].body
    assert old in body
    harness.edit_body("anna", PLAN, body.replace(old, new, 1))
    harness.run_until_idle()


def test_approved_gap_is_an_open_task_and_the_roll_up_says_how_to_settle_it():
    roll_up = read_roll_up(start_with_gap())

    assert "1 of 2 done" in roll_up
    assert GAP_ROW in roll_up
    assert "/ecos link ITEM as implemented-by" in roll_up
    assert "can be closed" not in roll_up


@pytest.mark.parametrize("command", [DOCS, f"{DOCS} --auto-update"])
def test_gap_survives_other_edits_a_rewording_and_updates_of_the_section(command):
    harness = start_with_gap(command)

    edit_plan(harness, DONE, f"We begin in spring.\n\n## Tasks\n- [x] Choose a printer\n\n## Aims\n\n{DONE}")
    assert GAP_ROW in read_roll_up(harness)
    edit_plan(harness, "## Tasks\n- [x] Choose a printer\n\n", "")
    edit_plan(harness, "to a friend", "to a relative")

    roll_up = read_roll_up(harness)
    assert "1 of 2 done" in roll_up
    assert GAP_ROW.replace("friend", "relative") in roll_up


@pytest.mark.parametrize(
    ("passage", "count"),
    [("", "1 of 1"), (f"~~{GAP}~~", "1 of 1"), (f"✅ {GAP}", "2 of 2"), (f"- [x] {GAP}", "2 of 2")],
)
def test_gap_is_settled_when_its_passage_is_deleted_struck_out_marked_or_ticked(passage, count):
    harness = start_with_gap()

    edit_plan(harness, GAP, passage)

    roll_up = read_roll_up(harness)
    assert f"{count} done" in roll_up
    assert "can be closed" in roll_up


def test_gap_opens_again_when_its_mark_is_removed():
    harness = start_with_gap()
    edit_plan(harness, GAP, f"{GAP} ✅")
    assert GAP not in read_roll_up(harness).partition("Done: ")[0]

    edit_plan(harness, " ✅", "")

    assert GAP_ROW in read_roll_up(harness)


def write_number_into_passage(harness):
    edit_plan(harness, GAP, f"{GAP} ({ISSUE})")


def quote_above_link_command(harness):
    say(harness, f"> {GAP} (gap)\n\n/ecos link {ISSUE} as implemented-by")


def quote_for_work_that_is_linked_already(harness):
    say(harness, f"/ecos link {ISSUE} as implemented-by")
    assert GAP_ROW in read_roll_up(harness)
    quote_above_link_command(harness)


def approve_draft_that_finds_work(harness):
    harness.course.crew.matches[1] = {"theory": "A customer can", "work": ["Store the gift cards"]}
    ask_for_draft(harness)
    say(harness, "/ecos approve")


@pytest.mark.parametrize(
    "give_work",
    [
        write_number_into_passage,
        quote_above_link_command,
        quote_for_work_that_is_linked_already,
        approve_draft_that_finds_work,
    ],
)
def test_gap_and_its_work_count_once_and_the_gap_opens_again_if_they_are_unlinked(give_work):
    harness = start_with_gap()

    give_work(harness)
    edit_plan(harness, DONE, f"We begin in spring.\n\n{DONE}")

    roll_up = read_roll_up(harness)
    assert "1 of 2 done · 1 ready · changed" in roll_up
    assert "(gap)" not in roll_up

    say(harness, f"/ecos unlink {PLAN}", ISSUE)
    say(harness, f"/ecos unlink {ISSUE}")

    assert "1 of 2 done · 1 not filed yet" in read_roll_up(harness)


def test_sub_issue_with_the_words_of_a_gap_is_its_work():
    harness = start_with_gap()

    harness.create_issue("anna", "WAZAA", "Hand a voucher on to a friend", f"Part of {PLAN}")

    assert "1 of 2 done · 1 ready · changed" in read_roll_up(harness)


def test_issue_that_a_split_files_for_a_gap_is_its_work_also_after_an_edit():
    harness = start_with_gap()
    issue = replace(FIRST, repository="WAZAA", lines=(), quote=GAP, passages=(Passage(3, 3),))
    finished = Finished((), DraftAuthorKind.CREW, proposal=SplitDraft((issue,), ()))
    harness.course = replace(harness.course, crew=lambda job: ((), finished))
    say(harness, "/ecos split")
    say(harness, "/ecos approve")

    edit_plan(harness, DONE, f"We begin in spring.\n\n{DONE}")

    roll_up = read_roll_up(harness)
    assert "1 of 2 done · 1 ready" in roll_up
    assert GAP_ROW not in roll_up


def test_gap_opens_again_when_its_work_is_closed_as_not_planned():
    harness = start_with_gap()
    quote_above_link_command(harness)

    harness.act(acts.CloseIssue("anna", RepoName("gerivdb", "FLUENCE"), 21, completed=False))

    assert GAP_ROW in read_roll_up(harness)


@pytest.mark.guard
def test_person_without_rights_settles_no_gap_by_a_quotation():
    harness = start_with_gap()
    say(harness, f"/ecos link {ISSUE} as implemented-by")

    say(harness, f"> {GAP}\n\n/ecos link {ISSUE} as implemented-by", by="stranger")

    assert GAP_ROW in read_roll_up(harness)


@pytest.mark.parametrize("command", [DOCS, f"{DOCS} --auto-update"])
def test_undoing_the_approval_removes_the_gap(command):
    harness = start_with_gap(command)
    say(harness, f"/ecos link {PULL} as implemented-by")
    assert GAP_ROW in read_roll_up(harness)

    say(harness, "/ecos undo section")

    assert "1 of 1 done" in read_roll_up(harness)


@pytest.mark.parametrize(("row", "stays"), [("", False), (f"- ~~“{GAP}”~~", False), (f"- “{GAP}” comes in May", True)])
def test_gap_whose_line_is_deleted_or_struck_before_the_approval_does_not_count(row, stays):
    harness = start_with_draft()
    comment = find_proposal_comment(harness)
    lines = (row if line.startswith("- “A customer") else line for line in comment.body.split("\n"))
    harness.edit_comment("anna", comment.id, "\n".join(lines))
    harness.run_until_idle().wait(2_000)

    say(harness, "/ecos approve")

    assert ("1 of 2 done" if stays else "1 of 1 done") in read_roll_up(harness)


def test_gap_stays_if_a_later_draft_says_nothing_about_it():
    harness = start_with_gap()
    harness.course.crew.matches.pop()

    assert "A customer can" not in ask_for_draft(harness)
    say(harness, "/ecos approve")

    assert GAP_ROW in read_roll_up(harness)


@pytest.mark.parametrize(
    ("line", "count"),
    [
        (f"- [ ] {GAP}", "1 of 2 done · 1 not filed yet"),
        (f"## Remaining work\n- {GAP}", "Not in the total: 1 open task"),
    ],
)
def test_gap_that_is_a_task_or_a_goal_counts_once(line, count):
    roll_up = read_roll_up(start_with_gap(plan=f"{DONE}\n\n{line}\n"))

    assert count in roll_up
    assert roll_up.count(GAP) == 1


def test_tasks_stay_in_the_total_and_count_once_with_the_work_that_an_approval_links():
    harness = start_with_unlinked_work()
    harness.edit_body("anna", PLAN, TASKS.replace("Store gift cards", "Store gift vouchers somewhere"))
    ask_for_draft(harness)

    say(harness, "/ecos approve")

    assert "1 of 3 done · 1 ready · 1 not filed yet" in read_roll_up(harness)


@pytest.mark.parametrize("plan", [DONE, f"- [ ] {DONE}"])
def test_passage_that_is_only_partly_covered_stays_open(plan):
    harness = start_with_unlinked_work()
    harness.course.crew.matches[:] = [
        harness.course.crew.matches[0] | {"missing": "Nothing retries a bounced message."}
    ]
    harness.edit_body("anna", PLAN, plan)
    ask_for_draft(harness)

    say(harness, "/ecos approve")

    assert "1 of 2 done · 1 not filed yet" in read_roll_up(harness)


def test_suggestion_settles_a_gap_only_once_a_person_confirms_it_also_after_an_edit():
    harness = start_with_gap()
    issue = harness.create_issue("anna", "WAZAA", "Let a customer hand a voucher on to a friend")
    assert f"matches “{GAP}”" in read_roll_up(harness)
    edit_plan(harness, DONE, f"We begin in spring.\n\n{DONE}")
    assert GAP_ROW in read_roll_up(harness)

    say(harness, f"/ecos confirm {issue}")

    roll_up = read_roll_up(harness)
    assert "1 of 2 done · 1 ready" in roll_up
    assert GAP_ROW not in roll_up


def test_mark_that_the_passage_had_at_the_approval_settles_nothing_but_a_further_one_does():
    harness = start_with_gap(plan=f"{DONE}\n\n{GAP} Designed ✅\n")

    edit_plan(harness, DONE, f"We begin in spring.\n\n{DONE}")
    assert "1 of 2 done" in read_roll_up(harness)
    edit_plan(harness, GAP, f"✅ {GAP}")
    edit_plan(harness, "in spring", "in May")
    assert "2 of 2 done" in read_roll_up(harness)


def test_gap_that_is_an_acceptance_criterion_is_shown_once():
    harness = start_with_gap(plan=f"{DONE}\n\n## Acceptance criteria\n- [ ] {GAP}\n")

    roll_up = read_roll_up(harness)

    assert GAP_ROW in roll_up
    assert "criteria" not in roll_up.lower()


def test_draft_without_a_model_keeps_the_pairs_that_a_person_has_confirmed():
    harness = start_with_unlinked_work(has_model=False)
    harness.edit_body("anna", PLAN, f"{GAP}\n\n{TASKS}")
    transfer = harness.create_issue("anna", "FLUENCE", "Transfers")
    say(harness, f"> {GAP}\n\n/ecos link {transfer} as contains")
    say(harness, f"> Store gift cards\n\n/ecos link {ISSUE} as contains")

    draft = strip_markup(ask_for_draft(harness))

    assert "Linked, but not named in the text of the plan" not in draft
    assert "found by its words" not in draft
    assert "names its issue" not in draft
    assert f"“Store gift cards”: {ISSUE} (“Store the gift cards”) is still open" in draft
    assert f"{transfer} (“Transfers”) is still open" in draft


@pytest.mark.parametrize(
    "exclusion", ["## Out of scope\n- Mail gift cards abroad", "Out of scope: mail gift cards abroad."]
)
def test_draft_without_a_model_offers_nothing_that_is_out_of_scope(exclusion):
    harness = start_with_unlinked_work(has_model=False)
    harness.edit_body("anna", PLAN, f"{TASKS}\n{exclusion}\n")
    excluded = harness.create_issue("anna", "FLUENCE", "Mail gift cards abroad")

    draft = strip_markup(ask_for_draft(harness))

    assert ISSUE in draft
    assert excluded not in draft


def test_roll_up_says_why_a_new_sub_issue_shortens_the_bar_but_leaves_the_count():
    harness = start_with_unlinked_work(has_model=False)
    harness.edit_body("anna", PLAN, f"- [x] {PULL}\n- [ ] Print a logo\n")
    assert "1 of 2 done" in read_roll_up(harness)

    say(harness, f"/ecos link {ISSUE} as contains")

    assert "1 of 2 done" in read_roll_up(harness)
    assert "The bar counts 1 open task that the total does not" in read_roll_up(harness)


@pytest.mark.parametrize("keeps_row", [True, False])
def test_approved_pair_of_a_task_and_linked_work_settles_the_task_without_a_model(keeps_row):
    harness = start_with_unlinked_work(has_model=False)
    harness.edit_body("anna", PLAN, "- [ ] tmux module\n- [ ] Print a logo\n")
    issue = harness.create_issue("anna", "WAZAA", "tmux: sensible defaults", "Part of #29. A module for tmux.")
    harness.act(acts.CloseIssue("anna", RepoName("gerivdb", "WAZAA"), int(issue.partition("#")[2])))
    assert "tmux module" in read_roll_up(harness)
    assert "“tmux module” is not ticked, but" in ask_for_draft(harness)
    if not keeps_row:
        comment = find_proposal_comment(harness)
        lines = (line for line in comment.body.splitlines() if "“tmux module”" not in line)
        harness.edit_comment("anna", comment.id, "\n".join(lines))
        harness.run_until_idle().wait(2_000)

    say(harness, "/ecos approve")

    assert ("tmux module" not in read_roll_up(harness)) == keeps_row


def test_reply_to_a_link_below_a_quotation_names_the_task_also_if_the_work_was_linked_already():
    harness = start_with_unlinked_work(has_model=False)
    say(harness, f"/ecos link {ISSUE} as contains")

    reply = say(harness, f"> Store gift cards\n\n/ecos link {ISSUE} as contains")

    assert strip_markup(reply).startswith(f"Linked: {ISSUE} is part of {PLAN}, for “Store gift cards”.")


def test_work_that_was_confirmed_for_one_sentence_does_not_stand_for_its_paragraph():
    harness = start_with_unlinked_work(has_model=False)
    harness.edit_body("anna", PLAN, f"Secrets stay in a *private* folder. A user can roll back.\n\n{TASKS}")
    issue = harness.create_issue("anna", "WAZAA", "Secrets stay in a private folder")
    assert issue in read_roll_up(harness)
    say(harness, f"/ecos confirm {issue}")

    draft = strip_markup(ask_for_draft(harness))

    assert f"- “Secrets stay in a private folder.”: {issue}" in draft
    assert "roll back" not in draft
