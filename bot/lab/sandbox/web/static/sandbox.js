// Checks once a second whether the thread has changed, and shows new answers.
// The page works without this file, but has to be reloaded by hand.
"use strict";

const thread = document.getElementById("thread");
const say = document.getElementById("say");

async function look() {
  if (thread.querySelector(".edit[open]")) return; // somebody is writing there
  const answer = await fetch(thread.dataset.from, { headers: { accept: "text/html" } });
  if (!answer.ok) return;
  const text = await answer.text();
  if (text === thread.dataset.shown) return;
  const known = new Set(Array.from(thread.querySelectorAll(".card"), (card) => card.id));
  const folds = new Map(Array.from(thread.querySelectorAll("details[id]"), (fold) => [fold.id, fold.open]));
  const held = thread.contains(document.activeElement) ? document.activeElement.id : "";
  thread.dataset.shown = text;
  thread.innerHTML = text;
  for (const fold of thread.querySelectorAll("details[id]")) fold.open = folds.get(fold.id) ?? fold.open;
  if (held) document.getElementById(held)?.focus();
  for (const card of thread.querySelectorAll(".card")) {
    if (known.has(card.id)) continue;
    card.classList.add("new");
    setTimeout(() => card.classList.remove("new"), 1500);
  }
}

if (thread) {
  const again = () => setTimeout(() => look().catch(() => undefined).finally(again), 1000);
  look().catch(() => undefined).finally(again);
}

if (say) {
  say.addEventListener("keydown", (event) => {
    if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) {
      say.querySelector("button.main").click();
    }
  });
}

const replicas = document.getElementById("replicas");

if (replicas) {
  const form = replicas.closest("form");
  const show = async () => {
    const answer = await fetch("/replicas");
    const text = await answer.text();
    if (answer.ok && text !== replicas.dataset.shown) replicas.innerHTML = replicas.dataset.shown = text;
  };
  const again = () => setTimeout(() => show().catch(() => undefined).finally(again), 300);
  again();
  form.addEventListener("submit", (event) => {
    event.preventDefault(); // stay on this page, with what is typed there
    fetch(form.action, { method: "POST", body: new URLSearchParams({ do: "kill" }) }).catch(() => undefined);
  });
}
