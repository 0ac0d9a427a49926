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

// A field goes with its row, as when a question is answered elsewhere. Its text is then shown above the page.
function keepOrphanedText(fields) {
  const texts = fields.filter((field) => !field.isConnected && field.value.trim()).map((field) => field.value);
  const notice = document.getElementById("orphaned");
  if (!texts.length || !notice) return;
  const box = notice.querySelector("textarea");
  box.value = [box.value, ...texts].filter(Boolean).join("\n\n");
  notice.hidden = false;
  notice.scrollIntoView({ block: "nearest" });
}

htmx.defineExtension("morph", {
  handleSwap(style, target, fragment) {
    const focused = document.activeElement; // some browsers drop the focus of a row that moves
    const typedIn = [...target.querySelectorAll("textarea")].filter((field) => edited.has(field));
    const nodes = Idiomorph.morph(target, fragment.firstElementChild, { callbacks });
    keepOrphanedText(typedIn);
    if (focused !== document.activeElement) focused?.focus({ preventScroll: true });
    return nodes;
  },
});
document.body.setAttribute("hx-ext", "morph");

// The server's error page says what to do when a sign-in has ended or a right is gone.
document.addEventListener("htmx:responseError", ({ detail }) => (detail.xhr.status < 500 ? location.reload() : failed()));

// The tab's title counts what needs the user. Only the home page has that number, so other pages and hidden tabs ask it.
const isHome = main().dataset.needs !== "";
const title = isHome ? document.title.replace(/^\(\d+\) /, "") : document.title;
const MINUTE = 60_000;

function showCount(page) {
  const count = page?.dataset.needs;
  if (count) document.title = count === "0" ? title : `(${count}) ${title}`;
}

async function fetchCount() {
  if (isHome && !document.hidden) return;
  try {
    const home = await fetch(document.querySelector(".brand").href, { headers: { "HX-Request": "true" } });
    showCount(new DOMParser().parseFromString(await home.text(), "text/html").getElementById("main"));
  } catch {
    // The bot does not answer: the last count stays.
  }
}

function refresh() {
  htmx.ajax("GET", address, { source: main(), target: main(), select: "#main", swap: "morph" }).then(() => showCount(main()), failed);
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
setInterval(fetchCount, MINUTE);
fetchCount();
