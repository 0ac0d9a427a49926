"""Answers the planner's tools for files, and remembers what it saw and what it could not see."""

import re
from collections import defaultdict
from collections.abc import Callable, Iterable
from functools import cache, partial

from bot.crews.brief import Brief
from bot.crews.proposal import FileQuestion, Lookup
from bot.errors import Outage
from bot.features.drafts.split import verify
from bot.features.drafts.split.code import views
from bot.features.drafts.split.code.files import Checkout, CodeFiles
from bot.features.drafts.split.code.quotes import (
    PrivateCode,
    drop_code_blocks,
    find_code,
    find_code_blocks,
)
from bot.features.drafts.split.code.readings import Reading
from bot.github.writes.marker import digest
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.say.audience import Audience
from bot.state.visibility import may_show_code
from bot.text.credential_files import screen_file
from bot.text.hidden import without_hidden
from bot.text.plain import shortened
from bot.vocabulary import IssueId, RepoId, Visibility

README_LIMIT = 3_000
MOST_NAMED = 20
"""Repositories in the warning not to quote a file."""
_READMES = ("README.md", "readme.md", "README.rst", "README")
_LINE = re.compile(r"(?::|#L)([0-9]{1,7})(?:-L?[0-9]*)?$")
_NO_REPOSITORY = {"error": f"There is no such repository. Call {Lookup.REPOSITORIES}."}
_NO_PATH = {"error": f"There is nothing at this path that you may read. Call {Lookup.FILES}."}
_NOT_SHARED = {"error": "You may not see the files of this repository. Go on without them."}
_WITHHELD = {"error": "This file exists, but it is too large, no text, or holds credentials."}

Answer = dict[str, object]


