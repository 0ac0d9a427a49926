"""Names the folders in which a planner, or the reviewer of a plan, finds the repositories."""

from collections import Counter
from collections.abc import Sequence

from bot.basics.vocabulary import RepoId
from bot.record.readings import ReadingCheckout
from bot.state.model import State


def name_checkouts(repos: Sequence[RepoId], state: State) -> tuple[ReadingCheckout, ...]:
    """Give each repository a folder with its name. The owner comes first where that name may be taken."""
    names = {repo: state.repositories[repo].snapshot.name for repo in repos}
    counts = Counter(name.name.casefold() for name in names.values())
    checkouts = []
    for repo, name in names.items():
        key = name.name.casefold()
        is_taken = counts[key] > 1 or key.startswith(("ecos-", "."))
        folder = f"{name.owner}_{name.name}" if is_taken else name.name
        checkouts.append(ReadingCheckout(str(name), repo, folder))
    return tuple(checkouts)
