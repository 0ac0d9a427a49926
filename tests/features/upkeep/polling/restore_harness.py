"""A laptop that loses its data or is restored from a backup, and the plan that it works on."""

from copy import replace

from bot.basics.vocabulary import DAY, Index, RepoName
from bot.features.agents.sessions.yjs.store import EditStore
from bot.lab.sandbox import acts
from bot.runner_api.agent_tools import Ask, Claim, Done
from bot.state.feature_tables.holds import find_open_question
from tests.features.agents.claims.harness import AGENTS, AgentHarness
from tests.features.upkeep.polling.harness import PollingHarness
from tests.replica.harness import build_test_policy

WAZAA = RepoName("gerivdb", "WAZAA")
PLAN, CHORE, GUIDE, TOUR = "WAZAA#29", "WAZAA#31", "WAZAA#32", "WAZAA#33"
LINES = "- [ ] Write the guide (requires FLUENCE#20)\n- [ ] Record a tour\n"
QUESTION = "May I drop `orders` (all_of it)?\n\nIt costs $5, says @tom in #3."


class Laptop(PollingHarness, AgentHarness):
    """A replica with agents that can lose its data, by a restore from a backup or by a new data folder."""

    def __init__(self, way, language="en"):
        self._edits = EditStore(None)
        rules = replace(build_test_policy(language=language, agent_rules={"label": "ready"}), agents=AGENTS)
        PollingHarness.__init__(self, "anna" if way == "token" else None, policy=rules)
        if way == "webhooks":
            self.restart(None, None)
        self.edit_body("anna", PLAN, LINES)
        self.act(acts.AddLabel("anna", WAZAA, 31, "ready"))
        self.catch_up().back_up()

    def back_up(self):
        self.backup = self.state.applied_index

    def tell(self, text, where=PLAN, by="anna"):
        self.comment(by, where, text)
        self.catch_up()

    def lose(self, loss):
        self.catch_up().sleep(20 * DAY if loss == "old backup" else 60_000)
        if loss == "new folder":
            self.restore(Index(0), None)
        else:
            self.restore(self.backup, self.own_writes)
        self.catch_up()

    def ask(self, not_planned=False):
        token = self.call("ada", Claim(CHORE))["token"]
        dropping = Done(CHORE, token, QUESTION, not_planned=True)
        self.call("ada", dropping if not_planned else Ask(CHORE, QUESTION, token))
        self.catch_up()

    def is_on_hold(self, where=CHORE):
        return find_open_question(self.get_item_id(where), self.state) is not None

    def count_issues(self):
        return len(self.world.store.issues)
