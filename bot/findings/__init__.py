"""The one verdict on the work for an issue, which the runner, the terminal and the dashboard all show."""
