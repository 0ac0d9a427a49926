"""A split is edited, revised and approved on the dashboard, and nothing that was typed gets lost."""

import re
from copy import replace

import pytest

from bot.basics.vocabulary import Language
from bot.crews.port import Finished
from bot.crews.split_draft import SplitDraft
from bot.features.agents.split.editing import find_changed_fields, read_fields, write_fields
from bot.features.plans.drafts.comment_editing import DraftCommentEditSubmitted
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.record.draft import CrewFault, DraftAuthorKind
from tests.dashboard.editor_harness import DraftForm, PlannedSite, PolledSite, Site, build_site_with_split
from tests.dashboard.mornings_harness import PageText
from tests.dashboard.visitor import Visitor, sign_in_with_key
from tests.features.agents.split.split_harness import FIRST, HERE, PLAN
from tests.replica.harness import build_test_policy

long = pytest.mark.long
CODE = "Change `__init__.py`:\n\n```python\nrate = 1\n```"
PROPOSAL = """- [x] N1 `One`
- [ ] N10 `Ten`
- [x] D1 `api#1` waits for `api#2`

### N10

```text
repository: web

- [x] N1 is no row here
```

### N1

A note of a person.

```text
repository: api
needs: N10
```"""


@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize(
    "changes",
    [
        {"N1.ticked": "no", "N10.ticked": "yes", "D1.ticked": "no"},
        {"N1.title": "`a` and ``b``", "N10.title": "Sign it (manual)"},
        {"N10.body": f"{CODE}\n### N1\n- [x] N7 `Seven`", "N1.body": "needs: N3"},
        {"N1.needs": "", "N10.needs": "api#3", "N1.manual": "yes", "N1.passages": "3-5, 9"},
    ],
)
def test_written_fields_are_read_back_and_change_no_other_field(changes, language):
    text = write_fields(PROPOSAL, changes, language)
    assert read_fields(text) == {**read_fields(PROPOSAL), **changes}
    assert "A note of a person." in text


def test_line_break_in_a_title_cannot_add_an_issue():
    fields = read_fields(PROPOSAL)
    form = {**fields, "N1.title": "A\r\n- [x] N2 B"}
    assert find_changed_fields(fields, form) == {"N1.title": "A - [x] N2 B"}


@pytest.mark.slow
def test_approve_with_unsaved_edits_files_what_the_form_shows_at_once():
    site = build_site_with_split()
    form = DraftForm(Visitor(site, "anna"), site.page())
    typed = {
        "N1.ticked": "",
        "N3.title": "Page us",
        "N3.body": CODE,
        "N3.repository": "gerivdb/FLUENCE",
        "N3.needs": "N2",
    }

    assert form.press("approve", typed).status_code == 303

    site.settle()
    second, third = site.filed()
    assert (third.title, third.at.repo) == ("Page us", site.get_item_id("FLUENCE#20").repo)
    assert CODE in third.body
    assert any((link.source, link.target) == (third.at, second.at) for link in site.state.links)
    assert "- [ ] N1" in site.proposal().body
    assert "- [x] N3 `Page us`" in site.proposal().body
    graph = site.proposal().body.partition("```mermaid")[2].partition("```")[0]
    assert ("Page us" in graph, "N1" in graph, graph.count("-->")) == (True, False, 2), graph


def test_edit_without_write_rights_or_csrf_token_changes_nothing():
    site = build_site_with_split()
    anna = Visitor(site, "anna")
    tom = Visitor(site, "tom")
    before = site.proposal().body
    fields = DraftForm(anna, site.page()).fields | {"N1.title": "Other", "wish": "Fewer"}
    assert tom.json(site.page())["editor"] is None
    for path in ("/actions/save-draft", "/actions/revise", "/actions/approve"):
        assert tom.post(path, **fields).status_code == 403
        refusal = anna.post(path, **fields | {"csrf": "old"})
        assert (refusal.status_code, "N1.title: Other" in refusal.text) == (403, True)
    text = site.log_calls.build_text("Other", site.get_item_id(HERE))
    edit = DraftCommentEditSubmitted(site.get_item_id(HERE), fields["draft"], tom.user, fields["version"], text.id)
    site.run(site.log_calls.submit_and_await_decision(edit, text))
    site.settle()
    assert site.proposal().body == before


@pytest.mark.slow
def test_edit_that_crossed_one_on_github_shows_both_and_needs_a_second_approval():
    site = build_site_with_split()
    form = DraftForm(Visitor(site, "anna"), site.page())
    site.change(("[x] N1", "[ ] N1"), ("N3 `Alerts on slow agents`", "N3 `Theirs`"))

    refusal = form.press("approve", {"N3.title": "Mine"})

    assert ">Theirs</pre>" in refusal.text
    assert (form.fields["N1.ticked"], form.fields["N3.title"], site.filed()) == ("", "Mine", [])
    form.press("approve")
    site.settle()
    assert [issue.title for issue in site.filed()][1:] == ["Mine"]


