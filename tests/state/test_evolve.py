"""Example-based tests of how log entries are folded into the state, for cases that a property test would obscure."""

from copy import replace

import pytest

from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import (
    DAY,
    CommentId,
    Index,
    InstallationId,
    Instant,
    IssueId,
    Permission,
    ReplicaId,
    RepoId,
    RepoName,
    Term,
    UserId,
    Visibility,
)
from bot.features.plans.rollup.comment import ROLL_UP_ASPECT
from bot.orchestrator.inputs.correction import find_obsolete_replies
from bot.record.action import BLOCKED_LABEL, RefreshItemAspect, Reply, WithdrawOwnComment, make_action_id
from bot.record.entry import CommittedEntry
from bot.record.fact import (
    CommandsHandled,
    InstallationObserved,
    InstallationRemoved,
    ItemRemoved,
    RepositoryObserved,
    RepositoryRemoved,
)
from bot.record.inbound import RepositorySnapshot
from bot.record.link import Provenance
from bot.record.link_facts import LinkAddedByCommand, LinkDeclinedByCommand
from bot.record.message import HelpShown
from bot.record.payload import Attempting, Done, Failed, Parked, TermStarted, UnparkChoice, Unparked
from bot.state.fold import evolve
from bot.state.keys import make_item_key
from bot.state.pending import TRANSFERRED_REPLIES_ID
from bot.state.visibility import find_replies_naming_hidden_repos
from tests.state.golden_log import golden_log
from tests.state.logs import ITEMS, LINKS, NAMES, ORIGINS, START, LogBuilder

SAM = Provenance(UserId(1), "sam", Permission.TRIAGE)
ROLLED_UP = RefreshItemAspect(ITEMS[0], ROLL_UP_ASPECT)
LABEL = RefreshItemAspect(ITEMS[0], BLOCKED_LABEL)
LATER = Instant(START + 60_000)


def observed(repo: int, name: RepoName, installation: int | None = 5) -> RepositoryObserved:
    snapshot = RepositorySnapshot(RepoId(repo), name, UserId(7), Visibility.PUBLIC)
    return RepositoryObserved(snapshot, InstallationId(installation) if installation else None)


@pytest.fixture
def log() -> LogBuilder:
    return LogBuilder()


def test_fold_raises_on_gap_in_log_indexes() -> None:
    with pytest.raises(BrokenInvariant, match="entry 2 after 0"):
        evolve.fold_entries_up_to(map(CommittedEntry.to_row, golden_log()[1:]), Index(9))


def test_fold_to_stops_at_requested_log_index() -> None:
    assert evolve.fold_entries_up_to(map(CommittedEntry.to_row, golden_log()), Index(0)).applied_index == 0
    assert evolve.fold_entries_up_to(map(CommittedEntry.to_row, golden_log()), Index(7)).applied_index == 7


def test_term_started_entry_sets_term_of_state(log: LogBuilder) -> None:
    assert log.write(TermStarted(Term(3), ReplicaId("solo")), "solo").term == 3


def test_parked_event_stays_parked_until_operator_retries_or_drops_it(log: LogBuilder) -> None:
    log.receive("1/p")
    assert log.write(Parked("1/p", "why")).waiting_causes["1/p"].parked == "why"
    assert log.write(Unparked("1/p", UnparkChoice.RETRY, "root")).waiting_causes["1/p"].parked is None
    assert "1/p" in log.write(Unparked("1/p", UnparkChoice.DROP, "root")).waiting_causes
    log.write(Parked("1/p", "why"))
    assert "1/p" not in log.write(Unparked("1/p", UnparkChoice.DROP, "root")).waiting_causes
    assert "1/p" not in log.write(Parked("1/p", "nobody waits")).waiting_causes


def test_renamed_repository_is_indexed_under_new_name_only(log: LogBuilder) -> None:
    log.record_decision(observed(1, NAMES[0]))
    state = log.record_decision(observed(1, NAMES[2]))

    assert state.find_repository_by_name(NAMES[0]) is None
    assert state.find_repository_by_name(RepoName("GERIVDB", "fluence")) == state.repositories[RepoId(1)]


def test_reused_repository_name_survives_removal_of_its_previous_holder(log: LogBuilder) -> None:
    log.record_decision(observed(1, NAMES[0]))
    log.record_decision(observed(2, NAMES[1]))
    state = log.record_decision(RepositoryRemoved(RepoId(1)))

    assert state.repos_by_name[NAMES[0].casefold()] == 2
    assert log.record_decision(RepositoryRemoved(RepoId(2))).find_repository_by_name(NAMES[0]) is None


