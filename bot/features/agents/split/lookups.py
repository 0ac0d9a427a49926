"""Provides what the crew of a split may read: its brief, and the answers of its tools.

Everything in them may be seen by the plan's readers, and read by an agent: a text of an outsider is left out
until a maintainer approves it, and hidden text is removed. The crew's process has no token, so the bot
answers.
"""

from collections.abc import Collection, Container, Iterable, Mapping
from copy import replace
from functools import partial
from typing import Any

from bot.api.attributed_text import TextTrustChecker
from bot.basics.errors import Outage
from bot.basics.vocabulary import FactId, Instant, IssueId, ItemState, Permission, RepoId, TextId
from bot.crews.brief import MAX_FACT_TEXT_LENGTH, Brief, PlanLineKind, TheoryFact, WorkFact
from bot.crews.serialization import MalformedJson, parse_dataclass
from bot.crews.split.due_steps import DraftNote, dump_prompt_json
from bot.crews.split_draft import (
    CODE_LOOKUPS,
    MAX_PROPOSED_ISSUES,
    FileQuestion,
    LookupKind,
    LookupQuestion,
    SplitDraft,
)
from bot.features.agents.split import paths, verify
from bot.features.agents.split.dependency_check import advise_on_dependencies
from bot.features.agents.split.destinations import Destinations
from bot.features.agents.split.discussion import MAX_DISCUSSION_CHARS, PlanComments, fetch_discussion
from bot.features.agents.split.open_lines import list_lines_without_work
from bot.features.agents.split.planner_advice import PLANNER_ADVICE
from bot.features.agents.split.surroundings import PlanSurroundings, group_dependents, list_destinations
from bot.features.agents.split_drafts.code.lookup_records import FileLookupRecords
from bot.features.agents.split_drafts.code.tools import CodeTools
from bot.features.agents.split_drafts.earlier_work.reader import MAX_NAMED_CHARS, NamedItemReader
from bot.features.agents.split_drafts.flaws import DraftProblem
from bot.features.agents.split_drafts.names import resolve_item_name, resolve_repository_name
from bot.features.agents.split_drafts.passages.whole_plan import get_plan_version, read_whole_plan
from bot.features.agents.split_drafts.repositories import list_given_repositories
from bot.features.agents.split_drafts.texts import TEXTS
from bot.features.agents.split_drafts.verified import VerifiedDraft
from bot.features.plans.drafts.stamps import list_linked_work
from bot.features.plans.drafts.writers import briefing
from bot.github import reader
from bot.github.files.tree import FileTree
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.item_terms import list_item_terms
from bot.record.draft import DraftPurpose
from bot.record.snapshots import Actor
from bot.state.feature_tables.uses import list_uses
from bot.state.model import State
from bot.state.own_texts import is_copy_of_given_plan
from bot.text.escape import format_inline_code
from bot.text.plain import to_plain_line, truncate_line
from bot.text.templates import Markdown
from bot.text.tfidf import MAX_BODY_CHARS, TfidfIndex, count_terms
from bot.work.plan import is_pull_request

MAX_LOOKUPS = 60
"""The maximum number of lookups that the crew's tools may make in one split."""
MAX_SEARCH_RESULTS = 8
MAX_OPEN_ITEMS = 40
"""The maximum number of open items in an agent's prompt, besides those that resemble the plan."""
MAX_LISTED_NAMES = 20
"""The maximum number of linked items of one kind in an answer, and of repositories in a piece of advice."""
MAX_SHOWN_BODY_CHARS = 3_000
"""The maximum number of code points that the crew sees of an item's body."""


