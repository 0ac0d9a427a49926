"""The fuzz targets, one for each parser. A target takes any bytes, and raises if the parser breaks an invariant."""

from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryDirectory

from bot.basics.errors import Misconfigured, UserMistake
from bot.basics.vocabulary import RepoName
from bot.commands.catalogue import format_canonical_command
from bot.commands.command import CommandMistake
from bot.commands.parser import parse_commands, parse_terminal_command
from bot.config.document import parse_document
from bot.config.folder import get_settings_path
from bot.config.normalization import PATH_VARIABLES, normalize_environment
from bot.config.plain_text import NotTextError, decode_text
from bot.config.policy import compute_policy_hash, find_policy_warnings, parse_policy
from bot.config.repository_file import build_config_file_record
from bot.config.settings import read_settings
from bot.config.settings_file import read_settings_file
from bot.features.agents.sessions.yjs.authorship import check_update
from bot.features.agents.sessions.yjs.binary import BinaryReader
from bot.features.agents.sessions.yjs.document import SessionDocument
from bot.features.agents.sessions.yjs.edit import split_update
from bot.features.agents.sessions.yjs.update import count_utf16_units, decode_update, encode_update
from bot.features.feature_list import register_features
from bot.features.plans.drafts.research.matcher import match_closest_paper
from bot.features.plans.drafts.research.references import find_references, find_unparsed_entries
from bot.orchestrator.runtime.paper_library import Paper
from bot.record import codec
from bot.record.policy import FileKind
from bot.text.entries import OutlineEntryKind
from bot.text.links import MAX_EVIDENCE_CHARS, apply_github_closing_keywords, read_links
from bot.text.markdown.inline import InlineKind
from bot.text.markdown.reader import parse_markdown
from bot.text.outline import read_outline_entries
from bot.text.plain import sanitize_quotation, to_plain_line
from bot.text.relations import build_grammar_settings
from bot.text.section import SectionPlacementError, find_section, set_section, strip_sections
from bot.text.skills import build_assignee_and_label_marks
from bot.text.words import extract_keywords
from tests.features.agents.sessions.writers import NOW

register_features()

GRAMMAR = build_grammar_settings(aliases=("wazaa", "fluence"))
_CONTROLS = dict.fromkeys(range(3), "\ufffd")


def _decode_text(data: bytes) -> str:
    """Decode fuzz input as UTF-8, keeping lone surrogates, which GitHub's JSON may contain.

    If the input has other invalid bytes, all invalid bytes are dropped.
    """
    try:
        return data.decode(errors="surrogatepass")
    except UnicodeDecodeError:
        return data.decode(errors="ignore")


def links(data: bytes) -> None:
    """Check that Markdown and link parsing give valid offsets, and that adding a section keeps people's text."""
    document = parse_markdown(text := _decode_text(data))
    for piece in (piece for line in document.lines for piece in line.pieces):
        assert 0 <= piece.start < piece.end <= document.read_to <= len(text)
        if piece.kind is InlineKind.TEXT:
            assert piece.text == text[piece.start : piece.end].translate(_CONTROLS)
    for description in (False, True):
        parsed_links = read_links(document, GRAMMAR, description=description)
        for claim in (*parsed_links.claims, *apply_github_closing_keywords(parsed_links.claims)):
            assert 0 <= claim.start < claim.end <= min(len(text), claim.start + MAX_EVIDENCE_CHARS)
            assert 0 <= claim.mention.start < claim.mention.end <= len(text)
        for unread_link in parsed_links.unread:
            assert 0 <= unread_link.start < unread_link.end <= len(text)
    people = strip_sections(text)
    with suppress(SectionPlacementError):
        placed = set_section(text, "plan", "words")
        assert strip_sections(placed) == people
        assert find_section(placed, "plan") is not None
    assert len(set_section(text, "plan", None)) <= len(text) + 200


