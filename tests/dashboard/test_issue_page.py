"""An issue's page shows what ecos knows about it, and a person with triage access changes its links there."""

import re
from html import unescape
from unittest.mock import Mock

import pytest

from bot.basics.errors import Outage
from bot.basics.vocabulary import Relation
from bot.dashboard.issue.description import render_github_markdown
from bot.dashboard.issue.labels import RETRY_AFTER_MS
from bot.lab.sandbox import acts
from bot.record.inbound import TerminalCommandSubmitted
from bot.record.payload import Received
from tests.dashboard.visitor import Visitor, press
from tests.features.agents.claims.harness import AgentHarness
from tests.features.plans.drafts.sectioned import SectionHarness
from tests.features.plans.suggestions.harness import list_suggested, start_with_plan, suggest

ISSUE = "WAZAA#31"
ITEM = "gerivdb/WAZAA/31"
PAGE = f"/issues/{ITEM}"
BLOCKER = "FLUENCE#20"
DEPENDENCY = (ISSUE, "depends-on", BLOCKER)


class SectionPageHarness(AgentHarness, SectionHarness):
    """Has both a dashboard and approved sections."""


@pytest.fixture
def harness() -> AgentHarness:
    return AgentHarness()


def list_link_rows(visitor: Visitor, page: str, kind: str = "rows") -> list[tuple[str, str, list[str]]]:
    rows = visitor.json(page)["links"][kind]
    return [(row["verb"], row["other"]["name"], [source["login"] for source in row["sources"]]) for row in rows]


@pytest.mark.slow
def test_link_shows_on_both_issues_with_who_stated_it(harness: AgentHarness) -> None:
    harness.comment_and_settle("tom", ISSUE, f"Depends on gerivdb/{BLOCKER}")
    harness.comment_and_settle("anna", ISSUE, "Part of #29")
    rita = Visitor(harness, "rita")

    assert ("depends on", BLOCKER, ["tom"]) in list_link_rows(rita, PAGE)
    assert list_link_rows(rita, "/issues/gerivdb/FLUENCE/20") == [("is needed by", ISSUE, ["tom"])]
    assert [plan["name"] for plan in rita.json(PAGE)["plans"]] == ["WAZAA#29"]
    assert "#issuecomment-" in rita.html(PAGE)
    assert "/actions/" not in rita.html(PAGE)


@pytest.mark.slow
def test_link_from_the_terminal_does_not_name_the_account_of_the_machine(harness: AgentHarness) -> None:
    harness.propose(Received(TerminalCommandSubmitted("root", ("link", *DEPENDENCY))), "terminal:1")
    harness.settle()

    assert ("depends on", BLOCKER, ["operator"]) in list_link_rows(Visitor(harness, "rita"), PAGE)


def test_labels_are_named_and_github_is_asked_once(harness: AgentHarness, monkeypatch: pytest.MonkeyPatch) -> None:
    harness.act_and_settle(acts.AddLabel, "anna", ISSUE, "Good <first> issue")
    assert "Good &lt;first&gt; issue" in Visitor(harness).html(PAGE)
    monkeypatch.delattr("bot.github.reader.read_label_names")
    assert Visitor(harness).json(PAGE)["labels"] == ["Good <first> issue"]


@pytest.mark.slow
def test_page_says_that_labels_are_missing_while_github_is_down(
    harness: AgentHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    harness.act_and_settle(acts.AddLabel, "anna", ISSUE, "bug")
    with monkeypatch.context() as outage:
        outage.setattr("bot.github.reader.read_label_names", Mock(side_effect=Outage("down")))
        assert "names of all labels" in Visitor(harness).html(PAGE)

    harness.wait(RETRY_AFTER_MS)

    page = Visitor(harness).json(PAGE)
    assert (page["labels"], page["unnamed_labels"]) == (["bug"], 0)


@pytest.mark.slow
def test_description_has_the_approved_section_unless_it_names_a_hidden_repository() -> None:
    harness = SectionPageHarness()
    page = "/issues/gerivdb/WAZAA/29"
    harness.approve("**On track**")
    assert "<strong>On track</strong>" in Visitor(harness).html(page)
    harness.approve("**Behind**", "Vault#7")
    assert "Behind" not in Visitor(harness).html(page)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("relation", "link"), [("depends-on", DEPENDENCY), ("-depends-on", DEPENDENCY[::-1])], ids=["out", "in"]
)
def test_typed_link_and_its_removal_can_each_be_undone(
    harness: AgentHarness, relation: str, link: tuple[str, str, str]
) -> None:
    tom = Visitor(harness, "tom")

    linked = press(tom, tom.html(PAGE), "add-link", relation=relation, text=BLOCKER)
    assert link in harness.list_links()
    assert f"{link[0]} depends on {link[2]}" in linked
    unlinked = press(tom, linked, "unlink")
    assert link not in harness.list_links()
    press(tom, unlinked, "link")
    assert link in harness.list_links()


