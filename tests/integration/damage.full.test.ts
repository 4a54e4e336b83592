/** Tries all cells of the table of damage. `damage.test.ts` tries a sample. */
import { CELLS, testCells } from "./damage/table.js";

testCells(CELLS);
