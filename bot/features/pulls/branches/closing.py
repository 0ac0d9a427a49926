"""Closes the issues that a merge resolves but that GitHub leaves open.

One kind are issues that the description closes with words which GitHub does not recognise, in repositories
where ``close_issues`` is on, or with any words if the pull request went into another base than the default branch.
The other kind are issues whose holder named the pull request in ``done``, or that have joined the pull request.

Only the first kind needs the adoption, and only if the merge did not go through ecos. All else completes a request.
"""

from collections.abc import Iterator

from bot.basics.vocabulary import Instant, IssueId, ItemState, Permission, Relation
from bot.features.pulls.branches.tracking import list_pulls_carried_by_merge
from bot.github import reader
from bot.orchestrator.act.issue_state import define_state_write
from bot.orchestrator.act.write_kind import WriteKind
from bot.orchestrator.inputs import adoption, decision_needs, name_lookup, reply_limit
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.orchestrator.inputs.decision_needs import DecisionNeeds, GatheredDetails, GatherRequest, GatherSources
from bot.orchestrator.inputs.incoming_text import is_imported
from bot.orchestrator.inputs.situation import EMPTY_PARSED_TEXT, Situation, TextRequest
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action, Reply
from bot.record.detail import FeatureDetail
from bot.record.inbound import Inbound, ItemChange, ItemWritten
from bot.record.kind import kind
from bot.record.link import Link
from bot.record.message import Message
from bot.record.snapshots import Actor
from bot.state import table
from bot.state.feature_tables.adoption import is_stopped_by_operator
from bot.state.feature_tables.agents import is_unregistered_bot
from bot.state.feature_tables.branch_inspections import BRANCH_INSPECTIONS, is_merge_unread
from bot.state.feature_tables.branches import BRANCHES, find_base, has_only_side_branches
from bot.state.feature_tables.claims import is_declared_by_done, list_issues_closed_by
from bot.state.feature_tables.landings import is_merged_on_request
from bot.state.feature_tables.merges import find_merge_request
from bot.state.feature_tables.removed_work import is_work_removed
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS, has_state, list_pull_members
from bot.state.feature_tables.silence import get_silence_end
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.visibility import may_readers_know
from bot.text.links import apply_github_closing_keywords
from bot.text.templates import MessageTemplates
from bot.work.closing import determine_closer_without_github, is_closed_by_github, may_close_issues_in
from bot.work.reverts import list_reverted_solutions
from bot.work.status import build_work_for_readers, is_open_issue_in_served_repo
from bot.work.status_inputs import find_items_to_read_for_status

TEXTS = MessageTemplates(__file__)
MAX_ISSUES_CLOSED_PER_PULL = 50
"""The maximum number of issues that the description of one pull request can close."""


@kind("closable-seen")
class ClosableSeen(FeatureDetail):
    """The issues that a pull request's description closed at the time of its merge.

    It has only issues of repositories in which the person who merged has triage access.
    """

    issues: tuple[IssueId, ...]


@kind("close-merged")
class CloseMerged(Action):
    """The action that closes the issue ``item`` because a pull request was merged."""

    item: IssueId
    at: Instant
    """The time of the merge."""

    @classmethod
    def define_write(cls) -> WriteKind[CloseMerged]:
        return define_state_write(
            cls,
            is_due=lambda action, audience: _is_open_since_merge(action.item, action.at, audience.state),
            describe=lambda action, log: f"close {log.format_item(action.item)}",
        )


@kind("closed-by-merge")
class ClosedByMerge(Message):
    """The comment that says that ecos closed the issue because a pull request was merged."""

    pull: IssueId | None
    """The merged pull request, or ``None`` if the issue's readers may not know of it."""

    def render(self, audience: Audience) -> str:
        return TEXTS[audience.language].closed(name=audience.render_item_link(self.pull) if self.pull else "")


