"""The web site: returns a page for a request or a form. GET only reads, POST acts."""

import re
from collections.abc import Callable
from copy import replace
from http.cookies import CookieError, SimpleCookie
from urllib.parse import quote

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import CommentId, Instant, IssueId, IssueRef, RepoName
from bot.lab.sandbox.acts import Act
from bot.lab.sandbox.changes.change import Effect
from bot.lab.sandbox.model.refusal import Refusal, not_found
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.people import perform
from bot.lab.sandbox.shapes.checks import pull_of
from bot.lab.sandbox.web import forms, pages
from bot.lab.sandbox.wire import Request, Response
from bot.lab.sandbox.world import World
from bot.record.comment import build_comment_anchor

POLICY = (
    "default-src 'none'; style-src 'self'; script-src 'self'; connect-src 'self'; "
    "img-src 'self' data:; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"
)
_REPOSITORY = r"/(?P<owner>[^/]+)/(?P<repo>[^/]+)"
_ITEM = "(?P<page>" + _REPOSITORY + r"/(?:issues|pull)/(?P<number>[0-9]{1,9}))"
_TEXT = _ITEM + r"(?P<text>(?:/comments/(?P<comment>-?[0-9]{1,18}))?)"
"""The text of an item, or of a comment on it; ``text`` is the ``path`` of its card."""
Args = dict[str, str]
Page = Callable[[World, Request, Instant, Args], Response]


def respond(world: World, request: Request, now: Instant) -> Response:
    """A 404 is a page with a sentence. A mistake in a form shows the page again, with an error message."""
    if world.tour.loading:
        return _loading(world, request, now)
    try:
        for method, pattern, page in _PAGES:
            found = re.fullmatch(pattern, request.path)
            if found and method == request.method.replace("HEAD", "GET"):
                return page(world, request, now, found.groupdict(""))
        raise not_found()
    except Refusal as refusal:
        return _html(pages.mistake(_view(world, request, now), refusal.message), refusal.status)


def _html(text: str, status: int = 200) -> Response:
    return Response(status, {"content-type": "text/html; charset=utf-8"}, text.encode())


def _loading(world: World, request: Request, now: Instant) -> Response:
    """The browser asks again each second, also without JavaScript."""
    page = _html(pages.loading(_view(world, request, now)), 503)
    return replace(page, headers={**page.headers, "refresh": "1"})


def _view(world: World, request: Request, now: Instant, form: Args | None = None) -> pages.View:
    me = (form or {}).get("as") or _me(request)
    draft = (form or {}).get("body", "")
    return pages.View(world.store, world.journal, now, me, draft=draft, replicas=world.replicas)


def _me(request: Request) -> str:
    try:
        found = SimpleCookie(request.headers.get("cookie", "")).get("as")
    except CookieError:
        return ""
    return "" if found is None else found.value


def _name(args: Args) -> RepoName:
    return RepoName(args["owner"], args["repo"])


def _act(world: World, wanted: tuple[Act, ...], now: Instant) -> list[Effect]:
    """Perform all acts or none: each is tried first, so that a later refusal leaves nothing half done."""
    for one in wanted:
        perform(world.store, one, now)
    return [world.act(one, now) for one in wanted]


def _onward(url: str, form: Args) -> Response:
    """Back to the page. A cookie remembers who the person was."""
    cookie = f"as={quote(form.get('as', ''))}; Path=/; SameSite=Strict; HttpOnly"
    return Response(303, {"location": quote(url, safe="/#"), "set-cookie": cookie}, b"")


def _home(world: World, request: Request, now: Instant, args: Args) -> Response:
    return _html(pages.home(_view(world, request, now), world.tour.stops))


def _stop(world: World, request: Request, now: Instant, args: Args) -> Response:
    """An account may be called like the path of the stops, and keeps its repositories."""
    for stop in world.tour.stops:
        if stop.name == args["repo"]:
            if stop.address is None:
                return _loading(world, request, now)
            return Response(303, {"location": stop.address}, b"")
    return _repository(world, request, now, args)


def _activity(world: World, request: Request, now: Instant, args: Args) -> Response:
    return _html(pages.activity(_view(world, request, now)))


def _replicas(world: World, request: Request, now: Instant, args: Args) -> Response:
    return _html(pages.replicas(_view(world, request, now)))


def _avatar(world: World, request: Request, now: Instant, args: Args) -> Response:
    picture = pages.avatar(world.store, int(args["number"]))
    return Response(200, {"content-type": "image/svg+xml"}, picture.encode())


def _repository(world: World, request: Request, now: Instant, args: Args) -> Response:
    closed = request.query.get("state") == "closed"
    return _html(pages.repository(_view(world, request, now), _name(args), closed=closed))


def _issue(world: World, request: Request, now: Instant, args: Args) -> Response:
    return _html(pages.issue(_view(world, request, now), _name(args), int(args["number"])))


def _thread(world: World, request: Request, now: Instant, args: Args) -> Response:
    return _html(pages.thread(_view(world, request, now), _name(args), int(args["number"])))


def _open(world: World, request: Request, now: Instant, args: Args) -> Response:
    name, form = _name(args), forms.fields_of(request.body)
    try:
        made = _act(world, (forms.new_issue(name, form),), now)
    except UserMistake as wrong:
        view = _view(world, request, now, form).with_mistake(str(wrong))
        return _html(pages.repository(view, name), 422)
    return _onward(f"/{name}/issues/{made[0].number}", form)


