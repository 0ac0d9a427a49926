"""Verifies a draft against the plan and the state. Pure.

An issue with a flaw is dropped, and those that needed it inherit its blockers. A repository or item that the
plan's readers may not see has the same flaw as one that does not exist.
"""

import re
from collections import Counter
from collections.abc import Callable, Container, Iterator, Mapping, Sequence
from copy import replace

from bot.basics.record import Record
from bot.basics.vocabulary import RepoId
from bot.crews.brief import Brief
from bot.crews.split_draft import (
    MAX_PROPOSED_BODY_LENGTH,
    MAX_PROPOSED_DEPENDENCIES,
    MAX_PROPOSED_ISSUES,
    MAX_PROPOSED_TITLE_LENGTH,
    MAX_QUOTE_LENGTH,
    LeftOut,
    LeftOutKind,
    ProposedIssue,
    SplitDraft,
)
from bot.features.agents.split.duplicates import find_duplicates
from bot.features.agents.split_drafts.comment import PLAN_KEY
from bot.features.agents.split_drafts.entry_dependencies import select_awaited_repos
from bot.features.agents.split_drafts.flaws import DraftFlaw, DraftProblem
from bot.features.agents.split_drafts.inheritance import inherit_needs, list_absent_needs
from bot.features.agents.split_drafts.names import (
    list_destination_repos,
    resolve_item_name,
    resolve_repository_field,
    resolve_repository_name,
    split_repository_field,
)
from bot.features.agents.split_drafts.passages.ranges import is_in_plan, join_ranges
from bot.features.agents.split_drafts.passages.whole_plan import read_whole_plan
from bot.features.agents.split_drafts.repositories import list_chosen_repositories
from bot.features.agents.split_drafts.text_check import TextChecker, join_quotable_texts
from bot.features.agents.split_drafts.verified import CheckedIssue, VerifiedDraft
from bot.features.agents.split_drafts.wording import normalize_to_words
from bot.orchestrator.say.audience import Audience
from bot.record.draft import MAX_CHOSEN_REPOSITORIES
from bot.state.feature_tables.agents import get_configured_profiles
from bot.state.visibility import may_readers_know
from bot.text.lazy_pattern import compile_lazily
from bot.text.plain import sanitize_quotation, to_plain_line
from bot.text.skills import normalize_skill_name
from bot.work.endings import find_reason_to_leave_out
from bot.work.graph import find_reachable

MAX_SKILLS_PER_ISSUE = 5
MAX_NEEDS_PER_ISSUE = 20
MIN_QUOTE_CHARS = 12
"""The minimum length of a quote from the plan, in code points. A quote of a whole line may be shorter."""

_ISSUE_KEY = compile_lazily(r"N[1-9][0-9]?")
_SKILL = compile_lazily(r"\w[\w+#.-]{0,29}")
_LIST_ITEM = compile_lazily(r"^[ \t]*(?:[-+*]|[0-9]+[.)])[ \t]+\S", re.MULTILINE)


class LookupResults(Record):
    """What the planner's lookups have found out that the state does not know."""

    repos_without_issues: frozenset[RepoId] = frozenset()
    """The repositories that have issues turned off."""
    quotes_private_code: Callable[[str, RepoId], bool] = lambda _text, _where: False
    """Returns whether a text has code that the readers of a repository may not see."""


