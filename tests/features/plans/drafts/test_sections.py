"""How ecos writes, refreshes and removes its section in a master issue's body, and respects people's edits."""

import pytest

from bot.basics.vocabulary import Duration, RepoName, Visibility
from bot.features.plans.drafts.details import LINK_THEORY_ASPECT, SectionEnd, SectionEnded
from bot.github.writes import issue_body
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultSchedule, LateWrite, Rule, TimeoutAfter
from bot.lab.sandbox.journal import Requested
from bot.record.detail import Details
from bot.record.fact import ItemBodyTextSeen
from bot.record.payload import Decided, Done
from bot.text.section import SectionContent, set_section
from tests.features.plans.drafts.sectioned import PLAN, WORDS, SectionHarness
from tests.replica.harness import parse_issue_name
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

WAZAA = parse_issue_name(PLAN).repo


def sectioned(plan: FaultSchedule | None = None) -> SectionHarness:
    made = SectionHarness(SimulationSettings(), plan) if plan else SectionHarness()
    made.run_until_idle()
    return made


def approved(words: str = "one", *names: str) -> SectionHarness:
    made = sectioned()
    made.approve(words, *names)
    made.run_until_idle()
    return made


def ends(made: SectionHarness) -> list[SectionEnd]:
    done = (payload for payload in made.list_payloads() if isinstance(payload, Done))
    return [ended.end for receipt in done for ended in receipt.details.get_all(SectionEnded)]


def patches(made: SectionHarness) -> int:
    found = (entry for entry in made.world.journal if isinstance(entry, Requested))
    return sum(request.method == "PATCH" and request.path.endswith("/issues/29") for request in found)


def test_section_is_appended_to_the_issue_body_and_written_only_once() -> None:
    made = approved()
    made.sweep()
    made.run_until_idle()

    assert made.body == set_section(WORDS, LINK_THEORY_ASPECT, "one")
    assert patches(made) == 1
    assert ends(made) == [SectionEnd.WRITTEN, SectionEnd.WRITTEN]


def test_text_inside_a_section_creates_no_links() -> None:
    made = approved("Depends on #31")
    made.add("Depends on FLUENCE#20")
    made.run_until_idle()
    made.comment("tom", PLAN, "A word")  # its news shows the body too
    made.run_until_idle()

    assert made.list_links(confirmed=False) == {("WAZAA#29", "depends-on", "FLUENCE#20")}


def test_writing_a_section_keeps_links_from_the_authors_text_confirmed() -> None:
    made = sectioned()
    made.write("Depends on FLUENCE#20")
    made.run_until_idle()
    made.approve("one")
    made.run_until_idle()

    assert made.list_links() == {("WAZAA#29", "depends-on", "FLUENCE#20")}


def test_refresh_replaces_the_section_and_keeps_peoples_text() -> None:
    made = approved("one")
    made.add("More of mine.")
    made.approve("two", by_hand=False)
    made.run_until_idle()

    assert made.standing == SectionContent("two", intact=True)
    assert made.people == f"{WORDS}\n\nMore of mine."


def test_section_quoted_in_a_code_block_is_not_modified() -> None:
    made = approved("one")
    quotation = f"As ecos said there:\n\n```\n{set_section(None, LINK_THEORY_ASPECT, 'of another')}\n```"
    made.add(quotation)
    made.approve("two", by_hand=False)
    made.run_until_idle()

    assert made.standing == SectionContent("two", intact=True)
    assert made.people == f"{WORDS}\n\n{quotation}"
    made.forget()
    made.run_until_idle()
    assert made.body == f"{WORDS}\n\n{quotation}"


EDITS = {
    "edited": lambda made: made.write(made.body.replace("one", "my own")),
    "taken out": lambda made: made.write(made.people),
}


