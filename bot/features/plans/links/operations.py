"""The tool ``link``: what ``/ecos link`` does, for agents."""

from bot.api.arguments import Arguments, Item, Outcome, build_success
from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.api.link_limits import check_agent_may_link
from bot.api.operation import Handler, HandlerParts, OperationEffect, Tool
from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Relation
from bot.features.plans.links.handlers import LinkCalled, find_thread_for_link
from bot.features.plans.links.texts import render_cycle_notice
from bot.record import link as record
from bot.work.pulls import has_pull_as_parent


class Link(Arguments, frozen=True):
    """Link two items: source depends-on target, and so on."""

    source: Item
    relation: Relation
    target: Item


def _make_link_handler(parts: HandlerParts) -> Handler[Link, Outcome]:
    async def link(caller: Caller, asked: Link) -> Outcome:
        source = caller.resolve_item(asked.source)
        target = caller.resolve_item(asked.target)
        if source == target:
            raise UserMistake(f"{caller.format_item_name(source)} cannot be linked to itself")
        new_link = record.Link(source, asked.relation, target)
        words = f"{caller.format_item_name(source)} {asked.relation} {caller.format_item_name(target)}"
        if has_pull_as_parent(new_link, caller.state):
            raise UserMistake(f"{words} is not possible: a pull request cannot be the parent of an issue")
        refusal = UserMistake(
            f"{words} is not possible: it needs triage access at one of the two, whose readers must see the other. "
            "An item outside the ecosystem can only be depended on"
        )
        if (thread := find_thread_for_link(new_link, caller.works, caller.state)) is None:
            raise refusal
        call = LinkCalled(thread, new_link, await caller.fetch_provenance(thread.repo))
        existing = caller.state.links.get(new_link)
        if existing and existing.declaration and not existing.was_undone_on_github:
            return build_success(f"Nothing to do: {words} already.", caller.describe_status(source))
        check_agent_may_link(caller, new_link, call.provenance)
        if any(message.failed for message in (await parts[Calls].submit_and_await_decision(call))[1]):
            raise refusal
        cycle = render_cycle_notice(
            new_link, caller.state, lambda item: item.repo in caller.sees, caller.format_item_name
        )
        return build_success(f"Linked: {words}.{cycle}", caller.describe_status(source))

    return link


LINK = Tool("work.link", Link, Outcome, _make_link_handler, OperationEffect.IDEMPOTENT, title="Link items")
