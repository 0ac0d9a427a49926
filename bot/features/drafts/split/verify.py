"""Verifies a proposal against the plan and the state. Pure.

An issue with a flaw is dropped, and those that needed it inherit its blockers. A repository or item that the
plan's readers may not see has the same flaw as one that does not exist.
"""

import heapq
import re
from collections import Counter
from collections.abc import Callable, Container, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum

from bot.crews.brief import Brief
from bot.crews.proposal import (
    BODY_LIMIT,
    MOST_DEPENDENCIES,
    MOST_ISSUES,
    QUOTE_LIMIT,
    TITLE_LIMIT,
    LeftOut,
    Proposal,
    ProposedDependency,
    ProposedIssue,
    Verdict,
)
from bot.features.drafts.split.inheritance import inherit_needs, list_skipped
from bot.features.drafts.split.wording import (
    are_told_apart,
    find_addresses,
    find_fetched_addresses,
    has_name,
    keep_words,
    read_rendered,
)
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.say.audience import Audience
from bot.record.inbound import RepositorySnapshot
from bot.state.feature_tables.agents import get_configured_profiles
from bot.state.visibility import may_readers_know
from bot.text.address import is_addressed
from bot.text.hidden import without_invisible
from bot.text.markdown.reader import read
from bot.text.mentions import Mention, read_reference, sightings
from bot.text.plain import borrowed, plain
from bot.text.relations import Grammar
from bot.text.skills import skill_in
from bot.text.tfidf import Index, terms
from bot.vocabulary import FactId, IssueId, RepoId, RepoName
from bot.work.endings import is_dropped
from bot.work.graph import find_reachable
from bot.work.plan import compute_progress

MOST_SKILLS = 5
MOST_NEEDS = 20
SAME = 0.8
"""Titles with at least this cosine name the same work, unless something tells them apart."""
COMPARED = 10_000
"""How many of the newest items are compared with the proposed titles."""
SHORTEST_QUOTE = 12
"""In code points. A whole line of the plan may be shorter."""

_KEY = re.compile(r"N[1-9][0-9]?")
_SKILL = re.compile(r"\w[\w+#.-]{0,29}")
_MENTION = re.compile(r"(?<![A-Za-z0-9])@[A-Za-z0-9]")
_REFERENCE = re.compile(r"(?<![\w./-])[\w./-]{2,}#[1-9][0-9]*")
_LIST = re.compile(r"^[ \t]*(?:[-+*]|[0-9]+[.)])[ \t]+\S", re.MULTILINE)
_KIND = r"(?:repo|repository|dépôt)"


class Flaw(StrEnum):
    MALFORMED = "malformed"
    """Its key is invalid or taken, its title is empty, or a skill is not one word."""
    TOO_LONG = "too-long"
    """Its title, body, skills or dependencies."""
    TOO_MANY = "too-many"
    REPOSITORY = "repository"
    """It is none of :func:`destinations`."""
    UNKNOWN_ITEM = "unknown-item"
    CYCLE = "cycle"
    DUPLICATE = "duplicate"
    NO_QUOTE = "no-quote"
    NO_CRITERIA = "no-criteria"
    MENTION = "mention"
    COMMAND = "command"
    MARKUP = "markup"
    """HTML, an image, or anything else that a reader would not see."""
    ADDRESS = "address"
    """A link or address that the plan does not have. In code, only one that a command fetches from another machine."""
    HIDDEN_NAME = "hidden-name"
    PRIVATE_CODE = "private-code"
    UNCOVERED = "uncovered"


@dataclass(frozen=True, slots=True)
class Problem:
    """It has no words of a model. ``key``: the issue's, if that is valid, or the id of an uncovered line.

    ``item``: the existing item that the issue repeats, or that would wait for it.
    """

    key: str
    flaw: Flaw
    item: IssueId | None = None


@dataclass(frozen=True, slots=True)
class Checked:
    """An issue that may be filed in ``repo``. It depends on the proposed issues ``after``, and on ``waits_for``."""

    issue: ProposedIssue
    repo: RepoId
    after: tuple[str, ...]
    waits_for: tuple[IssueId, ...]
    skipped_lines: tuple[FactId, ...] = ()
    """The lines of the dropped issues that it needed. It waits for what they require."""


