"""Reads the approved version of a proposal, verifies it again, and decides whether its issues are filed."""

from collections.abc import Iterator, Mapping

from bot.crews.brief import Brief
from bot.crews.proposal import Proposal, ProposedIssue
from bot.features.drafts.facts import DraftApproved
from bot.features.drafts.inbounds import DraftJudged
from bot.features.drafts.needs import approved_in
from bot.features.drafts.split import comment
from bot.features.drafts.split.dependencies.approval import check_ticked
from bot.features.drafts.split.facts import (
    SPLITS,
    NewDependency,
    Part,
    SplitApproved,
    without_local_login,
)
from bot.features.drafts.split.inheritance import inherit_needs
from bot.features.drafts.split.lookups import find_filed_lines
from bot.features.drafts.split.texts import Mistake, SplitRefused
from bot.features.drafts.split.verify import Flaw, Problem, item_named, verify
from bot.features.drafts.stamps import stamp
from bot.features.drafts.table import OPEN, Draft
from bot.github import reader
from bot.github.objects import Repository
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR, OPERATOR
from bot.orchestrator.inputs.incoming_text import get_inbound_source
from bot.orchestrator.inputs.needs import (
    DecisionNeeds,
    GatheredDetails,
    GatherRequest,
    GatherSources,
    ask_github,
)
from bot.orchestrator.inputs.situation import Situation, TextRequest
from bot.orchestrator.say.audience import Audience
from bot.record.detail import Detail
from bot.record.draft import DraftPurpose
from bot.record.inbound import CommandSubmitted
from bot.record.kind import Fact, kind
from bot.record.message import Message, MistakeKind, MistakeNoted
from bot.record.text import Span
from bot.state.feature_tables.plans import PLAN_ENTRIES, TrackingChanged
from bot.state.model import State
from bot.state.repo_settings import find_master_issues
from bot.text.markdown.blocks import line_at
from bot.text.relations import grammar
from bot.vocabulary import DraftId, IssueId, Permission, RepoId, TextId, UserId

NAMED = 20
"""Mistakes in one reply."""


@kind("split-read")
class SplitRead(Detail):
    """What the version ``body`` of a proposal asks for. ``writable``: its repositories in which ``by`` may write."""

    draft: DraftId
    body: TextId
    parts: tuple[Part, ...]
    mistakes: tuple[Mistake, ...]
    by: UserId
    writable: tuple[RepoId, ...]
    dependencies: tuple[NewDependency, ...] = ()


def is_stale(draft: Draft, state: State) -> bool:
    """Only the plan's own text counts. All else is verified at the approval."""
    own = (one for one in draft.cites if one.item == draft.item)
    return any(stamp(one.item, draft.item, state) != one.stamp for one in own)


def latest(item: IssueId, state: State) -> DraftId | None:
    split = SPLITS.of(state).get(item)
    return split.draft if split else None


def approve(approved: DraftApproved, situation: Situation) -> tuple[Fact, ...] | Message:
    name = approved.draft
    by = approved.provenance
    draft = OPEN.of(situation.known)[name]
    reads = situation.observed.details.get_all(SplitRead)
    meant = (one for one in reads if (one.draft, one.body, one.by) == (name, approved.body, by.by))
    if (found := next(meant, None)) is None:
        return MistakeNoted(MistakeKind.DRAFT_NOT_SHOWN, suggestion=name)
    forbidden = (one.key for one in found.parts if one.repo not in found.writable)
    mistakes = [*found.mistakes, *(Mistake(key, "forbidden") for key in forbidden)]
    foreign = (new for new in found.dependencies if new.link.source.repo not in found.writable)
    mistakes += (Mistake(new.key, "forbidden-dependency") for new in foreign)
    for part in found.parts:
        barred = (item for item in part.holds_up if item.repo not in found.writable)
        mistakes += (Mistake(part.key, "forbidden-waiting", item) for item in barred)
    if not (found.parts or found.dependencies or mistakes):
        mistakes.append(Mistake("", "nothing"))
    if by.by != OPERATOR and any(
        one.invalidates_approval(by.by, approved.at) for one in draft.edits
    ):
        mistakes.append(Mistake("", "just-edited"))
    if (last := SPLITS.of(situation.known).get(draft.item)) is not None and last.underway:
        mistakes.append(Mistake("", "underway"))
    if mistakes:
        return SplitRefused(name, tuple(mistakes[:NAMED]))
    approver = without_local_login(by)
    split = SplitApproved(
        item=draft.item,
        draft=name,
        body=approved.body,
        provenance=approver,
        parts=found.parts,
        dependencies=found.dependencies,
    )
    if draft.item in find_master_issues(situation.known):
        return (split,)
    return split, TrackingChanged(draft.item, tracked=True, provenance=approver)


