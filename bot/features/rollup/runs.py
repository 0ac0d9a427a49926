"""The newest workflow runs, checks and statuses: on the default branch, and on the newest commit of each pull request.

Runs may arrive in any order, so passed runs are kept too: they override an older failed run that arrives later.
"""

from collections.abc import Iterator

from bot.orchestrator.inputs.decision import NOTHING, Decision
from bot.orchestrator.inputs.incoming_text import lane_of
from bot.orchestrator.inputs.needs import Needs
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import other_end
from bot.record.fact import Fact, HeadObserved
from bot.record.inbound import CommentWritten, Inbound, ItemWritten, RunSnapshot, WorkflowRan
from bot.record.kind import kind
from bot.state import keys, repo_settings
from bot.state.feature_tables.runs import RUNS, RunObserved, home
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.vocabulary import DAY, Duration, Index, Instant, IssueId, ItemKind, ItemState

UNUSED = Duration(35 * DAY)
"""A workflow that has not run on the default branch for this long, while others have, counts as removed."""
EARLY = 50
"""The most runs on commits of no known pull request that are kept per repository."""


@kind("runs-outdated")
class RunsOutdated(Fact):
    """The pull request ``item`` has a newer commit, or is closed."""

    item: IssueId


def _observe(branch: State, fact: RunObserved, index: Index, now: Instant) -> None:
    item, run = fact.item, fact.run
    known = RUNS.of(branch).get(item, ())
    newest = [run, *(one for one in known if _line(one) != _line(run))]
    if item.number:
        newest = [one for one in newest if one.commit == run.commit]
    else:
        on_default = [one for one in newest if one.on_default]
        last = max((one.at for one in on_default), default=0)
        others = sorted((one for one in newest if not one.on_default), key=lambda one: one.at)
        newest = [*(one for one in on_default if one.at > last - UNUSED), *others[-EARLY:]]
    RUNS.put(branch, item, tuple(sorted(newest, key=_line)), index)


def _outdate(branch: State, fact: RunsOutdated, index: Index, now: Instant) -> None:
    RUNS.drop(branch, fact.item, index)


FOLDS = (Fold(RunObserved, _observe), Fold(RunsOutdated, _outdate))


def observe(inbound: Inbound, situation: Situation) -> Decision:
    """Note a run that is the newest of its workflow. At a new commit, drop the runs on the one before."""
    if isinstance(inbound, WorkflowRan):
        return Decision(tuple(_news(inbound, situation.known)))
    if isinstance(inbound, CommentWritten) and inbound.item.kind is ItemKind.ISSUE:
        return NOTHING
    item = lane_of(inbound)
    facts = () if item is None else _moved(item, situation.known)
    return Decision(facts) if facts else NOTHING


def _news(ran: WorkflowRan, known: State) -> Iterator[Fact]:
    run = ran.run
    for item in _places(ran, known):
        if item in known.items and item not in known.heads:
            yield HeadObserved(item, run.commit)
        same = (one for one in RUNS.of(known).get(item, ()) if _line(one) == _line(run))
        if all(_age(one) < _age(run) for one in same):
            yield RunObserved(item, run)


def _moved(item: IssueId, known: State) -> tuple[Fact, ...]:
    table, head = RUNS.of(known), known.heads.get(item)
    runs = table.get(item)
    if runs and runs[0].commit == head:
        return ()
    outdated = (RunsOutdated(item),) if runs else ()
    if head is None:
        return outdated
    early = table.get(home(item.repo), ())
    return (*outdated, *(RunObserved(item, one) for one in early if one.commit == head))


def _places(ran: WorkflowRan, state: State) -> list[IssueId]:
    """The pull requests with this newest commit; the repository, if there are none or it is the default branch.

    Those from forks are found by commit alone. GitHub names the others, whose newest commit may be unknown.
    """
    if ran.source.repository is None:
        return []
    repo, commit = ran.source.repository.id, ran.run.commit
    pulls = [one for one, head in state.heads.items() if head == commit and one.repo == repo]
    for pull in (IssueId(repo, number) for number in ran.pulls):
        item = state.items.get(pull)
        if pull not in state.heads and item is not None and item.state is ItemState.OPEN:
            pulls.append(pull)
    return pulls if pulls and not ran.run.on_default else [*pulls, home(repo)]


def _line(run: RunSnapshot) -> tuple[int, bool, str]:
    """The key under which only the newest run counts. One commit may have runs for the push and the pull request."""
    return run.workflow, run.of_pull, "" if run.on_default else run.commit


def _age(run: RunSnapshot) -> tuple[int, int, Instant]:
    return run.number, run.attempt, run.at


def shown_at(item: IssueId, state: State, master: IssueId) -> bool:
    """Whether the roll-up of ``master`` may show the repository of ``item``, since work there is linked."""
    return any(other_end(link, master).repo == item.repo for link in state.links_of.get(master, ()))


def _keys(inbound: Inbound, state: State) -> Iterator[str]:
    match inbound:
        case WorkflowRan():
            places = _places(inbound, state)
            yield from map(keys.item_key, places)
            for item in places if inbound.run.on_default else ():
                masters = repo_settings.masters(state)
                yield from (keys.item_key(one) for one in masters if shown_at(item, state, one))
        case ItemWritten(item=item, head=str(head)) if state.heads.get(item.id) != head:
            yield keys.item_key(home(item.id.repo))
        case _:
            return


NEEDS = Needs(_keys)
