"""Limits the links that an agent may state, with whichever tool."""

from bot.api.caller import Caller
from bot.basics.errors import UserMistake
from bot.basics.vocabulary import DAY
from bot.record.link import Link, Provenance

MAX_AGENT_LINKS_PER_DAY = 50
"""The most links that one agent may make within 24 hours."""


def check_agent_may_link(caller: Caller, link: Link, by: Provenance) -> None:
    """Raise UserMistake if the caller is an agent, and a person has removed ``link`` or the agent has made
    too many links.
    """
    if not caller.grant.agent:
        return
    state = caller.state
    now = caller.ports.now()
    if (stated := state.links.get(link)) and (stated.was_undone_on_github or stated.declined):
        description = f"{caller.format_item_name(link.source)} {link.relation} {caller.format_item_name(link.target)}"
        raise UserMistake(f"a person removed the link {description}: ask them to link it again")
    declarations = filter(None, (record.declaration for record in state.links.values()))
    recent = (declaration for declaration in declarations if now - declaration.at < DAY)
    if sum(declaration.provenance.login == by.login for declaration in recent) >= MAX_AGENT_LINKS_PER_DAY:
        raise UserMistake(f"an agent may make {MAX_AGENT_LINKS_PER_DAY} links a day: ask a person, or wait")
