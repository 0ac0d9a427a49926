"""The tests. Their own process imports ecos at once, as Python 3.14 does; the processes that they start are lazy.

A lazy import that resolved while a test has patched its source would keep the stand-in for all later tests.
"""

from bot.system.lazy_imports import disable_lazy_imports

disable_lazy_imports()
