"""Reads the approved version of a draft, verifies it again, and decides whether its issues are filed."""

from collections.abc import Collection, Iterator, Mapping

from bot.basics.record import replace
from bot.basics.vocabulary import OPERATOR, DraftId, IssueId, RepoId, TextId, UserId
from bot.crews.brief import Brief
from bot.crews.split_draft import ProposedIssue, SplitDraft
from bot.features.agents.batches.approval import (
    ProposedRecurringChange,
    find_copy_mistakes,
    is_script_name,
    leave_repos_to_overwrites,
    read_copy_task,
    read_recurring_change,
)
from bot.features.agents.batches.changes import PREVIEW_STEP, parse_changes
from bot.features.agents.batches.notes import read_warned_repositories
from bot.features.agents.recurring_changes.facts import RecurringChangeGiven
from bot.features.agents.split.dependencies.approval import check_ticked_dependencies
from bot.features.agents.split.open_lines import find_filed_lines
from bot.features.agents.split.plan_title import find_replaced_title
from bot.features.agents.split.rights import fetch_write_rights
from bot.features.agents.split.run_choice import RunOptions, choose_run, read_run_options
from bot.features.agents.split.verify import verify_draft
from bot.features.agents.split_drafts import comment
from bot.features.agents.split_drafts.entry_dependencies import MAX_FILED_ISSUES
from bot.features.agents.split_drafts.facts import SPLITS, NewDependency, SplitApproved, SplitPart
from bot.features.agents.split_drafts.flaws import DraftFlaw, DraftProblem
from bot.features.agents.split_drafts.inheritance import inherit_needs
from bot.features.agents.split_drafts.names import (
    list_destination_repos,
    resolve_item_name,
    resolve_repository_name,
    split_repository_field,
)
from bot.features.agents.split_drafts.passages.whole_plan import get_plan_version, read_whole_plan
from bot.features.agents.split_drafts.repositories import list_chosen_repositories
from bot.features.agents.split_drafts.texts import SplitMistake, SplitRefused
from bot.features.agents.split_drafts.verified import VerifiedDraft
from bot.features.plans.drafts.approved import DraftApproved
from bot.features.plans.drafts.needs import list_drafts_being_approved
from bot.features.plans.drafts.stamps import compute_item_stamp
from bot.features.plans.drafts.table import OPEN_DRAFTS, Draft
from bot.github import reader
from bot.github.objects import GitHubRepository
from bot.orchestrator.inputs.decision_needs import (
    DecisionNeeds,
    GatheredDetails,
    GatherRequest,
    GatherSources,
    ask_github,
)
from bot.orchestrator.inputs.situation import Situation, TextRequest
from bot.orchestrator.say.audience import Audience
from bot.record.detail import FeatureDetail
from bot.record.draft import DraftPurpose
from bot.record.kind import Fact, kind
from bot.record.message import Message, MistakeKind, MistakeNoted
from bot.record.snapshots import Actor
from bot.record.text import Span, TextLookup
from bot.state.feature_tables.plans import PLAN_ENTRIES, TrackingChanged
from bot.state.feature_tables.shared_runs import TogetherChosen
from bot.state.model import State
from bot.state.repo_settings import find_master_issues
from bot.state.visibility import may_readers_know
from bot.text.markdown.blocks import find_line_number
from bot.text.relations import build_grammar_settings
from bot.work.endings import find_reason_to_leave_out

MAX_REPORTED_MISTAKES = 20
"""The maximum number of mistakes that one reply lists."""


@kind("split-read")
class SplitRead(FeatureDetail):
    """The issues and dependencies that the version ``body`` of a split's draft asks for, and its mistakes."""

    draft: DraftId
    body: TextId
    parts: tuple[SplitPart, ...]
    mistakes: tuple[SplitMistake, ...]
    by: UserId
    writable: tuple[RepoId, ...]
    """Those of the draft's repositories in which the approver ``by`` may write."""
    dependencies: tuple[NewDependency, ...] = ()
    run_options: RunOptions = RunOptions()
    order: ProposedRecurringChange | None = None
    replaced_title: TextId | None = None
    """The plan's title, if the draft gives it another."""


