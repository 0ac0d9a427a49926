"""Renders the content of a pull request's check, and decides whether the check passes.

The functions are pure. The wording is in the templates ``texts.*.md``.
"""

from collections.abc import Callable, Iterator, Sequence
from copy import replace

from bot.basics.vocabulary import CheckLevel, IssueId
from bot.features.pulls.checks.facts import HEAD_CHECK
from bot.github.writes.check_run import DEPENDENCIES_CHECK_NAME, Annotation, Button, CheckRun, Conclusion
from bot.orchestrator.inputs.upstream import is_upstream
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.dependency_report import DependencyEntry, DependencyReport
from bot.orchestrator.say.name_suggestion import suggest_reference
from bot.orchestrator.say.unresolved import UnresolvedCause, UnresolvedDependency
from bot.orchestrator.say.wording import format_minute
from bot.record.detail import CheckKept
from bot.record.link import MAX_BLOCKERS_PER_TEXT, Link, Origin
from bot.state.feature_tables.branches import is_on_side_branch
from bot.state.model import Proof, State
from bot.text.escape import quote_as_code
from bot.text.plain import truncate_line
from bot.text.templates import Markdown, MessageTemplates, TemplateMacros
from bot.work.closing import IssueClosingOutcome
from bot.work.endings import get_end_reason, is_dropped, is_open_by_revert
from bot.work.reasons import ReasonKind

TEXTS = MessageTemplates(__file__)
RECHECK_BUTTON = "again"
"""The identifier of the button "Check again"."""
WAIVE_BUTTON = "waive"
"""The identifier of the button that waives the dependencies."""
UNWAIVE_BUTTON = "unwaive"
"""The identifier of the button that withdraws the waiver."""
MAX_LIST_ROWS = 50
"""The maximum number of rows in each list of a check."""
MAX_NAMES_PER_SENTENCE = 10
"""The maximum number of items that one sentence names."""
MAX_TITLE_LENGTH = 80
"""The length in characters to which the title of a dependency is shortened."""
ANNOTATION_PATH = ".github"
"""The file path given for annotations about a pull request's description.

An annotation must name a path. GitHub Actions uses this one for remarks that belong to no file.
"""


def render_check_run(
    reports: Sequence[DependencyReport], commit: str, level: CheckLevel, audience: Audience
) -> CheckRun:
    """Render one check run for all pull requests that merge with ``commit``. It passes if each of them may merge."""
    say = TEXTS[audience.language]
    parts = [_render_pull_summary(report, audience) for report in reports]
    if len(reports) > 1:
        parts = [
            f"{say.pull(name=audience.render_item_link(report.item))}\n\n{part}"
            for report, part in zip(reports, parts, strict=True)
        ]
    check_run = CheckRun(
        name=DEPENDENCIES_CHECK_NAME,
        commit=commit,
        conclusion=_choose_conclusion(reports, level),
        title=_render_title(reports, (), audience),
        summary="\n\n".join((*parts, *_render_level_note(reports, level, say))),
        annotations=tuple(
            _build_annotation(reference, audience)
            for report in reports
            for reference in report.unread
            if reference.origin == Origin(report.item)
        ),
        buttons=tuple(_list_buttons(reports, say)),
    )
    doubtful_run = replace(check_run, title=_render_title(reports, _list_possible_dependencies(reports), audience))
    if audience.uses_commit_statuses:
        check_run = _convert_to_commit_status(check_run, reports, audience)
        doubtful_run = _convert_to_commit_status(doubtful_run, reports, audience)
    # Up to version 0.5, only the summary had the doubt. That digest still counts, so an upgrade writes nothing.
    return check_run if doubtful_run == check_run else replace(doubtful_run, earlier_digest=check_run.compute_digest())


