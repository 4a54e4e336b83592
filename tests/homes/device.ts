/** A simulated smart plug that announces four entities through Home Assistant's MQTT discovery. */
import mqtt, { type MqttClient } from "mqtt";

/**
 * The ways in which the firmware of real devices publishes their states. `retain` applies only to states: a device
 * always retains its discovery and availability messages. `announcedQos` is the QoS with which Home Assistant
 * subscribes to the states and sends commands.
 */
const HABITS = [
  { qos: 0, announcedQos: 0, retain: true, protocolVersion: 4 },
  { qos: 1, announcedQos: 0, retain: true, protocolVersion: 4 },
  { qos: 1, announcedQos: 1, retain: true, protocolVersion: 5 },
  // Like Zigbee2MQTT, this device does not retain its states. It publishes them again whenever Home Assistant comes
  // online.
  { qos: 1, announcedQos: 1, retain: false, protocolVersion: 4 },
] as const;
const PLATFORMS = { temperature: "sensor", power: "sensor", motion: "binary_sensor", relay: "switch" } as const;
type Entity = keyof typeof PLATFORMS;
const ENTITIES = Object.keys(PLATFORMS) as Entity[];
const HOME_ASSISTANT_STATUS = "homeassistant/status";
const RECONNECT_MS = 1_000;

export class Device {
  readonly name: string;
  readonly #number: number;
  readonly #habit: (typeof HABITS)[number];
  readonly #client: MqttClient;
  #changes = 0;
  #isRelayOn = false;

  constructor(number: number, port: number) {
    this.name = `plug_${number}`;
    this.#number = number;
    this.#habit = HABITS[number % HABITS.length]!;
    this.#client = mqtt.connect(`mqtt://127.0.0.1:${port}`, {
      clientId: this.name,
      protocolVersion: this.#habit.protocolVersion,
      reconnectPeriod: RECONNECT_MS,
      reconnectOnConnackError: true,
      resubscribe: false,
      will: { topic: this.#topic("availability"), payload: "offline", qos: this.#habit.qos, retain: true },
    });
    this.#client.on("connect", () => this.#announce());
    this.#client.on("message", (topic, payload) => this.#receive(topic, payload.toString()));
    // Ignore connection errors. They are expected while a hub is down, and the client reconnects by itself.
    this.#client.on("error", () => {});
  }

  get isConnected(): boolean {
    return this.#client.connected;
  }

  get isRelayOn(): boolean {
    return this.#isRelayOn;
  }

  get watts(): number {
    return this.#changes * 1_000 + this.#number;
  }

  /** Returns the state that Home Assistant should show for each entity id. */
  states(): [id: string, state: string][] {
    return ENTITIES.map((entity) => [this.entityId(entity), this.#state(entity)]);
  }

  entityId(entity: Entity): string {
    return `${PLATFORMS[entity]}.${this.name}_${entity}`;
  }

  /** Gives all four entities a new value. A device without a connection publishes the values when it has connected again. */
  change(): void {
    this.#changes++;
    this.#isRelayOn = !this.#isRelayOn;
    if (this.isConnected) this.#publishStates();
  }

  /** Closes the connection without a DISCONNECT packet, so the broker sends the will. */
  async unplug(): Promise<void> {
    await this.#client.endAsync(true);
  }

  plugIn(): void {
    this.#client.reconnect();
  }

  #announce(): void {
    const { qos, announcedQos } = this.#habit;
    this.#client.subscribe([this.#topic("relay/set"), HOME_ASSISTANT_STATUS], { qos }, () => {});
    for (const entity of ENTITIES) {
      const config = {
        name: entity,
        unique_id: `${this.name}_${entity}`,
        default_entity_id: this.entityId(entity),
        device: { identifiers: [this.name], name: this.name },
        state_topic: this.#topic(entity),
        availability_topic: this.#topic("availability"),
        qos: announcedQos,
        ...(PLATFORMS[entity] !== "sensor" && { payload_on: "on", payload_off: "off" }),
        ...(entity === "relay" && { command_topic: this.#topic("relay/set") }),
      };
      this.#publish(`homeassistant/${PLATFORMS[entity]}/${this.name}/${entity}/config`, JSON.stringify(config), true);
    }
    this.#publish(this.#topic("availability"), "online", true);
    this.#publishStates();
  }

  #receive(topic: string, payload: string): void {
    if (topic !== HOME_ASSISTANT_STATUS) {
      this.#isRelayOn = payload === "on";
      this.#publishStates(["relay"]);
    } else if (payload === "online" && !this.#habit.retain) this.#publishStates();
  }

  #state(entity: Entity): string {
    switch (entity) {
      case "temperature":
        return `${15 + this.#changes}.${this.#number}`;
      case "power":
        return `${this.watts}`;
      case "motion":
        return (this.#changes + this.#number) % 2 === 0 ? "on" : "off";
      case "relay":
        return this.#isRelayOn ? "on" : "off";
    }
  }

  #publishStates(entities = ENTITIES): void {
    for (const entity of entities) this.#publish(this.#topic(entity), this.#state(entity), this.#habit.retain);
  }

  #publish(topic: string, payload: string, retain: boolean): void {
    this.#client.publish(topic, payload, { qos: this.#habit.qos, retain }, () => {});
  }

  #topic(suffix: string): string {
    return `home/${this.name}/${suffix}`;
  }
}
