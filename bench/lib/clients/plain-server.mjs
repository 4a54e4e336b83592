/** A minimal server as a baseline. It writes each body to a file, syncs the file to disk, and answers. */
import { fdatasync, openSync, write } from "node:fs";
import { createServer } from "node:http";
import { promisify } from "node:util";

const [writeAsync, syncAsync] = [promisify(write), promisify(fdatasync)];
const file = openSync(process.argv[2], "a", 0o600);
let count = 0;
const server = createServer((request, response) => {
  const chunks = [];
  request.on("data", (chunk) => chunks.push(chunk));
  request.on("end", async () => {
    await writeAsync(file, Buffer.concat(chunks));
    await syncAsync(file);
    const body = `{"n":${++count}}\n`;
    response.writeHead(201, { "content-type": "application/json", "content-length": body.length }).end(body);
  });
});
server.listen(0, "127.0.0.1", () => process.send(server.address().port));
process.on("disconnect", () => process.exit(0));
