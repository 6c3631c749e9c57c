// Chromium forgets a request to close a page if a navigation commits at the same moment (https://crbug.com/536385539).
// Playwright asks only once, and then waits for ever.

/** Most pages have closed by then, and asking a page that is already closing does no harm. */
const REPEAT_INTERVAL_MS = 1000;

/**
 * Makes `close()` of a context and of each of its pages ask again until they have closed.
 * @param {import("playwright-core").BrowserContext} context
 */
export function makeClosingReliable(context) {
  repeatWhileClosing(context, () => context.pages());
  context.on("page", (page) => repeatWhileClosing(page, () => [page]));
}

/**
 * @param {import("playwright-core").BrowserContext | import("playwright-core").Page} owner
 * @param {() => import("playwright-core").Page[]} listPages
 */
function repeatWhileClosing(owner, listPages) {
  const close = owner.close.bind(owner);
  // Only this form of `close` sends a new request. It may fail because the page has closed meanwhile.
  const askAgain = () => Promise.allSettled(listPages().map((page) => page.close({ runBeforeUnload: true })));
  owner.close = (options) => {
    if (options?.runBeforeUnload) return close(options);
    const timer = setInterval(askAgain, REPEAT_INTERVAL_MS);
    return close(options).finally(() => clearInterval(timer));
  };
}
