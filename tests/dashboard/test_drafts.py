"""A draft is approved on the dashboard in the version that its page showed."""

import pytest

from bot.dashboard.pages.drafts import render_markdown
from bot.features.drafts.split.facts import SPLITS
from bot.features.drafts.table import OPEN_DRAFTS
from bot.features.sessions.yjs.store import EditStore
from bot.lab.sandbox import acts
from bot.record.inbound import CommandSubmitted, OperatorSpoke
from bot.record.payload import Received
from bot.state.feature_tables.joint_runs import has_active_joint_run
from bot.vocabulary import Permission, TextId
from tests.dashboard.visitor import Visitor, form_in, with_key
from tests.features.claims.harness import MINUTE, AgentHarness
from tests.features.drafts.split.test_split import HERE, PLAN, WAZAA, World
from tests.features.drafts.test_lines import Plan
from tests.features.polling.harness import PollingHarness

APPROVE = "/actions/approve"
long = pytest.mark.long


class Site(World, AgentHarness):
    def page(self) -> str:
        (name,) = OPEN_DRAFTS.of(self.state)
        return f"/drafts/{name}"


def split() -> Site:
    site = Site()
    site.rewrite("anna", HERE, PLAN)
    site.tell("/ecos split")
    site.settle()
    return site


@long
@pytest.mark.parametrize("by_key", [False, True])
def test_a_split_is_filed_only_as_it_was_shown(by_key: bool) -> None:
    site = split()
    anna, tom = with_key(site) if by_key else Visitor(site, "anna"), Visitor(site, "tom")
    old = form_in(anna.html(site.page()), APPROVE)
    assert tom.json(site.page())["text"] is None
    assert tom.post(APPROVE, **old).status_code == 403
    site.change(("N3 `Alerts on slow agents`", "N3 `Page on slow agents`"))
    site.wait(3 * MINUTE)
    assert "This has changed" in anna.post(APPROVE, **old).text
    user = Visitor(site, "anna").user
    assert user is not None
    overtaken = CommandSubmitted(
        site.id(HERE), user, ("approve", old["draft"]), TextId(old["version"])
    )
    assert site.run(site.log_calls.submit_and_await_decision(overtaken))[1][0].failed
    assert site.filed() == []
    page = anna.html(site.page())
    assert "<bdi>Page on slow agents</bdi>" in page
    assert anna.post(APPROVE, **form_in(page, APPROVE)).status_code == 303
    site.settle()
    assert [one.title for one in site.filed()][2:] == ["Page on slow agents"]


def test_only_the_operator_chooses_at_the_approval_that_the_issues_run_together():
    site = split()
    site.tell("/ecos track")
    site.act(acts.SetRole("anna", WAZAA, "rita", Permission.WRITE))
    site.settle()
    operator, rita = with_key(site), Visitor(site, "rita")
    page = operator.html(site.page())
    form = form_in(page, APPROVE) | {"together": "yes"}
    assert 'name="together"' in page

    ritas_page = rita.html(site.page())
    assert 'name="together"' not in ritas_page
    assert rita.post(APPROVE, **form_in(ritas_page, APPROVE), together="yes").status_code == 403

    assert operator.post(APPROVE, **form).status_code == 303
    assert has_active_joint_run(site.id(HERE), site.state)
    site.settle()
    assert site.filed()


@long
def test_a_split_needs_write_rights_in_each_of_its_repositories() -> None:
    site = split()
    site.act(acts.SetRole("anna", WAZAA, "rita", Permission.WRITE))
    site.change(("WAZAA\nskills:\nneeds:\nlines: 6", "FLUENCE\nskills:\nneeds:\nlines: 6"))
    site.wait(3 * MINUTE)
    rita = Visitor(site, "rita")
    form = form_in(rita.html(site.page()), APPROVE)
    assert "N3: You may not write in its repository." in rita.post(APPROVE, **form).text
    assert rita.post("/actions/reject", **form).status_code == 303
    site.settle()
    assert (site.filed(), [*OPEN_DRAFTS.of(site.state)]) == ([], [])


