"""Names the users of a changed library that a merge leaves out, and has those tested that it could break."""
