"""Starts and follows a request to merge, and changes the base branch of a pull request."""

from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.sandbox import acts
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.model.commits import found
from tests.features.pulls.merging.desk import MergeHarness
from tests.replica.harness import parse_issue_name


def start_waiting(**options):
    """Return a desk whose request waits for the checks of all three."""
    desk = MergeHarness(**options)
    desk.start_checks()
    desk.merge()
    return desk


def retarget(desk, pull):
    ref = parse_issue_name(pull)
    desk.act(acts.OpenPull("anna", ref.repo, "Side", "", None, {"s": "1"}, head="side"))
    desk.do(acts.EditIssue, pull, base="side")


def push_to_main(desk, pull, path="other.py"):
    """Write a file on the default branch of the repository of ``pull``, and return the new commit."""
    desk.act(acts.WriteFile("anna", parse_issue_name(pull).repo, path, "by hand"))
    store = desk.world.store
    return found(store, store.repositories[desk.get_item_id(pull).repo], "HEAD").sha


def wait_for_merge_call(desk):
    for _ in range(120):
        if any(isinstance(entry, Requested) and entry.method == "PUT" for entry in desk.world.journal):
            return
        desk.wait(1_000)
    raise AssertionError("ecos sent no merge")


def list_notes(desk):
    """Return what ``ecos merge`` says of each pull request of the plan's request."""
    rows = desk.ask(ListMerge(desk.plan, only_request=True)).request
    return {row.item.removeprefix("gerivdb/"): row.note for row in rows}


def read_steps(desk, pull):
    """Return the steps of ``pull`` in the plan's request, as in "tests passed, checks running"."""
    rows = desk.ask(ListMerge(desk.plan, only_request=True)).request
    (steps,) = (row.steps for row in rows if row.item.endswith(pull))
    return ", ".join(f"{step.name} {step.state}" for step in steps)
