/** Connects the hub's broker and its listeners with a node. */

import { Certificate, hasExpired, KnownClients, loginsAt, mayPublish } from "@meshwork/clients";
import type { NodePart, RealHost } from "@meshwork/node/parts";
import { Broker } from "./broker/broker.js";
import { Logins } from "./connection/logins.js";
import { logRefusal } from "./connection/refusal-log.js";
import { Server } from "./connection/server.js";
import { hubProblems } from "./hub-problems.js";
import { openListeners } from "./listeners/listeners.js";
import { type MqttSettings, mqttSettings, valueTopicsOf } from "./options.js";
import { tellIfSlow } from "./tell-if-slow.js";

const MESSAGE_DAYS = 30;

export const mqttPart: NodePart<{ readonly settings: MqttSettings }, RealHost> = {
  plan(given) {
    const settings = mqttSettings(given);
    if (settings === undefined) return undefined;
    const { ip, port, tls, topic, limits } = settings;
    const warning = tls && new Certificate(tls, "--mqtt").check();
    // The topic that stores the MQTT messages is not compacted, because offline clients must get every message. The
    // topics of retained messages and sessions need only the newest value of each key.
    const keep = {
      [topic]: { days: Math.max(MESSAGE_DAYS, limits.sessionDays), whenFull: "delete" as const },
      ...Object.fromEntries(valueTopicsOf(topic).map((name) => [name, { compact: true }])),
    };
    return { settings, keep, warning, ports: [{ ip, port, option: "--mqtt (MESH_MQTT)" }] };
  },

  async start(host, { settings }) {
    const { self, clock, random, events, directory } = host;
    const { name } = self;
    const problems = hubProblems(host.problems, name);
    const clients = new KnownClients(host.dataDir, problems, host.clock.wallMs);
    const starting = Broker.start({
      ...{ ...settings, events, clock, random, name, directory, problems },
      self: self.id,
      mayPublish: (user, topic, clientId) => {
        const client = clients.named(user);
        return (
          user === "" ||
          (client !== undefined && !hasExpired(client, clock.wallMs()) && mayPublish(client, topic, clientId))
        );
      },
    });
    const broker = await tellIfSlow(clock, starting, () =>
      host.report({
        kind: "status",
        level: "info",
        message: "MQTT clients can connect when this hub has caught up with its messages",
      }),
    );
    const server = new Server({ broker, logins: new Logins(clients, settings.needsLogin) });
    const listeners = await openListeners(host, settings, {
      onIncoming: (incoming) => server.accept(incoming),
      onRefused: (address, fault) => logRefusal(problems, `MQTT client at ${address}`, fault),
      problems,
    }).catch(async (error) => {
      server.close();
      await broker.end();
      throw error;
    });
    const served = events.topic(settings.topic);
    const count = events.backlogCounter(served);
    events.addStatus(async (key) => (key === served.key ? { mqtt: await server.figures(count) } : {}));
    return {
      port: listeners.port,
      logins: loginsAt(host.dataDir, { ...settings, protocol: "mqtt", port: listeners.port }),
      sizes: () => ({ ...listeners.sizes(), ...broker.sizes(), ...server.sizes() }),
      overflows: () => ({ mqtt: broker.dropped }),
      drain: (drainMs) => broker.sessions.drain(drainMs),
      close: async () => {
        server.close();
        await listeners.close();
      },
      flush: () => broker.end(),
    };
  },
};
