"""Renders the text of a split draft: from a crew's answer, or else with one issue for each open unit."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from copy import replace
from dataclasses import dataclass
from itertools import chain

from bot.basics.vocabulary import FactId, IssueId, RepoId
from bot.crews.brief import Brief
from bot.crews.item_results import counts_as_work
from bot.crews.matching import match_by_similar_words
from bot.crews.port import Finished
from bot.crews.split_draft import MAX_PROPOSED_ISSUES, LeftOut, ProposedIssue, SplitDraft
from bot.features.agents.batches.entry import BatchForm, build_entry, set_overwrites_apart
from bot.features.agents.batches.notes import describe_reach
from bot.features.agents.batches.survey import describe_tick
from bot.features.agents.split.copying import do_passages_add_to
from bot.features.agents.split.coverage import PlanCoverage
from bot.features.agents.split.feedback_text import get_unticked_titles
from bot.features.agents.split.left_out import render_as_code, render_left_out_sections
from bot.features.agents.split.open_lines import map_open_lines_to_starts
from bot.features.agents.split.plan_header import find_awaited_plans, has_plan_ended
from bot.features.agents.split.plan_title import has_provisional_title
from bot.features.agents.split.summaries import list_shorter_forms, remove_flawed_lines
from bot.features.agents.split.verify import verify_draft
from bot.features.agents.split.without_model.shares import FilesByRepo
from bot.features.agents.split.without_model.unit_splitter import UnitSplitter
from bot.features.agents.split_drafts import comment
from bot.features.agents.split_drafts.earlier_work.waits import describe_waits
from bot.features.agents.split_drafts.flaws import DraftFlaw, DraftProblem, list_flaws
from bot.features.agents.split_drafts.names import abridge_repositories, resolve_repository_name
from bot.features.agents.split_drafts.repositories import list_chosen_repositories, list_plan_repositories
from bot.features.agents.split_drafts.texts import TEXTS, render_split_problem
from bot.features.agents.split_drafts.verified import CheckedIssue, VerifiedDraft, drop_issue
from bot.features.agents.split_drafts.wording import find_external_urls, find_urls
from bot.features.plans.drafts.comment_check import find_placement_flaw, find_text_flaw
from bot.features.plans.drafts.texts import explain_crew_fault
from bot.features.plans.drafts.writers.draft_writer import NoDraft
from bot.orchestrator.say import mermaid
from bot.orchestrator.say.audience import Audience
from bot.record.draft import CrewFault, DraftAuthorKind
from bot.record.previews import Sighting
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.state.visibility import may_show_code
from bot.text.markdown.blocks import find_line_number
from bot.text.plan.steps import has_manual_mark
from bot.text.templates import Markdown
from bot.work.listing import build_plan_entry_listing

COMMENT_PADDING = "." * 2_000
"""Filler that stands in for the rest of the comment when ecos checks whether a draft fits."""
MAX_DRAFT_CHARS = 54_000
"""The maximum length of a draft. The rest of a comment is for missing dependencies and people's edits."""


@dataclass(frozen=True, slots=True)
class RenderedDraft:
    """The text of a split draft, with how it was made and what it refers to."""

    text: str | None
    """The Markdown of the draft, or ``None`` if there is nothing to propose."""
    engine: DraftAuthorKind
    fault: CrewFault | None
    cites: tuple[IssueId, ...] = ()
    """The items that the text names. The number 0 stands for a repository."""
    signature: str = ""
    """The paragraphs about the model that answered. They are set even if there is no text."""
    flaws: tuple[str, ...] = ()
    """Why ecos refused all that the model proposed."""
    agent: str = ""
    """The profile that has failed, if ecos fell back to the plan's outline."""