@pytest.mark.slow
def test_edit_on_github_that_is_not_polled_yet_is_not_overwritten():
    site = PolledSite()
    form = DraftForm(sign_in_with_key(site), site.page())
    site.untick_first_issue()

    assert "has not read yet" in form.press("approve", {"N2.ticked": ""}).text

    assert site.list_filed() == []
    assert "This has changed" in form.press("approve").text
    form.press("approve")
    assert site.list_filed() == ["N3"]


@long
def test_operators_saved_edit_can_be_approved_on_github_at_once():
    site = PolledSite()
    form = DraftForm(sign_in_with_key(site), site.page())
    assert form.press("save-draft", {"N2.ticked": ""}).headers["location"] == site.page()
    assert form.press("save-draft").is_redirect  # a double click
    assert site.proposal().body.count("ecos:by") == 1
    site.sleep(2_000)
    site.comment("anna", HERE, "/ecos approve")
    assert site.list_filed() == ["N1", "N3"]


@long
@pytest.mark.parametrize(
    ("name", "value", "advice"),
    [
        ("N1.title", "", "It needs a title"),
        ("N1.body", "a <!-- b", "GitHub could hide"),
        ("N1.body", "</textarea><script>a</script>", "It has HTML"),
        pytest.param("N1.body", "é" * 70_000, "would not fit", id="huge"),
        ("N1.needs", "N9", "neither a key"),
        ("N1.passages", "all", "as numbers"),
    ],
)
def test_refused_approval_says_why_and_keeps_all_fields(name, value, advice):
    site = build_site_with_split()
    form = DraftForm(sign_in_with_key(site), site.page())
    typed = {name: value, "N2.ticked": "", "N3.body": CODE, "together": "no"}

    refusal = form.press("approve", typed)

    assert advice in refusal.text
    assert "<script>" not in refusal.text
    assert typed.items() <= form.fields.items()
    site.settle()
    assert site.filed() == []


@long
def test_form_of_a_replaced_proposal_shows_what_was_typed_and_the_new_proposal():
    site = build_site_with_split()
    old_path = site.page()
    form = DraftForm(Visitor(site, "anna"), old_path)
    site.tell("/ecos split")

    page = form.press("save-draft", {"N1.body": "My words"}).text

    assert ">My words</pre>" in page
    assert f'href="{site.page()}"' in page
    assert site.page() not in Visitor(site).get(old_path).text


@pytest.mark.slow
def test_revision_gives_the_planner_answers_and_edits_and_leads_to_the_new_proposal():
    site = PlannedSite()
    anna = site.visit("anna")
    form = DraftForm(anna, site.page())
    typed = {"answer-1": "By mail", "wish": "Shorter --agent other", "N1.title": "Measure it"}
    assert "has not seen your answers" in form.press("approve", typed).text
    assert "Answers and feedback are not" in form.press("save-draft").text
    site.answer = replace(site.answer, proposal=SplitDraft((replace(FIRST, title="Revised"),), ()))

    new_path = form.press("revise").headers["location"]

    site.settle()
    wish = site.jobs[-1].brief.wish
    assert wish.words.endswith("`Mail or pager?` → “By mail” Shorter --agent other")
    assert wish.earlier.issues[0].title == "Measure it"
    assert DraftForm(anna, new_path).fields["N1.title"] == "Revised"


@long
def test_page_is_live_only_while_a_revision_is_written_and_the_old_proposal_takes_no_edit():
    site = PlannedSite()
    site.course = replace(site.course, drafting=30_000)
    anna = site.visit("anna")
    form = DraftForm(anna, site.page())
    new_path = form.press("revise", {"wish": "Fewer"}).headers["location"]

    waiting_page = anna.html(new_path)
    refusal = form.press("save-draft", {"N1.title": "Late"})

    for expected in ("A language model plans.", "live.js", 'http-equiv="refresh"'):
        assert expected in waiting_page
    assert (refusal.status_code, form.fields["N1.title"]) == (400, "Late")
    assert f'href="{new_path}"' in refusal.text
    site.settle()
    assert "live.js" not in anna.html(new_path)
    assert 'http-equiv="refresh"' not in anna.html(new_path)


@long
@pytest.mark.parametrize(("status", "advice"), [(502, "not confirmed"), (422, "GitHub refused")])
def test_edit_that_github_does_not_take_stays_in_the_form_and_can_be_sent_again(status, advice):
    site = build_site_with_split()
    form = DraftForm(Visitor(site, "anna"), site.page())
    site.world.faults = FaultSchedule((Rule(ErrorStatus(status), "PATCH", "/comments/", times=1_000),))

    assert advice in form.press("approve", {"N3.title": "Mine"}).text

    site.world.faults = FaultSchedule()
    site.settle()
    assert site.filed() == []
    assert form.press("approve").is_redirect
    site.settle()
    assert site.filed()[-1].title == "Mine"


