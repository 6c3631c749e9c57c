// Optimizes wasm modules in place, as `wasm-opt -Oz` does.
//
//   node optimize.mjs MODULE...
//
// One process takes all the modules, because Node.js needs longer to load and compile Binaryen than most modules need to be optimized.

import binaryen from "binaryen";
import { rewriteModule } from "./rewrite-wasm.mjs";

/** These passes shrink a module but enlarge the compressed download, and take half of the time. */
const SKIPPED_PASSES = ["inlining-optimizing", "merge-similar-functions"];

binaryen.setOptimizeLevel(2);
binaryen.setShrinkLevel(2);
binaryen.setGenerateStackIR(true);
binaryen.setOptimizeStackIR(true);
for (const pass of SKIPPED_PASSES) binaryen.addPassToSkip(pass);

for (const file of process.argv.slice(2)) {
  rewriteModule(file, (module) => module.optimize());
  console.log(`   optimized ${file}`);
}
