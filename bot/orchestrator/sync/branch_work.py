"""Asks GitHub which issues' work a pull request's branch still has. Its coroutines raise Outage.

Messages say what was meant, and files what was done. A commit that is in effect by the messages has lost its
work only if nothing of it is left. One that is reverted or gone has kept it if most of its lines are there.
If an issue's own repairs have replaced its commit, the same holds for the lines that they have put in its place.
"""

from collections.abc import Iterable, Sequence

from msgspec import field

from bot.basics.errors import Outage
from bot.basics.record import Record, replace
from bot.basics.vocabulary import ChangeReach, InstallationId, IssueId, RepoName
from bot.github.files.changed_lines import (
    Change,
    collect_paths,
    count_changed_lines,
    invert_change,
    is_rewritten_by,
    measure_share,
)
from bot.github.files.comparison import (
    MAX_COMPARISON_FILES,
    CommitComparison,
    CommitId,
    ComparedCommit,
    build_comparison_call,
    build_pull_commit_range_call,
    read_comparison,
)
from bot.github.objects import GitHubShape
from bot.github.pulls import Send
from bot.github.reader import parse_answer, require_answer
from bot.state.feature_tables.branch_inspections import (
    BranchInspection,
    DeliveredWork,
    UnreportedCommit,
    get_branch_inspection,
    list_delivered_work,
)
from bot.state.feature_tables.branches import goes_into_side_branch
from bot.state.feature_tables.repairs import is_repair_running
from bot.state.model import State
from bot.text.issue_commits import (
    DROP_TRAILER,
    ISSUE_TRAILER,
    BranchCommit,
    find_cancelling_commits,
    find_issue_commits,
    has_closing_words,
    list_commits_in_effect,
)
from bot.toolchains.change_reach import find_change_reach

MIN_KEPT_SHARE = 0.5
"""The share of its lines with which a commit's work counts as there, although the commit is reverted or gone."""


class LostWork(Record):
    issue: IssueId
    commits: tuple[str, ...]
    """The commits of the branch that still name the issue."""


class BranchWork(Record):
    """What a branch has of the work that runners have pushed to it. Work that GitHub says nothing new of is in
    neither ``kept`` nor ``lost``.
    """

    inspection: BranchInspection = field(name="reading")
    delivered: tuple[DeliveredWork, ...]
    kept: tuple[IssueId, ...] = ()
    lost: tuple[LostWork, ...] = ()


class _Head(CommitId):
    ref: str


class _Pull(GitHubShape):
    base: CommitId
    head: _Head
    title: str = ""
    merged_at: str | None = None


async def fetch_branch_work(pull: IssueId, state: State, send: Send) -> BranchWork:
    """Fetch which of the work that was delivered to ``pull`` its branch has now."""
    repository = state.repositories.get(pull.repo)
    if repository is None or repository.installation is None:
        raise Outage("the pull request's repository is out of reach")
    name = repository.snapshot.name
    call = build_pull_commit_range_call(repository.installation, name, pull.number)
    shown = parse_answer(await send(call), _Pull, "a pull request")
    earlier = get_branch_inspection(pull, state)
    inspection = replace(earlier, head=shown.head.sha, is_final=shown.merged_at is not None)
    delivered = list_delivered_work(pull, state)
    history = _History(send, repository.installation, name, shown.base.sha)
    is_read = earlier.head == inspection.head
    whole = None if is_read else await history.compare(shown.base.sha, inspection.head)
    if not is_read:
        reach = find_comparison_reach(None if goes_into_side_branch(pull, state) else whole)
        inspection = replace(inspection, reach=reach)
    if whole is None:
        return BranchWork(inspection, delivered)
    branch = _Branch(history, whole, inspection.head, delivered, is_in_repair=is_repair_running(pull, state))
    has_work = {work.issue: await branch.has_work(work) for work in delivered}
    kept = tuple(issue for issue in has_work if has_work[issue])
    lost = tuple(LostWork(issue, branch.list_named_commits(issue)) for issue in has_work if has_work[issue] is False)
    if lost and not inspection.is_final:
        # For a moment after a push, GitHub still shows the pull request with its earlier head.
        newer = await history.compare(inspection.head, shown.head.ref)
        if newer and newer.total_commits:
            raise Outage("GitHub does not show the pull request's newest commit yet")
    present = [work for work in delivered if has_work[work.issue] is not False]
    strays = tuple(IssueId(pull.repo, number) for number in await branch.find_strays(present))
    messages = "\n".join((shown.title, *(commit.commit.message for commit in whole.commits)))
    closed = tuple(work.issue for work in delivered if has_closing_words(messages, work.issue.number))
    inspection = replace(
        inspection, strays=strays, unreported=branch.list_unreported(present), closed_by_messages=closed
    )
    if parent := await _find_head_before_clean_merge(history, whole, shown):
        inspection = replace(inspection, base_merges=(*earlier.base_merges, (inspection.head, parent)))
    return BranchWork(inspection, delivered, kept, lost)


