"""Which test results a pull request keeps when runners report the same pins more than once."""

from bot.features.agents.runs.pin_facts import MAX_TRIES_PER_HEAD, add_result
from bot.state.feature_tables.pull_tests import CommitResult, MovedPin

MOVED = (MovedPin("lib", "2.0.0"),)


def report_move(commit):
    return CommitResult(commit, "base", "kilo", moved_from="head", moved_pins=MOVED)


def test_pin_commit_keeps_its_result_when_a_second_runner_reports_its_own():
    results = add_result((report_move("pushed"),), report_move("too late"))

    assert [result.commit for result in results] == ["pushed", "too late"]


def test_pin_commit_stays_one_when_it_passes_again():
    results = add_result((report_move("pushed"),), CommitResult("pushed", "newer base", "kilo"))

    assert [(row.base, row.moved_from, row.moved_pins) for row in results] == [("newer base", "head", MOVED)]


def test_pushes_that_keep_failing_displace_no_result_of_the_work():
    results = (CommitResult("head", "base", "kilo"),)

    for number in range(300):
        results = add_result(results, report_move(f"try {number}"))

    assert (results[0].commit, results[-1].commit) == ("head", "try 299")
    assert len(results) == 1 + MAX_TRIES_PER_HEAD
