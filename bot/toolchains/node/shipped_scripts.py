"""Provides the scripts that Node runs in a working tree."""

from importlib import resources
from pathlib import PurePosixPath


def read_shipped_script(path: str, *modules: str) -> dict[str, str]:
    """Return the texts of the script that belongs at ``path`` and of the modules that it needs, by their paths."""
    script = PurePosixPath(path)
    package = resources.files(__package__)
    files = (script, *map(script.with_name, ("files.cjs", *modules)))
    return {str(file): (package / file.name).read_text("utf-8") for file in files}
