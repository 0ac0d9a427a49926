"""What passes the check of a PBFT replica, its ledger can store."""

from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

import pytest

from bot.consensus.quorum import NodeId
from bot.log.outcome import Disputed
from bot.record.entry import Proposal
from bot.record.text import Place, Text, make_salted_text
from bot.vocabulary import RepoId
from tests.cluster.pbft_group import pbft_group

pytestmark = pytest.mark.anyio
TEXT = make_salted_text("true", b"s" * 16)


@pytest.mark.parametrize(
    "text", [replace(TEXT, content="false"), replace(TEXT, place=Place(RepoId(2**63)))]
)
async def test_a_text_that_would_damage_the_ledger_is_refused(tmp_path: Path, text: Text) -> None:
    async with pbft_group(tmp_path) as group:
        with pytest.raises(Disputed, match="wrong id or place"):
            await group.engines[1].append([Proposal("note", "key", b"{}", (text,))])


async def test_a_reason_may_quote_a_lone_surrogate(tmp_path: Path) -> None:
    async def quote(origin: NodeId, batch: Sequence[Proposal]) -> str:
        return f"nobody wrote {batch[0].texts[0].content}"

    async with pbft_group(tmp_path) as group:
        for engine in group.engines.values():
            engine.set_request_check(quote)
        odd = make_salted_text("\ud800", b"s" * 16)

        with pytest.raises(Disputed, match=r"nobody wrote \?"):
            await group.engines[1].append([Proposal("note", "key", b"{}", (odd,))])
