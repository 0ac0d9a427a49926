"""Makes every import at the top of ecos's own modules lazy, so that a process loads only the code that it uses.

Python 3.15 defers the imports that a module names in ``__lazy_modules__``. The loader here gives each module of ecos
one that contains every name. ``sys.set_lazy_imports("all")`` would change the libraries too, and a filter for it cannot
tell their own lazy imports from the others. Python 3.14 ignores ``__lazy_modules__``, and imports everything at once.
"""

import os
import sys
import time
from collections.abc import Mapping, Sequence
from importlib.machinery import ModuleSpec, SourceFileLoader
from importlib.util import spec_from_file_location
from types import ModuleType

_STARTED_AT = time.time()


class _EveryModule:
    def __contains__(self, name: object) -> bool:
        return True


class _LazyImportLoader(SourceFileLoader):
    """Loads a module of ecos with lazy imports, unless its file is newer than this process."""

    def exec_module(self, module: ModuleType) -> None:
        vars(module)["__lazy_modules__"] = _EveryModule()
        super().exec_module(module)

    def path_stats(self, path: str) -> Mapping[str, float]:
        stats = super().path_stats(path)
        # After an upgrade or a `git pull`, a running bot would otherwise decide with the code of two versions.
        # A time in the future comes from the clock of another machine, and proves nothing.
        if _STARTED_AT < stats["mtime"] <= time.time():
            print(f"ecos stops, since {path} has changed while it ran. Start it again.", file=sys.stderr, flush=True)  # noqa: T201
            # The server would catch any exception, and go on refusing webhooks. ecos loses nothing by a sudden end.
            os._exit(1)
        return stats


class _LazyImportFinder:
    @staticmethod
    def find_spec(name: str, path: Sequence[str] | None, target: ModuleType | None = None) -> ModuleSpec | None:
        if not (name.startswith("bot.") and path):
            return None
        # Python's own finder would list each of several hundred folders first.
        stem = os.path.join(path[0], name.rpartition(".")[2])  # noqa: PTH118 pathlib is slower
        for file in (f"{stem}.py", f"{stem}{os.sep}__init__.py"):
            if os.path.isfile(file):  # noqa: PTH113
                return spec_from_file_location(name, file, loader=_LazyImportLoader(name, file))
        return None


def enable_lazy_imports() -> None:
    """Make the imports of each module of ecos lazy that is loaded from now on."""
    sys.meta_path.insert(0, _LazyImportFinder)


def disable_lazy_imports() -> None:
    """Have each module that is loaded from now on import everything at once."""
    sys.meta_path.remove(_LazyImportFinder)
