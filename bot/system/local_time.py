"""Converts times to the time zone of this machine."""

from datetime import datetime


def to_local_time(moment: datetime) -> datetime:
    """Return ``moment`` in this machine's zone, with the offset that holds on its date.

    A time that the system cannot convert stays as it is. On Windows, that is one near 1970 or after 3000.
    """
    try:
        return moment.astimezone()
    except OSError, OverflowError, ValueError:
        return moment
