// Puts a request to the lab's Elasticsearch and to the simulator, which have the same lines, and compares their answers.

/** Scores have single precision, and each server rounds at other steps. */
const SCORE_TOLERANCE = 1e-5;
const SUM_TOLERANCE = 1e-12;
/** These tell how the server did its work. */
const IGNORED_KEYS = ["took", "skipped"];
/** The other metadata fields are neither listed nor searchable on the simulator. */
const METADATA_FIELDS = ["_id", "_ignored", "_index"];

export async function ask(url, path, { method = "POST", body, type = "application/json" } = {}) {
  const response = await fetch(`${url}${path}`, { method, headers: { "content-type": type }, body: typeof body === "object" ? JSON.stringify(body) : body || undefined });
  const text = await response.text();
  return { status: response.status, text, json: JSON.parse(text) };
}

export async function askBoth(path, request) {
  const [real, simulated] = await Promise.all([process.env.LAB_SEARCH, process.env.LAB_SIMULATED_SEARCH].map((url) => ask(url, path, request)));
  return { real, simulated };
}

/** Keeps what a client may rely on. Of an error, that is its type. */
function normalize(json) {
  if (json.responses) return json.responses.map(normalize);
  if (json.error) return { status: json.status, type: json.error.root_cause?.[0].type };
  if (json.tagline) return json.version.number;
  if (!json.fields) return json;
  return { ...json, fields: Object.fromEntries(Object.entries(json.fields).filter(([name]) => !name.startsWith("_") || METADATA_FIELDS.includes(name))) };
}

function compare(real, simulated, path, tolerance) {
  if (typeof real === "number" && typeof simulated === "number" && Math.abs(real - simulated) <= tolerance * Math.abs(real)) return undefined;
  const isTree = (value) => typeof value === "object" && value !== null;
  if (!isTree(real) || !isTree(simulated) || Array.isArray(real) !== Array.isArray(simulated)) {
    const show = (value) => String(JSON.stringify(value)).slice(0, 300);
    return real === simulated ? undefined : `${path}: ${show(real)} became ${show(simulated)}`;
  }
  for (const key of new Set([...Object.keys(real), ...Object.keys(simulated)])) {
    if (IGNORED_KEYS.includes(key)) continue;
    const isScore = key === "_score" || key === "max_score" || (path.endsWith("/sort") && !Number.isInteger(real[key]));
    const isSum = ["value", "sum", "avg"].includes(key) || path.endsWith("/values");
    const difference = compare(real[key], simulated[key], `${path}/${key}`, isScore ? SCORE_TOLERANCE : isSum ? SUM_TOLERANCE : 0);
    if (difference) return difference;
  }
  return undefined;
}

/** Describes the first difference, if there is one. */
export function findDifference({ real, simulated }) {
  return compare({ status: real.status, body: normalize(real.json) }, { status: simulated.status, body: normalize(simulated.json) }, "", 0);
}

export function hasResults({ json }) {
  const { hits, count, indices } = json.responses?.[0] ?? json;
  return Boolean(hits?.total?.value || hits?.hits.length || count || indices?.length);
}
