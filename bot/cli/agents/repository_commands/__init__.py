"""Shows, changes and tries the set-up and test commands of one repository, for the terminal and the dashboard."""
