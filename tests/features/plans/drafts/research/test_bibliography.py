"""`/ecos research` from the command to the bibliography section, in virtual time and from the terminal."""

from pathlib import Path

import pytest

from bot.basics.vocabulary import Language
from bot.config.research import ResearchSettings
from bot.features.plans.drafts.research.bibliography import build_bibliography
from bot.orchestrator.runtime.paper_library import Paper, PaperLibrary, PaperQuery, ServiceUnavailable
from bot.text.section import find_section
from tests.cli.living import STORY, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.end_to_end.process import ecos
from tests.features.plans.drafts.drafts_harness import list_plan_proposals
from tests.features.plans.drafts.findings_harness import APPROVE, HERE, say
from tests.features.plans.drafts.research.harness import CITING
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

SYNC = "/ecos research --papers-sync --domain swarms"


class Citing(ReplicaHarness):
    def __init__(self, *, private: bool = False) -> None:
        self.queries: list[PaperQuery] = []
        self.unreachable = False
        super().__init__(SimulationSettings(library=PaperLibrary(self.papers, ResearchSettings("", "", "", private))))
        self.edit_body("anna", HERE, CITING)
        self.run_until_idle()

    async def papers(self, query: PaperQuery) -> tuple[Paper, ...]:
        self.queries.append(query)
        if self.unreachable:
            raise ServiceUnavailable("HTTP 503")
        return (Paper("10.5555/1", "Swarms", ("Ann Lee",), (2020,)),)

    def reply_to(self, *comments: str) -> str:
        say(self, *comments)
        return self.list_reply_texts(HERE)[-1]


def test_bibliography_is_proposed_again_only_when_it_has_changed() -> None:
    harness = Citing()
    assert "awaits approval" in harness.reply_to(SYNC, SYNC)
    assert "is up to date" in harness.reply_to(APPROVE, SYNC)
    harness.unreachable = True
    assert "Not checked" in harness.reply_to(SYNC)
    assert "`Swarms`" in harness.get_body(HERE)
    assert len(list_plan_proposals(harness)) == 1
    harness.unreachable = False
    harness.edit_body("anna", HERE, CITING)  # removes the section
    assert APPROVE in harness.reply_to(SYNC)
    say(harness, APPROVE, "/ecos undo bibliography")
    assert not find_section(harness.get_body(HERE), "bibliography")


def test_bibliography_draft_coexists_with_other_drafts_and_goes_stale_after_an_issue_edit() -> None:
    harness = Citing()
    assert harness.reply_to("/ecos docs --link-theory", SYNC, "/ecos drafts").count("awaits") == 2
    harness.edit_body("anna", HERE, "No papers.")
    assert "new one with `/ecos research" in harness.reply_to(APPROVE)
    assert "there are no references" in harness.reply_to("/ecos research")


@pytest.mark.parametrize("allowed", [False, True])
@pytest.mark.parametrize("where", ["Vault#7", "Inner#3"])
def test_private_issue_text_is_sent_to_paper_services_only_if_allowed(where: str, allowed: bool) -> None:
    harness = Citing(private=allowed)
    harness.edit_body("anna", where, CITING)
    say(harness, f"{SYNC} --issue gerivdb/{where}")
    assert not harness.queries
    harness.comment("anna", where, SYNC)
    harness.run_until_idle()
    assert bool(harness.queries) == allowed
    assert (APPROVE if allowed else "ECOS_RESEARCH_PRIVATE") in harness.list_reply_texts(where)[-1]


def test_research_command_rejects_invalid_arguments_without_querying() -> None:
    harness = Citing()
    for words, said in (("--domain", "missing"), ("--domain a:b", "a:b"), ("--domian x", "Unknown")):
        assert said in harness.reply_to(f"/ecos research {words}")
    assert not harness.queries


@pytest.mark.long
@pytest.mark.anyio
async def test_research_cli_prints_the_checked_references(tmp_path: Path) -> None:
    story = STORY.replace("The plan of all.", "See 10.1145/279227.279229.")
    async with open_live_sandbox(tmp_path, None, story) as life, run_bot_in_sandbox(life) as replica:
        life.say("anna", "/ecos status")
        await wait_until_bot_idle(life, replica)
        for end in ("ecos approve", "awaits approval"):
            code, out, err = await ecos(life.environment, "research", "--issue", HERE)
            assert (code, err) == (0, "")
            assert all(phrase in out for phrase in ("Found: `The part-time", "stand-ins", end))
        assert "no master issue cites" in (await ecos(life.environment, "research"))[2]


@pytest.mark.anyio
@pytest.mark.parametrize(("language", "said"), [(Language.ENGLISH, "**Not read**:"), (Language.FRENCH, "**Non lu** :")])
async def test_bibliography_lists_each_paper_and_each_unparsed_entry_once(language: Language, said: str) -> None:
    async def ask(_: PaperQuery) -> tuple[Paper, ...]:
        return (Paper("10.5555/1", "Swarms", ("Ann Lee",), (2020,)),)

    library = PaperLibrary(ask, ResearchSettings("", "", "", private=False))
    odd = ["Paxos Made Simple (Lamport)", "[Raft paper](https://raft.test/raft.pdf)"]
    text = "\n- ".join(["## References", *odd, "WAZAA#31"])
    assert not (await build_bibliography(text, "", library, language)).empty
    text += '\n- 10.5555/1\n  - a note\n- "Swarms" (Lee, 2020)'
    made = await build_bibliography(text, "", library, language)
    rows = [row for row in made.text.splitlines() if row.startswith("- ")]
    assert rows[1:] == [f"- {said} `{entry}`" for entry in odd]
