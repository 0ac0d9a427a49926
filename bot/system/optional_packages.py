"""Keeps libraries from loading optional packages that ecos does not need them to use."""

import sys
from collections.abc import Iterable, Iterator
from contextlib import contextmanager


@contextmanager
def hide_packages(names: Iterable[str]) -> Iterator[None]:
    """Let imports of the packages ``names`` fail within the block, as if they were not installed.

    A package that is loaded already stays visible.
    """
    hidden = [name for name in names if name not in sys.modules]
    for name in hidden:
        sys.modules[name] = None  # type: ignore[assignment]  # Python's documented way to refuse an import
    try:
        yield
    finally:
        for name in hidden:
            del sys.modules[name]
