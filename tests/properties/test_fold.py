"""Properties of the fold, which applies log entries to the state, over any log that ecos could have written."""

from copy import replace
from itertools import permutations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.basics.persistent_map import Map
from bot.basics.vocabulary import CommentId, Index, Instant, Permission, UserId
from bot.features.plans.native.facts import MirrorEnded
from bot.record.action import Action, Aspect, DesiredStateAction, RefreshItemAspect, make_action_id
from bot.record.detail import Details
from bot.record.entry import CommittedEntry
from bot.record.fact import Fact, ItemRemoved, LinkEvidenceStated
from bot.record.link import Evidence, Link, MirrorEnd, Origin, Provenance
from bot.record.link_facts import LinkDeclinedByCommand, LinkMentionConfirmed
from bot.record.payload import Attempting, Done, RepeatedWriteChecked
from bot.record.text import Span
from bot.state import snapshot
from bot.state.fold import evolve
from bot.state.maintained_aspects import get_maintained_aspects
from bot.state.model import STATE_TABLE_NAMES, LinkRecord, State
from bot.state.native_relations import NO_NATIVE_RELATION
from bot.state.slice import build_slice
from tests.state.logs import (
    ITEMS,
    KEYS,
    LINKS,
    ORIGINS,
    REPOS,
    TEXTS,
    LogBuilder,
    actions,
    evidence_facts,
    facts,
    random_logs,
)

pytestmark = pytest.mark.slow

SAM = Provenance(UserId(1), "sam", Permission.TRIAGE)
RITA = Provenance(UserId(2), "rita", Permission.READ)
some = st.sampled_from


def links(state: State) -> dict[Link, LinkRecord]:
    return dict(state.links)


def after(*found: Fact) -> State:
    """The state after these facts, one decision each."""
    log = LogBuilder()
    for fact in found:
        log.record_decision(fact)
    return log.state


def statement(origin: Origin, text: int, *proved: Link, by: Provenance = SAM) -> LinkEvidenceStated:
    evidence = tuple(Evidence(link, Span(TEXTS[text], 0, 4)) for link in proved)
    return LinkEvidenceStated(origin, TEXTS[text], by, Instant(0), evidence)


@given(random_logs())
def test_applying_log_entries_does_not_mutate_earlier_states(log: LogBuilder) -> None:
    spelled = [snapshot.serialize_state(state) for state in log.states]
    fresh = State()
    for committed, before in zip(log.entries, spelled, strict=False):
        assert snapshot.serialize_state(fresh) == before
        fresh = evolve.fold_entry(fresh, committed)

    assert [snapshot.serialize_state(state) for state in log.states] == spelled


@given(random_logs(), st.data())
def test_resuming_from_snapshot_gives_same_state_as_applying_whole_log(log: LogBuilder, data: st.DataObject) -> None:
    upto = Index(data.draw(st.integers(0, len(log.entries))))
    half = snapshot.deserialize_state(
        snapshot.serialize_state(evolve.fold_entries_up_to(map(CommittedEntry.to_row, log.entries), upto))
    )

    assert half == log.states[upto]
    whole = evolve.fold_entries_up_to(map(CommittedEntry.to_row, log.entries[upto:]), Index(len(log.entries)), half)
    assert whole == log.state
    assert snapshot.compute_state_hash(whole) == snapshot.compute_state_hash(log.state)


@given(random_logs(), st.data())
def test_applying_entries_in_batch_equals_applying_them_one_by_one(log: LogBuilder, data: st.DataObject) -> None:
    """On tables that are written in place, which nobody else may have or get: neither before nor after."""
    upto, last = data.draw(st.integers(0, len(log.entries))), Index(len(log.entries))
    start = log.states[upto]
    spelled = snapshot.serialize_state(start)
    state = evolve.fold_entries_up_to(map(CommittedEntry.to_row, log.entries[upto:]), last, start)

    assert state == log.state
    assert snapshot.serialize_state(start) == spelled
    assert all(isinstance(getattr(state, name), Map) for name in STATE_TABLE_NAMES)
    assert all(isinstance(table, Map) for table in state.tables.values())


@given(random_logs(), facts)
def test_duplicate_log_entry_changes_only_index_and_time(log: LogBuilder, fact: Fact) -> None:
    log.record_decision(fact)
    before = log.state
    log.receive("1/new")
    cause_known = log.receive("1/new")
    decided = log.build_decision("1/new", fact)
    log.write(decided, "1/new")
    once = log.state
    twice = log.write(decided, "1/new")

    assert _apart(cause_known) == _apart(log.states[-4])
    assert _apart(twice) == _apart(once)
    assert before.applied_index + 4 == twice.applied_index


