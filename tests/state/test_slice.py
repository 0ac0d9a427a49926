"""Tests that a slice, the part of the state that a decision may read, holds only the requested keys."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.basics.vocabulary import Index, IssueId, Permission, Relation, UserId
from bot.features.upkeep.mute.facts import ThreadMuted, ThreadUnmuted
from bot.record.fact import CommandsHandled, Fact, ItemObserved, ItemRemoved, LinkEvidenceStated, PullHeadObserved
from bot.record.link import Evidence, Link, Origin, Provenance
from bot.record.link_facts import (
    LinkAddedByCommand,
    LinkDeclinedByCommand,
    LinkMentionConfirmed,
    RetainedLinkDataRestored,
)
from bot.record.text import Span
from bot.state import keys
from bot.state.fold.facts import apply_fact
from bot.state.slice import ALWAYS_READ_KEYS, build_slice, list_key_versions
from bot.state.table import find_changed_keys
from tests.state.logs import ITEMS, KEYS, START, TEXTS, LogBuilder, facts, random_logs

SAM = Provenance(UserId(1), "sam", Permission.TRIAGE)


@pytest.mark.slow
@given(random_logs(), st.sets(st.sampled_from(ITEMS)))
def test_state_slice_contains_only_requested_items(log: LogBuilder, items: set[object]) -> None:
    wanted = [keys.make_item_key(item) for item in ITEMS if item in items]
    part = build_slice(log.state, (*ALWAYS_READ_KEYS, *wanted))

    assert set(part.items) == set(log.state.items) & items
    assert set(part.links_of) == set(log.state.links_of) & items
    assert {origin.item for origin in part.statements} <= items
    assert all({link.source, link.target} & items for link in part.links)
    assert part.repositories == log.state.repositories
    assert not [*part.waiting_causes, *part.outbox]


@pytest.mark.slow
@given(random_logs(), st.sets(st.sampled_from(KEYS)))
def test_state_slice_keeps_versions_of_requested_keys(log: LogBuilder, wanted: set[str]) -> None:
    read = list_key_versions(log.state, wanted)

    assert [key_read.key for key_read in read] == sorted(wanted)
    assert read == list_key_versions(build_slice(log.state, wanted), wanted)


@pytest.mark.slow
@given(random_logs(), st.sets(st.sampled_from(ITEMS)), st.lists(facts, min_size=1, max_size=4))
def test_folding_facts_on_slice_matches_folding_on_full_state(
    log: LogBuilder, items: set[IssueId], found: list[Fact]
) -> None:
    """A rule folds its facts on its slice, and the full state folds them later. Both must agree on the
    requested keys.
    """
    wanted = [*ALWAYS_READ_KEYS, *map(keys.make_item_key, items)]
    part, whole = build_slice(log.state, wanted), log.state.create_branch()
    for fact in found:
        if ends_of(fact) & items:
            apply_fact(fact, part, Index(whole.applied_index + 1), START)
            apply_fact(fact, whole, Index(whole.applied_index + 1), START)

    assert build_slice(part, wanted) == build_slice(whole, wanted)


@pytest.mark.slow
@given(random_logs(), st.sets(st.sampled_from(ITEMS)), st.lists(facts, min_size=1, max_size=4))
def test_branch_of_slice_reports_changed_keys_and_leaves_original_unchanged(
    log: LogBuilder, items: set[IssueId], found: list[Fact]
) -> None:
    before = build_slice(log.state, [*ALWAYS_READ_KEYS, *map(keys.make_item_key, items)])
    links, seen = dict(before.links), dict(before.items)
    after = before.create_branch()
    for fact in found:
        if ends_of(fact) & items:
            apply_fact(fact, after, Index(log.state.applied_index + 1), START)

    every = {*links, *after.links}
    assert set(find_changed_keys(before.links, after.links)) == {
        link for link in every if links.get(link) != after.links.get(link)
    }
    assert set(find_changed_keys(before.items, after.items)) == {
        item for item in ITEMS if seen.get(item) != after.items.get(item)
    }
    assert (dict(before.links), dict(before.items)) == (links, seen), "what was read stays as it was"


def test_deleting_key_absent_from_slice_raises_key_error() -> None:
    near, far = ITEMS[:2]
    part = build_slice(LogBuilder().state, [keys.make_item_key(near)])
    for table in (part.items, part.in_state_since.set(far, START)):
        with pytest.raises(KeyError):
            table.delete(near)
    assert not part.in_state_since.set(far, START).delete(far)


def test_slice_lists_only_newly_folded_links_for_unrequested_item() -> None:
    near, other, far = ITEMS[:3]
    old, new = (Link(end, Relation.RELATES, far) for end in (near, other))
    log = LogBuilder()
    part = build_slice(log.record_decision(LinkAddedByCommand(old, None, SAM)), map(keys.make_item_key, (near, other)))
    apply_fact(LinkAddedByCommand(new, None, SAM), part, Index(9), START)
    apply_fact(LinkDeclinedByCommand(old, SAM), part, Index(9), START)

    assert part.links_of[far] == (new,)


def test_removing_item_from_slice_drops_links_stated_in_unrequested_items() -> None:
    """The text that states the link belongs to an item that the slice does not include."""
    near, _, far = ITEMS[:3]
    link, text = Link(far, Relation.RELATES, near), TEXTS[0]
    evidence = (Evidence(link, Span(text, 0, 4)),)
    log = LogBuilder()
    log.record_decision(LinkEvidenceStated(Origin(far), text, SAM, START, evidence))
    part = build_slice(log.state, [keys.make_item_key(near)])
    apply_fact(ItemRemoved(near), part, Index(9), START)

    assert not part.links


def ends_of(fact: Fact) -> set[IssueId]:
    """The items that a fact is about: a decision on it wants at least one of them."""
    match fact:
        case ItemObserved(item):
            return {item.id}
        case LinkEvidenceStated(origin) | CommandsHandled(origin):
            return {origin.item}
        case (
            LinkAddedByCommand(link)
            | LinkDeclinedByCommand(link)
            | LinkMentionConfirmed(link)
            | RetainedLinkDataRestored(link)
        ):
            return {link.source, link.target}
        case ItemRemoved(item) | ThreadMuted(item) | ThreadUnmuted(item) | PullHeadObserved(item):
            return {item}
        case _:
            return set()


def test_item_key_parses_back_to_item_id() -> None:
    assert keys.parse_item_key(keys.make_item_key(ITEMS[3])) == ITEMS[3]
    assert keys.parse_item_key(keys.POLICY) is None