@dataclass(frozen=True, slots=True)
class Verified:
    """``issues``: each after those that it needs. ``left_out``: every open line that none of them covers,
    and then the model's verdicts on other parts of the plan.
    """

    issues: tuple[Checked, ...]
    left_out: tuple[LeftOut, ...]
    problems: tuple[Problem, ...]
    dependencies: tuple[ProposedDependency, ...] = ()
    """Only their reasons are verified here; ``dependency_check.py`` does the rest."""


@dataclass(frozen=True, slots=True)
class Findings:
    """What the planner's lookups have shown, and the state does not know."""

    without_issues: frozenset[RepoId] = frozenset()
    """The repositories that have issues turned off."""
    quotes_code: Callable[[str, RepoId], bool] = lambda _text, _where: False
    """Whether a text has code that the readers of a repository may not see."""


def verify(
    proposal: Proposal,
    brief: Brief,
    audience: Audience,
    *,
    by_model: bool = True,
    findings: Findings | None = None,
) -> Verified:
    """Without ``by_model``, issues need no quote and no criteria, and may have links and repeat work."""
    verifier = _Verifier(proposal, brief, audience, by_model, findings or Findings())
    kept = dict[str, Checked]()
    problems = list[Problem]()
    keys = Counter(issue.key for issue in proposal.issues)
    for place, issue in enumerate(proposal.issues):
        key = issue.key if _KEY.fullmatch(issue.key) else ""
        if place >= MOST_ISSUES:
            problems.append(Problem(key, Flaw.TOO_MANY))
        elif not key or keys[key] > 1:
            problems.append(Problem(key, Flaw.MALFORMED))
        elif found := [*verifier.problems(issue)]:
            problems += found
        else:
            kept[key] = verifier.checked(issue)
    if by_model:
        for problem in verifier.duplicates([*kept.values()]):
            problems.append(problem)
            del kept[problem.key]
    after = {key: [need for need in checked.after if need in kept] for key, checked in kept.items()}
    cyclic = [key for key in kept if any(key in _below(need, after) for need in after[key])]
    problems += (Problem(key, Flaw.CYCLE) for key in cyclic)
    sound = {key: checked for key, checked in kept.items() if key not in cyclic}
    issues = _ordered(verifier.pass_on_blockers(proposal.issues, sound, problems))
    covered = {line for checked in issues for line in checked.issue.lines}
    left_out = verifier.list_left_out(proposal.left_out, covered)
    meant = {line for issue in proposal.issues for line in issue.lines}
    if proposal.lines_read:  # The model need not explain the lines that it did not get to read.
        meant |= {fact.id for fact in brief.theory[proposal.lines_read :]}
    unexplained = (
        entry.line for entry in left_out if by_model and not (entry.why or entry.line in meant)
    )
    problems += (Problem(line, Flaw.UNCOVERED) for line in unexplained)
    dependencies = tuple(
        replace(dependency, why=verifier.reason(dependency.why))
        for dependency in proposal.dependencies[:MOST_DEPENDENCIES]
    )
    return Verified(issues, left_out, tuple(dict.fromkeys(problems)), dependencies)


def drop_issue(key: str, issues: Sequence[Checked], audience: Audience) -> list[Checked]:
    """Return the verified ``issues`` without one. Those that needed it inherit its blockers."""
    dropped = next(checked for checked in issues if checked.issue.key == key)
    rest: list[Checked] = []
    for heir in issues:
        if key in heir.after:
            after = tuple(dict.fromkeys(own for own in (*heir.after, *dropped.after) if own != key))
            known = (
                it
                for it in dropped.waits_for
                if may_readers_know(audience.state, it.repo, heir.repo)
            )
            items = tuple(dict.fromkeys((*heir.waits_for, *known)))
            issue = replace(
                heir.issue, needs=(*after, *map(str, map(audience.render_short_name, items)))
            )
            rest.append(replace(heir, issue=issue, after=after, waits_for=items))
        elif heir is not dropped:
            rest.append(heir)
    return rest


def destinations(plan: IssueId, audience: Audience) -> list[RepoId]:
    """Where ecos can file issues that the readers of ``plan`` may see, and whose readers may see ``plan``."""
    state = audience.state
    return [
        repo
        for repo, one in state.repositories.items()
        if one.installation is not None
        and not (one.snapshot.archived or state.is_inaccessible(one))
        and audience.can_name_repo(repo)
        and may_readers_know(state, plan.repo, repo)
    ]


