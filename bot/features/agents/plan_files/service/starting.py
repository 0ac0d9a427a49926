"""Files a typed text as one ordinary issue, which a runner then takes."""

from bot.api.calls import Calls
from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueId
from bot.features.agents.plan_files.master_issue import PlanFile
from bot.features.agents.plan_files.service.writing import WRITE_TIMEOUT_SECONDS, open_issue
from bot.features.agents.plan_files.unplanned import find_requested_issue, has_unread_issue, is_being_filed
from bot.record.inbound import Actor
from bot.system.tasks import wait_for

_NOT_CONFIRMED = "GitHub has not confirmed the issue yet. ecos keeps trying, and an agent starts once it is filed"


async def start_without_plan(calls: Calls, by: Actor, file: PlanFile) -> IssueId:
    """Open or find the issue with the text of ``file``. The receipt of that write gives it to agents.

    The caller must have checked that ``by`` may write there and start agents. Raises UserMistake or Outage.
    """
    state = calls.replica.state
    get_text = calls.ports.history.get_text
    if item := find_requested_issue(file, state, get_text):
        return item
    if is_being_filed(file, state, get_text):
        raise Outage(_NOT_CONFIRMED)
    if has_unread_issue(file.target, state):
        raise Outage(
            "ecos has not read the last issue that it filed there, which may be this one. Ask again in a minute"
        )
    try:
        return await wait_for(open_issue(calls, by, file), WRITE_TIMEOUT_SECONDS)
    except TimeoutError:
        raise Outage(_NOT_CONFIRMED) from None
