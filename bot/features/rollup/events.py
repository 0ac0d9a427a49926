"""The event that the progress of a master issue changed: how many pieces of its work are done, of how many."""

from collections import Counter
from collections.abc import Collection, Iterator

from bot.state.events import Change, EventSource, Transition
from bot.vocabulary import IssueId, RepoId, Visibility
from bot.work.events import work_step
from bot.work.plan import is_pull, progress
from bot.work.status import Status, Work

PROGRESSED = "plan.progressed"


def _progressed(step: Transition) -> Iterator[Change]:
    """One change for each repository whose numbers changed; a reader gets the first that it may see."""
    found = work_step(step)
    for item in _plans(found.items, found.after):
        before, sums = _counts(item, found.before), _counts(item, found.after)
        changed = [
            repo
            for repo in sorted({*before["total"], *sums["total"]})
            if any(before[name][repo] != sums[name][repo] for name in sums)
        ]
        for nth, repo in enumerate(changed):
            yield Change(PROGRESSED, item, through=repo, unless=frozenset(changed[:nth]), sums=sums)


def _plans(items: Collection[IssueId], work: Work) -> list[IssueId]:
    """The master issues among ``items``, and those in which a pull request may now solve another piece."""
    pulls = (one for one in items if is_pull(one, work) and work.near(one).closes)
    near = {*items}.union(*map(work.wholes, pulls))
    return sorted(one for one in near & work.masters if one in work.state.items) if near else []


def _counts(plan: IssueId, work: Work) -> dict[str, Counter[RepoId]]:
    """A piece counts in the least public repository of its items. For readers who do not see that, its box counts."""
    done, total = Counter[RepoId](), Counter[RepoId]()
    repositories, order = work.state.repositories, [*Visibility]
    for piece in progress(plan, work).pieces:
        repos = sorted({one.repo for one in piece.items} - {plan.repo}) or [plan.repo]
        repo = max(repos, key=lambda one: order.index(repositories[one].snapshot.visibility))
        ticked = piece.entry.ticked if piece.entry else None
        if ticked is not None:
            done[plan.repo] += ticked
            total[plan.repo] += 1
        done[repo] += (piece.end is Status.DONE) - bool(ticked)
        total[repo] += (piece.end is not Status.DROPPED) - (ticked is not None)
    return {"done": done, "total": total}


EVENTS = (EventSource((PROGRESSED,), _progressed),)
