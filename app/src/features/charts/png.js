// Converts a chart to PNG for the clipboard.

const SCALE = 2;

/**
 * @param {string} url a standalone SVG file
 * @returns {Promise<Blob>}
 */
async function renderPng(url) {
  const response = await fetch(url);
  if (!response.ok) throw new Error(`the server answered ${response.status}`);
  const image = new Image();
  image.src = `data:image/svg+xml;charset=utf-8,${encodeURIComponent(await response.text())}`;
  await image.decode();
  const canvas = new OffscreenCanvas(image.width * SCALE, image.height * SCALE);
  canvas.getContext("2d")?.drawImage(image, 0, 0, canvas.width, canvas.height);
  return canvas.convertToBlob();
}

/**
 * Copies a chart, or downloads it where the clipboard is unavailable, as it is on plain HTTP.
 * @param {string} url a standalone SVG file
 * @returns {Promise<string>} a message for the user
 */
export async function copyPng(url) {
  const png = renderPng(applyZoom(url));
  try {
    // Safari allows the write only during the click, so it takes the promise.
    await navigator.clipboard.write([new ClipboardItem({ "image/png": png })]);
    return "Chart copied";
  } catch {
    return png.then(download, (error) => `The chart was not copied: ${error.message}`);
  }
}

/**
 * Adds the range to which the page's chart of the same data is zoomed.
 * @param {string} url
 */
function applyZoom(url) {
  const detail = new URL(url, location.href);
  document.dispatchEvent(new CustomEvent("inquest:export", { detail }));
  return detail.href;
}

/** @param {Blob} png */
function download(png) {
  const href = URL.createObjectURL(png);
  Object.assign(document.createElement("a"), { href, download: "chart.png" }).click();
  URL.revokeObjectURL(href);
  return "Chart downloaded, because the clipboard is unavailable";
}
