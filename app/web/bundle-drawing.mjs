// Bundles the script with which the server draws charts.
//
//   node bundle-drawing.mjs OUTPUT [--cargo]
//
// --cargo tells Cargo which files the script was built from, so that editing any other script does not recompile the server.

import { relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const folder = fileURLToPath(new URL(".", import.meta.url));
const { metafile } = await build({
  absWorkingDir: folder,
  entryPoints: ["src/drawing.js"],
  outfile: resolve(process.argv[2]),
  bundle: true,
  minify: true,
  format: "iife",
  target: "es2022",
  // The server's interpreter has no timers.
  banner: { js: "globalThis.setTimeout = globalThis.clearTimeout = () => 0;" },
  legalComments: "none",
  logLevel: "warning",
  metafile: true,
});

if (process.argv.includes("--cargo")) {
  const sources = Object.keys(metafile.inputs).filter((file) => !file.includes("node_modules/"));
  for (const file of [...sources, "package-lock.json", "bundle-drawing.mjs"]) {
    // The paths are relative because checkouts may share a target folder.
    console.log(`cargo::rerun-if-changed=${relative(".", resolve(folder, file))}`);
  }
}
