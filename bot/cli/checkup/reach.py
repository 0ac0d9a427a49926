"""Reports the repositories that the token can no longer reach, and until when ecos keeps their data."""

from collections.abc import Iterator
from datetime import UTC, datetime

from bot.cli.checkup.diagnosis import Diagnosis, report_warning
from bot.state.model import State
from bot.state.reachability import list_retention_deadlines


def check_reach(state: State) -> Iterator[Diagnosis]:
    """Yield a warning for each repository that is out of reach."""
    for repo, deadline in sorted(list_retention_deadlines(state).items()):
        name = state.repositories[repo].snapshot.name
        day = datetime.fromtimestamp(deadline / 1000, UTC).date()
        yield report_warning(
            f"repository {name}",
            "out of the token's reach, so it is hidden, and what it blocks waits. ecos keeps its links, claims, "
            f"notes and waiting writes until {day} (UTC). Use a token that may push to it; if it is gone for "
            "good or GitHub has blocked it, name it under `select: exclude` in ecosystem.yml, which erases it now",
        )
