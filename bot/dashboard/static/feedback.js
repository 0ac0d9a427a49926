// Saves feedback while it is typed, and opens a box under a line. review/feedback/unsent.py explains the names of boxes.
"use strict";

if (document.getElementById("send-feedback")) {
  const BOX_PREFIX = "remark:";
  const CODE_ROWS = "tr.added, tr.removed, tr.context";
  const MAX_CODE_LENGTH = 200;
  const SAVE_DELAY_MS = 400;
  const form = document.getElementById("review-form");
  const status = document.getElementById("feedback-status");
  const labels = document.getElementById("line-feedback-labels").dataset;
  let saving = Promise.resolve();
  let savesUnderWay = 0;
  let isLeaving = false;
  let timer;
  document.documentElement.classList.add("saves-feedback");

  const listBoxes = () => [...form.querySelectorAll(`textarea[name^="${BOX_PREFIX}"]`)];
  const readSaved = (box) => JSON.parse(box.name.slice(BOX_PREFIX.length));
  const isEdited = (box) => box.value.trim() !== readSaved(box).text;
  const identify = ({ pull, issue, line, text }) =>
    JSON.stringify([pull || "", issue || "", line?.commit, line?.path, line?.number, line?.on_base, text]);

  // Also updates the other boxes of the same feedback.
  function markSaved(box, text) {
    const before = readSaved(box);
    const isTwin = (other) => other !== box && before.text && !isEdited(other) && identify(readSaved(other)) === identify(before);
    const twins = listBoxes().filter(isTwin);
    for (const same of [box, ...twins]) same.name = BOX_PREFIX + JSON.stringify({ ...readSaved(same), text, is_on_github: false });
    for (const twin of twins) {
      twin.value = text;
      if (!text) twin.closest(".feedback-entry")?.remove();
    }
  }

  function showUnsent(html) {
    const page = new DOMParser().parseFromString(html, "text/html");
    const { textContent, className } = page.getElementById("send-feedback");
    Object.assign(document.getElementById("send-feedback"), { textContent, className });
    const list = document.getElementById("unsent-feedback");
    const isInUse = list.contains(document.activeElement) || [...list.querySelectorAll("textarea")].some(isEdited);
    if (!isInUse) list.replaceWith(page.getElementById("unsent-feedback"));
  }

  async function postEdits() {
    const edits = listBoxes().filter(isEdited).map((box) => [box, box.value.trim()]);
    const body = new URLSearchParams({ csrf: form.elements.csrf.value, review: form.elements.review.value, in_background: "yes" });
    for (const [box, text] of edits) body.append(box.name, text);
    try {
      // Browsers let only a small request outlive its page.
      const keepalive = String(body).length < 60_000;
      const response = await fetch(document.getElementById("save-feedback").formAction, { method: "POST", body, keepalive });
      if (!response.ok) throw new Error(response.statusText);
      for (const [box, text] of edits) markSaved(box, text);
      showUnsent(await response.text());
      status.textContent = "";
    } catch {
      if (edits.length) status.textContent = status.dataset.failed;
    }
    savesUnderWay -= 1;
  }

  // One request at a time, since each names the text that the last one saved.
  function save() {
    clearTimeout(timer);
    savesUnderWay += 1;
    saving = saving.then(postEdits);
    return saving;
  }

  function addElement(parent, tag, properties) {
    return parent.appendChild(Object.assign(document.createElement(tag), properties));
  }

  function openBox(row) {
    const file = row.closest(".diff").querySelector(".file-feedback");
    if (!file) return;
    const { pull, line } = JSON.parse(file.dataset.feedback);
    line.on_base = row.matches(".removed");
    line.number = Number(row.cells[line.on_base ? 0 : 1].textContent);
    line.code = [...row.cells[2].textContent].slice(0, MAX_CODE_LENGTH).join("");
    if (!row.nextElementSibling?.matches(".line-feedback")) {
      row.after(Object.assign(document.createElement("tr"), { className: "line-feedback" }));
      addElement(row.nextElementSibling, "td", { colSpan: 3 });
    }
    const cell = row.nextElementSibling.cells[0];
    if (!cell.querySelector("textarea")) {
      const entry = addElement(cell, "div", { className: "feedback-entry feedback-box" });
      const name = BOX_PREFIX + JSON.stringify({ pull, line, text: "", where: file.id });
      const label = `${labels.label}${line.path}:${line.number}`;
      addElement(entry, "textarea", { name, dir: "auto", ariaLabel: label, placeholder: label });
      addElement(entry, "button", { name: "remove", textContent: labels.remove });
    }
    cell.querySelector("textarea").focus();
  }

  function focusElement(element) {
    if (!element) return;
    element.tabIndex = -1;
    element.focus();
  }

  async function removeFeedback(entry) {
    const box = entry.querySelector("textarea");
    box.value = "";
    await save();
    if (isEdited(box)) return;
    focusElement(entry.closest("tr")?.previousElementSibling ?? entry.nextElementSibling ?? entry.parentElement);
    entry.remove();
  }

  form.addEventListener("input", ({ target }) => {
    if (!target.name.startsWith(BOX_PREFIX)) return;
    isLeaving = false;
    clearTimeout(timer);
    timer = setTimeout(save, SAVE_DELAY_MS);
  });

  document.addEventListener("click", (event) => {
    const { target } = event;
    const link = target.closest("a.with-script");
    if (target.matches("button[name=remove]")) removeFeedback(target.closest(".feedback-entry"));
    else if (target.matches("button[name=pick]")) focusElement([...target.closest(".diff").querySelectorAll(CODE_ROWS)].at(-1));
    else if (target.matches("td:not(:last-child)") && target.parentElement.matches(CODE_ROWS)) openBox(target.parentElement);
    else if (link && listBoxes().some(isEdited)) save().then(() => location.assign(link.href));
    else return;
    event.preventDefault();
  });

  form.addEventListener("keydown", (event) => {
    const row = event.target;
    const step = { ArrowUp: -1, ArrowDown: 1 }[event.key];
    if (!row.matches(CODE_ROWS) || !(step || event.key === "Enter")) return;
    event.preventDefault();
    const rows = [...row.closest("table").querySelectorAll(CODE_ROWS)];
    if (step) focusElement(rows[rows.indexOf(row) + step]);
    else openBox(row);
  });

  // On the window, this runs after the listeners that handle a button without leaving the page.
  addEventListener("submit", (event) => {
    if (event.target !== form || event.defaultPrevented) return;
    clearTimeout(timer);
    isLeaving = savesUnderWay === 0;
    if (isLeaving) return;
    event.preventDefault();
    saving.then(() => isLeaving || form.requestSubmit(event.submitter));
  });

  addEventListener("beforeunload", (event) => {
    if (isLeaving || !listBoxes().some(isEdited)) return;
    if (status.textContent || savesUnderWay) event.preventDefault();
    save();
  });
  addEventListener("pageshow", () => (isLeaving = false));
  // This also fetches what another tab has saved.
  addEventListener("focus", () => isLeaving || save());
}
