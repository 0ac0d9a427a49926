"""Registers an additional feature for the length of a test."""

from collections.abc import Iterator
from contextlib import contextmanager

from bot.features.feature_list import load_features
from bot.orchestrator.feature import Feature, register_feature_rows


@contextmanager
def register_extra_feature(feature: Feature) -> Iterator[None]:
    """Register ``feature`` beside the shipped features for the length of the block."""
    register_feature_rows((*load_features(), feature))
    try:
        yield
    finally:
        register_feature_rows(load_features())
