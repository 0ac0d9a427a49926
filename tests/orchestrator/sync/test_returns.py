"""Links keep their meaning when repositories and accounts are renamed, transferred, removed and added again."""

from copy import replace

import pytest

from bot.basics.vocabulary import IssueId, Permission, RepoName
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, Rule, WebhookRates
from bot.lab.sandbox.journal import Requested
from bot.orchestrator.inputs import texts_to_reread
from bot.state.fold import repository_history
from tests.choice import mark_long_except
from tests.replica.harness import ReplicaHarness, build_test_policy
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

WAZAA, FLUENCE, DEVTOOLS = (RepoName("gerivdb", name) for name in ("WAZAA", "FLUENCE", "DevTools"))
CHORE, TARGET = "WAZAA#31", "FLUENCE#20"
USES = (CHORE, "uses", TARGET)


def settled(**changes: object) -> ReplicaHarness:
    harness = ReplicaHarness(policy=build_test_policy(**changes))
    harness.run_until_idle()
    return harness


def says(harness: ReplicaHarness, text: str, by: str = "anna", where: str = CHORE) -> None:
    harness.comment(by, where, text)
    harness.run_until_idle()


def choose(harness: ReplicaHarness, *repos: RepoName) -> None:
    harness.act(acts.ChooseRepositories("anna", "gerivdb", repos))
    harness.run_until_idle()


def test_confirmed_link_is_still_confirmed_when_repository_is_readded() -> None:
    harness = settled()
    says(harness, f"Uses {TARGET}", by="rita")
    says(harness, f"/ecos confirm {TARGET}")
    choose(harness, WAZAA)
    assert harness.list_links(confirmed=False) == set()
    choose(harness, WAZAA, FLUENCE)

    assert harness.list_links() == {USES}


def test_unconfirmed_link_is_still_unconfirmed_when_repository_is_readded() -> None:
    harness = settled()
    says(harness, f"Uses {TARGET}", by="rita")
    choose(harness, WAZAA)
    choose(harness, WAZAA, FLUENCE)

    assert (harness.list_links(), harness.list_links(confirmed=False)) == (set(), {USES})


def test_links_from_since_edited_or_deleted_comments_are_not_restored_with_repository() -> None:
    harness = settled()
    edited = harness.comment("anna", CHORE, f"Uses {TARGET}")
    deleted = harness.comment("anna", CHORE, f"Feeds {TARGET}")
    harness.run_until_idle()
    choose(harness, WAZAA)
    harness.edit_comment("anna", edited, "Nothing.")
    harness.act(acts.DeleteComment("anna", deleted))
    harness.run_until_idle()
    choose(harness, WAZAA, FLUENCE)

    assert harness.list_links(confirmed=False) == set()


def test_link_removed_by_unlink_command_is_not_restored_when_repository_is_readded() -> None:
    harness = settled()
    says(harness, f"/ecos link {TARGET} as uses")
    choose(harness, WAZAA)
    choose(harness, WAZAA, FLUENCE)
    assert harness.list_links() == {USES}
    says(harness, f"/ecos unlink {TARGET}")
    choose(harness, WAZAA)
    choose(harness, WAZAA, FLUENCE)

    assert harness.list_links(confirmed=False) == set()


def test_ecos_can_remove_github_dependency_it_created_after_repository_is_readded() -> None:
    harness = settled()
    comment = harness.comment("anna", CHORE, f"Depends on {TARGET}")
    harness.run_until_idle()
    choose(harness, WAZAA)
    choose(harness, WAZAA, FLUENCE)
    assert harness.world.store.relations.blockers
    harness.edit_comment("anna", comment, "Nothing.")
    harness.run_until_idle()

    assert not any(harness.world.store.relations.blockers.values())