def render_draft(
    brief: Brief,
    finished: Finished,
    verified: VerifiedDraft | None,
    audience: Audience,
    gaps: Sequence[Markdown],
    *,
    files: FilesByRepo,
    missing_bases: Sequence[Markdown] = (),
) -> RenderedDraft:
    """Render the draft of a split from the crew's answer, or else from the plan's open lines.

    ``verified`` is the crew's draft, if it made one. ``gaps`` are paragraphs on what the crew could not
    see or got wrong. ``files`` are those of the repositories in which the plan creates files.
    ``missing_bases`` are paragraphs on base branches that GitHub lacks, which also a draft without a model gets.
    """
    writer = _DraftRenderer(brief, audience)
    fault = finished.fault
    flaws: tuple[str, ...] = ()
    say = TEXTS[audience.language]
    if verified is not None:
        lines_read = finished.proposal.lines_read if finished.proposal else None
        notes = [say.by_model(model=finished.model, agent=finished.agent)]
        notes += [say.in_part(count=lines_read)] if lines_read else []
        notes += (*missing_bases, *gaps)
        notes += [say.revised(), say.how_to_give_feedback()] if brief.wish else [say.how_to_give_feedback()]
        signature = "\n\n".join(notes)
        rendered = replace(writer.render(verified, signature, {}), signature=signature)
        if rendered.text is not None or not (verified.problems or verified.issues or lines_read):
            return replace(rendered, engine=DraftAuthorKind.CREW)
        fault = CrewFault.TOO_LONG if lines_read and not verified.problems else CrewFault.UNFIT_ISSUES
        flaws = rendered.flaws
    if brief.wish:  # only a model can meet it
        return RenderedDraft(None, DraftAuthorKind.TEMPLATE, fault, flaws=flaws)
    failure_reason = fault and explain_crew_fault(
        fault, flaws, audience.language, is_sandbox=audience.state.is_sandbox, agent=finished.agent
    )
    if missing_bases and fault is CrewFault.NO_CHECKOUT:
        failure_reason = say.lacks_base()
    has_details = fault not in (None, CrewFault.ABSENT)
    signature = say.by_lines(why=failure_reason or "", has_details=has_details)
    if finished.agent:
        signature = say.agent_fell_back(agent=finished.agent, why=failure_reason)
    signature = Markdown("\n\n".join((signature, *missing_bases)))
    return replace(writer.render_from_units(signature, files), fault=fault, flaws=flaws, agent=finished.agent)


def render_without_planning(brief: Brief, form: BatchForm, opening: Markdown, audience: Audience) -> RenderedDraft:
    """Render the draft of a split with ``--no-plan``, ``--script`` or ``--copy``."""
    return _DraftRenderer(brief, audience, form).render_batch(opening)


def render_user_issues(brief: Brief, issues: tuple[ProposedIssue, ...], audience: Audience) -> RenderedDraft:
    """Render the draft that adds ``issues`` for the users of a changed library."""
    verified = verify_draft(SplitDraft(issues, ()), brief, audience, by_model=False)
    return _DraftRenderer(brief, audience).render(verified, TEXTS[audience.language].for_users(), {})


