"""Says which repositories a plan is meant for, alike in the terminal, on the dashboard and in comments."""
