"""A harness with a plan and three issues, for tests of what a plan's text means."""

from bot.lab.sandbox import acts
from bot.orchestrator.say.audience import Audience
from bot.work.texts import serialize_status
from tests.replica.harness import place
from tests.work.gate import Gate

PLAN = "WAZAA#29"
STORE = "WAZAA#32"
SELL = "WAZAA#33"
REDEEM = "WAZAA#34"


class PlanHarness(Gate):
    def __init__(self, text, *, sub_issues=()):
        super().__init__()
        for title in ("Store gift cards", "Sell gift cards", "Redeem gift cards"):
            self.open("anna", "WAZAA", title)
        self.rewrite("anna", PLAN, text)
        for issue in sub_issues:
            self.does(acts.AddSubIssue, "anna", issue, place(PLAN))
        self.settle()

    def close(self, *issues):
        for issue in issues:
            self.does(acts.CloseIssue, "anna", issue)

    def explain(self, issue):
        """Return the status of ``issue`` and its reasons, as the terminal shows them."""
        self.settle()
        audience = Audience(self.state, self.history.get_text, "", now=self.now)
        standing = audience.work.explain_status(self.id(issue))
        data = serialize_status(standing, audience.render_short_name, words=audience.words)
        return "; ".join((data["status"], *data["reasons"]))

    def read_rollup(self):
        self.settle()
        return self.shown(PLAN)[0]