class CodeTools:
    """For one split of ``plan``. ``seen``: the texts that the crew got, by repository.

    ``unshared``, ``unavailable``: the repositories whose files it asked for and may not see, or GitHub did not give.
    ``readings``: how it got ``seen``.
    """

    def __init__(self, plan: IssueId, context: Context, audience: Callable[[], Audience]) -> None:
        self._plan = plan
        self._context = context
        self._audience = audience
        self._files = CodeFiles(context)
        self.seen: defaultdict[RepoId, list[str]] = defaultdict(list)
        self.readings: list[Reading] = []
        self.unshared: set[RepoId] = set()
        self.unavailable: set[RepoId] = set()

    async def check_out(self, repo: RepoId, commit: str | None = None) -> Checkout | None:
        """Return the files of ``repo``, if the plan's readers may see them. Raises Outage."""
        state = self._context.state
        home = state.repositories[repo]
        if home.installation is None or not may_show_code(state, repo, self._plan.repo):
            return None
        return await self._files.check_out(repo, home.installation, home.snapshot.name, commit)

    async def answer(self, lookup: Lookup, asked: FileQuestion) -> Answer:
        """Answer one of the tools for files. Raises Outage."""
        repo = self._plan.repo if not asked.repository.strip() else None
        repo = repo or verify.repository_named(asked.repository, self._audience())
        if repo is None:
            return {**_NO_REPOSITORY}
        try:
            checkout = await self.check_out(repo)
            answer = await self._look_up(checkout, lookup, asked) if checkout else {}
        except Outage:
            self.unavailable.add(repo)
            raise
        if checkout is None or not may_show_code(self._context.state, repo, self._plan.repo):
            self.unshared.add(repo)
            return {**_NOT_SHARED}
        if "error" in answer:
            return answer
        texts = _list_texts(lookup, answer)
        self.seen[repo] += texts
        self.readings.append(Reading(repo, checkout.commit, lookup, asked, digest(repr(texts))))
        return {"repository": self._audience().render_repo_name(repo), **self._warn(repo), **answer}

    async def read_again(self, readings: Iterable[Reading]) -> bool:
        """Add to ``seen`` what the crew got before a restart. Return whether GitHub gave all of it again."""
        for reading in readings:
            if reading.repo not in self._context.state.repositories:
                return False
            try:
                checkout = await self.check_out(reading.repo, reading.commit or None)
                if checkout is None:
                    return False
                answer = await self._look_up(checkout, reading.lookup, reading.asked)
            except Outage:
                return False
            texts = _list_texts(reading.lookup, answer)
            if digest(repr(texts)) != reading.digest:
                return False
            self.seen[reading.repo] += texts
        return True

    def make_guard(self, brief: Brief, *, knows_all: bool) -> Callable[[str, RepoId], bool]:
        """Return a test whether a text has code that the crew saw and a repository's readers may not. For any thread.

        Unless it ``knows_all`` that the crew saw, no text may go where less code may be seen than at the plan.
        """
        state = self._context.state
        plan = self._plan.repo
        seen = [(repo, tuple(texts)) for repo, texts in self.seen.items()]
        earlier_issues = brief.wish.earlier.issues if brief.wish and brief.wish.earlier else ()
        for issue in earlier_issues:
            # A wish may move an issue, with the code that an earlier run has put into it.
            home = verify.repository_named(issue.repository, self._audience())
            if home is not None:
                seen.append((home, find_code(f"{issue.title}\n{issue.body}")))
        given = (brief.title, drop_code_blocks(brief.text))

        @cache
        def collect(where: RepoId) -> PrivateCode:
            private: list[str] = []
            known = list(given)
            for repo, texts in seen:
                if may_show_code(state, repo, where):
                    known.extend(texts)
                else:
                    private.extend(texts)
            is_public = state.repositories[where].snapshot.visibility is Visibility.PUBLIC
            if is_public and not may_show_code(state, plan, where):
                private += find_code_blocks(brief.text)  # people paste code into plans and comments
            return PrivateCode(private, known)

        @cache
        def sees_less(where: RepoId) -> bool:
            readable = (repo for repo in state.repositories if may_show_code(state, repo, plan))
            return not all(may_show_code(state, repo, where) for repo in readable)

        def quotes_code(text: str, where: RepoId) -> bool:
            if not knows_all and brief.reads_code and sees_less(where):
                return True
            return collect(where).is_quoted_in(text)

        return quotes_code

    async def _look_up(self, checkout: Checkout, lookup: Lookup, asked: FileQuestion) -> Answer:
        tools = {
            Lookup.README: self._read_readme,
            Lookup.FILES: self._list_files,
            Lookup.CODE: self._search_code,
            Lookup.FILE: self._read_file,
        }
        return await tools[lookup](checkout, asked)

    def _warn(self, repo: RepoId) -> Answer:
        audience = self._audience()
        destinations = verify.destinations(self._plan, audience)
        wider = [where for where in destinations if not may_show_code(audience.state, repo, where)]
        names = sorted(map(audience.render_repo_name, wider))[:MOST_NAMED]
        return {"private_so_never_quote_or_describe_in": names} if names else {}

    async def _read_readme(self, checkout: Checkout, _: FileQuestion) -> Answer:
        path = next((name for name in _READMES if name in checkout.tree.sizes), None)
        text = await self._files.fetch_text(checkout, path) if path else None
        screened = await self._context.run_in_thread(partial(screen_file, text)) if text else None
        if screened is None:
            return {"readme": None}
        visible = without_hidden(screened[: 10 * README_LIMIT])
        return {"untrusted_text": shortened(visible, README_LIMIT)}

    async def _list_files(self, checkout: Checkout, asked: FileQuestion) -> Answer:
        folder = _clean_path(asked.path)
        paths = views.select_folder(checkout.tree.sizes, folder)
        if not paths:
            return {**_NO_PATH} if folder else {"files": 0}
        listed = await self._context.run_in_thread(partial(views.list_paths, paths, folder))
        return {**listed, **_note_gaps(checkout, ())}

    async def _search_code(self, checkout: Checkout, asked: FileQuestion) -> Answer:
        query = views.read_query(asked.words)
        if not query.alternatives:
            return {"error": "Give a name or a few words to search for."}
        folder = _clean_path(asked.path)
        paths = views.select_folder(checkout.tree.sizes, folder)
        if folder and not paths:
            return {**_NO_PATH}
        ordering = partial(views.order_for_search, paths, checkout.tree.sizes, query)
        paths = await self._context.run_in_thread(ordering)
        await self._files.fetch_texts(checkout, paths)
        searching = partial(views.search_texts, paths, dict(checkout.texts), query)
        found = await self._context.run_in_thread(searching)
        return {"words": asked.words, "in": folder, **found, **_note_gaps(checkout, paths)}

    async def _read_file(self, checkout: Checkout, asked: FileQuestion) -> Answer:
        path = _clean_path(asked.path)
        first = 1
        if path not in checkout.tree.sizes and (line := _LINE.search(path)):
            path = path[: line.start()]
            first = int(line[1])
        if path not in checkout.tree.sizes:
            return {**_NO_PATH}
        text = await self._files.fetch_text(checkout, path)
        if text is None:
            return {**_WITHHELD}
        shown = await self._context.run_in_thread(partial(views.show_text, text, first))
        return {"path": path, **shown} if shown else {**_WITHHELD}


def _list_texts(lookup: Lookup, answer: Answer) -> list[str]:
    """List the contents and paths of files in ``answer``."""
    texts = [str(text) for key, text in answer.items() if "untrusted" in key]
    if "path" in answer:
        texts.append(str(answer["path"]))
    if lookup is Lookup.FILES:
        texts += views.read_listed_paths(str(answer.get("untrusted_text", "")))
    return texts


def _clean_path(path: str) -> str:
    parts = path.strip("` ").replace("\\", "/").split("/")
    return "/".join(part for part in parts if part not in ("", "."))


def _note_gaps(checkout: Checkout, searched: Iterable[str]) -> Answer:
    """Say what an answer does not cover, so that the planner takes no missing result for a proof."""
    if count := sum(path not in checkout.texts for path in searched):
        return {"incomplete": f"{count} files were not searched. Name a folder, or read a file."}
    if not checkout.tree.is_complete:
        return {"incomplete": "GitHub lists only a part of this repository."}
    return {}