@pytest.mark.slow
def test_undo_puts_an_unlinked_task_back_into_its_plan(harness: AgentHarness) -> None:
    harness.edit_body("anna", "WAZAA#29", "## Tasks\n\n- [ ] #31")
    harness.settle()
    anna = Visitor(harness, "anna")
    plan_page = "/masters/gerivdb/WAZAA/29"
    summary = anna.json(plan_page)["summary"]

    notice = press(anna, anna.html(PAGE), "unlink")
    assert not anna.json(PAGE)["plans"]
    press(anna, notice, "link")

    assert anna.json(PAGE)["plans"]
    assert anna.json(plan_page)["summary"]["total"] == summary["total"]


@pytest.mark.slow
def test_mention_by_a_reader_is_offered_only_to_those_who_can_confirm_it(harness: AgentHarness) -> None:
    harness.comment_and_settle("rita", ISSUE, f"Depends on gerivdb/{BLOCKER}")
    tom = Visitor(harness, "tom")
    assert list_link_rows(Visitor(harness, "rita"), PAGE, "unconfirmed") == []
    assert list_link_rows(tom, PAGE, "unconfirmed") == [("depends on", BLOCKER, ["rita"])]

    press(tom, tom.html(PAGE), "confirm-link")

    assert ("depends on", BLOCKER, ["tom", "rita"]) in list_link_rows(tom, PAGE)


@pytest.mark.slow
@pytest.mark.parametrize("verdict", ["", "reject"])
def test_suggested_plan_is_confirmed_or_rejected_on_the_issues_page(verdict: str) -> None:
    harness = start_with_plan("- [ ] Mail invoices\n", AgentHarness)
    suggest(harness, "ECOYSTEM#236", passage="Mail invoices")
    anna = Visitor(harness, "anna")
    page = "/issues/gerivdb/ECOYSTEM/236"
    assert "Mail invoices" in anna.html(page)

    press(anna, anna.html(page), "likely-plan", verdict=verdict)

    assert not list_suggested(harness)
    assert len(anna.json(page)["plans"]) == (0 if verdict else 1)


@pytest.mark.slow
@pytest.mark.guard
def test_reader_cannot_link_and_hidden_item_is_answered_like_a_missing_one(harness: AgentHarness) -> None:
    harness.comment_and_settle("anna", "Vault#7", f"Depends on gerivdb/{ISSUE}")
    rita = Visitor(harness, "rita")
    before = harness.state.applied_index
    for action in ("link", "confirm-link", "likely-plan"):
        assert rita.post(f"/actions/{action}", item=ITEM, link=f"{ITEM} uses gerivdb/FLUENCE/20").status_code == 403
    answers = {
        rita.post("/actions/add-link", item=ITEM, relation="uses", text=f"{name}#7").text.replace(name, "")
        for name in ("Vault", "Crypt")
    }

    assert len(answers) == 1
    assert harness.state.applied_index == before
    assert "Vault" not in rita.html(PAGE)
    assert "Vault" in Visitor(harness, "anna").html(PAGE)


@pytest.mark.slow
def test_url_cannot_claim_a_link_that_does_not_exist(harness: AgentHarness) -> None:
    page = f"{PAGE}?change=linked&link={ITEM}+uses+gerivdb/FLUENCE/20"
    assert Visitor(harness, "tom").json(page)["change"] is None


