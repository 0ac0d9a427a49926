"""A ledger with a year of made-up work in 20 repositories, each with a master issue.

Of the items 15 % are open. Every 20th is work of a master issue, and a third of those depend on an earlier one.
"""

from collections.abc import Iterator, Sequence
from contextlib import closing
from itertools import islice
from pathlib import Path
from random import Random

from benchmarks.inputs.sandbox import SPEAKER, Town
from bot.basics.vocabulary import (
    DAY,
    Index,
    Instant,
    IssueId,
    ItemKind,
    ItemState,
    Permission,
    Relation,
    ReplicaId,
    RepoId,
    RepoName,
    Term,
    UserId,
)
from bot.log.history import Change, LogSlot, Vote
from bot.log.ledger import Ledger
from bot.log.salts import generate_salt
from bot.orchestrator.rules.ruleset import RULES_VERSION
from bot.record import codec
from bot.record.fact import Fact, InstallationObserved, ItemObserved, RepositoryObserved
from bot.record.inbound import ItemRefreshSweepDue
from bot.record.link import Link, Origin, Provenance
from bot.record.link_facts import LinkAddedByCommand
from bot.record.observed import AppIdentitySeen, DecisionObservations
from bot.record.payload import Decided, Received
from bot.record.snapshots import Actor, ItemSnapshot, RepositorySnapshot
from bot.record.text import Place, Text, make_salted_text
from bot.replica.assembly import DEDUPLICATED_KINDS
from bot.system.clock import wall_clock

REPOSITORIES = tuple(f"{'private' if nth % 4 == 3 else 'part'}-{nth}" for nth in range(20))
BATCH = 50
"""Items in one decision, which saves minutes."""
YEAR = 365 * DAY

RecordedItem = tuple[Sequence[Text], Sequence[Fact]]
"""The texts of an item, and the facts that record the item and its links."""


def get_owner(there: Town) -> Actor:
    """Return the user who owns the repositories."""
    owner = there.world.store.user_named(SPEAKER)
    assert owner is not None
    return Actor(owner.id, SPEAKER)


def write_ledger(path: Path, there: Town, items: int) -> None:
    """Write a ledger with ``items`` issues, spread over the past year and the repositories of ``there``."""
    start = wall_clock() - YEAR
    issues = _generate_issues([*there.world.store.repositories], get_owner(there), start, items)
    write_items(path, there, issues, items, start)


def write_items(path: Path, there: Town, work: Iterator[RecordedItem], items: int, start: int) -> None:
    """Write a ledger with the repositories of ``there``, and ``items`` items of ``work`` in the year from ``start``."""
    store, owner = there.world.store, get_owner(there)
    (installation,) = store.installations
    facts: list[Fact] = [InstallationObserved(installation, owner.id, SPEAKER)]
    for repo in store.repositories.values():
        known = RepositorySnapshot(repo.id, RepoName(SPEAKER, repo.name), owner.id, repo.visibility)
        facts.append(RepositoryObserved(known, installation))
    slots = list[LogSlot]()
    for first in range(0, items, BATCH):
        batch, cause = [*islice(work, BATCH)], f"plans:{first}"
        at = Instant(start + YEAR * first // items)
        facts += (fact for _, some in batch for fact in some)
        observed = DecisionObservations(at, AppIdentitySeen("ecos", UserId(99), "github.com"), ())
        decided = Decided(cause, (), observed, "", RULES_VERSION, tuple(facts), ())
        texts, facts = tuple(text for some, _ in batch for text in some), []
        for proposal in (
            codec.encode_as_proposal(Received(ItemRefreshSweepDue(())), cause, texts),
            codec.encode_as_proposal(decided, cause),
        ):
            slots.append(
                LogSlot(Index(len(slots) + 1), Term(1), proposal.kind, cause, proposal.payload, at, proposal.texts)
            )
    with closing(Ledger(path, DEDUPLICATED_KINDS, synchronous="OFF")) as ledger:
        ledger.write(Change(Vote(Term(1), ReplicaId("a")), slots=slots, commit_to=slots[-1].index))


def _generate_issues(repos: Sequence[RepoId], by: Actor, start: int, items: int) -> Iterator[RecordedItem]:
    """Yield the title of each issue, and the facts that record the issue and its links."""
    random, right = Random(0), Provenance(by.id, by.login, Permission.ADMIN)
    parts: dict[tuple[RepoId, bool], list[IssueId]] = {}
    for nth in range(items):
        at = IssueId(repos[nth % len(repos)], 1 + nth // len(repos))
        title = make_salted_text(f"Move step {nth} to the new interface", generate_salt(), Place(at.repo, at.number))
        age = nth / items
        opened, ended = Instant(start + int(YEAR * age**4)), Instant(start + int(YEAR * age))
        is_open = at.number == 1 or random.random() < 0.15
        state = ItemState.OPEN if is_open else ItemState.CLOSED
        item = ItemSnapshot(at, ItemKind.ISSUE, state, title.id, None, by, opened, ended)
        links = []
        if at.number % 20 == 2:
            master = IssueId(random.choice(repos), 1)
            earlier = parts.setdefault((master.repo, is_open), [])
            links.append(Link(at, Relation.PART_OF, master))
            if earlier and random.random() < 1 / 3:
                links.append(Link(at, Relation.DEPENDS_ON, random.choice(earlier[-5:])))
            earlier.append(at)
        yield ([title], [ItemObserved(item, ended), *(LinkAddedByCommand(link, Origin(at), right) for link in links)])
