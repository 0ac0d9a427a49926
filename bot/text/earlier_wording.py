"""Has the phrases of 0.6.0 in those parts of an open draft that ecos reads back, each with today's words."""

_TODAYS_PHRASES = {
    # The help in the draft of a split, which pages and the terminal leave out.
    "waits for: keys of this proposal or": "waits for: keys of this draft or",
    "To change this proposal or to answer": "To change this draft or to answer",
    "attend : des clés de cette proposition ou": "attend : des clés de ce brouillon ou",
    "Pour changer cette proposition ou répondre": "Pour changer ce brouillon ou répondre",
    # The note on obstacles, which is written again if it differs.
    "You can approve all the same.": "You can approve anyway.",
    "The script that this proposal names": "The script that this draft names",
    "has old failures on the base branch. They hold nothing up, and": (
        "has tests that already fail on the base branch. They block nothing, but"
    ),
    "Le script que nomme cette proposition": "Le script que nomme ce brouillon",
    "a d\u2019anciens échecs sur la branche de base. Ils ne retiennent rien, et": (
        "a des tests qui échouent déjà sur la branche de base. Ils ne bloquent rien, mais"
    ),
    # The comparison of plan and work, which counts as edited by a person if it differs.
    "Linked, but not in the plan": "Linked, but not named in the text of the plan",
    "En lien, mais pas dans le plan": "Travail lié que le texte du plan ne mentionne pas",
    "the box does not fit work with similar words": "checkboxes that disagree with a matching issue",
    "la case ne correspond pas à un travail aux mots semblables": "cases qui contredisent une issue semblable",
    "Tick what is work of this issue:": "In the draft's comment on GitHub, tick what is work of this issue:",
    "Cochez ceux qui sont": "Dans le commentaire du brouillon sur GitHub, cochez ceux qui sont",
}


def update_wording(text: str) -> str:
    """Return a text that ecos has posted as it would be worded today."""
    for earlier_phrase, phrase in _TODAYS_PHRASES.items():
        text = text.replace(earlier_phrase, phrase)
    return text
