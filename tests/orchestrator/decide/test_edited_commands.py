"""A command has the right of whoever added its line, in whatever order the webhooks come."""

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.wire import Webhook
from bot.record.link import LinkDeclared
from bot.record.payload import Decided
from bot.vocabulary import CommentId, RepoName
from tests.replica.harness import ReplicaHarness, place

USES = "/ecos link #31 as uses"


def settled() -> ReplicaHarness:
    harness = ReplicaHarness()
    harness.flow()
    return harness


def unheard(harness: ReplicaHarness) -> list[Webhook]:
    """The webhooks of what was done since, kept from ecos."""
    return list(harness.world.due_webhooks(harness.now))


def hear(harness: ReplicaHarness, *hooks: Webhook) -> None:
    for hook in hooks:
        harness._doorstep.append(hook)
        harness.flow()


def declared(harness: ReplicaHarness) -> list[tuple[str, str]]:
    """Who declared a link to what, in order."""
    facts = (fact for one in harness.payloads() if isinstance(one, Decided) for fact in one.facts)
    return [
        (fact.provenance.login, harness.written(fact.link.target))
        for fact in facts
        if isinstance(fact, LinkDeclared)
    ]


def written_before(harness: ReplicaHarness, by: str, text: str) -> CommentId:
    comment = harness.say(by, "WAZAA#29", text)
    unheard(harness)
    harness.now += 5_000  # type: ignore[assignment]
    return comment


@pytest.mark.parametrize("by", ["stranger", "rita", "renobot"])
def test_who_mends_a_typo_lends_the_commands_beside_it_no_right(by: str) -> None:
    harness = settled()
    comment = written_before(harness, by, f"Teh tool:\n\n{USES}")
    harness.edit("anna", comment, f"The tool:\n\n{USES}")
    harness.flow()

    assert declared(harness) == []
    assert harness.reactions(comment) == []


@pytest.mark.parametrize(
    "before",
    [
        f"```\n{USES}\n```",
        f"<!--\n{USES}\n-->",
        f"<details>\n{USES}\n</details>",
        f"- {USES}x\n\n{USES}\u200b",
    ],
    ids=["fence", "hidden", "folded", "invisible character"],
)
def test_a_line_that_begins_to_count_by_an_edit_around_it_was_not_added(before: str) -> None:
    harness = settled()
    comment = written_before(harness, "stranger", before)
    harness.edit("anna", comment, USES)
    harness.flow()

    assert declared(harness) == []
    assert ["already here before the edit" in one for one in harness.said("WAZAA#29")] == [True]


def test_what_the_edit_adds_runs_with_the_editors_right() -> None:
    harness = settled()
    comment = written_before(harness, "stranger", USES)
    harness.edit("anna", comment, f"{USES}\n\n/ecos link #30 as uses")
    harness.flow()

    assert declared(harness) == [("anna", "WAZAA#30")]


def test_a_line_that_somebody_else_wrote_again_runs() -> None:
    harness = settled()
    comment = harness.say("stranger", "WAZAA#29", USES)
    harness.flow()
    harness.edit("anna", comment, "Not you.")
    harness.flow()
    harness.edit("anna", comment, USES)
    harness.flow()

    assert declared(harness) == [("anna", "WAZAA#31")]


@pytest.mark.parametrize("turned", [False, True], ids=["in order", "the other way round"])
def test_each_line_runs_once_whatever_is_heard_first(turned: bool) -> None:
    harness = settled()
    comment = harness.say("tom", "WAZAA#29", USES)
    harness.now += 2_000  # type: ignore[assignment]
    harness.edit("anna", comment, f"Please:\n\n{USES}\n\n/ecos link #30 as uses")
    hooks = unheard(harness)
    hear(harness, *(hooks[::-1] if turned else hooks))

    assert sorted(declared(harness)) == [("anna", "WAZAA#30"), ("tom", "WAZAA#31")]


def test_the_commands_of_a_new_issue_run_though_its_label_is_heard_first() -> None:
    harness = settled()
    opened = place(harness.open("tom", "WAZAA", "Labelled", USES))
    harness.act(acts.AddLabel("tom", opened.repo, opened.number, "bug"))
    hear(harness, *unheard(harness)[::-1])

    assert declared(harness) == [("tom", "WAZAA#31")]


def test_a_move_runs_nothing_again_and_keeps_what_numbers_mean() -> None:
    harness = settled()
    body = "Depends on #31\n\n/ecos link #30 as uses"
    moving = place(harness.open("anna", "WAZAA", "Moving", body))
    harness.flow()
    harness.act(
        acts.TransferIssue("anna", moving.repo, moving.number, RepoName("gerivdb", "FLUENCE"))
    )
    harness.flow()

    assert declared(harness) == [("anna", "WAZAA#30")]
    assert ("FLUENCE#21", "depends-on", "WAZAA#31") in harness.links()