def verify_draft(
    split_draft: SplitDraft,
    brief: Brief,
    audience: Audience,
    *,
    by_model: bool = True,
    lookup_results: LookupResults | None = None,
) -> VerifiedDraft:
    """Verify ``split_draft``, drop its flawed issues, and return the others in dependency order with the problems.

    If ``by_model`` is false, issues need no quote and no acceptance criteria, and may have links and repeat
    existing work. A manual step never needs a quote or criteria.
    """
    verifier = _DraftVerifier(split_draft, brief, audience, by_model, lookup_results or LookupResults())
    valid_issues = dict[str, CheckedIssue]()
    problems = list[DraftProblem]()
    key_counts = Counter(issue.key for issue in split_draft.issues)
    for position, issue in enumerate(split_draft.issues):
        key = issue.key if _ISSUE_KEY.fullmatch(issue.key) else ""
        if position >= MAX_PROPOSED_ISSUES:
            problems.append(DraftProblem(key, DraftFlaw.TOO_MANY))
        elif not key or key_counts[key] > 1:
            problems.append(DraftProblem(key, DraftFlaw.MALFORMED))
        elif issue_problems := [*verifier.find_problems(issue)]:
            problems += issue_problems
        else:
            valid_issues[key] = verifier.normalize_issue(issue)
    if by_model:
        for problem in find_duplicates([*valid_issues.values()], brief.target, audience):
            problems.append(problem)
            del valid_issues[problem.key]
    needed_keys = {
        key: [need for need in checked.after if need in valid_issues] for key, checked in valid_issues.items()
    }
    cyclic_keys = [
        key
        for key in valid_issues
        if any(key in _collect_transitive_needs(need, needed_keys) for need in needed_keys[key])
    ]
    problems += (DraftProblem(key, DraftFlaw.CYCLE) for key in cyclic_keys)
    acyclic_issues = {key: checked for key, checked in valid_issues.items() if key not in cyclic_keys}
    issues = _sort_by_dependencies(verifier.inherit_blockers_of_dropped(split_draft.issues, acyclic_issues, problems))
    covered = {line for checked in issues for line in checked.issue.lines}
    left_out = verifier.list_left_out(split_draft.left_out, covered)
    attempted_lines = {line for issue in split_draft.issues for line in issue.lines}
    if split_draft.lines_read:  # The model need not explain the lines that it did not get to read.
        attempted_lines |= {fact.id for fact in brief.theory[split_draft.lines_read :]}
    unexplained = (entry.line for entry in left_out if by_model and not (entry.why or entry.line in attempted_lines))
    problems += (DraftProblem(line, DraftFlaw.UNCOVERED) for line in unexplained)
    dependencies = tuple(
        replace(dependency, why=verifier.sanitize_reason(dependency.why))
        for dependency in split_draft.dependencies[:MAX_PROPOSED_DEPENDENCIES]
    )
    title = " ".join(split_draft.title.split())
    title_flaws = [*verifier.find_title_flaws(title)]
    if not by_model:  # A model's plan keeps its title, which is not worth another call.
        problems += (DraftProblem(PLAN_KEY, flaw) for flaw in title_flaws)
    return VerifiedDraft(
        issues=issues,
        left_out=left_out,
        problems=tuple(dict.fromkeys(problems)),
        dependencies=dependencies,
        proposed_count=len(split_draft.issues),
        title="" if title_flaws else title,
    )


def list_roster_skills(audience: Audience) -> list[str]:
    """List the skills that somebody on the roster has."""
    profiles = get_configured_profiles(audience.state).values()
    return sorted({skill for profile in profiles for skill, _ in profile.skills})


