"""Says before an approval what the proposal, as people have edited it, will wait for. Pure."""

from copy import replace

from bot.basics.vocabulary import IssueId
from bot.features.agents.proposals.comment import parse_proposal
from bot.features.agents.proposals.earlier_work.waits import describe_waits
from bot.features.agents.proposals.inheritance import inherit_needs
from bot.features.agents.proposals.names import resolve_item_name
from bot.orchestrator.say.audience import Audience


def describe_proposed_waits(text: str, plan: IssueId, audience: Audience) -> list[str]:
    """Tell a terminal or a page what the ticked issues of the proposal ``text`` need outside ``plan``."""
    readers = replace(audience, where=audience.state.repositories[plan.repo].snapshot)
    proposal = parse_proposal(text)
    names = inherit_needs({issue.key: issue.needs for issue in proposal.issues}, proposal.unticked_needs)
    needs = {key: [item for name in names[key] if (item := resolve_item_name(name, readers))] for key in names}
    return [*map(str, describe_waits(needs, [plan], audience, is_proposed=True))]