def close_issues_after_merge(inbound: Inbound, situation: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """Yield the actions that close the issues which a merge has resolved, each with a comment where one is wanted."""
    if is_imported(inbound):
        return
    state = changes.after
    promised = dict(_list_closings_from_done(changes)) | dict(_list_closings_from_shared_runs(changes))
    pull_by_issue = promised | dict(_list_closings_from_description(inbound, situation, state))
    for issue, pull in pull_by_issue.items():
        if is_work_removed(issue, pull, state):
            continue
        merged_at = state.in_state_since.get(pull, situation.now)
        if not _is_open_since_merge(issue, merged_at, state):
            continue
        is_promise_valid = issue in promised and not is_stopped_by_operator(issue.repo, state)
        if not (is_promise_valid or is_merged_on_request(pull, state) or adoption.is_adopted(issue.repo, state)):
            continue
        yield CloseMerged(issue, merged_at)
        is_told_by_github = is_closed_by_github(pull, issue, state) and not _is_merge_into_other_base(inbound, state)
        should_comment = get_silence_end(issue, state) <= situation.now and not is_told_by_github
        if should_comment and reply_limit.has_room_for_reply(issue, situation):
            visible_pull = pull if may_readers_know(state, pull.repo, issue.repo) else None
            yield Reply(issue, (ClosedByMerge(visible_pull),))


def _is_merge_into_other_base(inbound: Inbound, state: State) -> bool:
    """Return whether ``inbound`` shows a merge into a base that is not the default branch."""
    if not isinstance(inbound, ItemWritten) or (branches := inbound.branches) is None:
        return False
    is_done = branches.merged_at and not has_only_side_branches(branches, inbound.item.id.repo, state)
    return bool(is_done and branches.base)


def _has_landed(pull: IssueId, state: State) -> bool:
    """Return whether ecos has seen the change of ``pull`` reach the base or the default branch.

    A change on a branch that became the base only later is done. Its issues wait for the next merge of that branch.
    """
    return has_state(pull, ItemState.MERGED, state) and not find_base(pull, state)


def _list_closings_from_description(
    inbound: Inbound, situation: Situation, state: State
) -> Iterator[tuple[IssueId, IssueId]]:
    """Yield each issue that ecos is to close because of the merged pull request's description, with that pull
    request.
    """
    closable = situation.observed.details.get(ClosableSeen)
    if closable is not None and isinstance(inbound, ItemWritten):
        work = build_work_for_readers(state, None)
        is_for_other_base = _is_merge_into_other_base(inbound, state)
        for issue in closable.issues:
            record = state.links.get(Link(inbound.item.id, Relation.CLOSES, issue))
            is_link_removed = record is not None and not record.is_in_effect
            if (
                issue in state.items
                and not is_link_removed
                and determine_closer_without_github(issue, work, is_for_other_base=is_for_other_base).closes_issue
            ):
                yield issue, inbound.item.id


def _list_closings_from_done(changes: DecisionChanges) -> Iterator[tuple[IssueId, IssueId]]:
    """Yield each issue whose holder named a pull request in ``done`` that has now landed.

    Each issue comes with that pull request. Only new cases count: the pull request was just named, or has
    just landed.
    """
    before = changes.before
    after = changes.after
    links = {*table.find_changed_keys(before.links, after.links)}
    for pull in {*changes.faces, *BRANCHES.find_changed_keys(before, after)}:
        links.update(Link(pull, Relation.CLOSES, issue) for issue in list_issues_closed_by(pull, after))

    def is_promise_fulfilled(link: Link, state: State) -> bool:
        return _has_landed(link.source, state) and is_declared_by_done(link, state)

    for link in sorted(link for link in links if link.relation is Relation.CLOSES):
        if is_promise_fulfilled(link, after) and not is_promise_fulfilled(link, before):
            yield link.target, link.source


def _list_closings_from_shared_runs(changes: DecisionChanges) -> Iterator[tuple[IssueId, IssueId]]:
    """Yield each issue of a shared run whose commit has just landed, with its pull request.

    What the description says does not matter: a runner may have added the closing words only after the merge.
    """
    before = changes.before
    after = changes.after
    members = (SHARED_RUN_MEMBERS.of(after).get(issue) for issue in SHARED_RUN_MEMBERS.find_changed_keys(before, after))
    newly_joined = {member.pull for member in members if member and member.pull}
    pulls = {*changes.faces, *BRANCHES.find_changed_keys(before, after), *newly_joined}
    for pull in sorted(pulls.union(BRANCH_INSPECTIONS.find_changed_keys(before, after))):
        landed_before = _list_landed_members(pull, before)
        for issue in _list_landed_members(pull, after):
            if issue not in landed_before:
                yield issue, pull


def _list_landed_members(pull: IssueId, state: State) -> list[IssueId]:
    """Return the issues that joined ``pull``, or none until their work is known to have landed."""
    members = list(list_pull_members(pull, state)) if _has_landed(pull, state) else []
    return [] if members and is_merge_unread(pull, state) else members


def _is_open_since_merge(issue: IssueId, merged_at: Instant, state: State) -> bool:
    """Return whether ``issue`` is open, and nobody has reopened it or reverted its work since the merge."""
    is_still_open = is_open_issue_in_served_repo(issue, state) and state.in_state_since.get(issue, 0) <= merged_at
    return is_still_open and not list_reverted_solutions(issue, state)


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    """Yield the state keys of the issues of those pull requests whose changes this merge carries onward."""
    for pull in list_pulls_carried_by_merge(inbound, state):
        yield from map(make_item_key, (*list_issues_closed_by(pull, state), *list_pull_members(pull, state)))


async def _fetch_closable_issues(request: GatherRequest, fetcher: GatherSources) -> GatheredDetails:
    """For the webhook of a merge that is done, find the issues that ecos is to close by the description.

    GitHub is asked whether the person who merged has triage access in the repository of each issue.
    """
    merge = request.inbound
    state = request.state
    if not isinstance(merge, ItemWritten) or merge.change is not ItemChange.CLOSED:
        return (), ()
    is_for_other_base = _is_merge_into_other_base(merge, state)
    if merge.branches is None or (merge.branches.base and not is_for_other_base) or not merge.branches.merged_at:
        return (), ()
    closing_repos = {
        repo: (repository.installation, repository.snapshot.name)
        for repo, repository in state.repositories.items()
        if repository.installation is not None and may_close_issues_in(repo, state, is_for_other_base=is_for_other_base)
    }
    named_issues = await _find_issues_github_leaves_open(merge, request, fetcher) if closing_repos else []
    issues = [issue for issue in named_issues if issue.repo in closing_repos][:MAX_ISSUES_CLOSED_PER_PULL]
    merger = _find_merger(merge, state)
    if merger != DASHBOARD_OPERATOR:  # The operator has all rights, and no role on GitHub.
        repos = sorted({issue.repo for issue in issues})
        calls = tuple(reader.build_permission_call(*closing_repos[repo], merger.login) for repo in repos)
        outcomes = await decision_needs.ask_github(fetcher, calls, request.own)
        rights = {
            repo: reader.read_permission(outcome, merger.id) for repo, outcome in zip(repos, outcomes, strict=True)
        }
        issues = [issue for issue in issues if rights[issue.repo].is_at_least(Permission.TRIAGE)]
    request.wanted.update(
        make_item_key(input_item) for issue in issues for input_item in find_items_to_read_for_status(issue, state)
    )
    return ((ClosableSeen(tuple(issues)),) if issues else ()), ()


def _find_merger(merge: ItemWritten, state: State) -> Actor:
    """Return whose rights count for ``merge``. GitHub names the App, which has no role, if ecos merged for a person."""
    merger = merge.merged_by or merge.source.sender
    requested = find_merge_request(merge.item.id, state) if merger.bot else None
    return requested[0].by if requested and not requested[1].has_stopped else merger


async def _find_issues_github_leaves_open(
    merge: ItemWritten, request: GatherRequest, fetcher: GatherSources
) -> list[IssueId]:
    """Return the items that the description closes, and that GitHub does not close at this merge.

    The description is taken from the merge's own webhook, since the state may already have a later one.
    """
    state = request.state
    body = merge.item.body
    repository = merge.source.repository
    if body is None:
        return []
    grammar = name_lookup.get_thread_grammar(state, request.app, repository)
    mute = (body,) if is_unregistered_bot(merge.item.author, merge.item.id.repo, state) else ()
    text_request = TextRequest((body,), ((body, None),), grammar, mute=mute, bodies=(body,), pulls=(body,))
    parsed = (await fetcher.read_texts(text_request)).results.get(body, EMPTY_PARSED_TEXT)
    closed_by_other_words = set[IssueId]()
    closed_by_keywords = set[IssueId]()
    for claim in apply_github_closing_keywords(parsed.claims):
        if claim.closes_mentioned_item and (resolved := name_lookup.look_up_mention(claim.mention, repository, state)):
            (closed_by_keywords if claim.is_recognized_as_closing_by_github else closed_by_other_words).add(resolved[1])
    if _is_merge_into_other_base(merge, state):
        return sorted(closed_by_other_words | closed_by_keywords)
    return sorted(closed_by_other_words - closed_by_keywords)


NEEDS = DecisionNeeds(_list_read_keys, ask=_fetch_closable_issues)
