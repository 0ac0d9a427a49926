"""Renders the text of a split proposal: from a crew's answer, or else with one issue for each open line."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from bot.crews.brief import Brief
from bot.crews.findings import counts_as_work
from bot.crews.matching import match_by_similar_words
from bot.crews.port import Finished
from bot.crews.proposal import MAX_PROPOSED_ISSUES, LeftOut, Proposal
from bot.features.drafts.proposal_check import find_placement_flaw, find_text_flaw
from bot.features.drafts.texts import TEXTS as DRAFT_TEXTS
from bot.features.split import comment
from bot.features.split.left_out import render_as_code, render_left_out_sections
from bot.features.split.lookups import map_open_lines_to_starts
from bot.features.split.plan_header import find_awaited_plans, has_plan_ended
from bot.features.split.texts import TEXTS
from bot.features.split.verify import (
    CheckedIssue,
    ProposalFlaw,
    ProposalProblem,
    VerifiedProposal,
    drop_issue,
    resolve_repository_name,
    verify_proposal,
)
from bot.features.split.wish import get_unticked_titles
from bot.features.split.without_model.line_splitter import LineSplitter
from bot.features.split.wording import find_external_urls, find_urls
from bot.orchestrator.say import mermaid
from bot.orchestrator.say.audience import Audience
from bot.record.draft import CrewFault, DraftAuthorKind
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.text.markdown.blocks import find_line_number
from bot.text.plan.steps import has_manual_mark
from bot.text.templates import Markdown
from bot.vocabulary import FactId, IssueId, RepoId
from bot.work.listing import build_plan_entry_listing

COMMENT_PADDING = "." * 2_000
"""Filler that stands in for the rest of the comment when ecos checks whether a proposal fits."""


@dataclass(frozen=True, slots=True)
class RenderedProposal:
    """The text of a split proposal, with how it was made and what it refers to."""

    text: str | None
    """The Markdown of the proposal, or ``None`` if there is nothing to propose."""
    engine: DraftAuthorKind
    fault: CrewFault | None
    cites: tuple[IssueId, ...] = ()
    """The items that the text names. The number 0 stands for a repository."""
    signature: str = ""
    """The paragraphs about the model that answered. They are set even if there is no text."""


def render_proposal(
    brief: Brief,
    finished: Finished,
    verified: VerifiedProposal | None,
    audience: Audience,
    gaps: Sequence[Markdown],
) -> RenderedProposal:
    """Render the proposal of a split from the crew's answer, or else from the plan's open lines.

    ``verified`` is the crew's proposal, if it made one. ``gaps`` are paragraphs on what the crew could not
    see or got wrong.
    """
    writer = _ProposalRenderer(brief, audience)
    fault = finished.fault
    say = TEXTS[audience.language]
    if verified is not None:
        lines_read = finished.proposal.lines_read if finished.proposal else None
        remarks = [say.by_model(model=finished.model)]
        remarks += [say.in_part(count=lines_read)] if lines_read else []
        remarks += gaps
        remarks += [say.revised(), say.how_to_wish()] if brief.wish else [say.how_to_wish()]
        signature = "\n\n".join(remarks)
        rendered = replace(writer.render(verified, signature, {}), signature=signature)
        if rendered.text is not None or not (verified.problems or verified.issues or lines_read):
            return replace(rendered, engine=DraftAuthorKind.CREW)
        if not brief.theory and all(
            problem.flaw is ProposalFlaw.DUPLICATE for problem in verified.problems
        ):
            return replace(rendered, engine=DraftAuthorKind.CREW)
        fault = CrewFault.TOO_LONG if lines_read and not verified.problems else CrewFault.UNANSWERED
    if brief.wish:  # only a model can meet it
        return RenderedProposal(None, DraftAuthorKind.TEMPLATE, fault)
    failure_reason = fault and DRAFT_TEXTS[audience.language].why_failed(fault=fault.value)
    has_details = fault not in (None, CrewFault.ABSENT)
    signature = say.by_lines(why=failure_reason or "", has_details=has_details)
    return replace(writer.render_from_lines(signature), fault=fault)


class _ProposalRenderer:
    """Renders the Markdown of the split proposal for one plan."""

    def __init__(self, brief: Brief, audience: Audience) -> None:
        self._brief = brief
        self._audience = audience
        self._say = TEXTS[audience.language]
        entries = PLAN_ENTRIES.of(audience.state).get(brief.target)
        self._source = (audience.words(entries.text) if entries else None) or ""
        self._words_by_line = {fact.id: fact.words for fact in brief.theory}
        self._start_by_line = map_open_lines_to_starts(brief, audience)
        """The offset of each open line in the plan's description."""

    def render_from_lines(self, signature: Markdown) -> RenderedProposal:
        """Render a proposal without a model, with issues that are made from the plan's open lines.

        A line whose words resemble those of linked work comes last, and is left unticked.
        """
        similar = self._find_similar_work()
        lines = {start: line for line, start in self._start_by_line.items()}
        split = LineSplitter(self._brief.target, self._source, lines, self._audience).split(similar)
        issues = split.issues
        signature = Markdown("\n\n").join((signature, *split.remarks))
        brief = replace(self._brief, text=self._source)
        verified = verify_proposal(Proposal(issues, ()), brief, self._audience, by_model=False)
        possible_duplicates = {
            issue.key: similar[issue.lines[0]] for issue in issues if issue.lines[0] in similar
        }
        return self.render(verified, signature, possible_duplicates, split.held)

    def _find_similar_work(self) -> dict[FactId, IssueId]:
        """Return, for each line that resembles a linked item, that item.

        Items that already belong to some line are not compared.
        """
        assigned_items = {
            item
            for entry in self._audience.work.list_plan_work_entries(self._brief.target)
            for item in entry.items
        }
        work = tuple(
            fact
            for fact in self._brief.work
            if counts_as_work(fact) and fact.item not in assigned_items
        )
        items = {fact.id: fact.item for fact in work}
        return {
            line: items[work_id]
            for line, work_id in match_by_similar_words(replace(self._brief, work=work))
        }

    def _add_line_requirements(self, checked: CheckedIssue) -> CheckedIssue:
        """Return the proposed issue with the items that its plan lines require added to its dependencies."""
        audience = self._audience
        lines = (*checked.issue.lines, *checked.skipped_lines)
        starts = {*map(self._start_by_line.get, lines)}
        listed = build_plan_entry_listing(self._brief.target, audience.work, as_master=True).entries
        entries = (entry for entry in listed if entry.start in starts)
        extra_blockers = sorted(
            {item for entry in entries for item in entry.requires} - {*checked.waits_for}
        )
        issue = replace(
            checked.issue,
            needs=(
                *checked.issue.needs,
                *map(str, map(audience.render_short_name, extra_blockers)),
            ),
        )
        return replace(checked, issue=issue, waits_for=(*checked.waits_for, *extra_blockers))

    def render(
        self,
        verified: VerifiedProposal,
        signature: str,
        possible_duplicates: Mapping[str, IssueId],
        unticked_keys: Collection[str] = (),
    ) -> RenderedProposal:
        """Render the whole proposal, dropping issues from the end until it fits into a comment.

        ``possible_duplicates`` maps the key of an issue to existing work that may be the same. Those issues
        are left unticked, and so are the ones in ``unticked_keys``.
        """
        issues = [*map(self._add_line_requirements, verified.issues)]
        problems = [*verified.problems]
        for checked in tuple(issues):
            written = self._to_comment_issue(checked)
            markdown = (
                f"{comment.render_checklist_row(written, ticked=True)}\n\n"
                f"{self._render_issue_details(checked, {})}"
            )
            if (
                find_text_flaw(markdown) is not None
            ):  # it would make each edit of the proposal invalid
                issues = drop_issue(checked.issue.key, issues, self._audience)
                problems.append(ProposalProblem(checked.issue.key, ProposalFlaw.MARKUP))
        if hold_reasons := [*self._list_reasons_to_hold_plan()]:
            unticked_keys = [checked.issue.key for checked in issues]
        has_verdicts = any(entry.why for entry in verified.left_out)
        while issues or has_verdicts:
            parts = (
                f"## {self._say.title()}\n\n{signature}",
                *self._describe_manual_steps(issues),
                *self._warn_of_external_urls(issues),
                *hold_reasons,
                *(
                    self._render_issues(issues, possible_duplicates, unticked_keys)
                    if issues
                    else [self._say.no_issue()]
                ),
                *self._render_left_out_lines(issues, verified, problems),
            )
            if find_placement_flaw(text := "\n\n".join(parts), COMMENT_PADDING) is None:
                cited_repos = (
                    *(checked.repo for checked in issues),
                    *self._find_repos_of_cited_files(verified),
                )
                repos = (IssueId(repo, 0) for repo in cited_repos)
                named_items = (
                    *possible_duplicates.values(),
                    *(problem.item for problem in problems if problem.item),
                )
                blockers = (item for checked in issues for item in checked.waits_for)
                return RenderedProposal(
                    text,
                    DraftAuthorKind.TEMPLATE,
                    None,
                    tuple(sorted({*repos, *named_items, *blockers})),
                )
            if not issues:
                break
            problems.append(ProposalProblem(issues.pop().issue.key, ProposalFlaw.TOO_MANY))
        return RenderedProposal(None, DraftAuthorKind.TEMPLATE, None)

    def _describe_manual_steps(self, issues: Sequence[CheckedIssue]) -> Iterator[str]:
        """Yield a remark that names the manual steps among ``issues``, if there are any."""
        keys = [issue.key for issue in map(self._to_comment_issue, issues) if issue.is_manual]
        if keys:
            yield self._say.manual_steps(names=", ".join(keys), several=len(keys) > 1)

    def _warn_of_external_urls(self, issues: Sequence[CheckedIssue]) -> Iterator[str]:
        """Yield a remark for each issue whose code has URLs of other machines that are not in the plan."""
        plan_urls = find_urls(f"{self._brief.text}\n{self._source}")
        for issue in (checked.issue for checked in issues):
            if urls := find_external_urls(f"{issue.title}\n{issue.body}") - plan_urls:
                url_list = Markdown(", ").join(map(render_as_code, sorted(urls)))
                yield self._say.outside_addresses(key=issue.key, addresses=url_list)

    def _list_reasons_to_hold_plan(self) -> Iterator[str]:
        """Yield the reasons why no work of the plan should start."""
        source = self._source or self._brief.text
        if has_plan_ended(source):
            yield self._say.ended_plan()
        if names := find_awaited_plans(source):
            yield self._say.awaited_plans(names=Markdown(", ").join(map(render_as_code, names)))

    def _find_repos_of_cited_files(self, verified: VerifiedProposal) -> Iterator[RepoId]:
        """Yield the repositories of the files that the model cites as evidence that a line is done already."""
        for entry in verified.left_out:
            for file in entry.files:
                if repo := resolve_repository_name(file.rpartition(":")[0], self._audience):
                    yield repo

    def _render_issues(
        self,
        issues: Sequence[CheckedIssue],
        possible_duplicates: Mapping[str, IssueId],
        unticked_keys: Collection[str],
    ) -> Iterator[str]:
        """Yield the paragraphs on the proposed issues: the checklist, the dependency graph, help, and each
        issue's details.
        """
        audience = self._audience
        written = [*map(self._to_comment_issue, issues)]
        unticked_before = get_unticked_titles(self._brief.wish)
        unticked = {
            *possible_duplicates,
            *unticked_keys,
            *(issue.key for issue in written if unticked_before.get(issue.key) == issue.title),
        }
        yield "\n".join(
            comment.render_checklist_row(issue, ticked=issue.key not in unticked)
            for issue in written
        )
        labels = {issue.key: f"{issue.key} {issue.repository}: {issue.title}" for issue in written}
        for item in (item for checked in issues for item in checked.waits_for):
            name = str(audience.render_short_name(item))
            labels[name] = f"{name} {audience.get_title_text(item) or ''}"
        yield mermaid.render_label_flowchart(
            labels, [(need, issue.key) for issue in written for need in issue.needs]
        )
        yield f"<sub>{self._say.graph_caption()}</sub>"
        yield comment.render_editing_help(self._say, audience.language)
        yield from (self._render_issue_details(checked, possible_duplicates) for checked in issues)

    def _render_issue_details(
        self, checked: CheckedIssue, possible_duplicates: Mapping[str, IssueId]
    ) -> str:
        remarks = (
            [self._say.serves(words=render_as_code(checked.issue.quote))]
            if checked.issue.quote
            else []
        )
        if (item := possible_duplicates.get(checked.issue.key)) is not None:
            remarks.append(self._say.may_exist(name=self._audience.render_item_link(item)))
        return comment.render_issue_block(
            self._to_comment_issue(checked), remarks, self._audience.language
        )

    def _to_comment_issue(self, checked: CheckedIssue) -> comment.WrittenIssue:
        """Convert a checked issue to the form in which the comment shows it, with line numbers in place of line ids."""
        issue = checked.issue
        starts = (self._start_by_line[line] for line in issue.lines if line in self._start_by_line)
        lines = tuple(str(find_line_number(self._source, start) + 1) for start in starts)
        return comment.WrittenIssue(
            key=issue.key,
            title=issue.title,
            repository=issue.repository,
            skills=issue.skills,
            needs=issue.needs,
            lines=lines,
            body=issue.body,
            is_manual=issue.is_manual or has_manual_mark(issue.title),
            passages=issue.passages,
        )

    def _render_left_out_lines(
        self,
        issues: Sequence[CheckedIssue],
        verified: VerifiedProposal,
        problems: Sequence[ProposalProblem],
    ) -> Iterator[str]:
        """Yield the paragraphs on the lines that no proposed issue covers, and on the problems that were found."""
        covered = {line for checked in issues for line in checked.issue.lines}
        lines = [line for line in self._words_by_line if line not in covered]
        listed = {entry.line for entry in verified.left_out}
        entries = (*verified.left_out, *(LeftOut(line, "") for line in lines if line not in listed))
        yield from render_left_out_sections(entries, problems, self._brief, self._audience)
        if lines and len(issues) == MAX_PROPOSED_ISSUES:
            yield self._say.split_again(most=MAX_PROPOSED_ISSUES)
