"""A plan with four issues, for testing the drafts that edit a plan's lines."""

from bot.lab.sandbox import acts
from tests.features.upkeep.polling.harness import POLL_ROUND_MS
from tests.replica.harness import ReplicaHarness, parse_issue_name

HERE = "WAZAA#29"
PROPOSAL = "<!-- ecos:section draft "


class Plan:
    """A plan with four issues: two that its lines name, and two that only declare themselves part of it."""

    def __init__(self, harness: ReplicaHarness | None = None) -> None:
        self.harness = harness = harness or ReplicaHarness()
        self.first = harness.create_issue("anna", "WAZAA", "Parser")
        self.second = harness.create_issue("anna", "WAZAA", "Printer")
        self.cache = harness.create_issue("anna", "WAZAA", "Cache compiled templates", f"Part of {HERE}")
        self.mail = harness.create_issue("anna", "FLUENCE", "Send reminders by mail", f"Part of {HERE}")
        self.text = (
            "Our plan.  \r\n\r\n## Tasks\r\n"
            f"- [ ] Read files ({self.first})\r\n"
            f"- [ ] Write files ({self.second})\r\n"
            "- [ ] Cache the compiled templates  \r\n"
            "- [ ] Reminders by mail\r\n"
            f"\r\n```\r\n- [ ] Read files ({self.first})\r\n```\r\n"
        )
        self.write(self.text)

    @property
    def now(self) -> str:
        """The plan's current body on GitHub."""
        return self.harness.get_body(HERE)

    def settle(self) -> None:
        self.harness.run_until_idle()
        self.harness.wait(POLL_ROUND_MS)
        self.harness.run_until_idle()

    def write(self, text: str) -> None:
        self.harness.edit_body("anna", HERE, text)
        self.settle()

    def say(self, words: str, by: str = "anna") -> str:
        self.harness.comment(by, HERE, f"/ecos {words}")
        self.settle()
        return self.harness.list_reply_texts(HERE)[-1]

    def close(self, *items: str) -> None:
        for item in map(parse_issue_name, items):
            self.harness.act(acts.CloseIssue("anna", item.repo, item.number))
        self.settle()

    def edit_proposal(self, old: str, new: str) -> None:
        comment = [comment for comment in self.harness.list_own_comments(HERE) if PROPOSAL in comment.body][-1]
        assert old in comment.body
        self.harness.edit_comment("anna", comment.id, comment.body.replace(old, new))
        self.settle()

    def known(self) -> str | None:
        """Return the plan's body as ecos has stored it."""
        body = self.harness.state.items[self.harness.get_item_id(HERE)].body
        return self.harness.history.get_text(body) if body else None
