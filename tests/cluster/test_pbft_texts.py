"""Tests that a PBFT replica approves only what its ledger can store."""

from collections.abc import Sequence
from copy import replace
from pathlib import Path

import pytest

from bot.basics.vocabulary import RepoId
from bot.consensus.quorum import NodeId
from bot.log.errors import Disputed
from bot.record.entry import Proposal
from bot.record.text import Place, Text, make_salted_text
from tests.cluster.pbft_group import open_pbft_group

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
TEXT = make_salted_text("true", b"s" * 16)


@pytest.mark.parametrize("text", [replace(TEXT, content="false"), replace(TEXT, place=Place(RepoId(2**63)))])
async def test_text_with_wrong_id_or_out_of_range_repository_is_refused(tmp_path: Path, text: Text) -> None:
    async with open_pbft_group(tmp_path) as group:
        with pytest.raises(Disputed, match="wrong id or place"):
            await group.engines[1].append([Proposal("note", "key", b"{}", (text,))])


async def test_lone_surrogate_in_a_refusal_reason_becomes_a_question_mark(tmp_path: Path) -> None:
    async def quote(origin: NodeId, batch: Sequence[Proposal]) -> str:
        return f"nobody wrote {batch[0].texts[0].content}"

    async with open_pbft_group(tmp_path) as group:
        for engine in group.engines.values():
            engine.set_request_check(quote)
        odd = make_salted_text("\ud800", b"s" * 16)

        with pytest.raises(Disputed, match=r"nobody wrote \?"):
            await group.engines[1].append([Proposal("note", "key", b"{}", (odd,))])
