"""Renders what a prompt says of an issue's context: its requests, reviews, checks, plan and blockers."""

from collections.abc import Iterator, Sequence
from functools import partial

from bot.runner.prompts.noise import NoiseFilter, remove_footers
from bot.runner.prompts.quotes import (
    describe_entry,
    format_entry_heading,
    quote_issue,
    quote_texts,
    render_entry,
    render_section,
)
from bot.runner_api.agent_tools import (
    BlockerEntry,
    ContextEntry,
    ContextReport,
    EarlierWorkEntry,
    PullEntry,
    QuestionEntry,
)
from bot.runner_api.pull_rows import FailedCheck, ReviewRow, format_comment_location

_NEW_COMMENTS_SECTION = """\
## New comments

Maintainers wrote these, in this order, and no work has answered them yet.
Act on each: it counts before the issue's text.
If one is a question, needs no change, or is about other work of the plan, say so in your summary.
"""
_JOINED_BLOCKERS_NOTE = """\
An issue that is part of a pull request is finished, and waits only for the merge. Build on its work.
"""
_QUESTION_KINDS = ("question", "not-planned")
_EARLIER_WORK_LABELS = {"summary": "Summary of", "note": "Note on", "repair": "Summary of a repair of"}


def render_vouched_context(context: ContextReport, *, with_questions: bool = False) -> Iterator[str]:
    """Yield the issue, its plan and what maintainers have said, without the words of the agents that worked on it.

    ``with_questions`` puts the author's question before each answer.
    """
    noise = NoiseFilter()
    yield "## The issue\n"
    yield from quote_issue(context, noise)
    requests = [*context.get("reviews", ()), *context.get("rejections", ())]
    yield from render_section(
        "Changes that maintainers have requested",
        [request for request in requests if request.get("origin") == "maintainer" and not request.get("is_settled")],
        _render_review,
    )
    answers = _list_answers(context.get("questions", ()), with_questions=with_questions)
    yield from render_section("Maintainers' answers to the author", answers, render_entry)
    entries_by_heading: dict[str, Sequence[ContextEntry]] = {
        "Maintainers' comments, the newest first": context.get("comments", ()),
        "Maintainers' comments on the plan, the newest first": context.get("plan_comments", ()),
    }
    for heading, entries in entries_by_heading.items():
        vouched = [entry for entry in entries if entry.get("origin") == "maintainer"]
        yield from render_section(heading, vouched, render_entry)
    yield from render_section(
        "The plan that it belongs to (other issues do the rest)",
        context.get("plan"),
        partial(_render_issue, noise=noise),
    )


def _list_answers(entries: Sequence[QuestionEntry], *, with_questions: bool) -> list[QuestionEntry]:
    """List the maintainers' answers among ``entries``, in which each answer follows its question."""
    answers: list[QuestionEntry] = []
    question = None
    for entry in entries:
        if entry.get("kind") in _QUESTION_KINDS:
            question = entry
        elif entry.get("origin") == "maintainer":
            answers += (question, entry) if question and with_questions else (entry,)
    return answers


def render_request_sections(context: ContextReport, *, has_feedback: bool) -> Iterator[str]:
    """Yield what is asked for besides the issue's text: new comments, failed checks and reviews."""
    comments = (*context.get("comments", ()), *context.get("plan_comments", ()))
    if new_comments := [entry for entry in comments if entry.get("unanswered")]:
        yield _NEW_COMMENTS_SECTION
        new_comments.reverse()  # Those of one second keep their order too.
        for entry in sorted(new_comments, key=lambda entry: entry.get("at") or ""):
            yield from render_entry(entry)
    yield from render_section("Failed checks", [*enumerate(context.get("failed_checks", ()), 1)], _render_failed_check)
    reviews = context.get("reviews", ())
    yield from render_section("Reviews", [row for row in reviews if not row.get("is_settled")], _render_review)
    yield from render_section(
        "Earlier feedback and replies, the newest first. With no new feedback, the person insists on a change",
        [row for row in reviews if row.get("is_settled") and has_feedback],
        _render_review,
    )


