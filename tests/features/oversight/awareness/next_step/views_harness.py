"""Reads each view as a user does, and asserts that it shows the step of ``ecos plan --json``.

A kind of step that a view shows in words of its own is named here. Any other must be there in the step's words.
"""

import re
from copy import replace
from html import unescape

from bot.features.agents.runs.turn import Mover, TurnCause
from bot.features.oversight.awareness.next_step.finder import StepFinder
from bot.features.oversight.awareness.next_step.step import StepKind
from bot.features.oversight.awareness.next_step.wording import StepDescription, render_step
from bot.record.plain import from_plain
from tests.dashboard.visitor import Visitor
from tests.features.oversight.awareness.needs_harness import read_stage, view
from tests.findings.surfaces import normalize, read_html, read_markdown

_BUTTON = re.compile(r'<a class="button[^>]*href="(?P<path>[^"]*)">(?P<link>.*?)</a>|<button[^>]*>(?P<form>.*?)<')
_OFFER_TO_MERGE = re.compile("This can be merged|A merge would take only|a merge now would")
_REVIEW_COMMAND = re.compile(r" (?:Review|Read what ecos has flagged): ecos plan \S+")
_MOVER = re.compile("^(Your turn|Next): ")


def find_html(page, start, end):
    """Return the part of ``page`` from ``start`` up to ``end``, or nothing."""
    found = re.search(f"{start}.*?{end}", page, re.DOTALL)
    return found[0] if found else ""


def list_buttons(html):
    """List the words and the address of each button. That of a form has no address."""
    return [(read_html(row["link"] or row["form"]), unescape(row["path"] or "")) for row in _BUTTON.finditer(html)]


def sum_up(step):
    return step.kind, step.item, step.who, step.can_merge, step.words


