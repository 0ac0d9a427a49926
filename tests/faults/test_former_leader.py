"""What a leader proposed may reach the log in the term of its successor."""

import asyncio
from pathlib import Path

from bot.config.clock import wall_clock
from bot.record import codec
from bot.record.action import Reply
from bot.record.payload import Failed
from bot.vocabulary import Term
from tests.cli.living import lived_in, sandbox, settled
from tests.end_to_end.process import gate, until
from tests.group.bots import QUICK


def test_its_failure_does_not_repeat_a_write_that_is_under_way(tmp_path: Path) -> None:
    async def story() -> None:
        async with sandbox(tmp_path) as life, gate(life.box.url) as slow:
            life.environment["ECOS_GITHUB_API_URL"] = f"{slow.url}/api"
            async with lived_in(life, QUICK) as run:
                await settled(life, run)
                life.say("anna", "/ecos help")
                await slow.arrived.wait()
                state = run.bot.state
                [(action, begun)] = (p for p in state.outbox.items() if type(p[1].action) is Reply)
                term = Term(state.term - 1)
                late = Failed(begun.cause, action, "not sent", wall_clock(), False, term=term)
                (receipt,) = await run.bot.agreement.append([codec.encode(late, begun.cause)])
                await until(lambda: run.bot.state.applied >= receipt.index)
                after = run.bot.state.outbox[action]
                await run.bot.agreement.append([codec.encode(late, begun.cause)])
                slow.open.set()
                await settled(life, run)
            assert len(life.comments()) == 1
            assert after == begun

    asyncio.run(story())
