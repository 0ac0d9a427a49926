"""Tests that comments are understood as people type them: French names, politeness, hints, terminal commands."""

import unicodedata
from unittest.mock import Mock

import click
import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import TextId
from bot.cli.group import ecos
from bot.commands.catalogue import list_command_specs, map_spellings_to_names
from bot.commands.command import CommandMistake
from bot.commands.french_names import FRENCH_NAMES
from bot.commands.parser import ParsedLine, parse_commands
from bot.commands.reading_words import COMMANDS_BY_READING_WORD
from bot.commands.terminal_commands import TERMINAL_ONLY_COMMANDS
from bot.orchestrator.inputs.quoted_input import build_mistake_message
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.replies import render_reply
from bot.record.message import MistakeKind
from bot.record.snapshots import RepositorySnapshot
from bot.state.model import State
from bot.text.relations import build_grammar_settings, strip_accents

GRAMMAR = build_grammar_settings()


def parse(words: str) -> ParsedLine:
    (line,) = parse_commands(f"/ecos {words}", GRAMMAR)
    return line


def parse_mistake(words: str) -> CommandMistake:
    mistake = parse(words).command
    assert isinstance(mistake, CommandMistake)
    return mistake


def render_reply_to_mistake(words: str, where: RepositorySnapshot | None = None) -> str:
    message = build_mistake_message(parse_mistake(words), TextId("comment"))
    return render_reply((message,), Audience(State(), lambda _: f"/ecos {words}", "https://github.com", where=where))


@pytest.mark.parametrize("name", FRENCH_NAMES)
def test_french_name_means_its_command_in_any_case_with_or_without_accent(name: str) -> None:
    item = " #3" if name.endswith("link") else ""
    for french in FRENCH_NAMES[name]:
        for typed in (french, french.upper(), strip_accents(french), unicodedata.normalize("NFD", french)):
            assert parse(typed + item).key == parse(name + item).key
            assert parse(f"aide {typed}").key == f"help {name}"


@pytest.mark.parametrize("word", ["fusionné", "approuvé", "fusion", "mérge", "\uff4derge", "fusioner"])
def test_near_miss_of_a_name_neither_merges_nor_approves(word: str) -> None:
    assert parse_mistake(word).kind is MistakeKind.UNKNOWN_COMMAND


def test_french_repair_passes_on_its_remark_despite_an_open_quote() -> None:
    (line,) = parse_commands("/ecos répare #3 garde « le total\net la TVA, merci", GRAMMAR)

    assert line.remark is not None
    assert line.remark.words is not None
    assert line.remark.words.words == "garde « le total\net la TVA, merci"


def test_operators_relation_with_the_french_name_of_a_command_still_links() -> None:
    grammar = replace(GRAMMAR, words={**GRAMMAR.words, "lance": GRAMMAR.words["uses"]})

    (line,) = parse_commands("/ecos lance #3", grammar)

    assert line.key == "link #3 as uses"


@pytest.mark.parametrize(
    ("typed", "meant"),
    [
        ("ARRETE stp", "stop"),
        ("statut, merci !", "status"),
        ("status please", "status"),
        ("état #3, s’il vous plaît.", "status #3"),
        ("arrête s'il te plai\u0302t, merci beaucoup 🙏", "stop"),
        ("statut\u00a0s.v.p.\u202f!", "status"),
        ("pourquoi ? Merci", "why"),
        ("annuler stp", "undo"),
        ("undo label - thanks", "undo label"),
        ("merge --cancel, thank you", "merge --cancel"),
        ("blocked by #3 please", "link #3 as depends-on"),
        ("split --no-plan svp", "split --no-plan"),
        ("ready --label please thanks", 'ready --label "please"'),
    ],
)
def test_closing_politeness_is_ignored(typed: str, meant: str) -> None:
    assert parse(typed).key == meant


@pytest.mark.parametrize(
    "words",
    [
        "repair #3 say thanks",
        "repair please",
        "waive it is compatible, merci !",
        "reject no thanks",
        "split two issues please",
        "session --note say thanks",
        "agent merci",
        'ready --label "many thanks"',
    ],
)
def test_politeness_stays_in_free_text_and_in_values(words: str) -> None:
    assert parse(words).key == words


@pytest.mark.parametrize("words", ["merge, no thanks", "merge later please", "merge --please", "approuve non merci"])
def test_politeness_does_not_excuse_other_words(words: str) -> None:
    assert parse_mistake(words).command in ("merge", "approve")


def test_commands_that_open_a_gate_approve_or_merge_declare_it() -> None:
    names = {spec.name for spec in list_command_specs() if spec.opens_gate}

    assert names == {"waive", "unlink", "merge", "approve", "approve-text", "approve-workflows"}


