"""Builds the data of the form in which a person edits the draft of a split."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from bot.basics.vocabulary import IssueId, Language, RepoId
from bot.crews.split_draft import Passage
from bot.dashboard.drafts.document import render_document
from bot.dashboard.drafts.typed_input import TypedInput, separate_questions
from bot.dashboard.markdown import render_markdown
from bot.features.agents.split.editing import PLAN_TITLE_FIELD, YES, DraftFields, list_editable_issues, read_fields
from bot.features.agents.split.left_out import read_question_row
from bot.features.agents.split_drafts import comment
from bot.features.agents.split_drafts.names import (
    list_destination_repos,
    resolve_repository_name,
    split_repository_field,
)
from bot.features.agents.split_drafts.passages.whole_plan import read_whole_plan
from bot.features.agents.split_drafts.texts import TEXTS, SplitMistake, render_mistake
from bot.orchestrator.say.audience import Audience
from bot.state.visibility import may_show_code
from bot.text.markdown.strip import strip_markdown

MAX_PASSAGE_CHARS = 70_000
"""How much of the plan is shown for one issue, in code points. It is more than an issue can hold."""


@dataclass(frozen=True, slots=True)
class Problem:
    """A reason why a draft is not saved, revised or approved."""

    text: str
    key: str = ""
    """The proposed issue or dependency that has the problem, if one does."""


@dataclass(frozen=True, slots=True)
class ShownPassage:
    lines: str
    """The range of line numbers, such as ``12-30``."""
    text: str


@dataclass(frozen=True, slots=True)
class IssueCard:
    """The fields of one proposed issue, with what the person typed in place of what is saved."""

    key: str
    is_ticked: bool
    title: str
    repository: str
    full_repository: str
    """The owner and name that ``repository`` stands for, or an empty text if that is unknown."""
    script: str
    needs: str
    is_manual: bool
    passage_ranges: str
    body: str
    skills: Sequence[str]
    remarks_html: str
    """What the comment says about the issue, such as why it is not ticked."""
    passages: Sequence[ShownPassage]
    body_html: str
    repositories: Sequence[str]
    """The names in ``repository``. Each gets an issue."""
    source: str
    """The file that ecos copies in place of an agent's work."""
    overwrites: bool
    """Whether that loses local changes of the copy."""
    quote_html: str
    """The remark with the words of the plan that the issue serves."""
    cautions_html: str
    """All other remarks."""
    is_unsaved: bool
    """Whether a field other than the tick has a typed value that the draft lacks."""
    is_changed_meanwhile: bool
    crossed_values: Sequence[str]
    """What somebody else has saved meanwhile in fields that the person has changed too."""


@dataclass(frozen=True, slots=True)
class Question:
    html: str
    answer: str
    words: str = ""
    """The planner's own words, unless a person has rewritten the question."""
    about: str = ""
    """The words of the plan that it asks about."""


@dataclass(frozen=True, slots=True)
class PlanTitle:
    """The title that an approval gives the plan. If it is empty, the plan keeps its own."""

    text: str
    is_unsaved: bool
    crossed_value: str
    """What somebody else has saved meanwhile, if the person has typed another title."""


@dataclass(frozen=True, slots=True)
class Editor:
    """The contents of the form."""

    plan_title: PlanTitle | None
    cards: Sequence[IssueCard]
    repositories: Sequence[str]
    """The repositories in which an issue can be filed."""
    without_passages: Sequence[str]
    """Those of ``repositories`` into which nothing of the plan may be copied."""
    plan_lines: Sequence[str]
    """The plan's whole text, in which passages are counted."""
    dependencies: Sequence[comment.WrittenDependency]
    questions: Sequence[Question]
    wish: str
    ending_html: str
    """The closing sections of the draft, without the questions."""
    has_planner: bool
    is_from_outline: bool
    unplaced: Sequence[tuple[str, str]]
    """The name and typed value of each field or question that the draft no longer has."""


def build_editor(
    text: str, plan: IssueId, readers: Audience, typed: TypedInput, *, has_planner: bool, is_from_outline: bool
) -> Editor:
    """Return the form for the draft ``text``. ``readers`` sees what both the viewer and the plan's readers see."""
    saved = read_fields(text)
    fields = {**saved, **typed.changes}
    questions, ending = separate_questions(text)
    all_typed = {**typed.changes, **typed.answers}
    destinations = {_get_full_name(repo, readers): repo for repo in list_destination_repos(plan, readers)}
    plan_lines = read_whole_plan(plan, readers).lines
    return Editor(
        plan_title=_build_plan_title(saved, typed),
        plan_lines=plan_lines,
        without_passages=sorted(
            name for name, repo in destinations.items() if not may_show_code(readers.state, plan.repo, repo)
        ),
        repositories=sorted(destinations, key=str.casefold),
        cards=[*_build_cards(text, plan_lines, readers, typed)],
        dependencies=[
            comment.WrittenDependency(row.key, row.items, fields[f"{row.key}.ticked"] == YES)
            for row in comment.parse_dependencies(text)
        ],
        questions=[_build_question(row, typed.answers.get(row, ""), readers) for row in questions],
        wish=typed.wish,
        ending_html=render_markdown(ending, readers.pages),
        has_planner=has_planner,
        is_from_outline=is_from_outline,
        unplaced=[(name, value) for name, value in all_typed.items() if name not in saved and name not in questions],
    )


