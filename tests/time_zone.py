"""Sets the time zone of the test process."""

import os
import time
from collections.abc import Iterator

import pytest


def set_time_zone(zone: str) -> None:
    os.environ["TZ"] = zone
    if hasattr(time, "tzset"):
        time.tzset()


@pytest.fixture
def in_paris() -> Iterator[None]:
    if not hasattr(time, "tzset"):
        pytest.skip("a process cannot change its zone on Windows")
    set_time_zone("CET-1CEST,M3.5.0,M10.5.0/3")
    yield
    set_time_zone("UTC0")