class SplitLookups(TextTrustChecker):
    """Builds the brief, answers the crew's tools and verifies its draft, for one split of a plan."""

    def __init__(
        self, plan: IssueId, context: WorkerContext, around: GatherDependencies, *, for_agent: bool = False
    ) -> None:
        self._reads_code = for_agent or context.limits.model_reads_code
        self._plan = plan
        self._context = context
        self._around = around
        self._roles: dict[tuple[Actor, RepoId], Permission] = {}
        self._search_index: TfidfIndex[IssueId] | None = None
        self._lookup_count = 0
        self._notes_already_made: set[DraftNote] = set()
        self._knows_all_files_read = True
        self.code_tools = CodeTools(plan, context, self._build_audience)
        self._destinations = Destinations(plan, context, self.code_tools, self._build_audience)
        self._discussion: PlanComments | None = None
        self._named_items: Mapping[IssueId, object] | None = None
        self._shown_item_ids: set[IssueId] = set()

    @property
    def shown_items(self) -> set[IssueId]:
        """The items whose words the crew has got. An item with number 0 stands for the files of its repository."""
        tools = self.code_tools
        repos = {*tools.seen_texts, *tools.unshared_repos, *tools.unavailable_repos, *tools.unread_repos}
        repos.update(tools.missing_bases)
        return self._shown_item_ids | {IssueId(repo, 0) for repo in repos}

    @property
    def state(self) -> State:
        return self._context.state

    def get_stored_text(self, text: TextId | None) -> str | None:
        return self._context.history.get_text(text) if text else None

    def serialize_file_lookups(self) -> str:
        """Return as JSON which files the crew has read, for :meth:`restore_file_lookups`."""
        return dump_prompt_json(FileLookupRecords(tuple(self.code_tools.records)))

    async def restore_file_lookups(self, logged_lookups: str | None) -> None:
        """Read again the files that the crew read before a restart. ``logged_lookups`` is None if the log
        lacks them.
        """
        try:
            records = parse_dataclass(FileLookupRecords, logged_lookups or "").readings
        except MalformedJson:
            self._knows_all_files_read = False
        else:
            self._knows_all_files_read = await self.code_tools.replay_lookups(records)

    async def fetch_role(self, user: Actor, repo: RepoId) -> Permission:
        """Return the permission of ``user`` in ``repo``, and retry with backoff until GitHub answers.

        If a failed call counted as no permission, a maintainer's plan would pass for an outsider's.
        """
        context = self._context
        failures = 0
        while True:
            try:
                return await self._fetch_permission(user, repo)
            except Outage:
                pause = context.limits.compute_backoff(failures)
                await context.scheduler.sleep_until(Instant(context.now + pause))
                failures += 1

    async def _fetch_permission(self, user: Actor, repo: RepoId) -> Permission:
        """Fetch the permission of ``user`` in ``repo`` from GitHub, unless it is cached."""
        repository = self.state.repositories.get(repo)
        if repository is None or repository.installation is None:
            return Permission.NONE
        if (user, repo) not in self._roles:
            call = reader.build_permission_call(repository.installation, repository.snapshot.name, user.login)
            self._roles[user, repo] = reader.read_permission(await self._context.send(call), user.id)
        return self._roles[user, repo]

    async def build_brief(self, purpose: DraftPurpose) -> Brief | None:
        """Build the crew's brief from the plan's text, its lines without work, and its linked work.

        Return None if the plan is gone. The brief's ``text`` is empty if an agent may not read it.
        """
        audience = self._build_audience()
        app = self._around.app or self.state.app
        snapshot = audience.state.items.get(self._plan)
        linked_work = list_linked_work(self._plan, audience.state)
        base_brief = briefing.build_brief(self._plan, purpose, audience, app, linked_work) if app else None
        if base_brief is None or snapshot is None:
            return None
        lines = list_lines_without_work(self._plan, audience)
        theory = tuple(
            TheoryFact(FactId(f"T{number}"), PlanLineKind.TASK, line.words, ticked=False)
            for number, line in enumerate(lines[: briefing.MAX_PLAN_FACTS], start=1)
        )
        _, body = await self.attribute_title_and_body(self._plan)
        # The text must be the version whose author was checked.
        is_unchanged = get_plan_version(self._plan, self.state) == get_plan_version(self._plan, audience.state)
        if not is_unchanged:
            return await self.build_brief(purpose)
        text = read_whole_plan(self._plan, audience).text_for_agents if body.readable else ""
        work = tuple([await self._restrict_to_readable_text(work_fact) for work_fact in base_brief.work])
        omitted = len(lines) - len(theory)
        is_copy = is_copy_of_given_plan(self._plan, audience.state, audience.words)
        # Only the copy of a typed text names its repositories.
        is_typed = bool(list_given_repositories(self._plan, audience)) if is_copy else body.origin == "maintainer"
        base_brief = replace(base_brief, reads_code=self._reads_code, is_typed_by_maintainer=is_typed)
        return replace(base_brief, theory=theory, work=work, omitted=omitted, text=text)

    async def answer_question(self, brief: Brief, question: LookupQuestion) -> str:
        """Answer one call of a crew's tool, as JSON. This implements ``CrewRequest.ask``."""
        answering = self._dispatch_question(brief, question)
        return dump_prompt_json(await self._context.scheduler.start(answering, persistent=True))

    async def verify_model_draft(self, split_draft: SplitDraft, brief: Brief) -> VerifiedDraft:
        """Verify a model's draft. That runs in a thread, since the draft is compared with thousands of titles."""
        await self._destinations.fetch_details()
        marked_draft = await self.fix_paths(split_draft)
        discussion = await self._fetch_comments(MAX_DISCUSSION_CHARS)
        await self._fetch_named_items(brief)  # After a restart, this tells which diffs the crew has seen.
        texts = (brief.text, *(comment.text for comment in discussion.comments))
        brief = replace(brief, text="\n\n".join(texts))  # an issue may quote a comment
        lookup_results = verify.LookupResults(
            repos_without_issues=frozenset(self._destinations.without_issues),
            quotes_private_code=self.code_tools.make_leak_check(brief, is_record_complete=self._knows_all_files_read),
        )
        check = partial(verify.verify_draft, lookup_results=lookup_results)
        return await self._context.run_in_thread(partial(check, marked_draft, brief, self._build_audience()))

    def describe_missing_bases(self) -> list[Markdown]:
        """Return the draft's paragraph on each repository whose configured base GitHub lacks."""
        audience = self._build_audience()
        return [
            TEXTS[audience.language].saw_no_base(name=name, branch=branch)
            for repo, branch in sorted(self.code_tools.missing_bases.items())
            if (name := _render_repository_names({repo}, audience))
        ]

    def describe_unseen_sources(self, brief: Brief) -> list[Markdown]:
        """Return the draft's paragraphs on the code and comments that the planner could not see."""
        audience = self._build_audience()
        texts = TEXTS[audience.language]
        if not (brief.reads_code and self._reads_code):
            return [texts.saw_no_code()]
        paragraphs = []
        if self._discussion and not self._discussion.is_whole:
            paragraphs.append(texts.saw_not_all_comments())
        if names := _render_repository_names(self.code_tools.unshared_repos, audience):
            paragraphs.append(texts.saw_no_unshared_code(names=names))
        unavailable_repos = self.code_tools.unavailable_repos - self.code_tools.missing_bases.keys()
        if names := _render_repository_names(unavailable_repos, audience):
            paragraphs.append(texts.saw_no_unavailable_code(names=names))
        if names := _render_repository_names(self.code_tools.unread_repos, audience):
            paragraphs.append(texts.had_no_checkout(names=names))
        return paragraphs

    async def describe_surroundings(self, brief: Brief, repos: Collection[RepoId]) -> PlanSurroundings:
        """Return what an agent gets in place of tools: repositories, comments, and items that may be the same work.

        Those are the items that resemble the plan, and the newest open ones of ``repos``.
        """
        similar = (await self._rank_items(f"{brief.title}\n{brief.text}"))[:MAX_LISTED_NAMES]
        items = self.state.items
        open_items = [
            item for item in items if item.repo in repos and item != self._plan and items[item].state is ItemState.OPEN
        ]
        open_items.sort(key=lambda item: -items[item].updated_at)
        candidates = dict.fromkeys((*similar, *open_items[:MAX_OPEN_ITEMS]))
        return PlanSurroundings(
            destinations=await self._destinations.describe(),
            skills=verify.list_roster_skills(self._build_audience()),
            items=await self._summarize_items(candidates, MAX_LISTED_NAMES + MAX_OPEN_ITEMS),
            named_items=await self._fetch_named_items(brief),
            comments=(await self._fetch_comments(MAX_DISCUSSION_CHARS)).comments,
            uses=self._name_uses(),
        )

    async def fix_paths(self, split_draft: SplitDraft, covered_repos: Container[RepoId] | None = None) -> SplitDraft:
        """Return ``split_draft`` with its paths as verified and shown. ``covered_repos`` limits the lookups."""
        repos = self.state.repositories if covered_repos is None else covered_repos
        return (await self._check_paths(split_draft, repos)).proposal

    async def _check_paths(self, split_draft: SplitDraft, repos: Container[RepoId]) -> paths.CheckedPaths:
        """Fetch the file lists of the repositories in which ``split_draft`` names paths, and check the paths
        against them.
        """
        trees = {}
        for name in sorted(paths.list_repositories_with_paths(split_draft)):
            repo = resolve_repository_name(name, self._build_audience()) if name else self._plan.repo
            if repo is not None and repo in repos and (tree := await self.list_files(repo)):
                trees[name] = tree
        mark = str(TEXTS[self._build_audience().language].new_path())
        return await self._context.run_in_thread(partial(paths.check_paths, split_draft, trees, mark))

    async def list_files(self, repo: RepoId) -> FileTree | None:
        """Return the files of ``repo``, or None if the plan's readers may not see them or GitHub fails."""
        try:
            checkout = await self.code_tools.check_out(repo)
        except Outage:
            return None
        return checkout.whole_tree if checkout else None

    async def _dispatch_question(self, brief: Brief, question: LookupQuestion) -> object:
        """Run the tool that ``question`` asks for. A failure, or a lookup beyond the limit, returns an error
        for the model.
        """
        tools = {
            LookupKind.SEARCH: self._search_items,
            LookupKind.ITEM: self._look_up_item,
            LookupKind.REPOSITORIES: self._describe_destinations,
            LookupKind.README: self._read_readme,
        }
        try:
            if question.lookup is LookupKind.CHECK:
                split_draft = parse_dataclass(SplitDraft, question.argument)
                return {"problems": await self.list_draft_problems(split_draft, brief)}
            if question.lookup is LookupKind.COMMENTS:
                return await self._fetch_comments(int(question.argument))
            if question.lookup is LookupKind.NAMED_ITEMS:
                return [*(await self._fetch_named_items(brief, int(question.argument))).values()]
            self._lookup_count += 1
            if self._lookup_count > MAX_LOOKUPS:
                return {"error": "You have used all your lookups. Give your answer now."}
            if question.lookup in CODE_LOOKUPS:
                return await self._read_code(question.lookup, question.argument)
            return await tools[question.lookup](question.argument[:MAX_FACT_TEXT_LENGTH])
        except Outage:
            return {"error": "GitHub does not give this at present. Go on without it."}
        except Exception as error:  # noqa: BLE001 it would end the replica
            self._context.warn(f"split: {question.lookup} failed with {type(error).__name__}")
            return {"error": "This lookup failed. Go on without it."}

    async def list_draft_problems(
        self, split_draft: SplitDraft, brief: Brief, covered_repos: Container[RepoId] | None = None
    ) -> list[object]:
        """Return advice for the planner on each problem of its draft's issues, dependencies and paths.

        With ``covered_repos``, the advice tells nothing of other repositories.
        """
        covered_repos = self.state.repositories if covered_repos is None else covered_repos
        verified = await self.verify_model_draft(split_draft, brief)
        problems: list[object] = [self._advise_on_problem(problem, covered_repos) for problem in verified.problems]
        problems += advise_on_dependencies(verified.dependencies, self._plan, self._build_audience())
        if self._reads_code:  # The remarks reveal which files exist.
            notes = (await self._check_paths(split_draft, covered_repos)).remarks
            problems += (note for note in notes if note not in self._notes_already_made)
            # Each remark is made only once: ecos fixes what remains, and the critic gets its turn.
            self._notes_already_made.update(notes)
        return problems[: 4 * MAX_PROPOSED_ISSUES]

    async def _search_items(self, words: str) -> object:
        """Answer the search tool with the readable items that best match ``words``."""
        matches = (await self._rank_items(words))[: 3 * MAX_SEARCH_RESULTS]
        return {"words": words, "items": [*(await self._summarize_items(matches, MAX_SEARCH_RESULTS)).values()]}

    async def _rank_items(self, words: str) -> list[IssueId]:
        if self._search_index is None:
            self._search_index = await self._context.run_in_thread(partial(_build_search_index, self._build_audience()))
        return [match for match, _ in self._search_index.search(count_terms(words)) if match != self._plan]

    async def _summarize_items(self, items: Iterable[IssueId], max_rows: int) -> dict[IssueId, object]:
        """Describe the first of ``items`` that a planner may read, each with the start of its body."""
        rows: dict[IssueId, object] = {}
        for item in items:
            if len(rows) < max_rows and (row := await self._describe_item(item)):
                rows[item] = {**row, "body": to_plain_line(row["body"], MAX_BODY_CHARS)}
        return rows

    async def _look_up_item(self, name: str) -> object:
        """Answer the item tool with the item called ``name``, and the names of its blockers, parents and work."""
        item = resolve_item_name(name, self._build_audience())
        row = await self._describe_item(item) if item else None
        if item is None or row is None:
            return {"error": "There is no such item that you may read. Write it as repository#12."}
        audience = self._build_audience()
        linked = {
            "needs": audience.work.find_stated_dependencies(item),
            "part_of": audience.work.find_parents(item),
            "work": audience.work.find_child_work_items(item),
        }
        linked_names = {
            key: [*map(audience.render_short_name, sorted(items)[:MAX_LISTED_NAMES])] for key, items in linked.items()
        }
        return {**row, **linked_names}

    async def _describe_item(self, item: IssueId) -> dict[str, Any] | None:
        """Return the name, kind, status, title and body of ``item`` for the crew, or None if the crew may not
        read it.
        """
        if item not in self.state.items:
            return None
        title, body = await self.attribute_title_and_body(item)
        audience = self._build_audience()
        if not (body.readable and audience.can_see_item(item) and item in audience.state.items):
            return None
        self._shown_item_ids.add(item)
        return {
            "item": audience.render_short_name(item),
            "kind": "pull request" if is_pull_request(item, audience.work) else "issue",
            "status": audience.work.get_status(item).value,
            "title": title.get_readable_text(),
            "body": truncate_line(body.get_readable_text() or "", MAX_SHOWN_BODY_CHARS),
        }

    async def _restrict_to_readable_text(self, work: WorkFact) -> WorkFact:
        """Return ``work`` with only the title and body that an agent may read."""
        row = await self._describe_item(work.item)
        title = (row["title"] or "") if row else ""
        body = row["body"] if row else ""
        return replace(
            work, title=to_plain_line(title, MAX_FACT_TEXT_LENGTH), body=to_plain_line(body, MAX_FACT_TEXT_LENGTH)
        )

    async def _describe_destinations(self, _: str) -> dict[str, object]:
        """Answer the repositories tool with the repositories in which issues can be filed, and the known skills."""
        rows = [*(await self._destinations.describe()).values()]
        users = group_dependents(self._name_uses().values())
        return {**list_destinations(rows), **users, "skills": verify.list_roster_skills(self._build_audience())}

    def _name_uses(self) -> dict[tuple[RepoId, RepoId], tuple[str, str]]:
        """Name each library with each of its users. A use is a line of the user's code, and is shown as that is."""
        audience = self._build_audience()
        return {
            (use.library, use.user): (audience.render_repo_name(use.library), audience.render_repo_name(use.user))
            for use in list_uses(audience.state)
            if self._reads_code and audience.can_name_repo(use.library) and audience.may_read_code(use.user)
        }

    async def _read_readme(self, name: str) -> object:
        return await self.code_tools.answer_tool_call(LookupKind.README, FileQuestion(name, "", ""))

    async def _read_code(self, lookup: LookupKind, arguments: str) -> object:
        """Answer a tool that reads a repository's files, if the model is allowed to read code."""
        if not self._reads_code:
            return {"error": "You may not read files. Go on without them."}
        question = parse_dataclass(FileQuestion, arguments)
        return await self.code_tools.answer_tool_call(
            lookup, replace(question, words=question.words[:MAX_FACT_TEXT_LENGTH])
        )

    async def _fetch_comments(self, room: int) -> PlanComments:
        """Fetch the comments under the plan once and cache them. There are none unless the model is allowed
        to read code.
        """
        if self._discussion is None and self._reads_code:
            self._discussion = await fetch_discussion(self._plan, room, self, self._context.send)
        return self._discussion or PlanComments()

    async def _fetch_named_items(self, brief: Brief, max_chars: int = MAX_NAMED_CHARS) -> Mapping[IssueId, object]:
        """Fetch once the items that the plan names. There are none unless the planner may read code."""
        if self._named_items is None and self._reads_code:
            self._named_items = await NamedItemReader(
                brief=brief,
                audience=self._build_audience(),
                context=self._context,
                trust=self,
                code_tools=self.code_tools,
                describe_item=self._describe_item,
            ).read_items(min(max_chars, MAX_NAMED_CHARS))
        return self._named_items or {}

    def _advise_on_problem(self, problem: DraftProblem, covered_repos: Container[RepoId]) -> dict[str, str]:
        audience = self._build_audience()
        destinations = [repo for repo in self._destinations.rank() if repo in covered_repos]
        names = ", ".join(map(audience.render_repo_name, destinations[:MAX_LISTED_NAMES]))
        advice = PLANNER_ADVICE[problem.flaw].format(repositories=names)
        if problem.item and problem.item.repo in covered_repos:
            advice += f" The item: {audience.render_short_name(problem.item)}."
        return {"key": problem.key, "text": advice}

    def _build_audience(self) -> Audience:
        """Build the audience of the plan's readers. It reads texts without the cache, which is not thread-safe."""
        repository = self.state.repositories[self._plan.repo].snapshot
        return Audience(self.state, self._context.history.get_text, self._context.pages, repository)


def _render_repository_names(repos: Iterable[RepoId], audience: Audience) -> Markdown:
    names = sorted(audience.render_repo_name(repo) for repo in repos if audience.can_name_repo(repo))
    return Markdown(", ".join(map(format_inline_code, names)))


def _build_search_index(audience: Audience) -> TfidfIndex[IssueId]:
    return TfidfIndex(list_item_terms(audience))