def test_a_split_without_boxes_can_only_be_rejected() -> None:
    site = split()
    proposal = site.proposal()
    site.edit("anna", proposal.id, proposal.body.replace("- [x] ", "- "))
    site.settle()

    page = Visitor(site, "anna").html(site.page())

    assert (">Approve<" in page, "If you approve" in page, ">Reject<" in page) == (
        False,
        False,
        True,
    )


class PolledSite(PollingHarness, Site):
    """ecos polls with anna's token, and has proposed a split."""

    def __init__(self) -> None:
        self._edits = EditStore(None)
        super().__init__("anna")
        self.rewrite("anna", HERE, PLAN)
        self.say("anna", HERE, "/ecos split")
        self.catch_up()

    def untick_first_issue(self) -> None:
        """No poll follows."""
        proposal = self.proposal()
        self.edit("anna", proposal.id, proposal.body.replace("[x] N1", "[ ] N1"))
        self.sleep(2_000)

    def list_filed(self) -> list[str]:
        self.catch_up()
        return [part.key for split in SPLITS.of(self.state).values() for part in split.parts]


def test_an_approval_before_the_poll_of_an_edit_says_to_wait_for_it() -> None:
    site = PolledSite()
    anna = with_key(site)
    form = form_in(anna.html(site.page()), APPROVE)
    site.untick_first_issue()
    refusal = anna.post(APPROVE, **form)
    assert refusal.status_code == 400
    assert "If you have just edited it, I have not read that yet" in refusal.text
    assert "--link-theory" not in refusal.text
    assert site.list_filed() == []

    assert "This has changed" in anna.post(APPROVE, **form).text
    anna.post(APPROVE, **form_in(anna.html(site.page()), APPROVE))
    assert site.list_filed() == ["N2", "N3"]


def test_the_terminal_approves_an_edit_only_after_its_poll() -> None:
    site = PolledSite()
    site.untick_first_issue()
    site.propose(Received(OperatorSpoke("root", ("approve",))), "terminal:1")
    assert site.list_filed() == []
    assert "draft-not-shown" in repr(site.told["terminal:1"])
    site.type("approve")
    assert site.list_filed() == ["N2", "N3"]


def test_a_comment_approves_the_edit_that_the_same_poll_finds() -> None:
    site = PolledSite()
    site.untick_first_issue()
    site.say("anna", HERE, "/ecos approve")
    assert site.list_filed() == ["N2", "N3"]


def test_the_lines_of_a_plan_are_edited() -> None:
    plan = Plan(site := Site())
    site.does(acts.CloseIssue, "anna", plan.first)
    plan.say("docs --lines")
    anna = Visitor(site, "anna")
    page = anna.html(site.page())
    assert "+- [x] Read files" in page
    assert "live.js" not in page
    anna.post(APPROVE, **form_in(page, APPROVE))
    plan.settle()
    assert "- [x] Read files" in plan.now


def test_a_draft_hides_no_address_and_has_no_markup_of_its_own() -> None:
    text = "<sub>a</sub> <i x=1>b ![c](https://a.test/c) [d](https://a.test) [e](https://github.com/e)\n\n|f|\n|-:|\n|g|"
    html = render_markdown(text, "https://github.com")
    assert (
        '<p>a &lt;i x=1&gt;b ![c](https://a.test/c) [d](https://a.test) <a href="https://github.com/e">e</a>'
        in html
    )
    assert "<td>g</td>" in html


@long
def test_the_page_of_a_split_shows_what_gets_no_issue():
    site = split()
    question = "```\n\n### Questions\n\n- `Which <b pager?`\n<!--"
    site.change(("[x] N3", "[ ] N3"), ("```\n<!--", question))

    page = Visitor(site, "anna").html(site.page())

    assert "<h2>Questions</h2>" in page
    assert "<code>Which &lt;b pager?</code>" in page