def test_removing_installation_keeps_repository_but_clears_its_installation_id(log: LogBuilder) -> None:
    log.record_decision(InstallationObserved(InstallationId(5), UserId(7), "gerivdb"), observed(1, NAMES[0]))
    state = log.record_decision(InstallationRemoved(InstallationId(5)))

    assert state.repositories[RepoId(1)].installation is None
    assert not state.installations
    assert state.first_owner == "gerivdb"


def test_removing_repository_drops_its_links_replies_and_origins(log: LogBuilder) -> None:
    """This holds even for an item that was never observed."""
    log.record_decision(observed(1, NAMES[0]), LinkAddedByCommand(LINKS[0], ORIGINS[0], SAM))
    log.record_decision(CommandsHandled(ORIGINS[0], ("x",)), do=(Reply(ITEMS[1], (HelpShown(),)),))
    state = log.record_decision(RepositoryRemoved(RepoId(1)))

    assert not [*state.links, *state.reply_times, *state.origins_of]


def test_declared_link_is_confirmed_without_proofs_and_removed_when_declined(log: LogBuilder) -> None:
    declared = log.record_decision(LinkAddedByCommand(LINKS[0], None, SAM)).links[LINKS[0]]

    assert (declared.is_in_effect, declared.is_confirmed, declared.proofs) == (True, True, ())
    assert LINKS[0] not in log.record_decision(LinkDeclinedByCommand(LINKS[0], SAM)).links


def test_replies_older_than_an_hour_drop_out_of_thread_reply_count(log: LogBuilder) -> None:
    reply = Reply(ITEMS[0], (HelpShown(),))
    log.record_decision(do=(reply,))
    assert len(log.record_decision(do=(reply,)).reply_times[ITEMS[0]]) == 2
    log.write(TermStarted(Term(1), ReplicaId("solo")), wait=60 * 60 * 1_000)
    assert len(log.record_decision(do=(reply,)).reply_times[ITEMS[0]]) == 1


def test_newer_refresh_replaces_pending_refresh_in_outbox(log: LogBuilder) -> None:
    log.record_decision(do=(ROLLED_UP,))
    log.record_decision(do=(LABEL,))
    outbox = log.record_decision(do=(ROLLED_UP,)).outbox

    assert sorted(pending.place for pending in outbox.values()) == [(4, 0), (6, 0)]


def test_newer_refresh_inherits_retry_state_and_uncertainty_of_replaced_refresh(log: LogBuilder) -> None:
    log.record_decision(do=(ROLLED_UP,))
    older = make_action_id("1/0", 0)
    log.write(Attempting("1/0", older, Term(1)))
    log.write(Failed("1/0", older, "timed out", LATER, uncertain=True))
    (pending,) = log.record_decision(do=(ROLLED_UP,)).outbox.values()

    assert (pending.uncertain, pending.attempts, pending.retry_at) == (True, 1, LATER)
    assert (pending.cause, pending.as_of) == ("1/4", 6)


def test_failed_refresh_is_merged_into_newer_pending_refresh(log: LogBuilder) -> None:
    log.record_decision(do=(ROLLED_UP,))
    older = make_action_id("1/0", 0)
    log.write(Attempting("1/0", older, Term(1)))
    assert len(log.record_decision(do=(ROLLED_UP,)).outbox) == 2, "what was begun is finished"
    (pending,) = log.write(Failed("1/0", older, "timed out", LATER, uncertain=True)).outbox.values()

    assert (pending.cause, pending.uncertain, pending.attempts) == ("1/3", True, 1)


def test_failed_follow_up_check_of_posted_reply_is_rescheduled_if_retryable(log: LogBuilder) -> None:
    log.record_decision(do=(Reply(ITEMS[0], (HelpShown(),)),))
    reply = make_action_id("1/0", 0)
    done = Done("1/0", reply, Term(1), 201, CommentId(3), settle_at=LATER)
    log.write(done)
    assert log.write(replace(done, comment=None)).outbox[reply].comment == 3
    later = Instant(LATER + 1)
    assert log.write(Failed("1/0", reply, "502", later, False)).outbox[reply].settle_at == later
    assert not log.write(Failed("1/0", reply, "502", None, False)).outbox


@pytest.mark.parametrize(
    ("text", "already", "ours"), [("blocked", False, True), (None, False, False), (None, True, True)]
)
def test_ownership_of_blocked_label_follows_result_of_latest_refresh(
    log: LogBuilder, text: str | None, already: bool, ours: bool
) -> None:
    """A label that a person put on (``already``, nothing of ours) stays a person's."""
    log.record_decision(do=(LABEL,))
    log.write(Done("1/0", make_action_id("1/0", 0), Term(1), 200, text="blocked"))
    log.record_decision(do=(LABEL,))
    state = log.write(Done("1/3", make_action_id("1/3", 0), Term(1), 200, text=text, already=already))

    assert ((ITEMS[0], BLOCKED_LABEL) in state.written_aspects) is ours


