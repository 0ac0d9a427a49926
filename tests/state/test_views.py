"""Tests of the status views that people get of the state, mostly with the state of the golden log."""

from bot.basics.vocabulary import (
    CommentId,
    Index,
    InstallationId,
    IssueId,
    IssueRef,
    ItemState,
    Relation,
    RepoId,
    RepoName,
    UserId,
)
from bot.record.entry import CommittedEntry
from bot.record.fact import InstallationObserved
from bot.record.link import Origin
from bot.state import views
from bot.state.fold import evolve
from bot.state.model import State
from tests.state.golden_log import golden_log
from tests.state.logs import TEXTS, LogBuilder

PLAN, FLUX = IssueId(RepoId(1), 29), IssueId(RepoId(2), 29)
DONE, OTHER = IssueId(RepoId(2), 20), IssueId(RepoId(2), 21)


def state() -> State:
    return evolve.fold_entries_up_to(map(CommittedEntry.to_row, golden_log()), Index(99))


def test_overview_counts_repositories_items_links_and_pending_work() -> None:
    seen = views.build_overview(state())

    assert (seen.applied, seen.term, seen.policy_hash) == (67, 2, "1f" * 32)
    assert (seen.installations, seen.repositories, seen.items) == (1, 2, 4)
    assert (seen.links, seen.confirmed) == (4, 4), "one of five was refused"
    assert (seen.waiting, seen.parked) == (1, 1)
    assert seen.outbox == (("react", 2), ("refresh", 2), ("reply", 1))


def test_item_status_shows_outgoing_link_with_state_of_its_target() -> None:
    plan = views.build_item_status(state(), PLAN, {})
    (link,) = plan.links

    assert plan.ref == IssueRef(RepoName("gerivdb", "WAZAA"), 29)
    assert plan.comment == CommentId(500)
    assert (link.relation, link.outward, link.other) == (Relation.DEPENDS_ON, True, DONE)
    assert link.ref == IssueRef(RepoName("gerivdb", "FLUX"), 20)
    assert link.seen is not None
    assert link.seen.state is ItemState.CLOSED
    assert [row.kind for row in plan.pending] == ["refresh", "refresh"]


def test_item_status_of_link_target_shows_link_as_incoming() -> None:
    inward, mention = views.build_item_status(state(), DONE, {}).links

    assert (inward.other, inward.outward, inward.confirmed) == (PLAN, False, True)
    assert (mention.other, mention.confirmed) == (OTHER, True)


def test_item_status_shows_author_and_source_text_of_link() -> None:
    (reason,) = views.build_item_status(state(), PLAN, {}).links[0].reasons
    assert reason.words is not None
    assert (reason.provenance.login, reason.origin, reason.words.text) == ("anna", Origin(PLAN), TEXTS[1])
    declared = evolve.fold_entries_up_to(map(CommittedEntry.to_row, golden_log()), Index(14))
    (link,) = [candidate for candidate in views.build_item_status(declared, OTHER, {}).links if candidate.outward]
    assert [reason.words for reason in link.reasons] == [None]


def test_item_status_lists_only_its_own_unprocessed_events() -> None:
    status = views.build_item_status(state(), PLAN, {"1/parked": PLAN, "1/stale": OTHER})

    assert [(row.cause, row.parked) for row in status.waiting] == [("1/parked", "a rule raised")]


def test_parked_events_are_listed_with_their_reason() -> None:
    (row,) = views.list_parked_causes(state())

    assert (row.cause, row.parked, row.received) == ("1/parked", "a rule raised", 26)
    assert [row.cause for row in views.list_waiting_causes(state())] == ["1/parked", "1/stale"]


def test_item_status_of_unknown_item_is_empty() -> None:
    nowhere = IssueId(RepoId(9), 1)
    status = views.build_item_status(state(), nowhere, {})

    assert (status.ref, status.seen, status.links, status.changed) == (None, None, (), 0)


def test_repository_lookup_ignores_case_and_accepts_former_name() -> None:
    def meant(owner: str, name: str) -> int | None:
        repository = state().resolve_repository_name(RepoName(owner, name))
        return None if repository is None else repository.snapshot.id

    assert meant("GERIVDB", "wazaa") == PLAN.repo
    assert meant("gerivdb", "FLUX") == FLUX.repo
    assert meant("gerivdb", "FLUENCE") == FLUX.repo, "its old name"
    assert meant("gerivdb", "FLOW") is None


def test_a_suspended_installation_is_named_in_the_overview() -> None:
    log = LogBuilder()
    log.record_decision(InstallationObserved(InstallationId(5), UserId(1), "octo", suspended=True))
    log.record_decision(InstallationObserved(InstallationId(6), UserId(2), "gerivdb"))

    assert views.build_overview(log.state).suspended == ("octo",)
