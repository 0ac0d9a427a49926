"""A harness in which every page has something to show, and the addresses of all pages, from their registry."""

from collections.abc import Iterator, Mapping, Sequence
from urllib.parse import quote

from starlette.routing import compile_path

from bot.dashboard.page import Page
from bot.dashboard.web import all_pages
from bot.features.claims.teams.model import AssignTasks, ProfileChange
from bot.features.claims.teams.offers import OFFERS
from bot.features.claims.tools import arguments as tools
from bot.features.sessions.tools import arguments as session_tools
from bot.lab.sandbox import acts
from tests.features.claims.harness import AgentHarness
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


def of_item(item: str) -> Values:
    ref = place(item)
    return {"owner": ref.repo.owner, "repo": ref.repo.name, "number": ref.number}


def paths(examples: Sequence[Values]) -> Iterator[tuple[Page, str]]:
    """Each page with each example that has the parameters of its path."""
    for page in all_pages():
        _, form, names = compile_path(page.path)
        fitting = [one for one in ({}, *examples) if one.keys() == names.keys()]
        assert fitting, f"add an example for the parameters of {page.path}"
        for one in fitting:
            yield page, form.format(**{name: quote(str(value)) for name, value in one.items()})


def twin(address: str) -> str:
    path, mark, query = address.partition("?")
    return f"{'/index' if path == '/' else path}.json{mark}{query}"
