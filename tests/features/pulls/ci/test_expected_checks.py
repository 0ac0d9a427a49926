"""A new pull request waits for the checks that earlier ones had."""

import pytest

from bot.basics.record import replace
from bot.record.snapshots import RunSnapshot
from bot.state.feature_tables.ci_runs import select_recent_runs

ON_MAIN = RunSnapshot(1, 1, 1, 1, "main", on_default=True, of_pull=False, failed=False, at=1)
OF_PULL = replace(ON_MAIN, workflow=2, commit="pull", on_default=False, of_pull=True)
OF_ITS_PUSH = replace(OF_PULL, workflow=3, of_pull=False)
OF_TAG = replace(OF_ITS_PUSH, workflow=4, commit="tag", at=2)


@pytest.mark.parametrize(
    ("stored", "expected"),
    [
        pytest.param([ON_MAIN, OF_PULL, OF_ITS_PUSH, OF_TAG], [OF_PULL, OF_ITS_PUSH], id="not that of a release"),
        pytest.param([ON_MAIN, OF_ITS_PUSH], [OF_ITS_PUSH], id="CI runs only for pushes"),
        pytest.param([ON_MAIN], [ON_MAIN], id="the first pull request"),
    ],
)
def test_expected_runs_are_those_closest_to_a_pull_request(stored, expected):
    assert select_recent_runs(stored) == expected
