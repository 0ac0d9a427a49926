"""Brings the names in the file of accepted commands up to date for a command of the terminal, also without a bot."""

from collections.abc import Mapping, Sequence
from contextlib import suppress

from bot.basics.errors import EcosError
from bot.cli.client.ledger import open_ledger_view_or_empty
from bot.cli.output.formatting import print_safe_text
from bot.features.agents.runs.repository_names import list_repository_names
from bot.runner.profiles.renames import follow_renames


def follow_renames_of_ledger(environment: Mapping[str, str], repositories: Sequence[str] = ()) -> list[str]:
    """Move the accepted commands to the names in the ledger. Return ``repositories`` without former names."""
    with suppress(EcosError), open_ledger_view_or_empty(environment) as ledger:
        names = list_repository_names(ledger.state, ledger.state.repositories)
        for sentence in follow_renames(names, environment):
            print_safe_text(sentence, err=True)
        names_by_id = {repo: name for name, repo in names.current.items()}
        new_names = {name: names_by_id[repo] for name, repo in names.former.items() if repo in names_by_id}
        return [new_names.get(name.casefold(), name) for name in repositories]
    return [*repositories]
