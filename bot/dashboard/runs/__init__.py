"""What several pages show of an agent run: its rows, its time and cost, and its transcript."""
