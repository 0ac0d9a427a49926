"""Decides which libraries a repository may use, and which of its pins are uses of them."""

import re
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence

from bot.basics.record import Record
from bot.basics.vocabulary import PinKind, RepoId
from bot.state.feature_tables.uses import Use
from bot.toolchains.go.workspace import is_module_of
from bot.toolchains.toolchain import Library, Pin, ProjectFiles
from bot.toolchains.uses.direct_pins import DirectPin, find_direct_pins
from bot.toolchains.uses.words import hash_words

MAX_USES = 200
MAX_WORDS = 5_000
"""With ``MAX_USES``, this makes a summary fit into one log entry."""
_MAX_NAME_BYTES = 250
_REF_PATTERN = re.compile(r"[\w./+@^~:-]{1,100}", re.ASCII)


class Candidate(Record, order=True):
    """A repository, with the names by which a manifest can ask for it."""

    repo: RepoId
    names: tuple[str, ...]
    """Its ``owner/name``, followed by the former ones, which GitHub redirects."""
    packages: tuple[str, ...]
    default_branch: str
    configured_base: str = ""

    def is_followed_by(self, ref: str) -> bool:
        """Return whether a requirement of ``ref`` gets what is merged into the base or the default branch."""
        return ref.removeprefix("refs/heads/") in ("HEAD", self.default_branch, self.configured_base or "HEAD")


Match = tuple[Candidate, DirectPin]


class CandidateIndex:
    """Finds the repositories whose names or packages are among the words of some manifests."""

    def __init__(self, candidates: Iterable[Candidate]) -> None:
        self._names_by_word = defaultdict[int, list[tuple[frozenset[int], Candidate]]](list)
        for candidate in candidates:
            for name in (*candidate.names, *candidate.packages):
                last_word = min(hash_words(name.rpartition("/")[2]), default=0)
                self._names_by_word[last_word].append((hash_words(name), candidate))

    def find_mentioned(self, words: Sequence[int]) -> list[Candidate]:
        known = set(words)
        is_cut = len(words) >= MAX_WORDS
        keys = self._names_by_word.keys() if is_cut else self._names_by_word.keys() & known
        names = (name for key in keys for name in self._names_by_word[key])
        return sorted({candidate for name_words, candidate in names if is_cut or name_words <= known})


def list_words(files: ProjectFiles, owner: str) -> tuple[int, ...]:
    # The address of a submodule may leave out the owner.
    text = " ".join((*files.texts.values(), owner if files.submodules else ""))
    return tuple(sorted(hash_words(text))[:MAX_WORDS])


def match_pins(user: Candidate, files: ProjectFiles, libraries: Mapping[Candidate, ProjectFiles]) -> list[Match]:
    """List the direct pins in the ``files`` of ``user`` that lead to one of ``libraries``, and to no namesake."""
    rivals = defaultdict[tuple[str, str, str], dict[Candidate, DirectPin]](dict)
    for library, library_files in libraries.items():
        for name in library.names:
            for direct in find_direct_pins(files, Library(name, library_files)):
                pin = direct.pin
                is_offered = pin.package in library.packages and pin.package not in user.packages
                if is_offered or _has_address(pin, name, files):
                    rivals[direct.folder, pin.package, pin.toolchain].setdefault(library, direct)
    return [
        (library, direct)
        for key in sorted(rivals)
        for library, direct in rivals[key].items()
        if len(rivals[key]) == 1 or _is_named_after(library, direct.pin.package)
    ]


def _has_address(pin: Pin, repository: str, files: ProjectFiles) -> bool:
    """Return whether ``pin`` was found by the address of ``repository``, and not by the name of a package."""
    if pin.toolchain != "go":
        return pin.kind is PinKind.COMMIT
    replacement = re.compile(rf"=>\s*[\w.-]+/{re.escape(repository)}[/\s]", re.IGNORECASE)
    return is_module_of(pin.package, repository) or any(map(replacement.search, files.texts.values()))


def _is_named_after(library: Candidate, package: str) -> bool:
    return hash_words(library.names[0].partition("/")[2]) <= hash_words(package)


def build_uses(user: RepoId, matches: Iterable[Match]) -> tuple[Use, ...]:
    uses = []
    for library, direct in matches:
        pin = direct.pin
        if len(ascii(pin.package + direct.folder)) > _MAX_NAME_BYTES:
            continue
        is_floating = bool(pin.ref) and not (pin.current or direct.lock_file)
        use = Use(
            user=user,
            library=library.repo,
            package=pin.package,
            kind=pin.kind,
            current=pin.current if _REF_PATTERN.fullmatch(pin.current) else "",
            ref=pin.ref if _REF_PATTERN.fullmatch(pin.ref) else "",
            folder=direct.folder,
            follows_branch=is_floating and library.is_followed_by(pin.ref),
        )
        uses.append(use)
    return tuple(dict.fromkeys(uses))[:MAX_USES]
