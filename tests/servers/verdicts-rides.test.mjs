// The verdicts on the actions of the ride-hailing recording, whose data runs on past its fixes.

import { testRecording } from "../support/verdicts.mjs";

await testRecording("rides");
