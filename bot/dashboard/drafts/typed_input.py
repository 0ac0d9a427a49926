"""Reads what a person has typed into the form of a draft. Pure."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field

from bot.basics.vocabulary import Language
from bot.features.agents.split.editing import DraftFields, find_changed_fields, read_fields
from bot.features.agents.split_drafts import comment
from bot.features.agents.split_drafts.texts import TEXTS


@dataclass(frozen=True, slots=True)
class TypedInput:
    """What a form has that its version of the draft lacks."""

    shown: DraftFields = field(default_factory=dict)
    """The fields of the version that the page showed."""
    changes: DraftFields = field(default_factory=dict)
    answers: Mapping[str, str] = field(default_factory=dict)
    """The answers, by the Markdown of their questions."""
    wish: str = ""
    together: bool | None = None

    @property
    def words_for_planner(self) -> str:
        """The answers, each in quotes after its question, and then the feedback."""
        answers = (f"{question} → “{answer}”" for question, answer in self.answers.items())
        return "\n".join((*answers, self.wish)).strip()


def read_typed_input(form: Mapping[str, str], shown_text: str) -> TypedInput:
    shown = read_fields(shown_text)
    questions, _ = separate_questions(shown_text)
    answers = {question: form.get(f"answer-{number}", "").strip() for number, question in enumerate(questions, start=1)}
    return TypedInput(
        shown=shown,
        changes=find_changed_fields(shown, form),
        answers={question: answer for question, answer in answers.items() if answer},
        wish=form.get("wish", "").strip(),
        together=form["together"] == "yes" if "together" in form else None,
    )


def format_for_copying(form: Mapping[str, str]) -> str:
    """Return the fields of a draft in ``form`` as one text, for a person whose sign-in or rights have ended."""
    names = (name for name in form if re.fullmatch(r"[ND]\d+\.\w+|plan\.title|answer-\d+|wish", name))
    return "\n".join(f"{name}: {form[name]}" for name in names)


def separate_questions(draft: str) -> tuple[list[str], str]:
    """Return the planner's questions, and the rest of the draft's closing sections, all in Markdown."""
    ending = comment.extract_closing_sections(draft)
    titles = "|".join(re.escape(TEXTS[language].left_out_title(kind="question")) for language in Language)
    section = re.search(rf"(?m)^### (?:{titles})\n+((?:- .*\n?)+)", ending)
    if section is None:
        return [], ending
    return re.findall(r"(?m)^- (.*)", section[1]), ending.replace(section[0], "", 1)
