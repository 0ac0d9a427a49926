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


def test_salts_have_a_fixed_length_and_unique_random_bytes() -> None:
    salts = [generate_salt() for _ in range(2_000)]

    assert {len(value) for value in salts} == {SALT_BYTES}
    assert len({value[TIME_PREFIX_BYTES:] for value in salts}) == len(salts)


def test_forked_process_generates_a_different_salt_than_the_parent() -> None:
    printed = subprocess.check_output([sys.executable, "-c", FORKS], text=True)
    first, second = (bytes.fromhex(word)[TIME_PREFIX_BYTES:] for word in printed.split())

    assert first != second