@given(random_logs(), facts)
def test_decision_based_on_stale_version_has_no_effect_and_event_stays_pending(log: LogBuilder, fact: Fact) -> None:
    log.receive("1/new")
    before = log.state
    decided = log.build_decision("1/new", fact)
    moved = replace(decided.based_on[-1], version=Index(log.state.applied_index + 1))
    state = log.write(replace(decided, based_on=(*decided.based_on[:-1], moved)), "1/new")

    assert state.waiting_causes["1/new"].superseded == 1
    assert _apart(replace(state, waiting_causes=before.waiting_causes)) == _apart(before)
    assert log.decide("1/new").waiting_causes.get("1/new") is None


@given(random_logs(), st.lists(facts, max_size=4), st.lists(actions, max_size=3))
def test_dry_run_predicts_state_keys_written_by_decision(log: LogBuilder, found: list[Fact], do: list[Action]) -> None:
    log.receive("1/new")
    decided = log.build_decision("1/new", *found, do=tuple(do))
    tried = evolve.predict_written_keys(log.state, decided)
    after = log.write(decided, "1/new")

    assert tried == {key for key, at in after.versions.items() if at == after.applied_index}


@given(random_logs(), actions, st.none() | st.just(CommentId(3)), st.none() | some(MirrorEnd))
def test_dry_run_predicts_state_keys_written_by_done_entry(
    log: LogBuilder, do: Action, comment: CommentId | None, mirror: MirrorEnd | None
) -> None:
    log.receive("1/new")
    log.decide("1/new", do=(do,))
    action, term = make_action_id("1/new", 0), log.state.term
    log.write(Attempting("1/new", action, term, (REPOS[0],)), "1/new")
    details = Details(*([] if mirror is None else [MirrorEnded(mirror)]))
    done = Done("1/new", action, term, 201, comment, "0f", log.state.applied_index, details=details)
    tried = evolve.predict_written_keys(log.state, done)
    after = log.write(done, "1/new")

    assert tried == {key for key, at in after.versions.items() if at == after.applied_index}
    assert tried or not isinstance(do, RefreshItemAspect), "what stands at an item is part of it"


@given(random_logs(), some(sorted(get_maintained_aspects())), st.booleans())
def test_dry_run_predicts_state_keys_written_by_settled_entry(log: LogBuilder, aspect: Aspect, rewritten: bool) -> None:
    log.receive("1/new")
    log.decide("1/new", do=(RefreshItemAspect(ITEMS[0], aspect),))
    action, term, later = (make_action_id("1/new", 0), log.state.term, Instant(log.state.recorded_at + 9))
    log.write(Attempting("1/new", action, term, ()), "1/new")
    done = Done("1/new", action, term, 200, None, "0f", log.state.applied_index, settle_at=later)
    before = log.write(done, "1/new")
    settled = RepeatedWriteChecked("1/new", action, term, 0, rewritten, "ff")
    tried = evolve.predict_written_keys(before, settled)
    after = log.write(settled, "1/new")

    assert tried == {key for key, at in after.versions.items() if at == after.applied_index}
    assert bool(tried) is (after.written_aspects != before.written_aspects), (
        "whoever read what stood there decides anew"
    )


@given(random_logs())
def test_every_link_has_supporting_evidence_and_is_indexed_under_both_items(log: LogBuilder) -> None:
    state = log.state
    for link, record in state.links.items():
        assert record.proofs or record.declaration or record.native != NO_NATIVE_RELATION
        assert list(record.proofs) == sorted(record.proofs, key=lambda proof: (proof.origin, proof.words))
        assert set(record.declined) <= {proof.words.text for proof in record.proofs}
        for proof in record.proofs:
            stated = state.statements[proof.origin]
            assert Evidence(link, proof.words) in stated.evidence
            assert proof.provenance == stated.provenance
    ends = {(end, link) for link in state.links for end in (link.source, link.target)}
    assert {(end, link) for end, held in state.links_of.items() for link in held} == ends
    assert all(held == tuple(sorted(set(held))) and held for held in state.links_of.values())


@given(random_logs())
def test_every_link_stated_in_a_text_is_listed_in_that_links_proofs(log: LogBuilder) -> None:
    state = log.state
    for origin, stated in state.statements.items():
        for evidence in stated.evidence:
            places = [(proof.origin, proof.words) for proof in state.links[evidence.link].proofs]
            assert (origin, evidence.words) in places


@given(random_logs())
def test_state_indexes_are_consistent_with_their_tables(log: LogBuilder) -> None:
    state = log.state
    origins = {origin for held in state.origins_of.values() for origin in held}
    assert origins == {*state.statements}
    assert all(origin.item == item for item, held in state.origins_of.items() for origin in held)
    for name, repo in state.repos_by_name.items():
        assert state.repositories[repo].snapshot.name.casefold() == name
    assert all(version <= state.applied_index for version in state.versions.values())
    assert all(waiting.received <= state.applied_index for waiting in state.waiting_causes.values())


