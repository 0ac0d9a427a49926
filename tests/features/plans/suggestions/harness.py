"""A plan for which a test makes the suggestions itself."""

from itertools import count

from bot.basics.vocabulary import RepoName
from bot.features.plans.suggestions.facts import WorkCompared
from bot.lab.sandbox import acts
from bot.record.payload import Received
from bot.record.text import Span
from bot.state.feature_tables.suggestions import Suggestion
from bot.work.status import build_work_for_readers
from bot.work.suggestions import list_suggestions
from tests.replica.harness import ReplicaHarness

PLAN = "WAZAA#29"
PULL = "FLUENCE#90"
_causes = count()


def settle(harness):
    harness.run_until_idle()
    harness.wait(60_000).run_until_idle()


def start_with_plan(body="The plan of all.", build_harness=ReplicaHarness):
    harness = build_harness()
    harness.edit_body("anna", PLAN, body)
    harness.act(acts.OpenPull("anna", RepoName("gerivdb", "FLUENCE"), "Tidy up", number=90))
    for item in ("WAZAA#31", "ECOYSTEM#236", "FLUENCE#20", "DevTools#162", "Vault#7"):
        harness.comment("anna", item, "Noted.")
    settle(harness)
    return harness


def suggest(harness, item, *, passage=None, part=None, implements=False, verdict=None, is_shown=True):
    plan = harness.get_item_id(PLAN)
    span = None
    if passage:
        start = harness.get_body(PLAN).index(passage)
        span = Span(harness.state.items[plan].body, start, start + len(passage))
    part_id = harness.get_item_id(part) if part else None
    suggestion = Suggestion(harness.get_item_id(item), harness.now, span, part_id, implements, verdict)
    harness.propose(Received(WorkCompared(plan, (suggestion,))), f"test-suggestion:{next(_causes)}")
    if is_shown:
        settle(harness)


def command(harness, text, where=PLAN, by="anna"):
    """Write the command, and return ecos's reply."""
    harness.comment(by, where, text)
    settle(harness)
    return harness.list_reply_texts(where)[-1]


def list_suggested(harness):
    plan = harness.get_item_id(PLAN)
    rows = list_suggestions(plan, build_work_for_readers(harness.state, plan.repo))
    return {harness.format_issue_name(row.item) for row in rows}


def read_roll_up(harness):
    return "".join(harness.list_roll_up_texts(PLAN))
