"""A plan written as a table of tasks, and the names of the issues that its split creates."""

PLAN = """## Tâches

| ID | Tâche | Dépôt | Dépend de | Statut |
|---|---|---|---|---|
| T1 | Générer les codes | WAZAA | - | À faire |
| T2 | Exposer le solde | WAZAA | T1 | À faire |
| T3 | Afficher un reçu | FLUENCE | T2 | À faire |
"""
FIRST, LAST, MIDDLE = "WAZAA#32", "FLUENCE#21", "WAZAA#33"
