"""Says in the terminal which repository uses which."""

from collections.abc import Sequence
from itertools import groupby

from bot.features.upkeep.plan_finder.uses.report import UseRow


def format_uses(rows: Sequence[UseRow]) -> list[str]:
    lines = []
    for library, uses in groupby(rows, key=lambda row: row["library"]):
        lines += [f"{library} is used by", *map(_format_use, uses)]
    return lines or ["No repository is known to use another."]


def _format_use(row: UseRow) -> str:
    project = f"{row['user']} ({row['folder']}/)" if row["folder"] else row["user"]
    line = f"  {project}: {row['package']} {row['pin']}".rstrip()
    if row["follows_branch"]:
        return f"{line}, follows that branch" if row["pin"] else f"{line}, follows the default branch"
    return f"{line}, behind {row['behind']}" if row["behind"] else line
