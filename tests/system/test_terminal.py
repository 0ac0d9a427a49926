"""What ecos prints reaches the terminal, whatever characters it has."""

import subprocess
import sys

PROGRAM = r"""
from bot.system.terminal import configure_output_streams
configure_output_streams()
print("half \ud83d, whole \U0001f600")
"""


def test_half_an_emoji_is_printed_as_a_question_mark():
    ended = subprocess.run([sys.executable, "-X", "utf8", "-c", PROGRAM], capture_output=True, check=False)

    assert (ended.stdout.decode().strip(), ended.stderr) == ("half ?, whole \U0001f600", b"")
