"""Handles the fields and buttons with which the operator changes test commands. Only ``ecos up`` saves any."""

from collections.abc import Iterator, Mapping

from bot.basics.errors import Misconfigured, UserMistake
from bot.dashboard.page import Forbidden, NotFound, Request, Viewer
from bot.dashboard.starting.buttons import act_as_operator
from bot.dashboard.translation import message
from bot.features.oversight.preflight.tools.service import CommandEditor, PreflightService
from bot.runner_api.preflight.report import CommandChange, CommandLines, CommandSearch, SearchRequest
from bot.runner_api.preflight.texts import CommandsRefused

_VERSION_PREFIX = "commands-version:"
_ONLY_OPERATOR_MESSAGE = message("Only the person who runs ecos up may accept or change test commands.")


def format_form_key(profile: str, repository: str) -> str:
    """Return what the names of a repository's fields and the values of its buttons end with."""
    return f"{profile}:{repository}"


async def handle_command_buttons(viewer: Viewer, request: Request) -> None:
    """Save the edited commands, and do what the pressed button says."""
    _require_service(viewer, request)
    await save_edited_commands(viewer, request)
    form = request.form
    action, _, key = form.get("commands", "offer").partition(":")
    profile, _, repository = key.partition(":")
    if action == "offer":
        await _accept_commands(viewer, request, form.get("untested", "").split(), form.get("test_offer", ""))
    elif action == "add":
        await _accept_commands(viewer, request, [repository], form.get(f"addition-version:{key}", ""))
    elif action == "accept":
        await _accept_found(viewer, request, profile, repository, form.get(f"found-version:{key}", ""))
    elif action in ("ask", "discard"):
        await _send_search(
            viewer, request, SearchRequest("start" if action == "ask" else "discard", profile, repository)
        )
    elif action == "save":
        _require_editor(viewer, request)
    else:
        raise NotFound


async def save_edited_commands(viewer: Viewer, request: Request) -> None:
    for change in list_edited_commands(request.form):
        await _save_change(viewer, request, change)


def list_edited_commands(form: Mapping[str, str]) -> Iterator[CommandChange]:
    """Yield a change for each repository whose fields differ from what the page showed."""
    for name, version in form.items():
        if name.startswith(_VERSION_PREFIX):
            key = name.removeprefix(_VERSION_PREFIX)
            typed = CommandLines(_read_lines(form, f"setup:{key}"), _read_lines(form, f"test:{key}"))
            if typed.compute_version() != version:
                profile, _, repository = key.partition(":")
                yield CommandChange(profile, repository, version, typed)


def join_edited_commands(form: Mapping[str, str]) -> str:
    """Return the edited commands as one text, which an error page gives back."""
    return "\n".join(line for change in list_edited_commands(form) for line in change.typed.setup + change.typed.test)


def _read_lines(form: Mapping[str, str], name: str) -> tuple[str, ...]:
    return tuple(filter(None, map(str.strip, form.get(name, "").split("\n"))))


def _require_service(viewer: Viewer, request: Request) -> PreflightService:
    if not (viewer.operates and request.parts.preflight):
        raise Forbidden(_ONLY_OPERATOR_MESSAGE)
    return request.parts.preflight


def _require_editor(viewer: Viewer, request: Request) -> CommandEditor:
    """Return the editor of ``ecos up`` to its operator. A server has none, and takes no command from a page."""
    if (editor := _require_service(viewer, request).editor) is None:
        raise Forbidden(_ONLY_OPERATOR_MESSAGE)
    return editor


def list_visible_repositories(viewer: Viewer) -> set[str]:
    return {str(repository.snapshot.name) for repository in viewer.audience.state.repositories.values()}


async def _send_search(viewer: Viewer, request: Request, search: SearchRequest) -> tuple[CommandSearch, ...]:
    service = _require_service(viewer, request)
    if search.repository not in list_visible_repositories(viewer):
        raise NotFound
    return await service.handle_search(await act_as_operator(request.parts), search)


async def _accept_found(viewer: Viewer, request: Request, profile: str, repository: str, version: str) -> None:
    """Save the commands that the form has shown, if an agent has found them on this machine."""
    _require_editor(viewer, request)
    match await _send_search(viewer, request, SearchRequest("read", profile, repository)):
        case [CommandSearch(lines=lines, remote_profile=None)] if lines.test and lines.compute_version() == version:
            await _save_change(viewer, request, CommandChange(profile, repository, None, lines))
            await _send_search(viewer, request, SearchRequest("discard", profile, repository))
        case _:
            raise UserMistake(
                CommandsRefused("changed-meanwhile", repository).describe(request.parts.state.policy.language)
            )


async def _save_change(viewer: Viewer, request: Request, change: CommandChange) -> None:
    editor = _require_editor(viewer, request)
    if change.repository not in list_visible_repositories(viewer):
        raise NotFound
    try:
        await editor.save_commands(change)
    except CommandsRefused as refusal:
        raise UserMistake(refusal.describe(request.parts.state.policy.language)) from None
    except Misconfigured as error:
        raise UserMistake(str(error)) from None
    _require_service(viewer, request).base_tests.repeat_problems(change.repository)


async def _accept_commands(viewer: Viewer, request: Request, repositories: list[str], version: str) -> None:
    """Save the test commands that ecos has proposed, and the form has shown."""
    names = sorted(list_visible_repositories(viewer).intersection(repositories))
    try:
        is_saved = await _require_editor(viewer, request).accept_tests(names, version)
    except Misconfigured as error:
        raise UserMistake(str(error)) from None
    if not is_saved:
        raise UserMistake(message("The proposed test commands have changed. Read them again."))
