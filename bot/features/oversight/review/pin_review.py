"""Says in a review what becomes of the pins of a pull request. Pure."""

from collections.abc import Sequence

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.features.oversight.review.data import PinProgress
from bot.features.pulls.checks.rendering import find_head_commit
from bot.features.pulls.merging.pins.pin_test_install_texts import PinReader, list_pin_side_effects
from bot.features.pulls.merging.pins.pin_texts import announce_pins, describe_pin_stage
from bot.features.pulls.merging.predicting.prediction import foresee_requested_pulls
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.merges import MergeStage, RequestedPull, find_merge_request
from bot.state.feature_tables.pull_tests import find_pin_stage
from bot.text.markdown.strip import strip_markdown


def describe_pins(
    pull: IssueId, listed: Sequence[IssueId], reader: PinReader, *, keeps_backticks: bool = False
) -> PinProgress | None:
    """Say what must still happen to the pins of ``pull`` in a merge of ``listed``, or None if none must move."""
    audience = reader.audience
    head = find_head_commit(pull, audience.state)
    stage = find_pin_stage(pull, head, audience.state)
    if stage is None:
        return None
    requested = foresee_pins(pull, listed if pull in listed else [pull], audience)
    if words := describe_pin_stage(pull, head, audience, reader.language):
        sentences = f"{audience.render_short_name(pull)} {words}"
    else:
        sentences = announce_pins(requested, reader)
    side_effects = list_pin_side_effects(requested, reader, in_full=True)
    return PinProgress(
        stage=stage,
        words=strip_markdown(sentences, keeps_backticks=keeps_backticks),
        findings=tuple(
            replace(side_effect, words=strip_markdown(side_effect.words, keeps_backticks=keeps_backticks))
            for side_effect in side_effects
        ),
        changes=requested.test_install.changes if requested.test_install and reader.may_see_names(pull) else (),
    )


def foresee_pins(pull: IssueId, listed: Sequence[IssueId], audience: Audience) -> RequestedPull:
    """Return ``pull`` with its newest test install, and the choice of its waiting request, or else of a bare one."""
    foreseen = foresee_requested_pulls(listed, audience)[listed.index(pull)]
    if merge := find_merge_request(pull, audience.state):
        _, requested = merge
        if requested.stage is MergeStage.WAITING:
            return replace(requested, test_install=foreseen.test_install)
    return foreseen