def test_saved_links_of_removed_repository_are_capped_and_dropped_on_deletion(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(repository_history, "MAX_RETAINED_ROWS", 2)
    harness = settled()
    for relation in ("uses", "feeds", "integrates"):
        says(harness, f"/ecos link {TARGET} as {relation}")
    choose(harness, WAZAA)
    assert len(harness.state.retained_links) == 2
    state = harness.state.create_branch()
    repository_history.discard_repository_data(state, harness.get_item_id(TARGET).repo)
    assert not state.retained_links
    assert FLUENCE.casefold() not in state.repos_by_former_name


def test_old_repository_name_redirects_until_another_repository_takes_it() -> None:
    harness = settled()
    harness.act(acts.RenameRepository("anna", FLUENCE, "STREAM"))
    harness.run_until_idle()
    says(harness, "Uses FLUENCE#20")
    assert harness.list_links() == {(CHORE, "uses", "STREAM#20")}
    harness.act(acts.RenameRepository("anna", DEVTOOLS, "FLUENCE"))
    harness.run_until_idle()
    says(harness, "Uses gerivdb/FLUENCE#162", where="WAZAA#30")

    assert ("WAZAA#30", "uses", "FLUENCE#162") in harness.list_links()
    says(harness, "/ecos link FLUENCE#20 as feeds", where="WAZAA#30")
    assert "WAZAA#30 feeds" not in str(harness.list_links()), "there is no such item any more"


def test_unknown_old_repository_name_is_resolved_through_github_redirect() -> None:
    harness = settled()
    harness.act(acts.RenameRepository("anna", FLUENCE, "STREAM"))
    harness.run_until_idle()
    choose(harness, WAZAA)
    state = harness.state
    assert state.resolve_repository_name(FLUENCE) is None
    choose(harness, WAZAA, RepoName("gerivdb", "STREAM"))
    says(harness, "Uses gerivdb/FLUENCE#20")

    assert harness.list_links() == {(CHORE, "uses", "STREAM#20")}


@pytest.mark.parametrize("seed", range(6))
def test_links_survive_repository_transfer_in_any_webhook_order(seed: int) -> None:
    harness = settled()
    says(harness, f"Uses {TARGET}")
    says(harness, f"/ecos link {TARGET} as feeds")
    unruly = WebhookRates(duplicated=0.3, delayed=0.5, reordered=0.5)
    harness.world.faults = replace(harness.world.faults, webhooks=unruly, seed=seed)
    harness.act(acts.TransferRepository("anna", FLUENCE, "partner"))
    harness.run_until_idle()
    says(harness, f"Uses gerivdb/{TARGET}", where="WAZAA#30")

    there = "FLUENCE#20"
    assert harness.state.resolve_repository_name(FLUENCE) == harness.state.resolve_repository_name(
        RepoName("partner", "FLUENCE")
    )
    assert harness.list_links() == {(CHORE, "uses", there), (CHORE, "feeds", there), ("WAZAA#30", "uses", there)}


@pytest.mark.parametrize("status", [307, 404])
def test_reply_is_posted_under_new_account_name_when_rename_webhook_is_lost(status: int) -> None:
    """The webhook of the renaming is lost, and GitHub refuses the write under the old name."""
    rule = Rule(ErrorStatus(status), method="POST", path="gerivdb/WAZAA/issues/31/comments$", times=99)
    harness = settled()
    if status != 307:  # which is what the sandbox answers by itself
        harness.world.faults = replace(harness.world.faults, rules=(rule,))
    harness.comment("anna", CHORE, "/ecos help")
    harness.step()
    harness.world.faults = replace(harness.world.faults, drop_next=1)
    harness.act(acts.RenameAccount("anna", "gerivdb", "zenith"))
    harness.run_until_idle()

    known = harness.state.repositories[harness.state.repos_by_name[RepoName("zenith", "wazaa")]]
    assert known.snapshot.name.owner == "zenith"
    at = IssueId(known.snapshot.id, 31)
    answers = [comment.body for comment in harness.world.store.comments_on(at) if "ecos:reply" in comment.body]
    assert len(answers) == 1
    wrote = (entry for entry in harness.world.journal if isinstance(entry, Requested))
    ends = [request.status for request in wrote if (request.method, request.path[-12:]) == ("POST", "/31/comments")]
    assert (ends[0], ends[-1]) == (status, 201)


def test_account_taking_old_login_of_renamed_owner_is_not_served() -> None:
    harness = settled()
    harness.act(acts.RenameAccount("anna", "gerivdb", "zenith"))
    harness.run_until_idle()
    harness.act(acts.RenameAccount("stranger", "stranger", "gerivdb"))
    harness.act(acts.TransferRepository("anna", RepoName("partner", "Shop"), "gerivdb"))
    harness.act(acts.Install("gerivdb", "gerivdb"))
    harness.run_until_idle()
    known = harness.state.repositories[harness.state.repos_by_name[RepoName("zenith", "wazaa")]]
    harness.act(acts.Comment("anna", known.snapshot.name, 31, "Uses gerivdb/Shop#5"))
    harness.run_until_idle()

    assert harness.list_links(confirmed=False) == set()
    assert {account.login for account in harness.state.installations.values()} == {"zenith", "partner"}


def test_account_taking_old_login_before_rename_webhook_arrives_is_not_served() -> None:
    harness = settled()
    harness.act(acts.RenameAccount("anna", "gerivdb", "zenith"))
    harness.act(acts.RenameAccount("stranger", "stranger", "gerivdb"))
    harness.act(acts.TransferRepository("anna", RepoName("partner", "Shop"), "gerivdb"))
    harness.act(acts.Install("gerivdb", "gerivdb"))
    harness.run_until_idle()

    assert "gerivdb" not in {account.login for account in harness.state.installations.values()}


def test_repository_taking_a_trusted_name_does_not_join_the_trust_group() -> None:
    harness = settled(trust=[["gerivdb/FLUENCE", "gerivdb/DevTools"]])
    state = harness.state.create_branch()
    wazaa = state.find_repository_by_name(WAZAA)
    assert wazaa is not None
    taker = replace(wazaa.snapshot, name=FLUENCE)
    repository_history.assign_repository_name(state, taker, None)
    repository_history.apply_policy(state, state.policy)

    assert state.policy.trust == ((DEVTOOLS,),)


def test_comment_reread_for_readded_repository_uses_authors_current_permission() -> None:
    harness = settled()
    says(harness, f"Uses {TARGET}", by="tom")
    choose(harness, WAZAA)
    choose(harness, WAZAA, FLUENCE)
    assert harness.list_links() == {USES}
    harness.act(acts.SetRole("anna", WAZAA, "tom", Permission.READ))
    choose(harness, WAZAA)
    says(harness, f"Feeds {TARGET}", by="tom")
    choose(harness, WAZAA, FLUENCE)

    assert harness.list_links() == {USES}


@pytest.mark.long
def test_crash_while_restoring_links_of_readded_repository_loses_no_link(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(texts_to_reread, "SWEEP_CHUNK_SIZE", 1)

    def back(course: SimulationSettings | None = None) -> ReplicaHarness:
        harness = ReplicaHarness(course)
        harness.run_until_idle()
        for where in ("WAZAA#29", "WAZAA#30", CHORE):
            says(harness, f"/ecos link {TARGET} as uses", where=where)
        choose(harness, WAZAA)
        choose(harness, WAZAA, FLUENCE)
        return harness

    calm = back()
    end = len(calm.effects)
    assert len(calm.list_links()) == 3
    for nth in range(end - 40, end - 20, 6):
        assert back(SimulationSettings(crashes=frozenset({nth}))).list_links() == calm.list_links()


def test_ecos_can_remove_github_dependency_it_created_after_issue_transfer() -> None:
    harness = settled()
    comment = harness.comment("anna", CHORE, f"Depends on {TARGET}")
    harness.run_until_idle()
    moved = harness.act(acts.TransferIssue("anna", FLUENCE, 20, DEVTOOLS))
    harness.run_until_idle()
    assert harness.list_links() == {(CHORE, "depends-on", f"DevTools#{moved.number}")}
    assert any(harness.world.store.relations.blockers.values())
    harness.edit_comment("anna", comment, "Nothing.")
    harness.run_until_idle()

    assert harness.list_links(confirmed=False) == set()
    assert not any(harness.world.store.relations.blockers.values())


@pytest.mark.parametrize("seed", mark_long_except(range(6), 0))
def test_links_survive_issue_transfer_in_any_webhook_order(seed: int) -> None:
    harness = settled()
    harness.edit_body("anna", TARGET, "Part of WAZAA#29")
    says(harness, f"Uses {TARGET}")
    says(harness, "Feeds WAZAA#30", where=TARGET)
    unruly = WebhookRates(duplicated=0.3, delayed=0.5, reordered=0.5)
    harness.world.faults = replace(harness.world.faults, webhooks=unruly, seed=seed)
    there = f"DevTools#{harness.act(acts.TransferIssue('anna', FLUENCE, 20, DEVTOOLS)).number}"
    harness.run_until_idle()
    says(harness, f"Integrates {TARGET}", where="WAZAA#30")

    assert harness.list_links() == {
        (there, "part-of", "WAZAA#29"),
        (CHORE, "uses", there),
        (there, "feeds", "WAZAA#30"),
        ("WAZAA#30", "integrates", there),
    }


def test_adding_private_repository_reveals_nothing_in_public_thread_that_references_it() -> None:
    """A public thread names an item of a private repository, where ecos is installed only later."""
    vault = RepoName("gerivdb", "Vault")
    harness = settled()
    choose(harness, WAZAA, FLUENCE)
    says(harness, "Uses gerivdb/Vault#7 and depends on Vault#7", where="WAZAA#29")
    before = [deed for deed in harness.iter_app_writes() if deed.kind.startswith("comment")]
    choose(harness, WAZAA, FLUENCE, vault)
    says(harness, "/ecos status", where="WAZAA#29")

    assert ("WAZAA#29", "uses", "Vault#7") in harness.list_links()
    assert "Vault" not in "".join(harness.list_reply_texts("WAZAA#29") + harness.list_roll_up_texts("WAZAA#29"))
    after = [deed for deed in harness.iter_app_writes() if deed.kind.startswith("comment")]
    assert len(after) == len(before) + 1, "nothing but the answer"


def test_existing_references_keep_their_target_when_another_repository_takes_the_name() -> None:
    harness = settled()
    says(harness, f"Uses {TARGET} and DevTools#162")
    choose(harness, WAZAA, FLUENCE)
    harness.act(acts.RenameRepository("anna", FLUENCE, "STREAM"))
    harness.act(acts.RenameRepository("anna", DEVTOOLS, "FLUENCE"))
    harness.run_until_idle()
    choose(harness, WAZAA, RepoName("gerivdb", "STREAM"), FLUENCE)

    assert harness.list_links() == {(CHORE, "uses", "STREAM#20"), (CHORE, "uses", "FLUENCE#162")}