def is_split_stale(draft: Draft, state: State) -> bool:
    """Return whether the plan's own text has changed since the split was drafted.

    Nothing else counts here, since all else is verified at the approval.
    """
    plan_cites = (cited for cited in draft.cites if cited.item == draft.item)
    return any(compute_item_stamp(cited.item, draft.item, state) != cited.stamp for cited in plan_cites)


def get_last_approved_split_draft(item: IssueId, state: State) -> DraftId | None:
    split = SPLITS.of(state).get(item)
    return split.draft if split else None


def approve_split(approved: DraftApproved, situation: Situation) -> tuple[Fact, ...] | Message:
    """Return the facts that have the issues of an approved split filed, or a message that says why it is refused.

    If the plan is not a master issue yet, the approval makes it one.
    """
    draft_id = approved.draft
    by = approved.provenance
    draft = OPEN_DRAFTS.of(situation.known)[draft_id]
    details = situation.observed.details.get_all(SplitRead)
    matching = (
        detail for detail in details if (detail.draft, detail.body, detail.by) == (draft_id, approved.body, by.by)
    )
    if (split_draft := next(matching, None)) is None:
        return MistakeNoted(MistakeKind.DRAFT_NOT_SHOWN, suggestion=draft_id)
    mistakes = [*split_draft.mistakes, *_iter_forbidden_writes(split_draft)]
    recurring_change = split_draft.order
    if not (split_draft.parts or split_draft.dependencies or recurring_change or mistakes):
        mistakes.append(SplitMistake("", "nothing"))
    if by.by != OPERATOR and any(edit.invalidates_approval(by.by, approved.at) for edit in draft.edits):
        mistakes.append(SplitMistake("", "just-edited"))
    if (last_split := SPLITS.of(situation.known).get(draft.item)) is not None and last_split.underway:
        mistakes.append(SplitMistake("", "underway"))
    choice = choose_run(
        draft.item,
        split_draft.run_options,
        situation.known,
        together=approved.together,
        by=Actor(by.by, by.login),
        writable=split_draft.writable,
    )
    if isinstance(choice, SplitMistake):
        mistakes.append(choice)
    if mistakes:
        return SplitRefused(draft_id, tuple(mistakes[:MAX_REPORTED_MISTAKES]))
    has_passages = any(part.passages for part in split_draft.parts)
    split = SplitApproved(
        item=draft.item,
        draft=draft_id,
        body=approved.body,
        provenance=by,
        parts=split_draft.parts,
        dependencies=split_draft.dependencies,
        plan_version=get_plan_version(draft.item, situation.known) if has_passages else None,
        agent=draft.agent,
        replaced_title=split_draft.replaced_title,
    )
    facts: list[Fact] = [split]
    if draft.item not in find_master_issues(situation.known):
        facts.append(TrackingChanged(draft.item, tracked=True, provenance=by))
    if isinstance(choice, TogetherChosen):
        facts.append(choice)
    if recurring_change:
        facts.append(
            RecurringChangeGiven(
                draft.item,
                by,
                recurring_change.period,
                recurring_change.script,
                recurring_change.copy,
                recurring_change.repos,
                recurring_change.changes,
            )
        )
    return tuple(facts)


def _iter_forbidden_writes(split_draft: SplitRead) -> Iterator[SplitMistake]:
    """Yield a mistake for each write of ``split_draft`` in a repository where its approver may not write."""
    for part in split_draft.parts:
        if part.repo not in split_draft.writable and not part.is_left_out:
            yield SplitMistake(part.entry, "forbidden", repo=part.repo if part.is_in_batch else None)
    for dependency in split_draft.dependencies:
        if dependency.link.source.repo not in split_draft.writable:
            yield SplitMistake(dependency.key, "forbidden-dependency")
    for part in split_draft.parts:
        for item in part.holds_up:
            if item.repo not in split_draft.writable:
                yield SplitMistake(part.entry, "forbidden-waiting", item)
    for repo in split_draft.order.repos if split_draft.order else ():
        if repo not in split_draft.writable:
            yield SplitMistake("", "forbidden-order", repo=repo)


