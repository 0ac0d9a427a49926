"""One function for each reader. It takes any bytes, and raises if the reader breaks a promise."""

from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryDirectory

from bot.commands.catalogue import format_canonical_command
from bot.commands.command import Mistake
from bot.commands.parser import parse_commands, parse_terminal_command
from bot.config.document import parse_document
from bot.config.folder import get_settings_path
from bot.config.given import PATH_VARIABLES, normalize_environment
from bot.config.plain_text import NotTextError, decode_text
from bot.config.policy import compute_policy_hash, find_policy_warnings, parse_policy
from bot.config.repository_file import build_config_file_record
from bot.config.saved import read_settings_file
from bot.config.settings import read_settings
from bot.errors import Misconfigured, UserMistake
from bot.feature_list import register_features
from bot.features.drafts.research.matcher import match_closest_paper
from bot.features.drafts.research.references import find_references, find_unparsed_entries
from bot.features.sessions.yjs.authorship import check_update
from bot.features.sessions.yjs.binary import BinaryReader
from bot.features.sessions.yjs.document import Document
from bot.features.sessions.yjs.edit import split_update
from bot.features.sessions.yjs.update import count_utf16_units, decode_update, encode_update
from bot.orchestrator.runtime.library import Paper
from bot.record import codec
from bot.record.policy import FileKind
from bot.text.entries import EntryKind
from bot.text.links import MAX_EVIDENCE_CHARS, apply_closing_keywords, read_links
from bot.text.markdown.inline import InlineKind
from bot.text.markdown.reader import parse_markdown
from bot.text.outline import read_entries
from bot.text.plain import sanitize_quotation, to_plain_line
from bot.text.relations import build_grammar
from bot.text.section import SectionPlacementError, find_section, set_section, strip_sections
from bot.text.skills import build_marks
from bot.text.words import extract_keywords
from bot.vocabulary import RepoName
from tests.features.sessions.writers import NOW

register_features()

GRAMMAR = build_grammar(aliases=("wazaa", "fluence"))
_CONTROLS = dict.fromkeys(range(3), "\ufffd")


def _text(data: bytes) -> str:
    """With lone surrogates, which GitHub's JSON may contain."""
    try:
        return data.decode(errors="surrogatepass")
    except UnicodeDecodeError:
        return data.decode(errors="ignore")


def links(data: bytes) -> None:
    document = parse_markdown(text := _text(data))
    for piece in (piece for line in document.lines for piece in line.pieces):
        assert 0 <= piece.start < piece.end <= document.read_to <= len(text)
        if piece.kind is InlineKind.TEXT:
            assert piece.text == text[piece.start : piece.end].translate(_CONTROLS)
    for description in (False, True):
        said = read_links(document, GRAMMAR, description=description)
        for claim in (*said.claims, *apply_closing_keywords(said.claims)):
            assert 0 <= claim.start < claim.end <= min(len(text), claim.start + MAX_EVIDENCE_CHARS)
            assert 0 <= claim.mention.start < claim.mention.end <= len(text)
        for one in said.unread:
            assert 0 <= one.start < one.end <= len(text)
    people = strip_sections(text)
    with suppress(SectionPlacementError):
        placed = set_section(text, "plan", "words")
        assert strip_sections(placed) == people
        assert find_section(placed, "plan") is not None
    assert len(set_section(text, "plan", None)) <= len(text) + 200


def commands(data: bytes) -> None:
    for placed in parse_commands(text := _text(data), GRAMMAR):
        assert 0 <= placed.start < placed.end <= len(text)
        if isinstance(placed.command, Mistake):
            assert placed.start <= placed.command.start <= placed.command.end <= placed.end
            codec.dump(placed.command)
        else:
            codec.dump(placed.key)
    typed = parse_terminal_command(text.split(" ")[1:], GRAMMAR)
    assert isinstance(typed, Mistake) or format_canonical_command(typed)


def plans(data: bytes) -> None:
    text = strip_sections(_text(data))
    entries = read_entries(parse_markdown(text), GRAMMAR, 200)
    for nth, entry in enumerate(entries):
        assert entry.words == to_plain_line(entry.words, 200) != ""
        assert 0 <= entry.start < entry.end <= len(text)
        assert entry.ticked is None or entry.kind is EntryKind.TASK
        assert entry.under is None or entry.under < nth
        assert all(entry.start <= one.start < one.end <= len(text) for one in entry.mentions)
        assert sanitize_quotation(quotation := sanitize_quotation(entry.words)) == quotation
        assert all(extract_keywords(entry.words))
    codec.dump(build_marks((), text.split("\n")[:5], None))


def papers(data: bytes) -> None:
    text = _text(data)
    for one in find_references(text):
        assert one.id or one.title
        assert not one.id or Paper(one.id, "").url
        codec.dump(match_closest_paper(one, [Paper("10.5555/1", one.title, one.authors)]))
    codec.dump(find_unparsed_entries(text))


def configuration(data: bytes) -> None:
    for kind in (FileKind.OWNER, FileKind.REPOSITORY):
        codec.dump(build_config_file_record(data, kind, RepoName("octo", "docs"), None))
    with suppress(NotTextError, Misconfigured):
        policy = parse_policy(parse_document(decode_text(data), "ecosystem.yml"))
        codec.dump([compute_policy_hash(policy), *find_policy_warnings(policy)])
    if b"=" in data:
        with TemporaryDirectory() as folder, suppress(Misconfigured):
            get_settings_path(Path(folder)).touch(0o600)
            get_settings_path(Path(folder)).write_bytes(data)
            saved = read_settings_file(Path(folder))
            # without paths, so that no input opens a file of this machine
            read_settings(
                normalize_environment({name: saved[name] for name in saved.keys() - PATH_VARIABLES})
            )


def updates(data: bytes) -> None:
    """``data``: updates by one agent, each after its length. Pads are not compared: see docs/dev/formats.md."""
    document, reader = Document(), BinaryReader(data)
    accepted: list[bytes] = []
    with suppress(UserMistake):
        while True:
            checked = check_update(
                decode_update(reader.read_block()), document, "anna", (1, 2, 3), NOW
            )
            accepted += (parts := [*map(encode_update, split_update(checked.accepted))])
            _add(document, parts)
    _add(replica := Document(), accepted[::-1])
    assert (replica.notes, replica.clocks) == (document.notes, document.clocks)
    assert count_utf16_units(document.pad) <= sum(document.clocks.values())
    with suppress(UserMistake):
        document.encode_missing_update(b"\0")
        document.encode_missing_update(data[-3:])


def _add(document: Document, accepted: list[bytes]) -> None:
    try:
        for update in accepted:
            document.add_update(update)
    except UserMistake as mistake:
        raise AssertionError("an accepted update is refused") from mistake


TARGETS: dict[str, Callable[[bytes], None]] = {
    target.__name__: target for target in (links, commands, plans, papers, configuration, updates)
}
