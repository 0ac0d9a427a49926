"""A board that coordinates two plans, and a week of work on them."""

from bot.basics.vocabulary import DAY, Instant
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS
from bot.features.oversight.awareness.next_step.finder import StepFinder
from bot.features.oversight.awareness.period.status import build_period_status
from bot.lab.sandbox import acts
from bot.orchestrator.say.audience import Audience
from tests.work.gate import GateHarness

BOARD = "WAZAA#29"
CARDS = "WAZAA#32"
STORE = "WAZAA#33"
REDEEM = "WAZAA#34"
DESIGN = "WAZAA#35"
SELL = "WAZAA#36"
INVOICES = "FLUENCE#21"
SEND = "FLUENCE#22"
MANUAL = "DevTools#163"


class Week(GateHarness):
    """The plans were filed ten days ago. Today, ``STORE`` was finished and ``SELL`` was added to ``CARDS``."""

    def __init__(self, **keys):
        super().__init__(**keys)
        self.add_plan("WAZAA", "Gift cards")
        self.add("Store gift cards", f"Part of {CARDS}")
        self.add("Redeem gift cards", f"Part of {CARDS}\nDepends on {SEND}")
        self.close(self.add("Design the card", f"Part of {CARDS}"))
        self.add_plan("FLUENCE", "Invoices")
        self.add("Send an invoice", f"Part of {INVOICES}", "FLUENCE")
        self.edit_body("anna", REDEEM, f"Part of {CARDS}\n\nDepends on {SEND}")
        self.add_plan("DevTools", "The manual", "- [ ] Write it")
        self.edit_body("anna", BOARD, f"Coordinates: {CARDS}, {INVOICES}")
        self.skip(10)
        self.close(STORE)
        self.add("Sell gift cards", f"Part of {CARDS}")

    def add(self, title, body="", repo="WAZAA"):
        issue = self.create_issue("anna", repo, title, body)
        self.settle()
        return issue

    def add_plan(self, repo, title, body=""):
        plan = self.add(title, body, repo)
        self.comment_and_settle("anna", plan, "/ecos track")
        return plan

    def close(self, issue, *, completed=True):
        self.act_and_settle(acts.CloseIssue, "anna", issue, completed)

    def skip(self, days):
        self.settle()
        self.now = Instant(self.now + days * DAY)
        self.run_until_idle()

    def build_status(self, root=None, *, thread=None):
        """Return the status of the last seven days for the readers of ``thread``, or for the terminal."""
        self.settle()
        where = self.state.repositories[self.get_item_id(thread).repo].snapshot if thread else None
        audience = Audience(self.state, self.history.get_text, "", where, self.now)
        find_step = StepFinder(audience, NO_LIVE_FACTS).find_step
        return build_period_status(Instant(self.now - 7 * DAY), audience, find_step, root and self.get_item_id(root))

    def get_plan_status(self, plan):
        return self.build_status(plan).plans[0]

    def name(self, items):
        return [self.format_issue_name(item) for item in items]

    def name_plans(self, statuses):
        return self.name(status.plan for status in statuses)