def _branch(world: World, request: Request, now: Instant, args: Args) -> Response:
    name, form = _name(args), forms.fields_of(request.body)
    try:
        (made,) = _act(world, (forms.branch(name, form),), now)
    except UserMistake as wrong:
        view = _view(world, request, now, form).with_mistake(str(wrong))
        return _html(pages.repository(view, name), 422)
    opened = f"/pull/{made.number}" if made.number is not None else ""
    return _onward(f"/{name}{opened}", form)


def _say(world: World, request: Request, now: Instant, args: Args) -> Response:
    name, number, form = _name(args), int(args["number"]), forms.fields_of(request.body)
    try:
        made = _act(world, forms.issue_acts(name, number, form), now)
    except UserMistake as wrong:
        view = _view(world, request, now, form).with_mistake(str(wrong))
        return _html(pages.issue(view, name, number), 422)
    anchors = [build_comment_anchor(CommentId(one.id)) for one in made if one.kind == "comment-created"]
    return _onward(request.path + "".join(anchors), form)


def _react(world: World, request: Request, now: Instant, args: Args) -> Response:
    """A half-written comment is sent along with the form, and must not be lost."""
    form = forms.fields_of(request.body)

    def act() -> Act:
        return forms.reaction(world.store, _text(world.store, args), form)

    return _press(world, request, now, args, act)


def _check(world: World, request: Request, now: Instant, args: Args) -> Response:
    """The buttons below the checks: again, an action of a check, a new commit, and merging."""
    form, at = forms.fields_of(request.body), IssueRef(_name(args), int(args["number"]))
    return _press(world, request, now, args, lambda: forms.check(world.store, at, form))


def _press(world: World, request: Request, now: Instant, args: Args, act: Callable[[], Act]) -> Response:
    """``act`` may raise UserMistake."""
    form = forms.fields_of(request.body)
    view = _view(world, request, now, form)
    try:
        _act(world, (act(),), now)
    except UserMistake as wrong:
        return _html(pages.issue(view.with_mistake(str(wrong)), _name(args), int(args["number"])), 422)
    if view.draft.strip():
        view = _view(world, request, now, form)
        return _html(pages.issue(view, _name(args), int(args["number"])))
    return _back_to_text(args, form)


def _edit(world: World, request: Request, now: Instant, args: Args) -> Response:
    form = forms.fields_of(request.body)
    try:
        _act(world, (forms.edit(_text(world.store, args), form),), now)
    except UserMistake as wrong:
        view = _view(world, request, now, form).with_mistake(str(wrong))
        view = replace(view, draft_of=args["text"])
        return _html(pages.issue(view, _name(args), int(args["number"])), 422)
    return _back_to_text(args, form)


def _to_page(world: World, request: Request, now: Instant, args: Args) -> Response:
    """Redirect to the item's page. A reload after a mistake in a form asks for the address of the form."""
    return Response(303, {"location": quote(args["page"])}, b"")


def _run(world: World, request: Request, now: Instant, args: Args) -> Response:
    """The page of a check run is part of that of its pull request."""
    run = world.store.checks.get(int(args["run"]))
    pull = None if run is None else pull_of(world.store, run.head_sha)
    if run is None or pull is None:
        raise not_found()
    page = f"/{_name(args)}/pull/{pull.at.number}"
    return Response(303, {"location": f"{quote(page)}#check-{run.id}"}, b"")


def _text(store: Store, args: Args) -> CommentId | IssueRef:
    """Raises Refusal if there is no such comment on this item."""
    at = IssueRef(_name(args), int(args["number"]))
    if not args["comment"]:
        return at
    repo, comment = (store.repository_named(at.repo), store.comments.get(CommentId(int(args["comment"]))))
    if repo is None or comment is None or comment.on != IssueId(repo.id, at.number):
        raise not_found()
    return comment.id


def _back_to_text(args: Args, form: Args) -> Response:
    if "comment" not in args:
        return _onward(f"{args['page']}#checks", form)
    at = build_comment_anchor(CommentId(int(args["comment"]))) if args["comment"] else ""
    return _onward(args["page"] + at, form)


_PAGES: tuple[tuple[str, str, Page], ...] = (
    ("GET", "/", _home),
    ("GET", "/activity", _activity),
    ("GET", "/replicas", _replicas),
    ("GET", r"/avatars/u/(?P<number>[0-9]{1,18})", _avatar),
    ("GET", "/(?P<owner>try)/(?P<repo>[^/]+)", _stop),
    ("GET", _REPOSITORY, _repository),
    ("POST", _REPOSITORY, _open),
    ("GET", _ITEM, _issue),
    ("POST", _ITEM, _say),
    ("GET", _ITEM + "/thread", _thread),
    ("POST", _TEXT + "/reactions", _react),
    ("POST", _TEXT + "/text", _edit),
    ("POST", _ITEM + "/checks", _check),
    ("GET", _TEXT + "/(?:reactions|text|checks)", _to_page),
    ("POST", _REPOSITORY + "/branch", _branch),
    ("GET", _REPOSITORY + r"/runs/(?P<run>[0-9]{1,18})", _run),
)
