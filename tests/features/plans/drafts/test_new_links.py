"""The approval of a comparison links the items that it lists, and `/ecos undo section` takes that back."""

import pytest

from bot.basics.vocabulary import HOUR, Permission, RepoName, Visibility
from bot.features.plans.drafts.comment_check import extract_draft_text, is_same_text
from bot.features.plans.drafts.details import Cited
from bot.features.plans.drafts.new_links import read_listed_items
from bot.features.plans.drafts.table import Draft, is_section_edited_by_person
from bot.lab.sandbox import acts
from bot.record.draft import DraftPurpose
from bot.state.feature_tables.approvals import APPROVALS
from tests.features.plans.drafts.approved_text_harness import approve_by_reaction, find_proposal_comment
from tests.features.plans.drafts.drafts_harness import DOCS, read_theory_section
from tests.features.plans.drafts.sections import strip_markup
from tests.features.plans.drafts.unlinked_work_harness import (
    ISSUE,
    PLAN,
    PULL,
    TASKS,
    ask_for_draft,
    open_pull,
    say,
    start_with_unlinked_work,
)
from tests.features.plans.native.native_harness import list_native_relations
from tests.state import harness as small
from tests.text.words_of_0_6 import UNPLANNED_HEADING, write_as_0_6

pytestmark = pytest.mark.slow

BOTH_LINKS = {(ISSUE, "part-of", PLAN), (PULL, "implements", PLAN)}


def start_with_approval(command=DOCS, **policy):
    harness = start_with_unlinked_work(**policy)
    ask_for_draft(harness, command)
    say(harness, "/ecos approve")
    return harness


def find_parent_on_github(harness, name):
    return next(
        (
            parent
            for child, relation, parent in list_native_relations(harness)
            if (child, relation) == (name, "part-of")
        ),
        None,
    )


@pytest.mark.guard
def test_approval_links_the_listed_items_in_the_approvers_name_and_does_nothing_else():
    harness = start_with_unlinked_work()
    harness.act(acts.SetRole("anna", RepoName("gerivdb", "WAZAA"), "rita", Permission.WRITE))
    proposal = ask_for_draft(harness)

    assert "write" in say(harness, "/ecos approve", by="tom")
    assert harness.list_links() == set()
    assert "2 items are now linked" in say(harness, "/ecos approve", by="rita")

    assert harness.list_links() == BOTH_LINKS
    assert find_parent_on_github(harness, ISSUE) == PLAN
    assert harness.state.items[harness.get_item_id(ISSUE)].state == "open"
    assert not APPROVALS.of(harness.state)
    draft = proposal.partition("/ecos approve ")[2][:8]
    assert f"by the approval of draft `{draft}` by rita (write)" in say(harness, "/ecos why", ISSUE)


def test_thumb_links_too_and_the_roll_up_shows_the_work():
    harness = start_with_unlinked_work()
    ask_for_draft(harness)

    approve_by_reaction(harness)

    assert harness.list_links() == BOTH_LINKS
    assert "1 of 3 done" in harness.wait(HOUR).run_until_idle().list_roll_up_texts(PLAN)[-1]


def delete_link_line(harness, *, reword=False):
    comment = find_proposal_comment(harness)
    kept_lines = [line for line in comment.body.split("\n") if not line.startswith("- 🔗 [FLUENCE")]
    text = "\r\n".join(kept_lines)
    harness.edit_comment("anna", comment.id, text.replace("a logo", "our logo") if reword else text)
    harness.run_until_idle().wait(2_000)


@pytest.mark.guard
def test_item_whose_line_a_person_deletes_is_not_linked_and_leaves_a_gap():
    harness = start_with_unlinked_work()
    ask_for_draft(harness)

    delete_link_line(harness)
    say(harness, "/ecos approve")

    assert harness.list_links() == {(PULL, "implements", PLAN)}
    section = strip_markup(read_theory_section(harness))
    assert "**No work identified**\n\n- “Store gift cards”\n- “Print a logo”" in section
    assert ISSUE not in section


def test_comparison_in_the_words_of_0_6_is_edited_approved_updated_and_undone(monkeypatch):
    harness = start_with_unlinked_work()
    chore = harness.create_issue("anna", "WAZAA", "Sweep the yard", f"Part of {PLAN}")
    harness.run_until_idle()
    with write_as_0_6(monkeypatch):
        assert UNPLANNED_HEADING in ask_for_draft(harness, f"{DOCS} --auto-update")

    delete_link_line(harness)
    say(harness, "/ecos approve")
    assert ISSUE not in strip_markup(read_theory_section(harness))

    harness.act(
        acts.EditIssue("anna", RepoName("gerivdb", "WAZAA"), harness.get_item_id(chore).number, "Rake the yard")
    )
    harness.wait(HOUR).run_until_idle()
    assert "Rake the yard" in read_theory_section(harness)

    say(harness, "/ecos undo section")
    assert "ecos:section" not in harness.get_body(PLAN)


