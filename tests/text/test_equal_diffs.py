"""Which diffs count as equal."""

from bot.text.equal_diffs import digest_diff


def digest_lines(*lines):
    return digest_diff("diff --git a/hook b/hook\n--- a/hook\n+++ b/hook\n@@ -1,2 +1,2 @@\n" + "\n".join(lines) + "\n")


def test_same_change_is_equal_in_files_with_other_line_ends():
    assert digest_lines(" a\r", "-b\r", "+c\r") == digest_lines(" a", "-b", "+c")
    last_line = ("+c", "\\ No newline at end of file")
    assert digest_lines(" a\r", "-b\r", *last_line) == digest_lines(" a", "-b", *last_line)


def test_line_ends_that_a_change_chooses_make_a_difference():
    assert digest_lines("-a", "+a\r") != digest_lines("-a\r", "+a")
    assert digest_lines(" a", "+b\r") != digest_lines(" a", "+b") != digest_lines(" a\r", "+b")
    assert digest_lines("+new\r") != digest_lines("+new")
