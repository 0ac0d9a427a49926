"""The ledger of the first member: empty, or with what one replica and an earlier group wrote. Then the opening."""

from collections.abc import Sequence
from functools import partial

from bot import __version__
from bot.basics.vocabulary import Index, ReplicaId, Term
from bot.cluster.group import founding
from bot.cluster.group.ownership import assign_ledger_owner
from bot.cluster.group.roster import GROUP_ENTRY_KEY
from bot.cluster.raft.journal import to_replica_id
from bot.config.policy import compute_policy_hash
from bot.lab.sandbox.wire import Webhook
from bot.lab.simulation.ecos.census import FOUNDER, GROUP
from bot.lab.simulation.ecos.github import APP_ID
from bot.lab.simulation.ecos.pipeline import salt
from bot.lab.simulation.host import Host, Program
from bot.log.history import Change, LogSlot, Vote
from bot.log.port import MEMBERSHIP_CHANGED, TERM_STARTED
from bot.record import codec
from bot.record.entry import Proposal
from bot.record.group import GroupMemberSeat, ReplicaGroupChanged
from bot.record.payload import MembershipChanged, PolicyAdopted, Received, make_webhook_cause
from bot.record.policy import Policy
from bot.webhooks.translate import IgnoredDelivery, Texts, translate


def ran_alone(host: Host[Program], policy: Policy) -> None:
    adopted = PolicyAdopted(compute_policy_hash(policy), policy)
    _write(host, Proposal(TERM_STARTED, "alone", b""), codec.encode_as_proposal(adopted, adopted.hash))
    host.disk.write(Change(commit_to=host.disk.get_tip().index))


def was_in_a_group(host: Host[Program]) -> None:
    """That group had a member with a name that the new one uses too."""
    replica, seat = ReplicaId("replica-7"), GroupMemberSeat("2", "99", "earlier")
    _write(
        host,
        Proposal(TERM_STARTED, replica, b""),
        codec.encode_as_proposal(ReplicaGroupChanged("earlier", (seat,), ((seat.serial, replica),)), GROUP_ENTRY_KEY),
        codec.encode_as_proposal(MembershipChanged("auto: voter 8"), MEMBERSHIP_CHANGED),
    )


def received(host: Host[Program], webhook: Webhook) -> int:
    """Returns the status. The disk does not say yet that the entry is committed, as on a follower."""
    meaning = translate(webhook.event, webhook.guid, webhook.body, Texts(partial(salt, host.dice)))
    if isinstance(meaning, IgnoredDelivery):
        return 204
    key = make_webhook_cause(APP_ID, webhook.guid)
    _write(host, codec.encode_as_proposal(Received(meaning.inbound), key, meaning.texts))
    return 202


def found(host: Host[Program], seats: Sequence[GroupMemberSeat]) -> None:
    """What ``ecos group init`` does with the ledger."""
    disk, founder = host.disk, to_replica_id(FOUNDER)
    first = ReplicaGroupChanged(GROUP, tuple(seats), ((seats[0].serial, founder),), release=__version__)
    disk.write(founding.build_founding_write(disk, first, "founding", host.now))
    assign_ledger_owner(disk, GROUP, seats[0].name, founder)
    disk.sync()


def _write(host: Host[Program], *proposals: Proposal) -> None:
    for one in proposals:
        tip = host.disk.get_tip()
        index, term = Index(tip.index + 1), Term(tip.term + (one.kind == TERM_STARTED))
        slot = LogSlot(index, term, one.kind, one.key, one.payload, host.now, one.texts)
        host.disk.write(Change(Vote(term), slots=[slot]))
