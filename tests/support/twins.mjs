// Asks a real Prometheus and the simulator, which hold the same samples, and says how their answers differ.

/** The times of the drill in tools/lab/src/twins.rs, in seconds. */
export const PAGED_AT = Date.parse("2026-12-01T12:00:00Z") / 1000;
export const ACTED_AT = [3, 7, 11].map((minutes) => PAGED_AT + 60 * minutes);
export const NOW = PAGED_AT + 18 * 60;

/** Over several steps, Prometheus adds series up in a random order. Go and Rust also round some functions differently. */
const RELATIVE_TOLERANCE = 1e-9;
/** What rounding leaves of a difference that should be zero. */
const ABSOLUTE_TOLERANCE = 1e-12;

/** Sends `params` as a form, or in the URL if `method` is GET. */
export async function ask(base, path, params = {}, method = "POST") {
  const form = new URLSearchParams(params);
  const response = await (method === "GET" ? fetch(`${base}${path}?${form}`) : fetch(base + path, { method, body: form }));
  const text = await response.text();
  return { code: response.status, text, ...JSON.parse(text) };
}

export async function askBoth(...request) {
  const [real, simulated] = await Promise.all([process.env.LAB_PROMETHEUS, process.env.LAB_SIMULATOR].map((base) => ask(base, ...request)));
  return { real, simulated };
}

export const hasResults = ({ data }) => (data?.result ?? data)?.length > 0;

/** Describes the first difference between two answers, if they have one. */
export function findDifference({ real, simulated }, query = "") {
  const describe = ({ code, errorType, error }) => `${code} ${errorType ?? ""} ${error ?? ""}`;
  if (real.code !== simulated.code || real.errorType !== simulated.errorType) return `${describe(real)} became ${describe(simulated)}`;
  if (real.status === "error") return undefined;
  return compare(normalizeOrder(real.data, query), normalizeOrder(simulated.data, query), "data");
}

/** Orders series by their labels wherever Prometheus leaves the order to chance, or to an unstable sort. */
function normalizeOrder(data, query) {
  if (!["vector", "matrix"].includes(data.resultType)) return data;
  const byLabels = (one, other) => (JSON.stringify(one.metric) < JSON.stringify(other.metric) ? -1 : 1);
  if (/histogram_quantile|\[\w+:\w*\]/.test(query)) return { ...data, result: data.result.toSorted(byLabels) };
  if (data.resultType === "matrix" || !/topk|bottomk|sort/.test(query)) return data;
  const ties = [];
  for (const series of data.result) {
    if (ties.at(-1)?.[0].value[1] === series.value[1]) ties.at(-1).push(series);
    else ties.push([series]);
  }
  return { ...data, result: ties.flatMap((tied) => tied.toSorted(byLabels)) };
}

function compare(real, simulated, place) {
  const describe = () => `${place}: ${JSON.stringify(real)?.slice(0, 300)} became ${JSON.stringify(simulated)?.slice(0, 300)}`;
  if (real === simulated) return undefined;
  if (typeof real !== "object" || typeof simulated !== "object" || !real || !simulated) return describe();
  if (isSample(real) && isSample(simulated)) return real[0] === simulated[0] && isSameValue(real[1], simulated[1]) ? undefined : describe();
  if (String(Object.keys(real)) !== String(Object.keys(simulated))) return describe();
  for (const key of Object.keys(real)) {
    const difference = compare(real[key], simulated[key], `${place}.${key}`);
    if (difference) return difference;
  }
  return undefined;
}

const isSample = (value) => typeof value[0] === "number" && typeof value[1] === "string";

/** Equal numbers must also be spelled alike. */
function isSameValue(real, simulated) {
  const gap = Math.abs(Number(real) - Number(simulated));
  return real === simulated || (gap > 0 && gap <= ABSOLUTE_TOLERANCE + RELATIVE_TOLERANCE * Math.abs(Number(real)));
}
