// The verdicts on the actions of the other recordings.

import { RECORDINGS } from "../browser/recordings.mjs";
import { testRecording } from "../support/verdicts.mjs";

for (const recording of RECORDINGS) await testRecording(recording);
