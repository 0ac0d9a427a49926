"""Adoption: a maintainer allows ecos to write on its own initiative in all repositories of an owner.

Until then, ecos only observes there and answers commands. The core checks each feature's ``allowed`` tables
before it writes. When an adoption ends, the same check removes what ecos kept up to date; `ecos leave` also
removes the rest.
"""
