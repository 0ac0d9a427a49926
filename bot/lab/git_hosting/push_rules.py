"""Refuses pushes with GitHub's error codes. A refused push leaves no object in the repository."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from io import BytesIO
from tempfile import TemporaryDirectory

from bot.basics.vocabulary import RepoId
from bot.lab.git_hosting.repositories import HEADS, Repositories
from bot.lab.sandbox.shapes.commit import NO_COMMIT
from bot.lab.sandbox.workflow_rights import WORKFLOW_FOLDER, MissingWorkflowRight

_FLUSH = b"0000"


@dataclass(frozen=True, slots=True, kw_only=True)
class PushRules:
    """What all repositories refuse. By default, they take any push."""

    secrets: tuple[str, ...] = ()
    """Texts that push protection finds in any new commit."""
    largest_file: int | None = None
    """In bytes."""
    private_addresses: tuple[str, ...] = ()
    """E-mail addresses that the newest commit may not have."""
    protected_branches: tuple[str, ...] = ()
    missing_workflow_right: MissingWorkflowRight | None = None
    """What the pusher's token lacks. The server sets it for each push."""


@dataclass(frozen=True, slots=True)
class _Violation:
    reason: str
    """What git shows beside ``[remote rejected]``."""
    message: str = ""


def refuse_push(git: Repositories, repo: RepoId, rules: PushRules, request: bytes) -> bytes | None:
    """Return the answer to a request of ``git push`` that breaks a rule, or None."""
    if rules == PushRules():
        return None
    tips, pack = _parse_request(request)
    with TemporaryDirectory(dir=git.path(repo)) as quarantine:
        run = partial(git.run, repo, GIT_OBJECT_DIRECTORY=quarantine, GIT_ALTERNATE_OBJECT_DIRECTORIES="objects")
        if pack:
            run("unpack-objects", "-q", given=pack)
        for ref, sha in tips.items():
            if violation := next(_find_violations(run, rules, ref, sha), None):
                return _write_answer([*tips], violation)
    return None


def _parse_request(request: bytes) -> tuple[dict[str, str], bytes]:
    """Return the new commit of each ref, and the pack."""
    tips = {}
    while length := int(request[:4], 16):
        command = request[4:length].partition(b"\0")[0].decode()
        if not command.startswith("shallow "):
            _, sha, ref = command.split()
            tips[ref] = sha
        request = request[length:]
    return tips, request.removeprefix(_FLUSH)


def _find_violations(run: Callable[..., bytes], rules: PushRules, ref: str, sha: str) -> Iterator[_Violation]:
    if ref.removeprefix(HEADS) in rules.protected_branches:
        yield _Violation("protected branch hook declined", f"GH006: Protected branch update failed for {ref}.")
    if sha == NO_COMMIT:
        return
    if rules.missing_workflow_right:
        for path in _list_new_workflows(run, sha):
            yield _Violation(rules.missing_workflow_right.describe_refusal(path))
    if rules.private_addresses:
        addresses = run("log", "-1", "--format=%ae %ce", sha).decode().split()
        if {*addresses} & {*rules.private_addresses}:
            yield _Violation(
                "push declined due to email privacy restrictions",
                "GH007: Your push would publish a private email address.",
            )
    for path, content in _read_new_files(run, sha):
        if rules.largest_file is not None and len(content) > rules.largest_file:
            yield _Violation(
                "pre-receive hook declined",
                f"File {path} is {len(content) / 2**20:.2f} MB; "
                f"this exceeds GitHub's file size limit of {rules.largest_file / 2**20:.2f} MB\n"
                "error: GH001: Large files detected. You may want to try Git Large File Storage.",
            )
        for secret in rules.secrets:
            if (offset := content.find(secret.encode())) >= 0:
                line = content.count(b"\n", 0, offset) + 1
                yield _Violation(
                    "push declined due to repository rule violations",
                    f"GH013: Repository rule violations found for {ref}.\n\n"
                    "- GITHUB PUSH PROTECTION\n    - Push cannot contain secrets\n"
                    f"      locations:\n        - commit: {sha}\n          path: {path}:{line}",
                )


def _list_new_workflows(run: Callable[..., bytes], sha: str) -> list[str]:
    """Return the paths of the workflows in ``sha`` that no branch has with the same path and content."""

    def list_rows(commit: str) -> set[str]:
        listing = run("ls-tree", "-rz", commit, WORKFLOW_FOLDER)
        return {*listing.decode(errors="replace").split("\0")[:-1]}

    rows = list_rows(sha)
    for tip in run("rev-parse", "--branches").decode().split():
        rows -= list_rows(tip)
    return sorted(row.partition("\t")[2] for row in rows)


def _read_new_files(run: Callable[..., bytes], sha: str) -> Iterator[tuple[str, bytes]]:
    """Yield the path and content of each version of a file that no branch has yet."""
    objects = run("rev-list", "--objects", sha, "--not", "--branches")
    output = BytesIO(run("cat-file", "--batch=%(objecttype) %(objectsize) %(rest)", given=objects))
    while header := output.readline():
        kind, size, path = header.decode(errors="replace").removesuffix("\n").split(" ", 2)
        content = output.read(int(size))
        output.readline()
        if kind == "blob":
            yield path, content


def _write_answer(refs: list[str], violation: _Violation) -> bytes:
    """Put the message on git's side band 2, and the status of each ref on band 1."""
    lines = ["unpack ok\n", *(f"ng {ref} {violation.reason}\n" for ref in refs)]
    status = b"".join(_frame_packet(line.encode()) for line in lines) + _FLUSH
    message = f"error: {violation.message}\n".encode()
    message_packet = _frame_packet(b"\2" + message) if violation.message else b""
    return message_packet + _frame_packet(b"\1" + status) + _FLUSH


def _frame_packet(data: bytes) -> bytes:
    return b"%04x%b" % (len(data) + 4, data)
