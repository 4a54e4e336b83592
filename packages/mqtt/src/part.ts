/** Connects the hub's broker and its listeners with a node. */
import { hasExpired, KnownClients, mayPublish } from "@meshwork/clients";
import type { NodePart, RealHost } from "@meshwork/node/parts";
import { MeshError } from "@meshwork/protocol";
import { Broker } from "./broker/broker.js";
import { Logins } from "./connection/logins.js";
import { RefusalLog } from "./connection/refusal-log.js";
import { Server } from "./connection/server.js";
import { openListeners } from "./listeners/listeners.js";
import type { MqttSettings } from "./options.js";
import { tellIfSlow } from "./tell-if-slow.js";
import { warningOnce } from "./warning-once.js";

export const mqttPart: NodePart<MqttSettings, RealHost> = {
  async start(host, settings) {
    const { self, clock, random, events, directory, report } = host;
    const { name } = self;
    const tell = (text: string, detail?: string) =>
      report({ kind: "warning", message: `MQTT clients of ${name}: ${text}`, detail });
    // The message of a MeshError is enough. Any other error may be a bug, so the warning includes its stack trace.
    const warn = warningOnce(clock, (error) =>
      tell(error.message, error instanceof MeshError ? undefined : error.stack),
    );
    const clients = new KnownClients(host.dataDir, warn, tell);
    const starting = Broker.start({
      ...{ ...settings, events, clock, random, name, directory, warn, tell },
      self: self.id,
      mayPublish: (user, topic, clientId) => {
        const client = clients.named(user);
        return user === "" || (client !== undefined && !hasExpired(client) && mayPublish(client, topic, clientId));
      },
    });
    const broker = await tellIfSlow(clock, starting, () =>
      tell("they can connect when this hub has caught up with its messages"),
    );
    const refusals = new RefusalLog(clock, (message) => report({ kind: "log", level: "warn", message }), tell);
    const server = new Server({ broker, logins: new Logins(clients, settings.needsLogin), refusals });
    const listeners = await openListeners(host, settings, {
      onIncoming: (incoming) => server.accept(incoming),
      onRefused: (address, fault) => refusals.add(`MQTT client at ${address}`, fault),
      onError: warn,
    }).catch(async (error) => {
      server.close();
      await broker.end();
      throw error;
    });
    const served = events.topic(settings.topic).key;
    events.addStatus((key) => (key === served ? { mqtt: server.figures } : {}));
    return {
      port: listeners.port,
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
