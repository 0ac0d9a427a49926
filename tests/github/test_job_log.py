"""The lines of a job's log that say why it failed."""

from datetime import UTC, datetime

import pytest

from bot.github.evidence.job_log import GAP_MARKER, extract_failed_step_lines, shorten_log

EXIT = "##[error]Process completed with exit code 1."
PASSING = [f"ok {number} adds up" for number in range(2_000)]


def stamp(*lines, second=0):
    return "".join(f"2026-03-02T09:00:{second:02}.1234567Z {line}\r\n" for line in lines)


def test_only_the_failed_step_remains_without_timestamps_and_escapes():
    log = "\ufeff" + stamp(
        *("##[group]Run pip install", "installed"),
        *("##[group]Run pytest", "##[endgroup]", "10%\r100%", "\x1b[31m<b> != 1\x1b[0m\u202e", EXIT),
        *("##[group]Run docker logs", "noise", "##[error]no container", "Post job cleanup."),
    )
    assert extract_failed_step_lines(log) == ["Run pytest", "100%", "<b> != 1", EXIT]


def test_error_logged_before_the_failed_step_started_is_skipped():
    log = stamp("##[group]Run lint", "long line", EXIT)
    log += stamp("##[group]Run pytest", "1 != 2", EXIT, second=30)
    started_at = datetime(2026, 3, 2, 9, 0, 30, tzinfo=UTC)
    assert extract_failed_step_lines(log, started_at) == ["Run pytest", "1 != 2", EXIT]


def test_multiline_error_message_is_kept_whole():
    log = stamp("##[group]Run an/action", "##[error]Missing input:") + "path\n"
    assert extract_failed_step_lines(log + stamp("Post job cleanup."))[1:] == ["##[error]Missing input:", "path"]


def test_secrets_are_masked_also_in_colour_and_over_several_lines():
    key = ["-----BEGIN " + "PRIVATE KEY-----", "Ab1" * 20, "Cd2" * 20, "-----END PRIVATE KEY-----"]
    log = stamp(f"token \x1b[1mghp_{'aB3' * 6}\x1b[0m{'aB3' * 6}", *key, EXIT)
    assert extract_failed_step_lines(log) == ["token ***", "***", EXIT]


@pytest.mark.parametrize("size", [400, 1_200, 8_000])
@pytest.mark.parametrize("cause", ["--- FAIL: TestCents", "##[error]a.ts(3): no such name", "E   assert 1 == 2"])
def test_shortened_log_keeps_a_failure_line_far_above_the_final_error(cause, size):
    shown = shorten_log(["Run tests", *PASSING, cause, *PASSING, "x" * 9_000, EXIT], size)
    assert len(shown) <= size
    assert f"\n{cause}\n" in shown
    assert GAP_MARKER in shown
    assert shown.endswith(EXIT)


def test_short_log_stays_whole_and_long_log_without_an_error_keeps_its_end():
    assert shorten_log(["Run tests", "1 != 2", EXIT], 400) == f"Run tests\n1 != 2\n{EXIT}"
    assert shorten_log(extract_failed_step_lines(stamp(*PASSING)), 400).endswith(PASSING[-1])
