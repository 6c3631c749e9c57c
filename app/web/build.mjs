// Fills dist/ with the bundles and the style sheet, then replaces every file there with its Brotli form, which the server embeds.
//
//   node build.mjs [--quick]
//
// The bindings of the wasm module are taken from .bindgen/ and the module itself from dist/, where the build of the wasm left them.
// --quick compresses less hard: for development.

import { existsSync } from "node:fs";
import { copyFile, readFile, readdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { brotliCompress, constants } from "node:zlib";
import { build } from "esbuild";

const quick = process.argv.includes("--quick");
const folder = import.meta.dirname ?? new URL(".", import.meta.url).pathname;
const dist = join(folder, "dist");

const bindings = join(folder, ".bindgen", "inquest.js");
const entries = {
  "api-viewer": join(folder, "src", "api-viewer.js"),
  drafts: join(folder, "src", "drafts.js"),
  editor: join(folder, "src", "editor.js"),
  charts: join(folder, "src", "charts.js"),
  numbers: join(folder, "src", "numbers.js"),
  proof: join(folder, "src", "proof.js"),
  hover: join(folder, "src", "hover.js"),
  "report-editor": join(folder, "src", "report-editor.js"),
  "rich-text": join(folder, "src", "rich-text.js"),
  timeline: join(folder, "src", "timeline.js"),
  inquest: join(folder, "..", "..", "style", "index.css"),
};

// What glue code imports when it is needed names another file of dist/, and stays an import of its own.
const lateImports = {
  name: "late imports",
  setup(bundler) {
    bundler.onResolve({ filter: /./ }, ({ kind, path }) => (kind === "dynamic-import" ? { path, external: true } : undefined));
  },
};

// One bundle a file; nothing is fetched from elsewhere when it runs.
async function bundle(entryPoints) {
  await build({
    entryPoints,
    outdir: dist,
    bundle: true,
    minify: true,
    format: "esm",
    target: ["es2022", "chrome123", "firefox127", "safari17.5"],
    legalComments: "none",
    logLevel: "warning",
    // The module imports the loaders of its parts under one name more than once.
    logOverride: { "duplicate-object-key": "silent" },
    plugins: [lateImports],
  });
}

async function compress(name) {
  const path = join(dist, name);
  const bytes = await readFile(path);
  const brotli = await promisify(brotliCompress)(bytes, {
    params: { [constants.BROTLI_PARAM_QUALITY]: quick ? 1 : 11, [constants.BROTLI_PARAM_SIZE_HINT]: bytes.length },
  });
  await writeFile(`${path}.br`, brotli);
  await rm(path);
  return { name, raw: bytes.length, brotli: brotli.length };
}

await bundle(entries);
for (const name of ["swagger-ui-bundle.js", "swagger-ui-bundle.js.LICENSE.txt", "swagger-ui.css"]) {
  await copyFile(join(folder, "node_modules", "swagger-ui-dist", name), join(dist, name));
}
if (existsSync(bindings)) await bundle({ inquest: bindings });

const names = (await readdir(dist)).filter((name) => !name.startsWith(".") && !name.endsWith(".br")).sort();
for (const size of await Promise.all(names.map(compress))) {
  if (quick) continue;
  const columns = [size.raw, size.brotli].map((bytes) => (bytes / 1000).toFixed(1).padStart(8));
  console.log(`   ${size.name.padEnd(18)}${columns[0]} kB${columns[1]} kB brotli`);
}
