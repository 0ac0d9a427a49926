"""The preflight's time grows with the repositories, and ends before the terminal gives up."""

import pytest

from bot.api.operation import SLOW_OPERATION_TIMEOUT_SECONDS
from bot.features.oversight.preflight.tools.machine_checks import SECONDS_TO_REPORT
from bot.runner_api.preflight.time_limit import compute_check_seconds


@pytest.mark.parametrize(("repository_count", "seconds"), [(1, 15), (22, 19), (200, 40), (5_000, 40)])
def test_more_repositories_get_more_time_within_the_deadline_of_the_terminal(repository_count, seconds):
    assert compute_check_seconds(repository_count) == seconds
    assert seconds + SECONDS_TO_REPORT < SLOW_OPERATION_TIMEOUT_SECONDS
