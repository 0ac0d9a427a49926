"""The pages of agent runs, and what other pages show of a run: its rows, its time and cost, and its transcript."""