def test_removing_item_drops_record_of_bots_own_comment(log: LogBuilder) -> None:
    log.record_decision(do=(ROLLED_UP,))
    kept = log.write(Done("1/0", make_action_id("1/0", 0), Term(1), 201, CommentId(3), "0f", Index(2)))
    assert kept.written_aspects[ITEMS[0], ROLL_UP_ASPECT].comment == 3

    assert not log.record_decision(ItemRemoved(ITEMS[0])).written_aspects


def test_repositories_named_by_bot_comment_accumulate_over_attempts_and_edits(log: LogBuilder) -> None:
    def write(cause: str, comment: int, *attempts: tuple[int, ...]) -> tuple[int, ...]:
        action = make_action_id(cause, 0)
        log.record_decision(do=(ROLLED_UP,))
        for names in attempts:
            log.write(Attempting(cause, action, Term(1), tuple(map(RepoId, names))))
            log.write(Failed(cause, action, "timed out", LATER, uncertain=True))
        done = Done(cause, action, Term(1), 201, CommentId(comment), "0f", Index(2))
        return log.write(done).written_aspects[ITEMS[0], ROLL_UP_ASPECT].names

    assert write("1/0", 3, (2,), (5,)) == (2, 5)
    assert write(f"1/{len(log.entries)}", 3, (4,)) == (2, 4, 5)
    assert write(f"1/{len(log.entries)}", 8, (4,)) == (4,), "another comment has another past"


def post_reply(
    log: LogBuilder,
    comment: int,
    *,
    after_days: int = 0,
    names: tuple[RepoId, ...] = (),
    titles: tuple[IssueId, ...] = (),
    mistaken: tuple[str, ...] = (),
) -> None:
    cause = f"1/{len(log.entries)}"
    log.record_decision(do=(Reply(ITEMS[0], (HelpShown(),), mistaken=mistaken),))
    log.write(Attempting(cause, make_action_id(cause, 0), Term(1), names, titles=titles), wait=after_days * DAY)
    log.write(Done(cause, make_action_id(cause, 0), Term(1), 201, CommentId(comment)))


def withdraw_reply(log: LogBuilder, comment: int) -> None:
    cause = f"1/{len(log.entries)}"
    log.record_decision(do=(WithdrawOwnComment(ITEMS[0], CommentId(comment)),))
    log.write(Done(cause, make_action_id(cause, 0), Term(1), 204))


def test_reply_that_names_a_hidden_repository_is_found_at_any_age_until_it_is_withdrawn(log: LogBuilder) -> None:
    post_reply(log, 3, names=(RepoId(2),))
    post_reply(log, 4, names=(RepoId(2),), after_days=91)
    post_reply(log, 5, after_days=4_000)
    assert find_replies_naming_hidden_repos(ITEMS[0], log.state) == (3, 4)

    withdraw_reply(log, 3)
    assert find_replies_naming_hidden_repos(ITEMS[0], log.state) == (4,)


def test_reply_is_withdrawn_for_a_corrected_mistake_only_for_90_days(log: LogBuilder) -> None:
    post_reply(log, 3, mistaken=("typo",))
    post_reply(log, 4, mistaken=("typo",), names=(RepoId(2),))
    post_reply(log, 5, after_days=89)
    assert [*find_obsolete_replies(ITEMS[0], log.state)] == [3, 4]

    post_reply(log, 6, after_days=2)
    assert [*find_obsolete_replies(ITEMS[0], log.state)] == []


def test_old_reply_follows_the_transfers_of_its_thread_and_of_the_item_whose_title_it_has(log: LogBuilder) -> None:
    new_thread, hidden_item = ITEMS[2], IssueId(RepoId(3), 1)
    log.record_decision(observed(1, NAMES[0]), observed(2, NAMES[2]))
    post_reply(log, 3, titles=(ITEMS[1],))
    post_reply(log, 4, after_days=91)
    log.record_decision(ItemRemoved(ITEMS[0], new_thread, carried=True))
    assert find_replies_naming_hidden_repos(new_thread, log.state) == ()
    version = log.state.versions[make_item_key(new_thread)]

    log.record_decision(ItemRemoved(ITEMS[1], hidden_item, followed=True))
    assert find_replies_naming_hidden_repos(new_thread, log.state) == (TRANSFERRED_REPLIES_ID,)
    assert log.state.versions[make_item_key(new_thread)] == version


def test_old_reply_leaves_the_versions_that_decisions_of_earlier_releases_have_read(log: LogBuilder) -> None:
    """Those releases raised the version when they forgot the reply, and never again for it."""
    post_reply(log, 3, names=(RepoId(2),))
    post_reply(log, 4, after_days=91)
    forgotten_at = log.state.applied_index

    withdraw_reply(log, 3)
    assert log.state.versions[make_item_key(ITEMS[0])] == forgotten_at
