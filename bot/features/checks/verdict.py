"""What the check of a pull request says, and whether it passes. Pure; its words are in ``texts``."""

from collections.abc import Callable, Iterator, Sequence
from typing import TypeVar

from bot.features.checks.facts import CHECK
from bot.github.writes.check_run import DEPENDENCIES, Annotation, Button, CheckRun, Conclusion
from bot.orchestrator.inputs.upstream import is_upstream
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.findings import Dependency, DependencyFindings
from bot.orchestrator.say.name_suggestion import suggest_reference
from bot.orchestrator.say.unresolved import UnresolvedCause, UnresolvedDependency
from bot.orchestrator.say.wording import format_minute
from bot.record.detail import CheckKept
from bot.record.link import Link, Origin
from bot.state.feature_tables.branches import is_on_side_branch
from bot.state.model import Proof, State
from bot.text.escape import quoted
from bot.text.plain import shortened
from bot.text.templates import Macros, Markdown, Texts
from bot.vocabulary import CheckLevel, IssueId
from bot.work.closing import Closer
from bot.work.endings import get_end_reason, is_dropped
from bot.work.reasons import ReasonKind

TEXTS = Texts(__file__)
AGAIN = "again"
WAIVE = "waive"
UNWAIVE = "unwaive"
"""Identifiers of the buttons."""
ROWS = 50
"""Rows of each list, at most."""
NAMES = 10
"""Names in a sentence, at most."""
TITLE = 80
DESCRIPTION = ".github"
"""An annotation must name a path. GitHub Actions uses this one for remarks that belong to no file."""

Row = TypeVar("Row")


def report(
    found: Sequence[DependencyFindings], commit: str, level: CheckLevel, audience: Audience
) -> CheckRun:
    """One check for all pull requests that merge with ``commit``: it passes if each of them may merge."""
    say = TEXTS[audience.language]
    parts = [_about(one, audience) for one in found]
    if len(found) > 1:
        parts = [
            f"{say.pull(name=audience.render_item_link(one.item))}\n\n{part}"
            for one, part in zip(found, parts, strict=True)
        ]
    run = CheckRun(
        name=DEPENDENCIES,
        commit=commit,
        conclusion=_conclusion(all(one.can_merge for one in found), level),
        title=_title(found, audience),
        summary="\n\n".join((*parts, *_note(found, level, say))),
        annotations=tuple(
            _annotation(note, audience)
            for one in found
            for note in one.unread
            if note.origin == Origin(one.item)
        ),
        buttons=tuple(_buttons(found, say)),
    )
    return _as_status(run, found, audience) if audience.uses_commit_statuses else run


def _as_status(run: CheckRun, found: Sequence[DependencyFindings], audience: Audience) -> CheckRun:
    """One line says why. Its address is that of the first open dependency, or else of the text to correct."""
    waiting = next((pull for pull in found if not pull.can_merge), found[0])
    item = waiting.item
    why = ""
    if waiting.open:
        item = waiting.open[0].item
        if waiting.circle is not None:
            why = " → ".join(map(audience.render_short_name, waiting.circle[:NAMES]))
    elif waiting.misread:
        item = waiting.misread[0].origin.item
        why = _reason(waiting.misread[0], audience).replace("`", '"')
    description = TEXTS[audience.language].status(
        title=Markdown(run.title),
        advice=not waiting.can_merge and run.conclusion is not Conclusion.FAILURE,
        cycle=bool(waiting.open),
        why=Markdown(why),
    )
    name = audience.state.repositories[item.repo].snapshot.name
    return run.as_status(str(description), f"{audience.pages}/{name}/issues/{item.number}")


def _note(found: Sequence[DependencyFindings], level: CheckLevel, say: Macros) -> Iterator[str]:
    """A note that explains the level, if a dependency is open."""
    if not all(one.can_merge for one in found):
        yield f"<sub>{say.level_note(level=level.value)}</sub>"


