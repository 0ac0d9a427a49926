"""The replies about merging, and the list of a merge as GitHub shows it."""

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from enum import StrEnum
from typing import ClassVar

from bot.basics.record import replace
from bot.basics.registry import Registry
from bot.basics.vocabulary import IssueId
from bot.features.pulls.merging.findings.in_thread import render_warnings
from bot.features.pulls.merging.findings.listing import (
    MergeScope,
    drop_repeated_omissions,
    list_warnings,
)
from bot.features.pulls.merging.findings.repeated_failures import drop_repeated_failures
from bot.features.pulls.merging.findings.shown import (
    list_named_check_keys,
    list_stop_warning_keys,
    list_warning_keys,
    render_warning_mark,
)
from bot.features.pulls.merging.findings.warnings import is_shown_in_review
from bot.features.pulls.merging.guards.outages import is_landing_overdue
from bot.features.pulls.merging.harms import is_visible
from bot.features.pulls.merging.observed.observed_findings import ObservedFinding
from bot.features.pulls.merging.pins.pin_test_install_texts import (
    PinReader,
    describe_moved_pins,
    describe_old_pins,
    list_pin_side_effects,
    name_unshown_side_effects,
)
from bot.features.pulls.merging.pins.pin_texts import announce_pins
from bot.features.pulls.merging.progress.summary import summarize_merge
from bot.features.pulls.merging.request.arguments import MAX_DETAILED_PULLS
from bot.features.pulls.merging.request.check_waivers import find_requested_item
from bot.features.pulls.merging.request.prediction_data import HaltedPull, LeftOut, MergePrediction
from bot.features.pulls.merging.request.repair_advice import has_repair_advice
from bot.features.pulls.merging.request.selection import find_open_pulls
from bot.features.pulls.merging.testing.tested_texts import (
    announce_test,
    announce_update,
    explain_merged_gap,
)
from bot.features.pulls.merging.texts import (
    PLAN_COMMAND,
    TEXTS,
    announce_method,
    announce_unawaited_checks,
    lay_out_harm,
    lay_out_note,
    lay_out_omission,
    lay_out_stage,
)
from bot.features.pulls.merging.thread_lists import render_details_once, render_titled_list
from bot.findings.finding import Finding
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.mention import render_mention
from bot.orchestrator.say.wording import MAX_LIST_ROWS, render_item_names
from bot.record.kind import kind
from bot.record.message import Message
from bot.state.feature_tables.merges import (
    MergeStage,
    RequestedPull,
)
from bot.text.advice import get_advice, get_fact, nest_lines
from bot.text.equal_diffs import group_equal
from bot.text.templates import Markdown


class MergeRefusalReason(StrEnum):
    """The reason why ``/ecos merge`` was refused."""

    OFF = "off"
    NO_NEW_COMMENT = "no-new-comment"
    NO_RIGHT = "no-right"
    NOTHING = "nothing"
    CHANGED = "changed"
    MERGED = "merged"
    NOT_LISTED = "not-listed"


NEXT_STEP_RENDERERS = Registry[Callable[[IssueId, Audience, MergePrediction | None, Collection[IssueId]], str]]()
"""The functions that say what comes next at a plan or a pull request. A higher feature knows that.

The last argument has the pull requests whose repair the reply offers already.
"""


@kind("merge-release-refused")
class ReleaseRefused(Message):
    """The reply that ``--release`` names no version, or a library whose release no pin needs."""

    failed: ClassVar[bool] = True

    def render(self, audience: Audience) -> str:
        return TEXTS[audience.language].release_refused()


@kind("merge-list-refused")
class LongListRefused(Message):
    """The reply that the list of a merge does not fit into one entry of the log."""

    failed: ClassVar[bool] = True

    def render(self, audience: Audience) -> str:
        return TEXTS[audience.language].list_too_long(is_comment=True)


@kind("merge-refused")
class MergeRefused(Message):
    """The reply that says why ``/ecos merge`` was refused."""

    failed: ClassVar[bool] = True

    why: MergeRefusalReason
    changed: tuple[IssueId, ...] = ()
    """The pull requests that may have changed after the comment, or that it names in vain."""
    left_out: tuple[LeftOut, ...] = ()
    caveats: tuple[ObservedFinding, ...] = ()

    def render(self, audience: Audience) -> str:
        names = Markdown(", ").join(map(audience.render_item_link, filter(audience.can_see_item, self.changed)))
        refusal = TEXTS[audience.language].refused(why=self.why.value, names=names)
        left_out = _render_left_out_pulls(self.left_out, audience)
        warnings = list_warnings(MergeScope((), self.caveats), audience)
        shown_warnings = drop_repeated_omissions(warnings, self.left_out, audience)
        return f"{refusal}\n\n{left_out}{render_warnings(shown_warnings, audience)}".strip()


