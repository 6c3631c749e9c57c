// Fits the fields of a figure's dialog to what it shows. See app/src/features/post_mortem/figure_dialog.rs.

/** @typedef {{ html: string, series: string[], unused: string[] }} FigurePreview */

const SERIES = ".figure-series .choice-grid";
/** These choose a part of one result, and mean nothing for another. */
const PARTS = ["figure[from]", "figure[to]", "figure[lines]"];

/**
 * @param {HTMLFormElement} form
 * @param {AbortSignal} signal
 */
export function followSubject(form, signal) {
  const forgetParts = () => {
    for (const field of form.querySelectorAll("input")) if (PARTS.includes(field.name)) field.value = "";
    form.querySelector(SERIES)?.replaceChildren();
  };
  form.querySelector('[name="figure[shows]"]')?.addEventListener("change", forgetParts, { signal });
}

/**
 * @param {HTMLFormElement} form
 * @param {FigurePreview} preview
 */
export function fitFields(form, { series, unused }) {
  for (const group of form.querySelectorAll("[data-group]")) {
    // A value that does not apply stays in view, so that it can be removed.
    const isInUse = group.matches(":focus-within") || [...group.querySelectorAll("input")].some(holdsChoice);
    group.toggleAttribute("hidden", unused.includes(group.getAttribute("data-group") ?? "") && !isInUse);
  }
  const list = form.querySelector(SERIES);
  if (!list || series.length < 2) return;
  const known = new Set([...list.querySelectorAll("input")].map((box) => box.value));
  list.append(...series.filter((name) => !known.has(name)).map(createBox));
}

/** @param {HTMLInputElement} field */
const holdsChoice = (field) => (field.type === "text" ? field.value !== "" : field.name === "figure[kept_marks][]" && field.checked);

/** @param {string} value the name of a series */
function createBox(value) {
  const label = Object.assign(document.createElement("label"), { className: "choice" });
  label.append(Object.assign(document.createElement("input"), { type: "checkbox", name: "figure[hidden_series][]", value }), value);
  return label;
}