def _convert_to_commit_status(check_run: CheckRun, reports: Sequence[DependencyReport], audience: Audience) -> CheckRun:
    """Convert ``check_run`` to a commit status, whose single line explains the result.

    The status links to the first open dependency, or else to the item whose text needs correcting.
    """
    waiting = next((pull for pull in reports if not pull.can_merge), reports[0])
    item = waiting.item
    reason = ""
    if waiting.open:
        item = waiting.open[0].item
        if waiting.circle is not None:
            reason = " → ".join(map(audience.render_short_name, waiting.circle[:MAX_NAMES_PER_SENTENCE]))
    elif waiting.misread:
        item = waiting.misread[0].origin.item
        reason = _render_unresolved_reason(waiting.misread[0], audience).replace("`", '"')
    description = TEXTS[audience.language].status(
        title=Markdown(check_run.title),
        advice=not waiting.can_merge and check_run.conclusion is not Conclusion.FAILURE,
        cycle=bool(waiting.open),
        why=Markdown(reason),
    )
    name = audience.state.repositories[item.repo].snapshot.name
    return check_run.convert_to_commit_status(str(description), f"{audience.pages}/{name}/issues/{item.number}")


def _render_level_note(reports: Sequence[DependencyReport], level: CheckLevel, say: TemplateMacros) -> Iterator[str]:
    """Yield a footnote that explains the repository's check level, if a dependency is open."""
    if not all(report.can_merge for report in reports):
        yield f"<sub>{say.level_note(level=level.value)}</sub>"


def _choose_conclusion(reports: Sequence[DependencyReport], level: CheckLevel) -> Conclusion:
    if level is CheckLevel.OBSERVE:
        return Conclusion.NEUTRAL
    if all(report.can_merge for report in reports):
        # Only a runner can clear a pin. Without one, a failure would outlast a person's own move of it.
        return Conclusion.NEUTRAL if any(report.may_have_old_pin for report in reports) else Conclusion.SUCCESS
    return Conclusion.FAILURE if level is CheckLevel.GATE else Conclusion.NEUTRAL


def _list_possible_dependencies(reports: Sequence[DependencyReport]) -> list[IssueId]:
    """List the open items that the pull requests may depend on, by a guess or by their base, and do not wait for."""
    guessed = (link.target for report in reports for link, _ in report.guessed)
    bases = (pull for report in reports for pull in report.based_on)
    return list(dict.fromkeys((*guessed, *bases)))


def _render_title(
    reports: Sequence[DependencyReport], possible_dependencies: Sequence[IssueId], audience: Audience
) -> str:
    """Render the title of the check. GitHub shows it as plain text, beside the check's name."""
    say = TEXTS[audience.language]
    open_items = [dependency.item for report in reports for dependency in report.open]
    if open_items:
        are_alternatives = all(dependency.either for report in reports for dependency in report.open)
        return str(
            say.waits(name=audience.render_short_name(open_items[0]), more=len(open_items) - 1, choice=are_alternatives)
        )
    misread_count = sum(len(report.misread) for report in reports)
    if misread_count:
        return str(say.misread(count=misread_count))
    waiver = next((report.waiver for report in reports if report.relies_on_waiver), None)
    if waiver is not None:
        return str(say.excused(login=waiver.by.login))
    if any(report.may_have_old_pin for report in reports):
        return str(say.old_pin())
    if possible_dependencies:
        first_name = audience.render_short_name(possible_dependencies[0])
        ready_text = say.may_depend(name=first_name, more=len(possible_dependencies) - 1)
    else:
        ready_text = say.free(any=any(report.done for report in reports))
    left_open = [issue for report in reports for issue, _ in report.left_open]
    return str(
        say.warns(free=ready_text, name=audience.render_short_name(left_open[0]), more=len(left_open) - 1)
        if left_open
        else ready_text
    )


