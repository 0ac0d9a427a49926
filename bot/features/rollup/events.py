"""The event that the work of a master issue changed: how many of the linked items are done, of how many."""

from collections import Counter
from collections.abc import Iterator

from bot.features.rollup.picture import is_work
from bot.orchestrator.audience import other_end
from bot.orchestrator.repo_settings import masters
from bot.state.events import Change, EventSource, Transition, confirmed, state_of
from bot.state.model import State
from bot.vocabulary import IssueId, ItemState, RepoId

PROGRESSED = "plan.progressed"


def _progressed(step: Transition) -> Iterator[Change]:
    """One change for each repository whose numbers changed; a reader gets the first that it may see."""
    plans = {end for link in step.links for end in (link.source, link.target) if is_work(link, end)}
    for item in sorted(plans & masters(step.after)) if plans else ():
        before, after = _counts(step.before, item), _counts(step.after, item)
        changed = [
            repo
            for repo in sorted({*before["total"], *after["total"]})
            if any(before[name][repo] != after[name][repo] for name in after)
        ]
        for nth, repo in enumerate(changed if item in step.after.items else ()):
            yield Change(
                PROGRESSED, item, through=repo, unless=frozenset(changed[:nth]), sums=after
            )


def _counts(state: State, item: IssueId) -> dict[str, Counter[RepoId]]:
    links = (link for link in state.links_of.get(item, ()) if is_work(link, item))
    work = {other_end(link, item) for link in links if confirmed(state, link)}
    known = [(one.repo, seen) for one in work if (seen := state_of(state, one)) is not None]
    return {
        "done": Counter(repo for repo, seen in known if seen is not ItemState.OPEN),
        "total": Counter(repo for repo, _ in known),
    }


EVENTS = (EventSource((PROGRESSED,), _progressed),)
