"""Until it is adopted, ecos only observes: it answers commands, and writes one comment that proposes the adoption."""

import pytest

from bot.basics.vocabulary import HOUR, Language, RepoName, Visibility
from bot.features.upkeep.adoption.facts import ADOPTED
from bot.features.upkeep.adoption.texts import TEXTS, AdoptionConfirmed
from bot.lab.sandbox import acts
from bot.lab.sandbox.changes.change import Effect
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.lab.simulation import event_loop
from bot.orchestrator.runtime import context
from bot.record import codec
from bot.record.inbound import TerminalCommandSubmitted
from bot.record.payload import Failed, Received
from tests.conftest import LONG
from tests.features.plans.native.native_harness import list_native_relations
from tests.replica.harness import IssueName, ReplicaHarness, build_test_policy, parse_issue_name
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

MASTERS = ["gerivdb/Nowhere#1", "gerivdb/ECOYSTEM#236", "gerivdb/WAZAA#29", "partner/Shop#5"]
FIRST = "ECOYSTEM#236"
PROPOSAL = "**ecos only observes here**"


def build_unadopted_harness(course: SimulationSettings | None = None) -> ReplicaHarness:
    """Return a harness in which ecos is installed but not adopted, and people have written links as usual."""
    harness = ReplicaHarness(course, policy=build_test_policy(adopted=[], master_issues=MASTERS))
    harness.run_until_idle()
    harness.comment("anna", "WAZAA#30", "Depends on #31\n\nPart of #29")
    harness.comment("tom", FIRST, "Uses WAZAA#29 and partner/Shop#5")
    harness.run_until_idle()
    return harness


def build_adopted_harness(course: SimulationSettings | None = None) -> ReplicaHarness:
    harness = build_unadopted_harness(course)
    harness.comment("anna", "WAZAA#31", "/ecos adopt")
    harness.run_until_idle()
    return harness


def list_writes_without_edits(harness: ReplicaHarness) -> list[tuple[str, int | None]]:
    """Return the kind and the issue number of each write by ecos, except for edits of comments."""
    return [(deed.kind, deed.number) for deed in _list_bot_effects(harness) if deed.kind != "comment-edited"]


def _list_bot_effects(harness: ReplicaHarness) -> list[Effect]:
    return [deed for deed in harness.iter_app_writes() if deed.by == "ecos[bot]"]


def snapshot_issues(harness: ReplicaHarness) -> list[object]:
    places: tuple[IssueName, ...] = (FIRST, "WAZAA#29", "WAZAA#30", "WAZAA#31", "partner/Shop#5")
    return [
        (harness.list_roll_up_texts(issue), harness.list_labels(issue), len(harness.list_reply_texts(issue)))
        for issue in places
    ]


