/** The commands that start, harm and test whole clusters. The other entry points of this package are processes. */
import { addChaos } from "./commands/chaos.js";
import { addLab } from "./commands/lab.js";
import { addSoak } from "./commands/soak.js";
import { addTest } from "./commands/test.js";
import { addUp } from "./commands/up.js";

export const TESTBED_COMMANDS = { "Demo and testing:": [addUp, addLab, addChaos, addSoak, addTest] };
