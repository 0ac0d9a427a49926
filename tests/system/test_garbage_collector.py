"""Tests that the garbage collector is paused only while a log is being folded."""

import gc

import pytest

from bot.basics.errors import BrokenInvariant
from bot.system.garbage_collector import pause_garbage_collector


def _fold_what_cannot_be_read() -> None:
    with pause_garbage_collector():
        assert not gc.isenabled()
        raise BrokenInvariant("an entry that cannot be read")


def test_garbage_collector_is_reenabled_after_fold_raises() -> None:
    with pytest.raises(BrokenInvariant):
        _fold_what_cannot_be_read()

    assert gc.isenabled()


def test_inner_pause_does_not_end_outer_pause() -> None:
    with pause_garbage_collector():
        with pause_garbage_collector():
            pass
        assert not gc.isenabled()

    assert gc.isenabled()