def _render_pull_summary(report: DependencyReport, audience: Audience) -> str:
    """Render the part of the check's summary that is about one pull request."""
    say = TEXTS[audience.language]
    parts = (
        say.old_pin_advice() if report.may_have_old_pin and report.can_merge else "",
        _render_list(say.open_head(), report.open, lambda row: _render_dependency(row, audience), say),
        _render_cycle(report, audience),
        _render_list(
            say.unread_head(), report.unread, lambda row: _render_unresolved_row(row, report.item, audience), say
        ),
        _render_list(say.waived_head(), report.waived, lambda row: _render_dependency(row, audience), say),
        _render_waiver(report, audience),
        _render_list(say.done_head(), report.done, lambda row: _render_dependency(row, audience), say),
        _render_list(say.guessed_head(), report.guessed, lambda row: _render_guessed_dependency(*row, audience), say),
        _render_base_pull_hint(report, audience),
        _render_list(
            say.left_open_head(),
            report.left_open,
            lambda row: _render_issue_left_open(*row, report.item, audience),
            say,
        ),
        say.closed(names=Markdown(", ").join(map(audience.render_item_link, report.closed[:MAX_LIST_ROWS])))
        if report.closed
        else "",
        _render_dependents(report, audience),
    )
    return "\n\n".join(part for part in parts if part) or str(say.free(any=False))


def _render_list[Row](heading: str, rows: Sequence[Row], render_row: Callable[[Row], str], say: TemplateMacros) -> str:
    """Render ``rows`` as a Markdown list of limited length below ``heading``, or nothing if there are no rows."""
    lines = [f"- {render_row(row)}" for row in rows[:MAX_LIST_ROWS]]
    if len(rows) > MAX_LIST_ROWS:
        lines.append(f"- {say.more(count=len(rows) - MAX_LIST_ROWS)}")
    return "\n".join((heading, "", *lines)) if rows else ""


def _render_dependency(dependency: DependencyEntry, audience: Audience) -> str:
    words = audience.words(dependency.proof.words.text) if dependency.proof else None
    quote = words[dependency.proof.words.start : dependency.proof.words.end] if words and dependency.proof else ""
    closes = audience.render_item_link(dependency.closes) if dependency.closes else ""
    title = truncate_line((audience.get_title_text(dependency.item) or "").strip(), MAX_TITLE_LENGTH)
    return str(
        TEXTS[audience.language].dependency(
            name=audience.render_item_link(dependency.item),
            title=title,
            state=describe_dependency_state(dependency, audience),
            said=Markdown(quote_as_code(quote)) if quote else "",
            login=dependency.proof.provenance.login if dependency.proof else "",
            closes=closes,
            upstream=is_upstream(dependency.item, audience.state),
            either=dependency.either and not dependency.done,
        )
    )


def find_head_commit(pull: IssueId, state: State) -> str:
    """Return the head commit of ``pull``, or an empty string if it is unknown.

    The head of an imported pull request is known once its check has been written.
    """
    own_check = state.written_aspects.get((pull, HEAD_CHECK))
    stored_run = own_check.details.get(CheckKept) if own_check else None
    return state.head_commits.get(pull, stored_run.commit if stored_run else "")


def describe_dependency_state(dependency: DependencyEntry, audience: Audience) -> str:
    """Return the keyword for the state of ``dependency`` that the templates use, or an empty string if it is unknown.

    For a dropped dependency the keyword says why it was dropped. One that a person has reverted, or that is merged
    only into a side branch, has a keyword of its own.
    """
    if is_dropped(dependency.item, audience.state):
        return str(get_end_reason(dependency.item, audience.state))
    if is_open_by_revert(dependency.item, audience.state):
        return ReasonKind.REVERTED.value
    if is_on_side_branch(dependency.item, audience.state):
        return ReasonKind.SIDE_BRANCH.value
    return dependency.state.value if dependency.state else ""


def _render_cycle(report: DependencyReport, audience: Audience) -> str:
    if report.circle is None:
        return ""
    names = Markdown(" → ").join(audience.render_item_link(item) for item in report.circle[:MAX_NAMES_PER_SENTENCE])
    return str(TEXTS[audience.language].circle(names=names))


def _render_waiver(report: DependencyReport, audience: Audience) -> str:
    """Render who waived the dependencies that are still open, and why."""
    waiver = report.waiver
    if waiver is None or not report.relies_on_waiver:
        return ""
    words = audience.words(waiver.reason.text) if waiver.reason else None
    reason = words[waiver.reason.start : waiver.reason.end] if words and waiver.reason else ""
    return str(
        TEXTS[audience.language].waiver(
            login=waiver.by.login,
            right=waiver.by.right.name.lower(),
            at=format_minute(waiver.at),
            reason=Markdown(quote_as_code(reason)) if reason else "",
        )
    )


