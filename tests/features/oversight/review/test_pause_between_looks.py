"""ecos looks at large plans less often, and still several times for each edit of a roll-up."""

import pytest

from bot.basics.vocabulary import Duration
from bot.features.oversight.review.plan_comment.watcher import compute_pause


@pytest.mark.parametrize(("issue_count", "pause"), [(0, 2_000), (22, 2_000), (100, 5_000), (2_000, 10_000)])
def test_pause_grows_with_the_issues_up_to_a_third_of_the_time_between_edits(issue_count, pause):
    assert compute_pause(issue_count, Duration(30_000)) == pause