@pytest.mark.parametrize(
    "word",
    [
        *("waste", "wave", "waiver", "verge", "marge", "mere", "merci", "emerge", "unmerge", "improve"),
        *("disapprove", "approved", "éprouve", "fusionnée", "fonctionne", "workflows", "cancel", "help wait"),
        "unblock",
    ],
)
def test_another_word_leads_to_the_help_and_not_to_a_gate(word: str) -> None:
    assert render_reply_to_mistake(word).endswith("`/ecos help` lists the commands.")


def test_commands_that_close_items_declare_it() -> None:
    assert {spec.name for spec in list_command_specs() if spec.closes_items} == {"close", "done", "drop"}


@pytest.mark.parametrize("word", ["closure", "dose", "dump", "reste", "resolution", "duplicata"])
def test_another_word_does_not_lead_to_what_closes(word: str) -> None:
    assert parse_mistake(word).suggestion is None


@pytest.mark.parametrize(
    ("words", "meant"),
    [
        (["summary", "sumary", "--summary", "help summary", "recap stp"], "docs --summary"),
        (["résumé", "Résumé", "resumé", "résumer #3", "rsumé", "synthèse"], "docs --summary"),
        (["link-theory", "link theory", "linktheory", "link-thoery", "--link-theory"], "docs --link-theory"),
        (["progress", "progess", "progrès", "avancement", "avencement", "results", "donne", "lire"], "status"),
        (["review", "revue"], "status"),
    ],
)
def test_reply_to_a_word_that_asks_to_read_names_the_command_that_shows_it(words: list[str], meant: str) -> None:
    for word in words:
        assert render_reply_to_mistake(word).endswith(f"Did you mean `ecos {meant}`?"), word


def test_reply_to_resume_names_a_command_for_its_french_and_for_its_english_meaning() -> None:
    reply = render_reply_to_mistake("resume")

    assert "`ecos docs --summary`" in reply
    assert "`ecos release`" in reply


def test_each_reading_word_is_no_command_and_leads_to_a_valid_one() -> None:
    for word, command in COMMANDS_BY_READING_WORD.items():
        assert parse_mistake(word).suggestion == f"/ecos {command}"
        assert parse(command).key == command


@pytest.mark.parametrize(
    ("typo", "meant"),
    [
        *(("mrege", "merge"), ("merg", "merge"), ("mergge", "merge"), ("wavie", "waive"), ("aprove", "approve")),
        *(("apprive", "approve"), ("approvetext", "approve-text"), ("fusioner", "fusionner"), ("aied", "aide")),
        *(("arrète", "arrête"), ("pourqoi stp", "pourquoi"), ("stauts", "status"), ("stp", "stop")),
        *(("clsoe", "close"), ("dorp", "drop"), ("resolvs", "resolves")),
    ],
)
def test_typo_gets_a_hint(typo: str, meant: str) -> None:
    assert parse_mistake(typo).suggestion == meant


@pytest.mark.parametrize(
    ("typed", "command"),
    [
        ("brief", "brief"),
        ("Brief --since 7d, merci", "brief"),
        ("run logs #3", "run logs"),
        ("agent add builder", "agent add"),
        ("help scan", "scan"),
    ],
)
def test_reply_to_a_command_of_the_terminal_shows_it(typed: str, command: str) -> None:
    assert f"in the terminal, on the machine where ecos runs: `ecos {command}`." in render_reply_to_mistake(typed)


def test_list_of_terminal_only_commands_matches_the_terminal() -> None:
    context = click.Context(ecos)
    names = {*ecos.list_commands(context)}
    for name in ecos.list_commands(context):
        if isinstance(group := ecos.get_command(context, name), click.Group):
            names |= {f"{name} {subcommand}" for subcommand in group.list_commands(context)}

    assert names - map_spellings_to_names().keys() == TERMINAL_ONLY_COMMANDS


def test_commands_for_a_batch_have_french_names():
    assert FRENCH_NAMES.keys() >= {"split", "approve", "merge", "drop", "orders"}


def test_reply_to_a_bare_pair_of_items_shows_both_right_forms() -> None:
    reply = render_reply_to_mistake("link #32 #33 as blocks", where=Mock(RepositorySnapshot))

    assert "`/ecos link #2 blocks #3`" in reply
    assert "`/ecos link #2, #3 as blocks`" in reply


def test_reply_to_a_list_beyond_the_limit_names_the_limit() -> None:
    items = ", ".join(f"#{number + 1}" for number in range(51))

    assert "at most 50 items" in render_reply_to_mistake(f"blocked by {items}")
