"""Defines the ``wave`` tool for agents and for the terminal."""

from typing import TYPE_CHECKING

from bot.api.arguments import Arguments, Item, Outcome
from bot.api.operation import Handler, HandlerParts, Tool

if TYPE_CHECKING:
    from bot.api.caller import Caller


class Wave(Arguments, frozen=True):
    """Greet an issue."""

    item: Item


class Waves(Outcome):
    waves: int


def _build_handler(parts: HandlerParts) -> Handler[Wave, Waves]:
    from bot.api.calls import Calls

    from .feature import WAVES, WaveCalled

    async def wave(caller: "Caller", arguments: Wave) -> Waves:
        item = caller.resolve_workable_item(arguments.item)
        await parts[Calls].submit_and_await_decision(
            WaveCalled(item, await caller.fetch_provenance(item.repo))
        )
        waves = WAVES.of(caller.state)[item]
        return {
            "ok": True,
            "message": f"Waves to {caller.format_item_name(item)}: {waves}.",
            "waves": waves,
        }

    return wave


WAVE = Tool("work.wave", Wave, Waves, _build_handler, title="Wave")
