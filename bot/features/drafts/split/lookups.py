"""What the crew of a split may read: its brief, and the answers of its tools.

Everything in them may be seen by the plan's readers, and read by an agent: a text of an outsider is left out until a
maintainer approves it, and hidden text is removed. The crew's process has no token, so the bot answers.
"""

from collections.abc import Iterable
from contextlib import suppress
from dataclasses import replace
from functools import partial
from typing import Any

from bot.api.passage import Passages
from bot.crews.brief import WORDS_LIMIT, Brief, Theory, TheoryFact, WorkFact
from bot.crews.proposal import (
    BODY_LIMIT,
    CODE_LOOKUPS,
    MOST_ISSUES,
    TITLE_LIMIT,
    FileQuestion,
    Lookup,
    Proposal,
    Question,
)
from bot.crews.split.course import Remark, json_text
from bot.crews.strict_json import MalformedJson, noun_of
from bot.errors import Outage
from bot.features.drafts.split import paths, verify
from bot.features.drafts.split.code.readings import Readings
from bot.features.drafts.split.code.tools import CodeTools
from bot.features.drafts.split.dependency_check import advise_on_dependencies
from bot.features.drafts.split.discussion import DISCUSSION_LIMIT, Discussion, fetch_discussion
from bot.features.drafts.split.texts import TEXTS
from bot.features.drafts.split.verify import Flaw, Problem, Verified
from bot.features.drafts.stamps import work_of
from bot.features.drafts.writers import briefing
from bot.github import reader
from bot.github.files.tree import Tree
from bot.github.port import Call
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.item_terms import list_item_terms
from bot.record.draft import DraftPurpose
from bot.record.snapshots import Actor
from bot.state.feature_tables.plans import FILED_LINES, PLAN_ENTRIES
from bot.state.model import State
from bot.text.entries import Entry
from bot.text.escape import code
from bot.text.markdown.reader import read
from bot.text.outline import outline
from bot.text.plain import plain, shortened
from bot.text.relations import grammar
from bot.text.section import without_sections
from bot.text.templates import Markdown
from bot.text.tfidf import BODY, Index, terms
from bot.vocabulary import FactId, InstallationId, Instant, IssueId, Permission, RepoId, TextId
from bot.work.listing import read_listing
from bot.work.plan import is_pull_request

MOST_QUESTIONS = 60
"""Of the tools, in one split."""
RESULTS = 8
REPOSITORIES = 200
LINKS = 20
TEXT_LIMIT = 3_000
DESCRIPTION_LIMIT = 120
"""Code points that are shown of a body, and of a repository's description."""
_PAGES = 10

_ADVICE = {
    Flaw.MALFORMED: "Give each issue its own key (N1, N2 …) and a title. A skill is one word.",
    Flaw.TOO_LONG: f"A title has at most {TITLE_LIMIT} characters and a body {BODY_LIMIT}; "
    f"an issue has at most {verify.MOST_SKILLS} skills and {verify.MOST_NEEDS} needs.",
    Flaw.TOO_MANY: f"Propose at most {MOST_ISSUES} issues, and list the other lines as left out.",
    Flaw.REPOSITORY: "No issue can be filed in this repository. Choose one of: {repositories}.",
    Flaw.UNKNOWN_ITEM: "It needs or cites something that does not exist. Use only keys of this "
    "proposal, and items that you were shown, each with its repository.",
    Flaw.CYCLE: "Its needs form a cycle, so it could never start. Remove one of them.",
    Flaw.DUPLICATE: "It repeats the item named here, or else an earlier issue of this proposal. "
    "Remove it, and list its lines as left out if no issue covers them.",
    Flaw.NO_QUOTE: "Its quote is not in the plan. Copy a few words of the plan exactly.",
    Flaw.NO_CRITERIA: "Its body has no list of acceptance criteria.",
    Flaw.MENTION: "Remove each @name, or put it in backticks if it is code.",
    Flaw.COMMAND: "No line may be a command for ecos.",
    Flaw.MARKUP: "Remove HTML, images and invisible text. Put code with < in backticks.",
    Flaw.ADDRESS: "Remove each link and web address that the plan does not have. One that is a "
    "value in code may stay in backticks, unless a command fetches it from another machine.",
    Flaw.HIDDEN_NAME: "Name no repository but these: {repositories}.",
    Flaw.PRIVATE_CODE: "It has words, names or paths from files that the readers of its repository "
    "may not see. Say what is wanted in the plan's own words.",
    Flaw.UNCOVERED: "No issue covers this line. Add it to the lines of one, or to left_out with a "
    "reason in plain words.",
}
"""For the planner. People read the texts of the proposal's comment instead."""


