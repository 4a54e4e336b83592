/** The rights of a connected MQTT client. A local client that needs no login has all rights. */
export interface Access {
  /** The user name. It is empty for programs without one. */
  readonly user: string;
  /**
   * Returns an object whose identity changes with the user's rights, or undefined if the user was removed or has
   * expired.
   */
  readonly rights: () => object | undefined;
  readonly mayPublish: (topic: string) => boolean;
  readonly maySubscribe: (filter: string) => boolean;
}
