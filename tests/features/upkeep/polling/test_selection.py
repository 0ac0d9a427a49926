"""Which repositories ecos serves: with a user's token, as an App that polls, and with webhooks."""

from collections.abc import Callable
from typing import Any

import pytest

from bot.basics.vocabulary import HOUR, RepoName
from bot.lab.sandbox import acts
from bot.lab.sandbox.journal import Requested
from bot.orchestrator.runtime.limits import PollingSettings
from bot.record.policy import Policy
from tests.features.upkeep.polling.harness import POLL_ROUND_MS, PollingHarness
from tests.replica.harness import ECOSYSTEM, ReplicaHarness, build_seeded_store, build_test_policy

pytestmark = pytest.mark.slow

STORY = (
    ECOSYSTEM.replace("gerivdb/DevTools:\n", "gerivdb/DevTools:\n      fork: true\n")
    .replace("gerivdb/Extension:\n", "gerivdb/Extension:\n      archived: true\n")
    .replace("gerivdb/FLUENCE:\n", "gerivdb/FLUENCE:\n      topics: [core]\n")
)
FLUENCE, VAULT = RepoName("gerivdb", "FLUENCE"), RepoName("gerivdb", "Vault")
SELECT = {"names": ["waz*"], "topics": ["core"]}
USUAL = {"WAZAA", "ECOYSTEM", "FLUENCE", "Vault", "Inner"}
Start = Callable[[Policy], ReplicaHarness]
WAYS: dict[str, Start] = {
    "token": lambda rules: PollingHarness("anna", policy=rules, store=build_seeded_store(STORY)),
    "polling": lambda rules: PollingHarness(policy=rules, store=build_seeded_store(STORY)),
    "webhooks": lambda rules: ReplicaHarness(policy=rules, store=build_seeded_store(STORY)).run_until_idle(),
}
each_way = pytest.mark.parametrize("way", WAYS)


def selecting(select: dict[str, Any] | None) -> Policy:
    return build_test_policy(owners=["gerivdb"], adopted=["gerivdb"], select=select)


def served(harness: ReplicaHarness) -> set[str]:
    harness.wait(POLL_ROUND_MS).run_until_idle()
    homes = harness.state.repositories.values()
    return {home.snapshot.name.name for home in homes if home.installation is not None}


def paths(harness: ReplicaHarness) -> list[str]:
    return [entry.path for entry in harness.world.journal if isinstance(entry, Requested)]


@each_way
def test_default_selection_skips_forks_and_archived_repositories_only_with_a_user_token(way: str) -> None:
    more = set() if way == "token" else {"DevTools", "Extension"}

    assert served(WAYS[way](selecting(None))) == USUAL | more


@each_way
def test_unselected_repository_causes_no_requests_and_none_of_its_text_is_stored(way: str) -> None:
    harness = WAYS[way](selecting(SELECT))
    before = len(paths(harness))

    harness.comment("anna", "Vault#7", "/ecos help, and a secret")
    harness.act(acts.SetTopics("anna", VAULT, ("other",)))
    harness.wait(HOUR // 6)

    assert served(harness) == {"WAZAA", "FLUENCE"}
    assert not [path for path in paths(harness) if "Vault" in path or "DevTools" in path]
    assert not any("secret" in text.casefold() for text in harness.proposed_texts.values())
    lists = [path for path in paths(harness)[before:] if path.endswith(("/repos", "/repositories"))]
    assert len(lists) <= (0 if way == "webhooks" else 1 + (HOUR // 6 + POLL_ROUND_MS) // PollingSettings().repositories)


@each_way
def test_repository_is_served_only_while_it_has_the_selected_topic(way: str) -> None:
    harness = WAYS[way](selecting(SELECT))
    harness.comment("anna", "FLUENCE#20", "Implements WAZAA#29")
    assert "FLUENCE" in served(harness)
    assert harness.list_links() == {("FLUENCE#20", "implements", "WAZAA#29")}

    harness.act(acts.SetTopics("anna", FLUENCE, ()))
    harness.comment("anna", "FLUENCE#20", "It may still be on its way")
    assert served(harness) == {"WAZAA"}
    assert (harness.list_links(), dict(harness.state.waiting_causes)) == (set(), {})
    before = len(paths(harness))
    harness.comment("anna", "FLUENCE#20", "/ecos help")
    assert served(harness) == {"WAZAA"}
    assert not [path for path in paths(harness)[before:] if "FLUENCE" in path]

    harness.act(acts.SetTopics("anna", FLUENCE, ("core",)))
    assert served(harness) == {"WAZAA", "FLUENCE"}
    assert harness.list_links() == {("FLUENCE#20", "implements", "WAZAA#29")}


@each_way
def test_changed_policy_selects_other_repositories_after_a_restart(way: str) -> None:
    harness = WAYS[way](selecting(SELECT))

    harness.policy = selecting({"names": ["WAZAA", "gerivdb/devtools", "V?ult"]})
    harness.crash_and_restart()

    assert served(harness) == {"WAZAA", "DevTools", "Vault"}


def test_an_app_that_is_given_more_repositories_imports_only_the_selected() -> None:
    harness = WAYS["webhooks"](selecting(SELECT))
    wazaa = RepoName("gerivdb", "WAZAA")
    harness.act(acts.ChooseRepositories("anna", "gerivdb", (wazaa,)))
    assert served(harness) == {"WAZAA"}

    harness.act(acts.ChooseRepositories("anna", "gerivdb", (wazaa, FLUENCE, VAULT)))

    assert served(harness) == {"WAZAA", "FLUENCE"}
    assert not [path for path in paths(harness) if "Vault" in path]


def test_late_webhook_of_a_deselected_repository_is_dropped() -> None:
    harness = WAYS["webhooks"](selecting(SELECT))
    harness.comment("anna", "FLUENCE#20", "/ecos help")
    late = harness.world.due_webhooks(harness.now)
    harness.act(acts.SetTopics("anna", FLUENCE, ()))
    assert served(harness) == {"WAZAA"}

    for webhook in late:
        harness.receive(webhook)

    assert late
    assert served(harness) == {"WAZAA"}
    assert (harness.list_reply_texts("FLUENCE#20"), dict(harness.state.waiting_causes)) == ([], {})
