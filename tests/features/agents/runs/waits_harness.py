"""Helpers for tests of the jobs on a pull request."""

from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.oversight.awareness.needs import list_needs
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.commits import tip
from bot.orchestrator.say.audience import Audience
from bot.runner_api.pins import PassedTests
from tests.features.agents.runs.run_harness import NUMBER, WAZAA


def open_tested_pull(harness, **options):
    """Open the pull request of a job, and return that job and a pass of its head with the base as it is."""
    harness.act(acts.WriteFile("anna", WAZAA, "other.py", "0"))
    job = harness.job()
    harness.act(harness.build_open_pull_act(job))
    store = harness.world.store
    pull = store.issues[harness.get_item_id(f"WAZAA#{NUMBER}")]
    return job, PassedTests(commit=pull.branch.head, base=tip(store, pull.at.repo), **options)


def read_brief(harness):
    audience = Audience(harness.state, harness.history.get_text, "", None, harness.now)
    return "\n".join(describe_entry(need, audience) for need in list_needs(audience, NO_LIVE_FACTS))
