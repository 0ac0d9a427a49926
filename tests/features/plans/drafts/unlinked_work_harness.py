"""A plan whose work nobody has linked, and a model that recognises that work by its titles."""

from bot.basics.vocabulary import RepoName
from bot.lab.sandbox import acts
from tests.features.plans.drafts.drafts_harness import DOCS, list_plan_proposals
from tests.features.plans.drafts.model_harness import ScriptedModel
from tests.replica.harness import ReplicaHarness, build_test_policy
from tests.replica.virtual import SimulationSettings

PLAN = "WAZAA#29"
TASKS = "## Tasks\n- [ ] Send invoices by mail\n- [ ] Store gift cards\n- [ ] Print a logo\n"
ISSUE, PULL = "FLUENCE#21", "WAZAA#32"
"""The open issue for the gift cards, and the merged pull request for the invoices."""
MATCHES = [
    {"theory": "Send invoices", "work": ["Send invoices by mail as PDF"]},
    {"theory": "Store gift", "work": ["Store the gift cards"], "how": "Each voucher keeps its balance in a table."},
]


def open_pull(harness, by, repo, title, body="", *, merged=False):
    """Open a pull request from a fork, and return its name."""
    name = RepoName("gerivdb", repo)
    harness.act(acts.OpenPull(by, name, title, body, files={f"{len(title)}.txt": title}, fork=by == "stranger"))
    repo_id = harness.run_until_idle().state.resolve_repository_name(name).snapshot.id
    number = max(item.number for item in harness.world.store.issues if item.repo == repo_id)
    if merged:
        harness.act(acts.MergePull("anna", name, number))
        harness.run_until_idle()
    return f"{repo}#{number}"


def start_with_unlinked_work(*, has_model=True, **policy):
    """Return a harness in which ``PLAN`` has ``TASKS``, and neither ``ISSUE`` nor ``PULL`` is linked to it."""
    settings = SimulationSettings(crew=ScriptedModel([*MATCHES])) if has_model else None
    harness = ReplicaHarness(settings, policy=build_test_policy(**policy))
    harness.edit_body("anna", PLAN, TASKS)
    harness.create_issue("anna", "FLUENCE", "Store the gift cards")
    open_pull(harness, "anna", "WAZAA", "Send invoices by mail as PDF", merged=True)
    return harness.run_until_idle()


def say(harness, text, where=PLAN, by="anna"):
    """Write a comment, and return ecos's newest reply in that thread."""
    harness.comment(by, where, text)
    harness.run_until_idle().wait(2_000)
    return "".join(harness.list_reply_texts(where)[-1:])


def ask_for_draft(harness, command=DOCS):
    """Ask for a comparison, and return its proposal."""
    say(harness, command)
    return list_plan_proposals(harness)[-1]


def list_candidates(harness):
    """List the names of the items that the last crew could propose to link."""
    brief = harness.jobs[-1].brief
    return [work.ref for work_id in brief.search.candidates for work in brief.work if work.id == work_id]
