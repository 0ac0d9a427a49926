"""Handles the fields and buttons with which the operator changes test commands. They will run on the bot's machine."""

from collections.abc import Iterator, Mapping

from bot.dashboard.page import Forbidden, NotFound, Request, Viewer
from bot.dashboard.translation import message
from bot.errors import Misconfigured, UserMistake
from bot.features.preflight.report import CommandAction, CommandChange, CommandLines
from bot.features.preflight.texts import CommandsRefused
from bot.features.preflight.tools.service import RunnerMachine

_VERSION_PREFIX = "commands-version:"


def format_form_key(profile: str, repository: str) -> str:
    """Return what the names of a repository's fields and the values of its buttons end with."""
    return f"{profile}:{repository}"


async def handle_command_buttons(viewer: Viewer, request: Request) -> None:
    """Save the edited commands, and do what the pressed button says. The one without a name accepts the offer."""
    _require_machine(viewer, request)
    await save_edited_commands(viewer, request)
    form = request.form
    action, _, key = form.get("commands", "").partition(":")
    profile, _, repository = key.partition(":")
    if not action:
        await _accept_offer(viewer, request, form.get("untested", "").split(), form.get("test_offer", ""))
    elif action == "add":
        await _accept_offer(viewer, request, [repository], form.get(f"addition-version:{key}", ""))
    elif action not in list(CommandAction):
        raise NotFound
    elif action != CommandAction.SAVE:
        version = form.get(f"found-version:{key}", "")
        await _send_change(viewer, request, CommandChange(CommandAction(action), profile, repository, version))


async def save_edited_commands(viewer: Viewer, request: Request) -> None:
    for change in list_edited_commands(request.form):
        await _send_change(viewer, request, change)


def list_edited_commands(form: Mapping[str, str]) -> Iterator[CommandChange]:
    """Yield a change for each repository whose fields differ from what the page showed."""
    for name, version in form.items():
        if name.startswith(_VERSION_PREFIX):
            key = name.removeprefix(_VERSION_PREFIX)
            typed = CommandLines(_read_lines(form, f"setup:{key}"), _read_lines(form, f"test:{key}"))
            if typed.compute_version() != version:
                profile, _, repository = key.partition(":")
                yield CommandChange(CommandAction.SAVE, profile, repository, version, typed)


def join_edited_commands(form: Mapping[str, str]) -> str:
    """Return the edited commands as one text, which an error page gives back."""
    return "\n".join(line for change in list_edited_commands(form) for line in change.typed.setup + change.typed.test)


def _read_lines(form: Mapping[str, str], name: str) -> tuple[str, ...]:
    return tuple(filter(None, map(str.strip, form.get(name, "").split("\n"))))


def _require_machine(viewer: Viewer, request: Request) -> RunnerMachine:
    """Return the machine of ``ecos up`` to its operator. A server has none, and takes no command from a page."""
    service = request.parts.preflight
    if not (viewer.operates and service and service.machine):
        raise Forbidden(message("Only the operator of ecos up may accept or change test commands."))
    return service.machine


def list_visible_repositories(viewer: Viewer) -> set[str]:
    return {str(repository.snapshot.name) for repository in viewer.audience.state.repositories.values()}


async def _send_change(viewer: Viewer, request: Request, change: CommandChange) -> None:
    machine = _require_machine(viewer, request)
    if change.repository not in list_visible_repositories(viewer):
        raise NotFound
    try:
        await machine.change_commands(change)
    except CommandsRefused as refusal:
        raise UserMistake(refusal.describe(request.parts.state.policy.language)) from None
    except Misconfigured as error:
        raise UserMistake(str(error)) from None


async def _accept_offer(viewer: Viewer, request: Request, repositories: list[str], version: str) -> None:
    """Save the test commands that ecos has proposed, and the form has shown."""
    names = sorted(list_visible_repositories(viewer).intersection(repositories))
    try:
        is_saved = await _require_machine(viewer, request).accept_tests(names, version)
    except Misconfigured as error:
        raise UserMistake(str(error)) from None
    if not is_saved:
        raise UserMistake(message("The proposed test commands have changed. Read them again."))
