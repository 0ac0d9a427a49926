"""``wave`` for agents and the terminal."""

from typing import TYPE_CHECKING

from bot.api.arguments import Arguments, Item, Outcome
from bot.api.operation import Handler, Parts, Tool

if TYPE_CHECKING:
    from bot.api.caller import Caller


class Wave(Arguments, frozen=True):
    """Greet an issue."""

    item: Item


class Waves(Outcome):
    waves: int


def _handler(parts: Parts) -> Handler[Wave, Waves]:
    from bot.api.calls import Calls

    from .feature import WAVES, WaveCalled

    async def wave(caller: "Caller", asked: Wave) -> Waves:
        item = caller.workable(asked.item)
        await parts[Calls].decide(WaveCalled(item, await caller.provenance(item.repo)))
        waves = WAVES.of(caller.state)[item]
        return {"ok": True, "message": f"Waves to {caller.name(item)}: {waves}.", "waves": waves}

    return wave


WAVE = Tool("work.wave", Wave, Waves, _handler, title="Wave")
