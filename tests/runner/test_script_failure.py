"""A script's output reaches GitHub without the folders of the machine."""

from pathlib import Path

import pytest

from bot.runner.attempt.script_failure import hide_folders


@pytest.mark.parametrize(
    ("output", "shown"),
    [
        ("sh: /opt/chores/year.sh: 3: no such file", "sh: …/year.sh: 3: no such file"),
        ('File "/srv/my chores/year.py", line 3', 'File "…/year.py", line 3'),
        ("/home/Marie Dupont/chores/year.sh failed", "…/year.sh failed"),
        ("HOME=/home/Marie Dupont", "HOME=~"),
        (r"at C:\Program Files\Chores\year.ps1:3", "at …/year.ps1:3"),
        (r"No such file: 'D:\\chores\\list.txt'", "No such file: '…/list.txt'"),
        (r"\\server\share\year.ps1", "…/year.ps1"),
        ("at file:///opt/chores/year.mjs:3", "at …/year.mjs:3"),
        ("PATH=/opt/a/bin:/opt/b/bin", "PATH=…/bin:…/bin"),
        (
            "see https://example.org/a/b and src/a/b.py, or ../a/b",
            "see https://example.org/a/b and src/a/b.py, or ../a/b",
        ),
    ],
)
def test_absolute_path_keeps_only_the_name_of_its_file(output, shown):
    assert hide_folders(output, [Path("/home/Marie Dupont"), Path()]) == shown
