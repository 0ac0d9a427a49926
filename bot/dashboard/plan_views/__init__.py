"""The tree, the board and the chart on the page of a plan."""