def _render_dependents(report: DependencyReport, audience: Audience) -> str:
    if not report.needed_by:
        return ""
    names = Markdown(", ").join(map(audience.render_item_link, report.needed_by[:MAX_NAMES_PER_SENTENCE]))
    more = max(0, len(report.needed_by) - MAX_NAMES_PER_SENTENCE)
    return str(TEXTS[audience.language].needed(names=names, more=more))


def _render_guessed_dependency(link: Link, proof: Proof, audience: Audience) -> str:
    words = audience.words(proof.words.text) or ""
    return str(
        TEXTS[audience.language].guess(
            name=audience.render_item_link(link.target),
            said=Markdown(quote_as_code(words[proof.words.start : proof.words.end])),
            command=f"/ecos confirm {audience.render_short_name(link.target)} as depends-on",
        )
    )


def _render_base_pull_hint(report: DependencyReport, audience: Audience) -> str:
    """Render a hint that the pull request's base is the branch of another open pull request, if it is."""
    if not report.based_on:
        return ""
    command = f"/ecos link {audience.render_short_name(report.based_on[0])} as depends-on"
    return str(TEXTS[audience.language].based_on(name=audience.render_item_link(report.based_on[0]), command=command))


def _render_issue_left_open(issue: IssueId, closer: IssueClosingOutcome, pull: IssueId, audience: Audience) -> str:
    """Render the row that explains why merging ``pull`` will not close ``issue``."""
    repository = audience.state.repositories[issue.repo].snapshot
    return str(
        TEXTS[audience.language].left_open(
            name=audience.render_item_link(issue),
            why=closer.value,
            words=f"Closes {'' if issue.repo == pull.repo else repository.name}#{issue.number}",
        )
    )


def _render_unresolved_row(reference: UnresolvedDependency, pull: IssueId, audience: Audience) -> str:
    """Render the row for a stated dependency that could not be resolved: where it was written, and what is wrong."""
    statement = audience.state.statements.get(reference.origin) if reference.origin.comment else None
    return str(
        TEXTS[audience.language].unread_row(
            name=audience.render_item_link(reference.origin.item) if reference.origin.item != pull else "",
            line=reference.line if reference.cause is not UnresolvedCause.LOST else 0,
            login=statement.provenance.login if statement else "",
            why=Markdown(_render_unresolved_reason(reference, audience)),
        )
    )


def _render_unresolved_reason(reference: UnresolvedDependency, audience: Audience) -> str:
    """Render why ``reference`` could not be resolved, with a suggestion if there is one."""
    plain = reference.words.strip("`")
    suggestion = reference.meant or suggest_reference(reference.words, audience) or ""
    return str(
        TEXTS[audience.language].unread(
            said=Markdown(quote_as_code(plain)),
            meant=suggestion,
            cause=reference.cause.value,
            code=suggestion == plain,
            limit=MAX_BLOCKERS_PER_TEXT,
        )
    )


def _build_annotation(reference: UnresolvedDependency, audience: Audience) -> Annotation:
    """Build the check annotation for an unresolved ``reference``. GitHub shows it as plain text."""
    title = TEXTS[audience.language].unread_title(line=reference.line)
    return Annotation(
        ANNOTATION_PATH, reference.line, str(title), _render_unresolved_reason(reference, audience).replace("`", '"')
    )


def _list_buttons(reports: Sequence[DependencyReport], say: TemplateMacros) -> Iterator[Button]:
    yield Button(RECHECK_BUTTON, str(say.button_again()), str(say.about_again()))
    if not all(report.can_merge for report in reports):
        yield Button(WAIVE_BUTTON, str(say.button_waive()), str(say.about_waive()))
    if any(report.relies_on_waiver for report in reports):
        yield Button(UNWAIVE_BUTTON, str(say.button_unwaive()), str(say.about_unwaive()))