async def _ask(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    found: list[Detail] = []
    for name in approved_in(asked):
        draft = OPEN.of(asked.state).get(name)
        if draft is None or draft.purpose is not DraftPurpose.SPLIT or draft.body is None:
            continue
        plan = asked.state.items[draft.item]
        entries = PLAN_ENTRIES.of(asked.state).get(draft.item)
        texts = filter(None, (draft.body, plan.title, plan.body, entries and entries.text))
        words = (await asking.read_texts(TextRequest(tuple(texts), (), grammar()))).contents
        if draft.body in words:
            parts, mistakes = _parts(draft.body, draft.item, asked.state, words)
            where = asked.state.repositories[draft.item.repo].snapshot
            audience = Audience(asked.state, words.get, "", where)
            ticked = check_ticked(words[draft.body], parts, draft.item, audience)
            parts = ticked.parts
            dependencies = ticked.dependencies
            repos = {part.repo for part in parts} | {new.link.source.repo for new in dependencies}
            repos |= {item.repo for part in parts for item in part.holds_up}
            by, writable = await _writable(sorted(repos), asked, asking)
            mistakes += await _check_issues_are_on(parts, asked, asking)
            named = (*mistakes, *ticked.mistakes)[:NAMED]
            found.append(
                SplitRead(
                    draft=name,
                    body=draft.body,
                    parts=parts,
                    mistakes=named,
                    by=by,
                    writable=writable,
                    dependencies=dependencies,
                )
            )
    return tuple(found), ()


def _parts(
    version: TextId, plan: IssueId, state: State, words: Mapping[TextId, str]
) -> tuple[tuple[Part, ...], tuple[Mistake, ...]]:
    read = comment.read(words[version])
    known = state.items[plan]
    where = state.repositories[plan.repo].snapshot
    audience = Audience(state, words.get, "", where)
    title = words.get(known.title, "") if known.title else ""
    body = words.get(known.body, "") if known.body else ""
    about = plan, "", title, where.visibility, audience.language
    brief = Brief(DraftPurpose.SPLIT, *about, (), (), text=body)
    verified = verify(Proposal(tuple(_proposed(read)), ()), brief, audience, by_model=False)
    starts = _starts(plan, state, words)
    issues_by_key = {issue.key: issue for issue in read.issues}

    def wrong(key: str, what: str, value: str) -> Mistake:
        at = comment.place_of(value, key, words[version])
        if at < 0 and value:  # It is inherited from an unticked issue above.
            at = words[version].find(value)
        return Mistake(key, what, words=Span(version, at, at + len(value)) if at >= 0 else None)

    def named(problem: Problem) -> list[Mistake]:
        values = _values(problem, read, audience)
        found = [wrong(problem.key, what, value) for what, value in values]
        return found or [Mistake(problem.key, problem.flaw.value, problem.item)]

    mistakes = (
        *(Mistake(key, "unreadable") for key in read.unreadable if key not in dict(read.strange)),
        *(wrong(key, "field", line) for key, line in read.strange),
        *(mistake for problem in verified.problems for mistake in named(problem)),
        *(
            wrong(issue.key, "lines", number)
            for issue in read.issues
            for number in issue.lines
            if number not in starts
        ),
    )
    parts_in_order: list[Part] = []
    for checked in verified.issues:
        shown_issue = issues_by_key[checked.issue.key]
        line_starts = {starts[number] for number in shown_issue.lines if number in starts}
        parts_in_order.append(
            Part(
                key=checked.issue.key,
                repo=checked.repo,
                after=checked.after,
                waits_for=checked.waits_for,
                unticked=tuple(sorted(read.unticked.intersection(shown_issue.needs))),
                lines=tuple(sorted(line_starts)),
            )
        )
    parts = tuple(parts_in_order)
    return parts, (*mistakes, *_list_repeats(parts, plan, audience))


def _list_repeats(parts: tuple[Part, ...], plan: IssueId, audience: Audience) -> Iterator[Mistake]:
    """Yield a mistake for each part that is for a line which has its issue already."""
    filed = find_filed_lines(plan, audience)
    for part in parts:
        if repeated := [filed[start] for start in part.lines if start in filed]:
            yield Mistake(part.key, Flaw.DUPLICATE.value, repeated[0])


def _values(problem: Problem, read: comment.Read, audience: Audience) -> Iterator[tuple[str, str]]:
    """The values of fields that cause ``problem``, each with what is wrong."""
    keys = {*read.unticked, *read.unreadable, *(one.key for one in read.issues)}
    affected_issues = (one for one in read.issues if one.key == problem.key)
    for issue in affected_issues:
        if problem.flaw is Flaw.REPOSITORY:
            yield problem.flaw.value, issue.repository
        elif problem.flaw is Flaw.UNKNOWN_ITEM:
            needs = inherit_needs({issue.key: issue.needs}, read.unticked_needs)[issue.key]
            unknown = (one for one in needs if not (one in keys or item_named(one, audience)))
            yield from (("needs", one) for one in unknown)


def _proposed(read: comment.Read) -> Iterator[ProposedIssue]:
    """Yield the ticked issues. Each inherits the blockers of the unticked ones that it needs."""
    absent = read.unticked_needs | dict.fromkeys(read.unreadable, ())
    inherited = inherit_needs({issue.key: issue.needs for issue in read.issues}, absent)
    for one in read.issues:
        needs = inherited[one.key]
        yield ProposedIssue(
            key=one.key,
            repository=one.repository,
            title=one.title,
            body=one.body,
            skills=one.skills,
            needs=needs,
            quote="",
            lines=(),
        )


def _starts(plan: IssueId, state: State, words: Mapping[TextId, str]) -> dict[str, int]:
    """The starts of the plan's entries, by the number of their line."""
    if (known := PLAN_ENTRIES.of(state).get(plan)) is None:
        return {}
    source = words.get(known.text, "")
    return {str(line_at(source, one.start) + 1): one.start for one in known.entries}


async def _check_issues_are_on(
    parts: tuple[Part, ...], asked: GatherRequest, asking: GatherSources
) -> tuple[Mistake, ...]:
    """Return a mistake for each part whose repository has issues turned off now."""
    homes = (asked.state.repositories[repo] for repo in sorted({part.repo for part in parts}))
    calls = {
        home.snapshot.id: reader.repository_call(home.installation, home.snapshot.name)
        for home in homes
        if home.installation is not None
    }
    outcomes = await ask_github(asking, tuple(calls.values()), asked.own)
    turned_off = set()
    for repo, outcome in zip(calls, outcomes, strict=True):
        repository = reader.if_present(outcome, Repository, "a repository")
        if repository is not None and repository.has_issues is False:
            turned_off.add(repo)
    return tuple(Mistake(part.key, "no-issues") for part in parts if part.repo in turned_off)


async def _writable(
    repos: list[RepoId], asked: GatherRequest, asking: GatherSources
) -> tuple[UserId, tuple[RepoId, ...]]:
    """The approver, and those of ``repos`` in which they may write."""
    inbound = asked.inbound
    source = get_inbound_source(asked.inbound)
    sender = source.sender if source else DASHBOARD_OPERATOR
    by = inbound.by if isinstance(inbound, DraftJudged | CommandSubmitted) else sender
    if by == DASHBOARD_OPERATOR:
        return OPERATOR, tuple(repos)
    homes = (asked.state.repositories[one] for one in repos)
    calls = {
        home.snapshot.id: reader.permission_call(home.installation, home.snapshot.name, by.login)
        for home in homes
        if home.installation is not None
    }
    outcomes = await ask_github(asking, tuple(calls.values()), asked.own)
    rights = (reader.read_permission(one, by.id, or_unknown=True) for one in outcomes)
    pairs = zip(calls, rights, strict=True)
    return by.id, tuple(repo for repo, right in pairs if right.is_at_least(Permission.WRITE))


NEEDS = DecisionNeeds(lambda *_: (), ask=_ask)
