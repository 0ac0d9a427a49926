"""A command runs with the permission of the user who added its line, in whatever order the webhooks arrive."""

import pytest

from bot.basics.vocabulary import CommentId, RepoName
from bot.lab.sandbox import acts
from bot.lab.sandbox.wire import Webhook
from bot.record.link_facts import LinkAddedByCommand
from bot.record.payload import Decided
from tests.replica.harness import ReplicaHarness, parse_issue_name

pytestmark = pytest.mark.slow

USES = "/ecos link #31 as uses"


def settled() -> ReplicaHarness:
    harness = ReplicaHarness()
    harness.run_until_idle()
    return harness


def unheard(harness: ReplicaHarness) -> list[Webhook]:
    """The webhooks of what was done since, kept from ecos."""
    return list(harness.world.due_webhooks(harness.now))


def hear(harness: ReplicaHarness, *hooks: Webhook) -> None:
    for hook in hooks:
        harness._undelivered_webhooks.append(hook)
        harness.run_until_idle()


def declared(harness: ReplicaHarness) -> list[tuple[str, str]]:
    """Who declared a link to what, in order."""
    facts = (fact for payload in harness.list_payloads() if isinstance(payload, Decided) for fact in payload.facts)
    return [
        (fact.provenance.login, harness.format_issue_name(fact.link.target))
        for fact in facts
        if isinstance(fact, LinkAddedByCommand)
    ]


def written_before(harness: ReplicaHarness, by: str, text: str) -> CommentId:
    comment = harness.comment(by, "WAZAA#29", text)
    unheard(harness)
    harness.now += 5_000  # type: ignore[assignment]
    return comment


@pytest.mark.guard
@pytest.mark.parametrize("by", ["stranger", "rita", "renobot"])
def test_maintainer_fixing_a_typo_does_not_authorize_existing_command_in_comment(by: str) -> None:
    harness = settled()
    comment = written_before(harness, by, f"Teh tool:\n\n{USES}")
    harness.edit_comment("anna", comment, f"The tool:\n\n{USES}")
    harness.run_until_idle()

    assert declared(harness) == []
    assert harness.list_own_reactions(comment) == []


@pytest.mark.guard
@pytest.mark.parametrize(
    "before",
    [f"```\n{USES}\n```", f"<!--\n{USES}\n-->", f"<details>\n{USES}\n</details>", f"- {USES}x\n\n{USES}\u200b"],
    ids=["fence", "hidden", "folded", "invisible character"],
)
def test_command_uncovered_by_removing_surrounding_markup_is_not_run(before: str) -> None:
    harness = settled()
    comment = written_before(harness, "stranger", before)
    harness.edit_comment("anna", comment, USES)
    harness.run_until_idle()

    assert declared(harness) == []
    assert ["already here before the edit" in reply for reply in harness.list_reply_texts("WAZAA#29")] == [True]


@pytest.mark.guard
def test_command_added_by_edit_runs_with_editors_permission() -> None:
    harness = settled()
    comment = written_before(harness, "stranger", USES)
    harness.edit_comment("anna", comment, f"{USES}\n\n/ecos link #30 as uses")
    harness.run_until_idle()

    assert declared(harness) == [("anna", "WAZAA#30")]


@pytest.mark.guard
def test_command_removed_and_retyped_by_maintainer_runs_as_that_maintainer() -> None:
    harness = settled()
    comment = harness.comment("stranger", "WAZAA#29", USES)
    harness.run_until_idle()
    harness.edit_comment("anna", comment, "Not you.")
    harness.run_until_idle()
    harness.edit_comment("anna", comment, USES)
    harness.run_until_idle()

    assert declared(harness) == [("anna", "WAZAA#31")]


@pytest.mark.parametrize("turned", [False, True], ids=["in order", "the other way round"])
def test_each_command_of_edited_comment_runs_once_as_its_author_in_any_webhook_order(turned: bool) -> None:
    harness = settled()
    comment = harness.comment("tom", "WAZAA#29", USES)
    harness.now += 2_000  # type: ignore[assignment]
    harness.edit_comment("anna", comment, f"Please:\n\n{USES}\n\n/ecos link #30 as uses")
    hooks = unheard(harness)
    hear(harness, *(hooks[::-1] if turned else hooks))

    assert sorted(declared(harness)) == [("anna", "WAZAA#30"), ("tom", "WAZAA#31")]


def test_commands_in_new_issue_run_when_label_webhook_arrives_first() -> None:
    harness = settled()
    opened = parse_issue_name(harness.create_issue("tom", "WAZAA", "Labelled", USES))
    harness.act(acts.AddLabel("tom", opened.repo, opened.number, "bug"))
    hear(harness, *unheard(harness)[::-1])

    assert declared(harness) == [("tom", "WAZAA#31")]


def test_issue_transfer_reruns_no_commands_and_keeps_targets_of_short_references() -> None:
    harness = settled()
    body = "Depends on #31\n\n/ecos link #30 as uses"
    moving = parse_issue_name(harness.create_issue("anna", "WAZAA", "Moving", body))
    harness.run_until_idle()
    harness.act(acts.TransferIssue("anna", moving.repo, moving.number, RepoName("gerivdb", "FLUENCE")))
    harness.run_until_idle()

    assert declared(harness) == [("anna", "WAZAA#30")]
    assert ("FLUENCE#21", "depends-on", "WAZAA#31") in harness.list_links()
