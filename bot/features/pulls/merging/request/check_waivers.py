"""Applies ``--despite-checks-of``, and writes the command that merges without CI."""

from collections.abc import Collection, Iterable

from bot.basics.record import Record, replace
from bot.basics.vocabulary import IssueId, ItemState
from bot.features.pulls.merging.request.pin_choice import list_unforced_waits
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.merges import MERGE_REQUESTS, RequestedPull
from bot.state.feature_tables.shared_runs import has_state
from bot.state.model import State
from bot.state.views import get_issue_ref


class Waivers(Record):
    """What a request does without."""

    of_all: bool = False
    """Whether it has ``--despite-checks``."""
    named: Collection[IssueId] = ()
    """The pull requests that ``--despite-checks-of`` names."""
    without_ci: bool = False


def waive_checks(pulls: Iterable[RequestedPull], waived: Collection[IssueId]) -> tuple[RequestedPull, ...]:
    """Return ``pulls``, of which those in ``waived`` are to be merged despite their checks."""
    return tuple(replace(requested, despite_checks=requested.pull in waived) for requested in pulls)


def list_stray_waivers(waived: Iterable[IssueId], pulls: Collection[IssueId], state: State) -> tuple[IssueId, ...]:
    """List the ``waived`` items that are not among ``pulls``. Merged ones may stay, so a command can be repeated."""
    return tuple(item for item in waived if item not in pulls and not has_state(item, ItemState.MERGED, state))


def _list_requested_items(pull: IssueId, audience: Audience) -> list[IssueId]:
    return [
        asked
        for asked, request in MERGE_REQUESTS.of(audience.state).items()
        if audience.can_see_item(asked) and any(requested.pull == pull for requested in request.pulls)
    ]


def find_requested_item(pull: IssueId, audience: Audience) -> IssueId:
    """Return the plan or pull request of the last visible request with ``pull``, or else ``pull`` itself."""
    requests = MERGE_REQUESTS.of(audience.state)
    return max(_list_requested_items(pull, audience), key=lambda asked: requests[asked].entry, default=pull)


def format_command_without_ci(pull: IssueId, audience: Audience, item: IssueId | None = None) -> str:
    """Write the command that repeats the last request with ``pull`` without CI. It turns off no test of ecos.

    With ``item``, it is a new request for that. Readers on GitHub get a comment for the thread of the request,
    and others a command for the terminal.
    """
    state = audience.state
    requests = MERGE_REQUESTS.of(state)
    item = item or find_requested_item(pull, audience)
    command = "/ecos merge" if audience.where else f"ecos merge '{get_issue_ref(state, item)}'"
    if item in requests and list_unforced_waits(requests[item].pulls, state):
        command += " --wait-for-pins"
    return f"{command} --without-ci"
