"""``ecos orchestrate``: runs a group on this machine, with one ``ecos serve`` process for each agent."""
