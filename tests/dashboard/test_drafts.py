"""Approving a draft on the dashboard applies only to the version that its page showed."""

import pytest

from bot.basics.vocabulary import Permission, TextId
from bot.dashboard.markdown import render_markdown
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.lab.sandbox import acts
from bot.record.inbound import DashboardCommandSubmitted, TerminalCommandSubmitted
from bot.record.payload import Received
from bot.state.feature_tables.shared_runs import has_active_shared_run
from bot.work.shared_runs import map_issues_to_plans_with_shared_runs
from bot.work.status import build_work_for_readers
from tests.dashboard.editor_harness import PolledSite, Site, build_site_with_split
from tests.dashboard.visitor import Visitor, parse_form_fields, sign_in_with_key
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.split.split_harness import HERE, WAZAA
from tests.features.plans.plan_lines.lines_harness import Plan

pytestmark = pytest.mark.slow

APPROVE = "/actions/approve"
long = pytest.mark.long


@pytest.mark.parametrize("by_key", [False, True])
def test_approval_of_a_split_is_rejected_if_the_draft_changed_after_page_load(by_key: bool) -> None:
    site = build_site_with_split()
    anna, tom = sign_in_with_key(site) if by_key else Visitor(site, "anna"), Visitor(site, "tom")
    old = parse_form_fields(anna.html(site.page()), APPROVE)
    assert tom.json(site.page())["text"] is None
    assert tom.post(APPROVE, **old).status_code == 403
    site.change(("N3 `Alerts on slow agents`", "N3 `Page on slow agents`"))
    site.wait(3 * MINUTE)
    assert "This has changed" in anna.post(APPROVE, **old).text
    user = Visitor(site, "anna").user
    assert user is not None
    overtaken = DashboardCommandSubmitted(
        site.get_item_id(HERE), user, ("approve", old["draft"]), TextId(old["version"])
    )
    assert site.run(site.log_calls.submit_and_await_decision(overtaken))[1][0].failed
    assert site.filed() == []
    page = anna.html(site.page())
    assert ">Page on slow agents</h3>" in page
    assert anna.post(APPROVE, **parse_form_fields(page, APPROVE)).status_code == 303
    site.settle()
    assert [issue.title for issue in site.filed()][2:] == ["Page on slow agents"]


def test_only_the_operator_may_choose_run_together_when_approving_a_split():
    site = build_site_with_split()
    site.tell("/ecos track")
    site.act(acts.SetRole("anna", WAZAA, "rita", Permission.WRITE))
    site.settle()
    operator, rita = sign_in_with_key(site), Visitor(site, "rita")
    page = operator.html(site.page())
    form = parse_form_fields(page, APPROVE) | {"together": "yes"}
    assert 'name="together"' in page

    ritas_page = rita.html(site.page())
    assert 'name="together"' not in ritas_page
    assert "No agent is running" in page
    assert rita.json(site.page())["preflight"] is None
    assert rita.post(APPROVE, **parse_form_fields(ritas_page, APPROVE), together="yes").status_code == 403

    assert operator.post(APPROVE, **form).status_code == 303
    assert has_active_shared_run(site.get_item_id(HERE), site.state)
    site.settle()
    assert site.filed()


def test_together_is_preselected_for_an_untracked_issue_and_covers_the_filed_issues():
    site = build_site_with_split()
    operator = sign_in_with_key(site)
    page = operator.html(site.page())
    assert '<option value="yes" selected>' in page
    operator.post(APPROVE, **parse_form_fields(page, APPROVE) | {"together": "yes"})
    site.settle()
    plans = map_issues_to_plans_with_shared_runs(build_work_for_readers(site.state, None))
    assert [plans.get(issue.at) for issue in site.filed()] == [site.get_item_id(HERE)] * 3


@long
def test_approving_a_split_needs_write_access_to_each_target_repository() -> None:
    site = build_site_with_split()
    site.act(acts.SetRole("anna", WAZAA, "rita", Permission.WRITE))
    site.change(("WAZAA\nskills:\nneeds:\nlines: 6", "FLUENCE\nskills:\nneeds:\nlines: 6"))
    site.wait(3 * MINUTE)
    rita = Visitor(site, "rita")
    form = parse_form_fields(rita.html(site.page()), APPROVE)
    assert "N3: You may not write in its repository." in rita.post(APPROVE, **form).text
    assert rita.post("/actions/reject", **form).status_code == 303
    site.settle()
    assert (site.filed(), [*OPEN_DRAFTS.of(site.state)]) == ([], [])