def find_comparison_reach(comparison: CommitComparison | None) -> ChangeReach:
    """Return whom the changed files can reach. If GitHub may not have listed them all, that is all users."""
    if comparison is None or len(comparison.files) >= MAX_COMPARISON_FILES:
        return ChangeReach.ALL_USERS
    paths = (path for file in comparison.files for path in (file.filename, file.previous_filename))
    return find_change_reach({*filter(None, paths)})


async def _find_head_before_clean_merge(history: _History, whole: CommitComparison, shown: _Pull) -> str:
    """Return the first parent of the head if that is a merge which has not changed the diff, or else nothing."""
    parents = next((commit.parents for commit in whole.commits if commit.sha == shown.head.sha), ())
    if len(parents) != 2 or len(whole.files) >= MAX_COMPARISON_FILES:
        return ""
    before = await history.compare(shown.base.sha, parents[0].sha)
    return parents[0].sha if before and _map_exact_lines(before) == _map_exact_lines(whole) else ""


def _map_exact_lines(comparison: CommitComparison) -> dict[str, list[str]]:
    """Map each file to its changed lines. The id of its contents stands for a patch that GitHub leaves out."""
    return {
        file.filename: [line for line in (file.patch or f"+{file.sha}").split("\n") if line.startswith(("+", "-"))]
        for file in comparison.files
    }


class _History:
    """Fetches the commits that ``base`` lacks, also those that a force-push has left behind, and each only once."""

    def __init__(self, send: Send, installation: InstallationId, repo: RepoName, base: str) -> None:
        self._send = send
        self._installation = installation
        self._repo = repo
        self._base = base
        self._comparisons: dict[tuple[str, str], CommitComparison | None] = {}
        self._commits: dict[str, ComparedCommit] = {}

    async def compare(self, old: str, new: str) -> CommitComparison | None:
        """Fetch what ``new`` has changed since it parted from ``old``, or ``None`` if GitHub will not show it."""
        if (old, new) not in self._comparisons:
            call = build_comparison_call(self._installation, self._repo, old, new)
            answer = require_answer(await self._send(call), "a diff")
            comparison = read_comparison(answer) if answer.status == 200 else None
            self._comparisons[old, new] = comparison
            if comparison:
                self._commits.update((commit.sha, commit) for commit in comparison.commits)
        return self._comparisons[old, new]

    async def fetch_commit(self, sha: str) -> ComparedCommit | None:
        if sha not in self._commits:
            await self.compare(self._base, sha)
        return self._commits.get(sha)

    async def fetch_difference(self, old: str, new: str) -> Change:
        comparison = await self.compare(old, new)
        return count_changed_lines(comparison.files if comparison else ())

    async def fetch_change(self, sha: str) -> Change:
        """Fetch what a commit changes. What a merge only takes from the base is left out."""
        commit = await self.fetch_commit(sha)
        if commit is None or not commit.parents:
            return Change()
        change = await self.fetch_difference(commit.parents[0].sha, sha)
        for parent in commit.parents[1:]:
            change &= await self.fetch_difference(parent.sha, sha)
        return change

    async def fetch_change_after(self, sha: str, earlier: Change) -> Change:
        """Fetch what a commit changes, including the lines of ``earlier`` that it rewrites to resolve a conflict.

        The base never had those lines, so :meth:`fetch_change` takes their removal for the base's doing.
        """
        change = await self.fetch_change(sha)
        commit = await self.fetch_commit(sha)
        if commit is None or len(commit.parents) < 2:
            return change
        undone = await self.fetch_difference(commit.parents[0].sha, sha) & invert_change(earlier)
        return change | undone if is_rewritten_by(earlier, change | undone) else change

    async def sum_changes(self, commits: Iterable[str]) -> Change:
        return sum([await self.fetch_change(sha) for sha in commits], Change())


