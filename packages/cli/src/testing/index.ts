export { createProgram } from "../program.js";
export { type FakeConsole, fakeConsole, meshWith } from "./command.js";
export { FakeMesh } from "./fake-node.js";