def find_filed_lines(plan: IssueId, audience: Audience) -> dict[int, IssueId | None]:
    """Find the issue that a split filed for each line, by the line's start. ``None``: it is being filed.

    An issue counts before ecos has read it, which may take until the next poll.
    """
    state = audience.state
    served = FILED_LINES.of(state).get(plan)
    known = PLAN_ENTRIES.of(state).get(plan)
    if served is None or known is None or served.text != known.text:
        return {}
    parts = audience.work.get_neighbours(plan).parts
    counted = (line for line in served.lines if line.item is None or line.item in parts)
    return {line.start: line.item for line in counted}


def open_lines(item: IssueId, audience: Audience) -> list[Entry]:
    """The unticked entries of a plan that have no work. An entry whose item was not found may have some.

    A line such as ``- [ ] #3`` asks for no new issue, also if that item is no part of the plan, as after an unlink.
    """
    known = PLAN_ENTRIES.of(audience.state).get(item)
    if known is None:
        return []
    listing = read_listing(item, audience.work, as_master=True)  # A split tracks its plan.
    starts = {
        entry.start
        for entry in listing.entries
        if entry.ticked is False and not entry.unresolved
        if not any(named in audience.work.state.items for named in entry.items)
    }
    starts -= find_filed_lines(item, audience).keys()
    starts -= {entry.start for entry in known.entries if entry.items and not entry.in_passing}
    source = audience.words(known.text) if starts else None
    entries = outline(read(source), grammar(), WORDS_LIMIT) if source else ()
    return [one for one in entries if one.start in starts]


