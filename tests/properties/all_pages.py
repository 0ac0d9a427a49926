"""A harness in which every page has something to show, and the addresses of all pages, from their registry."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any
from urllib.parse import quote

from starlette.routing import compile_path

from bot.dashboard.page import Page
from bot.dashboard.web import list_all_pages
from bot.features.claims.runs import arguments as runs
from bot.features.claims.teams.model import AssignTasks, ProfileChange
from bot.features.claims.teams.offers import OFFERS
from bot.features.claims.tools import arguments as tools
from bot.features.drafts.table import OPEN_DRAFTS
from bot.features.sessions.tools import arguments as session_tools
from bot.lab.sandbox import acts
from bot.record.clients import AttemptEnding
from tests.features.claims.harness import AgentHarness, grant_of
from tests.replica.harness import place

PLAN, CHORE, OTHER, PULL = "WAZAA#29", "WAZAA#31", "WAZAA#32", "WAZAA#33"
WAZAA = place(PLAN).repo
TWICE = " ".join(f"symptom{letter}" for letter in "abcdefghijklmnopqrst")
Values = Mapping[str, object]


def fill(harness: AgentHarness, text: str) -> str:
    """``text`` is in titles, a task, a workflow's name and notes. Returns the session."""
    harness.act(acts.EditIssue("anna", WAZAA, 29, text, f"- [ ] {text}\n- [ ] #31"))
    harness.act(acts.EditIssue("anna", WAZAA, 31, text, "Part of #29"))
    harness.open("anna", "WAZAA", text, "Part of #29\n\nDepends on #31")
    harness.act(acts.OpenPull("anna", WAZAA, text, "Part of #29\n\nDepends on #32"))
    harness.open("anna", "WAZAA", text)
    for _ in range(2):
        harness.open("anna", "Extension", f"Login forgets passwords {text}", TWICE)
    harness.settle()
    harness.act(acts.EndWorkflow("anna", WAZAA, text, "failure", 33))
    harness.call("ada", tools.Claim(CHORE))
    session = str(harness.call("ada", session_tools.SessionCreate(PLAN))["session"])
    for kind in ("todo", "finding"):
        harness.call("ada", session_tools.SessionNote(PLAN, text, kind))
    harness.says("anna", PLAN, "/ecos docs --summary")
    harness.staff(ProfileChange("ada", capacity="3"))
    harness.staff(AssignTasks(apply=True))
    assert OFFERS.of(harness.state)
    return session


def fill_runs(harness: AgentHarness, text: str) -> list[Values]:
    """One run waits for an answer, and one is under way. Returns the examples of their pages, and of the drafts'."""
    examples: list[Values] = [{"draft": name} for name in OPEN_DRAFTS.of(harness.state)]
    harness.call("terminal", runs.Enroll("coder"))
    for slot in (1, 2):
        plan = harness.open("anna", "WAZAA", "For runners")
        item = harness.open("anna", "WAZAA", text, f"Part of {plan}")
        harness.settle()
        token = start(harness, "terminal", text, slot=slot, plan=plan)
        assert token
        if slot == 1:
            assert harness.call("coder/laptop-1", tools.Ask(item, text, token))["ok"]
            harness.call(
                "terminal", runs.End("coder", token, AttemptEnding.ASKED, 9, 0.5, output=text)
            )
        examples.append(of_item(item))
    return examples


def start(harness: AgentHarness, who: str, output: str, **more: Any) -> int | None:
    """The token of a new attempt, if one starts. The terminal acts as ``coder``."""
    asked = runs.Next("coder", "laptop", limits=runs.Limits(slots=9), lasting=86_400, **more)
    if (job := harness.run(harness.request(grant_of(who), asked)).job) is None:
        return None
    harness.call(who, runs.Beat("coder", job.token, 5, 0.25, output))
    return int(job.token)


def of_item(item: str) -> Values:
    ref = place(item)
    return {"owner": ref.repo.owner, "repo": ref.repo.name, "number": ref.number}


def paths(examples: Sequence[Values]) -> Iterator[tuple[Page, str]]:
    """Each page with each example that has the parameters of its path."""
    for page in list_all_pages():
        _, form, names = compile_path(page.path)
        fitting = [one for one in ({}, *examples) if one.keys() == names.keys()]
        assert fitting, f"add an example for the parameters of {page.path}"
        for one in fitting:
            yield page, form.format(**{name: quote(str(value)) for name, value in one.items()})


def twin(address: str) -> str:
    path, mark, query = address.partition("?")
    return f"{'/index' if path == '/' else path}.json{mark}{query}"
