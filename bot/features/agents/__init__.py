"""How plans become issues, and how issues get to agents and back."""