class Lookups(Passages):
    """For one split of ``plan``. ``shown``: the items whose words the crew got; number 0 for a repository's files."""

    def __init__(self, plan: IssueId, context: Context, around: GatherDependencies) -> None:
        self._plan = plan
        self._context = context
        self._around = around
        self._roles: dict[tuple[Actor, RepoId], Permission] = {}
        self._index: Index[IssueId] | None = None
        self._asked = 0
        self._made_remarks: set[Remark] = set()
        self._listed: set[InstallationId] = set()
        self._descriptions: dict[RepoId, str] = {}
        self._without_issues: set[RepoId] = set()
        self._knows_all_read = True
        self._code = CodeTools(plan, context, self._audience)
        self._discussion: Discussion | None = None
        self._items: set[IssueId] = set()

    @property
    def shown(self) -> set[IssueId]:
        repos = {*self._code.seen, *self._code.unshared, *self._code.unavailable}
        return self._items | {IssueId(repo, 0) for repo in repos}

    @property
    def state(self) -> State:
        return self._context.state

    def words(self, text: TextId | None) -> str | None:
        return self._context.history.text(text) if text else None

    def write_readings(self) -> str:
        """Return what the crew has read of files, for :meth:`resume`."""
        return json_text(Readings(tuple(self._code.readings)))

    async def resume(self, logged: str | None) -> None:
        """Read again what the crew read before a restart. ``logged``: ``None`` if the log lacks it."""
        try:
            readings = noun_of(Readings, logged or "").readings
        except MalformedJson:
            self._knows_all_read = False
        else:
            self._knows_all_read = await self._code.read_again(readings)

    async def role(self, user: Actor, repo: RepoId) -> Permission:
        """Ask until GitHub answers: after a failed call, a maintainer's plan would pass for an outsider's."""
        context = self._context
        failures = 0
        while True:
            try:
                return await self._ask_role(user, repo)
            except Outage:
                pause = context.limits.compute_backoff(failures)
                await context.scheduler.sleep_until(Instant(context.now + pause))
                failures += 1

    async def _ask_role(self, user: Actor, repo: RepoId) -> Permission:
        known = self.state.repositories.get(repo)
        if known is None or known.installation is None:
            return Permission.NONE
        if (user, repo) not in self._roles:
            call = reader.permission_call(known.installation, known.snapshot.name, user.login)
            self._roles[user, repo] = reader.read_permission(
                await self._context.send(call), user.id
            )
        return self._roles[user, repo]

    async def brief(self, purpose: DraftPurpose) -> Brief | None:
        """``None`` if the plan has no text. Its ``text`` is empty if an agent may not read it."""
        audience = self._audience()
        app = self._around.app or self.state.app
        known = audience.state.items.get(self._plan)
        linked = work_of(self._plan, audience.state)
        made = briefing.brief(self._plan, purpose, audience, app, linked) if app else None
        if made is None or known is None or known.body is None:
            return None
        lines = open_lines(self._plan, audience)
        theory = tuple(
            TheoryFact(FactId(f"T{place}"), Theory.TASK, line.words, ticked=False)
            for place, line in enumerate(lines[: briefing.THEORY_LIMIT], start=1)
        )
        _, body = await self.passages(self._plan)
        text = replace(body, source=without_sections(body.source or "")).text()
        work = tuple([await self._readable(one) for one in made.work])
        omitted = len(lines) - len(theory)
        made = replace(made, reads_code=self._context.limits.model_reads_code)
        return replace(made, theory=theory, work=work, omitted=omitted, text=(text or "").strip())

    async def answer(self, brief: Brief, question: Question) -> str:
        """As JSON. Implements ``Job.ask``."""
        answering = self._answer(brief, question)
        return json_text(await self._context.scheduler.start(answering, persistent=True))

    async def verified(self, proposal: Proposal, brief: Brief) -> Verified:
        """A model's proposal, verified in a thread, since it is compared with thousands of titles."""
        await self._list_repositories()
        marked = (await self._check_paths(proposal)).proposal
        discussion = await self._fetch_comments(DISCUSSION_LIMIT)
        texts = (brief.text, *(comment.text for comment in discussion.comments))
        brief = replace(brief, text="\n\n".join(texts))  # an issue may quote a comment
        findings = verify.Findings(
            without_issues=frozenset(self._without_issues),
            quotes_code=self._code.make_guard(brief, knows_all=self._knows_all_read),
        )
        check = partial(verify.verify, findings=findings)
        return await self._context.run_in_thread(partial(check, marked, brief, self._audience()))

    def describe_unseen(self, brief: Brief) -> list[Markdown]:
        """Return the proposal's paragraphs on what the planner could not see."""
        audience = self._audience()
        say = TEXTS[audience.language]
        if not (brief.reads_code and self._context.limits.model_reads_code):
            return [say.saw_no_code()]
        paragraphs = []
        if self._discussion and not self._discussion.is_whole:
            paragraphs.append(say.saw_not_all_comments())
        if names := _name_repositories(self._code.unshared, audience):
            paragraphs.append(say.saw_no_unshared_code(names=names))
        if names := _name_repositories(self._code.unavailable, audience):
            paragraphs.append(say.saw_no_unavailable_code(names=names))
        return paragraphs

    async def _check_paths(self, proposal: Proposal) -> paths.CheckedPaths:
        trees = {}
        for name in sorted(paths.list_repositories(proposal)):
            repo = verify.repository_named(name, self._audience()) if name else self._plan.repo
            if repo is not None and (tree := await self._list_files(repo)):
                trees[name] = tree
        mark = str(TEXTS[self._audience().language].new_path())
        return await self._context.run_in_thread(partial(paths.check_paths, proposal, trees, mark))

    async def _list_files(self, repo: RepoId) -> Tree | None:
        """Return the files of ``repo``; ``None`` if the plan's readers may not see them, or GitHub fails."""
        try:
            checkout = await self._code.check_out(repo)
        except Outage:
            return None
        return checkout.whole_tree if checkout else None

    async def _answer(self, brief: Brief, question: Question) -> object:
        tools = {
            Lookup.SEARCH: self._search,
            Lookup.ITEM: self._item,
            Lookup.REPOSITORIES: self._repositories,
            Lookup.README: self._readme,
        }
        try:
            if question.lookup is Lookup.CHECK:
                return await self._check(noun_of(Proposal, question.argument), brief)
            if question.lookup is Lookup.COMMENTS:
                return await self._fetch_comments(int(question.argument))
            self._asked += 1
            if self._asked > MOST_QUESTIONS:
                return {"error": "You have used all your lookups. Give your answer now."}
            if question.lookup in CODE_LOOKUPS:
                return await self._read_code(question.lookup, question.argument)
            return await tools[question.lookup](question.argument[:WORDS_LIMIT])
        except Outage:
            return {"error": "GitHub does not give this at present. Go on without it."}
        except Exception as error:  # noqa: BLE001 it would end the replica
            self._context.warn(f"split: {question.lookup} failed with {type(error).__name__}")
            return {"error": "This lookup failed. Go on without it."}

    async def _check(self, proposal: Proposal, brief: Brief) -> object:
        found = await self.verified(proposal, brief)
        problems: list[object] = [*map(self._advice, found.problems)]
        problems += advise_on_dependencies(found.dependencies, self._plan, self._audience())
        if self._context.limits.model_reads_code:  # The remarks reveal which files exist.
            remarks = (await self._check_paths(proposal)).remarks
            problems += (remark for remark in remarks if remark not in self._made_remarks)
            # Each remark is made only once: ecos mends what remains, and the critic gets its turn.
            self._made_remarks.update(remarks)
        return {"problems": problems[: 4 * MOST_ISSUES]}

    async def _search(self, words: str) -> object:
        if self._index is None:
            self._index = await self._context.run_in_thread(partial(_index, self._audience()))
        found = [one for one, _ in self._index.search(terms(words)) if one != self._plan]
        rows: list[object] = []
        for item in found[: 3 * RESULTS]:
            if len(rows) < RESULTS and (row := await self._row(item)):
                rows.append({**row, "body": plain(row["body"], BODY)})
        return {"words": words, "items": rows}

    async def _item(self, name: str) -> object:
        item = verify.item_named(name, self._audience())
        row = await self._row(item) if item else None
        if item is None or row is None:
            return {"error": "There is no such item that you may read. Write it as repository#12."}
        audience = self._audience()
        linked = {
            "needs": audience.work.find_stated_dependencies(item),
            "part_of": audience.work.find_parents(item),
            "work": audience.work.find_work_items(item),
        }
        named = {
            key: [*map(audience.render_short_name, sorted(its)[:LINKS])]
            for key, its in linked.items()
        }
        return {**row, **named}

    async def _row(self, item: IssueId) -> dict[str, Any] | None:
        """``None`` if the crew may not read it."""
        if item not in self.state.items:
            return None
        title, body = await self.passages(item)
        audience = self._audience()
        if not (body.readable and audience.can_see_item(item) and item in audience.state.items):
            return None
        self._items.add(item)
        return {
            "item": audience.render_short_name(item),
            "kind": "pull request" if is_pull_request(item, audience.work) else "issue",
            "status": audience.work.get_status(item).value,
            "title": title.text(),
            "body": shortened(body.text() or "", TEXT_LIMIT),
        }

    async def _readable(self, work: WorkFact) -> WorkFact:
        row = await self._row(work.item)
        title = (row["title"] or "") if row else ""
        body = row["body"] if row else ""
        return replace(work, title=plain(title, WORDS_LIMIT), body=plain(body, WORDS_LIMIT))

    async def _repositories(self, _: str) -> object:
        await self._list_repositories()
        audience = self._audience()
        repos = self._destinations()
        rows = {
            audience.render_repo_name(one): plain(
                self._descriptions.get(one, ""), DESCRIPTION_LIMIT
            )
            for one in repos[:REPOSITORIES]
        }
        more = {"not_listed": len(repos) - len(rows)} if len(repos) > len(rows) else {}
        return {"repositories": rows, **more, "skills": verify.known_skills(audience)}

    async def _list_repositories(self) -> None:
        """Learn the descriptions of the destinations, and which of them have issues turned off."""
        homes = (self.state.repositories[repo].installation for repo in self._destinations())
        for installation in sorted({*filter(None, homes)} - self._listed):
            with suppress(Outage):  # the next lookup asks again
                await self._list_installation(installation)
                self._listed.add(installation)

    async def _list_installation(self, installation: InstallationId) -> None:
        call: Call | None = reader.installation_repositories_call(installation)
        for _ in range(_PAGES):
            if call is None:
                break
            outcome = await self._context.send(call)
            for repository in reader.read_whole_repositories(outcome):
                self._descriptions[repository.id] = repository.description or ""
                if repository.has_issues is False:
                    self._without_issues.add(repository.id)
            call = reader.next_page(call, outcome)

    async def _readme(self, name: str) -> object:
        return await self._code.answer(Lookup.README, FileQuestion(name, "", ""))

    async def _read_code(self, lookup: Lookup, arguments: str) -> object:
        if not self._context.limits.model_reads_code:
            return {"error": "You may not read files. Go on without them."}
        asked = noun_of(FileQuestion, arguments)
        return await self._code.answer(lookup, replace(asked, words=asked.words[:WORDS_LIMIT]))

    async def _fetch_comments(self, room: int) -> Discussion:
        if self._discussion is None and self._context.limits.model_reads_code:
            self._discussion = await fetch_discussion(self._plan, room, self, self._context.send)
        return self._discussion or Discussion()

    def _advice(self, problem: Problem) -> dict[str, str]:
        audience = self._audience()
        names = ", ".join(map(audience.render_repo_name, self._destinations()[:LINKS]))
        advice = _ADVICE[problem.flaw].format(repositories=names)
        item = f" The item: {audience.render_short_name(problem.item)}." if problem.item else ""
        return {"key": problem.key, "text": advice + item}

    def _destinations(self) -> list[RepoId]:
        """The plan's repository, those of its work, and then the others by name."""
        state = self.state
        near = {one.repo for one in work_of(self._plan, state)}
        return sorted(
            {*verify.destinations(self._plan, self._audience())} - self._without_issues,
            key=lambda repo: (
                repo != self._plan.repo,
                repo not in near,
                str(state.repositories[repo].snapshot.name).casefold(),
            ),
        )

    def _audience(self) -> Audience:
        """It reads texts without the cache, which is not made for threads."""
        where = self.state.repositories[self._plan.repo].snapshot
        return Audience(self.state, self._context.history.text, self._context.pages, where)


def _name_repositories(repos: Iterable[RepoId], audience: Audience) -> Markdown:
    names = sorted(
        audience.render_repo_name(repo) for repo in repos if audience.can_name_repo(repo)
    )
    return Markdown(", ".join(map(code, names)))


def _index(audience: Audience) -> Index[IssueId]:
    return Index(list_item_terms(audience))
