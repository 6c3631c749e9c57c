// Changes a wasm module on disk with Binaryen.

import { readFileSync, writeFileSync } from "node:fs";
import binaryen from "binaryen";

const { BulkMemory, BulkMemoryOpt, CallIndirectOverlong, Multivalue, MutableGlobals, NontrappingFPToInt, ReferenceTypes, SignExt } = binaryen.Features;

/** The WebAssembly extensions that all supported browsers implement. */
const FEATURES = BulkMemory | BulkMemoryOpt | CallIndirectOverlong | Multivalue | MutableGlobals | NontrappingFPToInt | ReferenceTypes | SignExt;

/**
 * Replaces the file with the changed module, without the names of its functions.
 * @param {string} file
 * @param {(module: import("binaryen").default.Module) => void} change
 */
export function rewriteModule(file, change) {
  binaryen.setDebugInfo(false);
  const module = binaryen.readBinary(readFileSync(file));
  module.setFeatures(module.getFeatures() | FEATURES);
  change(module);
  if (!module.validate()) throw new Error(`Binaryen left ${file} invalid`);
  writeFileSync(file, module.emitBinary());
  module.dispose();
}