def test_person_who_has_changed_more_than_the_links_gets_their_text_without_the_list():
    harness = start_with_unlinked_work()
    ask_for_draft(harness)

    delete_link_line(harness, reword=True)
    edited_text = extract_draft_text(find_proposal_comment(harness).body)
    say(harness, "/ecos approve")

    assert harness.list_links() == {(PULL, "implements", PLAN)}
    before, _, after = edited_text.replace("\r\n", "\n").partition("**New links.**")
    assert is_same_text(read_theory_section(harness), before + after.split("\n\n", 2)[2])
    assert is_section_edited_by_person(harness.get_item_id(PLAN), DraftPurpose.LINK_THEORY, harness.state)


def test_approved_section_has_no_list_of_new_links_and_names_their_titles_in_its_rows():
    section = strip_markup(read_theory_section(start_with_approval()))

    assert "New links" not in section
    assert "🔗" not in section
    assert f"{ISSUE} (“Store the gift cards”)" in section


def test_section_goes_on_updating_itself_after_a_line_was_deleted_and_does_not_bring_its_item_back():
    harness = start_with_unlinked_work()
    say(harness, f"Compare {ISSUE}.")
    ask_for_draft(harness, f"{DOCS} --auto-update")

    delete_link_line(harness)
    say(harness, "/ecos approve")
    harness.wait(HOUR).run_until_idle()

    section = strip_markup(read_theory_section(harness))
    assert "Only linked work was read" in section
    assert "- “Store gift cards”\n" in section
    assert ISSUE not in section


def test_lines_get_the_approved_work_unless_it_covers_them_only_in_part():
    harness = start_with_unlinked_work()
    model = harness.course.crew
    model.matches[0] = model.matches[0] | {"missing": "Nothing retries a bounced message."}
    ask_for_draft(harness)
    assert "count once: `/ecos docs --lines`" in say(harness, "/ecos approve")
    model.matches.pop()

    proposal = ask_for_draft(harness, "/ecos docs --lines")

    assert "+- [ ] Store gift cards (gerivdb/FLUENCE#21)" in proposal
    assert "Send invoices" not in proposal


@pytest.mark.parametrize(
    "plan",
    [
        "Send invoices by mail, every month.\n\nStore gift cards, with their balance.\n",
        "Send invoices by mail, every month.\n\n- [x] Store gift cards\n",
    ],
)
def test_approval_does_not_suggest_lines_if_no_task_would_get_a_number(plan):
    harness = start_with_unlinked_work()
    harness.edit_body("anna", PLAN, plan)
    ask_for_draft(harness)

    reply = say(harness, "/ecos approve")

    assert "2 items are now linked" in reply
    assert "--lines" not in reply


@pytest.mark.parametrize(("has_blocker", "link"), [(False, "as a sub-issue"), (True, "as implementing this issue")])
def test_each_new_link_says_which_link_it_is(has_blocker, link):
    harness = start_with_unlinked_work()
    if has_blocker:
        say(harness, "Depends on DevTools#162", ISSUE)

    proposal = strip_markup(ask_for_draft(harness))

    assert f"{ISSUE} “Store the gift cards” (open) {link}, for" in proposal
    assert "(merged) as implementing this issue, for" in proposal


def test_item_that_the_plan_has_become_a_part_of_is_not_linked():
    harness = start_with_unlinked_work()
    say(harness, "/ecos part of ECOYSTEM#236")
    ask_for_draft(harness)
    say(harness, f"Part of {ISSUE}", "ECOYSTEM#236")

    assert "1 item is now linked" in say(harness, "/ecos approve")


@pytest.mark.guard
@pytest.mark.parametrize(
    ("where", "statement"),
    [
        (ISSUE, "Part of ECOYSTEM#236"),
        (ISSUE, "Depends on DevTools#162"),
        ("DevTools#162", f"Depends on {ISSUE}"),
        ("DevTools#162", f"Part of {ISSUE}"),
    ],
)
def test_issue_with_a_parent_a_part_or_a_dependency_does_not_become_a_sub_issue(where, statement):
    harness = start_with_unlinked_work()
    ask_for_draft(harness)
    say(harness, statement, where)
    parent = find_parent_on_github(harness, ISSUE)

    say(harness, "/ecos approve")

    assert (ISSUE, "implements", PLAN) in harness.list_links()
    assert find_parent_on_github(harness, ISSUE) == parent != PLAN


def test_issue_that_another_plan_only_lists_does_not_become_a_sub_issue():
    harness = start_with_unlinked_work()
    harness.create_issue("anna", "WAZAA", "Another plan", f"- [ ] Vouchers ({ISSUE})\n- [ ] More")
    ask_for_draft(harness)

    say(harness, "/ecos approve")

    assert (ISSUE, "implements", PLAN) in harness.list_links()