class _DraftRenderer:
    """Renders the Markdown of the split draft for one plan."""

    def __init__(self, brief: Brief, audience: Audience, form: BatchForm | None = None) -> None:
        self._brief = brief
        self._form = form or BatchForm()
        self._is_batch = False
        self._overwrites: dict[str, Sighting] = {}
        """The copies with local changes, by the keys of their entries."""
        self._audience = audience
        self._say = TEXTS[audience.language]
        entries = PLAN_ENTRIES.of(audience.state).get(brief.target)
        self._source = (audience.words(entries.text) if entries else None) or ""
        self._words_by_line = {fact.id: fact.words for fact in brief.theory}
        self._start_by_line = map_open_lines_to_starts(brief, audience)
        """The offset of each open line in the plan's description."""
        self._coverage = PlanCoverage(brief, audience)

    def render_from_units(self, signature: Markdown, files: FilesByRepo) -> RenderedDraft:
        """Render a draft without a model, with issues that are made from the plan's open units.

        A line whose words resemble those of linked work comes last, and is left unticked.
        """
        split = UnitSplitter(self._brief, self._audience).split(self._find_similar_work(), files)
        if len(split.issues) > MAX_PROPOSED_ISSUES:  # Checking hundreds of them takes seconds.
            raise NoDraft(CrewFault.TOO_LONG, issue_count=len(split.issues))
        if len(split.issues) == 1 and not (self._brief.theory or split.held) and self._brief.chosen_repositories[1:]:
            return self.render_batch(signature)
        signature = Markdown("\n\n").join((signature, *split.remarks))
        brief = replace(self._brief, text=f"{self._coverage.whole.text}\n{self._source}")
        issues = tuple(remove_flawed_lines(issue, brief, self._audience) for issue in split.issues)
        verified = verify_draft(SplitDraft(issues, ()), brief, self._audience, by_model=False)
        return self.render(verified, signature, split.possible_duplicates, split.held)

    def render_batch(self, signature: Markdown) -> RenderedDraft:
        """Render one entry for all chosen repositories. A flaw in the person's words is theirs to edit."""
        entry = build_entry(self._brief, self._audience)
        if entry is None:
            return RenderedDraft(None, DraftAuthorKind.TEMPLATE, None)
        self._is_batch = True
        notes = [signature]
        if self._form.script:
            notes.append(self._say.by_script(key=entry.issue.key, profile=self._form.script))
        brief = replace(self._brief, text=f"{self._coverage.whole.text}\n{self._source}")
        for problem in verify_draft(SplitDraft((entry.issue,), ()), brief, self._audience, by_model=False).problems:
            why = render_split_problem(problem.key, problem.flaw.value, problem.item, self._audience)
            notes.append(self._say.needs_edit(why=why))
        divided = [*set_overwrites_apart(entry, self._form, self._audience)]
        self._overwrites = {checked.issue.key: sighting for checked, sighting in divided if sighting}
        entries = tuple(checked for checked, _ in divided)
        return self.render(VerifiedDraft(entries, (), ()), "\n\n".join(notes), {})

    def _find_similar_work(self) -> dict[FactId, IssueId]:
        """Return, for each line that resembles a linked item, that item.

        Items that already belong to some line are not compared.
        """
        assigned_items = {
            item for entry in self._audience.work.list_plan_work_entries(self._brief.target) for item in entry.items
        }
        work = tuple(fact for fact in self._brief.work if counts_as_work(fact) and fact.item not in assigned_items)
        items = {fact.id: fact.item for fact in work}
        return {line: items[work_id] for line, work_id in match_by_similar_words(replace(self._brief, work=work))}

    def _add_line_requirements(self, checked: CheckedIssue) -> CheckedIssue:
        """Return the proposed issue with the items that its plan lines require added to its dependencies."""
        audience = self._audience
        lines = (*checked.issue.lines, *checked.skipped_lines)
        starts = {*map(self._start_by_line.get, lines)}
        listed = build_plan_entry_listing(self._brief.target, audience.work, as_master=True).entries
        entries = (entry for entry in listed if entry.start in starts)
        extra_blockers = sorted({item for entry in entries for item in entry.requires} - {*checked.waits_for})
        issue = replace(
            checked.issue, needs=(*checked.issue.needs, *map(str, map(audience.render_short_name, extra_blockers)))
        )
        return replace(checked, issue=issue, waits_for=(*checked.waits_for, *extra_blockers))

    def render(
        self,
        verified: VerifiedDraft,
        signature: str,
        possible_duplicates: Mapping[str, IssueId],
        unticked_keys: Collection[str] = (),
    ) -> RenderedDraft:
        """Render the whole proposal. Raise ``NoDraft`` if one comment cannot hold all its issues.

        ``possible_duplicates`` maps the key of an issue to existing work that may be the same. Those issues
        are left unticked, and so are the ones in ``unticked_keys``.
        """
        refusal = NoDraft(CrewFault.TOO_LONG, issue_count=verified.proposed_count)
        if verified.proposed_count > MAX_PROPOSED_ISSUES:
            raise refusal
        issues, problems = self._drop_issues_with_markup(verified)
        only_repeats = not self._brief.theory and {problem.flaw for problem in problems} == {DraftFlaw.DUPLICATE}
        if not (issues or only_repeats or any(entry.why for entry in verified.left_out)):
            return RenderedDraft(None, DraftAuthorKind.TEMPLATE, None, flaws=list_flaws(problems))
        issues, written = self._complete_issues(issues, verified.left_out)
        if reasons_not_to_start := [*self._list_reasons_not_to_start()]:
            unticked_keys = [issue.key for issue in written]
        needs = {checked.issue.key: checked.waits_for for checked in issues}
        opening = (
            f"## {self._say.title()}\n\n{signature}",
            *describe_reach(issues, self._brief.target, self._audience),
            *self._warn_of_repos_without_issue(issues),
            *describe_waits(needs, [self._brief.target], self._audience, is_proposed=True),
            *self._describe_manual_steps(written),
            *self._warn_of_external_urls(issues),
            *self._explain_missing_copies(issues),
            *self._describe_ticked_tasks(issues),
            *reasons_not_to_start,
            *self._propose_plan_title(verified),
        )
        closing = [*self._render_left_out_lines(issues, verified, problems)]
        repeated = {
            checked.issue.key: item
            for checked in issues
            if not self._is_batch and (item := self._coverage.find_repeated_issue(checked.issue))
        }
        link_item = self._audience.render_item_link
        notes = {key: self._say.may_exist(name=link_item(item)) for key, item in possible_duplicates.items()}
        notes |= {key: self._say.passages_filed(name=link_item(item)) for key, item in repeated.items()}
        notes |= {key: describe_tick(sighting, self._audience) for key, sighting in self._overwrites.items()}
        cites = self._list_cites(issues, verified, (*possible_duplicates.values(), *repeated.values()))
        for middle in self._list_forms_of_issues(issues, written, notes, unticked_keys):
            text = "\n\n".join((*opening, *middle, *closing))
            if len(text) <= MAX_DRAFT_CHARS and not find_placement_flaw(text, COMMENT_PADDING):
                return RenderedDraft(text, DraftAuthorKind.TEMPLATE, None, cites)
        raise refusal

    def _propose_plan_title(self, verified: VerifiedDraft) -> Iterator[str]:
        """Yield the line with a new title for the plan, if it needs one."""
        # A person may have edited the title of the draft that is revised.
        earlier = self._brief.wish and self._brief.wish.earlier
        title = (earlier and earlier.title) or verified.title
        if not (title and verified.issues and has_provisional_title(self._brief.target, self._audience)):
            return
        line = comment.render_plan_title(title, self._audience.language)
        if title != self._brief.title and find_text_flaw(line) is None:
            yield line

    def _drop_issues_with_markup(self, verified: VerifiedDraft) -> tuple[list[CheckedIssue], list[DraftProblem]]:
        """Return the issues without those that would make each edit of the draft invalid, and all problems."""
        issues = [*map(self._add_line_requirements, verified.issues)]
        problems = [*verified.problems]
        for checked in tuple(issues):
            written = self._to_comment_issue(checked, ())
            row = comment.render_checklist_row(written, ticked=True)
            block = self._render_issue_details(written, checked.issue.quote)
            if find_text_flaw(f"{row}\n\n{block}") is not None:
                issues = drop_issue(written.key, issues, self._audience)
                problems.append(DraftProblem(written.key, DraftFlaw.MARKUP))
        return issues, problems

    def _complete_issues(
        self, issues: Sequence[CheckedIssue], left_out: Sequence[LeftOut]
    ) -> tuple[list[CheckedIssue], list[comment.WrittenIssue]]:
        """Return ``issues`` with all their passages and open lines, and the same as the comment shows them."""
        proposed = [
            replace(checked.issue, passages=self._coverage.choose_passages(checked.issue)) for checked in issues
        ]
        starts = self._coverage.assign_open_lines(proposed, left_out)
        completed = list[CheckedIssue]()
        for checked, issue in zip(issues, proposed, strict=True):
            lines = (line for line, start in self._start_by_line.items() if start in starts[issue.key])
            with_lines = replace(checked, issue=replace(issue, lines=tuple(lines)))
            completed.append(self._add_line_requirements(with_lines))
        written = [self._to_comment_issue(checked, starts[checked.issue.key]) for checked in completed]
        return completed, written

    def _list_cites(
        self, issues: Sequence[CheckedIssue], verified: VerifiedDraft, similar: Iterable[IssueId]
    ) -> tuple[IssueId, ...]:
        """List the repositories and items that the draft names."""
        repos = (*(repo for checked in issues for repo in checked.repos), *self._find_repos_of_cited_files(verified))
        repos += tuple(self._list_repos_without_issue(issues))
        cites = {IssueId(repo, 0) for repo in repos}
        cites.update(similar, (problem.item for problem in verified.problems if problem.item))
        cites.update(item for checked in issues for item in checked.waits_for)
        return tuple(sorted(cites))

    @property
    def _may_name_passages(self) -> bool:
        """Whether ecos has the whole plan, and agents may read it. An approver sees only a passage's numbers."""
        return bool(self._brief.text) and not self._coverage.whole.lacks_file

    def _may_copy_into(self, repo: RepoId) -> bool:
        return self._may_name_passages and may_show_code(self._audience.state, self._brief.target.repo, repo)

    def _explain_missing_copies(self, issues: Sequence[CheckedIssue]) -> Iterator[str]:
        """Yield a remark if some issues will not get their passages."""
        whole = self._coverage.whole
        keys = [
            checked.issue.key
            for checked in issues
            if not all(map(self._may_copy_into, checked.repos))
            and do_passages_add_to(checked.issue.body, checked.issue.passages, whole)
        ]
        if whole.lacks_file:
            yield self._say.file_missing()
        elif keys and not self._brief.text:
            yield self._say.no_copy_unapproved()
        elif keys:
            yield self._say.no_copy_for_readers(names=", ".join(keys))

    def _list_meant_repos(self, issues: Sequence[CheckedIssue]) -> list[RepoId]:
        """List the repositories that were chosen for the plan, or else the others that a plan of one issue names."""
        if self._brief.issues_at_work:
            return []
        given = list_chosen_repositories(self._brief, self._audience)
        if given or len(issues) != 1:
            return given
        return list_plan_repositories(self._brief, self._coverage.whole.text, self._audience)[1:]

    def _list_repos_without_issue(self, issues: Sequence[CheckedIssue]) -> list[RepoId]:
        """List the repositories that the plan is meant for, but that neither have nor get work."""
        covered = {work.repo for work in self._audience.work.find_parts(self._brief.target)}
        covered.update(repo for checked in issues for repo in checked.repos)
        return [repo for repo in self._list_meant_repos(issues) if repo not in covered]

    def _warn_of_repos_without_issue(self, issues: Sequence[CheckedIssue]) -> Iterator[str]:
        repos = self._list_repos_without_issue(issues)
        if issues and repos:
            yield self._say.repos_without_issue(names=Markdown(", ").join(map(self._audience.render_repo_name, repos)))

    def _describe_ticked_tasks(self, issues: Sequence[CheckedIssue]) -> Iterator[str]:
        """Yield one remark on all ticked tasks, so that they hide no real omission in the list of what is left out."""
        if passages := self._coverage.list_ticked_passages(checked.issue for checked in issues):
            yield self._say.ticked_left_out(numbers=Markdown(", ".join(map(str, passages))))

    def _describe_manual_steps(self, issues: Sequence[comment.WrittenIssue]) -> Iterator[str]:
        """Yield a remark that names the manual steps among ``issues``, if there are any."""
        keys = [issue.key for issue in issues if issue.is_manual]
        if keys:
            yield self._say.manual_steps(names=", ".join(keys), several=len(keys) > 1)

    def _warn_of_external_urls(self, issues: Sequence[CheckedIssue]) -> Iterator[str]:
        """Yield a remark for each issue whose code has URLs of other machines that are not in the plan."""
        plan_urls = find_urls(f"{self._brief.text}\n{self._source}")
        for issue in (checked.issue for checked in issues):
            if urls := find_external_urls(f"{issue.title}\n{issue.body}") - plan_urls:
                url_list = Markdown(", ").join(map(render_as_code, sorted(urls)))
                yield self._say.outside_addresses(key=issue.key, addresses=url_list)

    def _list_reasons_not_to_start(self) -> Iterator[str]:
        """Yield the reasons why no work of the plan should start."""
        source = self._source or self._brief.text
        if has_plan_ended(source):
            yield self._say.ended_plan()
        if names := find_awaited_plans(source):
            yield self._say.awaited_plans(names=Markdown(", ").join(map(render_as_code, names)))

    def _find_repos_of_cited_files(self, verified: VerifiedDraft) -> Iterator[RepoId]:
        """Yield the repositories of the files that the model cites as evidence that a line is done already."""
        for entry in verified.left_out:
            for file in entry.files:
                if repo := resolve_repository_name(file.rpartition(":")[0], self._audience):
                    yield repo

    def _list_forms_of_issues(
        self,
        issues: Sequence[CheckedIssue],
        written: Sequence[comment.WrittenIssue],
        remarks: Mapping[str, str],
        unticked_keys: Collection[str],
    ) -> Iterator[Sequence[str]]:
        """Yield the paragraphs on the issues: in full, then without graph and quotes, then with ever shorter bodies.

        ``remarks`` says, by the key of an issue, why it is not ticked.
        """
        if not issues:
            yield [self._say.no_issue()]
            return
        unticked_before = get_unticked_titles(self._brief.wish)
        unticked = {
            *remarks,
            *unticked_keys,
            *(issue.key for issue in written if unticked_before.get(issue.key) == issue.title),
        }
        checklist = "\n".join(
            comment.render_checklist_row(issue, ticked=issue.key not in unticked) for issue in written
        )
        editing_help = comment.render_editing_help(self._say, self._audience.language)
        blocks = [
            self._render_issue_details(issue, checked.issue.quote, remarks.get(issue.key))
            for checked, issue in zip(issues, written, strict=True)
        ]
        yield [checklist, *self._render_graph(issues), editing_help, *blocks]
        keys_with_copy = {
            checked.issue.key
            for checked in issues
            if checked.issue.passages and all(map(self._may_copy_into, checked.repos))
        }
        for form in chain([written], list_shorter_forms(written, keys_with_copy)):
            names = ", ".join(issue.key for issue in form if issue not in written)
            notes = [self._say.shortened(names=names)] if names else []
            blocks = [self._render_issue_details(issue, "", remarks.get(issue.key)) for issue in form]
            yield [*notes, checklist, editing_help, *blocks]

    def _render_graph(self, issues: Sequence[CheckedIssue]) -> Iterator[str]:
        """Yield the graph of the dependencies with its caption, unless it could show only some of them."""
        audience = self._audience
        proposed = [checked.issue for checked in issues]
        labels = {
            issue.key: f"{issue.key} {abridge_repositories(issue.repository)}: {issue.title}" for issue in proposed
        }
        for item in (item for checked in issues for item in checked.waits_for):
            name = str(audience.render_short_name(item))
            labels[name] = f"{name} {audience.get_title_text(item) or ''}"
        arrows = [(need, issue.key) for issue in proposed for need in issue.needs]
        if len(labels) <= mermaid.MAX_NODES and len(arrows) <= mermaid.MAX_EDGES:
            yield mermaid.render_label_flowchart(labels, arrows)
            yield f"<sub>{self._say.graph_caption()}</sub>"

    def _render_issue_details(self, issue: comment.WrittenIssue, quote: str, note: str | None = None) -> str:
        notes = (quote and self._say.serves(words=render_as_code(quote)), note)
        return comment.render_issue_block(issue, [*filter(None, notes)], self._audience.language)

    def _to_comment_issue(self, checked: CheckedIssue, starts: Iterable[int]) -> comment.WrittenIssue:
        """Convert a checked issue, whose open lines begin at ``starts``, to the form in which the comment shows it."""
        issue = checked.issue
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
            passages=issue.passages if self._may_name_passages else (),
            script=self._form.script,
            copy=self._form.copy,
            overwrite=self._overwrites[issue.key].copy_version if issue.key in self._overwrites else "",
        )

    def _render_left_out_lines(
        self, issues: Sequence[CheckedIssue], verified: VerifiedDraft, problems: Sequence[DraftProblem]
    ) -> Iterator[str]:
        """Yield the paragraphs on the lines that no proposed issue covers, and on the problems that were found."""
        covered = {line for checked in issues for line in checked.issue.lines}
        lines = [line for line in self._words_by_line if line not in covered]
        listed = {entry.line for entry in verified.left_out}
        entries = [entry for entry in verified.left_out if entry.why or entry.line not in covered]
        entries += (LeftOut(line, "") for line in lines if line not in listed)
        proposed = (checked.issue for checked in issues)
        uncovered = [] if self._brief.issues_at_work else [*self._coverage.list_uncovered(proposed)]
        yield from render_left_out_sections(entries, problems, self._brief, self._audience, uncovered)