async def _read_approved_splits(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    """Return a ``SplitRead`` for each split that is being approved: its verified content and the approver's rights."""
    details: list[FeatureDetail] = []
    for draft_id in list_drafts_being_approved(asked):
        draft = OPEN_DRAFTS.of(asked.state).get(draft_id)
        if draft is None or draft.purpose is not DraftPurpose.SPLIT or draft.body is None:
            continue
        texts = _list_texts_to_verify(draft, asked.state)
        contents = (await asking.read_texts(TextRequest(texts, (), build_grammar_settings()))).contents
        if draft.body in contents:
            parts, mistakes = _parse_and_verify_parts(draft.body, draft.item, asked.state, contents)
            repository = asked.state.repositories[draft.item.repo].snapshot
            audience = Audience(asked.state, contents.get, "", repository)
            ticked = check_ticked_dependencies(contents[draft.body], parts, draft.item, audience)
            parts = ticked.parts
            dependencies = ticked.dependencies
            repos = {part.repo for part in parts} | {dependency.link.source.repo for dependency in dependencies}
            repos |= {item.repo for part in parts for item in part.holds_up}
            run_options = read_run_options(draft.item, asked.state)
            repos.update(run_options.repos)
            recurring_change = _read_recurring_change(draft, audience)
            if isinstance(recurring_change, SplitMistake):
                mistakes += (recurring_change,)
                recurring_change = None
            repos.update(recurring_change.repos if recurring_change else ())
            only_in_batches = {part.repo for part in parts} - {part.repo for part in parts if not part.is_in_batch}
            rights = await fetch_write_rights(sorted(repos), asked, asking, dispensable=only_in_batches)
            parts = tuple(replace(part, is_left_out=part.is_left_out or part.repo in rights.failing) for part in parts)
            mistakes += await _check_issues_enabled(parts, asked, asking)
            reported_mistakes = (*mistakes, *ticked.mistakes)[:MAX_REPORTED_MISTAKES]
            details.append(
                SplitRead(
                    draft=draft_id,
                    body=draft.body,
                    parts=parts,
                    mistakes=reported_mistakes,
                    by=rights.by,
                    writable=rights.writable,
                    dependencies=dependencies,
                    run_options=run_options,
                    order=recurring_change,
                    replaced_title=find_replaced_title(contents[draft.body], draft.item, audience),
                )
            )
    return tuple(details), ()


def _read_recurring_change(draft: Draft, audience: Audience) -> ProposedRecurringChange | SplitMistake | None:
    """Return the order of a draft that a person has asked for with ``--every``. No other text can give one."""
    if draft.every is None or draft.body is None:
        return None
    recurring_change = read_recurring_change(audience.words(draft.body) or "", draft.item, audience)
    look = dict(draft.steps).get(PREVIEW_STEP)
    if look is None or not isinstance(recurring_change, ProposedRecurringChange):
        return recurring_change
    return replace(recurring_change, changes=parse_changes(audience.words(look) or ""))


def list_issue_mistakes(draft: Draft, state: State, get_text: TextLookup) -> tuple[SplitMistake, ...]:
    """List the mistakes in the ticked issues of ``draft`` that an approval finds without asking GitHub."""
    assert draft.body is not None, "only what is drafted is verified"
    contents = {text: get_text(text) or "" for text in _list_texts_to_verify(draft, state)}
    _, mistakes = _parse_and_verify_parts(draft.body, draft.item, state, contents)
    return mistakes[:MAX_REPORTED_MISTAKES]


def _list_texts_to_verify(draft: Draft, state: State) -> tuple[TextId, ...]:
    """List the stored texts of a draft and of its plan."""
    entries = PLAN_ENTRIES.of(state).get(draft.item)
    plan_texts = get_plan_version(draft.item, state).texts
    entries_text = entries.text if entries else None
    return tuple(filter(None, (draft.body, *plan_texts, entries_text, dict(draft.steps).get(PREVIEW_STEP))))


def _parse_and_verify_parts(
    version: TextId, plan: IssueId, state: State, contents: Mapping[TextId, str]
) -> tuple[tuple[SplitPart, ...], tuple[SplitMistake, ...]]:
    """Parse and verify the ``version`` of a draft, and return its ticked issues as parts, and its mistakes."""
    parsed = comment.parse_split_draft(contents[version])
    snapshot = state.items[plan]
    repository = state.repositories[plan.repo].snapshot
    audience = Audience(state, contents.get, "", repository)
    parsed = replace(parsed, issues=tuple(leave_repos_to_overwrites(parsed.issues, audience)))
    title = contents.get(snapshot.title, "") if snapshot.title else ""
    whole = read_whole_plan(plan, audience)
    about = plan, "", title, repository.visibility, audience.language
    brief = Brief(
        DraftPurpose.SPLIT,
        *about,
        (),
        (),
        text=f"{whole.text}\n{whole.description}",
        chosen_repositories=read_warned_repositories(contents[version]),
    )
    ticked = SplitDraft(tuple(_list_ticked_issues(parsed)), (), title=comment.parse_plan_title(contents[version]) or "")
    verified = verify_draft(ticked, brief, audience, by_model=False)
    starts = _map_line_numbers_to_starts(plan, state, contents)
    issues_by_key = {issue.key: issue for issue in parsed.issues}

    def locate_mistake(key: str, flaw_name: str, value: str) -> SplitMistake:
        """Return a mistake that points at the wrong ``value`` in the draft's text, if it is found there."""
        offset = comment.find_offset_in_block(value, key, contents[version])
        if offset < 0 and value:  # It is inherited from an unticked issue above.
            offset = contents[version].find(value)
        return SplitMistake(key, flaw_name, words=Span(version, offset, offset + len(value)) if offset >= 0 else None)

    def list_mistakes_for(problem: DraftProblem) -> list[SplitMistake]:
        """Return a mistake for each wrong value behind ``problem``, or else one for the problem as a whole."""
        destinations = list_destination_repos(plan, audience, list_chosen_repositories(brief, audience))
        values = _list_wrong_values(problem, parsed, destinations, audience)
        located = [locate_mistake(problem.key, flaw_name, value) for flaw_name, value in values]
        return located or [SplitMistake(problem.key, problem.flaw.value, problem.item)]

    mistakes = (
        *(SplitMistake(key, "unreadable") for key in parsed.unreadable if key not in dict(parsed.strange)),
        *(locate_mistake(key, "field", line) for key, line in parsed.strange),
        *(mistake for problem in verified.problems for mistake in list_mistakes_for(problem)),
        *(
            locate_mistake(issue.key, "lines", number)
            for issue in parsed.issues
            for number in issue.lines
            if number not in starts
        ),
        *(
            locate_mistake(issue.key, "script", issue.script)
            for issue in parsed.issues
            if issue.script and (issue.is_manual or not is_script_name(issue.script))
        ),
        *(
            mistake
            for checked in verified.issues
            for mistake in find_copy_mistakes(issues_by_key[checked.issue.key], checked.repos, audience)
        ),
    )
    if whole.lacks_file and any(issue.passages for issue in parsed.issues):
        return (), (SplitMistake("", "file-missing"),)
    parts = _build_parts(verified, parsed, starts, plan, audience)
    if len(parts) > MAX_FILED_ISSUES:
        return (), (SplitMistake("", DraftFlaw.TOO_MANY.value),)
    return parts, (*mistakes, *_list_duplicate_mistakes(parts, plan, audience))


def _build_parts(
    verified: VerifiedDraft, parsed: comment.Read, starts: Mapping[str, int], plan: IssueId, audience: Audience
) -> tuple[SplitPart, ...]:
    """Build a part for each repository of each verified issue. ``starts`` has the offset of each line of the plan."""
    issues_by_key = {issue.key: issue for issue in parsed.issues}
    parts: list[SplitPart] = []
    for checked in verified.issues:
        shown_issue = issues_by_key[checked.issue.key]
        line_starts = {starts[number] for number in shown_issue.lines if number in starts}
        is_batch = bool(checked.further_repos or shown_issue.profile)
        parts += (
            SplitPart(
                key=f"{checked.issue.key}.{position}" if is_batch else checked.issue.key,
                repo=repo,
                after=checked.after,
                waits_for=checked.waits_for,
                unticked=tuple(sorted(parsed.unticked.intersection(shown_issue.needs))),
                lines=tuple(sorted(line_starts)),
                passages=checked.issue.passages,
                script=shown_issue.profile,
                copy=read_copy_task(shown_issue, audience),
                hides_plan=not may_readers_know(audience.state, plan.repo, repo),
                is_left_out=is_batch and find_reason_to_leave_out(repo, audience.state) is not None,
            )
            for position, repo in enumerate(checked.repos, start=1)
        )
    return tuple(parts)


def _list_duplicate_mistakes(parts: tuple[SplitPart, ...], plan: IssueId, audience: Audience) -> Iterator[SplitMistake]:
    """Yield a mistake for each part that is for a line which has its issue already."""
    filed = find_filed_lines(plan, audience)
    for part in parts:
        if repeated := [filed[start] for start in part.lines if start in filed]:
            yield SplitMistake(part.entry, DraftFlaw.DUPLICATE.value, repeated[0])


def _list_wrong_values(
    problem: DraftProblem, parsed: comment.Read, destinations: Collection[RepoId], audience: Audience
) -> Iterator[tuple[str, str]]:
    """Yield each value in the draft that causes ``problem``, as a pair of the mistake's name and the value."""
    keys = {*parsed.unticked, *parsed.unreadable, *(issue.key for issue in parsed.issues)}
    affected_issues = (candidate for candidate in parsed.issues if candidate.key == problem.key)
    for issue in affected_issues:
        if problem.flaw is DraftFlaw.REPOSITORY:
            names = split_repository_field(issue.repository)
            wrong = (name for name in names if resolve_repository_name(name, audience) not in destinations)
            yield from ((problem.flaw.value, name) for name in wrong)
        elif problem.flaw is DraftFlaw.UNKNOWN_ITEM:
            needs = inherit_needs({issue.key: issue.needs}, parsed.unticked_needs)[issue.key]
            unknown = (need for need in needs if not (need in keys or resolve_item_name(need, audience)))
            yield from (("needs", need) for need in unknown)


def _list_ticked_issues(parsed: comment.Read) -> Iterator[ProposedIssue]:
    """Yield the ticked issues of a parsed draft. Each inherits the blockers of the unticked ones that it needs."""
    absent = parsed.unticked_needs | dict.fromkeys(parsed.unreadable, ())
    inherited = inherit_needs({issue.key: issue.needs for issue in parsed.issues}, absent)
    for issue in parsed.issues:
        needs = inherited[issue.key]
        yield ProposedIssue(
            key=issue.key,
            repository=issue.repository,
            title=issue.title,
            body=issue.body,
            skills=issue.skills,
            needs=needs,
            quote="",
            lines=(),
            passages=issue.passages,
        )


def _map_line_numbers_to_starts(plan: IssueId, state: State, contents: Mapping[TextId, str]) -> dict[str, int]:
    """Map the line number of each entry of ``plan``, as a string, to the offset at which the entry starts."""
    if (stored_entries := PLAN_ENTRIES.of(state).get(plan)) is None:
        return {}
    source = contents.get(stored_entries.text, "")
    return {str(find_line_number(source, entry.start) + 1): entry.start for entry in stored_entries.entries}


async def _check_issues_enabled(
    parts: tuple[SplitPart, ...], asked: GatherRequest, asking: GatherSources
) -> tuple[SplitMistake, ...]:
    """Return a mistake for each part whose repository has issues turned off now.

    A batch goes on without such a repository, and its report names it.
    """
    parts = tuple(part for part in parts if not part.is_in_batch)
    repositories = (asked.state.repositories[repo] for repo in sorted({part.repo for part in parts}))
    calls = {
        destination.snapshot.id: reader.build_repository_call(destination.installation, destination.snapshot.name)
        for destination in repositories
        if destination.installation is not None
    }
    outcomes = await ask_github(asking, tuple(calls.values()), asked.own)
    turned_off = set()
    for repo, outcome in zip(calls, outcomes, strict=True):
        repository = reader.parse_if_present(outcome, GitHubRepository, "a repository")
        if repository is not None and repository.has_issues is False:
            turned_off.add(repo)
    return tuple(SplitMistake(part.key, "no-issues") for part in parts if part.repo in turned_off)


NEEDS = DecisionNeeds(lambda *_: (), ask=_read_approved_splits)
