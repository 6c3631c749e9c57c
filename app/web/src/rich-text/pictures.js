// Converts the charts and images of a document to embedded PNG images.

/** In CSS pixels. This fits between the usual margins of A4 and Letter. */
const PAGE_WIDTH = 550;
/** The column of a table is narrower. */
const CELL_WIDTH = 440;
/** Keeps small labels sharp on paper. */
const SCALE = 2;

/** The page's CSS, with its media queries decided. A picture would decide them by its own size, and so differ from what was measured. */
export function readStyles() {
  /** @type {(rule: CSSRule) => string[]} */
  const flatten = (rule) => {
    if (!(rule instanceof CSSMediaRule)) return [rule.cssText];
    return matchMedia(rule.conditionText).matches ? [...rule.cssRules].flatMap(flatten) : [];
  };
  // An extension's style sheet may not be read.
  const sheets = [...document.styleSheets].filter(({ href }) => !href || href.startsWith(location.origin));
  return sheets.flatMap((sheet) => [...sheet.cssRules].flatMap(flatten)).join("\n");
}

/**
 * Draws a chart in the light theme and at the width of paper, whatever the screen has.
 * @param {Element} chart
 * @param {string} styles
 */
export async function embedChart(chart, styles) {
  const width = findRoom(chart);
  const frame = document.createElement("div");
  frame.className = "copied-chart";
  frame.style.width = `${width}px`;
  frame.append(chart.cloneNode(true));
  document.body.append(frame);
  const height = frame.offsetHeight;
  const description = frame.querySelector("[aria-label]")?.getAttribute("aria-label") ?? frame.innerText;
  frame.remove();
  frame.append(Object.assign(document.createElement("style"), { textContent: styles }));
  const content = `<foreignObject width="100%" height="100%">${new XMLSerializer().serializeToString(frame)}</foreignObject>`;
  const file = `<svg xmlns="http://www.w3.org/2000/svg" data-theme="light" width="${width}" height="${height}">${content}</svg>`;
  const paragraph = document.createElement("p");
  paragraph.append(toPng(await load(`data:image/svg+xml;charset=utf-8,${encodeURIComponent(file)}`), width, description));
  return paragraph;
}

/**
 * @param {HTMLImageElement} image
 * @returns {Promise<HTMLImageElement | string>} its description, if it does not load. The page then shows the same
 */
export function embedImage(image) {
  return load(image.src).then(
    (loaded) => toPng(loaded, Math.min(loaded.width, findRoom(image)), image.alt),
    () => image.alt,
  );
}

/** @param {Element} picture */
const findRoom = (picture) => (picture.closest("td") ? CELL_WIDTH : PAGE_WIDTH);

/** @param {string} src */
async function load(src) {
  const image = Object.assign(new Image(), { src });
  await image.decode();
  return image;
}

/**
 * @param {HTMLImageElement} image
 * @param {number} width
 * @param {string} alt
 */
function toPng(image, width, alt) {
  const height = Math.ceil((width * image.height) / image.width);
  const canvas = Object.assign(document.createElement("canvas"), { width: width * SCALE, height: height * SCALE });
  canvas.getContext("2d")?.drawImage(image, 0, 0, canvas.width, canvas.height);
  return Object.assign(new Image(width, height), { src: canvas.toDataURL(), alt });
}
