"""A harness in which ecos maintains a section in the plan's body while people edit the text around it."""

from bot.basics.vocabulary import DraftId, RepoId, TextId
from bot.features.plans.drafts.details import LINK_THEORY_ASPECT
from bot.features.plans.drafts.table import LINK_THEORY_SECTIONS, ApprovedSection
from bot.lab.sandbox import acts
from bot.record.inbound import ItemRefreshSweepDue
from bot.record.payload import Received
from bot.record.text import Place, make_salted_text
from bot.state.keys import make_item_key
from bot.text.section import SectionContent, find_section, strip_sections
from tests.replica.harness import ReplicaHarness, parse_issue_name

PLAN = "WAZAA#29"
WORDS = "The plan of all."


class SectionHarness(ReplicaHarness):
    """A replica harness that writes, refreshes and removes ecos's section in the plan's body without a draft."""

    def approve(self, words: str, *names: str, by_hand: bool = True) -> None:
        """Make ``words`` the approved content of the section, and trigger a sweep so that ecos writes it.

        As after a real decision, the text is in the side table and the wanted section is in the state.
        ``names`` are items whose repositories the section mentions.
        """
        item, number = self.get_item_id(PLAN), self.history.get_tip().index
        text = make_salted_text(words, self.generate_salt(), Place(item.repo, item.number))
        self.propose(Received(ItemRefreshSweepDue(())), f"text {number}", (text,))
        self.run_until_idle()
        self._store_wanted_section(text.id, tuple(self.get_item_id(name).repo for name in names), by_hand)
        self.sweep()

    def _store_wanted_section(self, text: TextId, names: tuple[RepoId, ...], by_hand: bool) -> None:
        """Record directly in the state which section the plan should have."""
        item = self.get_item_id(PLAN)
        section = ApprovedSection(DraftId("draft"), text, names, by_hand)
        LINK_THEORY_SECTIONS.put(self.state, item, section, index=None)

    def sweep(self) -> None:
        """Ask ecos to recheck everything that it maintains on the plan."""
        self.propose(Received(ItemRefreshSweepDue((self.get_item_id(PLAN),))), f"sweep {self.history.get_tip().index}")

    def forget(self) -> None:
        """Drop the wanted section from the state, and trigger a sweep so that ecos removes it from the plan."""
        LINK_THEORY_SECTIONS.drop(
            self.state, self.get_item_id(PLAN), self.state.get_version(make_item_key(self.get_item_id(PLAN)))
        )
        self.sweep()

    @property
    def body(self) -> str:
        """The plan's current body on GitHub."""
        return self.world.store.issues[self.get_item_id(PLAN)].body or ""

    @property
    def people(self) -> str:
        """The part of the plan's body that people wrote."""
        return strip_sections(self.body)

    @property
    def standing(self) -> SectionContent | None:
        """The section that is currently in the plan's body, or None if there is none."""
        return find_section(self.body, LINK_THEORY_ASPECT)

    def write(self, body: str, by: str = "anna") -> None:
        """Replace the plan's body as the user ``by``."""
        ref = parse_issue_name(PLAN)
        self.act(acts.EditIssue(by, ref.repo, ref.number, body=body))

    def add(self, words: str) -> None:
        """Append ``words`` to the plan's body, like a person who opens the editor, types at the end and saves."""
        self.write(f"{self.body}\n\n{words}")
