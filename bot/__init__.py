"""ecos: a GitHub App that links issues and pull requests across repositories."""

import sys
from types import TracebackType

__version__ = "0.7.0"


def _print_uncaught_error(kind: type[BaseException], error: BaseException, traceback: TracebackType | None) -> None:
    if kind is not KeyboardInterrupt:
        _earlier_excepthook(kind, error, traceback)


# Ctrl-C can come while the very first module loads, long before the command line handles it.
_earlier_excepthook, sys.excepthook = sys.excepthook, _print_uncaught_error

from bot.system.lazy_imports import enable_lazy_imports  # noqa: E402 the hook comes first

enable_lazy_imports()