def _conclusion(free: bool, level: CheckLevel) -> Conclusion:
    if level is CheckLevel.OBSERVE:
        return Conclusion.NEUTRAL
    if free:
        return Conclusion.SUCCESS
    return Conclusion.FAILURE if level is CheckLevel.GATE else Conclusion.NEUTRAL


def _title(found: Sequence[DependencyFindings], audience: Audience) -> str:
    """The title of the check. GitHub shows it as plain text, beside the name."""
    say = TEXTS[audience.language]
    open_ = [one.item for each in found for one in each.open]
    if open_:
        choice = all(one.either for each in found for one in each.open)
        return str(
            say.waits(name=audience.render_short_name(open_[0]), more=len(open_) - 1, choice=choice)
        )
    misread = sum(len(one.misread) for one in found)
    if misread:
        return str(say.misread(count=misread))
    excused = next((one.waiver for one in found if one.relies_on_waiver), None)
    if excused is not None:
        return str(say.excused(login=excused.by.login))
    free = say.free(any=any(one.done for one in found))
    left = [issue for one in found for issue, _ in one.left_open]
    return str(
        say.warns(free=free, name=audience.render_short_name(left[0]), more=len(left) - 1)
        if left
        else free
    )


def _about(one: DependencyFindings, audience: Audience) -> str:
    say = TEXTS[audience.language]
    parts = (
        _list(say.open_head(), one.open, lambda row: _dependency(row, audience), say),
        _cycle(one, audience),
        _list(say.unread_head(), one.unread, lambda row: _unread(row, one.item, audience), say),
        _list(say.waived_head(), one.waived, lambda row: _dependency(row, audience), say),
        _waiver(one, audience),
        _list(say.done_head(), one.done, lambda row: _dependency(row, audience), say),
        _list(say.guessed_head(), one.guessed, lambda row: _guess(*row, audience), say),
        _based_on(one, audience),
        _list(
            say.left_open_head(),
            one.left_open,
            lambda row: _left_open(*row, one.item, audience),
            say,
        ),
        say.closed(names=Markdown(", ").join(map(audience.render_item_link, one.closed[:ROWS])))
        if one.closed
        else "",
        _needed_by(one, audience),
    )
    return "\n\n".join(part for part in parts if part) or str(say.free(any=False))


def _list(head: str, rows: Sequence[Row], text: Callable[[Row], str], say: Macros) -> str:
    lines = [f"- {text(row)}" for row in rows[:ROWS]]
    if len(rows) > ROWS:
        lines.append(f"- {say.more(count=len(rows) - ROWS)}")
    return "\n".join((head, "", *lines)) if rows else ""


def _dependency(one: Dependency, audience: Audience) -> str:
    words = audience.words(one.proof.words.text) if one.proof else None
    quote = words[one.proof.words.start : one.proof.words.end] if words and one.proof else ""
    closes = audience.render_item_link(one.closes) if one.closes else ""
    title = shortened((audience.get_title_text(one.item) or "").strip(), TITLE)
    return str(
        TEXTS[audience.language].dependency(
            name=audience.render_item_link(one.item),
            title=title,
            state=state_words(one, audience),
            said=Markdown(quoted(quote)) if quote else "",
            login=one.proof.provenance.login if one.proof else "",
            closes=closes,
            upstream=is_upstream(one.item, audience.state),
            either=one.either and not one.done,
        )
    )


def find_head(pull: IssueId, state: State) -> str:
    """Find the head commit, or return nothing. That of an imported pull request is known once its check was written."""
    own = state.own.get((pull, CHECK))
    kept = own.details.get(CheckKept) if own else None
    return state.heads.get(pull, kept.commit if kept else "")


def state_words(one: Dependency, audience: Audience) -> str:
    """For templates: why it was dropped, else its state; empty if it is unknown."""
    if is_dropped(one.item, audience.state):
        return str(get_end_reason(one.item, audience.state))
    if is_on_side_branch(one.item, audience.state):
        return ReasonKind.SIDE_BRANCH.value
    return one.state.value if one.state else ""


