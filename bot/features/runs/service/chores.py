"""Lists the jobs that need a runner but no agent."""

from bot.api.caller import Caller
from bot.features.runs.chore_arguments import Chores, WaitingReading
from bot.features.runs.service.drops import list_revert_jobs
from bot.features.runs.service.merge_tests import map_merge_test_jobs
from bot.features.runs.service.pins import list_pin_jobs
from bot.features.runs.service.verdicts import list_verdict_jobs
from bot.state.feature_tables.merge_tests import MERGE_TEST_OFFERS
from bot.state.feature_tables.standing_back import is_standing_back


def list_chores(caller: Caller, profile: str) -> Chores:
    """Return the chores for the runners of ``profile``, or for all profiles if that is empty."""
    if is_standing_back(caller.state):
        return Chores()
    return Chores(
        verdicts=tuple(list_verdict_jobs(caller, profile)),
        reverts=tuple(list_revert_jobs(caller, profile)),
        pins=tuple(list_pin_jobs(caller, profile)),
        merge_tests=tuple(map_merge_test_jobs(caller, profile).values()),
        readings=_list_waiting_readings(caller, profile),
        offering_runners=() if profile else tuple(sorted(MERGE_TEST_OFFERS.of(caller.state))),
    )


def _list_waiting_readings(caller: Caller, profile: str) -> tuple[WaitingReading, ...]:
    if profile and not caller.for_terminal:
        return ()
    return tuple(
        WaitingReading(reading.job.name, reading.job.profile)
        for reading in caller.ports.reading_board.list_takeable()
        if profile in ("", reading.job.profile) and not reading.is_reserved
    )
