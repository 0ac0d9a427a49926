"""Adapts the tutorial's example to one run of the trial.

Each run has titles and modules of its own, so that it needs to delete nothing of an earlier one.
"""

import json
import re
from collections.abc import Iterator

from bot.lab.examples.example import Example, load_example

LIBRARY = "core"
PROGRAM = "app"
"""The roles of the two repositories, which are their names in the tutorial."""
_NEW_MODULE = re.compile(r"(harvests|months|chart)(?=\.py| import)")


def build_example(run: int, library: str = LIBRARY, program: str = PROGRAM) -> Example:
    """Return the example for the run with this number, in the repositories with these names."""
    example: Example = json.loads(_NEW_MODULE.sub(rf"\1_{run}", json.dumps(load_example("harvest"))))
    names = {LIBRARY: library, PROGRAM: program}
    example["sentence"] = f"Keep a harvest diary (ecos trial {run})"
    example["files"] = {names[role]: files for role, files in example["files"].items()}
    example["is_strict"] = True  # The trial must notice if an agent does not get the unmerged library.
    example["pins"] = {program: library}
    for issue in example["issues"]:
        issue["repository"] = names[issue["repository"]]
        issue["title"] += f" (ecos trial {run})"
    return example


def is_trial_title(title: str) -> bool:
    return re.search(r"\(ecos trial \d+\)$", title) is not None


def list_written_files(role: str, last_run: int) -> Iterator[tuple[str, str]]:
    """Yield the path and text of each version of the code that the runs up to ``last_run`` may have written."""
    for run in range(1, last_run + 1):
        example = build_example(run)
        first_code = example["files"][role]
        yield from first_code.items()
        for issue in example["issues"]:
            if issue["repository"] != role:
                continue
            yield from issue["files"].items()
            if mistake := issue.get("mistake"):
                for path in mistake["paths"]:
                    yield path, first_code[path].replace(mistake["right"], mistake["wrong"])
