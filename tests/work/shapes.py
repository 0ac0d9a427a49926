"""Gives a plan the shapes in which its work is hard to count."""

from bot.lab.sandbox import acts
from tests.dashboard.visitor import Visitor
from tests.replica.harness import parse_issue_name
from tests.work.plans import PLAN, SELL, STORE, PlanHarness

PAGE = "/masters/gerivdb/WAZAA/29"


def open_pull(harness: PlanHarness, title: str, body: str = "", repo: str = "WAZAA") -> str:
    opened = harness.act(acts.OpenPull("anna", parse_issue_name(f"{repo}#1").repo, title, body))
    harness.settle()
    return f"{repo}#{opened.number}"


def merge_pull(harness: PlanHarness, title: str, body: str = "", repo: str = "WAZAA") -> str:
    pull = open_pull(harness, title, body, repo)
    harness.merge(pull)
    return pull


def name_one_pull_in_several_sections(harness: PlanHarness) -> None:
    pull = merge_pull(harness, "Finish the basket")
    harness.edit_body(
        "anna", PLAN, f"## Phase 1\n- [x] {pull} Add\n- [x] {pull} Remove\n## Phase 2\n- [x] {pull} Share"
    )


def leave_a_task_beside_a_sub_issue(harness: PlanHarness) -> None:
    harness.edit_body("anna", PLAN, "## Tasks\n- [x] #32\n- [x] Choose a printer\n- [ ] Warn before a card expires")
    harness.act_and_settle(acts.AddSubIssue, "anna", STORE, parse_issue_name(PLAN))
    merge_pull(harness, "Store the cards (#29)", "Closes #32")
    pull = merge_pull(harness, "Keep the cards (#29)")
    assert f"outside the total: 1</summary>\n\n- [{pull}]" in harness.read_rollup().replace("\\", "")


def leave_an_issue_below_a_closed_one(harness: PlanHarness) -> None:
    harness.edit_body("anna", PLAN, "- [x] #32")
    harness.edit_body("anna", SELL, "Part of #32")
    harness.close(STORE)


def leave_two_plain_steps(harness: PlanHarness) -> None:
    harness.edit_body("anna", PLAN, "## Steps\n1. Store cards #32\n2. Write the manual\n3. Announce it")
    harness.close(STORE)
    assert "Not in the total: 2 open tasks" in harness.read_rollup()


def name_the_plan_in_an_open_pull_beside_finished_work(harness: PlanHarness) -> str:
    harness.edit_body("anna", PLAN, "- [x] #32")
    harness.close(STORE)
    return open_pull(harness, "Move the invoices (#29)")


def leave_a_pull_that_closes_the_plan(harness: PlanHarness) -> None:
    harness.edit_body("anna", PLAN, "- [x] #32")
    harness.close(STORE)
    open_pull(harness, "Move the invoices", "Closes #29")
    assert "can be closed" not in harness.read_rollup()


def name_the_plan_in_titles(harness: PlanHarness) -> None:
    merge_pull(harness, "Move the orders (#29)")
    merge_pull(harness, f"Move the customers (gerivdb/{PLAN})", repo="FLUENCE")
    harness.close(open_pull(harness, "Move everything at once (#29)"))
    open_pull(harness, "Move the invoices (#29)")


def hide_the_only_sub_issue(harness: PlanHarness) -> None:
    merge_pull(harness, "Move the orders (#29)")
    merge_pull(harness, f"Move the keys (gerivdb/{PLAN})", repo="Vault")
    harness.comment_and_settle("anna", "Vault#7", f"Part of gerivdb/{PLAN}")


def revert_an_issue_and_a_pull(harness: PlanHarness) -> None:
    harness.edit_body("anna", PLAN, "- [x] #32")
    pulls = merge_pull(harness, "Store the cards", "Closes #32"), merge_pull(harness, "Move the orders", "Part of #29")
    merge_pull(harness, "Go back", f"Reverts gerivdb/{pulls[0]} and gerivdb/{pulls[1]}\nPart of #29")
    page = Visitor(harness).html(PAGE)
    assert page.count("counts as open, since") >= 2
    assert "No work is open" not in page
    assert "Store" in ask(harness, "/ecos docs --summary").partition("**Open")[2]


def revert_a_pull_that_names_the_plan_beside_finished_work(harness: PlanHarness) -> None:
    pull = name_the_plan_in_an_open_pull_beside_finished_work(harness)
    harness.merge(pull)
    merge_pull(harness, "Go back", f"Reverts gerivdb/{pull}")
    assert "reverted it" in harness.read_rollup()


def ask(harness: PlanHarness, command: str) -> str:
    harness.comment_and_settle("anna", PLAN, command)
    harness.settle()
    return harness.list_reply_texts(PLAN)[-1]
