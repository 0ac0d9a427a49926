"""Regular expressions that are compiled at their first use, so that hundreds of them do not slow each start."""

import re
from typing import Any, cast


class _LazyPattern:
    """Stands in for a compiled pattern, and compiles it when the first of its methods is needed."""

    def __init__(self, pattern: str, flags: int) -> None:
        self.pattern = pattern
        self._flags = flags

    def __getattr__(self, name: str) -> Any:
        method = getattr(re.compile(self.pattern, self._flags), name)
        setattr(self, name, method)  # Later calls find the method without coming here.
        return method


def compile_lazily(pattern: str, flags: int = 0) -> re.Pattern[str]:
    """Return a pattern that is compiled at its first use. Call its methods: the functions of ``re`` refuse it."""
    return cast("re.Pattern[str]", _LazyPattern(pattern, flags))