def join_given_texts(brief: Brief) -> str:
    """Return what an issue may quote and repeat: the plan, a wish, and the proposal that the wish revises."""
    texts = [brief.title, brief.text]
    if brief.wish:
        texts.append(brief.wish.words)
        if brief.wish.earlier:
            for issue in brief.wish.earlier.issues:
                texts += (issue.title, issue.body, issue.quote)
    return "\n".join(texts)


def known_skills(audience: Audience) -> list[str]:
    """Those that somebody on the roster has."""
    profiles = get_configured_profiles(audience.state).values()
    return sorted({skill for profile in profiles for skill, _ in profile.skills})


def repository_named(words: str, audience: Audience) -> RepoId | None:
    """``None`` also if the readers may not see it."""
    owner, _, name = words.strip().rpartition("/")
    names = name_lookup.build_name_resolver(audience.where, audience.state)
    meant = RepoName(owner, name) if owner else names.resolve_name(name.casefold())
    known = audience.state.resolve_repository_name(meant) if meant else None
    return known.snapshot.id if known and audience.can_name_repo(known.snapshot.id) else None


def item_named(words: str, audience: Audience) -> IssueId | None:
    """``None`` also if the readers may not see it."""
    mention = read_reference(words.strip(), 0, _grammar(audience))
    return _item(mention, audience) if mention else None


def _item(mention: Mention, audience: Audience) -> IssueId | None:
    found = name_lookup.look_up_mention(mention, audience.where, audience.state)
    known = (
        found is not None and found[1] in audience.state.items and audience.can_see_item(found[1])
    )
    return found[1] if found and known else None


def _grammar(audience: Audience) -> Grammar:
    assert audience.state.app is not None, "no draft is made before ecos knows its account"
    return name_lookup.get_thread_grammar(audience.state, audience.state.app, audience.where)


