"""Runs a split as a CrewAI Flow. Only the crews' processes import this file.

The planner has its tools for its first proposal only. Later tasks get what it looked up as data, so each takes one
call, and can be held to a JSON schema, which would forbid calling tools.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path
from threading import Lock
from typing import Any, TypeVar, get_type_hints

import yaml
from crewai import Agent, Task
from crewai.flow import Flow, listen, or_, router, start
from crewai.tasks import TaskOutput
from crewai.tools import BaseTool
from pydantic import Field, PrivateAttr, create_model

from bot.crews.brief import Brief
from bot.crews.llm.errors import TooLong
from bot.crews.llm.reading import answer_of
from bot.crews.metered import ENDED, metered
from bot.crews.model_client import ModelClient
from bot.crews.port import Step
from bot.crews.prompt_data import CLOSING, OPENING
from bot.crews.proposal import (
    CODE_LOOKUPS,
    MOST_ISSUES,
    QUOTE_LIMIT,
    TITLE_LIMIT,
    FileQuestion,
    Lookup,
    Proposal,
    Question,
    Revision,
    apply_revision,
)
from bot.crews.split.course import Part, Review, due, json_text, name_of, proposed
from bot.crews.split.excerpts import excerpts
from bot.crews.strict_json import MalformedJson, noun_of

ROUNDS = 24
"""How often the planner may call tools. It may call several at once."""
REPAIRS = 1
"""How often an agent without tools may correct an answer that cannot be read."""
ROOM = 2_000
"""Tokens of the context that answers of tools leave free for the definitions of tools, and for their calls."""
ISSUE_TOKENS = 330
"""Estimated, for one proposed issue. The planner is asked for no more issues than fit into one answer."""

_PROMPTS = yaml.safe_load((Path(__file__).parent / "prompts.yaml").read_text("utf-8"))
_ARGUMENTS = {
    Lookup.REPOSITORIES: {},
    Lookup.README: {"repository": "Its name."},
    Lookup.SEARCH: {"words": "A few words."},
    Lookup.ITEM: {"item": "Such as repository#12."},
    Lookup.FILES: {"repository": "Its name.", "path": "A folder; empty for the whole repository."},
    Lookup.CODE: {
        "repository": "Its name.",
        "words": "A name or a few words, or several such with | between them.",
        "path": "A folder or a file; empty for the whole repository.",
    },
    Lookup.FILE: {
        "repository": "Its name.",
        "path": "From the root, such as src/cards.py; or src/cards.py:200 to begin at that line.",
    },
}
_NO_ROOM = '{"error":"There is no room for more. Give your answer now."}'

Answer = TypeVar("Answer")


def work(
    brief: Brief,
    done: Sequence[Step],
    client: ModelClient,
    stepped: Callable[[Step], None],
    ask: Callable[[Question], str],
) -> None:
    """Take all steps that are due after ``done``, and call ``stepped`` with each. Raises whatever CrewAI does."""
    split = _Split(brief, [*done], client, stepped, ask)

    class SplitFlow(Flow):  # type: ignore[misc]
        @start()  # type: ignore[untyped-decorator]
        def begin(self) -> None:
            """A run may go on from any step."""

        @listen(Part.PLANNER.value)  # type: ignore[untyped-decorator]
        def propose(self) -> None:
            split.propose()

        @listen(Part.CHECK.value)  # type: ignore[untyped-decorator]
        def verify(self) -> None:
            split.verify()

        @listen(Part.CRITIC.value)  # type: ignore[untyped-decorator]
        def review(self) -> None:
            split.review()

        @router(or_("begin", "propose", "verify", "review"))  # type: ignore[untyped-decorator]
        def choose(self) -> str:
            return str(due(split.done) or "end")

    SplitFlow(suppress_flow_events=True, tracing=False).kickoff()


@dataclass(slots=True)
class _Split:
    """``looked_up``: the answers of tools. A run that goes on from an earlier one has none.

    ``shown``: as much of ``brief`` as fits the model's context. ``exchanges``: the calls of tools and their answers
    in the planner's conversation, also repeated and refused ones. ``comments``: the plan's, as JSON.
    """

    brief: Brief
    done: list[Step]
    client: ModelClient
    stepped: Callable[[Step], None]
    ask: Callable[[Question], str]
    looked_up: dict[Question, str] = field(default_factory=dict)
    turn: Lock = field(default_factory=Lock)
    exchanges: list[str] = field(default_factory=list)
    comments: str = ""
    shown: Brief = field(init=False)

    def __post_init__(self) -> None:
        if self.brief.reads_code:
            room = self.client.context // 3  # in code points: about a tenth of the context
            self.comments = self.ask(Question(Lookup.COMMENTS, str(room)))
        self._fit()

    def propose(self) -> None:
        if self.done:
            review = noun_of(Review, self.done[-1].answer)
            last = {"proposal": self._proposal(), "review": review}
            proposal = self._propose_without_tools(_PROMPTS["revision"], last)
        else:
            proposal = self._research()
        read = None if self.shown == self.brief else len(self.shown.theory)
        self._step(Part.PLANNER, replace(proposal, lines_read=read))

    def verify(self) -> None:
        """If the bot cannot check it now, it does so after the run."""
        answer = self.ask(Question(Lookup.CHECK, json_text(proposed(self.done))))
        try:
            review = noun_of(Review, answer)
        except MalformedJson:
            review = Review(())
        self._step(Part.CHECK, review)

    def review(self) -> None:
        more = {"proposal": self._proposal()}
        review = self._answer(Part.CRITIC, partial(answer_of, Review), "", more)
        self._step(Part.CRITIC, review)

    def look_up(self, question: Question) -> str:
        """CrewAI calls tools from several threads."""
        with self.turn:
            answer = self.looked_up.get(question) or self.ask(question)
            call = json_text(question) + OPENING + CLOSING
            if self._has_room(call, answer):
                self.looked_up[question] = answer
            else:
                answer = _NO_ROOM
            self.exchanges += (call, answer)
        return _block(answer)

    def _has_room(self, *more: str) -> bool:
        """Tell whether the planner's conversation may go on with ``more`` in it.

        The budget must cover the next round and the answer, and then a review and a revision without lookups.
        """
        prompt = self._description(Part.PLANNER, _PROMPTS["research"], {}, [*self.exchanges, *more])
        bare = self._description(Part.PLANNER, "", {}, ())
        prompts = (prompt, prompt, bare, bare)
        return self.client.fits(prompt, ROOM) and self.client.can_afford(prompts, ROOM)

    def _must_stop_looking(self) -> bool:
        return bool(self.exchanges) and not self._has_room()

    def _describe_with_lookups(self, part: Part, order: str, more: dict[str, Any]) -> str:
        """Return a task with what was looked up. The longest results go until it fits and leaves budget for another."""
        results = [self.looked_up[question] for question in sorted(self.looked_up, key=str)]
        while True:
            description = self._description(part, order, more, results)
            is_affordable = self.client.can_afford((description, description))
            if not results or (is_affordable and self.client.fits(description, ROOM // 3)):
                return description
            results.remove(max(results, key=len))

    def _fit(self) -> None:
        """If nothing fits, the shortest excerpt is tried."""
        lines = max(1, min(self._most_issues(), self.client.context // 4 // ISSUE_TOKENS))
        for excerpt in excerpts(self.brief, lines):
            self.shown = excerpt
            if self.client.fits(self._description(Part.PLANNER, "", {}, ()), ROOM):
                break

    def _most_issues(self) -> int:
        return min(MOST_ISSUES, max(1, self.client.model.answer_tokens // ISSUE_TOKENS))

    def _find_last_proposal(self) -> Proposal | None:
        """Return the planner's last proposal, or else the one that a wish revises."""
        wish = self.brief.wish
        return proposed(self.done) or (wish.earlier if wish else None)

    def _proposal(self) -> dict[str, object]:
        """The last one, as the planner wrote it."""
        last = self._find_last_proposal()
        return {name: getattr(last, name) for name in _asked_for(Proposal)}

    def _choose_answer(self, part: Part) -> type:
        """Return the kind of answer that ``part`` is asked for now."""
        if part is Part.CRITIC:
            return Review
        return Revision if self._find_last_proposal() else Proposal

    def _read_proposal(self, text: str) -> Proposal:
        """Read the planner's answer. A whole proposal is taken in place of a revision too. Raises MalformedJson."""
        last = self._find_last_proposal()
        if last is None:
            return answer_of(Proposal, text)
        try:
            return apply_revision(last, answer_of(Revision, text))
        except MalformedJson as error:
            try:
                return answer_of(Proposal, text)
            except MalformedJson:
                raise error from None

    def _propose_without_tools(self, order: str, more: dict[str, Any]) -> Proposal:
        return self._answer(Part.PLANNER, self._read_proposal, order, more)

    def _research(self) -> Proposal:
        offered = (name for name in _ARGUMENTS if self.brief.reads_code or name not in CODE_LOOKUPS)
        tools = [_tool(lookup, self.look_up) for lookup in offered]
        order = _PROMPTS["research"].format(rounds=ROUNDS)
        tried = self.shown
        try:
            text = self._run(Part.PLANNER, self._description(Part.PLANNER, order, {}, ()), tools)
        except Exception:
            self._fit()  # the server may have said that its context is smaller
            if self.shown == tried or not isinstance(self.client.failure, TooLong):
                raise
            self.looked_up.clear()
            self.exchanges.clear()
            return self._research()
        if self._must_stop_looking() and text in ENDED:
            return self._propose_without_tools("", {})
        try:
            return self._read_proposal(text)
        except MalformedJson as error:
            last = {"answer": text, "error": str(error)}
        return self._propose_without_tools(_PROMPTS["repair"], last)

    def _answer(
        self, part: Part, read: Callable[[str], Answer], order: str, more: dict[str, Any]
    ) -> Answer:
        def guard(output: TaskOutput) -> tuple[bool, Any]:
            try:
                return True, json_text(read(output.raw))
            except MalformedJson as error:
                return False, str(error)

        description = self._describe_with_lookups(part, order, more)
        kind = self._choose_answer(part)
        hints: dict[str, Any] = {name: (hint, ...) for name, hint in _asked_for(kind).items()}
        # CrewAI's output_pydantic is not used, since with it one wrong answer ends the run.
        schema = create_model(kind.__name__, **hints)
        text = self._run(part, description, (), response_model=schema, guardrail=guard)
        return read(text)

    def _run(self, part: Part, description: str, tools: Sequence[BaseTool], **options: Any) -> str:
        llm = metered(self.client)
        agent = Agent(
            **_PROMPTS["agents"][part],
            llm=llm.ending_when(self._must_stop_looking) if tools else llm,
            tools=[*tools],
            max_iter=ROUNDS if tools else 2,
            max_retry_limit=0,
            allow_delegation=False,
            cache=False,
            verbose=False,
        )
        task = Task(
            description=description,
            expected_output=_PROMPTS["answers"][self._choose_answer(part).__name__],
            agent=agent,
            guardrail_max_retries=REPAIRS,
            **options,
        )
        return str(task.execute_sync().raw)

    def _description(
        self, part: Part, order: str, more: dict[str, Any], results: Sequence[str]
    ) -> str:
        brief = self.shown
        data = {
            "plan": {"item": brief.ref, "title": brief.title, "text": brief.text},
            "open_lines": {line.id: line.words for line in brief.theory},
            "linked": [
                {"item": one.ref, "title": one.title or None, "state": one.state}
                for one in brief.work
            ],
        }
        most = self._most_issues() if brief == self.brief else len(brief.theory)
        task = _PROMPTS[part]["description"].format(
            issues=most, title=TITLE_LIMIT, reason=QUOTE_LIMIT
        )
        blocks = [task, _block(json_text(data))]
        if self.comments:
            blocks += ["The maintainers' comments:", _block(self.comments)]
        blocks += self._describe_wish(part)
        if results:
            blocks += ["What the planner looked up:", _block("\n".join(results))]
        blocks += [order, _block(json_text(more)) if more else ""]
        return "\n\n".join(filter(None, blocks))

    def _describe_wish(self, part: Part) -> list[str]:
        """Return the paragraphs about a person's wish. The planner's first task also has the proposal to revise."""
        wish = self.brief.wish
        if wish is None:
            return []
        data: dict[str, object] = {"wish": wish.words, "unticked": wish.unticked}
        if wish.earlier and not self.done:
            data["proposal"] = self._proposal()
        return [_PROMPTS[part]["wish"], _block(json_text(data))]

    def _step(self, part: Part, answer: object) -> None:
        self.done.append(Step(name_of(part, self.done), json_text(answer), self.client.step()))
        self.stepped(self.done[-1])