def _build_plan_title(saved: DraftFields, typed: TypedInput) -> PlanTitle | None:
    if PLAN_TITLE_FIELD not in saved:
        return None
    saved_title = saved[PLAN_TITLE_FIELD]
    title = typed.changes.get(PLAN_TITLE_FIELD, saved_title)
    is_crossed = saved_title not in (title, typed.shown.get(PLAN_TITLE_FIELD))
    return PlanTitle(text=title, is_unsaved=title != saved_title, crossed_value=saved_title if is_crossed else "")


def _build_question(row: str, answer: str, readers: Audience) -> Question:
    about, words = read_question_row(row)
    return Question(html=render_markdown(row, readers.pages), answer=answer, words=words, about=about)


def _build_cards(text: str, plan_lines: Sequence[str], readers: Audience, typed: TypedInput) -> Iterator[IssueCard]:
    saved = read_fields(text)
    fields = {**saved, **typed.changes}
    changed_meanwhile = [
        name
        for name, value in saved.items()
        if typed.shown and value not in (typed.shown.get(name), typed.changes.get(name))
    ]
    notes = comment.extract_issue_notes(text)
    issues = list_editable_issues(comment.parse_split_draft(text))
    issues.sort(key=lambda issue: int(issue.key.removeprefix("N")))
    for issue in issues:
        key = issue.key
        chosen_repo = resolve_repository_name(fields[f"{key}.repository"], readers)
        changed_names = [name for name in changed_meanwhile if name.startswith(f"{key}.")]
        typed_names = [name for name in typed.changes if name.startswith(f"{key}.") and name != f"{key}.ticked"]
        quote, cautions = _separate_quote(notes.get(key, ""))
        yield IssueCard(
            key=key,
            is_ticked=fields[f"{key}.ticked"] == YES,
            title=fields[f"{key}.title"],
            repository=fields[f"{key}.repository"],
            full_repository=_get_full_name(chosen_repo, readers) if chosen_repo else "",
            script=fields[f"{key}.script"],
            needs=fields[f"{key}.needs"],
            is_manual=fields[f"{key}.manual"] == YES,
            passage_ranges=fields[f"{key}.passages"],
            body=fields[f"{key}.body"],
            skills=issue.skills,
            remarks_html=render_markdown(notes.get(key, ""), readers.pages),
            passages=[*_read_passages(issue.passages, plan_lines)],
            body_html=render_document(fields[f"{key}.body"]),
            repositories=split_repository_field(fields[f"{key}.repository"]),
            source=issue.copy,
            overwrites=bool(issue.overwrite),
            quote_html=render_markdown(quote, readers.pages),
            cautions_html=render_markdown(cautions, readers.pages),
            is_unsaved=any(fields[name] != saved[name] for name in typed_names if name in saved),
            is_changed_meanwhile=bool(changed_names),
            crossed_values=[saved[name] for name in changed_names if name in typed.changes],
        )


def _separate_quote(notes: str) -> tuple[str, str]:
    """Return the remark on an issue that quotes the plan, and its other remarks."""
    first, _, others = notes.strip().partition("\n\n")
    labels = tuple(TEXTS[language].serves(words="") for language in Language)
    return (first, others) if first.startswith(labels) else ("", notes)


def _get_full_name(repo: RepoId, readers: Audience) -> str:
    return str(readers.state.repositories[repo].snapshot.name)


def describe_mistakes(mistakes: Sequence[SplitMistake], readers: Audience) -> Iterator[Problem]:
    """Yield each mistake in the words of the reply that would refuse an approval."""
    for mistake in mistakes:
        sentence = render_mistake(mistake, readers)
        words = " ".join(strip_markdown(sentence).split())
        yield Problem(words.removeprefix(mistake.key).lstrip(",: "), mistake.key)


def _read_passages(passages: Sequence[Passage], plan_lines: Sequence[str]) -> Iterator[ShownPassage]:
    room = MAX_PASSAGE_CHARS
    for passage in passages:
        text = "\n".join(plan_lines[max(passage.first - 1, 0) : passage.last])
        if len(text) > room:
            yield ShownPassage(str(passage), f"{text[:room]}…")
            return
        yield ShownPassage(str(passage), text)
        room -= len(text)