def render_background_sections(context: ContextReport, noise: NoiseFilter) -> Iterator[str]:
    render_issue = partial(_render_issue, noise=noise)
    comments = [entry for entry in context.get("comments", ()) if not entry.get("unanswered")]
    plan_comments = [entry for entry in context.get("plan_comments", ()) if not entry.get("unanswered")]
    yield from render_section(
        "Why earlier pull requests were closed without a merge, the newest first",
        context.get("rejections"),
        _render_review,
    )
    yield from render_section("Questions and answers", context.get("questions"), render_entry)
    yield from render_section("Comments, the newest first", comments, render_entry)
    yield from render_section("Notes of earlier workers, the newest first", context.get("notes"), render_entry)
    yield from render_section(
        "The other issues of this pull request. The repair may concern any of them",
        context.get("joined_issues"),
        render_issue,
    )
    yield from _render_blockers_section(context)
    yield from render_section("The plan that it belongs to (not your task)", context.get("plan"), render_issue)
    yield from render_section(
        "Maintainers' comments on that plan, the newest first. Keep to what they decide",
        plan_comments,
        render_entry,
    )
    yield from render_section("Pull requests", context.get("pull_requests"), partial(_render_pull, noise=noise))
    yield from render_section("Notes of sessions", context.get("session_notes"), render_entry)
    if context.get("left_out"):
        yield f"Some entries were left out. `ecos context '{context['item']}' --size 100000` may show more.\n"


def _render_failed_check(numbered: tuple[int, FailedCheck]) -> Iterator[str]:
    number, check = numbered
    pull = check.get("pull_request")
    # Its name is foreign text, and so is the first line of the quotation.
    yield format_entry_heading(f"Check {number}", check.get("origin"), pull and f"on {pull}")
    step = check.get("step")
    lines = (check.get("name"), step and f"Failed step: {step}", check.get("url"), check.get("details_url"))
    description = "\n".join(filter(None, lines))
    yield from quote_texts(description, check.get("text"), is_cut=check.get("cut"))


def _render_review(review: ReviewRow) -> Iterator[str]:
    place = review.get("issue") or review.get("pull_request")
    yield format_entry_heading(
        review.get("by"),
        review.get("origin"),
        review.get("verdict"),
        review.get("at"),
        place and f"on {place}",
        review.get("unanswered") and "not answered yet",
    )
    location = format_comment_location(review) if review.get("path") else None
    text = remove_footers(review.get("text") or "")
    yield from quote_texts(location, review.get("hunk"), text, is_cut=review.get("cut"))


def _render_blockers_section(context: ContextReport) -> Iterator[str]:
    """Yield each blocker with the summary and notes of its workers, and then the repairs of their pull requests."""
    blockers = context.get("blockers")
    if not blockers:
        return
    earlier_work = context.get("earlier_work", [])
    yield "## What it depends on\n"
    if any("joined_pull_requests" in blocker for blocker in blockers):
        yield _JOINED_BLOCKERS_NOTE
    shown_issues = {issue.get("item") for issue in context.get("joined_issues", ())}
    for blocker in blockers:
        name = blocker.get("item")
        own_work = [entry for entry in earlier_work if entry["on"] == name]
        yield from _render_blocker(blocker, own_work, with_title=name not in shown_issues)
    names = {blocker.get("item") for blocker in blockers}
    for entry in earlier_work:
        if entry["on"] not in names:
            yield from render_earlier_work(entry)


def _render_blocker(
    blocker: BlockerEntry, earlier_work: Sequence[EarlierWorkEntry], *, with_title: bool
) -> Iterator[str]:
    joined_pulls = " and ".join(blocker.get("joined_pull_requests", ()))
    pull = blocker.get("pull_request")
    yield format_entry_heading(
        blocker.get("item"),
        f"part of {joined_pulls}" if joined_pulls else blocker.get("state"),
        blocker.get("by"),
        blocker.get("origin"),
        pull and f"finished by {pull}",
    )
    title = blocker.get("title") if with_title else None
    yield from quote_texts(title, blocker.get("text"), is_cut=blocker.get("cut"))
    for entry in earlier_work:
        yield from render_earlier_work(entry)
    note = blocker.get("last_note")
    if note and not any(entry["kind"] == "note" for entry in earlier_work):
        yield format_entry_heading("Its last note", note.get("by"), note.get("origin"))
        yield from quote_texts(note.get("text"), is_cut=note.get("cut"))


def render_earlier_work(entry: EarlierWorkEntry) -> Iterator[str]:
    label = _EARLIER_WORK_LABELS.get(entry["kind"], entry["kind"])
    yield format_entry_heading(f"{label} {entry['on']}", entry.get("by"), entry.get("origin"))
    yield from quote_texts(entry.get("text"), is_cut=entry.get("cut"))


def _render_pull(pull: PullEntry, noise: NoiseFilter) -> Iterator[str]:
    reasons = ", ".join(pull.get("needs_repair") or ())
    yield describe_entry(pull, reasons and f"needs repair: {reasons}")
    title = None if pull.get("title") in noise.shown_titles else pull.get("title")
    yield from quote_texts(title, pull.get("text"), is_cut=pull.get("cut"))


def _render_issue(issue: ContextEntry, noise: NoiseFilter) -> Iterator[str]:
    yield describe_entry(issue)
    yield from quote_issue(issue, noise)
