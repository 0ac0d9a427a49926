"""Finds the signals about agents' pull requests that wait for CI or for their base branch, one for each cause.

A signal's evidence lists all pull requests that wait. Its item is the one that has waited longest, but those
whose rerun was refused come first.
"""

from collections import defaultdict
from collections.abc import Hashable, Iterable, Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.features.oversight.awareness.open_work import OpenWork
from bot.features.oversight.awareness.signal import AwarenessRuleId, AwarenessSignal
from bot.orchestrator.inputs.reruns import needs_person_to_rerun
from bot.orchestrator.say.audience import Audience
from bot.record.clients import BASE_FAULTS
from bot.record.snapshots import RunSnapshot
from bot.state.feature_tables.branches import BRANCHES, list_base_pulls
from bot.state.feature_tables.ci_runs import (
    CheckFailureCause,
    blame_failure,
    explain_unstarted_run,
    list_failed_head_runs,
)
from bot.state.feature_tables.claims import find_closing_items
from bot.state.feature_tables.landings import is_held_by_library_branch
from bot.state.feature_tables.repairs import is_agent_pull
from bot.state.model import State
from bot.text.plain import truncate_line
from bot.text.templates import Markdown

CI_OUTAGE_RULES = (AwarenessRuleId.CI_NOT_STARTED, AwarenessRuleId.BASE_FAILS, AwarenessRuleId.RERUN)
MAX_CHECK_NAME_LENGTH = 60


def find_ci_outage_signals(items: Iterable[IssueId], work: OpenWork) -> Iterator[AwarenessSignal]:
    """Yield a signal for each CI failure that holds up agents' pull requests which close ``items``."""
    state = work.state
    pulls = {
        pull for item in items for pull in find_closing_items(item, state) if pull.repo in work.watched_repositories
    }
    runs_by_cause = defaultdict[tuple[AwarenessRuleId, Hashable], list[tuple[IssueId, RunSnapshot]]](list)
    # The line about the runner says already that these bases fail.
    sightings = work.runner_faults.values()
    named_by_runners = {seen.item.repo for seen in sightings if seen.attempt.ending in BASE_FAULTS}
    for pull in sorted(pulls):
        if not is_agent_pull(pull, state):
            continue
        for run in list_failed_head_runs(pull, state):
            rule = _classify_failed_run(pull, run, state)
            if rule and not (rule is AwarenessRuleId.BASE_FAILS and pull.repo in named_by_runners):
                base = pull.repo, BRANCHES.of(state)[pull].base
                runs_by_cause[rule, None if rule is AwarenessRuleId.CI_NOT_STARTED else base].append((pull, run))
    for (rule, _), held_runs in runs_by_cause.items():
        # The line links the first one, which should be one that ecos cannot run again.
        held_runs.sort(key=lambda pair: (not needs_person_to_rerun(pair[0], pair[1], state), pair[1].id))
        waiting = tuple(dict.fromkeys(pull for pull, _ in held_runs))
        since = min(work.now, *(run.at for _, run in held_runs))
        figures: tuple[int, ...] = (len(waiting),)
        if rule is AwarenessRuleId.CI_NOT_STARTED:
            figures += (sum(needs_person_to_rerun(pull, run, state) for pull, run in held_runs),)
        yield AwarenessSignal(
            rule=rule, item=waiting[0], since=since, evidence=waiting, figures=figures, weight=len(waiting)
        )


def _classify_failed_run(pull: IssueId, run: RunSnapshot, state: State) -> AwarenessRuleId | None:
    """Return the rule that a failed workflow ``run`` falls under, or ``None`` if ecos or an agent takes care of it."""
    match blame_failure(run):
        case CheckFailureCause.NOT_STARTED:
            return AwarenessRuleId.CI_NOT_STARTED
        case CheckFailureCause.BASE_FAILS if not any(
            is_agent_pull(base, state) for base in list_base_pulls(pull, state)
        ):
            return AwarenessRuleId.BASE_FAILS
        case CheckFailureCause.BASE_PASSED | CheckFailureCause.DEPENDENCY_MERGED if needs_person_to_rerun(
            pull, run, state
        ) and not is_held_by_library_branch(pull, state):
            return AwarenessRuleId.RERUN
        case CheckFailureCause.WORK | CheckFailureCause.DOUBTED if run.doubted_at and needs_person_to_rerun(
            pull, run, state
        ):
            return AwarenessRuleId.RERUN
        case _:
            return None


def build_check_template_values(signal: AwarenessSignal, audience: Audience) -> dict[str, object]:
    """Return the values for the sentence about a CI outage: the repository, the check's name, and the page to
    act on.
    """
    pull = signal.item
    state = audience.state
    runs = (run for run in list_failed_head_runs(pull, state) if _classify_failed_run(pull, run, state) is signal.rule)
    run = next(runs, None)
    if run is None:  # The cause ended before the digest was written.
        page = f"pull/{pull.number}/checks"
    elif signal.rule is AwarenessRuleId.BASE_FAILS and run.base_failure:
        page = replace(run, id=run.base_failure.id, commit=run.base_failure.commit).page_path
    else:
        page = run.page_path
    repository = state.repositories[pull.repo].snapshot.name
    name = audience.words(run.name) if run and run.name else None
    is_after_merge = run is not None and blame_failure(run) is CheckFailureCause.DEPENDENCY_MERGED
    is_doubted = run is not None and bool(run.doubted_at)
    cause: dict[str, object] = {}
    if signal.rule is AwarenessRuleId.RERUN:
        cause = {"after_merge": is_after_merge, "doubted": is_doubted}
    elif signal.rule is AwarenessRuleId.CI_NOT_STARTED:
        cause = {"reason": (explain_unstarted_run(run, audience.words) if run else None) or ""}
    return {
        **cause,
        "repository": audience.render_repo_name(pull.repo),
        "check": truncate_line((name or "").strip(), MAX_CHECK_NAME_LENGTH),
        "address": Markdown(f"{audience.pages}/{repository}/{page}"),
    }
