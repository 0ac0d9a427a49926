"""Bugs in PBFT, planted one at a time: each replaces a piece of one function of the shipped code."""

import inspect
import textwrap
from copy import replace
from typing import Any, NamedTuple

import pytest

from bot.cluster.pbft.journal import PbftJournal
from bot.consensus.pbft import approving, executing, ordering, repair, views
from bot.consensus.pbft.committee import Committee
from bot.consensus.pbft.member import PbftMember
from bot.consensus.pbft.node import PbftNode
from bot.lab.simulation.pbft.setup import Lie, Setup, drawn

SEEDS = range(1, 7)
SECONDS = 10


def lying(lie: Lie, seed: int) -> Setup:
    """The first of four primaries lies in one way. The faults are those of ``seed``, and more."""
    setup = drawn(seed, 4, SECONDS)
    return replace(
        setup,
        liars=(1,),
        lies=(lie,),
        wire=replace(setup.wire, loss=0.1, partitions=20),
        machines=replace(setup.machines, crashes=30, rushes=30 * (lie is Lie.OMIT), jumps=0),
        load=replace(setup.load, appends=10),
    )


class Bug(NamedTuple):
    """With ``wrong`` for ``right`` in ``function``, and a liar with ``lie``, ``check`` fails for one of ``SEEDS``."""

    check: str
    lie: Lie
    function: Any
    right: str
    wrong: str

    def plant(self, patch: pytest.MonkeyPatch) -> None:
        source = textwrap.dedent(inspect.getsource(self.function))
        assert source.count(self.right) == 1
        names = dict(self.function.__globals__)
        exec(source.replace(self.right, self.wrong), names)
        patch.setattr(self.function, "__code__", names[self.function.__name__].__code__)


BUGS = {
    "the signature of a vote is not checked": Bug(
        "executed after votes", Lie.FORGE, ordering.handle_vote, "not member.committee.is_authentic(vote)", "False"
    ),
    "a signer may repeat in a certificate": Bug(
        "executed after votes", Lie.FORGE, Committee.is_valid_certificate, "len(signers) == ", ""
    ),
    "the signatures of a certificate are not checked": Bug(
        "executed after votes", Lie.FORGE, Committee.is_valid_certificate, "self.is_authentic", "bool"
    ),
    "a proof is not checked": Bug(
        "no false accusation",
        Lie.FORGE,
        Committee.is_valid_proof,
        "and self.is_authentic(first) and self.is_authentic(second)",
        "",
    ),
    "f + 1 votes are a quorum": Bug(
        "same batches", Lie.EQUIVOCATE, Committee.__init__, "compute_quorum_size(size)", "compute_max_faulty(size) + 1"
    ),
    "a vote is not synced": Bug(
        "disk before vote", Lie.OMIT, PbftMember.store_promise, "slot.prepared))", "slot.prepared), sync=False)"
    ),
    "a view change is not synced": Bug(
        "disk before vote", Lie.OMIT, views.record_view_request, "sync=True", "sync=False"
    ),
    "a restart forgets the votes": Bug(
        "one vote", Lie.OMIT, PbftMember._restore_from_storage, "self._read_records(RecordKind.PROMISE)", "()"
    ),
    "a view change leaves out what is prepared": Bug(
        "committed is kept", Lie.OMIT, views.send_view_change, " or slot.prepared", ""
    ),
    "a new view is not computed again": Bug(
        "committed is kept", Lie.OMIT, views.handle_new_view, "votes != expected or ", ""
    ),
    "a checkpoint is not checked": Bug(
        "progress",
        Lie.CHECKPOINT,
        repair.handle_status,
        " and member.committee.is_valid_certificate(status.stable, Phase.CHECKPOINT)",
        "",
    ),
    "a backup prepares what it has not approved": Bug(
        "refused is not executed", Lie.UNAPPROVED, ordering._is_batch_approved, "return all(", "return bool("
    ),
    "f prepare votes stand for an approval": Bug(
        "refused is not executed", Lie.UNAPPROVED, ordering._try_to_prepare, ")) > member", ")) >= member"
    ),
    "f approvals overrule a check": Bug(
        "refused is not executed", Lie.UNAPPROVED, approving._count_approvals, "approvals <= ", "approvals < "
    ),
    "f refusals dispute a request": Bug(
        "answers", Lie.COMPLAIN, approving._record_refusal, "max_faulty + 1", "max_faulty"
    ),
    "a stamp is not checked": Bug(
        "stamps in bounds", Lie.TIME, ordering._has_plausible_stamp, "<= member.options.clocks", ">= 0"
    ),
    "a request counts twice": Bug(
        "executed once", Lie.REPEAT, executing._execute_batch, "digest not in member.recently_executed and ", ""
    ),
    "a restart forgets the executed requests": Bug(
        "same batches", Lie.REPEAT, PbftMember._restore_from_storage, "done.requests", "()"
    ),
    "one copy of a batch without texts is taken": Bug(
        "texts are kept", Lie.TRANSFER, repair._adopt_transferred_batch, "len(copies) > ", "len(copies) >= "
    ),
    "a proposal without texts is taken": Bug(
        "texts are kept", Lie.TRANSFER, ordering.handle_batch, "request.is_complete", "True"
    ),
    "an executed batch stays among the votes": Bug(
        "texts are erased",
        Lie.TRANSFER,
        executing._execute_batch,
        "member.store_record(RecordKind.HELD, seq, None, sync=False)",
        "",
    ),
    "bytes that are no message raise an error": Bug(
        "no member stops", Lie.FORGE, PbftNode.receive_messages, "except Malformed", "except KeyError"
    ),
    "a request has no timer": Bug(
        "progress",
        Lie.CENSOR,
        views.check_view_timer,
        "late or silent or lied or _is_oldest_request_starved(member)",
        "silent or lied",
    ),
    "nothing is transferred": Bug(
        "progress", Lie.CENSOR, repair.send_missing_messages, "0 <= status.executed < member.last_executed", "False"
    ),
    "a former executor may append": Bug(
        "answers", Lie.CENSOR, PbftJournal._add_batch_entries, "request.origin == EXECUTOR", "False"
    ),
}
