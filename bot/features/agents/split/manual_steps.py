"""Completes a model's draft, so that each step for a person is an issue with its place in the order. Pure.

The planner may propose such a step itself. But it may also leave the step out, or take a line that the plan
marks as manual for an agent's work.
"""

from collections.abc import Iterable, Iterator, Sequence
from copy import replace
from itertools import count

from bot.basics.vocabulary import FactId
from bot.crews.brief import Brief
from bot.crews.split_draft import MAX_PROPOSED_ISSUES, LeftOut, LeftOutKind, ProposedIssue, SplitDraft
from bot.features.agents.split.left_out import render_as_code
from bot.features.agents.split.open_lines import map_open_lines_to_starts
from bot.features.agents.split.verify import MAX_NEEDS_PER_ISSUE
from bot.features.agents.split.without_model.line_sequence import LineGroup
from bot.features.agents.split.without_model.plan_lines import PlanLines
from bot.features.agents.split.without_model.titles import render_title
from bot.features.agents.split_drafts.texts import TEXTS
from bot.features.agents.split_drafts.wording import normalize_to_words
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.text.plan.details import SourceExcerpt
from bot.work.graph import find_reachable


def add_manual_steps(split_draft: SplitDraft, brief: Brief, audience: Audience) -> SplitDraft:
    """Return the unverified ``split_draft`` with an issue for each manual step, and with what waits for what."""
    return _StepAdder(split_draft, brief, audience).complete_draft()


