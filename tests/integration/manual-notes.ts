/**
 * Extra information that the test needs for each page of the manual: what must already be running, and which commands
 * cannot run in a test.
 */
import { commandsOf, PROGRAM } from "../kit/manual.js";

interface Notes {
  /** Commands that run before those on the manual's page. */
  readonly before?: readonly string[];
  /**
   * Some commands on a page wait for something to happen. Before each command that matches `waiting`, the test runs the
   * command `typed`, which makes it happen.
   */
  readonly meanwhile?: readonly [waiting: RegExp, typed: string];
  /**
   * Code that is put before each example program on the manual's page. It defines the variables that the examples leave
   * undefined.
   */
  readonly given?: string;
  readonly skipped?: readonly (readonly [reason: string, ...commands: string[]])[];
}

const CLUSTER = ["mesh up"];
const CHECKOUT = ["cd $CHECKOUT"];

export const NOTES: Readonly<Record<string, Notes>> = {
  "README.md": {
    before: ["git clone -q $CHECKOUT meshwork && cd meshwork"],
    skipped: [["the suite `test`", "npm test"]],
  },
  "CONTRIBUTING.md": { skipped: [["all of CI", "npm test", "npm test -- changed", ".ci/run"]] },
  "docs/tour.md": {
    skipped: [["runs in tests/integration/tour.test.ts", ...commandsOf("docs/tour.md").map(({ text }) => text)]],
  },
  "docs/chaos.md": { skipped: [["runs in tests/lab/faults.full.test.ts", PROGRAM]] },
  "docs/how-to/across-networks.md": {
    skipped: [
      [
        "runs on three machines in tests/lab/guide.test.ts",
        "mesh authority create mesh1 --closed",
        "mesh node --mesh mesh1 --type gateway --bind 0.0.0.0:4711 --relay 0.0.0.0:3340",
        "mesh invite --mesh mesh1 --type compute",
        "mesh node --ticket -",
        "mesh members",
        "mesh ping mesh1.compute",
        "mesh events --follow",
        "mesh netcheck",
        "mesh console",
      ],
      [
        "needs a public name with a certificate",
        "mesh node --mesh mesh1 --type gateway --bind 0.0.0.0:4711 --relay 127.0.0.1:3340 --relay-url https://relay.example.org",
      ],
    ],
  },
  "docs/how-to/leaves.md": {
    skipped: [
      [
        "needs an office and a box, which tests/integration/leaf-commands.test.ts has",
        "mesh invite --type truck",
        "mesh node --ticket - --leaf --send-every 60s",
        PROGRAM,
      ],
    ],
  },
  "docs/how-to/bridge.md": {
    skipped: [
      [
        "needs three NATS servers, which tests/integration/bridge.test.ts has",
        "npm install ./meshwork-0.5.0.tgz @nats-io/transport-node @nats-io/jetstream",
        "export MESH_ID=shop MESH_SEED_NODES=<seed> NATS_SERVERS=10.0.0.1:4222,10.0.0.2:4222,10.0.0.3:4222",
        "read -rs NATS_TOKEN && export NATS_TOKEN",
        "node bridge.mjs to-stream sales SALES",
        "node bridge.mjs to-topic orders ORDERS",
      ],
    ],
  },
  "docs/how-to/clients.md": {
    skipped: [
      [
        "needs a program, as in packages/clients/src/calls/local-programs.test.ts",
        'mesh node --mesh shop --type clerk --seed "$(mesh seed)" --serve price=http://127.0.0.1:5000/price',
        "mesh send shop.clerk price --data tea",
      ],
    ],
  },
  "docs/how-to/close-a-mesh.md": {
    skipped: [
      [
        "runs on two machines in tests/integration/init-service.test.ts",
        "mesh init shop --service",
        "mesh invite --type till > ticket.txt",
        "mesh init --ticket-file ticket.txt --service",
      ],
    ],
  },
  "docs/how-to/connect-meshes.md": {
    before: ["berlin", "lima", "backbone"].flatMap((mesh) => [
      `${mesh}$ mesh authority create ${mesh} --closed`,
      `${mesh}$ mesh node --mesh ${mesh} --type gateway`,
    ]),
  },
  "docs/how-to/console-api.md": {
    before: CLUSTER,
    given: 'import { readFileSync } from "node:fs"; const { token } = JSON.parse(readFileSync(".mesh/console.json"));',
  },
  "docs/how-to/console.md": { before: ["mesh node --mesh mesh1 --type broker"] },
  "docs/how-to/mqtt.md": {
    skipped: [
      [
        "runs in tests/integration/mqtt-clients.test.ts",
        "mosquitto_sub -t 'home/#' -v &",
        "mosquitto_pub -t home/kitchen/lamp -m on -r",
      ],
      ["the next hub has the same port", "mesh node --mesh home --type hub --mqtt 1883"],
    ],
  },
  "docs/how-to/postgres.md": {
    skipped: [
      ["runs in tests/postgres/commands.test.ts", ...commandsOf("docs/how-to/postgres.md").map(({ text }) => text)],
    ],
  },
  "docs/how-to/deploy.md": {
    skipped: [
      [
        "needs Docker",
        "docker build -t meshwork .",
        `alias mesh='docker run --rm -u "$(id -u)" -v "$PWD:/keys" --entrypoint mesh meshwork'`,
        "id1=$(mesh key new /keys/mesh1.key)",
        "id2=$(mesh key new /keys/mesh2.key)",
        `printf 'MESH1_SEED=%s@mesh1-seed:4711\\nMESH2_SEED=%s@mesh2-seed:4711\\n' "$id1" "$id2" > .env`,
        "docker compose up -d --scale mesh1-compute=3",
        "docker compose exec console cat .mesh/console.json",
      ],
      [
        "needs Kubernetes",
        "kubectl create secret generic mesh1-seed --from-file=key=seed.key",
        'kubectl create configmap mesh1 --from-literal=seeds="$id@mesh1-seed:4711"',
        "kubectl apply -f deploy/kubernetes.yaml",
        "kubectl get pods",
        'kubectl run console --image=meshwork:0.5.0 --command -- mesh console --mesh mesh1 --seed "$id@mesh1-seed:4711" --port 7080',
        "kubectl exec console -- cat .mesh/console.json",
        "kubectl port-forward pod/console 7080",
      ],
      [
        "needs systemd, and changes the machine",
        "npm install --global ./meshwork-0.5.0.tgz",
        "cp deploy/meshwork@.service /etc/systemd/system/",
        "install -d -m 700 /etc/meshwork",
        "printf 'MESH_ID=mesh1\\nMESH_NODE_TYPE=broker\\nMESH_BIND_ADDR=192.0.2.10:4711\\n' > /etc/meshwork/broker.env",
        "systemctl enable --now meshwork@broker",
        "systemctl status meshwork@broker",
        "journalctl -u meshwork@broker",
        "cp mesh1.authority /var/lib/meshwork/gateway/",
        "chown --reference=/var/lib/meshwork/gateway/identity.json /var/lib/meshwork/gateway/mesh1.authority",
        "systemctl restart meshwork@gateway",
      ],
    ],
  },
  "docs/how-to/sites.md": {
    skipped: [
      [
        "needs several sites, as in tests/integration/roster.test.ts",
        ...commandsOf("docs/how-to/sites.md").map(({ text }) => text),
      ],
    ],
  },
  "docs/how-to/install.md": {
    skipped: [
      [
        "the suite `install`",
        "npm install ./meshwork-0.5.0.tgz",
        "npm install git+ssh://git@example.com/meshwork.git",
        "npm run pack",
      ],
      ["the suites `native` and `native-check`", "npm run native", "npm run native -- --check"],
      ["the suite `platforms`", "npm run native -- --target linux-x64-musl"],
    ],
  },
  "docs/how-to/interop.md": {
    before: CLUSTER,
    skipped: [["the suite `interop`", "MESH_SEED_NODES=<rust id>@<ip:port> mesh node …", "npm run test:interop"]],
  },
  "docs/how-to/backup.md": {
    before: [
      "mesh node --mesh shop --type office --data-dir office --keep sales",
      "mesh append sales --data tea --node office",
    ],
  },
  "docs/how-to/keep-events.md": {
    given: `setTimeout(() => process.exit(readFileSync("total.json", "utf8").startsWith('{"total":3,') ? 0 : 1), 5_000);`,
  },
  "docs/how-to/profile.md": { before: CLUSTER },
  "docs/how-to/run-topics.md": {
    before: ["mesh node --mesh shop --type archive --keep sales", "mesh append sales --data tea"],
  },
  "docs/how-to/share-work.md": {
    before: ["mesh node --mesh shop --type archive --keep sales", "mesh append sales --data tea"],
    given: "setTimeout(() => process.exit(), 10_000);",
    skipped: [
      [
        "need a group, as in tests/integration/job-queue.test.ts",
        "mesh topics sales --failed fraud",
        "mesh topics sales --discard fraud",
        "mesh topics sales --rewind fraud --since 2026-12-22",
        "mesh topics sales --retry fraud",
        "mesh topics sales --forget fraud",
      ],
    ],
  },
  "docs/how-to/tables.md": {
    before: ["mesh node --mesh shop --type archive --keep prices"],
    given: "setTimeout(() => process.exit(), 10_000);",
  },
  "docs/how-to/testing.md": {
    before: [...CLUSTER, ...CHECKOUT],
    skipped: [
      [
        "these suites",
        "npm test",
        "npm test -- changed",
        "npm test -- integration",
        "npm test -- unit packages/node",
        ".ci/run",
        "npm run test:full",
      ],
      ["the suite `fuzz`", "npm run fuzz -- all --seconds 10"],
    ],
  },
  "docs/monitoring/README.md": { before: CLUSTER },
  "docs/operations.md": { meanwhile: [/node\.dead/, "kill -9 $(mesh describe NAME --json | jq .process.pid)"] },
  "docs/production.md": {
    skipped: [
      [
        "needs four machines with systemd, a bucket and a database",
        ...commandsOf("docs/production.md").map(({ text }) => text),
      ],
    ],
  },
  "docs/releasing.md": {
    before: CHECKOUT,
    skipped: [["publishes a version", "git tag v0.5.0 && git push origin v0.5.0"]],
  },
  "docs/simulation.md": {
    before: CHECKOUT,
    skipped: [
      ["the suite `swarm`", "npm run sim -- swarm --seeds 200"],
      [
        "takes long",
        "npm run sim -- all",
        "npm run sim -- topics --first 201 --seeds 1000",
        "npm run sim -- events --first 21 --seeds 1000",
        "npm run sim -- archive",
      ],
      [
        "fails on purpose",
        "npm run sim -- topics --seeds 50 --omit ask-before-deleting",
        "npm run sim -- events --seeds 20 --omit store-before-confirming",
        "npm run sim -- archive --seeds 200 --omit read-overtaken",
      ],
    ],
  },
  "docs/soak.md": {
    skipped: [
      ["takes an hour, and is itself a test", "npm run test:week"],
      [
        "takes half an hour and more; tests/lab/soak.full.test.ts has a short one",
        "mesh soak --duration 1h --seed 42 --churn 10s",
        "mesh soak --continue out/soak/42-… --duration 2h",
      ],
    ],
  },
  "docs/troubleshooting.md": { before: CLUSTER },
  "examples/shops/README.md": {
    skipped: [
      [
        "needs a newer Node.js; tests/lab/shops.test.ts does the same",
        "mesh authority create chain --closed",
        "node hq.mjs",
        "export MESH_TICKET=$(mesh invite --mesh chain --uses 20)",
        `mesh table prices tea --set '{"group":"food","cents":350}'`,
        `mesh table prices car --set '{"group":"toys","cents":1350}'`,
        "mesh node --mesh chain --type office --keep sales,prices,orders",
        "node till.mjs berlin a",
        "node fraud.mjs 1",
        "mesh authority create partner --closed",
        'mesh link "$(mesh link --mesh partner)" --mesh chain --offer topic:toys',
        'mesh link "$(mesh link --mesh chain)" --mesh partner',
        "node partner.mjs",
        "mesh node --mesh chain --type delivery --keep orders,delivered --http 127.0.0.1:7400",
        "export TOKEN=$(mesh client add delivery --append delivered --read orders)",
        "python3 delivery.py",
      ],
    ],
  },
};
