"""Chooses the files beside a plan file that its planner gets too, such as ``spec.md``. Pure."""

import re
from collections.abc import Iterable

from bot.text.credential_files import is_likely_credential_path

MAX_NEIGHBOURS = 10


def select_neighbours(names: Iterable[str], plan_text: str, *, only_named: bool = False) -> list[str]:
    """Select among the ``names`` of the other files in the plan's folder.

    A folder with many documents is not about one plan, so there only those count that the plan names.
    """
    documents = sorted(
        name for name in names if name.lower().endswith((".md", ".markdown")) and not is_likely_credential_path(name)
    )
    if only_named or len(documents) > MAX_NEIGHBOURS:
        documents = [name for name in documents if re.search(rf"(?<![\w-]){re.escape(name)}", plan_text)]
    return documents[:MAX_NEIGHBOURS]
