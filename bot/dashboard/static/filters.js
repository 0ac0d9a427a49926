// After Back, a browser restores what was typed, although the page shows the result of the filters in its address.
"use strict";

addEventListener("pageshow", ({ persisted }) => {
  if (persisted) for (const form of document.querySelectorAll("form.filters")) form.reset();
});