@pytest.mark.guard
def test_split_draft_without_checkboxes_offers_reject_but_not_approve() -> None:
    site = build_site_with_split()
    proposal = site.proposal()
    site.edit_comment("anna", proposal.id, proposal.body.replace("- [x] ", "- "))
    site.settle()

    page = Visitor(site, "anna").html(site.page())

    assert (">Approve<" in page, "If you approve" in page, ">Reject<" in page) == (False, False, True)


@pytest.mark.guard
def test_home_page_offers_to_approve_a_split_only_while_it_has_checkboxes() -> None:
    site = build_site_with_split()
    assert ">Read and approve<" in Visitor(site, "anna").html("/")

    proposal = site.proposal()
    site.edit_comment("anna", proposal.id, proposal.body.replace("- [x] ", "- "))
    site.settle()

    home = Visitor(site, "anna").html("/")
    assert (">Read and approve<" in home, ">Read<" in home) == (False, True)


def test_dashboard_approval_is_rejected_until_an_edit_of_the_draft_is_polled() -> None:
    site = PolledSite()
    anna = sign_in_with_key(site)
    form = parse_form_fields(anna.html(site.page()), APPROVE)
    site.untick_first_issue()
    refusal = anna.post(APPROVE, **form)
    assert refusal.status_code == 400
    assert "If you have just edited it, I have not read that yet" in refusal.text
    assert "--link-theory" not in refusal.text
    assert site.list_filed() == []

    assert "This has changed" in anna.post(APPROVE, **form).text
    anna.post(APPROVE, **parse_form_fields(anna.html(site.page()), APPROVE))
    assert site.list_filed() == ["N2", "N3"]


def test_cli_approval_is_rejected_until_an_edit_of_the_draft_is_polled() -> None:
    site = PolledSite()
    site.untick_first_issue()
    site.propose(Received(TerminalCommandSubmitted("root", ("approve",))), "terminal:1")
    assert site.list_filed() == []
    assert "draft-not-shown" in repr(site.answers_by_cause["terminal:1"])
    site.run_terminal_command("approve")
    assert site.list_filed() == ["N2", "N3"]


def test_approve_comment_applies_to_a_draft_edit_found_in_the_same_poll() -> None:
    site = PolledSite()
    site.untick_first_issue()
    site.comment("anna", HERE, "/ecos approve")
    assert site.list_filed() == ["N2", "N3"]


@pytest.mark.guard
def test_approving_a_line_edit_draft_on_the_dashboard_updates_the_plan() -> None:
    plan = Plan(site := Site())
    site.act_and_settle(acts.CloseIssue, "anna", plan.first)
    plan.say("docs --lines")
    anna = Visitor(site, "anna")
    page = anna.html(site.page())
    assert "+- [x] Read files" in page
    assert "live.js" not in page
    anna.post(APPROVE, **parse_form_fields(page, APPROVE))
    plan.settle()
    assert "- [x] Read files" in plan.now


def test_draft_preview_escapes_html_and_links_only_to_github() -> None:
    text = (
        "<sub>a</sub> <i x=1>b ![c](https://a.test/c) [d](https://a.test) [e](https://github.com/e)\n\n|f|\n|-:|\n|g|"
    )
    html = render_markdown(text, "https://github.com")
    assert '<p>a &lt;i x=1&gt;b ![c](https://a.test/c) [d](https://a.test) <a href="https://github.com/e">e</a>' in html
    assert "<td>g</td>" in html


@long
def test_split_page_shows_the_open_questions_with_html_escaped():
    site = build_site_with_split()
    question = "\n\n### Questions\n\n- `Which <b pager?`\n<!-- ecos:end"
    site.change(("[x] N3", "[ ] N3"), ("\n<!-- ecos:end", question))

    page = Visitor(site, "anna").html(site.page())

    assert "The planner has 1 question." in page
    assert "<code>Which &lt;b pager?</code>" in page
