"""The event that the progress of a master issue changed: how many pieces of its work are done, of how many."""

from collections import Counter
from collections.abc import Collection, Iterator

from bot.state.events import Change, EventSource, Transition
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.vocabulary import IssueId, RepoId, Visibility
from bot.work.events import compute_work_transition
from bot.work.plan import PlanProgress, compute_progress, find_items_tied_to_pull, is_pull_request
from bot.work.reasons import Status
from bot.work.status import Work

PROGRESSED = "plan.progressed"


def _progressed(step: Transition) -> Iterator[Change]:
    """One change for each repository whose numbers changed; a reader gets the first that it may see."""
    found = compute_work_transition(step)
    for item in _plans(found.items, found.after):
        before = _counts(item, found.before)
        sums = _counts(item, found.after)
        changed = [
            repo
            for repo in sorted({*before["total"], *sums["total"]})
            if any(before[name][repo] != sums[name][repo] for name in sums)
        ]
        for nth, repo in enumerate(changed):
            yield Change(PROGRESSED, item, through=repo, unless=frozenset(changed[:nth]), sums=sums)


def _plans(items: Collection[IssueId], work: Work) -> list[IssueId]:
    """The master issues among ``items``, and those in which a pull request may now solve another piece."""
    pulls = (one for one in items if find_items_tied_to_pull(one, work))
    near = {*items}.union(*map(work.find_containing_items, pulls))
    return sorted(one for one in near & work.masters if one in work.state.items) if near else []


def _counts(plan: IssueId, work: Work) -> dict[str, Counter[RepoId]]:
    """The counts by repository. A piece that all readers see counts under its own, which may be hidden later.

    A repository that is hidden now gets the difference that seeing it makes.
    """
    state = work.state
    found = compute_progress(plan, work)
    known = {one.repo for one in work.consulted_items} & {*state.repositories}
    others = (state.repositories[one].snapshot for one in known - {plan.repo})
    hidden = {one.id for one in others if one.visibility is not Visibility.PUBLIC}

    def counted(*more: RepoId) -> PlanProgress:
        return compute_progress(
            plan, Work(state, (known - hidden).union(more, (plan.repo,)).__contains__)
        )

    apart = not hidden or _is_apart(plan, work)
    common = found if apart else counted()
    done, total = (Counter(dict.fromkeys((plan.repo, *hidden), 0)) for _ in range(2))
    for piece in common.pieces:
        home = piece.items[0].repo if piece.items else plan.repo
        done[home] += piece.end is Status.DONE
        total[home] += piece.end is not Status.DROPPED
    if not apart:
        for repo in hidden:
            found = counted(repo)
            done[repo] = found.done - common.done
            total[repo] = found.total - common.total
    return {"done": done, "total": total}


def _is_apart(plan: IssueId, work: Work) -> bool:
    """Whether each piece depends on its own repository alone. Then one count serves all readers."""
    if plan in PLAN_ENTRIES.of(work.state):
        return False
    others = (
        one
        for one in work.consulted_items
        if work.get_final_status(one) is Status.DROPPED or is_pull_request(one, work)
    )
    return all(
        other.repo == item.repo
        for item in others
        for other in (*work.get_neighbours(item).originals, *find_items_tied_to_pull(item, work))
    )


EVENTS = (EventSource((PROGRESSED,), _progressed),)
