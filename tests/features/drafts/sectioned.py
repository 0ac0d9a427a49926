"""The harness with a section of ours in the plan's body, and people who edit around it."""

from bot.features.drafts.facts import LINK_THEORY_ASPECT
from bot.features.drafts.table import LINK_THEORY_SECTIONS, Section
from bot.lab.sandbox import acts
from bot.record.inbound import SweepDue
from bot.record.payload import Received
from bot.record.text import Place, make_salted_text
from bot.state.keys import make_item_key
from bot.text.section import SectionContent, find_section, strip_sections
from bot.vocabulary import DraftId, RepoId, TextId
from tests.replica.harness import ReplicaHarness, place

PLAN = "WAZAA#29"
WORDS = "The plan of all."


class Sectioned(ReplicaHarness):
    """``approve`` lets a text stand in the section, ``sweep`` lets ecos look at it, ``add`` appends to the body."""

    def approve(self, words: str, *names: str, by_hand: bool = True) -> None:
        """As a decision would: the text is in the side table, and what is to stand is in the state."""
        item, number = self.id(PLAN), self.history.get_tip().index
        text = make_salted_text(words, self.salt(), Place(item.repo, item.number))
        self.propose(Received(SweepDue(())), f"text {number}", (text,))
        self.flow()
        self._keep(text.id, tuple(self.id(name).repo for name in names), by_hand)
        self.sweep()

    def _keep(self, text: TextId, names: tuple[RepoId, ...], by_hand: bool) -> None:
        item = self.id(PLAN)
        section = Section(DraftId("draft"), text, names, by_hand)
        LINK_THEORY_SECTIONS.put(self.state, item, section, index=None)

    def sweep(self) -> None:
        """Whatever ecos keeps at the plan is to be looked at."""
        self.propose(Received(SweepDue((self.id(PLAN),))), f"sweep {self.history.get_tip().index}")

    def forget(self) -> None:
        """Nothing of ours is to stand there any more."""
        LINK_THEORY_SECTIONS.drop(
            self.state, self.id(PLAN), self.state.get_version(make_item_key(self.id(PLAN)))
        )
        self.sweep()

    @property
    def body(self) -> str:
        return self.world.store.issues[self.id(PLAN)].body or ""

    @property
    def people(self) -> str:
        return strip_sections(self.body)

    @property
    def standing(self) -> SectionContent | None:
        return find_section(self.body, LINK_THEORY_ASPECT)

    def write(self, body: str, by: str = "anna") -> None:
        ref = place(PLAN)
        self.act(acts.EditIssue(by, ref.repo, ref.number, body=body))

    def add(self, words: str) -> None:
        """As somebody does who opens the form, types at the end, and saves."""
        self.write(f"{self.body}\n\n{words}")
