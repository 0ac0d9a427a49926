import subprocess
import sys

from bot.log.salts import generate_salt
from bot.record.text import SALT_BYTES, TIME_PREFIX_BYTES

FORKS = """
import os
from bot.log.salts import generate_salt
generate_salt()
child = os.fork()
os.write(1, generate_salt().hex().encode() + b" ")
if child:
    os.wait()
"""


def test_each_salt_has_its_own_random_bytes() -> None:
    salts = [generate_salt() for _ in range(2_000)]

    assert {len(one) for one in salts} == {SALT_BYTES}
    assert len({one[TIME_PREFIX_BYTES:] for one in salts}) == len(salts)


def test_a_forked_process_does_not_repeat_the_random_bytes_of_its_parent() -> None:
    printed = subprocess.check_output([sys.executable, "-c", FORKS], text=True)
    one, other = (bytes.fromhex(word)[TIME_PREFIX_BYTES:] for word in printed.split())

    assert one != other