class Views:
    """All views of the plan or pull request ``item``."""

    def __init__(self, world, terminal, item):
        self._bot = world.bot
        self._world = world
        self._terminal = terminal
        self._item = item
        self._path = f"gerivdb/{item.replace('#', '/')}"
        self._is_plan = item not in world.list_pulls()

    def read_step(self, command="plan"):
        return from_plain(StepDescription, self._terminal.read_json(command, self._item)["next_step"])

    def check_all(self, step):
        self.check_views_that_ask_github(step)
        self.check_views_of_the_log(step)

    def check_views_that_ask_github(self, step):
        self.check_plan(step)
        self.check_review_page(step)

    def check_views_of_the_log(self, step):
        self.check_status(step)
        self.check_brief(step)
        self.check_home_page(step)
        if self._is_plan:
            self.check_plan_page(step)
            self.check_plan_comment(step)

    def _fetch_page(self, path):
        return Visitor(self._bot, "anna").html(path)

    def _check_text(self, text, step):
        if step.kind is StepKind.NONE:
            assert not re.search("Next:|Your turn", text)
        else:
            assert normalize(step.words) in text

    def check_plan(self, step):
        text = self._terminal.read_text("plan", self._item)
        if step.kind is StepKind.APPROVE:
            assert "Next: read the draft, then run ecos approve" in text
        else:
            self._check_text(text, step)
        assert bool(re.search(r"\b[1-9]\d* of \d+ pull requests? can merge", text)) == step.can_merge, text

    def check_status(self, step):
        assert sum_up(self.read_step("status")) == sum_up(step)
        text, review_count = _REVIEW_COMMAND.subn("", self._terminal.read_text("status", self._item))
        assert review_count == (step.kind is StepKind.MERGE), text
        self._check_text(text, step)

    def _list_names(self, step):
        """List the items by which a list of needs may name ``step``."""
        names = (self._item, step.item.removeprefix("gerivdb/"), *self._world.list_pulls())
        return [f"gerivdb/{name}" for name in names]

    def _has_no_stage(self, step):
        """Return whether a person has closed all issues of the plan, and nothing is merged or can be."""
        has_ended = self._world.issues and not (self._world.list_open_issues() or step.can_merge)
        return self._is_plan and has_ended and read_stage(self._bot) is None

    def _is_needed_now(self, step):
        """Return whether the lists of needs must have ``step``. They put off a pull request during its test."""
        return step.who is Mover.PERSON and (self._is_plan or not self._world.is_testing)

    def check_brief(self, step):
        lines = self._terminal.read_json("brief", "--all")["lines"]
        for line in lines:
            if line["next_step"] and line["item"] == f"gerivdb/{self._item}":
                assert sum_up(from_plain(StepDescription, line["next_step"])) == sum_up(step)
        named = {name for line in lines for name in (line["item"], *line["evidence"])}
        if self._is_needed_now(step):
            assert named.intersection(self._list_names(step)), "the brief omits the step"

    def check_home_page(self, step):
        page = self._fetch_page("/")
        needs = find_html(page, '<h2 id="needs"', "(<h2|</main>)")
        reviews = re.findall('<li [^>]*><span class="kind">(?:Plan|Pull request)</span>.*?</li>', needs, re.DOTALL)
        for row in reviews:
            if f'<span class="name">{self._item}</span>' in row:
                assert list_buttons(row) == [(step.button, step.path)]
        if "can be closed" in find_html(page, f'href="/masters/{self._path}"', "</li>"):
            assert step.cause is TurnCause.NOT_CLOSED
        elif self._is_needed_now(step) and (step.button, step.path) not in list_buttons(page):
            names = (name.removeprefix("gerivdb/") for name in self._list_names(step))
            assert any(name in read_html(needs) for name in names), "the home page omits the step"

    def check_plan_page(self, step):
        if self._bot.get_item_id(self._item) not in view(self._bot).work.masters:
            assert step.kind is StepKind.APPROVE, "Only a plan without issues has no page."
            return
        page = self._fetch_page(f"/masters/{self._path}")
        if card := find_html(page, '<section class="card plan-stage"', "</section>"):
            assert list_buttons(card) == ([(step.button, step.path)] if step.path else [])
        else:
            assert self._has_no_stage(step)

    def check_review_page(self, step):
        answer = find_html(self._fetch_page(f"/review/{self._path}"), '<section class="outlook', "</section>")
        heading = read_html(find_html(answer, "<h2", "</h2>"))
        if not heading.startswith("The merge is under way."):
            assert bool(_OFFER_TO_MERGE.search(heading)) == step.can_merge, heading
        buttons = [words for words, _ in list_buttons(find_html(answer, '<div class="tools">', "</section>"))]
        if step.kind is StepKind.MERGE and step.path == f"/review/{self._path}":
            assert buttons[:1] == ["Merge"] or buttons[:2] == ["Show the finding", "Merge"]
        elif step.button:
            assert buttons[:1] == [step.button]
        else:
            assert "Merge" not in buttons[:1]

    def check_plan_comment(self, step):
        comment = read_markdown("".join(self._bot.list_roll_up_texts(self._item)[-1:]))
        if self._has_no_stage(step):
            assert comment.startswith("Progress of")
        elif step.kind is StepKind.APPROVE:
            assert "/ecos approve" in self._bot.list_reply_texts(self._item)[-1]
        elif step.kind is StepKind.MERGE and step.item == f"gerivdb/{self._item}":
            assert "/ecos merge merges as listed" in comment
        elif step.kind is StepKind.CLOSE:
            assert "/ecos close closes the plan" in comment
        elif step.kind is StepKind.WAIT and step.path.startswith("/merge/"):
            assert "ecos is merging" in comment
        elif step.kind is StepKind.NONE:
            assert not re.search("Next:|Your turn|It is your turn", comment)
        else:
            assert self._word_step_for_thread() in re.sub(r" The same holds for [^.]*\.", "", comment)
        assert step.can_merge or "/ecos merge merges" not in comment

    def _word_step_for_thread(self):
        """Word the present step with the commands of a thread. The comment has headings for whose turn it is."""
        plan = self._bot.get_item_id(self._item)
        audience = replace(view(self._bot), where=self._bot.state.repositories[plan.repo].snapshot)
        step = StepFinder(audience, self._bot.collect_live_facts()).find_step(plan)
        words = read_markdown(render_step(replace(step, turns=step.turns[:1]), audience, audience.language))
        return _MOVER.sub("", words)
