"""``/ecos related``: what it lists, which master issue it names, and what it keeps hidden."""

import pytest

from bot.basics.vocabulary import RepoName
from bot.lab.sandbox import acts
from tests.features.agents.claims.harness import AgentHarness
from tests.replica.harness import IssueName, parse_issue_name

pytestmark = pytest.mark.slow


@pytest.fixture
def harness() -> AgentHarness:
    return AgentHarness()


def related(harness: AgentHarness, where: IssueName) -> str:
    harness.settle()
    harness.comment("rita", where, "/ecos related")
    harness.settle()
    return harness.list_reply_texts(where)[-1]


def test_related_command_lists_five_visible_items_across_repositories_best_first(harness: AgentHarness) -> None:
    harness.create_issue("anna", "Vault", "Login forgets passwords")
    harness.create_issue("anna", "ECOYSTEM", "Login forgets old passwords")
    for word in ("colour", "font", "icon", "sound", "border"):
        harness.create_issue("anna", "DevTools", f"Login {word}")
    harness.create_issue("anna", "DevTools", "Hidden", "<!-- Login forgets passwords -->")
    new, links = harness.create_issue("tom", "FLUENCE", "Login forgets passwords"), harness.list_links()

    reply = related(harness, new)

    rows = [row for row in reply.splitlines() if row.startswith("- ")]
    assert len(rows) == 5
    assert "Login forgets old passwords" in rows[0]
    assert not any(word in reply for word in ("Vault", "Hidden", "FLUENCE", "master issue"))
    assert harness.list_links() == links


def test_related_command_suggests_a_master_issue_and_gives_the_reason(harness: AgentHarness) -> None:
    plan = "Some words.\n" * 40 + "- [ ] Rotate signing keys"
    harness.act(acts.EditIssue("anna", parse_issue_name("WAZAA#29").repo, 29, "Roadmap", plan))
    by_line = harness.create_issue("tom", "FLUENCE", "Signing keys never rotate")

    reply = related(harness, by_line)
    assert "Likely master issue: [WAZAA\\#29]" in reply
    assert "has similar words. To add this to it, write `/ecos part of WAZAA#29`" in reply

    harness.comment("anna", by_line, "/ecos part of WAZAA#29")
    assert "This belongs to the master issue [WAZAA\\#29]" in related(harness, by_line)
    assert "master issue" not in related(harness, harness.create_issue("tom", "FLUENCE", "Zebra"))
    assert "master issue" not in related(harness, harness.create_issue("tom", "DevTools", "Giraffe"))


@pytest.mark.parametrize("words", ["related", "related to"])
def test_related_command_with_an_issue_argument_creates_a_link(harness: AgentHarness, words: str) -> None:
    harness.comment_and_settle("anna", "WAZAA#31", f"/ecos {words} FLUENCE#20")

    assert any({*link} == {"WAZAA#31", "relates", "FLUENCE#20"} for link in harness.list_links())


def test_issue_form_boilerplate_does_not_make_issues_similar(harness: AgentHarness) -> None:
    form = (
        "### Is there an existing issue?\r\n\r\n- [X] I have searched the tracker\r\n\r\n"
        "### Logs\n\n_No response_\n\n**Current behaviour**\n\n"
    )
    harness.create_issue("tom", "DevTools", "Zebra", form + "Stripes fade")
    harness.create_issue("tom", "DevTools", "Okapi", form + "Neck aches")

    reply = related(harness, harness.create_issue("tom", "FLUENCE", "Giraffe", form + "Long neck"))

    assert "Okapi" in reply
    assert "Zebra" not in reply


def test_related_command_says_when_no_item_is_similar(harness: AgentHarness) -> None:
    reply = related(harness, harness.create_issue("tom", "FLUENCE", "Giraffe"))

    assert reply == "No item that can be shown here has similar words."


def test_related_command_offers_an_open_issue_of_the_plan_for_a_pull_request(harness: AgentHarness) -> None:
    issue = harness.create_issue("anna", "WAZAA", "Rotate signing keys", "Part of #29")
    opened = harness.act(acts.OpenPull("tom", RepoName("gerivdb", "FLUENCE"), "Rotate the signing keys", ""))
    pull = f"FLUENCE#{opened.number}"

    command = f"/ecos implements {issue}"
    assert f"write `{command}`" in related(harness, pull)

    harness.comment("anna", pull, command)
    assert "This belongs to the master issue [WAZAA\\#29]" in related(harness, pull)
