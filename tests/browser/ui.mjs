// Operates the shared components: menus, dialogs and the item picker.

/** Opens a menu and clicks an item. */
export async function chooseFromMenu(scope, label, item) {
  const menu = scope.getByLabel(label, { exact: true }).and(scope.locator(".menu-anchor")).first();
  await menu.locator("summary").click();
  await menu.locator(".menu-item", { hasText: item }).first().click();
}

/** The dialog with this title, or the last open one. */
export const dialog = (page, name) => page.getByRole("dialog", { name }).last();

/** Opens a dialog as a link to it would. */
export async function openDialog(page, name, params = {}) {
  await page.evaluate((href) => {
    const link = Object.assign(document.createElement("a"), { href });
    document.body.append(link);
    link.click();
    link.remove();
  }, `?${new URLSearchParams({ dialog: name, ...params })}`);
  const opened = page.locator("dialog.dialog:modal");
  await opened.waitFor();
  return opened;
}

export async function pickItem(scope, id) {
  await scope.getByRole("searchbox").first().fill(id);
  await scope.locator(`.picker-options [value="${id}"]`).first().check();
}

/** Submits a dialog and waits until it closes. Fails with the form's error if it is refused. */
export async function submitDialog(opened, name) {
  const element = await opened.elementHandle();
  await opened.getByRole("button", { name }).last().click();
  const isAnswered = (node) => !node.open || !node.isConnected || (!node.querySelector("[aria-busy=true]") && node.querySelector(".form-error")?.textContent);
  const result = await (await opened.page().waitForFunction(isAnswered, element)).jsonValue();
  if (result !== true) throw new Error(`the form was refused: ${result}`);
}

/** Rethrows an error with the page's content and console, because a timeout names only what was missing. */
export async function failWithPage(cause, page, complaints) {
  const content = await page.locator("main").ariaSnapshot().catch(String);
  throw new Error(`${page.url()} shows:\n${content}\nConsole: ${JSON.stringify(complaints)}`, { cause });
}

/** Replaces the text of the query editor. `fill` sometimes appends instead: CodeMirror can restore its cursor before it notices the selection. */
export async function replaceQuery(page, text) {
  await page.locator(".cm-content").press("ControlOrMeta+A");
  await (text ? page.keyboard.insertText(text) : page.keyboard.press("Delete"));
}

/** Calls `send`, and returns the response to the query that it sends. The log explorer also asks for details of the result that `of` names. */
export async function sendQuery(page, send) {
  const isQuery = (request) => /\/rpc\/(run-query|explore|calculate)$/.test(request.url()) && !/(^|&)of=E/.test(request.postData());
  const [request] = await Promise.all([page.waitForRequest(isQuery), send()]);
  return request.response();
}

/** Drags over the page's chart, between two labels of its time axis, such as `13:00`. */
export async function dragOverChart(page, from, to) {
  const chart = page.locator(".chart-host").first();
  await chart.scrollIntoViewIfNeeded();
  for (const [time, button] of [[from, "down"], [to, "up"]]) {
    const label = await chart.getByText(time, { exact: true }).boundingBox();
    await page.mouse.move(label.x + label.width / 2, label.y - 60);
    await page.mouse[button]();
  }
}