@pytest.mark.parametrize("edit", EDITS)
def test_manually_changed_section_is_not_overwritten_until_a_new_approval(edit: str) -> None:
    made = approved("one")
    EDITS[edit](made)
    theirs = made.body
    made.sweep()
    made.run_until_idle()
    made.approve("two", by_hand=False)
    made.run_until_idle()
    assert made.body == theirs
    assert ends(made)[-2:] == [SectionEnd.THEIRS, SectionEnd.THEIRS]
    own = made.state.written_aspects[made.get_item_id(PLAN), LINK_THEORY_ASPECT]
    assert own.details == Details(SectionEnded(SectionEnd.THEIRS))

    made.approve("three")
    made.run_until_idle()
    assert made.standing == SectionContent("three", intact=True)
    assert made.people == WORDS


def test_section_is_removed_when_a_repository_it_names_becomes_private() -> None:
    made = approved("FLUENCE does it.", "FLUENCE#20")
    made.act(acts.ChangeVisibility("anna", RepoName("gerivdb", "FLUENCE"), Visibility.PRIVATE))
    made.run_until_idle()

    assert made.body == WORDS
    assert ends(made)[-1] is SectionEnd.GONE


def test_section_is_removed_from_the_body_when_dropped_from_the_state() -> None:
    made = approved()
    made.forget()
    made.run_until_idle()

    assert made.body == WORDS
    assert (made.get_item_id(PLAN), LINK_THEORY_ASPECT) not in made.state.written_aspects


def test_section_is_not_written_if_the_body_would_exceed_githubs_limit() -> None:
    made = sectioned()
    made.write("x" * (issue_body.MAX_BODY_CODE_POINTS - 100))
    made.run_until_idle()
    made.approve("one")
    made.run_until_idle()

    assert made.standing is None
    assert patches(made) == 0
    assert ["would be longer than GitHub's 65536" in warning for warning in made.warnings] == [True]
    assert ends(made) == [SectionEnd.UNPLACED]


def test_section_with_an_unclosed_code_block_is_not_written() -> None:
    made = approved("```\nnever closed")

    assert made.body == WORDS
    assert ["in the middle of a code block" in warning for warning in made.warnings] == [True]
    assert ends(made) == [SectionEnd.UNPLACED]


GONE: dict[str, acts.Act] = {
    "archived": acts.ArchiveRepository("anna", WAZAA),
    "deleted": acts.DeleteIssue("anna", WAZAA, 29),
    "transferred": acts.TransferIssue("anna", WAZAA, 29, RepoName("gerivdb", "DevTools")),
}


@pytest.mark.parametrize("how", GONE)
@pytest.mark.parametrize("told", [True, False], ids=["told before", "not told yet"])
def test_section_write_is_abandoned_when_the_issue_is_archived_deleted_or_transferred(how: str, told: bool) -> None:
    made = approved()
    moved = made.get_item_id(PLAN)
    made.approve("two", by_hand=False)
    made.act(GONE[how])
    if told:
        made.step()
    made.run_until_idle()

    assert not made.state.outbox
    where = made.world.store.moved.get(moved) or moved
    left = made.world.store.issues.get(where)
    assert left is None or "two" not in (left.body or "")


@pytest.mark.parametrize("fault", [TimeoutAfter(), LateWrite(Duration(15_000))], ids=["lost answer", "late write"])
def test_newest_section_text_wins_over_a_delayed_earlier_write(fault: object) -> None:
    made = sectioned(FaultSchedule(rules=(Rule(fault, "PATCH", "/issues/29"),)))  # type: ignore[arg-type]
    made.approve("one")
    made.wait(3_000)
    made.approve("two", by_hand=False)
    made.run_until_idle()

    assert made.standing == SectionContent("two", intact=True)
    assert made.people == WORDS


def test_webhook_for_ecos_own_section_write_is_recorded_and_triggers_no_action() -> None:
    made = approved()
    last = [payload for payload in made.list_payloads() if isinstance(payload, Decided)][-1]

    assert [type(fact) for fact in last.facts] == [ItemBodyTextSeen, ItemBodyTextSeen], "before and after our write"
    assert last.actions == ()
