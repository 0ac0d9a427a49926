// Keeps edited fields in view, and lets the browser ask before it leaves a form with changes that are not saved.
"use strict";

{
  const form = document.querySelector(".editor form");
  // A page that is the answer to a form has what was typed before.
  let isUnsaved = location.pathname.includes("/actions/");

  function isEdited(field) {
    if (field.type === "checkbox") return field.checked !== field.defaultChecked;
    if (field.type === "select-one") return !field.selectedOptions[0].defaultSelected;
    return field.value !== field.defaultValue;
  }

  function keepEditsInView() {
    for (const fold of form.querySelectorAll(".edit")) {
      if (![...fold.querySelectorAll("input, textarea, select")].some(isEdited)) continue;
      fold.open = true;
      fold.toggleAttribute("data-unsaved", true);
    }
  }

  form?.addEventListener("input", () => {
    isUnsaved = true;
    keepEditsInView();
  });
  form?.addEventListener("submit", () => (isUnsaved = false));
  // After Back or a reload, a browser fills in what was typed.
  if (form) addEventListener("pageshow", keepEditsInView);
  if (!document.currentScript.hasAttribute("data-leaves-freely")) {
    addEventListener("beforeunload", (event) => {
      if (isUnsaved) event.preventDefault();
    });
  }
}