@kind("merge-accepted")
class MergeAccepted(Message):
    """The reply that lists what ecos will merge, and what it leaves out."""

    pulls: tuple[RequestedPull, ...]
    """The pull requests of the request. One that is known to stop or to wait has that stage and note already."""
    left_out: tuple[LeftOut, ...] = ()
    caveats: tuple[ObservedFinding, ...] = ()

    def render(self, audience: Audience) -> str:
        say = TEXTS[audience.language]
        ending: str = say.how_to_cancel()
        if all(requested.is_ruled_out for requested in self.pulls):
            # No request is recorded then, so only this message knows what GitHub has shown.
            halted = tuple(HaltedPull(requested.pull, requested.stage, requested.note) for requested in self.pulls)
            prediction = MergePrediction(tuple(row.pull for row in halted), self.left_out, halted)
            ending = _say_how_to_go_on(self.pulls, audience, prediction)
        title = say.accepted(without_ci=_is_without_ci(self.pulls))
        return f"{render_merge_list(title, self, audience)}{ending}".rstrip()


@kind("merge-unconfirmed")
class MergeUnconfirmed(Message):
    """The reply that asks for a second comment, since the thread did not have all warnings before the first."""

    failed: ClassVar[bool] = True

    pulls: tuple[RequestedPull, ...]
    left_out: tuple[LeftOut, ...]
    caveats: tuple[ObservedFinding, ...]
    has_options: bool

    def render(self, audience: Audience) -> str:
        say = TEXTS[audience.language]
        listed = render_merge_list(say.foreseen(without_ci=_is_without_ci(self.pulls)), self, audience)
        return f"{say.unconfirmed(has_options=self.has_options)}\n\n{listed}".strip()


@kind("merge-cancelled")
class MergeCancelled(Message):
    """The reply to ``/ecos merge --cancel``."""

    omits_hidden_items: ClassVar[bool] = True

    had_request: bool
    ended: tuple[RequestedPull, ...] = ()
    """The pull requests of the request that were merged or stopped before the cancellation."""

    def render(self, audience: Audience) -> str:
        cancelled = TEXTS[audience.language].cancelled(known=self.had_request)
        if not any(audience.can_see_item(requested.pull) for requested in self.ended):
            return cancelled
        return f"{cancelled}\n\n{_render_outcomes(self.ended, audience)}"


@kind("merge-finished")
class MergeFinished(Message):
    """The final report of a request, which says what was merged and what was not."""

    waits: ClassVar[bool] = True
    omits_hidden_items: ClassVar[bool] = True

    item: IssueId
    pulls: tuple[RequestedPull, ...]

    def render(self, audience: Audience) -> str:
        is_cancelled = all(requested.stage is MergeStage.CANCELLED for requested in self.pulls)
        mention = "" if is_cancelled else render_mention(self.item, audience.state)
        parts = (
            f"{mention} {_render_outcomes(self.pulls, audience)}".lstrip(),
            _name_other_pulls(self, audience),
            say_how_to_close(self.item, audience),
        )
        return "\n\n".join(filter(None, parts))


def _render_left_out_pulls(left_out: Iterable[LeftOut], audience: Audience) -> str:
    say = TEXTS[audience.language]
    rows = (
        (row.pull, nest_lines(lay_out_omission(row, audience, audience.language, PLAN_COMMAND)))
        for row in left_out
        if audience.can_see_item(row.pull)
    )
    return render_titled_list(say.left_out(), render_details_once(rows, audience), audience)


def _announce_steps(requested: RequestedPull, audience: Audience, *, with_test: bool) -> Markdown:
    """Return the sentences that say what ecos does with a pull request before it merges it."""
    language = audience.language
    reader = PinReader(audience, language)
    wait = lay_out_note(requested.note, requested.pull, audience, language) if requested.note else None
    test = announce_test(requested.pull, requested.head, requested.announced_test, audience, language)
    sentences = (
        announce_unawaited_checks(requested, language),
        test if with_test and not requested.despite_checks else None,
        announce_pins(requested, reader),
        announce_update(requested, language),
        announce_method(requested, language),
        TEXTS[language].will_wait(words=nest_lines(wait)) if wait else None,
    )
    return Markdown(" ").join(filter(None, sentences)) + _render_side_effects(requested, reader)


def _render_side_effects(requested: RequestedPull, reader: PinReader) -> Markdown:
    side_effects = list_pin_side_effects(requested, reader, in_full=True)
    rows = (f"**{side_effect.words}**" if side_effect.is_warning else side_effect.words for side_effect in side_effects)
    return Markdown("".join(f"\n  - {row}" for row in rows))