def _cycle(one: DependencyFindings, audience: Audience) -> str:
    if one.circle is None:
        return ""
    names = Markdown(" → ").join(audience.render_item_link(item) for item in one.circle[:NAMES])
    return str(TEXTS[audience.language].circle(names=names))


def _waiver(one: DependencyFindings, audience: Audience) -> str:
    """Who waived what is still open, and why."""
    waiver = one.waiver
    if waiver is None or not one.relies_on_waiver:
        return ""
    words = audience.words(waiver.reason.text) if waiver.reason else None
    reason = words[waiver.reason.start : waiver.reason.end] if words and waiver.reason else ""
    return str(
        TEXTS[audience.language].waiver(
            login=waiver.by.login,
            right=waiver.by.right.name.lower(),
            at=format_minute(waiver.at),
            reason=Markdown(quoted(reason)) if reason else "",
        )
    )


def _needed_by(one: DependencyFindings, audience: Audience) -> str:
    if not one.needed_by:
        return ""
    names = Markdown(", ").join(map(audience.render_item_link, one.needed_by[:NAMES]))
    more = max(0, len(one.needed_by) - NAMES)
    return str(TEXTS[audience.language].needed(names=names, more=more))


def _guess(link: Link, proof: Proof, audience: Audience) -> str:
    words = audience.words(proof.words.text) or ""
    return str(
        TEXTS[audience.language].guess(
            name=audience.render_item_link(link.target),
            said=Markdown(quoted(words[proof.words.start : proof.words.end])),
            command=f"/ecos confirm {audience.render_short_name(link.target)} as depends-on",
        )
    )


def _based_on(one: DependencyFindings, audience: Audience) -> str:
    if not one.based_on:
        return ""
    command = f"/ecos link {audience.render_short_name(one.based_on[0])} as depends-on"
    return str(
        TEXTS[audience.language].based_on(
            name=audience.render_item_link(one.based_on[0]), command=command
        )
    )


def _left_open(issue: IssueId, why: Closer, pull: IssueId, audience: Audience) -> str:
    home = audience.state.repositories[issue.repo].snapshot
    return str(
        TEXTS[audience.language].left_open(
            name=audience.render_item_link(issue),
            why=why.value,
            words=f"Closes {'' if issue.repo == pull.repo else home.name}#{issue.number}",
        )
    )


def _unread(note: UnresolvedDependency, pull: IssueId, audience: Audience) -> str:
    statement = audience.state.statements.get(note.origin) if note.origin.comment else None
    return str(
        TEXTS[audience.language].unread_row(
            name=audience.render_item_link(note.origin.item) if note.origin.item != pull else "",
            line=note.line if note.cause is not UnresolvedCause.LOST else 0,
            login=statement.provenance.login if statement else "",
            why=Markdown(_reason(note, audience)),
        )
    )


def _reason(note: UnresolvedDependency, audience: Audience) -> str:
    plain = note.words.strip("`")
    meant = note.meant or suggest_reference(note.words, audience) or ""
    return str(
        TEXTS[audience.language].unread(
            said=Markdown(quoted(plain)), meant=meant, cause=note.cause.value, code=meant == plain
        )
    )


def _annotation(note: UnresolvedDependency, audience: Audience) -> Annotation:
    """The annotation for ``note``. GitHub shows it as plain text."""
    title = TEXTS[audience.language].unread_title(line=note.line)
    return Annotation(DESCRIPTION, note.line, str(title), _reason(note, audience).replace("`", '"'))


def _buttons(found: Sequence[DependencyFindings], say: Macros) -> Iterator[Button]:
    yield Button(AGAIN, str(say.button_again()), str(say.about_again()))
    if not all(one.can_merge for one in found):
        yield Button(WAIVE, str(say.button_waive()), str(say.about_waive()))
    if any(one.relies_on_waiver for one in found):
        yield Button(UNWAIVE, str(say.button_unwaive()), str(say.about_unwaive()))
