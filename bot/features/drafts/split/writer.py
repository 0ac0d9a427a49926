"""Makes the text of a proposal: from a crew's answer, or else with one issue for each open line."""

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from bot.crews.brief import Brief
from bot.crews.findings import counts
from bot.crews.matching import alike
from bot.crews.port import Finished
from bot.crews.proposal import MOST_ISSUES, LeftOut, Proposal, Verdict
from bot.features.drafts.proposal_check import flaw_of, misfit
from bot.features.drafts.split import comment
from bot.features.drafts.split.left_out import show_words, write_left_out
from bot.features.drafts.split.lookups import open_lines
from bot.features.drafts.split.plan_header import find_awaited_plans, has_ended
from bot.features.drafts.split.texts import TEXTS
from bot.features.drafts.split.verify import (
    Checked,
    Flaw,
    Problem,
    Verified,
    drop_issue,
    repository_named,
    verify,
)
from bot.features.drafts.split.wish import list_unticked
from bot.features.drafts.split.without_model.by_lines import LineSplitter
from bot.features.drafts.split.wording import find_addresses, find_outside_addresses
from bot.features.drafts.texts import TEXTS as DRAFT_TEXTS
from bot.orchestrator.say import mermaid
from bot.orchestrator.say.audience import Audience
from bot.record.draft import CrewFault, DraftEngine
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.text.markdown.blocks import line_at
from bot.text.templates import Markdown
from bot.vocabulary import FactId, IssueId, RepoId
from bot.work.listing import read_listing

AROUND = "." * 2_000
"""Stands for the rest of the comment."""


@dataclass(frozen=True, slots=True)
class Made:
    """``text`` is ``None`` if there is nothing to propose. ``cites``: the items that it names; number 0 for a
    repository. ``signature``: the paragraphs on the model that answered, also if there is no text.
    """

    text: str | None
    engine: DraftEngine
    fault: CrewFault | None
    cites: tuple[IssueId, ...] = ()
    signature: str = ""


def made(
    brief: Brief,
    finished: Finished,
    verified: Verified | None,
    audience: Audience,
    gaps: Sequence[Markdown],
) -> Made:
    """``verified``: the crew's proposal, if it made one. ``gaps``: what it could not see, or got wrong."""
    writer = _Writer(brief, audience)
    fault = finished.fault
    say = TEXTS[audience.language]
    if verified is not None:
        read = finished.proposal.lines_read if finished.proposal else None
        remarks = [say.by_model(model=finished.model)]
        remarks += [say.in_part(count=read)] if read else []
        remarks += gaps
        remarks += [say.revised(), say.how_to_wish()] if brief.wish else [say.how_to_wish()]
        signature = "\n\n".join(remarks)
        found = replace(writer.of_model(verified, signature), signature=signature)
        if found.text is not None or not (verified.problems or verified.issues or read):
            return replace(found, engine=DraftEngine.CREW)
        if not brief.theory and all(one.flaw is Flaw.DUPLICATE for one in verified.problems):
            return replace(found, engine=DraftEngine.CREW)
        fault = CrewFault.TOO_LONG if read and not verified.problems else CrewFault.UNANSWERED
    if brief.wish:  # only a model can meet it
        return Made(None, DraftEngine.TEMPLATE, fault)
    why = fault and DRAFT_TEXTS[audience.language].why_failed(fault=fault.value)
    return replace(writer.of_lines(say.by_lines(why=why or "")), fault=fault)


