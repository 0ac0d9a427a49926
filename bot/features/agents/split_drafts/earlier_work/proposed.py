"""Says before an approval what the draft, as people have edited it, will wait for. Pure."""

from copy import replace

from bot.basics.vocabulary import IssueId
from bot.features.agents.split_drafts.comment import parse_split_draft
from bot.features.agents.split_drafts.earlier_work.waits import describe_waits
from bot.features.agents.split_drafts.inheritance import inherit_needs
from bot.features.agents.split_drafts.names import resolve_item_name
from bot.orchestrator.say.audience import Audience


def describe_proposed_waits(text: str, plan: IssueId, audience: Audience) -> list[str]:
    """Tell a terminal or a page what the ticked issues of the draft ``text`` need outside ``plan``."""
    readers = replace(audience, where=audience.state.repositories[plan.repo].snapshot)
    draft = parse_split_draft(text)
    names = inherit_needs({issue.key: issue.needs for issue in draft.issues}, draft.unticked_needs)
    needs = {key: [item for name in names[key] if (item := resolve_item_name(name, readers))] for key in names}
    return [*map(str, describe_waits(needs, [plan], audience, is_proposed=True))]
