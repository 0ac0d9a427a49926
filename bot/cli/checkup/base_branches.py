"""Checks that GitHub has each branch that the policy names as a base."""

from collections.abc import Iterator
from urllib.parse import quote

from bot.basics.errors import Outage
from bot.cli.checkup.diagnosis import Diagnosis, report_ok, report_warning, report_wrong
from bot.cli.checkup.registration import AskViaBot, require_answer_body
from bot.state.base_branches import map_configured_bases
from bot.state.model import State


def check_base_branches(ask: AskViaBot, state: State) -> Iterator[Diagnosis]:
    """Yield a diagnosis for each served repository under ``base_branches``."""
    for repo, branch in sorted(map_configured_bases(state).items()):
        repository = state.repositories[repo]
        if repository.installation is None:
            continue
        name = repository.snapshot.name
        subject = f"base of {name}"
        answer = ask(f"/repos/{name}/branches/{quote(branch, safe='')}", repository.installation)
        if answer.get("status") == 404:
            advice = "push it, or correct `base_branches` in ecosystem.yml"
            yield report_wrong(subject, f"there is no branch {branch}, so no work starts: {advice}")
            continue
        try:
            require_answer_body(answer)
        except Outage as outage:
            yield report_warning(subject, f"cannot be checked: {outage}")
        else:
            yield report_ok(subject, f"work starts from {branch}, and is merged into it")
