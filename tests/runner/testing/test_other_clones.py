"""Which paths in a file of tests lead to another clone of the repository."""

import pytest

from bot.runner.testing.other_clones import has_path_through_folder


@pytest.mark.parametrize(
    "line",
    [
        r'ROOT = r"C:\dev\harbour\config.yml"',
        r'ROOT = "C:\\Users\\Zoé Roy\\Harbour"',
        r"$root = 'd:/harbour/'",
        r'open("\\\\nas\\code\\harbour\\x")',
        'Path("/{}/me/code/harbour") / "x"'.format("home"),
        "cd /mnt/c/dev/harbour && make",
        'load("file:///C:/dev/harbour/x.json")',
        'load("file:///Users/me/harbour/x.json")',
        'Path("~/code/harbour/x").expanduser()',
    ],
)
def test_absolute_path_through_a_folder_with_the_name_is_found(line):
    assert has_path_through_folder(f"import os\r\n{line}\r\n", "harbour")


@pytest.mark.parametrize(
    "line",
    [
        'URL = "https://github.com/me/harbour/"',
        'URL = "https://example.org/home/me/harbour/"',
        'URL = "git@github.com:me/harbour.git"',
        'client.get("/repos/me/harbour/issues")',
        'open("src/harbour/x.py")',
        'open("../src/harbour/x.py")',
        'open(f"{root}/src/harbour/x.py")',
        r'open(r"C:\dev\harbour-tools\x")',
        r'copy(r"C:\dev\other", "src/harbour")',
        r"# It was C:\dev\harbour\x.",
    ],
)
def test_address_relative_path_other_folder_or_comment_is_not_found(line):
    assert not has_path_through_folder(line, "harbour")
