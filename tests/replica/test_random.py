"""Under random user actions, faults and crashes, every event is decided, answered once, and replays the same.

A failure names its seed: ``pytest tests/replica/test_random.py -k 'seed-17'``.
"""

import pytest

from bot.basics.vocabulary import CommentId, Duration, Visibility
from bot.github.writes.marker import build_reply_marker, find_marker, is_roll_up_marker
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultSchedule, Rates, WebhookRates, chance, within
from bot.lab.sandbox.model.records import Comment
from bot.lab.sandbox.model.refusal import Refusal
from bot.orchestrator.decide.replay import ReplayOutcome, replay_decisions
from bot.record import codec
from bot.record.action import Reply, WithdrawOwnComment, make_action_id
from bot.record.payload import Decided, Done, Received
from bot.state.fold import evolve
from bot.state.model import State
from bot.state.snapshot import compute_state_hash
from bot.text.section import strip_sections
from tests.choice import mark_long_except
from tests.conftest import LONG
from tests.replica.harness import ReplicaHarness, parse_issue_name
from tests.replica.random_harness import PEOPLE, PLACES, TEXTS
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

PLAN = "The plan of all.\n\n- [ ] Protocols (FLUENCE#20)\n- [x] A chore (#31)\n- [ ] The rest\n"
OPENED = "The plan of all."
DRAFTS = (
    "/ecos docs --link-theory --issue WAZAA#29 --auto-update",
    "/ecos docs --link-theory --issue WAZAA#29",
    *("/ecos approve",) * 4,
    "/ecos reject",
)
DRAFTED_AT = (*("WAZAA#29",) * 6, "FLUENCE#20")
DRAFTING = 1_000
"""From this seed on people have drafts made, and judge them."""
FLUENCE = parse_issue_name("FLUENCE#20").repo
FAILED_ONCE = (141, 195, 196, 205)
DRAFTED = range(DRAFTING, DRAFTING + (60 if LONG else 1))
SEEDS = (*range(120 if LONG else 1), *FAILED_ONCE, *DRAFTED)
ACTS = 14


def pick(seed: int, what: str, choices: tuple[str, ...]) -> str:
    return choices[within(len(choices) - 1, seed, what)]


def troubled(seed: int) -> ReplicaHarness:
    rates = Rates(0.05, 0.02, 0.02, 0.03, 0.03, 0.03)
    webhooks = WebhookRates(0.2, 0.2, 0.2, longest_delay=Duration(5_000))
    calm = seed % 4 == 0
    plan = FaultSchedule(rates=Rates() if calm else rates, webhooks=webhooks, stale_lists=Duration(3_000), seed=seed)
    crashes = frozenset(within(400, seed, "crash", nth) for nth in range(seed % 5))
    return ReplicaHarness(SimulationSettings(seed=seed, crashes=crashes), plan)


def live(harness: ReplicaHarness, seed: int) -> None:
    comments: list[tuple[str, CommentId]] = []
    people: tuple[str, ...] = PEOPLE
    texts: tuple[str, ...] = TEXTS
    places: tuple[str, ...] = PLACES
    if seed >= DRAFTING:
        harness.edit_body("anna", "WAZAA#29", PLAN)
        people, texts, places = ("anna", "anna", "tom"), (*TEXTS[:2], *DRAFTS), DRAFTED_AT
    for nth in range(ACTS):
        who, where = pick(seed, f"who{nth}", people), pick(seed, f"where{nth}", places)
        text = pick(seed, f"text{nth}", texts)
        ref = parse_issue_name(where)
        try:
            if comments and chance(seed, "edit", nth) < 0.25:
                by, comment = comments[within(len(comments) - 1, seed, "which", nth)]
                harness.edit_comment(by, comment, text)
            elif chance(seed, "close", nth) < 0.15:
                harness.act(acts.CloseIssue(who, ref.repo, ref.number))
            elif chance(seed, "hide", nth) < 0.05:
                to = Visibility.PRIVATE if nth % 2 else Visibility.PUBLIC
                harness.act(acts.ChangeVisibility("anna", FLUENCE, to))
            elif comments and chance(seed, "delete", nth) < 0.1:
                harness.act(acts.DeleteComment(*comments.pop()))
            else:
                comments.append((who, harness.comment(who, where, text)))
        except Refusal:
            pass  # GitHub refuses what this person may not do
        harness.wait(within(4_000, seed, "pause", nth))
    harness.run_until_idle()


@pytest.mark.parametrize("seed", mark_long_except(SEEDS, 0, DRAFTING), ids=lambda seed: f"seed-{seed}")
def test_random_faults_lose_no_event_duplicate_no_comment_and_replay_identically(seed: int) -> None:
    harness = troubled(seed)
    live(harness, seed)

    assert undecided(harness) == set()
    assert not harness.state.outbox
    assert shown(harness) == promised(harness)
    assert doubled(harness) == []
    outcomes = {replayed.outcome for replayed in replay_decisions(harness.history.read(), harness.proposed_texts.get)}
    assert outcomes <= {ReplayOutcome.SAME, *([ReplayOutcome.VOID] if harness.crashes else [])}
    assert not harness.state.due_erasures
    assert strip_sections(harness.get_body("WAZAA#29")) == (PLAN if seed >= DRAFTING else OPENED)
    assert compute_state_hash(refolded(harness)) == compute_state_hash(harness.state)


def undecided(harness: ReplicaHarness) -> set[str]:
    entries = [committed for committed in harness.history.read() if committed.first]
    received = {committed.entry.key for committed in entries if committed.entry.kind == codec.get_kind_name(Received)}
    decided = {payload.cause for payload in harness.list_payloads() if isinstance(payload, Decided)}
    return received - decided


def promised(harness: ReplicaHarness) -> list[str]:
    """The replies of all decisions that hold, but those that were taken back."""
    held = {
        replayed.index
        for replayed in replay_decisions(harness.history.read(), harness.history.get_text)
        if replayed.outcome is not ReplayOutcome.VOID
    }
    entries = (codec.decode(committed.entry) for committed in harness.history.read() if committed.entry.index in held)
    decisions = [payload for payload in entries if isinstance(payload, Decided)]
    taken_back = {
        action.comment for decided in decisions for action in decided.actions if isinstance(action, WithdrawOwnComment)
    }
    receipts = (payload for payload in harness.list_payloads() if isinstance(payload, Done))
    gone = {build_reply_marker(receipt.action) for receipt in receipts if receipt.comment in {None, *taken_back}}
    replies = {
        build_reply_marker(make_action_id(decided.cause, nth))
        for decided in decisions
        for nth, action in enumerate(decided.actions)
        if isinstance(action, Reply)
    }
    return sorted(replies - gone)


def shown(harness: ReplicaHarness) -> list[str]:
    """The markers of all replies that stand on GitHub."""
    return sorted(mark for mark in (find_marker(comment.body) for comment in own(harness)) if mark and "reply" in mark)


def doubled(harness: ReplicaHarness) -> list[str]:
    """The items that bear more than one roll-up."""
    links = [str(comment.on) for comment in own(harness) if is_roll_up_marker(find_marker(comment.body))]
    return [item for item in set(links) if links.count(item) > 1]


def own(harness: ReplicaHarness) -> list[Comment]:
    store = harness.world.store
    return [comment for comment in store.comments.values() if comment.author == store.app.user]


def refolded(harness: ReplicaHarness) -> State:
    state = State()
    for committed in harness.history.read():
        state = evolve.fold_entry(state, committed)
    return state