class _Branch:
    """Judges the work of each issue on a branch, whose commits and changes are in ``whole``."""

    def __init__(
        self,
        history: _History,
        whole: CommitComparison,
        head: str,
        delivered: Sequence[DeliveredWork],
        *,
        is_in_repair: bool,
    ) -> None:
        self._history = history
        self._whole = whole
        self._whole_change = count_changed_lines(whole.files)
        self._head = head
        self._is_in_repair = is_in_repair
        self._first_commits = {work.commit for work in delivered}
        self._issue_by_commit = {sha: work.issue for work in delivered for sha in (work.commit, *work.repairs)}
        self._commits = {commit.sha: self._name_issue(commit) for commit in whole.commits}
        self._in_effect = find_issue_commits([*self._commits.values()])

    def _name_issue(self, commit: ComparedCommit) -> BranchCommit:
        """Return ``commit`` with its issue's trailer, which a runner writes only on a plan's branch."""
        issue = self._issue_by_commit.get(commit.sha)
        named = BranchCommit(commit.sha, commit.commit.message)
        if issue is None or issue.number in named.list_issues():
            return named
        return BranchCommit(commit.sha, f"{named.message}\n\n{ISSUE_TRAILER}: {issue.number}")

    def list_named_commits(self, issue: IssueId) -> tuple[str, ...]:
        return tuple(sha for sha, commit in self._commits.items() if issue.number in commit.list_issues())

    async def has_work(self, work: DeliveredWork) -> bool | None:
        """Return whether the branch has ``work``, or ``None`` if GitHub does not show what that was."""
        stands = work.commit in self._in_effect.get(work.issue.number, ())
        if stands and not work.repairs and self._has_only_plain_commits_of_runners():
            return True
        original = await self._history.fetch_commit(work.commit)
        change = await self._history.fetch_change(work.commit)
        if original is None or not change:
            return None
        standing = work.commit if stands else self._find_successor(work, original)
        if not standing and self._was_dropped_by_agent(work.issue):
            return False  # What is left of it is what the other issues need.
        if len(self._whole.files) >= MAX_COMPARISON_FILES:
            if standing or work.commit in self._commits:
                return standing is not None
            return None
        if standing and await self._has_trace(work, standing, await self._fetch_own_change(work, standing)):
            return True
        if await self._has_most_lines(work, change) or await self._has_replacement(work, change, standing):
            return True
        # The base may have got the same change, which the pull request then no longer shows.
        since_then = await self._history.fetch_difference(original.parents[0].sha, self._head)
        from_base = change & (since_then - self._whole_change)
        return sum(from_base[line] for line in from_base if line.text) > change.total() * MIN_KEPT_SHARE

    async def find_strays(self, present: Sequence[DeliveredWork]) -> list[int]:
        """Find the issues, other than those of the ``present`` work, of which a commit still shows in the files."""
        present_issues = {work.issue.number for work in present}
        strays = set[int]()
        for commit in list_commits_in_effect([*self._commits.values()]):
            issues = set(commit.list_issues()) - present_issues
            is_for_all = commit.repairs_whole_pull or commit.list_issues(DROP_TRAILER)
            if not issues or is_for_all or commit.sha in self._first_commits:
                continue
            change = await self._history.fetch_change(commit.sha)
            explained = await self._history.sum_changes(work.commit for work in present)
            is_unknown = not change or len(self._whole.files) >= MAX_COMPARISON_FILES
            if is_unknown or change & (self._whole_change - explained):
                strays |= issues
        return sorted(strays)

    def list_unreported(self, present: Sequence[DeliveredWork]) -> tuple[UnreportedCommit, ...]:
        """List the other commits that follow any of the ``present`` work, without merges and what cancels out."""
        ignored = self._find_commits_of_runners(present) | find_cancelling_commits([*self._commits.values()])
        later = {*self._commits}
        unreported = []
        for commit in self._whole.commits:
            later.discard(commit.sha)
            earlier_issues = tuple(work.issue for work in present if work.commit not in later)
            if earlier_issues and len(commit.parents) == 1 and commit.sha not in ignored:
                unreported.append(UnreportedCommit(commit.sha, earlier_issues))
        return tuple(unreported)

    def _find_commits_of_runners(self, present: Sequence[DeliveredWork]) -> set[str]:
        """Find the delivered commits, and by their messages those whose delivery is still to come or no longer kept."""
        delivered = {sha for work in present for sha in (work.commit, *work.repairs)}
        if not delivered <= self._commits.keys():  # An amended commit keeps its message.
            return {*self._issue_by_commit}
        repair_endings = tuple(f": {self._commits[work.commit].subject}" for work in present)
        return delivered | {
            sha
            for sha, commit in self._commits.items()
            if commit.subject.endswith(repair_endings) or commit.list_issues() or commit.list_issues(DROP_TRAILER)
        }

    def _was_dropped_by_agent(self, issue: IssueId) -> bool:
        of_agents = self._commits.keys() & self._issue_by_commit.keys()
        return any(issue.number in self._commits[sha].list_issues(DROP_TRAILER) for sha in of_agents)

    def _has_only_plain_commits_of_runners(self) -> bool:
        """Return whether runners made all commits, and none is a merge, which can lose any issue's lines."""
        has_merge = any(len(commit.parents) > 1 for commit in self._whole.commits)
        return not has_merge and self._commits.keys() <= self._issue_by_commit.keys()

    def _find_successor(self, work: DeliveredWork, original: ComparedCommit) -> str | None:
        """Find the commit that a rebase, an amend or a cherry-pick has made of ``original``."""
        subject = self._name_issue(original).subject
        for commit in reversed(self._commits.values()):
            if commit.sha in self._issue_by_commit:
                continue
            # The subject of a repair ends with that of the work.
            is_repair = commit.subject != subject and commit.subject.endswith(subject)
            if commit.sha in self._in_effect.get(work.issue.number, ()) and not is_repair:
                return commit.sha
            if commit.subject == subject and not commit.list_issues():
                return commit.sha
        return None

    def _list_commits_of_others(self, work: DeliveredWork) -> list[str]:
        return [sha for sha, issue in self._issue_by_commit.items() if issue != work.issue]

    async def _subtract_others(self, work: DeliveredWork) -> Change:
        """Return the branch's change without the lines that its other issues account for."""
        present = (
            sha for sha in self._list_commits_of_others(work) if self._issue_by_commit[sha].number in self._in_effect
        )
        return self._whole_change - await self._history.sum_changes(present)

    async def _fetch_own_change(self, work: DeliveredWork, sha: str) -> Change:
        """Fetch what the commit ``sha``, which stands for ``work``, changes for that issue."""
        change = await self._history.fetch_change(sha)
        if sha != work.commit:  # A squash may have given it the work of others.
            change -= await self._history.sum_changes(self._list_commits_of_others(work))
        return change

    async def _has_trace(self, work: DeliveredWork, sha: str, change: Change) -> bool:
        """Return whether anything is left of ``change``, or work after the commit ``sha`` has taken its place."""
        history = self._history
        unexplained = await self._subtract_others(work)
        if change & unexplained:
            return True
        sequence = [*self._commits]
        of_others = {
            commit for issue, commits in self._in_effect.items() if issue != work.issue.number for commit in commits
        }
        for later in sequence[sequence.index(sha) + 1 :]:
            later_change = await history.fetch_change_after(later, change)
            if later in of_others:
                if change and change <= invert_change(later_change):
                    return True
            elif is_rewritten_by(change, later_change):
                change = change + later_change
        return bool(change & unexplained)

    async def _has_replacement(self, work: DeliveredWork, change: Change, standing: str | None) -> bool:
        """Return whether the branch has what the repairs of ``work`` have put in the place of its ``change``."""
        replacement = await self._fetch_replacement(work, change)
        if not replacement:
            return False
        if standing:
            return await self._has_trace(work, standing, replacement)
        is_reverted = work.commit in self._commits
        return (
            not is_reverted and measure_share(replacement, await self._subtract_others(work), set()) >= MIN_KEPT_SHARE
        )

    async def _fetch_replacement(self, work: DeliveredWork, change: Change) -> Change:
        """Fetch the lines that the repairs of ``work`` have brought, if they have taken out most of its ``change``."""
        history = self._history
        of_others = await history.sum_changes(self._list_commits_of_others(work))
        undone = Change()
        repaired = Change()
        for sha in self._list_repairs(work):
            commit = await history.fetch_commit(sha)
            if commit is None or not commit.parents:
                continue
            undone += await history.fetch_difference(commit.parents[0].sha, sha)
            # A repair of the whole pull request may be about another issue in that issue's files.
            is_for_all = BranchCommit(sha, commit.commit.message).repairs_whole_pull
            foreign_paths = collect_paths(of_others) if is_for_all else set()
            lines = await history.fetch_change(sha)
            repaired += Change({line: lines[line] for line in lines if line.path not in foreign_paths})
        expected = change - invert_change(of_others)
        if (expected & invert_change(undone)).total() <= expected.total() * MIN_KEPT_SHARE:
            return Change()
        return repaired - invert_change(change + repaired)

    def _list_repairs(self, work: DeliveredWork) -> list[str]:
        """List the commits that repair ``work``. A runner reports one only after it has pushed it."""
        head = self._commits.get(self._head)
        if head is None or not self._is_in_repair or head.sha in self._issue_by_commit:
            return [*work.repairs]
        # Only a plan's branch has trailers.
        issues = head.list_issues() or [issue.number for issue in self._issue_by_commit.values()]
        return [*work.repairs, head.sha] if {*issues} == {work.issue.number} else [*work.repairs]

    async def _has_most_lines(self, work: DeliveredWork, change: Change) -> bool:
        """Return whether the branch has most of the lines of ``change`` that no runner's commit has replaced."""
        of_others = await self._history.sum_changes(self._list_commits_of_others(work))
        repairs = await self._history.sum_changes(work.repairs)
        expected = change - invert_change(of_others + repairs)
        if not expected:
            replacing = (later for later in (of_others, repairs) if change & invert_change(later))
            replacements = sum(replacing, Change()) & self._whole_change
            is_replaced = not collect_paths(change).isdisjoint(collect_paths(replacements))
            return is_replaced and work.commit not in self._commits
        unexplained = await self._subtract_others(work)
        return measure_share(expected, unexplained, collect_paths(of_others)) >= MIN_KEPT_SHARE