class _DraftVerifier:
    """Checks the issues of one draft against the plan, the state, and what their readers may see."""

    def __init__(
        self, split_draft: SplitDraft, brief: Brief, audience: Audience, by_model: bool, lookup_results: LookupResults
    ) -> None:
        self._text_checker = TextChecker(brief, audience, lookup_results.quotes_private_code, by_model=by_model)
        self._brief = brief
        self._audience = audience
        self._by_model = by_model
        self._state = audience.state
        self._repos_by_key = {
            issue.key: resolve_repository_field(issue.repository, audience) for issue in split_draft.issues
        }
        chosen = list_chosen_repositories(brief, audience)
        self._destinations = {
            *list_destination_repos(brief.target, audience, chosen)
        } - lookup_results.repos_without_issues
        self._plan_lines = read_whole_plan(brief.target, audience).lines
        self._quotable_words = normalize_to_words(join_quotable_texts(brief))

    def find_problems(self, issue: ProposedIssue) -> Iterator[DraftProblem]:
        """Yield the problems of one proposed issue: the flaws of its fields and texts, and the needs that it
        cannot have.
        """
        for flaw in self._find_issue_flaws(issue):
            yield DraftProblem(issue.key, flaw)
        repos = resolve_repository_field(issue.repository, self._audience)
        for name in issue.needs[:MAX_NEEDS_PER_ISSUE]:
            if problem := self._check_need(issue.key, name, repos):
                yield problem

    def _check_need(self, key: str, name: str, repos: Sequence[RepoId]) -> DraftProblem | None:
        """Return the problem that keeps the issue ``key`` in ``repos`` from waiting for ``name``, or None if
        there is none.
        """
        if name in self._repos_by_key:
            outside = (repo for repo in repos if not may_readers_know(self._state, self._brief.target.repo, repo))
            is_hidden = any(
                not may_readers_know(self._state, needed, repo)
                for repo in self._destinations.intersection(outside)
                for needed in select_awaited_repos(repo, repos, self._repos_by_key[name])
            )
            return DraftProblem(key, DraftFlaw.UNKNOWN_ITEM) if is_hidden else None
        item = resolve_item_name(name, self._audience)
        if item is None or not all(may_readers_know(self._state, item.repo, repo) for repo in repos):
            return DraftProblem(key, DraftFlaw.UNKNOWN_ITEM)
        if self._brief.target in {item, *find_reachable(item, self._audience.work.list_awaited_items)}:
            return DraftProblem(key, DraftFlaw.CYCLE, item)
        return None

    def inherit_blockers_of_dropped(
        self, proposed: Sequence[ProposedIssue], kept: Mapping[str, CheckedIssue], problems: Sequence[DraftProblem]
    ) -> dict[str, CheckedIssue]:
        """Return the ``kept`` issues, now also waiting for what the dropped ones needed and for open items
        that those repeat.
        """
        audience = self._audience
        dropped = {issue.key: issue for issue in proposed if issue.key not in kept}
        absent = {key: issue.needs[:MAX_NEEDS_PER_ISSUE] for key, issue in dropped.items()}
        for problem in problems:
            if problem.flaw is DraftFlaw.DUPLICATE and problem.item and audience.is_open(problem.item):
                absent[problem.key] += (str(audience.render_short_name(problem.item)),)
        inherited = inherit_needs({key: heir.issue.needs for key, heir in kept.items()}, absent)
        heirs: dict[str, CheckedIssue] = {}
        for key, heir in kept.items():
            needs = [name for name in inherited[key] if not self._check_need(key, name, heir.repos)]
            skipped = list_absent_needs(heir.issue.needs, absent)
            lines = tuple(line for dropped_key in skipped for line in dropped[dropped_key].lines)
            checked = self.normalize_issue(replace(heir.issue, needs=tuple(needs[:MAX_NEEDS_PER_ISSUE])))
            heirs[key] = replace(checked, skipped_lines=lines)
        return heirs

    def normalize_issue(self, issue: ProposedIssue) -> CheckedIssue:
        """Turn an issue that has no problems into a ``CheckedIssue``, with its names resolved and written as
        ecos writes them.
        """
        audience = self._audience
        line_ids = {fact.id for fact in self._brief.theory}
        repos = resolve_repository_field(issue.repository, audience)
        after = tuple(dict.fromkeys(need for need in issue.needs if need in self._repos_by_key))
        named_items = (resolve_item_name(need, audience) for need in issue.needs if need not in after)
        items = tuple(dict.fromkeys(filter(None, named_items)))
        skills = dict.fromkeys(map(normalize_skill_name, issue.skills))
        roster_skills = list_roster_skills(audience)
        cleaned = replace(
            issue,
            repository=", ".join(str(audience.render_repo_name(repo)) for repo in repos),
            title=" ".join(issue.title.split()),
            body=issue.body.strip(),
            skills=tuple(skill for skill in skills if skill in roster_skills or not (roster_skills and self._by_model)),
            needs=(*after, *(str(audience.render_short_name(item)) for item in items)),
            quote=sanitize_quotation(issue.quote) if self._is_quote_from_plan(issue.quote) else "",
            lines=tuple(line for line in dict.fromkeys(issue.lines) if line in line_ids),
            passages=join_ranges(issue.passages, self._plan_lines),
        )
        return CheckedIssue(cleaned, repos[0], after, items, further_repos=tuple(repos[1:]))

    def list_left_out(self, entries: Sequence[LeftOut], covered: Container[str]) -> tuple[LeftOut, ...]:
        """Return the open lines that are not ``covered``, and then the other parts that the model leaves out.

        Words that the plan lacks are not shown as the plan's.
        """
        lines = [line.id for line in self._brief.theory]
        ids = {normalize_to_words(line.words): line.id for line in self._brief.theory}
        left_out: dict[str, LeftOut] = {line: LeftOut(line, "") for line in lines if line not in covered}
        for entry in entries:
            line = ids.get(normalize_to_words(entry.line), entry.line)
            reason = self.sanitize_reason(entry.why)
            if not reason and line not in lines and self._is_quote_from_plan(line):
                left_out.setdefault(line, LeftOut(sanitize_quotation(line), ""))
            if not reason or (line in covered and entry.verdict in (LeftOutKind.DONE, LeftOutKind.OTHER)):
                continue
            if line in lines:
                left_out[line] = replace(entry, line=line, why=reason)
            else:
                words = sanitize_quotation(line) if self._is_quote_from_plan(line) else ""
                left_out[words or reason] = replace(entry, line=words, why=reason)
        return tuple(left_out.values())

    def sanitize_reason(self, reason: str) -> str:
        """Return a model's ``reason`` as one short plain line, or an empty string if it has a flaw."""
        line = to_plain_line(reason, MAX_QUOTE_LENGTH)
        without_tags = line.replace("<", " ")  # A reason is shown as code, so it may speak of a tag.
        return "" if any(self._text_checker.find_flaws(without_tags, self._audience)) else line

    def find_title_flaws(self, title: str) -> Iterator[DraftFlaw]:
        """Yield the flaws of a title for the plan itself."""
        if len(title) > MAX_PROPOSED_TITLE_LENGTH:
            yield DraftFlaw.TOO_LONG
        elif title:
            yield from self._text_checker.find_flaws(title, self._audience)

    def _find_issue_flaws(self, issue: ProposedIssue) -> Iterator[DraftFlaw]:
        """Yield the flaws of an issue's size, title, skills, quote, criteria, repository and texts."""
        sizes = map(len, (issue.title, issue.body, issue.skills, issue.needs))
        limits = (MAX_PROPOSED_TITLE_LENGTH, MAX_PROPOSED_BODY_LENGTH, MAX_SKILLS_PER_ISSUE, MAX_NEEDS_PER_ISSUE)
        if any(size > limit for size, limit in zip(sizes, limits, strict=True)):
            yield DraftFlaw.TOO_LONG
            return
        if not (issue.title.strip() and all(_SKILL.fullmatch(normalize_skill_name(skill)) for skill in issue.skills)):
            yield DraftFlaw.MALFORMED
        if not all(is_in_plan(passage, self._plan_lines) for passage in issue.passages):
            yield DraftFlaw.PASSAGES
        is_models_task_for_agent = self._by_model and not issue.is_manual
        if is_models_task_for_agent and not self._is_quote_from_plan(issue.quote):
            yield DraftFlaw.NO_QUOTE
        if is_models_task_for_agent and not _LIST_ITEM.search(issue.body):
            yield DraftFlaw.NO_CRITERIA
        names = split_repository_field(issue.repository)
        repos = [resolve_repository_name(name, self._audience) for name in names]
        destinations = [repo for repo in dict.fromkeys(repos) if repo is not None and repo in self._destinations]
        if len(destinations) > MAX_CHOSEN_REPOSITORIES:
            yield DraftFlaw.TOO_MANY
            return
        # A batch goes on without a repository that was archived after the choice.
        unusable = (repo for repo in repos if repo not in self._destinations)
        if not destinations or not all(repo and find_reason_to_leave_out(repo, self._state) for repo in unusable):
            yield DraftFlaw.REPOSITORY
        readers = [self._build_readers(repo) for repo in destinations] or [self._audience]
        for text in (issue.title, issue.body, *issue.skills):
            yield from self._text_checker.find_flaws(text, *readers)

    def _build_readers(self, repo: RepoId) -> Audience:
        return Audience(
            self._state, self._audience.words, self._audience.pages, self._state.repositories[repo].snapshot
        )

    def _is_quote_from_plan(self, quote: str) -> bool:
        """Return whether ``quote`` is a long enough passage of the quotable texts, or a whole open line of the plan."""
        words = normalize_to_words(quote)
        if len(words) >= MIN_QUOTE_CHARS and words in self._quotable_words:
            return True
        return any(words == normalize_to_words(line.words) for line in self._brief.theory)


def _collect_transitive_needs(key: str, needed_keys: Mapping[str, Sequence[str]]) -> set[str]:
    """Return ``key`` and the keys of all issues that it needs directly or indirectly."""
    reached_keys = [key]
    for current in reached_keys:
        reached_keys.extend(other for other in needed_keys[current] if other not in reached_keys)
    return {*reached_keys}


def _sort_by_dependencies(issues: Mapping[str, CheckedIssue]) -> tuple[CheckedIssue, ...]:
    """Return ``issues`` with each after those that it needs, and otherwise in the draft's order."""
    placed: dict[str, CheckedIssue] = {}

    def place_after_needs(key: str) -> None:
        for other in issues[key].after:
            if other not in placed:
                place_after_needs(other)
        placed.setdefault(key, issues[key])

    for key in issues:
        place_after_needs(key)
    return tuple(placed.values())
