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
    "also on by only first at that here bug bugs toujours either soit "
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
    "issue issues ticket tickets pr mr task tasks request pull release feature change story demande tache taches"
)
ASIDE = words(
    "a an the these following two at moment must next last first second third fourth fifth one today now still "
    "currently also really actually only just already again effectively partly mostly simply so far as of that which "
    "who all "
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
    "none removed removes remove drops dropped stops stopped instead against doubt avoid avoids without "
    "aucun aucune retire supprime contre evite doute"
)
"""Words that negate what follows them: ``we removed the dependency on``."""
UNSURE = words(
    "let make making unless whether would could might may maybe perhaps suppose imagine wonder why "
    "serait seraient pourrait pourraient imaginons supposons faudra faudrait"
)
CONDITIONS = words("if unless whether si imaginons sinon")
PAST = words("was were had used formerly etait etaient avait avaient fut")
VERBS = words(
    "was were is are has have had will would can could should may might does did do found seems seem looks merged "
    "shipped landed went came got turned of by "
    "livre livree fusionne fusionnee faite terminee est sont etait a ont sera"
)
"""After the items of a label, these show that the label was a subject."""
BEFORE = words("before until till without avant que sans")

QUESTIONS = words("is are does do did can could should why how when which est faut peut on qui")
TAGS = words("or right isn doesn ou non n")
"""First words of a question that doubts what was said before: ``doesn't it?``"""
ADDED = {"which", "that", "who", "qui", "dont"} | ARTICLES
"""After an item and a comma, they begin a description of that item."""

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
"""Words that are no name, however they are spelt."""
