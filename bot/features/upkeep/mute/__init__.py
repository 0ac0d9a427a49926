"""Mute: ecos writes nothing in a thread, for some time or until somebody unmutes it.

What people write there still counts, and their commands are carried out. What ecos keeps there, such as a roll-up or a
label, is updated afterwards: the core checks each feature's ``mute_tables`` before it writes.

``commands.py`` turns a command into facts and a message, ``facts.py`` applies the facts to the state, and ``texts.py``
renders the message. ``feature.py`` hands the commands and the table to the core.
"""
