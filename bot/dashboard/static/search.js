// "/" focuses the search. Some keyboards need Shift for it. Esc closes a popup.
"use strict";

document.querySelector(".search kbd")?.removeAttribute("hidden");
document.addEventListener("keydown", (event) => {
  if (event.key !== "/" || event.ctrlKey || event.metaKey || event.altKey) return;
  if (event.target.closest("input, textarea, select")) return;
  const field = document.getElementById("search") ?? document.getElementById("filter-q");
  if (!field) return;
  event.preventDefault();
  field.focus();
  field.select();
});
document.addEventListener("keydown", (event) => {
  const popup = document.querySelector(".history[open]");
  if (event.key !== "Escape" || !popup) return;
  popup.open = false;
  popup.querySelector("summary").focus();
});
