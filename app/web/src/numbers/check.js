// Asks the server to check texts. The types mirror crates/service-types/src/numbers.rs.

/**
 * @typedef {object} Origin
 * @property {string} evidence
 * @property {string} series
 * @property {number | null} line
 * @property {number | null} at Unix microseconds
 * @property {number} value
 * @property {string} unit
 * @property {string} as_written
 * @typedef {{ status: "found", origin: Origin }} Found
 * @typedef {{ status: "computed", arithmetic: string, evidence: string[] }} Computed
 * @typedef {object} NotFound
 * @property {"not_found"} status
 * @property {"absent" | "ambiguous" | "reported" | "unsearched"} reason
 * @property {Origin | null} nearest
 * @property {string[]} unsearched
 * @typedef {{ text: string, offset: number } & (Found | Computed | NotFound)} CheckedNumber
 * @typedef {{ analysis: string, settings: [string, string][] }} Page the analysis that drafted a text, with its settings by name
 * @typedef {{ text: string, cites: string[], page?: Page }} Claim
 * @typedef {{ slug: string, claim: Claim, resolve(numbers: CheckedNumber[] | undefined): void }} Request
 */

// The server accepts 50 texts and 100,000 bytes, and a character takes up to three.
const MAX_CLAIMS = 50;
const MAX_CHARS = 33_000;

/** @type {Request[]} */
const waiting = [];

/**
 * Claims that appear together are checked in one request.
 * @param {string} slug
 * @param {Claim} claim
 * @returns {Promise<CheckedNumber[] | undefined>} nothing if the request failed
 */
export async function check(slug, claim) {
  if (!/(?<![\w:.]|[A-Z]-)\d/.test(claim.text)) return [];
  if (waiting.length === 0) setTimeout(sendWaiting);
  return new Promise((resolve) => waiting.push({ slug, claim, resolve }));
}

async function sendWaiting() {
  const requests = waiting.splice(0);
  while (requests.length > 0) {
    const { slug } = requests[0];
    let chars = 0;
    const end = requests.findIndex((request, position) => {
      chars += request.claim.text.length;
      return position > 0 && (position === MAX_CLAIMS || chars > MAX_CHARS || request.slug !== slug);
    });
    const batch = requests.splice(0, end < 0 ? requests.length : end);
    const results = await post(slug, batch.map(({ claim }) => claim)).catch(() => []);
    batch.forEach(({ resolve }, position) => resolve(results[position]));
  }
}

/**
 * @param {string} slug
 * @param {Claim[]} claims
 * @returns {Promise<CheckedNumber[][]>}
 */
async function post(slug, claims) {
  const body = new URLSearchParams({ slug });
  claims.forEach(({ text, cites, page }, position) => {
    body.append(`claims[${position}][text]`, text);
    cites.forEach((id, index) => body.append(`claims[${position}][cites][${index}]`, id));
    if (!page) return;
    body.append(`claims[${position}][page][analysis]`, page.analysis);
    for (const [name, value] of page.settings) body.append(`claims[${position}][page][settings][${name}]`, value);
  });
  const response = await fetch("/rpc/check-numbers", { method: "POST", body });
  return response.ok ? response.json() : [];
}
