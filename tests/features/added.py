"""Adds a feature for the length of a test."""

from collections.abc import Iterator
from contextlib import contextmanager

from bot.feature_list import FEATURES
from bot.orchestrator.feature import Feature, register


@contextmanager
def added(feature: Feature) -> Iterator[None]:
    register((*FEATURES, feature))
    try:
        yield
    finally:
        register(FEATURES)
