"""Lists the French names of the everyday commands. They work whichever language ecos replies in."""

from collections.abc import Mapping

FRENCH_NAMES: Mapping[str, tuple[str, ...]] = {
    "help": ("aide", "aider", "aidez", "aide-moi", "aidez-moi", "aide moi", "aidez moi"),
    "link": ("lier", "lie", "liez"),
    "unlink": ("délier", "délie", "déliez"),
    "status": ("statut", "état"),
    "graph": ("graphe",),
    "why": ("pourquoi",),
    "ready": ("suivant", "prêt"),
    "claim": ("réserver", "réserve", "réservez"),
    "release": ("relancer", "relance", "relancez", "libérer", "libère", "libérez"),
    "done": ("terminé", "fini"),
    "track": ("suivre", "suivez"),
    "repair": ("réparer", "répare", "réparez"),
    "stop": ("arrêter", "arrête", "arrêtez", "arrêt", "stopper", "stoppe", "stoppez"),
    "run": ("lancer", "lance", "lancez"),
    "close": ("fermer", "fermez"),  # "ferme #3" also reads as "this closes #3"
    "merge": ("fusionner", "fusionne", "fusionnez"),
    "drop": ("abandonner", "abandonne", "abandonnez"),
    "revert": ("retirer", "retirez"),
    "split": ("découper", "découpe", "découpez"),
    "approve": ("approuver", "approuve", "approuvez", "valider", "valide", "validez"),
    "reject": ("rejeter", "rejette", "rejetez", "refuser", "refuse", "refusez"),
    "drafts": ("brouillons",),
    "orders": ("ordres",),
    "undo": ("annuler", "annule", "annulez"),
}
"""The French names of each command that has some, in lower case. The list of commands shows the first one.

A name may be typed without its accent, but an added accent makes another word: "fusionné" only says "merged".
"""