class _Tool(BaseTool):  # type: ignore[misc]
    _look_up: Callable[[Question], str] = PrivateAttr()

    def _run(self, **arguments: str) -> str:
        texts = {name: text.encode(errors="replace").decode() for name, text in arguments.items()}
        lookup = Lookup(self.name)
        if lookup in CODE_LOOKUPS:
            asked = FileQuestion(texts["repository"], texts.get("path", ""), texts.get("words", ""))
            return self._look_up(Question(lookup, json_text(asked)))
        return self._look_up(Question(lookup, next(iter(texts.values()), "")))


def _tool(lookup: Lookup, look_up: Callable[[Question], str]) -> _Tool:
    fields: dict[str, Any] = {
        name: (str, Field("" if name == "path" else ..., description=text))
        for name, text in _ARGUMENTS[lookup].items()
    }
    schema = create_model(lookup.value, **fields)
    tool = _Tool(name=lookup.value, description=_PROMPTS["tools"][lookup], args_schema=schema)
    tool._look_up = look_up  # noqa: SLF001 pydantic's constructor takes no private attributes
    return tool


def _asked_for(kind: type) -> dict[str, Any]:
    """The fields of an answer that a model fills in, with their types."""
    return {name: hint for name, hint in get_type_hints(kind).items() if name != "lines_read"}


def _block(text: str) -> str:
    return f"{OPENING}\n{text}\n{CLOSING}"
