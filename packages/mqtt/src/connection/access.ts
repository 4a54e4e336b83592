/** The rights of a connected MQTT client. A local client that needs no login has all rights. */
export interface Access {
  /** The user name. It is empty for a local client that has not logged in. */
  readonly user: string;
  /**
   * Returns the same object until the user's rights change, and a different object afterwards. Returns undefined if the
   * user was removed or has expired.
   */
  readonly rights: () => object | undefined;
  readonly mayPublish: (topic: string) => boolean;
  readonly maySubscribe: (filter: string) => boolean;
}
