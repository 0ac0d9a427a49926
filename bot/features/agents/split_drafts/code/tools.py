"""Answers the planner's tool calls about files, and remembers what it saw and what it could not see."""

import re
from collections import defaultdict
from collections.abc import Callable, Container, Iterable, Mapping
from contextlib import suppress
from functools import cache, partial

from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueId, RepoId, Visibility
from bot.crews.brief import Brief
from bot.crews.split_draft import FileQuestion, LookupKind
from bot.features.agents.split_drafts.code import views
from bot.features.agents.split_drafts.code.files import CodeFetcher, RepositoryFiles
from bot.features.agents.split_drafts.code.lookup_records import FileLookupRecord
from bot.features.agents.split_drafts.names import (
    list_destination_repos,
    resolve_repository_field,
    resolve_repository_name,
)
from bot.github.writes.marker import hash_text
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.say.audience import Audience
from bot.record.readings import FoundQuotes
from bot.state.base_branches import find_configured_base
from bot.state.visibility import may_show_code
from bot.text.code_quotes import (
    PrivateCodeDetector,
    drop_code_blocks,
    find_code_blocks,
    find_code_fragments,
)
from bot.text.credential_files import redact_file_for_model
from bot.text.hidden_text import strip_hidden_text
from bot.text.plain import truncate_line
from bot.work.plan_feedback import map_commits_for_planner

MAX_README_CHARS = 3_000
MAX_REPOS_IN_WARNING = 20
"""The most repositories that the warning not to quote a private file names."""
_README_NAMES = ("README.md", "readme.md", "README.rst", "README")
_LINE_NUMBER_SUFFIX = re.compile(r"(?::|#L)([0-9]{1,7})(?:-L?[0-9]*)?$")
_NO_REPOSITORY_ERROR = {"error": f"There is no such repository. Call {LookupKind.REPOSITORIES}."}
_NO_PATH_ERROR = {"error": f"There is nothing at this path that you may read. Call {LookupKind.FILES}."}
_NOT_SHARED_ERROR = {"error": "You may not see the files of this repository. Go on without them."}
_WITHHELD_ERROR = {"error": "This file exists, but it is too large, no text, or holds credentials."}

ToolAnswer = dict[str, object]


