"""The event that the work of a master issue changed: how many of the linked items are done, of how many."""

from collections import Counter
from collections.abc import Container, Iterator

from bot.orchestrator.audience import other_end
from bot.orchestrator.plan_work import is_work
from bot.state.events import Change, EventSource, Transition, confirmed, state_of
from bot.state.model import State
from bot.state.repo_settings import masters
from bot.vocabulary import IssueId, ItemState, RepoId

PROGRESSED = "plan.progressed"


def _progressed(step: Transition) -> Iterator[Change]:
    """One change for each repository whose numbers changed; a reader gets the first that it may see."""
    plans = {end for link in step.links for end in (link.source, link.target) if is_work(link, end)}
    for item in sorted(plans & masters(step.after)) if plans else ():
        ends = {other_end(link, item) for link in step.links if item in (link.source, link.target)}
        before, after = (_counts(state, item, ends) for state in (step.before, step.after))
        sums = _counts(step.after, item)
        changed = [
            repo
            for repo in sorted({*before["total"], *after["total"]})
            if any(before[name][repo] != after[name][repo] for name in after)
        ]
        for nth, repo in enumerate(changed if item in step.after.items else ()):
            yield Change(PROGRESSED, item, through=repo, unless=frozenset(changed[:nth]), sums=sums)


def _counts(
    state: State, item: IssueId, among: Container[IssueId] | None = None
) -> dict[str, Counter[RepoId]]:
    work = {
        other_end(link, item)
        for link in state.links_of.get(item, ())
        if among is None or link.source in among or link.target in among
        if is_work(link, item) and confirmed(state, link)
    }
    known = [(one.repo, seen) for one in work if (seen := state_of(state, one)) is not None]
    return {
        "done": Counter(repo for repo, seen in known if seen is not ItemState.OPEN),
        "total": Counter(repo for repo, _ in known),
    }


EVENTS = (EventSource((PROGRESSED,), _progressed),)
