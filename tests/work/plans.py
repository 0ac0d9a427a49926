"""A harness with one plan and three issues, for tests of how ecos interprets a plan's text."""

from bot.lab.sandbox import acts
from bot.orchestrator.say.audience import Audience
from bot.work.texts import list_reason_texts
from tests.replica.harness import parse_issue_name
from tests.work.gate import GateHarness

PLAN = "WAZAA#29"
STORE = "WAZAA#32"
SELL = "WAZAA#33"
REDEEM = "WAZAA#34"


class PlanHarness(GateHarness):
    """A harness in which ``PLAN`` has the given text and sub-issues, and ``STORE``, ``SELL`` and ``REDEEM``
    are open issues.
    """

    def __init__(self, text, *, sub_issues=()):
        super().__init__()
        for title in ("Store gift cards", "Sell gift cards", "Redeem gift cards"):
            self.create_issue("anna", "WAZAA", title)
        self.edit_body("anna", PLAN, text)
        for issue in sub_issues:
            self.act_and_settle(acts.AddSubIssue, "anna", issue, parse_issue_name(PLAN))
        self.settle()

    def close(self, *issues):
        for issue in issues:
            self.act_and_settle(acts.CloseIssue, "anna", issue)

    def explain(self, issue):
        """Return the status of ``issue`` and its reasons, as the terminal shows them."""
        self.settle()
        audience = Audience(self.state, self.history.get_text, "", now=self.now)
        standing = audience.work.explain_status(self.get_item_id(issue))
        reasons = list_reason_texts(standing, audience.render_short_name, words=audience.words)
        return "; ".join((standing.status.value, *reasons))

    def read_rollup(self):
        """Let ecos finish its work, and return the text of the plan's roll-up comment."""
        self.settle()
        return self.list_roll_up_texts(PLAN)[0]
