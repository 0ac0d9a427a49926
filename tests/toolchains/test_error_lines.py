"""The reasons for failed tests are found in the whole output, wherever they stand."""

import pytest

from bot.runner.agents.log import strip_control_characters
from bot.toolchains.suites.error_lines import MAX_LINES_PER_TEST, list_error_lines
from tests.data_folders import OWN_DATA


@pytest.mark.parametrize("program", ["cargo", "mocha", "node-spec", "node-tap", "unittest", "vitest"])
def test_recorded_output_gives_the_failed_test_and_its_error(program):
    output = strip_control_characters((OWN_DATA / f"test-output/{program}.txt").read_text("utf-8"))

    heading, error, *_ = list_error_lines(output)

    assert "total" in heading or heading == "1) cart"
    assert any(words in error for words in ("wrong", "1 != 2", "panicked"))


def test_each_test_gets_its_first_errors_although_warnings_follow():
    long_error = "".join(f"E     line {number}\n" for number in range(50))
    output = (
        f"____ test_tax ____\n    def test_tax():\n_ _ _ _\n{long_error}"
        "____ test_fee ____\nE   assert 49 == 48\n" + "lib.py:7: SlowWarning: this is slow\n" * 500
    )

    first_errors = [f"  E     line {number}" for number in range(MAX_LINES_PER_TEST)]
    assert list_error_lines(output) == ["test_tax", *first_errors, "test_fee", "  E   assert 49 == 48"]


@pytest.mark.parametrize(
    "lines",
    [
        ["--- FAIL: TestTotal (0.00s)", "  cart_test.go:9: got 1, want 2"],
        ["● cart > total", "  Expected: 2", "  Received: 1"],
    ],
    ids=["go", "jest"],
)
def test_failed_comparison_has_its_values(lines):
    assert list_error_lines("\n\n".join(("ok", *lines, "1 failed"))) == lines
