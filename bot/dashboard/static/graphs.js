// Pan and zoom for each ".figure": by dragging, pinching, Ctrl and the wheel, the buttons, and the keyboard.
"use strict";

(() => {
  const READABLE = 0.6; // of the natural size: a graph does not open smaller
  const ARROWS = { ArrowLeft: [1, 0], ArrowRight: [-1, 0], ArrowUp: [0, 1], ArrowDown: [0, -1] };
  const known = new WeakSet();

  function setUp(figure) {
    const frame = figure.querySelector(".drawing");
    const sheet = frame.firstElementChild;
    const graph = sheet.firstElementChild;
    const fit = () => Math.min(1, frame.clientWidth / graph.viewBox.baseVal.width, frame.clientHeight / graph.viewBox.baseVal.height);
    const scale = fit() < READABLE ? 0.85 / fit() : 1;
    // Start at the chosen node, or at the beginning of the critical path, but not beyond the graph's border.
    const [x, y] = scale > 1 ? toCentre(graph.querySelector(".strong") ?? graph.querySelector(".node")) : [0, 0];
    const within = (shift, drawn, shown) => Math.sign(shift) * Math.min(Math.abs(shift), Math.max(0, drawn * fit() - shown / scale) / 2);
    const view = Panzoom(sheet, {
      contain: "outside",
      cursor: "grab",
      overflow: "clip", // or the browser scrolls to a link that gets the focus
      minScale: 1,
      maxScale: 2.5 / fit(),
      startScale: scale,
      startX: within(x, graph.viewBox.baseVal.width, frame.clientWidth),
      startY: within(y, graph.viewBox.baseVal.height, frame.clientHeight),
    });

    // A graph that is zoomed in keeps its size on the screen when the window grows.
    let fitted = fit();
    new ResizeObserver(() => {
      if (view.getScale() > 1 && fit() > fitted) zoomBy(fitted / fit());
      fitted = fit();
    }).observe(frame);

    // An update may change the size of the graph.
    for (const type of ["pointerenter", "focusin"]) figure.addEventListener(type, () => view.setOptions({ maxScale: 2.5 / fit() }));

    function toCentre(node) {
      const [outer, inner] = [frame, node].map((one) => one.getBoundingClientRect());
      return [outer.x - inner.x + (outer.width - inner.width) / 2, outer.y - inner.y + (outer.height - inner.height) / 2];
    }

    function move(right, down) {
      view.pan(right / view.getScale(), down / view.getScale(), { relative: true });
    }

    function zoomBy(factor) {
      view.zoom(view.getScale() * factor);
      requestAnimationFrame(() => move(0, 0)); // the limits are measured on the screen
    }

    function zoom(key) {
      const factor = { "+": 1.35, "=": 1.35, "-": 1 / 1.35, 0: 0 }[key];
      if (factor !== undefined) zoomBy(factor);
      return factor !== undefined;
    }

    function highlight({ target, type }) {
      const node = type.endsWith("out") ? undefined : target.closest("[data-node]")?.dataset.node;
      for (const edge of figure.querySelectorAll(".edge")) {
        edge.classList.toggle("apart", node !== undefined && !edge.dataset.ends.split(" ").includes(node));
      }
    }

    // A graph that is shown whole leaves swipes to the page.
    sheet.addEventListener("panzoomchange", ({ detail }) => view.setOptions({ touchAction: detail.scale > 1 ? "none" : "pan-y" }));
    figure.addEventListener("click", ({ target }) => zoom(target.dataset.zoom));
    frame.addEventListener("wheel", (event) => (event.ctrlKey || event.metaKey) && view.zoomWithWheel(event));
    frame.addEventListener("keydown", (event) => {
      if (event.ctrlKey || event.metaKey || event.altKey) return;
      const step = view.getScale() > 1 && ARROWS[event.key];
      if (step) move(80 * step[0], 80 * step[1]);
      if (step || zoom(event.key)) event.preventDefault();
    });
    frame.addEventListener("focusin", ({ target }) => target.matches(".node:focus-visible") && move(...toCentre(target)));
    for (const type of ["pointerover", "pointerout", "focusin", "focusout"]) frame.addEventListener(type, highlight);

    // The end of a drag is no click on a node.
    let down;
    frame.addEventListener("pointerdown", (event) => (down = event), true);
    frame.addEventListener("click", (event) => {
      if (event.detail && down && Math.hypot(event.x - down.x, event.y - down.y) > 5) event.preventDefault();
    });
  }

  function setUpAll() {
    for (const figure of document.querySelectorAll(".figure")) {
      if (!known.has(figure)) setUp(figure);
      known.add(figure);
    }
  }

  document.addEventListener("htmx:afterSettle", setUpAll);
  setUpAll();
})();
