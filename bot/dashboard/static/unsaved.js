// Lets the browser ask before it leaves a proposal with changes that are not saved.
"use strict";

{
  const form = document.querySelector(".editor form");
  // A page that is the answer to a form has what was typed before.
  let isUnsaved = location.pathname.includes("/actions/");
  form?.addEventListener("input", () => (isUnsaved = true));
  form?.addEventListener("submit", () => (isUnsaved = false));
  addEventListener("beforeunload", (event) => {
    if (isUnsaved) event.preventDefault();
  });
}
