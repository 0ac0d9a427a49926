// Makes a review quicker to read: it loads diffs in place, saves viewed marks without a reload, and has the keys j, k and v.
const MAX_ROWS = 30_000; // With more on the page, a diff waits for a click.
const hint = document.getElementById("keys");
const loadings = new WeakMap();

const observer = new IntersectionObserver(
  (entries) => {
    const hasRoom = document.getElementsByTagName("tr").length < MAX_ROWS;
    for (const entry of entries) if (hasRoom && entry.isIntersecting && isUnfolded(entry.target)) loadOnce(entry.target);
  },
  { rootMargin: "600px 0px" },
);

function isUnfolded(element) {
  return !element.closest("details:not([open])");
}

function observeLinks(root) {
  for (const link of root.querySelectorAll('a[data-load="near"]')) {
    observer.unobserve(link); // A link that is near already is then reported again.
    observer.observe(link);
  }
}

function loadOnce(link) {
  if (!loadings.has(link)) loadings.set(link, loadDiff(link));
  return loadings.get(link);
}

// Replaces a link with the diff or the file on its page. After a failure it is an ordinary link.
async function loadDiff(link) {
  observer.unobserve(link);
  const page = await fetch(link.href).then((response) => response.text()).catch(() => "");
  const changes = new DOMParser().parseFromString(page, "text/html").getElementById("changes");
  if (!changes) {
    delete link.dataset.load;
    link.after(` ${hint.dataset.failed}`);
    return;
  }
  changes.removeAttribute("id");
  if (!("withList" in link.dataset)) changes.querySelector(".file-list")?.remove();
  const place = link.closest(".file, .deferred");
  const hadFocus = place.contains(document.activeElement);
  place.replaceWith(changes);
  if (hadFocus) changes.querySelector(".diff > summary")?.focus({ preventScroll: true });
  observeLinks(changes);
}

function showMark(mark, isViewed) {
  for (const element of document.querySelectorAll(`[data-mark="${mark}"]`)) {
    element.classList.toggle("viewed", isViewed);
    const button = element.querySelector(".mark-viewed");
    if (!button) continue;
    button.name = isViewed ? "unviewed" : "viewed";
    button.setAttribute("aria-pressed", isViewed);
    element.querySelector(".diff").open = !isViewed;
  }
  for (const count of document.querySelectorAll("[data-viewed-count]")) {
    count.textContent = count.closest(".file-list").querySelectorAll(".viewed").length;
  }
}

async function toggleViewed(file) {
  const button = file?.querySelector(".mark-viewed");
  if (!button) return;
  const body = new URLSearchParams({ csrf: button.form.elements.csrf.value, [button.name]: button.value });
  const isViewed = button.name === "viewed";
  showMark(file.dataset.mark, isViewed);
  file.scrollIntoView({ block: "nearest" });
  const response = await fetch(button.formAction, { method: "POST", body, redirect: "manual", keepalive: true }).catch(() => null);
  file.querySelector(":scope > [role=alert]")?.remove();
  if (response?.type === "opaqueredirect") return;
  showMark(file.dataset.mark, !isViewed);
  file.append(Object.assign(document.createElement("p"), { role: "alert", className: "warn", textContent: hint.dataset.unsaved }));
}

// The places that the keys step through: files, and diffs that are still to be loaded.
function listStops() {
  return [...document.querySelectorAll('.file, .deferred > a[data-load="near"]')].filter(isUnfolded);
}

function isOnScreen(element) {
  const box = element.getBoundingClientRect();
  return box.bottom > hint.offsetHeight && box.top < innerHeight;
}

function findFocusedFile() {
  const file = document.activeElement.closest(".file");
  return file && isOnScreen(file) ? file : null;
}

function goToFile(file) {
  const whole = file.closest("details");
  if (whole) whole.open = true;
  file.querySelector("summary").focus({ preventScroll: true });
  file.scrollIntoView();
}

async function step(direction, from = findFocusedFile()) {
  const stops = listStops();
  const isAbove = (stop) => stop.getBoundingClientRect().top < 0;
  const nearest = () => (direction > 0 ? stops.find((stop) => !isAbove(stop)) : stops.findLast(isAbove));
  const stop = from ? stops[stops.indexOf(from) + direction] : nearest();
  if (!stop) return;
  if (stop.matches(".file")) return goToFile(stop);
  await loadOnce(stop);
  if (stop.isConnected) stop.focus(); // It failed, and must not be passed unnoticed.
  else await step(direction, from);
}

document.addEventListener("keydown", (event) => {
  if (event.ctrlKey || event.metaKey || event.altKey || event.target.closest("input, textarea, select")) return;
  if (event.key === "j") step(1);
  else if (event.key === "k") step(-1);
  else if (event.key === "v" && !event.repeat) toggleViewed(findFocusedFile() ?? listStops().find(isOnScreen));
});

document.addEventListener("click", (event) => {
  const control = event.target.closest(".mark-viewed, a[data-load], .file-list a");
  if (!control || event.ctrlKey || event.metaKey || event.shiftKey) return;
  if (control.matches(".mark-viewed")) toggleViewed(control.closest(".file"));
  else if (control.dataset.load) loadOnce(control);
  else {
    const file = document.querySelector(`.file[data-mark="${control.parentElement.dataset.mark}"]`);
    if (!file) return;
    file.querySelector(".diff").open = true;
    goToFile(file);
  }
  event.preventDefault();
});

document.addEventListener("toggle", (event) => observeLinks(event.target), true);
observeLinks(document);
if (document.querySelector(".file, .deferred")) hint.hidden = false;