def _render_foreseen_stop(requested: RequestedPull, audience: Audience) -> str:
    """Say why a pull request will stop. The cause may pass, so also show what the request covers."""
    facts, advice = _lay_out_stop(requested, audience)
    if requested.is_tested_again:
        steps = _announce_steps(replace(requested, note=None), audience, with_test=True)
        announced = f"{TEXTS[audience.language].tested_again()} {steps}"
    else:
        announced = render_pins(requested, audience)
    return f"{facts} {announced}".rstrip() + str(nest_lines(advice))


def render_pins(requested: RequestedPull, audience: Audience) -> Markdown:
    """Say what will become of the pins of a pull request, with an inner list of what their test install has found."""
    reader = PinReader(audience, audience.language)
    return announce_pins(requested, reader) + _render_side_effects(requested, reader)


def _render_stop(requested: RequestedPull, audience: Audience) -> str:
    facts, advice = _lay_out_stop(requested, audience)
    return f"{facts}{nest_lines(advice)}"


def _lay_out_stop(requested: RequestedPull, audience: Audience) -> tuple[str, Markdown]:
    """Return the facts of a stop, and its lines of advice."""
    stage = lay_out_stage(requested, audience, audience.language)
    side_effects = name_unshown_side_effects(requested, PinReader(audience, audience.language))
    return f"{get_fact(stage)} {side_effects}".rstrip(), get_advice(stage)


def foresee_halts(pulls: Iterable[RequestedPull], halted: Iterable[HaltedPull]) -> tuple[RequestedPull, ...]:
    """Return ``pulls`` with the stops and waits that the judge foresees."""
    halts = {halt.pull: halt for halt in halted if halt.is_notable}
    return tuple(
        replace(requested, stage=halt.stage, note=halt.note) if (halt := halts.get(requested.pull)) else requested
        for requested in pulls
    )


def render_merge_list(
    title: str,
    merge: MergeAccepted | MergeUnconfirmed,
    audience: Audience,
    *,
    review_of: IssueId | None = None,
    review_text: str = "",
) -> str:
    """Render what a merge takes and leaves out, and its warnings. The text ends with a blank line.

    The review of a plan leaves out no warning, since a first ``/ecos merge`` goes ahead despite each that it marks
    as shown. Only a verdict that ``review_text`` has above this list is not repeated.
    """
    say = TEXTS[audience.language]
    visible = [requested for requested in merge.pulls if audience.can_see_item(requested.pull)]
    taken = [requested for requested in visible if not requested.has_stopped]
    common_test = _announce_common_test(taken, audience)
    rows: Iterable[str] = (
        say.requested_pull(
            name=audience.render_item_link(requested.pull),
            commit=requested.head[:7],
            base=requested.base,
            despite_checks=requested.despite_checks,
            steps=_announce_steps(requested, audience, with_test=not common_test),
        )
        for requested in taken
    )
    if len(taken) > MAX_DETAILED_PULLS:
        rows = _list_many_pulls(taken, audience, with_test=not common_test)
    stops = (
        (requested.pull, _render_foreseen_stop(requested, audience)) for requested in visible if requested.has_stopped
    )
    warnings = list_warnings(MergeScope(visible, merge.caveats), audience)
    shown_warnings = drop_repeated_omissions(warnings, merge.left_out, audience)
    shown_warnings = drop_repeated_failures(shown_warnings, [row for row in visible if row.has_stopped], audience)
    if review_of and review_text:
        shown_warnings = [row for row in shown_warnings if not _is_told_above(row, review_of, review_text, audience)]
    in_full = review_of is not None
    names_checks = any(requested.unawaited for requested in taken)
    blocks = (
        render_titled_list(title, rows, audience, in_full=in_full or names_checks),
        common_test,
        render_titled_list(say.will_stop(), render_details_once(stops, audience), audience, in_full=in_full),
        _render_left_out_pulls(merge.left_out, audience),
        render_warnings(shown_warnings, audience, review_of=review_of, in_full=in_full),
        render_warning_mark(list_warning_keys(visible, warnings, audience) | _list_shown_check_keys(visible)),
    )
    return "".join(f"{block.strip()}\n\n" for block in blocks if block)


def _is_told_above(warning: Finding, plan: IssueId, review_text: str, audience: Audience) -> bool:
    # A section that is too long only counts its last issues.
    is_named = warning.issue is None or audience.render_item_link(warning.issue) in review_text
    return is_named and is_shown_in_review(warning, plan, audience)


def _list_shown_check_keys(pulls: Sequence[RequestedPull]) -> set[str]:
    """Return the keys of the checks that halt ``pulls``, unless their list is so long that it may be cut."""
    return list_named_check_keys(pulls) if len(pulls) <= MAX_LIST_ROWS else set()


def _is_without_ci(pulls: Iterable[RequestedPull]) -> bool:
    return any(requested.unawaited and requested.unawaited.without_ci for requested in pulls)