@given(random_logs())
def test_outbox_positions_are_unique_and_waiting_refreshes_are_deduplicated(log: LogBuilder) -> None:
    outbox = log.state.outbox
    places = [pending.place for pending in outbox.values()]
    assert len(set(places)) == len(places)
    assert all(pending.first_attempt for pending in outbox.values() if pending.attempting)
    untouched = [
        ((pending.action.item, pending.action.updated_property_key), action)
        for action, pending in outbox.items()
        if isinstance(pending.action, DesiredStateAction) and not pending.attempting and pending.settle_at is None
    ]
    found = dict(log.state.unstarted_updates.items())
    assert dict(untouched) == found, "the one that waits is found by what it will bring about"
    assert len(found) == len(untouched), "a newer one takes the place of an older one"


@given(random_logs(), st.data())
def test_state_slice_is_unchanged_while_its_key_versions_are_unchanged(log: LogBuilder, data: st.DataObject) -> None:
    """What a decision is based on cannot change unseen: this is why a stale one is always noticed."""
    wanted = {*KEYS[:2], *data.draw(st.sets(some(KEYS)))}
    seen: dict[tuple[Index, ...], State] = {}
    for state in log.states:
        versions = tuple(state.get_version(key) for key in sorted(wanted))
        part = _apart(build_slice(state, wanted).create_branch())
        assert seen.setdefault(versions, part) == part


@given(evidence_facts(), st.lists(evidence_facts(), max_size=3))
def test_applying_same_link_statement_twice_is_idempotent(
    said: LinkEvidenceStated, others: list[LinkEvidenceStated]
) -> None:
    assert links(after(*others, said, said)) == links(after(*others, said))


@given(st.lists(evidence_facts(), max_size=4, unique_by=lambda said: said.origin))
def test_links_do_not_depend_on_order_of_statements_from_different_texts(said: list[LinkEvidenceStated]) -> None:
    first, *others = (links(after(*order)) for order in permutations(said))

    assert all(other == first for other in others)


@given(random_logs(max_entries=12), st.data())
def test_link_is_removed_with_its_last_evidence(log: LogBuilder, data: st.DataObject) -> None:
    for origin in ORIGINS:
        log.record_decision(LinkEvidenceStated(origin, None, SAM, Instant(0), ()))
    for link in data.draw(st.permutations(LINKS)):
        log.record_decision(LinkDeclinedByCommand(link, SAM))

    left = log.state.links
    assert not any(record.is_in_effect or record.proofs for record in left.values())
    assert all(record.native != NO_NATIVE_RELATION for record in left.values()), "news of it is not forgotten"
    assert set(log.state.links_of) == {
        end for remaining_link in left for end in (remaining_link.source, remaining_link.target)
    }


@given(some(ORIGINS), st.data())
def test_declined_link_stays_inactive_until_a_different_text_states_it(origin: Origin, data: st.DataObject) -> None:
    link = data.draw(some([candidate for candidate in LINKS if origin.item in (candidate.source, candidate.target)]))
    other = data.draw(some([candidate for candidate in ORIGINS if candidate.item in (link.source, link.target)]))
    refused = (statement(origin, 0, link), LinkDeclinedByCommand(link, SAM))

    assert not after(*refused).links[link].is_in_effect
    assert not after(*refused, statement(origin, 0, link)).links[link].is_in_effect
    anew = (*refused, statement(origin, 1, link))
    assert after(*anew).links[link].is_in_effect
    assert after(*anew, statement(origin, 0, link)).links[link].is_in_effect
    if other != origin:
        assert after(*refused, statement(other, 1, link)).links[link].is_in_effect
        assert not after(*refused, statement(other, 0, link)).links[link].is_in_effect


@given(some(ORIGINS), st.data())
def test_link_confirmation_is_lost_when_the_text_changes(origin: Origin, data: st.DataObject) -> None:
    link = data.draw(some([candidate for candidate in LINKS if origin.item in (candidate.source, candidate.target)]))
    said, other = (statement(origin, text, link, by=RITA) for text in (0, 1))
    vouched = (said, LinkMentionConfirmed(link, SAM, (TEXTS[0],)))

    assert not after(said).links[link].is_confirmed
    assert after(*vouched).links[link].is_confirmed
    assert after(*vouched, said).links[link].is_confirmed
    assert not after(*vouched, other).links[link].is_confirmed
    assert not after(*vouched, other, said).links[link].is_confirmed
    assert not after(*vouched, LinkDeclinedByCommand(link, SAM), other, said).links[link].is_confirmed
    assert link not in after(*vouched, statement(origin, 1)).links


@given(some(ORIGINS), st.data())
def test_removing_an_issue_removes_links_to_it_stated_in_other_issues(origin: Origin, data: st.DataObject) -> None:
    link = data.draw(some([candidate for candidate in LINKS if origin.item in (candidate.source, candidate.target)]))
    (gone,) = {link.source, link.target} - {origin.item}
    state = after(statement(origin, 0, link), ItemRemoved(gone))

    assert state.statements[origin].evidence == ()
    assert not state.links


def _apart(state: State) -> State:
    """The state but for where and when it is."""
    part = state.create_branch()
    part.applied_index, part.recorded_at = Index(0), Instant(0)
    return part
