"""Tries the script or the copy of a typed plan before its master issue is written."""

from bot.api.calls import Calls
from bot.basics.vocabulary import RepoId
from bot.features.agents.batches.copy_names import parse_source
from bot.features.agents.batches.survey import Survey, describe_survey
from bot.features.agents.batches.surveying import make_survey
from bot.features.agents.plan_files.arguments import PreviewReport, TypedPlan
from bot.features.agents.plan_files.placement import Placement, move_home_to_change, narrow_to_copies
from bot.features.agents.plan_files.refusal import FileRefusalReason, FileRefused
from bot.features.agents.previews.asking import PreviewFailed
from bot.features.agents.split.choice.rule import ChoiceScope
from bot.orchestrator.say.audience import Audience
from bot.record.previews import CopySource, PreviewQuestion
from bot.state.model import State
from bot.text.equal_diffs import group_equal
from bot.text.plain import to_plain_line

_MAX_SHOWN_CHARS = 200


def resolve_typed_source(typed: TypedPlan, scope: ChoiceScope) -> CopySource | None:
    """Return what ``--copy`` names, if it was given. Raises FileRefused."""
    if not typed.copy:
        return None
    written = parse_source(typed.copy)
    repo = scope.resolve(written.repository) if written else None
    if written is None or repo is None or scope.state.repositories[repo].installation is None:
        name = to_plain_line(typed.copy.partition(":")[0], _MAX_SHOWN_CHARS)
        problem = f'ecos serves no repository "{name}" to copy from. Write OWNER/NAME:PATH as on GitHub'
        raise FileRefused("", FileRefusalReason.NOT_FOUND, problem)
    return CopySource(repo, written.path, written.commit)


async def survey_placement(
    calls: Calls, typed: TypedPlan, placement: Placement, source: CopySource | None
) -> tuple[Placement, PreviewReport]:
    """Look at the repositories of ``placement``, and return it without those that the change is not for.

    Raises FileRefused.
    """
    question = PreviewQuestion(script=typed.script, copy=source, task=typed.text)
    try:
        survey = await make_survey(
            placement.repos, question, placement.repos[0], calls, adds_copies=bool(typed.repositories)
        )
    except PreviewFailed as failure:
        raise FileRefused("", FileRefusalReason.NOT_FOUND, str(failure)) from failure
    state = calls.state
    if not (survey.repos or survey.failures):
        raise FileRefused("", FileRefusalReason.NO_WORK, _explain_empty_survey(survey, typed, state))
    if source and survey.repos:
        placement = narrow_to_copies(placement, survey.repos, source, state)
    else:
        placement = move_home_to_change(placement, [sighting.repo for sighting in survey.safe_changes], state)
    readers = Audience(state, lambda _: None, "")
    faults = (
        f"{', '.join(_get_name(sighting.repo, state) for sighting in group)}: {group[0].fault}"
        for group in group_equal(survey.failures, lambda sighting: sighting.fault)
    )
    return placement, PreviewReport("\n\n".join(describe_survey(survey, readers)), tuple(faults), survey.has_changes)


def _explain_empty_survey(survey: Survey, typed: TypedPlan, state: State) -> str:
    if survey.unseen:
        names = ", ".join(_get_name(repo, state) for repo in survey.unseen)
        advice = "Between private repositories, `share_code` in `ecosystem.yml` allows that"
        return f"with {names}, code would reach readers who may not see it. {advice}"
    if typed.repositories:
        advice = "Name those that get the copy with --repository, or leave it out for all that have the path"
        return f"only the source itself is chosen. {advice}"
    return "no other repository has that path. To add it somewhere, name the repositories with --repository"


def _get_name(repo: RepoId, state: State) -> str:
    return str(state.repositories[repo].snapshot.name)
