"""ecos raises the low limit on open files with which macOS starts a program."""

import subprocess
import sys

import pytest

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform == "win32", reason="Windows has no such limit")]
PRINTS_LIMIT = """
from bot.__main__ import main
from bot.system.files import get_open_file_limit
main()
print(get_open_file_limit())
"""


@pytest.mark.parametrize(("setting", "limit"), [("-S -n 256", 1024), ("-n 256", 256), ("-S -n 2000", 2000)])
def test_only_a_low_soft_limit_is_raised(setting: str, limit: int) -> None:
    command = ("sh", "-c", f'ulimit {setting} && exec "$0" "$@"', sys.executable, "-c", PRINTS_LIMIT, "--version")
    assert int(subprocess.check_output(command).split()[-1]) == limit