class _Verifier:
    def __init__(
        self,
        proposal: Proposal,
        brief: Brief,
        audience: Audience,
        by_model: bool,
        findings: Findings,
    ) -> None:
        self._quotes_code = findings.quotes_code
        self._brief = brief
        self._audience = audience
        self._by_model = by_model
        self._state = audience.state
        self._keys = {one.key for one in proposal.issues}
        self._destinations = {*destinations(brief.target, audience)} - findings.without_issues
        self._plan = join_given_texts(brief)
        self._words = keep_words(self._plan)

    def problems(self, issue: ProposedIssue) -> Iterator[Problem]:
        for flaw in self._flaws(issue):
            yield Problem(issue.key, flaw)
        repo = repository_named(issue.repository, self._audience)
        for name in issue.needs[:MOST_NEEDS]:
            if problem := self._check_need(issue.key, name, repo):
                yield problem

    def _check_need(self, key: str, name: str, repo: RepoId | None) -> Problem | None:
        """Say why the issue ``key`` in ``repo`` cannot wait for ``name``, if it cannot."""
        if name in self._keys:
            return None
        item = item_named(name, self._audience)
        if item is None or (
            repo is not None and not may_readers_know(self._state, item.repo, repo)
        ):
            return Problem(key, Flaw.UNKNOWN_ITEM)
        if self._brief.target in {
            item,
            *find_reachable(item, self._audience.work.list_awaited_items),
        }:
            return Problem(key, Flaw.CYCLE, item)
        return None

    def pass_on_blockers(
        self,
        proposed: Sequence[ProposedIssue],
        kept: Mapping[str, Checked],
        problems: Sequence[Problem],
    ) -> dict[str, Checked]:
        """Let the ``kept`` issues wait for what the dropped ones needed, and for open items that those repeat."""
        audience = self._audience
        dropped = {issue.key: issue for issue in proposed if issue.key not in kept}
        absent = {key: issue.needs[:MOST_NEEDS] for key, issue in dropped.items()}
        for problem in problems:
            if problem.flaw is Flaw.DUPLICATE and problem.item and audience.is_open(problem.item):
                absent[problem.key] += (str(audience.render_short_name(problem.item)),)
        inherited = inherit_needs({key: heir.issue.needs for key, heir in kept.items()}, absent)
        heirs: dict[str, Checked] = {}
        for key, heir in kept.items():
            needs = [name for name in inherited[key] if not self._check_need(key, name, heir.repo)]
            skipped = list_skipped(heir.issue.needs, absent)
            lines = tuple(line for gone in skipped for line in dropped[gone].lines)
            checked = self.checked(replace(heir.issue, needs=tuple(needs[:MOST_NEEDS])))
            heirs[key] = replace(checked, skipped_lines=lines)
        return heirs

    def checked(self, issue: ProposedIssue) -> Checked:
        """For an issue without problems. Names are then written as ecos writes them."""
        audience = self._audience
        lines = {one.id for one in self._brief.theory}
        repo = repository_named(issue.repository, audience)
        assert repo is not None
        after = tuple(dict.fromkeys(one for one in issue.needs if one in self._keys))
        named = (item_named(one, audience) for one in issue.needs if one not in after)
        items = tuple(dict.fromkeys(filter(None, named)))
        skills = dict.fromkeys(map(skill_in, issue.skills))
        known = known_skills(audience)
        cleaned = replace(
            issue,
            repository=str(audience.render_repo_name(repo)),
            title=" ".join(issue.title.split()),
            body=issue.body.strip(),
            skills=tuple(one for one in skills if one in known or not (known and self._by_model)),
            needs=(*after, *(str(audience.render_short_name(one)) for one in items)),
            quote=borrowed(issue.quote),
            lines=tuple(one for one in dict.fromkeys(issue.lines) if one in lines),
        )
        return Checked(cleaned, repo, after, items)

    def list_left_out(
        self, entries: Sequence[LeftOut], covered: Container[str]
    ) -> tuple[LeftOut, ...]:
        """Return what ``Verified.left_out`` has. Words that the plan lacks are not shown as the plan's."""
        lines = [line.id for line in self._brief.theory]
        ids = {keep_words(line.words): line.id for line in self._brief.theory}
        found: dict[str, LeftOut] = {
            line: LeftOut(line, "") for line in lines if line not in covered
        }
        for entry in entries:
            line = ids.get(keep_words(entry.line), entry.line)
            why = self.reason(entry.why)
            if not why or (line in covered and entry.verdict in (Verdict.DONE, Verdict.OTHER)):
                continue
            if line in lines:
                found[line] = replace(entry, line=line, why=why)
            else:
                words = borrowed(line) if self._is_quoted(line) else ""
                found[words or why] = replace(entry, line=words, why=why)
        return tuple(found.values())

    def reason(self, why: str) -> str:
        """Empty if it has a flaw."""
        line = plain(why, QUOTE_LIMIT)
        return "" if any(self._text_flaws(line, self._audience)) else line

    def duplicates(self, issues: Sequence[Checked]) -> Iterator[Problem]:
        """Each is compared with the plan's work, and with the items and earlier proposed issues of its repository."""
        audience = self._audience
        state = self._state
        plan = self._brief.target
        repos = {one.repo for one in issues}
        work = compute_progress(plan, audience.work).items
        near = (one for one in state.items.values() if one.id.repo in repos)
        newest = heapq.nlargest(COMPARED, near, key=lambda one: (one.created_at, one.id))
        others = sorted(work.union(one.id for one in newest) - {plan})
        titles: dict[IssueId | int, str] = {
            one: audience.words(state.items[one].title) or ""
            for one in others
            if one in state.items and not is_dropped(one, state)
        }
        titles |= {place: one.issue.title for place, one in enumerate(issues)}
        index = Index((key, terms(title)) for key, title in titles.items())
        for place, one in enumerate(issues):
            for other, score in index.search(terms(one.issue.title)):
                if score < SAME:
                    break
                if isinstance(other, int):
                    item = None
                    earlier = issues[other]
                    are_steps = earlier.issue.key in one.after or one.issue.key in earlier.after
                    are_same_words = terms(titles[other]) == terms(one.issue.title)
                    counts = other < place and earlier.repo == one.repo
                    counts = counts and (are_same_words or not are_steps)
                else:
                    item = other
                    counts = other.repo == one.repo or other in work
                if counts and not are_told_apart(titles[other], one.issue.title):
                    yield Problem(one.issue.key, Flaw.DUPLICATE, item)
                    break

    def _flaws(self, issue: ProposedIssue) -> Iterator[Flaw]:
        sizes = map(len, (issue.title, issue.body, issue.skills, issue.needs))
        limits = TITLE_LIMIT, BODY_LIMIT, MOST_SKILLS, MOST_NEEDS
        if any(size > limit for size, limit in zip(sizes, limits, strict=True)):
            yield Flaw.TOO_LONG
            return
        if not (issue.title.strip() and all(_SKILL.fullmatch(skill_in(s)) for s in issue.skills)):
            yield Flaw.MALFORMED
        if self._by_model and not self._is_quoted(issue.quote):
            yield Flaw.NO_QUOTE
        if self._by_model and not _LIST.search(issue.body):
            yield Flaw.NO_CRITERIA
        repo = repository_named(issue.repository, self._audience)
        there = self._audience
        if repo is None or repo not in self._destinations:
            yield Flaw.REPOSITORY
        else:
            where = self._state.repositories[repo].snapshot
            there = Audience(self._state, there.words, there.pages, where)
        for text in (issue.title, issue.body, *issue.skills):
            yield from self._text_flaws(text, there)

    def _is_quoted(self, quote: str) -> bool:
        words = keep_words(quote)
        if len(words) >= SHORTEST_QUOTE and words in self._words:
            return True
        return any(words == keep_words(line.words) for line in self._brief.theory)

    def _text_flaws(self, text: str, there: Audience) -> Iterator[Flaw]:
        """``there``: its readers once it is filed."""
        prose, links, hides = read_rendered(text)
        if hides or without_invisible(text) != text:
            yield Flaw.MARKUP
        if _MENTION.search(prose):
            yield Flaw.MENTION
        slug = self._state.app.slug if self._state.app else "ecos"
        if any(is_addressed(line, slug) for line in f"{text}\n{prose}".splitlines()):
            yield Flaw.COMMAND
        addresses = {*links, *find_addresses(prose), *find_fetched_addresses(text)}
        if self._by_model and not addresses <= find_addresses(self._plan):
            yield Flaw.ADDRESS
        if not self._cites_known(text, prose, there):
            yield Flaw.UNKNOWN_ITEM
        if any(self._names(f"{text}\n{prose}", one) for one in self._hidden(there)):
            yield Flaw.HIDDEN_NAME
        places = {self._brief.target.repo, *([there.where.id] if there.where else ())}
        if any(self._quotes_code(text, place) for place in places):
            yield Flaw.PRIVATE_CODE

    def _cites_known(self, text: str, prose: str, there: Audience) -> bool:
        """Whether each reference means the same known item in the proposal and in the filed issue.

        An unknown one is allowed if the plan has it too: it may be an upstream item, or a name such as PKCS#11.
        """
        grammar = _grammar(self._audience)
        found = (one.mention for line in read(text).lines for one in sightings(line, text, grammar))
        cited: dict[str, Mention | None] = {text[one.start : one.end]: one for one in found}
        cited |= {one: read_reference(one, 0, grammar) for one in _REFERENCE.findall(prose)}
        for words, mention in cited.items():
            item = mention and _item(mention, self._audience)
            filed = mention and _item(mention, there)
            if item != filed or not (
                item or re.search(rf"{re.escape(words)}(?![0-9])", self._plan)
            ):
                return False
        return True

    def _hidden(self, there: Audience) -> Iterator[RepositorySnapshot]:
        for repo, one in self._state.repositories.items():
            if not (self._audience.can_name_repo(repo) and there.can_name_repo(repo)):
                yield one.snapshot

    def _names(self, text: str, hidden: RepositorySnapshot) -> bool:
        """A name that the plan has, or that a visible repository has too, reveals nothing."""
        name = hidden.name.name
        folded = text.casefold()
        if name.casefold() not in folded:
            return False
        if has_name(text, re.escape(str(hidden.name))):
            return not has_name(self._plan, re.escape(str(hidden.name)))
        word = re.escape(name)
        if repository_named(name, self._audience) not in (None, hidden.id) or has_name(
            self._plan, word
        ):
            return False
        if not name.isalpha():
            return has_name(text, word)
        # It may be an ordinary word, unless it has the name's capitals within a sentence.
        spelled = rf"(?<=\w )(?-i:{word})" if name.istitle() else f"(?-i:{word})"
        called = rf"`{word}`|{word} ?#[0-9]+|{word} {_KIND}|{_KIND} {word}"
        return has_name(text, called if name.islower() else f"{called}|{spelled}")


def _below(key: str, after: Mapping[str, Sequence[str]]) -> set[str]:
    """``key``, and all that it needs."""
    found = [key]
    for one in found:
        found.extend(other for other in after[one] if other not in found)
    return {*found}


def _ordered(issues: Mapping[str, Checked]) -> tuple[Checked, ...]:
    """In the proposal's order as far as dependencies allow."""
    placed: dict[str, Checked] = {}

    def place(key: str) -> None:
        for other in issues[key].after:
            if other not in placed:
                place(other)
        placed.setdefault(key, issues[key])

    for key in issues:
        place(key)
    return tuple(placed.values())
