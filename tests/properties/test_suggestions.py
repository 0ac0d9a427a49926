"""Hidden items change no suggestion, and neither a suggestion nor a model's link makes ecos act."""

from functools import cache

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st
from msgspec.structs import astuple

from bot.features.pulls.merging.request.selection import find_open_pulls
from bot.lab.sandbox import acts
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.suggestions import ModelVerdict
from tests.features.agents.runs.run_harness import RunHarness
from tests.features.plans.drafts.unlinked_work_harness import PLAN, TASKS, open_pull, say
from tests.features.plans.suggestions.watching_harness import PAUSE, plant_suggestion, read_suggestions
from tests.replica.harness import ReplicaHarness, parse_issue_name

pytestmark = pytest.mark.slow

EXAMPLES = max(5, settings.default.max_examples // 20)
WORDS = ("send", "invoices", "mail", "store", "gift", "cards", "print", "logo", "chore", "protocols")
VISIBLE = (PLAN, "FLUENCE#21", "WAZAA#32", "WAZAA#31")
PHRASES = ("See", "Part of", "Parent of", "Closes", "Implements", "Depends on", "Duplicate of", "- [ ]")

titles = st.lists(st.sampled_from(WORDS), min_size=1, max_size=5).map(" ".join)
statements = st.builds("{} {}".format, st.sampled_from(PHRASES), st.sampled_from(VISIBLE))
hidden_items = st.tuples(
    st.sampled_from(("Vault", "Inner")),
    st.sampled_from(("issue", "pull", "plan")),
    titles,
    st.lists(statements, max_size=3),
)


def suggest_beside(hidden):
    """Return what a public plan is suggested, in an ecosystem that has the ``hidden`` items before and after that."""
    harness = ReplicaHarness()

    def open_hidden_items():
        for repo, kind, title, lines in hidden:
            if kind == "pull":
                open_pull(harness, "anna", repo, title, "\n\n".join(lines))
                continue
            issue = harness.create_issue("anna", repo, title, "\n\n".join((*lines, f"- [ ] {title}")))
            if kind == "plan":
                say(harness, "/ecos track", issue)

    harness.edit_body("anna", PLAN, TASKS)
    open_hidden_items()
    harness.create_issue("anna", "FLUENCE", "Store the gift cards")
    open_pull(harness, "anna", "WAZAA", "Send invoices by mail as PDF", merged=True)
    harness.create_issue("anna", "DevTools", "Mail a logo")
    open_hidden_items()
    return {
        name: (row.passage and (row.passage.start, row.passage.end), row.part and harness.format_issue_name(row.part))
        for name, row in read_suggestions(harness, PLAN).items()
    }


@cache
def suggest_alone():
    suggestions = suggest_beside(())
    assert {"FLUENCE#21", "WAZAA#32"} <= suggestions.keys()
    return suggestions


@pytest.mark.guard
@settings(max_examples=EXAMPLES)
@given(st.lists(hidden_items, min_size=1, max_size=4))
@example([("Vault", "plan", "store gift cards", [])])
@example([("Vault", "plan", "send invoices mail", ["- [ ] FLUENCE#21", "- [ ] WAZAA#32"])])
@example([("Inner", "issue", "gift cards", [f"Part of {PLAN}"])] * 4)
def test_hidden_items_change_no_suggestion(hidden):
    assert suggest_beside(hidden) == suggest_alone()


def play_plan(planted):
    """Return all that ecos does in a plan with one issue, beside two issues and two pull requests of nobody."""
    harness = RunHarness()
    say(harness, "/ecos track", harness.plan)
    others = [
        harness.create_issue("anna", "WAZAA", "Paint the fence"),
        harness.create_issue("anna", "FLUENCE", "Feed the yak"),
        open_pull(harness, "anna", "WAZAA", "Oil the gate"),
        open_pull(harness, "anna", "FLUENCE", "Shear the sheep"),
    ]
    waiting_pull = open_pull(harness, "anna", "DevTools", "Open the farm", f"Depends on gerivdb/{harness.plan}")
    harness.wait(PAUSE)
    for position, (verdict, is_for_part) in planted.items():
        solves = {"part": harness.get_item_id(harness.issue), "implements_part": True}
        fields = solves if is_for_part and position >= 2 else {}
        plant_suggestion(harness, harness.plan, others[position], verdict=verdict, **fields)
    assert read_suggestions(harness, harness.plan).keys() == {others[position] for position in planted}

    jobs = [result.job and result.job.number for result in map(harness.next, (1, 2, 3))]
    repository = harness.state.repositories[harness.get_item_id(harness.plan).repo].snapshot
    audience = Audience(harness.state, harness.history.get_text, "https://github.test", repository)
    merged_with_plan = list(find_open_pulls(harness.get_item_id(harness.plan), audience))
    last_pull = parse_issue_name(others[-1])
    harness.act(acts.MergePull("anna", last_pull.repo, last_pull.number))
    harness.run_until_idle().wait(PAUSE)
    items = (harness.plan, harness.issue, waiting_pull, *others)
    states = [harness.state.items[harness.get_item_id(item)].state for item in items]
    labels = [harness.list_labels(item) for item in items]
    comments = [len(harness.list_own_comments(item)) for item in others]
    writes = {(effect.kind, effect.repo, effect.number) for effect in harness.iter_app_writes()}
    writes.discard(("comment-edited", *astuple(harness.get_item_id(harness.plan))))
    return jobs, merged_with_plan, states, labels, comments, writes, harness.list_links(confirmed=False)


@cache
def play_plan_alone():
    return play_plan({})


@pytest.mark.guard
@settings(max_examples=EXAMPLES)
@given(st.dictionaries(st.integers(0, 3), st.tuples(st.sampled_from((None, *ModelVerdict)), st.booleans()), min_size=1))
@example(dict.fromkeys(range(4), (ModelVerdict.CONFIRMED, False)))
@example(dict.fromkeys(range(4), (ModelVerdict.CONFIRMED, True)))
def test_no_suggestion_or_models_link_leads_to_a_link_a_closed_issue_an_agents_start_or_a_merge(planted):
    assert play_plan(planted) == play_plan_alone()
