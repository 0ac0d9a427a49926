"""Defines the ``wave`` tool for agents and for the terminal."""

from typing import TYPE_CHECKING

from bot.api.arguments import Arguments, Item, Outcome
from bot.api.operation import Handler, HandlerParts, Tool

if TYPE_CHECKING:
    from bot.api.caller import Caller


class Wave(Arguments, frozen=True):
    """Greet an issue."""

    item: Item


class WaveResult(Outcome):
    """The answer of the ``wave`` tool."""

    waves: int
    """How often people have waved to the item, including this call."""


def _build_handler(parts: HandlerParts) -> Handler[Wave, WaveResult]:
    """Build the tool's handler. It imports here, since the command line loads this file without the bot."""
    from bot.api.calls import Calls

    from .feature import WAVES, WaveCalled

    async def handle_wave(caller: "Caller", arguments: Wave) -> WaveResult:
        item = caller.resolve_workable_item(arguments.item)
        provenance = await caller.fetch_provenance(item.repo)
        await parts[Calls].submit_and_await_decision(WaveCalled(item, provenance))
        waves = WAVES.of(caller.state)[item]
        return {"ok": True, "message": f"Waves to {caller.format_item_name(item)}: {waves}.", "waves": waves}

    return handle_wave


WAVE = Tool("work.wave", Wave, WaveResult, _build_handler, title="Wave")