class CodeTools:
    """Answers the planner's calls to list, search and read files, during one split of ``plan``."""

    def __init__(self, plan: IssueId, context: WorkerContext, audience: Callable[[], Audience]) -> None:
        self._plan = plan
        self._context = context
        self._audience = audience
        self._files = CodeFetcher(context)
        self.seen_texts: defaultdict[RepoId, list[str]] = defaultdict(list)
        """The texts that the crew got, by repository."""
        self.records: list[FileLookupRecord] = []
        """The tool calls by which the crew got ``seen_texts``."""
        self.chosen_repos: tuple[RepoId, ...] = ()
        """The repositories that a person chose, which may get issues although their readers do not see the plan."""
        self.unshared_repos: set[RepoId] = set()
        """The repositories whose files the crew asked for but may not see."""
        self.unavailable_repos: set[RepoId] = set()
        """The repositories whose files the crew asked for but GitHub did not deliver."""
        self.unread_repos: set[RepoId] = set()
        """The repositories for which an agent has proposed issues without a checkout of them."""
        self._local_phrases: list[str] = []
        """What an agent's answer shares with files of its machine, which nobody has published."""

    @property
    def missing_bases(self) -> Mapping[RepoId, str]:
        """The configured base of each repository that had no files to read, since GitHub lacks that branch."""
        return self._files.missing_bases

    async def detect_missing_bases(self, repos: Iterable[RepoId]) -> None:
        """Ask GitHub for the configured bases of ``repos``, which a runner could not check out."""
        for repo in repos:
            state = self._context.state
            repository = state.repositories.get(repo)
            if repository and repository.installation is not None and find_configured_base(state, repo):
                with suppress(Outage):  # The draft says that files were missing in any case.
                    await self._files.fetch_base_tip(repo, repository.installation, repository.snapshot.name)

    def admit_checkouts(self, repos: Iterable[RepoId]) -> list[RepoId]:
        """Return those of ``repos`` whose code an agent may get, and record them as seen and the others as unshared."""
        for repo in repos:
            if may_show_code(self._context.state, repo, self._plan.repo):
                self.seen_texts[repo] = []
            else:
                self.unshared_repos.add(repo)
        return [*self.seen_texts]

    def record_destinations(self, repos: Iterable[RepoId]) -> None:
        """Record for which of the ``repos`` of its draft an agent had no checkout, and whether it may get one."""
        for repo in set(repos) - self.seen_texts.keys():
            may_get_code = may_show_code(self._context.state, repo, self._plan.repo)
            (self.unread_repos if may_get_code else self.unshared_repos).add(repo)

    def record_quotes(self, quotes: Iterable[FoundQuotes]) -> None:
        """Count as seen all that an agent's answer shares with its files, since ecos does not know which it read."""
        for found in quotes:
            if found.repository_id is None:
                self._local_phrases += found.phrases
            else:
                self.seen_texts[RepoId(found.repository_id)] += found.phrases

    async def check_out(self, repo: RepoId, commit: str | None = None) -> RepositoryFiles | None:
        """Return the files of ``repo``, if the plan's readers may see them. Raises Outage."""
        state = self._context.state
        repository = state.repositories[repo]
        if repository.installation is None or not may_show_code(state, repo, self._plan.repo):
            return None
        commit = commit or map_commits_for_planner(self._plan, state).get(repo)
        return await self._files.check_out(repo, repository.installation, repository.snapshot.name, commit)

    async def answer_tool_call(self, lookup: LookupKind, question: FileQuestion) -> ToolAnswer:
        """Answer one of the planner's tool calls about files, and record what it was shown. Raises Outage."""
        repo = self._plan.repo if not question.repository.strip() else None
        repo = repo or resolve_repository_name(question.repository, self._audience())
        if repo is None:
            return {**_NO_REPOSITORY_ERROR}
        try:
            checkout = await self.check_out(repo)
            answer = await self._run_tool(checkout, lookup, question) if checkout else {}
        except Outage:
            self.unavailable_repos.add(repo)
            raise
        if checkout is None or not may_show_code(self._context.state, repo, self._plan.repo):
            self.unshared_repos.add(repo)
            return {**_NOT_SHARED_ERROR}
        if "error" in answer:
            return answer
        texts = _list_revealed_texts(lookup, answer)
        self.seen_texts[repo] += texts
        self.records.append(FileLookupRecord(repo, checkout.commit, lookup, question, hash_text(repr(texts))))
        return {"repository": self._audience().render_repo_name(repo), **self.build_privacy_warning(repo), **answer}

    async def replay_lookups(self, records: Iterable[FileLookupRecord]) -> bool:
        """Repeat the tool calls from before a restart, to restore ``seen_texts``.

        Return whether GitHub delivered all of the same texts again.
        """
        for record in records:
            if record.repo not in self._context.state.repositories:
                return False
            try:
                checkout = await self.check_out(record.repo, record.commit or None)
                if checkout is None:
                    return False
                answer = await self._run_tool(checkout, record.lookup, record.asked)
            except Outage:
                return False
            texts = _list_revealed_texts(record.lookup, answer)
            if hash_text(repr(texts)) != record.digest:
                return False
            self.seen_texts[record.repo] += texts
        return True

    def make_leak_check(self, brief: Brief, *, is_record_complete: bool) -> Callable[[str, RepoId], bool]:
        """Return a function that tests whether a text quotes code that the crew saw and a repository's
        readers may not see.

        The function may be called from any thread. Without ``is_record_complete``, ecos does not know all
        that the crew saw. Then the function rejects every text for a repository whose readers may see less
        code than those of the plan.
        """
        state = self._context.state
        plan = self._plan.repo
        seen = [(repo, tuple(texts)) for repo, texts in self.seen_texts.items()]
        seen += [(issue.id.repo, (issue.summary, issue.open_findings)) for issue in brief.issues_at_work]
        earlier_issues = brief.wish.earlier.issues if brief.wish and brief.wish.earlier else ()
        for issue in earlier_issues:
            # Feedback may move an issue, with the code that an earlier run has put into it.
            fragments = find_code_fragments(f"{issue.title}\n{issue.body}")
            seen += ((repo, fragments) for repo in resolve_repository_field(issue.repository, self._audience()))
        plan_texts = (brief.title, drop_code_blocks(brief.text))

        @cache
        def build_detector(target_repo: RepoId) -> PrivateCodeDetector:
            private: list[str] = []
            public = list(plan_texts)
            for repo, texts in seen:
                if may_show_code(state, repo, target_repo):
                    public.extend(texts)
                else:
                    private.extend(texts)
            is_public = state.repositories[target_repo].snapshot.visibility is Visibility.PUBLIC
            if is_public or sees_less_code_than_plan(target_repo):
                private += self._local_phrases
            if is_public and not may_show_code(state, plan, target_repo):
                private += find_code_blocks(brief.text)  # people paste code into plans and comments
            return PrivateCodeDetector(private, public)

        @cache
        def sees_less_code_than_plan(target_repo: RepoId) -> bool:
            readable = (repo for repo in state.repositories if may_show_code(state, repo, plan))
            return not all(may_show_code(state, repo, target_repo) for repo in readable)

        def leaks_code(text: str, target_repo: RepoId) -> bool:
            if not is_record_complete and brief.reads_code and sees_less_code_than_plan(target_repo):
                return True
            return build_detector(target_repo).is_quoted_in(text)

        return leaks_code

    async def _run_tool(self, checkout: RepositoryFiles, lookup: LookupKind, question: FileQuestion) -> ToolAnswer:
        tools = {
            LookupKind.README: self._read_readme,
            LookupKind.FILES: self._list_files,
            LookupKind.CODE: self._search_code,
            LookupKind.FILE: self._read_file,
        }
        return await tools[lookup](checkout, question)

    def build_privacy_warning(self, repo: RepoId, covered_repos: Container[RepoId] | None = None) -> ToolAnswer:
        """Return the part of an answer that tells the planner in which repositories it must not quote ``repo``."""
        audience = self._audience()
        destinations = list_destination_repos(self._plan, audience, self.chosen_repos)
        if covered_repos is not None:
            destinations = [destination for destination in destinations if destination in covered_repos]
        forbidden_repos = [
            destination for destination in destinations if not may_show_code(audience.state, repo, destination)
        ]
        names = sorted(map(audience.render_repo_name, forbidden_repos))[:MAX_REPOS_IN_WARNING]
        return {"private_so_never_quote_or_describe_in": names} if names else {}

    async def _read_readme(self, checkout: RepositoryFiles, _: FileQuestion) -> ToolAnswer:
        path = next((name for name in _README_NAMES if name in checkout.tree.sizes), None)
        text = await self._files.fetch_text(checkout, path) if path else None
        screened = await self._context.run_in_thread(partial(redact_file_for_model, text)) if text else None
        if screened is None:
            return {"readme": None}
        visible = strip_hidden_text(screened[: 10 * MAX_README_CHARS])
        return {"untrusted_text": truncate_line(visible, MAX_README_CHARS)}

    async def _list_files(self, checkout: RepositoryFiles, question: FileQuestion) -> ToolAnswer:
        folder = _normalize_path(question.path)
        paths = views.select_paths_in_folder(checkout.tree.sizes, folder)
        if not paths:
            return {**_NO_PATH_ERROR} if folder else {"files": 0}
        listing = await self._context.run_in_thread(partial(views.render_file_list, paths, folder))
        return {**listing, **_describe_incompleteness(checkout, ())}

    async def _search_code(self, checkout: RepositoryFiles, question: FileQuestion) -> ToolAnswer:
        query = views.parse_query(question.words)
        if not query.alternatives:
            return {"error": "Give a name or a few words to search for."}
        folder = _normalize_path(question.path)
        paths = views.select_paths_in_folder(checkout.tree.sizes, folder)
        if folder and not paths:
            return {**_NO_PATH_ERROR}
        ordering = partial(views.rank_files_for_search, paths, checkout.tree.sizes, query)
        paths = await self._context.run_in_thread(ordering)
        await self._files.fetch_texts(checkout, paths)
        searching = partial(views.search_texts, paths, dict(checkout.texts), query)
        matches = await self._context.run_in_thread(searching)
        return {"words": question.words, "in": folder, **matches, **_describe_incompleteness(checkout, paths)}

    async def _read_file(self, checkout: RepositoryFiles, question: FileQuestion) -> ToolAnswer:
        path = _normalize_path(question.path)
        first_line = 1
        if path not in checkout.tree.sizes and (line := _LINE_NUMBER_SUFFIX.search(path)):
            path = path[: line.start()]
            first_line = int(line[1])
        if path not in checkout.tree.sizes:
            return {**_NO_PATH_ERROR}
        text = await self._files.fetch_text(checkout, path)
        if text is None:
            return {**_WITHHELD_ERROR}
        excerpt = await self._context.run_in_thread(partial(views.render_file_excerpt, text, first_line))
        return {"path": path, **excerpt} if excerpt else {**_WITHHELD_ERROR}


def _list_revealed_texts(lookup: LookupKind, answer: ToolAnswer) -> list[str]:
    """List the file contents and file paths that a tool's ``answer`` reveals."""
    texts = [str(text) for key, text in answer.items() if "untrusted" in key]
    if "path" in answer:
        texts.append(str(answer["path"]))
    if lookup is LookupKind.FILES:
        texts += views.parse_file_list(str(answer.get("untrusted_text", "")))
    return texts


def _normalize_path(path: str) -> str:
    parts = path.strip("` ").replace("\\", "/").split("/")
    return "/".join(part for part in parts if part not in ("", "."))


def _describe_incompleteness(checkout: RepositoryFiles, searched: Iterable[str]) -> ToolAnswer:
    """Return a note on what an answer does not cover, so that the planner does not take a missing result as proof."""
    if count := sum(path not in checkout.texts for path in searched):
        return {"incomplete": f"{count} files were not searched. Name a folder, or read a file."}
    if not checkout.tree.is_complete:
        return {"incomplete": "GitHub lists only a part of this repository."}
    return {}
