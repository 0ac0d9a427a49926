"""The rules about agents' pull requests that wait for CI or for their base: one signal for each cause.

Its item is the pull request that has waited longest, and its evidence all that wait.
"""

from collections import defaultdict
from collections.abc import Hashable, Iterable, Iterator

from bot.features.awareness.open_work import OpenWork
from bot.features.awareness.signal import Concern, Signal
from bot.frozen import replace
from bot.orchestrator.say.audience import Audience
from bot.record.clients import BASE_FAULTS
from bot.record.snapshots import RunSnapshot
from bot.state.feature_tables.branches import BRANCHES, list_base_pulls
from bot.state.feature_tables.claims import find_closing_items
from bot.state.feature_tables.repairs import is_agent_pull
from bot.state.feature_tables.runs import (
    Blame,
    blame_failure,
    list_failed_head_runs,
    needs_person_to_rerun,
)
from bot.state.model import State
from bot.text.plain import shortened
from bot.text.templates import Markdown
from bot.vocabulary import IssueId

RULES = (Concern.CI_NOT_STARTED, Concern.BASE_FAILS, Concern.RERUN)
LONGEST_NAME = 60


def find_signals(items: Iterable[IssueId], work: OpenWork) -> Iterator[Signal]:
    """Find the signals about the pull requests that close ``items``."""
    state = work.state
    pulls = {
        pull
        for item in items
        for pull in find_closing_items(item, state)
        if pull.repo in work.watched
    }
    causes = defaultdict[tuple[Concern, Hashable], list[tuple[IssueId, RunSnapshot]]](list)
    # The line about the runner says already that these bases fail.
    sightings = work.runner_faults.values()
    named_by_runners = {seen.item.repo for seen in sightings if seen.attempt.ending in BASE_FAULTS}
    for pull in sorted(pulls):
        if not is_agent_pull(pull, state):
            continue
        for run in list_failed_head_runs(pull, state):
            rule = _find_rule(pull, run, state)
            if rule and not (rule is Concern.BASE_FAILS and pull.repo in named_by_runners):
                base = pull.repo, BRANCHES.of(state)[pull].base
                causes[rule, None if rule is Concern.CI_NOT_STARTED else base].append((pull, run))
    for (rule, _), held in causes.items():
        # The line links the first one, which should be one that ecos cannot run again.
        held.sort(key=lambda pair: (not pair[1].rerun_refused, pair[1].id))
        waiting = tuple(dict.fromkeys(pull for pull, _ in held))
        since = min(work.now, *(run.at for _, run in held))
        figures: tuple[int, ...] = (len(waiting),)
        if rule is Concern.CI_NOT_STARTED:
            figures += (sum(run.rerun_refused for _, run in held),)
        yield Signal(
            rule=rule,
            item=waiting[0],
            since=since,
            evidence=waiting,
            figures=figures,
            weight=len(waiting),
        )


def _find_rule(pull: IssueId, run: RunSnapshot, state: State) -> Concern | None:
    """Find the rule that the failed ``run`` falls under; ``None`` if ecos or an agent takes care of it."""
    match blame_failure(run):
        case Blame.NOT_STARTED:
            return Concern.CI_NOT_STARTED
        case Blame.BASE_FAILS if not any(
            is_agent_pull(base, state) for base in list_base_pulls(pull, state)
        ):
            return Concern.BASE_FAILS
        case Blame.BASE_PASSED | Blame.DEPENDENCY_MERGED if needs_person_to_rerun(run):
            return Concern.RERUN
        case _:
            return None


def describe_check(signal: Signal, audience: Audience) -> dict[str, object]:
    """Return the values of the sentence: the repository, the check's name, and the page on which to act."""
    pull = signal.item
    state = audience.state
    runs = (
        run
        for run in list_failed_head_runs(pull, state)
        if _find_rule(pull, run, state) is signal.rule
    )
    run = next(runs, None)
    if run is None:  # The cause ended before the digest was written.
        page = f"pull/{pull.number}/checks"
    elif signal.rule is Concern.BASE_FAILS and run.base_failure:
        page = replace(run, id=run.base_failure.id, commit=run.base_failure.commit).page_path
    else:
        page = run.page_path
    repository = state.repositories[pull.repo].snapshot.name
    name = audience.words(run.name) if run and run.name else None
    is_after_merge = run is not None and blame_failure(run) is Blame.DEPENDENCY_MERGED
    cause = {"after_merge": is_after_merge} if signal.rule is Concern.RERUN else {}
    return {
        **cause,
        "repository": audience.render_repo_name(pull.repo),
        "check": shortened((name or "").strip(), LONGEST_NAME),
        "address": Markdown(f"{audience.pages}/{repository}/{page}"),
    }