def test_adoption_proposal_rendered_in_a_thread_is_the_same_and_hides_private_items(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    expected = snapshot_issues(build_unadopted_harness())
    monkeypatch.setattr(context, "MANY_LINKS", 0)
    harness = build_unadopted_harness()
    assert snapshot_issues(harness) == expected

    monkeypatch.setattr(event_loop, "THREAD", 5.0)
    harness.wait(HOUR)
    harness.comment("tom", FIRST, "Uses WAZAA#31")
    harness.wait(4_000)
    harness.act(acts.ChangeVisibility("anna", parse_issue_name("WAZAA#29").repo, Visibility.PRIVATE))
    for _ in range(100):
        assert "issues/31" not in "".join(harness.list_roll_up_texts(FIRST)), "it was hidden while rendering"
        harness.wait(200)
    assert "WAZAA" not in "".join(harness.list_roll_up_texts(FIRST))


def test_slow_comment_rejected_by_github_is_not_retried_after_every_change(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(context, "MANY_LINKS", 0)
    harness = build_harness_with_plan(Rule(ErrorStatus(404), "*", "/issues/29/comments$", times=100))
    harness.run_until_idle()
    harness.wait(HOUR)
    before = harness.state.applied_index
    for nth in range(8):
        harness.act(acts.EditIssue("anna", parse_issue_name("FLUENCE#20").repo, 20, f"Title {nth}"))
        harness.wait(1_000)
    harness.wait(HOUR)
    ends = [codec.decode(committed.entry) for committed in harness.history.read(before)]
    assert sum(isinstance(payload, Failed) for payload in ends) == 2, "for the first change and the last"


def test_unadopted_bot_writes_only_a_proposal_in_the_first_accessible_master_issue() -> None:
    harness = build_unadopted_harness()

    assert list_writes_without_edits(harness) == [("comment-created", 236)]
    (text,) = harness.list_roll_up_texts(FIRST)
    assert PROPOSAL in text
    assert "roll-ups: 2 ([ECOYSTEM\\#236]" in text
    assert "with the label `blocked`: 1" in text
    assert "Shop" not in text.partition(PROPOSAL)[2], "another owner is another installation, and adopts by itself"


def build_harness_with_plan(*faults: Rule) -> ReplicaHarness:
    """A plan with two parts, one of them private, from before ecos was installed."""
    before = ReplicaHarness()
    for part in ("FLUENCE#20", "Vault#7"):
        before.comment("anna", part, "Part of WAZAA#29")
    return ReplicaHarness(
        plan=FaultSchedule(rules=faults), policy=build_test_policy(adopted=[]), store=before.world.store
    )


def test_adoption_proposal_waits_for_an_interrupted_import() -> None:
    harness = build_harness_with_plan(Rule(ErrorStatus(502), "GET", "/FLUENCE/issues/comments$", times=8))
    harness.run_until_idle()

    (first,) = _list_bot_effects(harness)
    assert "0 of 1 done" in first.content
    assert "Network protocols" in first.content
    assert "Vault" not in first.content


@pytest.mark.parametrize(("status", "minutes"), [(404, 5), pytest.param(502, 130, marks=pytest.mark.long)])
def test_adoption_proposal_is_posted_even_if_an_import_keeps_failing(status: int, minutes: int) -> None:
    harness = build_harness_with_plan(Rule(ErrorStatus(status), "GET", "/FLUENCE/issues/comments$", times=1_000))
    harness.wait(minutes * 60_000)

    assert harness.state.imports
    assert PROPOSAL in harness.list_roll_up_texts("WAZAA#29")[0]


def test_adoption_proposal_is_deleted_and_reposted_when_a_listed_repository_goes_private() -> None:
    harness = build_harness_with_plan()
    harness.run_until_idle()
    harness.act(acts.ChangeVisibility("anna", parse_issue_name("FLUENCE#20").repo, Visibility.PRIVATE))
    harness.run_until_idle()

    assert [kind for kind, _ in list_writes_without_edits(harness)] == [
        "comment-created",
        "comment-deleted",
        "comment-created",
    ]
    assert "FLUENCE" not in harness.list_roll_up_texts("WAZAA#29")[0]


def test_adoption_proposal_is_updated_for_indirect_changes_but_not_for_a_new_date() -> None:
    harness = build_harness_with_plan()
    harness.comment("anna", "FLUENCE#20", "Depends on DevTools#162")
    harness.run_until_idle()
    assert "**Ready**\n\n- [DevTools\\#162]" in harness.list_roll_up_texts("WAZAA#29")[0]
    harness.comment("anna", "DevTools#162", "/ecos claim")
    harness.run_until_idle()
    assert "**In progress**\n\n- [DevTools\\#162]" in harness.list_roll_up_texts("WAZAA#29")[0]

    edits = len(_list_bot_effects(harness))
    harness.wait(25 * 3_600_000)
    harness.crash_and_restart()
    harness.run_until_idle()
    assert len(_list_bot_effects(harness)) == edits


def test_adoption_proposal_counts_the_github_relations_that_adopting_would_create() -> None:
    harness = build_unadopted_harness()
    for where, text in [
        ("WAZAA#31", "Part of #29\n\nDepends on FLUENCE#20"),
        ("FLUENCE#20", "Part of WAZAA#29\n\nPart of DevTools#162"),
        ("Extension#1", "Depends on DevTools#162"),
        ("DevTools#162", "Depends on FLUENCE#20"),
        ("FLUENCE#20", "Depends on DevTools#162"),
        ("Vault#7", "Part of WAZAA#29"),
        ("WAZAA#31", "Depends on partner/Shop#5"),
    ]:
        harness.comment("anna", where, text)
    harness.comment("rita", "WAZAA#29", "Depends on DevTools#162")
    harness.comment("anna", "Vault#7", f"Depends on {harness.create_issue('anna', 'Vault', 'Secret')}")
    harness.act(acts.AddSubIssue("anna", RepoName("gerivdb", "WAZAA"), 29, parse_issue_name(FIRST)))
    harness.comment("anna", "WAZAA#29", f"Part of {FIRST}\n\nPart of DevTools#162")
    harness.run_until_idle()

    (text,) = harness.list_roll_up_texts(FIRST)
    # neither the cycle, nor what is hidden or another owner's, nor a second parent, nor what rita may not say
    assert "sub-issues on GitHub: 2 · dependencies on GitHub: 2" in text
    before = len(list_native_relations(harness))
    harness.comment("anna", "WAZAA#31", "/ecos adopt")
    harness.run_until_idle()
    harness.wait(10 * 60_000)
    assert len(list_native_relations(harness)) - before == 4 + 1, "those that were counted, and the one in the Vault"


def test_unadopted_bot_still_answers_commands() -> None:
    harness = build_unadopted_harness()
    asked = harness.comment("rita", "WAZAA#29", "/ecos status")
    harness.run_until_idle()

    assert len(harness.list_reply_texts("WAZAA#29")) == 1
    assert sorted(harness.list_own_reactions(asked)) == ["eyes", "rocket"]


@pytest.mark.parametrize("adopted_by", [(), ("GeriVDB",)], ids=["nobody", "the policy"])
def test_no_adoption_proposal_is_posted_without_master_issues(adopted_by: tuple[str, ...]) -> None:
    harness = ReplicaHarness(policy=build_test_policy(adopted=list(adopted_by), master_issues=[]))
    harness.comment("anna", "WAZAA#30", "Depends on #31")
    harness.run_until_idle()

    labelled = harness.list_labels("WAZAA#30") == ["blocked"]
    assert labelled is bool(adopted_by)
    kept = [("check-created", 30), ("label-added", 30)]
    assert list_writes_without_edits(harness) == (kept if labelled else [])


def test_bot_without_a_policy_writes_nothing_until_adopted() -> None:
    harness = ReplicaHarness(policy=None)
    harness.comment("anna", "WAZAA#30", "Depends on #31")
    harness.run_until_idle()
    assert list_writes_without_edits(harness) == []

    harness.comment("anna", "WAZAA#30", "/ecos adopt")
    harness.run_until_idle()
    assert set(ADOPTED.of(harness.state)) == set(harness.state.installations)
    (said,) = harness.list_reply_texts("WAZAA#30")
    assert said.startswith("From now on")


@pytest.mark.guard
def test_adopt_command_requires_maintain_rights() -> None:
    harness = build_unadopted_harness()
    harness.comment("tom", "WAZAA#31", "/ecos adopt")
    harness.run_until_idle()

    (said,) = harness.list_reply_texts("WAZAA#31")
    assert "needs maintain access" in said
    assert not ADOPTED.of(harness.state)
    assert harness.list_labels("WAZAA#30") == []


def test_adoption_writes_pending_labels_and_turns_the_proposal_into_a_rollup() -> None:
    harness = build_unadopted_harness()
    (proposal,) = harness.list_own_comments(FIRST)
    harness.comment("anna", "WAZAA#31", "/ecos adopt")
    harness.run_until_idle()

    assert [comment.id for comment in harness.list_own_comments(FIRST)] == [proposal.id]
    roll_up, _, _ = proposal.body.partition("\n\n---\n")
    assert roll_up.startswith("**Progress of [ECOYSTEM")
    assert harness.list_roll_up_texts(FIRST)[0].startswith(f"{roll_up}\n\n<sub>")
    assert harness.list_roll_up_texts("WAZAA#29")[0].startswith("**Progress of [WAZAA")
    assert harness.list_labels("WAZAA#30") == ["blocked"]


def test_adoption_covers_one_owner_and_the_next_owner_gets_a_proposal() -> None:
    harness = build_adopted_harness()
    assert PROPOSAL in harness.list_roll_up_texts("partner/Shop#5")[0]

    harness.comment("anna", "partner/Shop#5", "/ecos adopt")
    harness.run_until_idle()
    assert PROPOSAL not in harness.list_roll_up_texts("partner/Shop#5")[0]


def test_adopt_on_the_terminal_applies_to_all_owners() -> None:
    harness = build_unadopted_harness()
    harness.propose(Received(TerminalCommandSubmitted("root", ("adopt",))), "terminal:1")
    harness.run_until_idle()

    assert harness.answers_by_cause["terminal:1"] == (AdoptionConfirmed(news=True),)
    assert set(ADOPTED.of(harness.state)) == set(harness.state.installations)
    assert harness.list_roll_up_texts("WAZAA#29")[0].startswith("**Progress of [")


@pytest.mark.long
def test_adoption_has_the_same_result_after_a_crash_at_any_step() -> None:
    calm, effects = snapshot_issues(build_adopted_harness()), len(build_adopted_harness().effects)
    before = len(build_unadopted_harness().effects)
    for nth in range(before, effects, 1 if LONG else 10):
        assert snapshot_issues(build_adopted_harness(SimulationSettings(crashes=frozenset({nth})))) == calm, (
            f"before effect {nth}"
        )


def test_adoption_proposal_moves_when_an_earlier_master_issue_becomes_accessible() -> None:
    harness = ReplicaHarness(policy=build_test_policy(adopted=[], master_issues=["gerivdb/Late#1", "gerivdb/WAZAA#29"]))
    harness.run_until_idle()
    assert PROPOSAL in harness.list_roll_up_texts("WAZAA#29")[0]

    harness.act(acts.RenameRepository("anna", RepoName("gerivdb", "Extension"), "Late"))
    harness.run_until_idle()
    assert PROPOSAL in harness.list_roll_up_texts("Late#1")[0]
    assert harness.list_roll_up_texts("WAZAA#29") == []


def test_adoption_proposal_links_at_most_ten_rollups() -> None:
    harness = ReplicaHarness(policy=build_test_policy(adopted=[]))
    harness.run_until_idle()
    masters = [harness.create_issue("anna", "WAZAA", f"Plan {nth}", "See #31") for nth in range(13)]
    harness.policy = build_test_policy(adopted=[], master_issues=[f"gerivdb/{master}" for master in masters])
    harness.crash_and_restart()
    harness.run_until_idle()

    (text,) = harness.list_roll_up_texts(masters[0])
    assert text.partition(PROPOSAL)[2].count("](https://") == 10
    assert "roll-ups: 13 (" in text
    assert "and 3 more)" in text


def test_adopt_before_any_installation_fails_and_says_to_install_the_app_and_run_it_again() -> None:
    harness = ReplicaHarness(policy=build_test_policy(owners=["nobody"], adopted=[], master_issues=[]))
    harness.propose(Received(TerminalCommandSubmitted("root", ("adopt",))), "terminal:1")
    harness.run_until_idle()
    assert not harness.state.installations

    (answer,) = harness.answers_by_cause["terminal:1"]

    assert answer.failed
    assert "run `ecos adopt` again" in TEXTS[Language.ENGLISH].adoption_lacks_installation()
