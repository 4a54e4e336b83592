/** Test files share a process. This file keeps the process's problems from one test file out of the next. */
import { processProblems } from "@meshwork/base/system";

processProblems.forget();