def _list_many_pulls(pulls: Sequence[RequestedPull], audience: Audience, *, with_test: bool) -> Iterator[str]:
    """Yield the order in one row, and then what ecos will do, once for all pull requests that share it."""
    say = TEXTS[audience.language]
    yield render_item_names([requested.pull for requested in pulls], audience)
    steps_by_pull = {
        requested.pull: say.pull_steps(
            side_branch=requested.base if requested.is_for_side_branch else "",
            despite_checks=requested.despite_checks,
            steps=_announce_steps(requested, audience, with_test=with_test),
        )
        for requested in pulls
    }
    for group in sorted(group_equal(steps_by_pull, steps_by_pull.get), key=len):
        if words := steps_by_pull[group[0]]:
            names = render_item_names(group, audience) if len(group) < len(pulls) else ""
            yield say.shared_steps(names=names, words=words)


def _announce_common_test(pulls: Sequence[RequestedPull], audience: Audience) -> str:
    """Return what is to be said of the tests of ``pulls``, if there are several and it is the same for each."""
    if len(pulls) < 2 or any(requested.despite_checks for requested in pulls):
        return ""
    plans = [requested.announced_test for requested in pulls]
    tests = {
        announce_test(requested.pull, requested.head, requested.announced_test, audience, audience.language)
        for requested in pulls
    }
    if len(tests) == 1:
        return str(tests.pop())
    are_plain = all(plan.profile and not (plan.gap or plan.comes_late) for plan in plans)
    return str(TEXTS[audience.language].tests_announced()) if are_plain else ""


def _say_how_to_go_on(
    pulls: Sequence[RequestedPull], audience: Audience, prediction: MergePrediction | None = None
) -> str:
    """Render the next step of the plan or pull request whose request has stopped at ``pulls``."""
    visible = [requested.pull for requested in pulls if is_visible(requested.pull, audience)]
    if not visible:
        return ""
    item = find_requested_item(visible[0], audience)
    advised = {requested.pull for requested in pulls if has_repair_advice(requested.stage, requested.note)}
    return " ".join(render(item, audience, prediction, advised) for render in NEXT_STEP_RENDERERS.rows)


def _name_other_pulls(message: MergeFinished, audience: Audience) -> str:
    """Name the plan's open pull requests that the request has left out."""
    if message.item not in audience.state.items:
        return ""
    others = sorted(find_open_pulls(message.item, audience) - {requested.pull for requested in message.pulls})
    return TEXTS[audience.language].other_pulls(names=render_item_names(others, audience)) if others else ""


def say_how_to_close(plan: IssueId, audience: Audience) -> str:
    """Return the sentence that offers to close ``plan``, if all its pull requests are merged."""
    summary = summarize_merge(plan, audience) if plan in audience.state.items else None
    if summary is None or not summary.can_close:
        return ""
    return str(TEXTS[audience.language].how_to_close(open_count=len(summary.still_open)))


def _render_merged_pull(requested: RequestedPull, audience: Audience) -> str:
    harm = lay_out_harm(requested.pull, audience, audience.language)
    outcome = harm or explain_merged_gap(requested, audience, audience.language)
    if not outcome and is_landing_overdue(requested.pull, audience):
        outcome = TEXTS[audience.language].landing_unread()
    reader = PinReader(audience, audience.language)
    pins = (describe_moved_pins(requested.pull, reader), describe_old_pins(requested.pull, reader))
    return "\n  - ".join((nest_lines(outcome or Markdown()), *filter(None, pins)))


def _render_outcomes(ended: Sequence[RequestedPull], audience: Audience) -> str:
    say = TEXTS[audience.language]
    pulls = [requested for requested in ended if audience.can_see_item(requested.pull)]
    merged = [
        (requested.pull, _render_merged_pull(requested, audience))
        for requested in pulls
        if requested.stage is MergeStage.MERGED
    ]
    stopped = [
        (requested.pull, _render_stop(requested, audience))
        for requested in pulls
        if requested.stage is not MergeStage.MERGED
    ]
    without_merges = say.none_merged() if len(pulls) == len(ended) else say.request_ended()
    blocks = [render_titled_list(say.merged(), render_details_once(merged, audience), audience) or without_merges]
    if stopped:
        rows = render_details_once(stopped, audience)
        # The report shows these warnings, so the next comment needs no further confirmation.
        keys = list_stop_warning_keys((requested for requested in pulls if requested.has_stopped), audience)
        title = say.not_merged() if merged or len(pulls) < len(ended) else ""
        blocks.append(render_titled_list(title, rows, audience, in_full=bool(keys)))
        blocks += (_say_how_to_go_on(pulls, audience), render_warning_mark(keys | _list_shown_check_keys(pulls)))
    return "\n\n".join(str(block).strip() for block in blocks if block)