def commands(data: bytes) -> None:
    """Check that command parsing gives valid offsets and results that can be serialized."""
    for placed in parse_commands(text := _decode_text(data), GRAMMAR):
        assert 0 <= placed.start < placed.end <= len(text)
        if isinstance(placed.command, CommandMistake):
            assert placed.start <= placed.command.start <= placed.command.end <= placed.end
            codec.encode_document(placed.command)
        else:
            codec.encode_document(placed.key)
    typed = parse_terminal_command(text.split(" ")[1:], GRAMMAR)
    assert isinstance(typed, CommandMistake) or format_canonical_command(typed)


def plans(data: bytes) -> None:
    """Check that the entries parsed from a plan have valid offsets, nesting and texts."""
    text = strip_sections(_decode_text(data))
    entries = read_outline_entries(parse_markdown(text), GRAMMAR, 200)
    for index, entry in enumerate(entries):
        assert entry.words == to_plain_line(entry.words, 200) != ""
        assert 0 <= entry.start < entry.end <= len(text)
        assert entry.ticked is None or entry.kind is OutlineEntryKind.TASK
        assert entry.under is None or entry.under < index
        assert all(entry.start <= mention.start < mention.end <= len(text) for mention in entry.mentions)
        assert sanitize_quotation(quotation := sanitize_quotation(entry.words)) == quotation
        assert all(extract_keywords(entry.words))
    codec.encode_document(build_assignee_and_label_marks((), text.split("\n")[:5], None))


def papers(data: bytes) -> None:
    """Check that each reference parsed from a bibliography has an id or a title, and that results can be serialized."""
    text = _decode_text(data)
    for reference in find_references(text):
        assert reference.id or reference.title
        assert not reference.id or Paper(reference.id, "").url
        codec.encode_document(match_closest_paper(reference, [Paper("10.5555/1", reference.title, reference.authors)]))
    codec.encode_document(find_unparsed_entries(text))


def configuration(data: bytes) -> None:
    """Check that the parsers of configuration files, the policy and saved settings raise only the expected errors."""
    for kind in (FileKind.OWNER, FileKind.REPOSITORY):
        codec.encode_document(build_config_file_record(data, kind, RepoName("octo", "docs"), None))
    with suppress(NotTextError, Misconfigured):
        policy = parse_policy(parse_document(decode_text(data), "ecosystem.yml"))
        codec.encode_document([compute_policy_hash(policy), *find_policy_warnings(policy)])
    if b"=" in data:
        with TemporaryDirectory() as folder, suppress(Misconfigured):
            get_settings_path(Path(folder)).touch(0o600)
            get_settings_path(Path(folder)).write_bytes(data)
            saved = read_settings_file(Path(folder))
            # without paths, so that no input opens a file of this machine
            read_settings(normalize_environment({name: saved[name] for name in saved.keys() - PATH_VARIABLES}))


def updates(data: bytes) -> None:
    """Check that accepted Yjs updates give the same notes and clocks when they are applied in reverse order.

    ``data`` holds updates by one agent, each after its length. Pads are not compared: see
    docs/dev/formats.md.
    """
    document, reader = SessionDocument(), BinaryReader(data)
    accepted: list[bytes] = []
    with suppress(UserMistake):
        while True:
            checked = check_update(decode_update(reader.read_block()), document, "anna", (1, 2, 3), NOW)
            accepted += (parts := [*map(encode_update, split_update(checked.accepted))])
            _apply_accepted_updates(document, parts)
    _apply_accepted_updates(replica := SessionDocument(), accepted[::-1])
    assert (replica.notes, replica.clocks) == (document.notes, document.clocks)
    assert count_utf16_units(document.pad) <= sum(document.clocks.values())
    with suppress(UserMistake):
        document.encode_missing_update(b"\0")
        document.encode_missing_update(data[-3:])


def _apply_accepted_updates(document: SessionDocument, accepted: list[bytes]) -> None:
    """Add updates that passed the authorship check to ``document``, and fail if it refuses one."""
    try:
        for update in accepted:
            document.add_update(update)
    except UserMistake as mistake:
        raise AssertionError("an accepted update is refused") from mistake


TARGETS: dict[str, Callable[[bytes], None]] = {
    target.__name__: target for target in (links, commands, plans, papers, configuration, updates)
}
"""The fuzz targets by name."""