@long
def test_page_shows_a_saved_mistake_and_a_changed_plan_before_any_approval():
    site = build_site_with_split()
    anna = Visitor(site, "anna")
    assert anna.json(site.page())["problems"] == []
    DraftForm(anna, site.page()).press("save-draft", {"N3.needs": "N9"})
    assert [problem["key"] for problem in anna.json(site.page())["problems"]] == ["N3"]
    site.edit_body("anna", HERE, f"More words.\n\n{PLAN}")
    site.settle()
    assert "The plan has changed" in anna.html(site.page())


@long
def test_failed_revision_shows_why_with_the_wish_and_the_earlier_proposal():
    site = PlannedSite()
    anna = site.visit("anna")
    old_path = site.page()
    site.answer = Finished((), DraftAuthorKind.TEMPLATE, fault=CrewFault.UNREACHABLE)
    new_path = DraftForm(anna, old_path).press("revise", {"wish": "Fewer"}).headers["location"]
    site.settle()

    page = anna.get(new_path).text

    assert "server cannot be reached" in page
    assert ">Fewer</pre>" in page
    assert f'href="{old_path}"' in page
    assert "Fewer" not in site.visit("tom").get(new_path).text


@long
def test_french_page_without_a_planner_saves_edits_and_shows_passages():
    site = Site(policy=build_test_policy(language="fr"))
    site.edit_body("anna", HERE, PLAN)
    site.tell("/ecos split")
    anna = Visitor(site, "anna")

    DraftForm(anna, site.page()).press("save-draft", {"N3.manual": "yes", "N3.passages": "1"})

    page = anna.html(site.page())
    assert "manuel: oui" in site.proposal().body
    assert ">We need to know how fast agents are.</pre>" in page
    assert "Une révision demande un planificateur" in page
    assert "   3  - [x] Consensus" in page
    assert "/actions/revise" not in page


@long
def test_planner_that_failed_tries_again_without_a_wish():
    site = PlannedSite()
    good_answer = site.answer
    site.answer = Finished((), DraftAuthorKind.TEMPLATE, fault=CrewFault.UNANSWERED)
    site.tell("/ecos split")
    site.answer = good_answer
    anna = site.visit("anna")
    assert "Let the planner try" in anna.html(site.page())
    assert "selected>gerivdb/" in anna.html(site.page())

    new_path = DraftForm(anna, site.page()).press("revise").headers["location"]

    site.settle()
    assert DraftForm(anna, new_path).fields["N1.title"] == FIRST.title


def list_open_folds(page: str) -> list[str]:
    return re.findall(r'<details class="edit" open[^>]*><summary>Edit<span class="visually-hidden"> (\w+)', page)


@pytest.mark.slow
def test_proposal_is_a_document_whose_fields_open_only_for_unsaved_edits_and_problems():
    site = build_site_with_split()
    anna = Visitor(site, "anna")
    form = DraftForm(anna, site.page())
    form.press("save-draft", {"N3.title": "Call `page`", "N3.body": "- **Now**"})

    page = anna.html(site.page())
    refusal = DraftForm(anna, site.page()).press("approve", {"N1.title": "", "N2.body": "Mine", "N3.ticked": ""}).text

    assert "Call <code>page</code></h3>" in page
    assert "<li><strong>Now</strong></li>" in page
    assert page.index("3 issues are proposed for WAZAA") < page.index(">Approve<") < page.index('id="N1"')
    assert (list_open_folds(page), list_open_folds(refusal)) == ([], ["N1", "N2"])


@pytest.mark.slow
def test_planners_question_is_shown_as_prose_with_the_words_that_it_is_about():
    site = PlannedSite()

    (question,) = site.visit("anna").json(site.page())["editor"]["questions"]

    assert (question["words"], question["about"]) == ("Mail or pager?", "Alerts on slow agents")


@pytest.mark.slow
def test_warning_of_ecos_precedes_the_models_mark_and_the_author_is_named_without_a_click():
    site = PlannedSite()

    text = PageText(site.visit("anna").html(site.page())).unfolded

    facts = ("could see neither the code", "Draft written by AI", "Written by", "agents will take it as their task")
    assert sorted(facts, key=text.index) == [*facts]


def test_page_of_an_approved_draft_says_so_and_leads_to_the_plan() -> None:
    site = build_site_with_split()
    anna, path = Visitor(site, "anna"), site.page()
    plan = DraftForm(anna, path).press("approve").headers["location"]
    anna.html(plan)  # That page takes the confirmation.

    page = anna.html(path)

    assert "is approved" in page
    assert f'href="{plan}"' in page
    assert anna.get("/drafts/0123456789").status_code == 404


def test_saving_says_that_errors_still_forbid_the_approval() -> None:
    site = build_site_with_split()
    anna, path = Visitor(site, "anna"), site.page()

    DraftForm(anna, path).press("save-draft", {"N1.needs": "N9"})

    assert "Saved, but" in anna.html(path)
