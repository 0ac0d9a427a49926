"""What ``ecos doctor`` says about the group of a member."""

from collections.abc import Iterator, Mapping
from typing import Any

from bot.cli.checkup.finding import Finding, ok, warn, wrong
from bot.group.status import GroupStatus, summary
from bot.record.plain import from_plain


def group(told: Mapping[str, Any]) -> Iterator[Finding]:
    """``told``: the report of the running bot."""
    if "group" not in told:
        return
    status = from_plain(GroupStatus, told["group"])
    yield (ok if status.healthy else warn if status.acting else wrong)("group", summary(status))
    for row in status.members:
        if row.note:
            yield warn(f"group, {row.name}", f"{row.role}: {row.note}")
