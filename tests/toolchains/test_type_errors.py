"""The names of type errors, from the output of tsc and mypy."""

import pytest

from bot.toolchains.type_errors import read_type_errors


@pytest.mark.parametrize(
    ("output", "expected", "has_names"),
    [
        ("src/a.ts(20,9): error TS18048: 'b' is possibly 'undefined'.\n  Details.", ["src/a.ts: TS18048"], True),
        ("app\\(main)\\a.tsx(1,2): error TS2305: No member.\r\n", ["app/(main)/a.tsx: TS2305"], True),
        ("src/a.ts:3:5 - error TS2322: No.\nsrc/a.ts:9:5 - error TS2322: No.", ["src/a.ts: TS2322"] * 2, True),
        ('a.py:3: error: Name "b" is not defined  [name-defined]\na.py:3: note: Hint', ["a.py: name-defined"], True),
        ("a.ts(1,1): error TS1005: ';' expected.", ["a.ts: TS1005"], False),
        ("a.py:1:5: error: invalid syntax  [syntax]", ["a.py: syntax"], False),
        ("error TS18003: No inputs were found in config file.\na.py:1:1: F401 unused", [], False),
    ],
)
def test_type_error_is_named_by_file_and_code_and_a_syntax_error_leaves_the_list_open(output, expected, has_names):
    report = read_type_errors(output)

    assert (list(report.failing), report.has_names) == (expected, has_names)
