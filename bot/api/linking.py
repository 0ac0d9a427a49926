"""The limits on the links that an agent states, with whichever tool."""

from bot.api.caller import Caller
from bot.errors import UserMistake
from bot.record.link import Link, Provenance
from bot.vocabulary import DAY

BUDGET = 50
"""Links that one agent may make within a day."""


def check_statement(caller: Caller, link: Link, by: Provenance) -> None:
    """Raises UserMistake if a person overruled ``link``, or the agent has made too many."""
    if not caller.grant.agent:
        return
    state = caller.state
    now = caller.ports.now()
    if (stated := state.links.get(link)) and (stated.was_undone_on_github or stated.declined):
        words = f"{caller.name(link.source)} {link.relation} {caller.name(link.target)}"
        raise UserMistake(f"a person removed the link {words}: ask them to link it again")
    declarations = filter(None, (record.declaration for record in state.links.values()))
    today = (made for made in declarations if now - made.at < DAY)
    if sum(made.provenance.login == by.login for made in today) >= BUDGET:
        raise UserMistake(f"an agent may make {BUDGET} links a day: ask a person, or wait")