class _Writer:
    def __init__(self, brief: Brief, audience: Audience) -> None:
        self._brief = brief
        self._audience = audience
        self._say = TEXTS[audience.language]
        entries = PLAN_ENTRIES.of(audience.state).get(brief.target)
        self._source = (audience.words(entries.text) if entries else None) or ""
        starts = defaultdict[str, list[int]](list)
        for line in open_lines(brief.target, audience):
            starts[line.words].append(line.start)
        self._words = {one.id: one.words for one in brief.theory}
        self._starts = {one.id: its.pop(0) for one in brief.theory if (its := starts[one.words])}

    def of_model(self, verified: Verified, signature: str) -> Made:
        """An issue that comes after a line for a person is not ticked, nor are those that need it."""
        awaited = self._find_awaited_steps(verified)
        remarks = [
            self._say.after_person(key=key, words=show_words(words))
            for key, words in awaited.items()
        ]
        held = [*awaited]
        for checked in verified.issues:
            if checked.issue.key not in held and any(key in held for key in checked.after):
                held.append(checked.issue.key)
        if waiting := held[len(awaited) :]:
            remarks.append(self._say.waits_for_unticked(names=", ".join(waiting)))
        return self.text(verified, "\n\n".join((signature, *remarks)), {}, held)

    def _find_awaited_steps(self, verified: Verified) -> dict[str, str]:
        """Find the keys of the issues whose lines come after a line for a person, each with that line's words."""
        for_person = {entry.line for entry in verified.left_out if entry.verdict is Verdict.PERSON}
        steps = [line for line in self._starts if line in for_person]
        if not steps:
            return {}
        groups = {
            issue.key: tuple(self._starts[line] for line in issue.lines if line in self._starts)
            for issue in (checked.issue for checked in verified.issues)
        }
        splitter = LineSplitter(self._brief.target, self._source, {}, self._audience)
        awaited: dict[str, str] = {}
        for step in steps:
            later = splitter.list_groups_after(self._starts[step], [*groups.values()])
            awaited |= {key: self._words[step] for key, group in groups.items() if group in later}
        return awaited

    def of_lines(self, signature: Markdown) -> Made:
        """A line whose words are like those of linked work comes last, and is not ticked."""
        similar = self._similar()
        lines = {start: line for line, start in self._starts.items()}
        split = LineSplitter(self._brief.target, self._source, lines, self._audience).split(similar)
        issues = split.issues
        signature = Markdown("\n\n").join((signature, *split.remarks))
        brief = replace(self._brief, text=self._source)
        verified = verify(Proposal(issues, ()), brief, self._audience, by_model=False)
        doubts = {one.key: similar[one.lines[0]] for one in issues if one.lines[0] in similar}
        return self.text(verified, signature, doubts, split.held)

    def _similar(self) -> dict[FactId, IssueId]:
        """Work that is already some line's is not compared."""
        taken = {
            one
            for entry in self._audience.work.list_entries(self._brief.target)
            for one in entry.items
        }
        work = tuple(one for one in self._brief.work if counts(one) and one.item not in taken)
        items = {one.id: one.item for one in work}
        return {line: items[one] for line, one in alike(replace(self._brief, work=work))}

    def _with_requirements(self, one: Checked) -> Checked:
        """It also waits for what its lines require."""
        audience = self._audience
        lines = (*one.issue.lines, *one.skipped_lines)
        starts = {*map(self._starts.get, lines)}
        listed = read_listing(self._brief.target, audience.work, as_master=True).entries
        entries = (entry for entry in listed if entry.start in starts)
        more = sorted({item for entry in entries for item in entry.requires} - {*one.waits_for})
        issue = replace(
            one.issue, needs=(*one.issue.needs, *map(str, map(audience.render_short_name, more)))
        )
        return replace(one, issue=issue, waits_for=(*one.waits_for, *more))

    def text(
        self,
        verified: Verified,
        signature: str,
        doubts: Mapping[str, IssueId],
        held: Collection[str] = (),
    ) -> Made:
        """``doubts``: for the key of an issue, existing work that may be the same. ``held``: other keys not to tick."""
        issues = [*map(self._with_requirements, verified.issues)]
        problems = [*verified.problems]
        for one in tuple(issues):
            written = self._written(one)
            shown = f"{comment.row(written, ticked=True)}\n\n{self._block(one, {})}"
            if flaw_of(shown) is not None:  # it would make each edit of the proposal invalid
                issues = drop_issue(one.issue.key, issues, self._audience)
                problems.append(Problem(one.issue.key, Flaw.MARKUP))
        if holds := [*self._list_holds_of_plan()]:
            held = [checked.issue.key for checked in issues]
        has_verdicts = any(entry.why for entry in verified.left_out)
        while issues or has_verdicts:
            parts = (
                f"## {self._say.title()}\n\n{signature}",
                *self._point_out_addresses(issues),
                *holds,
                *(self._issues(issues, doubts, held) if issues else [self._say.no_issue()]),
                *self._left_out(issues, verified, problems),
            )
            if misfit(text := "\n\n".join(parts), AROUND) is None:
                homes = (*(one.repo for one in issues), *self._find_homes_of_files(verified))
                repos = (IssueId(repo, 0) for repo in homes)
                named = (*doubts.values(), *(one.item for one in problems if one.item))
                waits = (item for one in issues for item in one.waits_for)
                return Made(
                    text, DraftEngine.TEMPLATE, None, tuple(sorted({*repos, *named, *waits}))
                )
            if not issues:
                break
            problems.append(Problem(issues.pop().issue.key, Flaw.TOO_MANY))
        return Made(None, DraftEngine.TEMPLATE, None)

    def _point_out_addresses(self, issues: Sequence[Checked]) -> Iterator[str]:
        """Yield a remark for each issue whose code has addresses of other machines that the plan lacks."""
        known = find_addresses(f"{self._brief.text}\n{self._source}")
        for issue in (checked.issue for checked in issues):
            if addresses := find_outside_addresses(f"{issue.title}\n{issue.body}") - known:
                shown = Markdown(", ").join(map(show_words, sorted(addresses)))
                yield self._say.outside_addresses(key=issue.key, addresses=shown)

    def _list_holds_of_plan(self) -> Iterator[str]:
        """Yield the reasons why no work of the plan should start."""
        source = self._source or self._brief.text
        if has_ended(source):
            yield self._say.ended_plan()
        if names := find_awaited_plans(source):
            yield self._say.awaited_plans(names=Markdown(", ").join(map(show_words, names)))

    def _find_homes_of_files(self, verified: Verified) -> Iterator[RepoId]:
        """Yield the repositories of the files that show lines to be done."""
        for entry in verified.left_out:
            for file in entry.files:
                if repo := repository_named(file.rpartition(":")[0], self._audience):
                    yield repo

    def _issues(
        self, issues: Sequence[Checked], doubts: Mapping[str, IssueId], held: Collection[str]
    ) -> Iterator[str]:
        audience = self._audience
        written = [*map(self._written, issues)]
        unwanted = list_unticked(self._brief.wish)
        unticked = {
            *doubts,
            *held,
            *(issue.key for issue in written if unwanted.get(issue.key) == issue.title),
        }
        yield "\n".join(comment.row(one, ticked=one.key not in unticked) for one in written)
        labels = {one.key: f"{one.key} {one.repository}: {one.title}" for one in written}
        for item in (item for one in issues for item in one.waits_for):
            name = str(audience.render_short_name(item))
            labels[name] = f"{name} {audience.get_title_text(item) or ''}"
        yield mermaid.render_label_flowchart(
            labels, [(need, one.key) for one in written for need in one.needs]
        )
        yield f"<sub>{self._say.graph_caption()}</sub>"
        yield comment.how_to_edit(self._say, audience.language)
        yield from (self._block(one, doubts) for one in issues)

    def _block(self, one: Checked, doubts: Mapping[str, IssueId]) -> str:
        remarks = [self._say.serves(words=show_words(one.issue.quote))] if one.issue.quote else []
        if (item := doubts.get(one.issue.key)) is not None:
            remarks.append(self._say.may_exist(name=self._audience.render_item_link(item)))
        return comment.block(self._written(one), remarks, self._audience.language)

    def _written(self, one: Checked) -> comment.Written:
        issue = one.issue
        starts = (self._starts[line] for line in issue.lines if line in self._starts)
        lines = tuple(str(line_at(self._source, start) + 1) for start in starts)
        return comment.Written(
            issue.key, issue.title, issue.repository, issue.skills, issue.needs, lines, issue.body
        )

    def _left_out(
        self, issues: Sequence[Checked], verified: Verified, problems: Sequence[Problem]
    ) -> Iterator[str]:
        covered = {line for one in issues for line in one.issue.lines}
        lines = [line for line in self._words if line not in covered]
        listed = {entry.line for entry in verified.left_out}
        entries = (*verified.left_out, *(LeftOut(line, "") for line in lines if line not in listed))
        yield from write_left_out(entries, problems, self._brief, self._audience)
        if lines and len(issues) == MOST_ISSUES:
            yield self._say.split_again(most=MOST_ISSUES)