def render(text: str) -> str:
    return render_github_markdown(text, {"api#1": "/issues/o/api/1"}.get)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("- [x] done", "disabled checked> done"),
        ("one\ntwo", "one<br>"),
        ("|a|\n|-|\n|b|", "<td>b</td>"),
        ("See api#1 and api#2.", '<a href="/issues/o/api/1">api#1</a> and api#2.'),
        ("`api#1`", "<code>api#1</code>"),
        ("(https://example.org/a).", ">https://example.org/a</a>)."),
        ("![A chart](https://example.org/a.png)", ">A chart</a>"),
        ('<img width="9" alt="A" src="https://example.org/a?b&amp;c" />', '<a href="https://example.org/a?b&amp;c"'),
        ("[The docs][1]\n\n[1]: https://example.org/a", ">The docs</a>"),
        pytest.param("- [ ] Do *this*, `that` and [more](https://example.org/a).\n" * 1_100, "<em>", id="longest"),
        ("<details><summary>More</summary>", "<details><summary>More</summary>"),
    ],
)
def test_description_is_rendered_as_on_github(text: str, expected: str) -> None:
    assert expected in render(text)


@pytest.mark.guard
@pytest.mark.parametrize(
    "text",
    [
        "<script>alert(1)</script>",
        "<img src=x onerror=alert(1)> </div> <form> <b>",
        """<img src="javascript:alert(1)"> <img src="https://example.org/&quot;onclick=alert(1)" onerror=alert(1)>""",
        "<details ontoggle=alert(1)>",
        "[x](javascript:alert(1)) [y](/sign-out) ![z](data:image/png;base64,AA)",
        'https://example.org/"onclick="alert(1) [![<i>"](https://example.org/a)](https://example.org/b)',
    ],
)
def test_description_has_no_markup_but_links_to_the_web(text: str) -> None:
    for tag in re.findall(r"<[^>]*>", render(text)):
        assert re.fullmatch(r'</?p>|</a>|<a href="https://[^"]*" rel="nofollow noreferrer">', tag), unescape(tag)


@pytest.mark.slow
def test_page_of_a_plan_adds_an_issue_and_undoes_that(harness: AgentHarness) -> None:
    page, tom = "/masters/gerivdb/WAZAA/29", Visitor(harness, "tom")
    assert "/actions/add-link" not in Visitor(harness, "rita").html(page)

    notice = press(tom, tom.html(page), "add-link", text=ISSUE)
    assert (ISSUE, "part-of", "WAZAA#29") in harness.list_links()
    assert 'name="page" value="plan"' in notice

    press(tom, notice, "unlink")
    assert (ISSUE, "part-of", "WAZAA#29") not in harness.list_links()


@pytest.mark.slow
def test_form_offers_each_relation_in_one_group(harness: AgentHarness) -> None:
    groups = Visitor(harness, "tom").json(PAGE)["links"]["relations"].values()

    assert sorted(value for group in groups for value in group if not value.startswith("-")) == sorted(Relation)


@pytest.mark.slow
def test_section_is_shown_once_after_a_person_has_edited_the_description() -> None:
    harness = SectionPageHarness()
    harness.approve("**On track**")
    harness.edit_body("anna", "WAZAA#29", "More. " + harness.get_body("WAZAA#29"))
    harness.settle()
    assert Visitor(harness).html("/issues/gerivdb/WAZAA/29").count("On track") == 1


@pytest.mark.slow
@pytest.mark.parametrize(
    "text",
    [
        "![" * 32_000,
        ("|a" * 250 + "|\n" + "|-" * 250 + "|\n" + "a\n" * 250 + "\n") * 40,
        f"[a]: https://example.org/{'x' * 3_000}\n\n" + "[a] " * 8_000,
    ],
    ids=["brackets", "missing cells", "repeated address"],
)
def test_description_that_would_take_long_to_render_is_shown_as_text(text: str) -> None:
    assert render(f"{text}<hr>") == f"<pre>{text}&lt;hr&gt;</pre>"


@pytest.mark.slow
def test_address_of_a_comment_or_on_another_host_does_not_lead_to_the_issues_page(harness: AgentHarness) -> None:
    url = "https://github.com/gerivdb/FLUENCE/issues/20"
    others = [f"{url}#issuecomment-7", url.replace("github.com", "example.org")]
    harness.edit_body("anna", ISSUE, " ".join((url, *others)))
    harness.settle()

    html = Visitor(harness).json(PAGE)["description_html"]

    assert re.findall('href="(.*?)"', html) == ["/issues/gerivdb/FLUENCE/20", *others]