def test_item_that_was_unlinked_after_the_draft_is_not_linked():
    harness = start_with_unlinked_work()
    ask_for_draft(harness)
    say(harness, f"/ecos part of {PLAN}", ISSUE)
    say(harness, f"/ecos unlink {PLAN}", ISSUE)

    say(harness, "/ecos approve")

    assert harness.list_links() == {(PULL, "implements", PLAN)}


@pytest.mark.parametrize(
    ("command", "undo"), [(DOCS, "undo section"), (DOCS, "undo"), (f"{DOCS} --auto-update", "undo section")]
)
def test_undo_takes_the_links_back_and_they_may_be_proposed_again(command, undo):
    harness = start_with_approval(command)
    harness.wait(HOUR).run_until_idle()

    assert "The 2 links that its approval made are removed" in say(harness, f"/ecos {undo}")

    assert harness.list_links() == set()
    assert find_parent_on_github(harness, ISSUE) is None
    assert read_theory_section(harness.wait(HOUR).run_until_idle()) is None
    assert f"🔗 {ISSUE}" in strip_markup(ask_for_draft(harness))


@pytest.mark.parametrize("statement", [f"Part of {PLAN}", f"/ecos part of {PLAN}"])
def test_undo_leaves_a_link_that_a_person_has_stated_since(statement):
    harness = start_with_approval()
    say(harness, statement, ISSUE)

    say(harness, "/ecos undo section")

    assert harness.list_links() == {(ISSUE, "part-of", PLAN)}


def test_undo_takes_the_links_back_although_a_person_has_removed_the_section():
    harness = start_with_approval()
    harness.edit_body("anna", PLAN, TASKS)

    say(harness, "/ecos undo section")

    assert harness.list_links() == set()


@pytest.mark.guard
def test_undo_that_would_free_a_gated_pull_request_needs_write_rights_in_its_repository():
    harness = start_with_approval(checks="gate")
    harness.act(acts.SetRole("anna", RepoName("gerivdb", "WAZAA"), "rita", Permission.WRITE))
    say(harness, "/ecos blocked by DevTools#162")
    open_pull(harness, "anna", "FLUENCE", "Vouchers", f"Closes {ISSUE}")

    assert "write access" in say(harness, "/ecos undo section", by="rita")
    assert harness.list_links() >= BOTH_LINKS


@pytest.mark.guard
def test_undo_needs_the_rights_of_an_approval():
    harness = start_with_approval()
    harness.act(acts.SetRole("anna", RepoName("gerivdb", "WAZAA"), "rita", Permission.TRIAGE))

    assert "write" in say(harness, "/ecos undo section", by="rita")
    assert harness.list_links() == BOTH_LINKS


def hide_repository_of_issue(harness):
    harness.act(acts.ChangeVisibility("anna", RepoName("gerivdb", "FLUENCE"), Visibility.PRIVATE))
    harness.run_until_idle()


@pytest.mark.guard
def test_item_that_was_hidden_after_the_draft_is_not_linked():
    harness = start_with_unlinked_work()
    ask_for_draft(harness)
    hide_repository_of_issue(harness)

    say(harness, "/ecos approve")

    assert (ISSUE, "part-of", PLAN) not in harness.list_links()


@pytest.mark.guard
def test_undo_neither_removes_nor_counts_a_link_to_an_item_that_is_hidden_by_now():
    harness = start_with_approval()
    hide_repository_of_issue(harness)

    assert "2 links" not in say(harness, "/ecos undo section")
    assert harness.list_links() == {(ISSUE, "part-of", PLAN)}


LINE = "- 🔗 [api\\#2](https://redirect.github.com/acme/api/issues/2) “Cards” (open), for “Store cards”"


@pytest.mark.guard
@pytest.mark.parametrize(
    ("text", "is_listed"),
    [
        (f"## Plan\n\n{LINE}\n{LINE}\n", True),
        (LINE.replace("- ", "* ", 1).replace("acme/api", "ACME/API"), True),
        (LINE.replace("🔗 ", ""), False),
        (LINE.replace("🔗 ", "🔗 ~~") + "~~", False),
        (f"- “A quoted {LINE}”", False),
        (LINE.replace("issues/2", "issues/9"), False),
        (LINE.replace("issues/2", "issues/1"), False),
        (LINE.replace("acme/api", "acme/gone"), False),
    ],
)
def test_only_a_whole_line_of_the_list_names_an_item_that_the_draft_cites(text, is_listed):
    cites = (Cited(small.ISSUE, "stamp"), Cited(small.OTHER_ISSUE, "stamp"))
    draft = Draft(small.ISSUE, DraftPurpose.LINK_THEORY, None, small.NOW, cites=cites)

    assert read_listed_items(text, draft, small.build_state()) == (small.OTHER_ISSUE,) * is_listed