class _StepAdder:
    """Adds the manual steps to one draft."""

    def __init__(self, split_draft: SplitDraft, brief: Brief, audience: Audience) -> None:
        self._proposal = split_draft
        self._brief = brief
        self._audience = audience
        entries = PLAN_ENTRIES.of(audience.state).get(brief.target)
        self._source = (audience.words(entries.text) if entries else None) or brief.text
        self._start_by_line = map_open_lines_to_starts(brief, audience)
        self._plan_lines = PlanLines(brief.target, self._source, audience)
        self._marked_lines = self._list_marked_lines()
        self._issues = [*map(self._keep_plans_mark, split_draft.issues[:MAX_PROPOSED_ISSUES])]

    def complete_draft(self) -> SplitDraft:
        """Return the draft with all its manual steps as issues, and without them among what is left out."""
        entries = self._list_left_out_steps()
        used_keys = {issue.key for issue in self._proposal.issues}
        free_keys = (key for number in count(1) if (key := f"N{number}") not in used_keys)
        steps = [self._make_step(next(free_keys), entry) for entry in entries[:MAX_PROPOSED_ISSUES]]
        self._issues += steps
        for step in [issue for issue in self._issues if issue.is_manual]:
            self._link_step(step, is_placed_by_planner=step not in steps)
        for step in steps:
            self._move_before_followers(step.key)
        step_lines = {line for issue in self._issues if issue.is_manual for line in issue.lines}
        left_out = tuple(
            entry
            for entry in self._proposal.left_out
            if entry.verdict is not LeftOutKind.PERSON and self._find_line(entry) not in step_lines
        )
        issues = (*self._issues, *self._proposal.issues[MAX_PROPOSED_ISSUES:])
        return replace(self._proposal, issues=issues, left_out=left_out)

    def _list_marked_lines(self) -> list[FactId]:
        """List the open lines that are marked as manual: by the draft that feedback revises, or else by the plan."""
        earlier = self._brief.wish.earlier if self._brief.wish else None
        earlier_issues = earlier.issues if earlier else ()
        earlier_marks = {line: issue.is_manual for issue in earlier_issues for line in issue.lines}
        return [
            line
            for line, start in self._start_by_line.items()
            if earlier_marks.get(line, self._plan_lines.is_manual(start))
        ]

    def _keep_plans_mark(self, issue: ProposedIssue) -> ProposedIssue:
        """Return ``issue`` as a manual step if all its lines are marked. Otherwise it loses the marked ones."""
        other_lines = tuple(line for line in issue.lines if line not in self._marked_lines)
        if issue.is_manual or other_lines == issue.lines:
            return issue
        return replace(issue, lines=other_lines) if other_lines else replace(issue, is_manual=True)

    def _find_line(self, entry: LeftOut) -> FactId | None:
        """Find the open line that ``entry`` names by its id or its words."""
        words = normalize_to_words(entry.line)
        for line in self._brief.theory:
            is_named = entry.line == line.id or words == normalize_to_words(line.words)
            if is_named and line.id in self._start_by_line:
                return line.id
        return None

    def _list_left_out_steps(self) -> list[LeftOut]:
        """List the manual steps that have no issue yet: by the planner's word, or by the plan's mark."""
        entries = {self._find_line(entry) or entry.line or entry.why: entry for entry in self._proposal.left_out}
        steps = {name: entry for name, entry in entries.items() if entry.verdict is LeftOutKind.PERSON}
        lines_read = {line.id for line in self._brief.theory[: self._proposal.lines_read]}
        for line in self._marked_lines:
            entry = entries.get(line)
            # To a planner a manual step may be "no work". After feedback, that choice may be the person's own.
            is_overlooked = entry is None or (entry.verdict is LeftOutKind.OTHER and self._brief.wish is None)
            is_held_back = self._plan_lines.is_held_back(self._start_by_line[line])
            if is_overlooked and line in lines_read and not is_held_back:
                steps[line] = LeftOut(line, "", LeftOutKind.PERSON)
        covered = {line for issue in self._issues if issue.is_manual for line in issue.lines}
        return [entry for name, entry in steps.items() if name not in covered]

    def _make_step(self, key: str, entry: LeftOut) -> ProposedIssue:
        """Make the issue for a step that was left out: from its line, or else from the planner's words."""
        if line := self._find_line(entry):
            return self._plan_lines.make_manual_step(key, line, self._start_by_line[line])
        quote = entry.line if self._find_words(entry.line) is not None else ""
        title = " ".join((quote or entry.why).split())
        return ProposedIssue(
            key=key,
            repository=str(self._audience.render_repo_name(self._brief.target.repo)),
            title=render_title(SourceExcerpt(title, 0, 0), None, ""),
            body=TEXTS[self._audience.language].step_reason(why=render_as_code(entry.why)),
            skills=(),
            needs=(),
            quote=quote,
            lines=(),
            is_manual=True,
        )

    def _link_step(self, step: ProposedIssue, *, is_placed_by_planner: bool) -> None:
        """Make ``step`` wait for what the plan's order puts before it, and what follows it wait for ``step``.

        If neither that order nor the planner places the step, its position in the plan's text does.
        """
        others = [issue for issue in self._issues if issue.key != step.key]
        groups = [self._get_group(issue) for issue in self._issues]
        sequence = self._plan_lines.build_sequence([group for group in dict.fromkeys(groups) if group])
        earlier: list[ProposedIssue] = []
        later: list[ProposedIssue] = []
        if group := self._get_group(step):
            groups_before = {group, *find_reachable(group, sequence.list_groups_before)}
            groups_after = sequence.list_groups_waiting_for([group])
            earlier = [issue for issue in others if self._get_group(issue) in groups_before]
            later = [issue for issue in others if self._get_group(issue) in groups_after]
            for item in sequence.list_items_before(group):
                self._add_need(step.key, str(self._audience.render_short_name(item)))
        if not (earlier or later or is_placed_by_planner):
            earlier, later = self._divide_by_position(step, others)
        # The nearest come first, since they mostly make the other links needless.
        for issue in reversed(earlier):
            self._add_need(step.key, issue.key)
        for issue in later:
            self._add_need(issue.key, step.key)

    def _get_group(self, issue: ProposedIssue) -> LineGroup:
        starts = self._start_by_line
        return tuple(starts[line] for line in issue.lines if line in starts)

    def _divide_by_position(
        self, step: ProposedIssue, others: Sequence[ProposedIssue]
    ) -> tuple[list[ProposedIssue], list[ProposedIssue]]:
        """Return those of ``others`` that the plan's text has before ``step``, and those that it has after it."""
        earlier: list[ProposedIssue] = []
        later: list[ProposedIssue] = []
        if (step_position := self._find_position(step)) is not None:
            for issue in others:
                if (position := self._find_position(issue)) is not None:
                    (later if position > step_position else earlier).append(issue)
        return earlier, later

    def _find_position(self, issue: ProposedIssue) -> int | None:
        """Find where the plan asks for ``issue``, as an offset into the plan's normalized words."""
        if group := self._get_group(issue):
            return len(normalize_to_words(self._source[: min(group)]))
        return self._find_words(issue.quote)

    def _find_words(self, quote: str) -> int | None:
        words = normalize_to_words(quote)
        position = f" {normalize_to_words(self._source)} ".find(f" {words} ")
        return position if words and position >= 0 else None

    def _add_need(self, key: str, need: str) -> None:
        """Make the issue ``key`` wait for ``need``, unless it does already or that would close a cycle."""
        if need in self._find_all_needs(key) or key in self._find_all_needs(need):
            return
        self._issues = [
            replace(issue, needs=(*issue.needs, need))
            if issue.key == key and len(issue.needs) < MAX_NEEDS_PER_ISSUE
            else issue
            for issue in self._issues
        ]

    def _find_all_needs(self, key: str) -> Iterable[str]:
        """Find all that the issue ``key`` waits for, directly or through other proposed issues."""

        def list_needs(name: str) -> Iterator[str]:
            return (need for issue in self._issues if issue.key == name for need in issue.needs)

        return find_reachable(key, list_needs)

    def _move_before_followers(self, key: str) -> None:
        """Put the step ``key`` before the first issue that waits for it."""
        step = next(issue for issue in self._issues if issue.key == key)
        for position, issue in enumerate(self._issues[: self._issues.index(step)]):
            if key in self._find_all_needs(issue.key):
                self._issues.remove(step)
                self._issues.insert(position, step)
                return
