"""The people, items and texts from which random stories are drawn."""

PEOPLE = ("anna", "tom", "rita", "stranger", "renobot")
PLACES = ("WAZAA#29", "WAZAA#30", "WAZAA#31", "FLUENCE#20", "ECOYSTEM#236", "Vault#7")
TEXTS = (
    "Depends on FLUENCE#20",
    "Part-Of: WAZAA#29\n\n- **Uses** : `DevTools` #162",
    "see #31 and gerivdb/ECOYSTEM#236",
    "/ecos help",
    "/ecos link FLUENCE#20 as uses",
    "/ecos unlink FLUENCE#20",
    "/ecos status\n/ecos why",
    "/ecos hlep",
    "> Depends on #31",
    "Depends-On: Vault#7",
    "thank you",
)
