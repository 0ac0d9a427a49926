"""Defines the ``salute`` tool for agents and for the terminal."""

from bot.api.arguments import Arguments, Item, Outcome
from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.api.operation import Handler, HandlerParts, Tool

from .feature import SALUTES, SaluteCalled


class Salute(Arguments, frozen=True):
    """Greet an issue."""

    item: Item


class SaluteResult(Outcome):
    """The answer of the ``salute`` tool."""

    salutes: int
    """How often people have saluted to the item, including this call."""


def _build_handler(parts: HandlerParts) -> Handler[Salute, SaluteResult]:
    """Build the tool's handler."""

    async def handle_salute(caller: Caller, arguments: Salute) -> SaluteResult:
        item = caller.resolve_workable_item(arguments.item)
        provenance = await caller.fetch_provenance(item.repo)
        await parts[Calls].submit_and_await_decision(SaluteCalled(item, provenance))
        salutes = SALUTES.of(caller.state)[item]
        return {"ok": True, "message": f"Salutes to {caller.format_item_name(item)}: {salutes}.", "salutes": salutes}

    return handle_salute


SALUTE = Tool("work.salute", Salute, SaluteResult, _build_handler, title="Salute")
