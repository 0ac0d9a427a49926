"""Lists of words for reading sentences, in English and French; folded as ``tokens`` returns them."""


def words(text: str) -> frozenset[str]:
    """The words of ``text``, which is easier to read than a set of strings."""
    return frozenset(text.split())


ENDS = words(". ! ? ; … • · |") | {"\n"}
"""Where a sentence ends."""
POINTERS = words(": → > = — – -")
"""Signs between a label and its items."""
QUOTES = words('" « » “ ”')
SOFT_ENDS = (
    POINTERS
    | QUOTES
    | words(", ( ) [ ] and but so because since however then mais et donc car alors")
)
"""Where a clause ends, and another one may be about something else."""
FILLERS = POINTERS | words(
    '( [ " « “ / # the issue issues ticket tickets pr prs mr request requests pull task tasks epic both no number n ° '
    "req also on by only first at that here bug bugs toujours either soit "
    "upstream new current latest updated "
    "le la les l demande tache taches chantier epopee que ici"
)
"""Words that may be between a phrase and the items that it is about."""
ARTICLES = words("the a an our their its another le la les un une des l du")
NO_NOUN = words(
    "as than like at to with about on after before since per via see and or but is are was were that which who not "
    "que comme a sur avec apres avant depuis"
)
"""After these, the words before are not about the item: ``needs the same care as #3``."""

THIS = words(
    "this it here we i us our present "
    "ce cet cette ceci cela ca sa c celui celle il elle on nous je j notre presente"
)
"""Words for the item that the text belongs to."""
SELF = words("this ce cet cette celui celle")
PRONOUNS = words("this it we i on nous je il elle cela ceci ca")
ITEM_NOUNS = words(
    "issue issues ticket tickets pr mr task tasks request pull release feature change changes story demande tache "
    "taches"
)
ASIDE = words(
    "a an the these following two at moment must next last first second third fourth fifth one today now still "
    "currently also really actually only just already again effectively partly mostly simply so far as of that which "
    "who all obviously additionally therefore technically strictly directly unfortunately logically definitely "
    "further temporarily hard evidemment directement egalement "
    "is are am s re m ve be been being has have had ll will can should makes "
    "closing closed confirmed fyi please note update edit mark marking link "
    "un une le la les premier premiere deuxieme troisieme quatrieme dernier derniere toujours encore aussi "
    "actuellement donc vraiment seulement qui ne n plus que en fait perso est sont suis sommes a ete reste "
    "devenu devenue lien"
)
"""Words around "this" that change nothing: ``this is still``."""

NOT = words(
    "not no never t cant dont doesnt wont nor neither nothing cannot impossible "
    "pas jamais aucun aucune rien ni plus"
)
TALK = words("comment comments reply vote commentaire")
"""``needs a comment in #3`` does not need the item."""
DENIED = words(
    "old none removed removes remove drops dropped stops stopped instead against doubt avoid avoids without "
    "aucun aucune retire supprime contre evite doute"
)
"""Words that negate what follows them: ``we removed the dependency on``."""
UNSURE = words(
    "let make making unless whether would could might may maybe perhaps suppose imagine wonder why "
    "serait seraient pourrait pourraient imaginons supposons faudra faudrait"
)
CONDITIONS = words("if unless whether otherwise si imaginons sinon")
PAST = words(
    "was were had didn wasn used formerly previously originally initially etait etaient avait avaient fut"
)
VERBS = words(
    "was were is are has have had will would can could should may might does did do found seems seem looks merged "
    "shipped landed went came got turned of by "
    "livre livree fusionne fusionnee faite terminee est sont etait a ont sera"
)
"""After the items of a label, these show that the label was a subject."""
BEFORE = words("before until till without avant que sans")
ORDER = BEFORE | words("after once when first apres fois abord tant")
"""A sentence without a phrase needs one of these to say that something must wait."""

QUESTIONS = words("is are does do did can could should why how when which est faut peut on qui")
TAGS = words("or right isn doesn ou non n")
"""First words of a question that doubts what was said before: ``doesn't it?``"""
ADDED = {"which", "that", "who", "qui", "dont"} | ARTICLES
"""After an item and a comma, they begin a description of that item."""

ITEM_KINDS = words("issue issues ticket tickets pr prs mr request epic epopee bug")
"""What an item is called right before its number."""
ENDINGS = words("merge merging landing completion fusion livraison fin sortie achevement")
"""To wait for ``the merge of #3`` is to wait for the item."""
PIECES = words("task step phase item part point stage sub row tache etape ligne")
DETAILS = words(
    "commit commits line lines file function method test tests comment child row entry option step check code "
    "nit part "
    "ligne fichier fonction commentaire etape"
)
"""After "this", these words mean something in the item, not the item."""
PREPOSITIONS = words("in on from of for with about by ( de du dans sur pour avec")
OPENERS = words("yes yep ok okay thanks right sorry nb hi hey ah oh oui merci status draft wip for")
"""Filler words at the beginning of a sentence."""
RETRACTED = words(
    "removed was previously formerly old dropped obsolete outdated before example "
    "retire supprime avant auparavant anciennement exemple"
)
"""Before a colon, these words retract what follows."""
OPTIONS = words("options alternatives possibilities choices choix possibilites")
WAITING = words(
    "hard upstream internal external wait waits first before until need needs needed require requires required "
    "must depends blocked blocking attendre attend abord avant besoin doit doivent necessite depend"
)
OTHERWISE = words(
    "enables unlocks unblocks blocks supersedes replaces complements conflicts follow followup followups downstream "
    "dependents dependants optional soft nice related parallel independent later future after context see removed "
    "dropped previously formerly none debloque bloque remplace facultatif optionnel suite ensuite aucun aucune voir "
    "gates precedes followed successor successors informs affects impacts overlaps consumers "
    "conditionne precede permet impacte affecte aval parallele connexe contexte"
)
"""Under a heading such as "Dependencies", these words say that an entry is something else."""

COMMON = (
    FILLERS
    | ARTICLES
    | NO_NOUN
    | THIS
    | ITEM_NOUNS
    | ASIDE
    | NOT
    | words("also either ou et soit see")
)
"""Words that are never a name, however they are spelt."""
