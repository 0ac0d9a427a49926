"""A command has the right of whoever added its line, in whatever order the webhooks come."""

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.wire import Webhook
from bot.record.link import LinkDeclared
from bot.record.payload import Decided
from bot.vocabulary import CommentId, RepoName
from tests.replica.harness import Village, place

USES = "/ecos link #31 as uses"


def settled() -> Village:
    village = Village()
    village.flow()
    return village


def unheard(village: Village) -> list[Webhook]:
    """The webhooks of what was done since, kept from ecos."""
    return list(village.world.due_webhooks(village.now))


def hear(village: Village, *hooks: Webhook) -> None:
    for hook in hooks:
        village._doorstep.append(hook)
        village.flow()


def declared(village: Village) -> list[tuple[str, str]]:
    """Who declared a link to what, in order."""
    facts = (fact for one in village.payloads() if isinstance(one, Decided) for fact in one.facts)
    return [
        (fact.provenance.login, village.written(fact.link.target))
        for fact in facts
        if isinstance(fact, LinkDeclared)
    ]


def written_before(village: Village, by: str, text: str) -> CommentId:
    comment = village.say(by, "WAZAA#29", text)
    unheard(village)
    village.now += 5_000  # type: ignore[assignment]
    return comment


@pytest.mark.parametrize("by", ["stranger", "rita", "renobot"])
def test_who_mends_a_typo_lends_the_commands_beside_it_no_right(by: str) -> None:
    village = settled()
    comment = written_before(village, by, f"Teh tool:\n\n{USES}")
    village.edit("anna", comment, f"The tool:\n\n{USES}")
    village.flow()

    assert declared(village) == []
    assert village.reactions(comment) == []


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
    village = settled()
    comment = written_before(village, "stranger", before)
    village.edit("anna", comment, USES)
    village.flow()

    assert declared(village) == []
    assert ["already here before the edit" in one for one in village.said("WAZAA#29")] == [True]


def test_what_the_edit_adds_runs_with_the_editors_right() -> None:
    village = settled()
    comment = written_before(village, "stranger", USES)
    village.edit("anna", comment, f"{USES}\n\n/ecos link #30 as uses")
    village.flow()

    assert declared(village) == [("anna", "WAZAA#30")]


def test_a_line_that_somebody_else_wrote_again_runs() -> None:
    village = settled()
    comment = village.say("stranger", "WAZAA#29", USES)
    village.flow()
    village.edit("anna", comment, "Not you.")
    village.flow()
    village.edit("anna", comment, USES)
    village.flow()

    assert declared(village) == [("anna", "WAZAA#31")]


@pytest.mark.parametrize("turned", [False, True], ids=["in order", "the other way round"])
def test_each_line_runs_once_whatever_is_heard_first(turned: bool) -> None:
    village = settled()
    comment = village.say("tom", "WAZAA#29", USES)
    village.now += 2_000  # type: ignore[assignment]
    village.edit("anna", comment, f"Please:\n\n{USES}\n\n/ecos link #30 as uses")
    hooks = unheard(village)
    hear(village, *(hooks[::-1] if turned else hooks))

    assert sorted(declared(village)) == [("anna", "WAZAA#30"), ("tom", "WAZAA#31")]


def test_the_commands_of_a_new_issue_run_though_its_label_is_heard_first() -> None:
    village = settled()
    opened = place(village.open("tom", "WAZAA", "Labelled", USES))
    village.act(acts.AddLabel("tom", opened.repo, opened.number, "bug"))
    hear(village, *unheard(village)[::-1])

    assert declared(village) == [("tom", "WAZAA#31")]


def test_a_move_runs_nothing_again_and_keeps_what_numbers_mean() -> None:
    village = settled()
    body = "Depends on #31\n\n/ecos link #30 as uses"
    moving = place(village.open("anna", "WAZAA", "Moving", body))
    village.flow()
    village.act(
        acts.TransferIssue("anna", moving.repo, moving.number, RepoName("gerivdb", "FLUENCE"))
    )
    village.flow()

    assert declared(village) == [("anna", "WAZAA#30")]
    assert ("FLUENCE#21", "depends-on", "WAZAA#31") in village.links()
