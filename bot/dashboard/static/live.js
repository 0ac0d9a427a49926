// Fetches the page again when the server names another version of its data. Hidden tabs hold no connection.
"use strict";

const address = location.pathname + location.search;
const main = () => document.getElementById("main");
let source, retry;

function tell(state) {
  const status = document.getElementById("live");
  const text = status.dataset[state];
  if (status.textContent !== text) status.textContent = text;
}

// What the user typed, chose or opened stays.
const edited = new WeakSet();
document.addEventListener("input", (event) => edited.add(event.target));
const callbacks = {
  beforeNodeMorphed: (node) => !edited.has(node),
  beforeAttributeUpdated: (name) => name !== "open" && name !== "style", // only scripts set a style, as for zoom
};
htmx.defineExtension("morph", {
  handleSwap(style, target, fragment) {
    const focused = document.activeElement; // some browsers drop the focus of a row that moves
    const nodes = Idiomorph.morph(target, fragment.firstElementChild, { callbacks });
    if (focused !== document.activeElement) focused?.focus({ preventScroll: true });
    return nodes;
  },
});
document.body.setAttribute("hx-ext", "morph");

// The server's error page says what to do when a sign-in has ended or a right is gone.
document.addEventListener("htmx:responseError", ({ detail }) => (detail.xhr.status < 500 ? location.reload() : failed()));

function refresh() {
  htmx.ajax("GET", address, { source: main(), target: main(), select: "#main", swap: "morph" }).catch(failed);
}

function failed() {
  tell("off");
  source.close();
  clearTimeout(retry);
  retry = setTimeout(connect, 5000 + 5000 * Math.random());
}

function connect() {
  source?.close();
  clearTimeout(retry);
  if (document.hidden) return;
  source = new EventSource(address);
  source.onmessage = ({ data }) => {
    tell("on");
    if (data !== main().dataset.version) refresh();
  };
  source.onerror = () => {
    if (source.readyState === EventSource.CLOSED) refresh(); // it was refused: find out why
    failed();
  };
}

document.addEventListener("visibilitychange", connect);
connect();
